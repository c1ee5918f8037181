import type { Clock } from '../base/index.ts';
import { offsetsAt, Producer, readRanges, type Client, type ConsumedRecord } from '../client/index.ts';
import { registryRecordSerializer, type RegistryRecord } from './records.ts';
import { SCHEMAS_TOPIC } from './topic.ts';

export interface SchemasLogOptions {
  /** Undefined until the topic exists. */
  readonly topicId: () => string | undefined;
  /** The partition, if a broker of this process leads it: reads then need no request while nothing changes. */
  readonly partition?: () => { readonly highWatermark: number } | undefined;
  readonly clock: Clock;
}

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

  /** Whether the committed records end exactly at an offset. Undefined if only a request can tell. */
  endsAt(offset: number): boolean | undefined {
    const partition = this.#options.partition?.();
    return partition && offset === partition.highWatermark;
  }

  /** The high watermark. */
  async end(): Promise<number> {
    return (
      this.#options.partition?.()?.highWatermark ??
      (await offsetsAt(this.#client, [PARTITION], 'latest', undefined))[0] ??
      0
    );
  }

  read(offset: number, end: number): AsyncIterable<readonly ConsumedRecord[]> {
    return readRanges(this.#client, [{ ...PARTITION, offset, end }]);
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
