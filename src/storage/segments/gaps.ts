import { MAX_RELATIVE_OFFSET } from './segment-context.ts';

/** What a log knows about gaps in the offsets between its segments. */
export interface GapBounds {
  /** Up to this offset, compaction or deletion explains a gap. */
  readonly gapsEndOffset: number;
  /** From this offset on, each segment started where the previous one ended. */
  readonly gaplessOffset?: number | undefined;
}

/**
 * Classifies a gap between the segments with these base offsets. A gap is `unexplained` in a part of the log that was repaired, or
 * written by Apache Kafka or release 0.1.0.
 */
export function kindOfGap(
  baseOffset: number,
  nextOffset: number,
  { gapsEndOffset, gaplessOffset = Infinity }: GapBounds,
): 'expected' | 'unexplained' | 'loss' {
  // A follower starts a segment after a gap that is too large for one (KAFKA-4451).
  if (nextOffset <= gapsEndOffset || nextOffset - baseOffset > MAX_RELATIVE_OFFSET) return 'expected';
  return nextOffset > gaplessOffset ? 'loss' : 'unexplained';
}
