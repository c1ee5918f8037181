import { resultInSlices, type Clock } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { FetchResponse } from '../../wire/messages/index.ts';
import {
  batchesOf,
  controlRecordTypeOf,
  isCompressionReady,
  MAX_DECOMPRESSED_BYTES,
  openingRecords,
  openRecords,
  prepareCompression,
  type ReadOptions,
  type RecordBatch,
  type RecordCursor,
  type RecordHeader,
  type TimestampType,
} from '../../wire/records/index.ts';
import { KafkaError } from '../kafka-error.ts';
import { partitionName, type PartitionOffset } from '../partitions.ts';

/** Key, value and header values are views of a whole response. Copy them to keep a few records for long. */
export interface ConsumedRecord extends PartitionOffset {
  readonly timestampMs: number;
  readonly timestampType: TimestampType;
  readonly leaderEpoch: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly RecordHeader[];
  /** Only with `keepsAborted`. */
  readonly isAborted?: true;
}

export type FetchedPartition = FetchResponse['responses'][number]['partitions'][number];

/** The offsets from `offset` to before `end`. */
export interface OffsetRange extends PartitionOffset {
  readonly end: number;
  /** If set, a later topic with the same name is not read. */
  readonly topicId?: string | undefined;
  /** That of the record before `offset`, or -1. If it is set, the leader confirms that its log still has the offset. */
  readonly leaderEpoch?: number | undefined;
}

export interface Decoded {
  readonly records: ConsumedRecord[];
  /** The offset from which to continue. */
  readonly next: number;
  /** That of the batch before `next`. */
  readonly leaderEpoch: number;
}

export interface DecodeOptions {
  /** With `read_committed`, returns the records of aborted transactions too, marked. */
  readonly keepsAborted?: boolean | undefined;
  /**
   * Leaves out the records for which it returns false, before their objects are made. The first record of each piece stays, so that
   * the caller sees the progress.
   */
  readonly sieve?: ((record: RecordCursor) => boolean) | undefined;
  /** Called if offsets of the range have no record, as after compaction. Gets the last stable offset of that response. */
  readonly onGap?: ((stableEnd: PartitionOffset) => void) | undefined;
}

/** Limits of one piece. They bound the memory, also for highly compressed batches. */
const MAX_RECORDS = 500;
const MAX_BYTES = 1024 * 1024;

const READING: ReadOptions = { maxBytes: MAX_DECOMPRESSED_BYTES, offsets: 'any offsets' };

/** Decodes the records of a range piece by piece, without markers and aborted transactions (CompletedFetch). */
export async function* decodeFetched(
  fetched: Pick<FetchedPartition, 'records' | 'abortedTransactions'> & { readonly lastStableOffset?: number },
  range: OffsetRange,
  clock: Clock,
  { keepsAborted = false, sieve, onGap }: DecodeOptions = {},
): AsyncGenerator<Decoded, void> {
  const aborted = new AbortedTransactions(fetched);
  let records: ConsumedRecord[] = [];
  let { offset: next, leaderEpoch = -1 } = range;
  let bytes = 0;
  let seen = 0;
  let awaitsGap = onGap !== undefined;
  /** Returns true if the piece is full, and false at the end of the batch or range. */
  const fill = (cursor: RecordCursor, batch: RecordBatch, isVisible: boolean): boolean => {
    const { topic, partition } = range;
    const { timestampType, partitionLeaderEpoch: leaderEpoch } = batch;
    while (cursor.next() && cursor.offset < range.end) {
      if (cursor.offset < range.offset) continue;
      if (seen++ === 0 || sieve === undefined || sieve(cursor)) {
        const { offset, timestampMs, key, value } = cursor;
        const headers = cursor.headers();
        const record = { topic, partition, offset, timestampMs, timestampType, leaderEpoch, key, value, headers };
        records.push(isVisible ? record : { ...record, isAborted: true });
      }
      if (seen === MAX_RECORDS) return true;
    }
    return false;
  };
  try {
    for (const batch of batchesOf(fetched.records ?? Buffer.alloc(0))) {
      if (!batch.isValid()) throw new Error('the checksum is wrong');
      if (!isCompressionReady(batch.compressionType)) await prepareCompression(batch.compressionType);
      if (awaitsGap && (batch.baseOffset > next || batch.recordCount < batch.nextOffset - batch.baseOffset)) {
        awaitsGap = false;
        onGap?.({ ...range, offset: fetched.lastStableOffset ?? -1 });
      }
      const isVisible = aborted.isVisible(batch);
      if (isVisible || (keepsAborted && !batch.isControl)) {
        // The console shares the broker's event loop.
        const cursor =
          batch.compressionType === 'none'
            ? openRecords(batch, READING)
            : await resultInSlices(clock, openingRecords(batch, READING, clock));
        bytes += cursor.bytes.length;
        while (fill(cursor, batch, isVisible)) {
          next = cursor.offset + 1;
          leaderEpoch = batch.partitionLeaderEpoch;
          yield { records, next, leaderEpoch };
          [records, seen] = [[], 0];
        }
      }
      next = Math.min(Math.max(next, batch.nextOffset), range.end);
      leaderEpoch = batch.partitionLeaderEpoch;
      if (next === range.end) break;
      if (bytes < MAX_BYTES) continue;
      yield { records, next, leaderEpoch };
      [records, bytes, seen] = [[], 0, 0];
    }
  } catch (error) {
    yield { records: records.filter(({ offset }) => offset < next), next, leaderEpoch };
    const detail = `the batch at offset ${next} cannot be read: ${(error as Error).message}`;
    throw new KafkaError(ErrorCode.CORRUPT_MESSAGE, partitionName(range), detail);
  }
  yield { records, next, leaderEpoch };
}

/** Finds the batches of aborted transactions in one response. */
export class AbortedTransactions {
  /** By descending first offset. */
  readonly #ahead: { readonly producerId: number; readonly firstOffset: number }[];
  readonly #producers = new Set<number>();

  constructor({ abortedTransactions }: Pick<FetchedPartition, 'abortedTransactions'>) {
    this.#ahead = (abortedTransactions ?? []).toSorted((one, other) => other.firstOffset - one.firstOffset);
  }

  /** Must be called for every batch, in order. */
  isVisible(batch: RecordBatch): boolean {
    while ((this.#ahead.at(-1)?.firstOffset ?? Infinity) <= batch.lastOffset)
      this.#producers.add(this.#ahead.pop()?.producerId ?? -1);
    if (!batch.isControl) return !(batch.isTransactional && this.#producers.has(batch.producerId));
    const marker = openRecords(batch, READING);
    if (marker.next() && controlRecordTypeOf(marker.key) === 'ABORT') this.#producers.delete(batch.producerId);
    return false;
  }
}
