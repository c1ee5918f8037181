import type { Random } from '../../base/index.ts';
import type { RecordBatch } from '../../wire/records/index.ts';
import type { LogConfig } from '../segments/log-config.ts';
import { MAX_RELATIVE_OFFSET } from '../segments/segment-context.ts';
import type { Segment } from '../segments/segment.ts';

/**
 * Whether a batch that will end at `lastOffset` needs a new segment (Kafka's LogSegment.shouldRoll).
 * @param now undefined to postpone a roll by age
 */
export function isRollDue(
  active: Segment,
  batch: RecordBatch,
  lastOffset: number,
  config: LogConfig,
  now: number | undefined,
): boolean {
  const { segmentBytes, segmentIndexBytes } = config;
  return (
    active.size > segmentBytes - batch.sizeInBytes ||
    (active.size > 0 &&
      now !== undefined &&
      waitedMs(active, now, batch.maxTimestamp) > maxSegmentMs(config) - active.rollJitterMs) ||
    active.indexes.isFull(segmentIndexBytes) ||
    lastOffset - active.baseOffset > MAX_RELATIVE_OFFSET
  );
}

/** Age of the segment relative to the timestamp of a new batch. */
function waitedMs(segment: Segment, now: number, timestampMs: number): number {
  const firstTimestampMs = segment.firstTimestampMs() ?? -1;
  return firstTimestampMs >= 0 ? timestampMs - firstTimestampMs : now - segment.createdMs;
}

/** A compacted log also rolls after `max.compaction.lag.ms`, because the active segment cannot be compacted. */
export function maxSegmentMs({ cleanupPolicy, maxCompactionLagMs, segmentMs }: LogConfig): number {
  return cleanupPolicy.compact && maxCompactionLagMs > 0 ? Math.min(maxCompactionLagMs, segmentMs) : segmentMs;
}

/** Random reduction of `segment.ms`, so that segments created together do not roll at the same time. */
export function rollJitterMs({ segmentJitterMs, segmentMs }: LogConfig, random: Random): number {
  const bound = Math.min(segmentJitterMs, segmentMs, 2 ** 32);
  return bound > 0 ? random.below(bound) : 0;
}
