/** Decides which remote segments of a partition are deleted (Kafka's RLMExpirationTask). */
import type { LogConfig, PartitionLog } from '../../storage/index.ts';
import type { Coverage, Span } from './coverage.ts';
import type { CatalogEntry } from './metadata/segment-catalog.ts';

/**
 * The highest offset from which the spans are known to have `bytes`. The segments of different leaders overlap, and the size of a part
 * is unknown. So only whole segments count, and of two overlapping ones the later.
 */
function startOfLast(bytes: number, spans: readonly Span[]): number {
  let [start, left] = [Infinity, bytes];
  for (let at = spans.length - 1; at >= 0 && left > 0; at--) {
    const { segment, to } = spans[at] as Span;
    if (to <= segment.endOffset || to > start) continue;
    start = segment.startOffset;
    left -= segment.sizeInBytes;
  }
  return left > 0 ? 0 : start;
}

/** The oldest spans that are beyond `retention.ms` or `retention.bytes`, in a log that has `otherBytes` after its spans. */
export function* expiredSpans(
  spans: readonly Span[],
  { retentionMs, retentionBytes }: Pick<LogConfig, 'retentionMs' | 'retentionBytes'>,
  otherBytes: number,
  now: number,
): Generator<Span, void, undefined> {
  const startBySize = retentionBytes >= 0 ? startOfLast(retentionBytes - otherBytes, spans) : 0;
  for (const span of spans) {
    const isTooOld = retentionMs >= 0 && now - span.segment.maxTimestampMs > retentionMs;
    if (!isTooOld && span.to > startBySize) return;
    yield span;
  }
}

/** The log start offset after retention, which covers both tiers. Only copied records expire. */
export function startAfterRetention(log: PartitionLog, { spans }: Coverage, now: number): number {
  let start = log.logStartOffset;
  if (!log.config.cleanupPolicy.delete) return start;
  const remoteEnd = spans.at(-1)?.to ?? start;
  const localBytes = log.segmentSizes.reduce((sum, [base, size]) => (base >= remoteEnd ? sum + size : sum), 0);
  for (const { from, to } of expiredSpans(spans, log.config, localBytes, now)) {
    const skipsLocalRecords = from > Math.max(start, log.localStartOffset);
    if (to > log.highWatermark || skipsLocalRecords) break;
    start = to;
  }
  return start;
}

/**
 * The lowest offset from the log start offset on that either tier may have. It is higher than the log start offset if an earlier
 * leader has deleted segments without this replica learning of it.
 */
export function firstStoredOffset(log: PartitionLog, entries: Iterable<CatalogEntry>): number {
  let first = log.localStartOffset;
  for (const { segment, state } of entries)
    if (state === 'copy finished' && segment.endOffset >= log.logStartOffset)
      first = Math.min(first, segment.startOffset);
  return Math.max(first, log.logStartOffset);
}

/** Whether the leader of the log deletes the segment. */
export function isObsolete(log: PartitionLog, coverage: Coverage, entry: CatalogEntry, now: number): boolean {
  const { tiering, retentionMs, cleanupPolicy } = log.config;
  const { segment, state, isCondemned } = entry;
  const { startOffset, endOffset } = segment;
  if (tiering === undefined || state === 'delete started' || isCondemned || endOffset < log.logStartOffset) return true;
  // An unfinished copy is deleted only when others have its records. Its event `copy finished` may be on its way, after which
  // replicas delete their segments.
  if (state === 'copy started' && coverage.endFrom(Math.max(startOffset, log.logStartOffset)) > endOffset) return true;
  // Records that an unclean election took from the log stay until they expire, because this is their only copy.
  const isExpired = cleanupPolicy.delete && retentionMs >= 0 && now - segment.maxTimestampMs > retentionMs;
  return isExpired && startOffset >= log.logEndOffset;
}
