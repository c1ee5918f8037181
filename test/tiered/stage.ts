import { afterEach, expect } from '@jest/globals';
import { AdvancingClock, MemoryFileSystem, RecordingLogger, systemClock } from '../../src/base/index.ts';
import type { Broker } from '../../src/broker/index.ts';
import { MemoryStore } from '../../src/adapters/object-store/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { IncrementalAlterConfigs, ListOffsets } from '../../src/wire/messages/index.ts';
import { batchesOf, buildBatch, recordsOf, type BatchInput } from '../../src/wire/records/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { createTopic, fetchFrom, produceTo, type FetchedPartition, type FetchOptions } from '../support/requests.ts';
import { eventually } from '../support/until.ts';
import { WireClient } from '../support/wire-client.ts';

export const TOPIC = 'events';
type Configs = Readonly<Record<string, string>>;

/** Nothing runs by itself, so a test decides when segments are copied and deleted. */
const BROKER: Configs = {
  'ottla.remote.storage': 'memory',
  'remote.log.manager.task.interval.ms': '1000000000',
  'log.retention.check.interval.ms': '1000000000',
  'remote.fetch.max.wait.ms': '60000',
  'connections.max.idle.ms': '1000000000',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '2',
};

/** Each batch gets a segment, and no copied segment stays on the disk. */
export const TIERED: Configs = {
  'remote.storage.enable': 'true',
  'segment.index.bytes': '12',
  'retention.ms': '-1',
  'local.retention.bytes': '1',
};

const stages: TieredStage[] = [];
afterEach(async () => {
  for (const stage of stages.splice(0)) await stage.stop();
});

export const valuesOf = ({ records }: FetchedPartition): string[] =>
  [...batchesOf(records ?? Buffer.alloc(0))].flatMap((batch) =>
    batch.isControl ? [] : [...recordsOf(batch, { maxBytes: 1 << 20 })].map(({ value }) => String(value)),
  );

/** One broker with remote storage in memory, and one tiered partition. */
export class TieredStage {
  readonly clock = new AdvancingClock();
  readonly store = new MemoryStore(systemClock);
  readonly logger = new RecordingLogger();
  fs = new MemoryFileSystem({ simulateCrashes: true });
  broker!: Broker;
  wire!: WireClient;
  readonly #configs: Configs;

  private constructor(configs: Configs) {
    this.#configs = { ...BROKER, ...configs };
  }

  static async start(topicConfigs: Configs = {}, brokerConfigs: Configs = {}): Promise<TieredStage> {
    const stage = new TieredStage(brokerConfigs);
    await stage.up();
    stages.push(stage);
    await createTopic(stage.wire, TOPIC, 1, { ...TIERED, ...topicConfigs });
    return stage;
  }

  async up(configs = this.#configs): Promise<void> {
    const { broker, port } = await startBrokerIn(
      { clock: this.clock, fs: this.fs, logger: this.logger },
      configs,
      this.store,
    );
    this.broker = broker;
    this.wire = await WireClient.connect(port);
  }

  async stop(): Promise<void> {
    this.wire.close();
    await this.broker.close();
  }

  /** Sends each value in a batch of its own. */
  async produce(...values: string[]): Promise<void> {
    for (const value of values) await this.produceBatch([value]);
  }

  async produceBatch(
    values: readonly string[],
    { timestampMs = this.clock.now(), ...batch }: Partial<BatchInput> & { timestampMs?: number } = {},
  ): Promise<void> {
    const records = values.map((value, i) => ({ timestampMs: timestampMs + i, key: null, value: Buffer.from(value) }));
    expect(await produceTo(this.wire, TOPIC, buildBatch({ baseOffset: 0, records, ...batch }))).toMatchObject({
      errorCode: 0,
    });
  }

  fetch(offset: number, options?: FetchOptions): Promise<FetchedPartition> {
    return fetchFrom(this.wire, TOPIC, offset, options);
  }

  /** All values from the log start offset on. */
  async values(): Promise<string[]> {
    const values: string[] = [];
    for (let [offset, end] = [await this.offset(-2), await this.offset(-1)]; offset < end;) {
      const answer = await this.fetch(offset);
      expect(answer.errorCode).toBe(0);
      values.push(...valuesOf(answer));
      offset = [...batchesOf(answer.records ?? Buffer.alloc(0))].at(-1)?.nextOffset ?? end;
    }
    return values;
  }

  async listOffset(timestamp: number, timeoutMs = 0) {
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, timestamp }] }];
    return (await this.wire.request(ListOffsets, 11, { replicaId: -1, topics, timeoutMs })).topics[0]?.partitions[0];
  }

  /** Waits while a new broker loads the metadata of remote segments, as clients do. */
  async offset(timestamp: number): Promise<number> {
    const answer = await eventually(async () => {
      const each = await this.listOffset(timestamp);
      expect(each?.errorCode).not.toBe(ErrorCode.REPLICA_NOT_AVAILABLE);
      return each;
    });
    expect(answer?.errorCode).toBe(0);
    return answer?.offset ?? NaN;
  }

  async configure(configs: Configs, of: 'topic' | 'broker' = 'topic'): Promise<void> {
    const resource = of === 'topic' ? { resourceType: 2, resourceName: TOPIC } : { resourceType: 4, resourceName: '' };
    const changes = Object.entries(configs).map(([name, value]) => ({ name, configOperation: 0, value }));
    const { responses } = await this.wire.request(IncrementalAlterConfigs, 1, {
      resources: [{ ...resource, configs: changes }],
      validateOnly: false,
    });
    expect(responses).toMatchObject([{ errorCode: 0, errorMessage: null }]);
  }

  /** The keys of the topic's objects that end in `suffix`, in offset order. */
  keys(suffix = ''): string[] {
    return [...this.store.objects.keys()].filter((key) => key.startsWith(TOPIC) && key.endsWith(suffix)).sort();
  }

  get copiedOffsets(): number[] {
    return this.keys('.log').map((key) => Number(/\/(\d{20})-/.exec(key)?.[1]));
  }

  /** The warnings and errors so far. */
  get complaints(): string[] {
    return this.logger.lines.filter(({ level }) => level === 'warn' || level === 'error').map(({ message }) => message);
  }
}
