import type { RecordBatch } from '../../wire/records/index.ts';
import { CorruptSegmentError } from './corrupt-segment-error.ts';
import { MAX_RELATIVE_OFFSET, type SegmentContext } from './segment-context.ts';
import type { SegmentIndexes } from './segment-indexes.ts';
import { SegmentScan, type HeaderScan } from './segment-scan.ts';
import type { LargestTimestamp } from './time-index.ts';

/** A segment's log file and its indexes. */
interface IndexedFile {
  readonly baseOffset: number;
  /** Size of all batches in bytes, including those not yet written to the file. */
  readonly size: number;
  /** Position in the file after the last written batch. */
  readonly end: number;
  readonly indexes: SegmentIndexes;
  scan(from: number, end: number): SegmentScan;
  corrupt(position: number, message: string): CorruptSegmentError;
}

/**
 * Adds the entries for a segment's batches to its offset and time index: one to each after every `index.interval.bytes` of log.
 */
export class IndexEntries {
  readonly #segment: IndexedFile;
  readonly #intervalBytes: SegmentContext['indexIntervalBytes'];
  #bytesSinceLast = 0;
  /** The largest timestamp so far and the last offset of its batch; -1 if there is none. */
  #maxTimestampMs = -1;
  #offsetOfMaxTimestamp = -1;
  #damage: CorruptSegmentError | undefined;

  constructor(segment: IndexedFile, intervalBytes: SegmentContext['indexIntervalBytes']) {
    this.#segment = segment;
    this.#intervalBytes = intervalBytes;
  }

  /** The largest timestamp so far. */
  get largestTimestamp(): LargestTimestamp {
    return { timestampMs: this.#maxTimestampMs, offset: this.#offsetOfMaxTimestamp };
  }

  /** Counts a batch, which gets entries if the last ones are far enough away. */
  add(lastOffset: number, maxTimestampMs: number, position: number, sizeInBytes: number): void {
    this.#noteTimestamp(maxTimestampMs, lastOffset);
    const { indexes } = this.#segment;
    if (this.#bytesSinceLast > this.#intervalBytes()) {
      indexes.offsets().append(lastOffset, position);
      indexes.times().append(this.#maxTimestampMs, this.#offsetOfMaxTimestamp);
      this.#bytesSinceLast = 0;
    }
    this.#bytesSinceLast += sizeInBytes;
  }

  #noteTimestamp(timestampMs: number, lastOffset: number): void {
    if (timestampMs <= this.#maxTimestampMs) return;
    this.#maxTimestampMs = timestampMs;
    this.#offsetOfMaxTimestamp = lastOffset;
  }

  /** Adds the last time entry of a segment that gets no more batches, with the maximum timestamp of the whole segment. */
  complete(): void {
    this.#segment.indexes.times().append(this.#maxTimestampMs, this.#offsetOfMaxTimestamp);
  }

  /** Replaces both indexes by empty ones. */
  restart(): void {
    this.#segment.indexes.reset();
    this.#forget();
  }

  /** Removes the entries at or after `offset`. Call `resume` before the next batch, unless the segment is empty. */
  truncateTo(offset: number): void {
    this.#segment.indexes.truncateTo(offset);
    this.#forget();
  }

  #forget(): void {
    this.#damage = undefined;
    this.#bytesSinceLast = 0;
    this.#maxTimestampMs = -1;
    this.#offsetOfMaxTimestamp = -1;
  }

  /** Continues after the last entries. `scan` reads the batches from there on. Returns the offset after the last batch. */
  resume(scan: HeaderScan): number {
    const from = scan.end;
    const { timestampMs, offset } = this.#segment.indexes.times().largest();
    this.#maxTimestampMs = timestampMs;
    this.#offsetOfMaxTimestamp = offset;
    let nextOffset = this.#segment.baseOffset;
    for (let header = scan.next(); header !== undefined; header = scan.next()) {
      this.#assertFollows(header, nextOffset, scan.position);
      nextOffset = header.nextOffset;
      this.#noteTimestamp(header.maxTimestamp, header.lastOffset);
    }
    this.#bytesSinceLast = scan.end - from;
    return nextOffset;
  }

  /**
   * Replaces both indexes by new ones from the log file. Returns the offset after its last batch.
   * @throws FileError, CorruptSegmentError
   */
  rebuild(): number {
    const segment = this.#segment;
    const known = this.largestTimestamp;
    this.restart();
    const scan = segment.scan(0, segment.end);
    let nextOffset = segment.baseOffset;
    try {
      for (let batch = scan.next(); batch !== undefined; batch = scan.next()) {
        this.#assertFollows(batch, nextOffset, scan.position);
        nextOffset = batch.nextOffset;
        this.add(batch.lastOffset, batch.maxTimestamp, scan.position, batch.sizeInBytes);
      }
      if (scan.problem !== undefined) throw segment.corrupt(scan.problem.position, scan.problem.message);
      return nextOffset;
    } catch (error) {
      if (error instanceof CorruptSegmentError) this.#damage = error;
      throw error;
    } finally {
      // Queued batches, and those after a damaged one, have no entries. Their timestamps may be known from their appends.
      if (scan.end < segment.size) this.#noteTimestamp(known.timestampMs, known.offset);
    }
  }

  /** The damaged batch at which the last rebuild stopped. The indexes lack the batches from there on. */
  get damage(): CorruptSegmentError | undefined {
    return this.#damage;
  }

  /**
   * Throws if the offsets of a batch are invalid: the CRC does not cover them, and index entries hold only offsets close to the
   * base offset.
   */
  #assertFollows({ baseOffset, lastOffset }: RecordBatch, nextOffset: number, position: number): void {
    if (baseOffset < nextOffset || lastOffset - this.#segment.baseOffset > MAX_RELATIVE_OFFSET)
      throw this.#segment.corrupt(position, `offset ${baseOffset} follows ${nextOffset - 1}`);
  }
}
