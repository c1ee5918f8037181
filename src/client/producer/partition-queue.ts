import { BatchBuilder, RecordBatch, recordsOf, type RecordInput } from '../../wire/records/index.ts';
import type { PartitionOffset, TopicPartition } from '../partitions.ts';
import { Acknowledged } from './acknowledged.ts';
import { Repeats } from './repeats.ts';

/** Gets the result of records. `tag` is the number that the caller gave to the record. */
export interface Receipt {
  delivered?(place: PartitionOffset, tag: number): void;
  failed(error: Error, tag: number): void;
}

/** A cursor over values in one buffer. They need no objects, which take more time than a small record. */
export interface Values {
  readonly bytes: Buffer;
  /** The position and the tag of the next value. */
  readonly start: number;
  readonly tag: number;
  /** -1 if there is none. */
  endOfNext(): number;
  skip(end: number): void;
}

/** The memory of a record beside its bytes: its entries in the two lists of its batch. */
const ENTRY_BYTES = 16;

export class PendingBatch {
  readonly builder = new BatchBuilder();
  readonly receipts: Receipt[] = [];
  readonly tags: number[] = [];
  /** On the monotonic clock. */
  readonly createdAt: number;
  /** A batch that was sent once must not change. */
  isSealed = false;
  /** Set if a request with this batch had no clear result: the producer id that it had, or null without one. */
  doubtfulAs: ProducerId | null | undefined;
  /** The bad records that the last response has named (KIP-467). */
  recordErrors: readonly { readonly batchIndex: number; readonly batchIndexErrorMessage: string | null }[] = [];
  /** The sender whose records are given up after `undecidedTimeoutMs`. */
  undecided: Receipt | undefined;

  constructor(createdAt: number) {
    this.createdAt = createdAt;
  }

  get memoryBytes(): number {
    return this.builder.bytes + ENTRY_BYTES * this.tags.length;
  }

  add(record: RecordInput, receipt: Receipt, tag: number, maxBytes: number): boolean {
    if (this.isSealed || !this.builder.add(record, maxBytes)) return false;
    this.receipts.push(receipt);
    this.tags.push(tag);
    return true;
  }

  /** Takes values as long as they fit. */
  addValues(values: Values, timestampMs: number, receipt: Receipt, maxBytes: number): void {
    for (let end; (end = values.endOfNext()) !== -1; values.skip(end)) {
      const value = values.bytes.subarray(values.start, end);
      if (!this.add({ key: null, value, timestampMs }, receipt, values.tag, maxBytes)) return;
    }
  }

  /** Distributes the records to `count` sealed batches, and returns those that are not empty. A record without a part is left out. */
  split(count: number, partOf: (at: number) => number | undefined): readonly PendingBatch[] {
    const records = recordsOf(new RecordBatch(this.builder.build({}), 0), { maxBytes: Infinity });
    const parts = Array.from({ length: count }, () => new PendingBatch(this.createdAt));
    for (const [at, record] of records.entries())
      parts[partOf(at) ?? count]?.add(record, this.receipts[at] as Receipt, this.tags[at] ?? 0, Infinity);
    for (const part of parts) part.isSealed = true;
    return parts.filter(({ tags }) => tags.length > 0);
  }
}

export interface ProducerId {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** The unacknowledged batches of a partition. Only the first is sent, so retries cannot change their order. */
export class PartitionQueue implements TopicPartition {
  readonly topic: string;
  readonly partition: number;
  readonly batches: PendingBatch[] = [];
  isSending = false;
  /** The id to which `sequence` belongs. */
  producer: ProducerId | undefined;
  sequence = 0;
  readonly acknowledged: Acknowledged;
  readonly repeats: Repeats;
  /** Lowered when the broker refuses a batch as too large. */
  maxBatchBytes = Infinity;

  constructor(topic: string, partition: number) {
    this.topic = topic;
    this.partition = partition;
    this.acknowledged = new Acknowledged(topic, partition);
    this.repeats = new Repeats({ topic, partition });
  }

  get first(): PendingBatch {
    return this.batches[0] as PendingBatch;
  }
}
