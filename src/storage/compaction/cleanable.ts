import type { LogConfig } from '../segments/log-config.ts';
import { floorSegment } from '../reading/read-plan.ts';
import { retentionTimestamp } from '../writing/retention.ts';
import type { Segment } from '../segments/segment.ts';

/** The properties of a log that determine what can be compacted. */
export interface CleanableLog {
  readonly config: LogConfig;
  /** In offset order; the last one is active. */
  readonly segments: readonly Segment[];
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  /** The log is compacted below this offset; undefined if it never was. */
  readonly firstDirtyOffset: number | undefined;
}

/** The section of a log to compact (Kafka's LogToClean). */
export interface CleanablePart {
  readonly firstDirtyOffset: number;
  /** Base offset of the first segment that must not be compacted yet. */
  readonly firstUncleanableOffset: number;
  readonly cleanableBytes: number;
  /** Dirty bytes divided by the sum of dirty and already compacted bytes. */
  readonly dirtyRatio: number;
  /** Whether a record in the section is older than `max.compaction.lag.ms`. */
  readonly isOverdue: boolean;
  /** Whether the checkpointed offset was invalid for this log, so that compaction starts at its beginning. */
  readonly isRestarted: boolean;
}

/** The segments from the one that contains `from` to the last one with a base offset below `to`. */
export function segmentsBetween(segments: readonly Segment[], from: number, to: number): Segment[] {
  if (from >= to) return [];
  return segments.slice(floorSegment(segments, from)).filter(({ baseOffset }) => baseOffset < to);
}

/**
 * The section that can be compacted now (Kafka's LogCleanerManager.cleanableOffsets): from the end of the last compaction up to
 * the active segment, the last stable offset, or the first segment with records younger than `min.compaction.lag.ms`.
 */
export function cleanablePart(log: CleanableLog, now: number): CleanablePart {
  const { config, segments, logStartOffset } = log;
  const checkpoint = log.firstDirtyOffset ?? logStartOffset;
  const isRestarted = checkpoint < logStartOffset || checkpoint > log.logEndOffset;
  const firstDirtyOffset = isRestarted ? logStartOffset : checkpoint;
  const active = segments[segments.length - 1] as Segment;
  let uncleanable = Math.min(log.lastStableOffset, active.baseOffset);
  if (config.minCompactionLagMs > 0) {
    const young = inactiveFrom(segments, firstDirtyOffset).find(
      (segment) => retentionTimestamp(segment) > now - config.minCompactionLagMs,
    );
    if (young !== undefined) uncleanable = Math.min(uncleanable, young.baseOffset);
  }
  uncleanable = Math.max(uncleanable, firstDirtyOffset);
  const firstUncleanableOffset = (inactiveFrom(segments, uncleanable)[0] ?? active).baseOffset;
  const cleanBytes = sizeOf(segmentsBetween(segments, -1, firstDirtyOffset));
  const from = Math.min(firstDirtyOffset, firstUncleanableOffset);
  const cleanableBytes = sizeOf(segmentsBetween(segments, from, firstUncleanableOffset));
  return {
    firstDirtyOffset,
    firstUncleanableOffset,
    cleanableBytes,
    dirtyRatio: cleanableBytes === 0 ? 0 : cleanableBytes / (cleanBytes + cleanableBytes),
    isOverdue: isOverdue(log, firstDirtyOffset, now),
    isRestarted,
  };
}

/** Whether the section exceeds the minimum dirty ratio or the maximum compaction lag. */
export function isDue(part: CleanablePart, config: LogConfig): boolean {
  return (part.isOverdue && part.cleanableBytes > 0) || part.dirtyRatio > config.minCleanableDirtyRatio;
}

function inactiveFrom(segments: readonly Segment[], offset: number): Segment[] {
  const active = segments[segments.length - 1] as Segment;
  return segmentsBetween(segments, offset, active.baseOffset);
}

function sizeOf(segments: readonly Segment[]): number {
  return segments.reduce((bytes, segment) => bytes + segment.size, 0);
}

function isOverdue({ config, segments }: CleanableLog, firstDirtyOffset: number, now: number): boolean {
  const { maxCompactionLagMs } = config;
  if (maxCompactionLagMs >= now) return false;
  return inactiveFrom(segments, firstDirtyOffset).some((segment) => {
    const firstTimestampMs = segment.firstTimestampMs();
    return firstTimestampMs !== undefined && firstTimestampMs > 0 && firstTimestampMs < now - maxCompactionLagMs;
  });
}

/** Size limits for a merged segment. */
export interface GroupBounds {
  readonly segmentBytes: number;
  readonly segmentIndexBytes: number;
  readonly firstUncleanableOffset: number;
}

const MAX_RELATIVE_OFFSET = 2 ** 31 - 1;
/** A group leaves its log in one turn of the event loop. The next compaction merges the results. */
const MAX_GROUP_SEGMENTS = 512;

/** Groups segments so that each group fits into one segment even if no record is removed (Kafka's groupSegmentsBySize). */
export function groupSegments(segments: readonly Segment[], bounds: GroupBounds): Segment[][] {
  const groups: Segment[][] = [];
  let group: Segment[] | undefined;
  let bytes = 0;
  let offsetIndexBytes = 0;
  let timeIndexBytes = 0;
  for (const [index, segment] of segments.entries()) {
    const sizes = segment.indexes.fileSizes();
    const nextBaseOffset = segments[index + 1]?.baseOffset ?? bounds.firstUncleanableOffset;
    const fits =
      group !== undefined &&
      group.length < MAX_GROUP_SEGMENTS &&
      bytes + segment.size <= bounds.segmentBytes &&
      offsetIndexBytes + sizes.offsetIndexBytes <= bounds.segmentIndexBytes &&
      timeIndexBytes + sizes.timeIndexBytes <= bounds.segmentIndexBytes &&
      (segment.size === 0 || nextBaseOffset - 1 - (group[0] as Segment).baseOffset <= MAX_RELATIVE_OFFSET);
    if (group === undefined || !fits) {
      groups.push((group = []));
      bytes = offsetIndexBytes = timeIndexBytes = 0;
    }
    group.push(segment);
    bytes += segment.size;
    offsetIndexBytes += sizes.offsetIndexBytes;
    timeIndexBytes += sizes.timeIndexBytes;
  }
  return groups;
}
