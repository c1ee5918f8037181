import { readFileIfThere, type FileSystem } from '../../base/index.ts';
import { SUFFIX } from './file-names.ts';
import { OffsetIndex } from './offset-index.ts';
import { MAX_RELATIVE_OFFSET } from './segment-context.ts';
import { TimeIndex } from './time-index.ts';

/** Whether compaction or deletion up to `endOffset` explains a gap between the segments with these base offsets. */
export const isGapExpected = (baseOffset: number, nextOffset: number, endOffset: number): boolean =>
  // A follower starts a segment after a gap that is too large for one (KAFKA-4451).
  nextOffset <= endOffset || nextOffset - baseOffset > MAX_RELATIVE_OFFSET;

/** What the log file of a closed segment contains. */
export interface SegmentContent {
  readonly baseOffset: number;
  readonly size: number;
  /** The offset after the last batch. */
  readonly nextOffset: number;
  readonly maxTimestampMs: number;
}

/**
 * Whether an index file lists a batch after the end of the log file, which has therefore lost its end. A gap before the next
 * segment does not prove that, because compaction and `ottla log repair` leave gaps too. Both fields of the last entry must
 * show it, so that a flipped byte in an index does not.
 * @param path the path of the segment's file with this suffix
 * @throws FileError
 */
export function hasLostEnd(fs: FileSystem, path: (suffix: string) => string, content: SegmentContent): boolean {
  const { baseOffset, size, nextOffset, maxTimestampMs } = content;
  const bytesOf = (suffix: string): Buffer => readFileIfThere(fs, path(suffix)) ?? Buffer.alloc(0);
  const offsets = OffsetIndex.from(baseOffset, bytesOf(SUFFIX.offsetIndex), Infinity);
  const listsLaterBatch =
    offsets !== undefined &&
    offsets.floor(nextOffset - 1) < offsets.count &&
    offsets.floorOfPosition(size - 1) < offsets.count;
  if (listsLaterBatch) return true;
  const largest = TimeIndex.from(baseOffset, bytesOf(SUFFIX.timeIndex))?.largest();
  return largest !== undefined && largest.offset >= nextOffset && largest.timestampMs > maxTimestampMs;
}

export const missingOffsets = (from: number, to: number): string => `offsets ${from} to ${to - 1} are missing`;
