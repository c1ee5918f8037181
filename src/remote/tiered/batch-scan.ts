import { resultInSlices, type Clock, type Work } from '../../base/index.ts';
import { failure } from '../../adapters/object-store/index.ts';
import type { RemoteSegment } from '../remote-segments/index.ts';
import { readInt64 } from '../../wire/index.ts';
import { batchAt, frameAt, RecordBatch } from '../../wire/records/index.ts';
import { epochAt } from './coverage.ts';
import { SegmentFailure } from './failures.ts';

/** Resolves to exactly these bytes of the segment, in a buffer that the caller may keep. */
export type ReadBytes = (position: number, length: number) => Promise<Buffer>;

export interface ScannedBatches {
  /** The position of `bytes` in the segment. */
  readonly position: number;
  readonly bytes: Buffer;
  /** Views of `bytes`; never empty. */
  readonly batches: readonly RecordBatch[];
}

const OFFSET_BYTES = 8;
const BATCHES_PER_STEP = 16;

export const nameOf = ({ topic, partition, startOffset }: RemoteSegment): string =>
  `the segment of ${topic}-${partition} at offset ${startOffset}`;

/**
 * Reads the batches of a segment in order and verifies them, before a copy and after a download. The crc covers neither offset
 * nor leader epoch of a batch, so these are compared with its neighbours and the segment's metadata.
 */
export class BatchScan {
  readonly #segment: RemoteSegment;
  readonly #read: ReadBytes;
  readonly #clock: Clock;
  #position: number;
  #lowestOffset: number;

  constructor(clock: Clock, segment: RemoteSegment, read: ReadBytes, position = 0, lowestOffset = segment.startOffset) {
    this.#clock = clock;
    this.#segment = segment;
    this.#read = read;
    this.#position = position;
    this.#lowestOffset = lowestOffset;
  }

  /**
   * The next intact batches: as many as fit into `maxBytes`, but at least one. Undefined at the end of the segment.
   * @throws SegmentFailure if the first of them is damaged
   */
  async next(maxBytes: number): Promise<ScannedBatches | undefined> {
    const position = this.#position;
    const left = this.#segment.sizeInBytes - position;
    if (left <= 0) return undefined;
    const withNextOffset = (bytes: number): number => Math.min(left, bytes + OFFSET_BYTES);
    let buffer = await this.#read(position, withNextOffset(Math.max(maxBytes, RecordBatch.HEADER_BYTES)));
    const firstBytes = this.#sizeAt(buffer, 0);
    if (firstBytes > left) throw this.#damaged('a batch is longer than the rest of the segment');
    if (withNextOffset(firstBytes) > buffer.length) buffer = await this.#read(position, withNextOffset(firstBytes));
    return resultInSlices(this.#clock, this.#verifying(buffer, Math.min(maxBytes, left)));
  }

  *#verifying(buffer: Buffer, maxBytes: number): Work<ScannedBatches> {
    const position = this.#position;
    const batches: RecordBatch[] = [];
    let at = 0;
    do {
      const batch = this.#verified(buffer, at);
      if (typeof batch === 'string') {
        if (at === 0) throw this.#damaged(batch);
        break;
      }
      batches.push(batch);
      this.#lowestOffset = batch.nextOffset;
      at += batch.sizeInBytes;
      if (batches.length % BATCHES_PER_STEP === 0) yield;
    } while (at < maxBytes && at + this.#sizeAt(buffer, at) <= maxBytes);
    this.#position += at;
    return { position, bytes: buffer.subarray(0, at), batches };
  }

  #sizeAt(buffer: Buffer, at: number): number {
    const { LOG_OVERHEAD } = RecordBatch;
    return at + LOG_OVERHEAD > buffer.length ? Infinity : LOG_OVERHEAD + buffer.readInt32BE(at + OFFSET_BYTES);
  }

  /** The batch at `at`, or what is wrong with it. */
  #verified(buffer: Buffer, at: number): RecordBatch | string {
    const frame = frameAt(buffer, at);
    if (frame.kind !== 'batch') return frame.message;
    const batch = batchAt(buffer, at);
    if (batch === undefined || batch.sizeInBytes < batch.headerBytes) return 'a batch is shorter than its header';
    if (!batch.isValid()) return 'the crc of a batch does not match';
    const { baseOffset, lastOffset, partitionLeaderEpoch } = batch;
    const end = at + batch.sizeInBytes;
    const nextOffset = end + OFFSET_BYTES <= buffer.length ? readInt64(buffer, end) : Infinity;
    if (baseOffset < this.#lowestOffset || lastOffset >= nextOffset || lastOffset > this.#segment.endOffset)
      return `offset ${baseOffset} is out of order`;
    const epoch = epochAt(this.#segment.leaderEpochs, baseOffset) ?? partitionLeaderEpoch;
    if (partitionLeaderEpoch !== -1 && partitionLeaderEpoch !== epoch)
      return `a batch has leader epoch ${partitionLeaderEpoch} instead of ${epoch}`;
    return batch;
  }

  #damaged(problem: string): SegmentFailure {
    const message = `${nameOf(this.#segment)} is damaged at position ${this.#position}: ${problem}`;
    return new SegmentFailure(failure('damaged', message));
  }
}
