import type { LogConfig } from '../segments/log-config.ts';
import type { Segment } from '../segments/segment.ts';
import { CorruptSegmentError } from '../segments/corrupt-segment-error.ts';

/** The properties of a log that determine which segments are deleted. */
export interface RetainedLog {
  readonly config: LogConfig;
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly highWatermark: number;
}

/**
 * Number of the oldest segments to delete (Kafka's UnifiedLog.deleteOldSegments): those beyond `retention.ms` or
 * `retention.bytes`, or below the log start offset, which also applies to compacted logs. Segments with uncommitted records and
 * an empty active segment are kept.
 * @param upTo segments that end after this offset are kept too
 */
export function segmentsPastRetention(
  log: RetainedLog,
  segments: readonly Segment[],
  now: number,
  upTo: number,
): number {
  const count = countPastRetention(log, segments, now);
  const isBelowLimit = (_: Segment, nextBaseOffset = log.logEndOffset): boolean => nextBaseOffset <= upTo;
  return count === 0 ? 0 : Math.min(count, countWhile(log, segments, isBelowLimit));
}

function countPastRetention(log: RetainedLog, segments: readonly Segment[], now: number): number {
  const { config, logStartOffset } = log;
  const below = countWhile(
    log,
    segments,
    (_, nextBaseOffset) => nextBaseOffset !== undefined && nextBaseOffset <= logStartOffset,
  );
  if (!config.cleanupPolicy.delete || config.tiering?.isCopying === true) return below;
  return Math.max(below, countExpired(log, segments, now));
}

/** Number of the oldest segments beyond `retention.ms` or `retention.bytes`. */
export function countExpired(log: RetainedLog, segments: readonly Segment[], now: number): number {
  const { retentionMs, retentionBytes } = log.config;
  return Math.max(countTooOld(log, segments, now, retentionMs), countTooMany(log, segments, retentionBytes));
}

/** Number of the oldest segments beyond `local.retention.ms` or `local.retention.bytes`, whether they are copied or not. */
export function segmentsPastLocalRetention(log: RetainedLog, segments: readonly Segment[], now: number): number {
  const { tiering } = log.config;
  if (tiering?.isCopying !== true) return 0;
  return Math.max(
    countTooOld(log, segments, now, tiering.localRetentionMs),
    countTooMany(log, segments, tiering.localRetentionBytes),
  );
}

/** The new log start offset if retention deletes several segments; undefined if it deletes one or none. */
export function logStartAfterRetention(
  log: RetainedLog,
  segments: readonly Segment[],
  now: number,
): number | undefined {
  const count = segmentsPastRetention(log, segments, now, Infinity);
  return count < 2 ? undefined : Math.max(segments[count]?.baseOffset ?? log.logEndOffset, log.logStartOffset);
}

/** The time compared with `retention.ms`: the maximum timestamp, or the file's modification time if none is known. @throws FileError */
export function retentionTimestamp(segment: Segment): number {
  try {
    const { timestampMs } = segment.largestTimestamp();
    if (timestampMs >= 0) return timestampMs;
  } catch (error) {
    if (!(error instanceof CorruptSegmentError)) throw error;
  }
  segment.requireFile();
  return Math.floor(segment.modifiedMs);
}

function countTooOld(log: RetainedLog, segments: readonly Segment[], now: number, retentionMs: number): number {
  if (retentionMs < 0) return 0;
  return countWhile(log, segments, (segment) => now - retentionTimestamp(segment) > retentionMs);
}

function countTooMany(log: RetainedLog, segments: readonly Segment[], retentionBytes: number): number {
  if (retentionBytes < 0) return 0;
  let excess = -retentionBytes;
  for (const segment of segments) excess += segment.size;
  if (excess <= 0) return 0;
  return countWhile(log, segments, (segment) => {
    excess -= segment.size;
    return excess >= 0;
  });
}

function countWhile(
  { logEndOffset, highWatermark }: RetainedLog,
  segments: readonly Segment[],
  isPast: (segment: Segment, nextBaseOffset: number | undefined) => boolean,
): number {
  let count = 0;
  for (const segment of segments) {
    const nextBaseOffset = segments[count + 1]?.baseOffset;
    const isLastAndEmpty = nextBaseOffset === undefined && segment.size === 0;
    if (isLastAndEmpty || highWatermark < (nextBaseOffset ?? logEndOffset) || !isPast(segment, nextBaseOffset)) break;
    count++;
  }
  return count;
}
