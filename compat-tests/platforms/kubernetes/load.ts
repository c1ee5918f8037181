/** A stock client that writes numbered records to a release, and checks that each acknowledged one is stored. */
import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import kafkajs, { type Kafka, type KafkaConfig } from 'kafkajs';
import { until } from '../../../test/support/until.ts';
import type { Release } from './release.ts';

/** This process has no name server for the pods. */
export function clientOf(release: Release, { ca, sasl }: { ca?: string } & Pick<KafkaConfig, 'sasl'> = {}): Kafka {
  return new kafkajs.Kafka({
    brokers: () =>
      [...release.kubelet.containers.keys()]
        .filter((name) => /^ottla-\d+$/.test(name))
        .map((name) => `${name}.${release.domain}:9092`),
    socketFactory({ host, port, onConnect }) {
      const { address } = release.kubelet.containers.get(host.replace(`.${release.domain}`, '')) ?? assert.fail(host);
      return ca === undefined
        ? connect(port, address, onConnect)
        : connectTls({ host: address, port, servername: host, ca }, onConnect);
    },
    ...(sasl && { sasl }),
    ...{ logLevel: kafkajs.logLevel.NOTHING, connectionTimeout: 5_000, requestTimeout: 15_000 },
  });
}

export class Load {
  /** The errors of writes that the client gave up. */
  readonly failures: string[] = [];
  readonly #kafka: Kafka;
  readonly #topic: string;
  readonly #acknowledged: string[] = [];
  readonly #writing: Promise<void>;
  #isStopped = false;

  constructor(kafka: Kafka, topic: string) {
    [this.#kafka, this.#topic] = [kafka, topic];
    this.#writing = this.#write();
  }

  async #write(): Promise<void> {
    const producer = this.#kafka.producer({
      createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
      allowAutoTopicCreation: false,
    });
    for (let next = 0; !this.#isStopped; next += 10) {
      const values = Array.from({ length: 10 }, (_, at) => String(next + at));
      // One key, because kafkajs can lose records of a call to several partitions (docs/reference/clients.md).
      const messages = values.map((value) => ({ key: String(next), value }));
      await producer
        .connect()
        .then(() => producer.send({ topic: this.#topic, acks: -1, messages }))
        .then(
          () => void this.#acknowledged.push(...values),
          (error: unknown) => {
            this.failures.push(String(error));
            return producer.disconnect();
          },
        );
      await pause(50, undefined, { ref: false });
    }
    await producer.disconnect();
  }

  /** Resolves when further records are acknowledged. */
  async advances(): Promise<void> {
    const count = this.#acknowledged.length;
    await until(() => this.#acknowledged.length > count + 10, 'records are acknowledged', Infinity, 100);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#writing;
  }

  assertStored(lines: string): void {
    const stored = new Set(lines.split('\n'));
    assert.deepEqual(
      this.#acknowledged.filter((value) => !stored.has(value)),
      [],
    );
  }
}
