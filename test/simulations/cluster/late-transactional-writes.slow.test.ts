/** Offsets and records arrive while their transaction is aborted, and the coordinators pause between their steps. */
import { expect, test } from '@jest/globals';
import { ErrorCode } from '../../../src/wire/index.ts';
import {
  AddOffsetsToTxn,
  AddPartitionsToTxn,
  EndTxn,
  InitProducerId,
  OffsetFetch,
  TxnOffsetCommit,
} from '../../../src/wire/messages/index.ts';
import { SimulatedClient, TOPIC } from './client.ts';
import { simulate, type SimulatedCluster } from './cluster.ts';

const PRODUCERS = 8;
const ROUNDS = 15;
/** The markers of an abort are mostly written within this time, ms. */
const MAX_LATE_MS = 40;
/** Each is a step of the group coordinator. */
const PARTITIONS = [0, 1, 2, 3, 4, 5];

/** A producer of transaction protocol 1. Its group has the name of its transactional id. */
class Producer {
  readonly #cluster: SimulatedCluster;
  readonly #name: string;
  readonly #client: SimulatedClient;
  #identity = { producerId: -1, producerEpoch: -1 };

  constructor(cluster: SimulatedCluster, name: string) {
    this.#cluster = cluster;
    this.#name = name;
    this.#client = new SimulatedClient(cluster);
  }

  async init(): Promise<void> {
    const request = { transactionalId: this.#name, transactionTimeoutMs: 60_000 };
    const { producerId, producerEpoch } = await this.#ask('transaction', (id) =>
      this.#client.send(id, InitProducerId, request, 4),
    );
    this.#identity = { producerId, producerEpoch };
  }

  async begin(): Promise<void> {
    await this.#ask('transaction', (id) => this.#client.send(id, AddOffsetsToTxn, this.#ids, 3));
    const request = {
      v3AndBelowTransactionalId: this.#name,
      v3AndBelowProducerId: this.#identity.producerId,
      v3AndBelowProducerEpoch: this.#identity.producerEpoch,
      v3AndBelowTopics: [{ name: TOPIC, partitions: [0] }],
    };
    await this.#ask('transaction', (id) => this.#client.send(id, AddPartitionsToTxn, request, 3));
  }

  /** Sends offsets and a record once, with the current epoch and on new connections. Resolves to the error code of the offsets. */
  async write(baseSequence: number, delayMs: number): Promise<number | undefined> {
    const [ids, client] = [this.#ids, new SimulatedClient(this.#cluster)];
    const partitions = PARTITIONS.map((partitionIndex) => ({
      partitionIndex,
      committedOffset: 7,
      committedMetadata: null,
    }));
    await this.#cluster.time.sleep(delayMs);
    const [response] = await Promise.all([
      client.send(
        await client.coordinatorOf(this.#name, 'group'),
        TxnOffsetCommit,
        { ...ids, topics: [{ name: TOPIC, partitions }] },
        3,
      ),
      client.produceAttempt(0, 'aborted', { ...ids, baseSequence, version: 11 })(client.leaderOf(0)),
    ]);
    return response?.topics[0]?.partitions[0]?.errorCode;
  }

  async end(committed: boolean): Promise<void> {
    await this.#ask('transaction', (id) => this.#client.send(id, EndTxn, { ...this.#ids, committed }, 3));
  }

  async committedOffsets(): Promise<unknown> {
    const request = { groupId: this.#name, topics: null };
    return (await this.#ask('group', (id) => this.#client.send(id, OffsetFetch, request, 7))).topics;
  }

  get #ids() {
    return { transactionalId: this.#name, groupId: this.#name, ...this.#identity };
  }

  async #ask<T extends { readonly errorCode: number }>(
    type: 'group' | 'transaction',
    send: (brokerId: number) => Promise<T | undefined>,
  ): Promise<T> {
    const answer = await this.#client.retry(async () => send(await this.#client.coordinatorOf(this.#name, type)));
    expect(answer.errorCode).toBe(ErrorCode.NONE);
    return answer;
  }
}

test.each([
  ['its producer', (producer: Producer) => producer.end(false), ErrorCode.INVALID_TXN_STATE],
  ['a new instance', (producer: Producer) => producer.init(), ErrorCode.INVALID_PRODUCER_EPOCH],
])('the next commit includes nothing of a transaction that %s has aborted', (_, abort, refusal) =>
  simulate({ seed: 1, interrupts: true, configs: { 'offsets.topic.num.partitions': '1' } }, async (cluster) => {
    const client = new SimulatedClient(cluster);
    await client.createTopic(PARTITIONS.map(() => [1, 2]));
    const lateCodes = new Set<number | undefined>();
    const run = async (producer: Producer): Promise<void> => {
      for (let round = 0; round < ROUNDS; round++) {
        await producer.init();
        expect(await producer.committedOffsets()).toEqual([]);
        await producer.begin();
        expect(await producer.write(0, 0)).toBe(ErrorCode.NONE);
        const [code] = await Promise.all([producer.write(1, cluster.random.below(MAX_LATE_MS)), abort(producer)]);
        lateCodes.add(code);
        await producer.begin();
        await producer.end(true);
      }
    };
    await Promise.all(Array.from({ length: PRODUCERS }, (_, index) => run(new Producer(cluster, `app-${index}`))));
    expect(await client.read(1, 0)).toEqual([]);
    expect(cluster.log.filter((line) => line.includes('will be reloaded'))).toEqual([]);
    expect([...lateCodes]).toEqual(expect.arrayContaining([ErrorCode.NONE, refusal]));
  }),
);
