import type { Clock } from '../../base/index.ts';
import {
  allSucceeded,
  listOffsets,
  Producer,
  readAllKeys,
  readRanges,
  type Client,
  type ConsumedRecord,
} from '../../client/index.ts';
import { registryRecordSerializer, type RegistryRecord } from './records.ts';
import { SCHEMAS_TOPIC } from './topic.ts';

export interface SchemasLogOptions {
  /** Undefined until the topic exists. */
  readonly topicId: () => string | undefined;
  /** The partition, if a broker of this process leads it: reads then need no request while nothing changes. */
  readonly partition?: () => { readonly highWatermark: number; readonly leaderEpoch: number } | undefined;
  readonly clock: Clock;
}

/** A high watermark, and the epoch of the leader that has reported it. */
export interface LogEnd {
  readonly offset: number;
  readonly leaderEpoch: number;
}

export type RecordId = Pick<ConsumedRecord, 'offset' | 'leaderEpoch'>;

const PARTITION = { topic: SCHEMAS_TOPIC, partition: 0 } as const;
const WRITE_TIMEOUT_MS = 30_000;

/** The only partition of `_schemas`. Its methods reject with KafkaError. */
export class SchemasLog {
  readonly #client: Client;
  readonly #options: SchemasLogOptions;

  constructor(client: Client, options: SchemasLogOptions) {
    this.#client = client;
    this.#options = options;
  }

  get topicId(): string | undefined {
    return this.#options.topicId();
  }

  /** Whether this is still the end. Undefined if only a request can tell. */
  endsAt({ offset, leaderEpoch }: LogEnd): boolean | undefined {
    const partition = this.#options.partition?.();
    return partition && offset === partition.highWatermark && leaderEpoch === partition.leaderEpoch;
  }

  async end(): Promise<LogEnd> {
    const partition = this.#options.partition?.();
    if (partition !== undefined) return { offset: partition.highWatermark, leaderEpoch: partition.leaderEpoch };
    return allSucceeded(await listOffsets(this.#client, [PARTITION], 'latest'))[0] as LogEnd;
  }

  /** Whether the log still has a record. The same offset and leader epoch imply the same earlier records (KIP-101). */
  async has({ offset, leaderEpoch }: RecordId): Promise<boolean> {
    for await (const [record] of readRanges(this.#client, [{ ...PARTITION, offset, end: offset + 1 }]))
      if (record?.leaderEpoch === leaderEpoch) return true;
    return false;
  }

  /** Continues after `end` if compaction may have replaced records meanwhile. */
  read(offset: number, end: number): AsyncIterable<readonly ConsumedRecord[]> {
    return readAllKeys(this.#client, [{ ...PARTITION, offset, end }]);
  }

  /** Resolves when the records are committed. After a refused record, no later one is written. */
  async append(records: readonly RegistryRecord[]): Promise<void> {
    // A repeated batch results in the same state, so the producer needs no id from the controller.
    const producer = new Producer(this.#client, { isIdempotent: false, deliveryTimeoutMs: WRITE_TIMEOUT_MS });
    await producer.open(SCHEMAS_TOPIC);
    const timestampMs = this.#options.clock.now();
    for (const record of records)
      producer.write({ ...PARTITION, ...registryRecordSerializer.toRecord(record), timestampMs });
    await producer.flush();
  }
}
