import type { Clock } from '../base/index.ts';
import type { PartitionLog } from '../storage/index.ts';
import { RecordBatch } from '../wire/records/index.ts';

/** The requests that follow a refused one without waiting for its response arrive within this time, ms. */
const WINDOW_MS = 2_000;
const MAX_BATCHES = 10_000;
/** The longest name of a topic. A request can have longer ones. */
const MAX_NAME = 249;

/** A partition as a request names it. */
export interface RequestedPartition {
  /** Its name or its id. */
  readonly topic: string;
  readonly index: number;
}

/**
 * Remembers the batches of idempotent producers that arrived before this broker led their partition, so that the batches behind them
 * are refused too. Otherwise those would be stored first if the producer is new to the partition. If it is not, they would get
 * OUT_OF_ORDER_SEQUENCE_NUMBER, after which librdkafka bumps its epoch and repeats stored batches of other partitions.
 */
export class EarlyBatches {
  readonly #clock: Clock;
  readonly #refused = new Map<string, { readonly sequence: number; readonly untilMs: number }>();
  #untilMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isEmpty(): boolean {
    if (this.#refused.size > 0 && this.#clock.elapsed() >= this.#untilMs) this.#refused.clear();
    return this.#refused.size === 0;
  }

  add(partition: RequestedPartition, records: Buffer | null): void {
    const batch = idempotentBatchIn(records);
    if (batch === undefined) return;
    if (this.#refused.size >= MAX_BATCHES) this.#refused.clear();
    const key = keyOf(partition, batch);
    this.#untilMs = this.#clock.elapsed() + WINDOW_MS;
    const sequence = Math.min(batch.baseSequence, this.#sequenceOf(key));
    this.#refused.set(key, { sequence, untilMs: this.#untilMs });
  }

  /** Whether the batch follows a refused one, and the log lacks its predecessor. */
  wouldOvertake(partition: RequestedPartition, records: Buffer, log: PartitionLog): boolean {
    const batch = idempotentBatchIn(records);
    if (batch === undefined || batch.baseSequence <= this.#sequenceOf(keyOf(partition, batch))) return false;
    const entry = log.producerChecks.entry(batch.producerId);
    if (entry === undefined || entry.producerEpoch < batch.producerEpoch) return true;
    const last = entry.batches.at(-1)?.lastSequence ?? -1;
    return entry.producerEpoch === batch.producerEpoch && batch.baseSequence > last + 1;
  }

  /** The lowest refused sequence; Infinity if there is none. */
  #sequenceOf(key: string): number {
    const refused = this.#refused.get(key);
    return refused !== undefined && this.#clock.elapsed() < refused.untilMs ? refused.sequence : Infinity;
  }
}

function idempotentBatchIn(records: Buffer | null): RecordBatch | undefined {
  const batch = records !== null && records.length >= RecordBatch.HEADER_BYTES ? new RecordBatch(records) : undefined;
  return batch !== undefined && batch.producerId >= 0 ? batch : undefined;
}

const keyOf = ({ topic, index }: RequestedPartition, { producerId, producerEpoch }: RecordBatch): string =>
  `${producerId} ${producerEpoch} ${index} ${topic.slice(0, MAX_NAME)}`;
