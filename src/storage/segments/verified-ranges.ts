import { batchAt, type RecordBatch } from '../../wire/records/index.ts';
import { frameProblem } from './segment-scan.ts';

/** Information about the rest of the segment, to check the offsets and epochs of a batch. */
export interface SegmentPositions {
  /** The leader epoch of the record at an offset, or -1 if unknown. */
  readonly epochOf: (offset: number) => number;
  /** Exclusive upper limit for the offsets in the segment. */
  readonly endOffset: number;
  /** Size of the segment in bytes. */
  readonly size: number;
  /** The base offset of the batch at a position of the file. */
  readonly offsetAt: (position: number) => number | undefined;
  /** The lowest offset possible for a batch at a position: the one after the previous batch. */
  readonly lowestOffsetAt: (position: number) => number;
}

/**
 * Tracks which part of a segment's file was verified since it was opened, and where it is damaged. Bytes that this process wrote
 * or recovered are trusted; others are verified when they are read. The last verified range is stored, so that sequential and
 * repeated reads verify nothing twice.
 */
export class VerifiedRanges {
  /** This process wrote or recovered all bytes from this position on. */
  #trustedFrom: number;
  #from = 0;
  #to = 0;
  /** The lowest possible offset of the batch at `#to`. */
  #nextOffset: number;
  readonly #damages = new Map<number, string>();
  #firstDamage = Infinity;

  constructor(baseOffset: number, trustFrom: number) {
    this.#nextOffset = baseOffset;
    this.#trustedFrom = trustFrom;
  }

  /** All bytes from `position` on will be written by this process. */
  trustFrom(position: number): void {
    if (position <= this.#firstDamage) this.#firstDamage = Infinity;
    if (position > this.#trustedFrom) return;
    this.#trustedFrom = position;
    for (const at of this.#damages.keys()) if (at >= position) this.#damages.delete(at);
  }

  /** The file has changed since it was written or verified, so its first `size` bytes must be verified again. */
  distrust(size: number): void {
    this.#trustedFrom = size;
    this.#from = this.#to = -1;
  }

  markDamaged(position: number, problem: string): void {
    this.#damages.set(position, problem);
    this.noteDamage(position);
  }

  /** Unlike `markDamaged`, has no effect on reads. */
  noteDamage(position: number): void {
    this.#firstDamage = Math.min(this.#firstDamage, position);
  }

  get hasDamage(): boolean {
    return this.#firstDamage < Infinity;
  }

  /** The problem of the batch at `position`; undefined if none is known. */
  damageAt(position: number): string | undefined {
    return this.#damages.size === 0 ? undefined : this.#damages.get(position);
  }

  /** Whether the range is already verified. */
  covers(position: number, end: number): boolean {
    return position >= this.#trustedFrom || (position >= this.#from && end <= this.#to);
  }

  /**
   * Verifies bytes that start with the batch at `position`; the last batch may be incomplete. Returns how many of them may be
   * served.
   */
  check(bytes: Buffer, position: number, segment: SegmentPositions): number {
    const end = position + bytes.length;
    if (this.covers(position, end)) return bytes.length;
    const isKnown = position >= this.#from && position <= this.#to;
    let at = isKnown ? this.#to - position : 0;
    let atLeast = isKnown ? this.#nextOffset : segment.lowestOffsetAt(position);
    // If the offsets of two batches conflict and this one is consistent with the next, the previous batch is wrong, unless it was
    // verified.
    let isSure = isKnown || position === 0;
    let isWhole = true;
    while (isWhole && position + at < this.#trustedFrom) {
      const batch = batchAt(bytes, at);
      if (batch === undefined) break;
      // A read may end within a batch, but a segment may not.
      const frame = frameProblem(batch, segment.size - position - at);
      isWhole = frame !== undefined || batch.sizeInBytes <= bytes.length - at;
      if (!isWhole) break;
      const problem = frame ?? batchProblem(batch, position + at, { atLeast, isSure }, segment);
      if (problem !== undefined) {
        this.markDamaged(position + at, problem);
        this.#note(position, position + at, atLeast);
        return at;
      }
      atLeast = batch.nextOffset;
      isSure = true;
      at += batch.sizeInBytes;
    }
    this.#note(position, position + at, atLeast);
    return bytes.length;
  }

  #note(from: number, to: number, nextOffset: number): void {
    if (to <= from) return;
    if (from > this.#to || to < this.#from) this.#from = from;
    else this.#from = Math.min(this.#from, from);
    this.#to = to;
    this.#nextOffset = nextOffset;
  }
}

/** The CRC does not cover offset and leader epoch, so they are compared with the surrounding batches. */
function batchProblem(
  batch: RecordBatch,
  position: number,
  { atLeast, isSure }: { readonly atLeast: number; readonly isSure: boolean },
  { epochOf, endOffset, size, offsetAt }: SegmentPositions,
): string | undefined {
  const { baseOffset, nextOffset } = batch;
  if (!batch.isValid()) return `the crc of the batch at offset ${baseOffset} does not match`;
  const next = batchAt(batch.buffer, batch.at + batch.sizeInBytes);
  const end = position + batch.sizeInBytes;
  // The next header is read from the file only if the bytes lack a valid one.
  const following =
    (next && frameProblem(next, size - end) === undefined ? next.baseOffset : offsetAt(end)) ?? endOffset;
  if (baseOffset < atLeast && (isSure || nextOffset !== following))
    return `offset ${baseOffset} follows ${atLeast - 1}`;
  if (nextOffset > Math.min(following, endOffset)) return `offset ${nextOffset - 1} precedes ${following}`;
  return epochProblem(batch, epochOf(baseOffset));
}

/** @param epoch the leader epoch that the log has for the batch's offset, or -1 */
export function epochProblem({ partitionLeaderEpoch }: RecordBatch, epoch: number): string | undefined {
  // Batches of magic 0 and 1 have no leader epoch, nor have the batches that compaction makes from them.
  if (partitionLeaderEpoch === -1 || epoch < 0 || epoch === partitionLeaderEpoch) return undefined;
  return `leader epoch ${partitionLeaderEpoch} instead of ${epoch}`;
}
