/** Decides whether the copy of a partition continues, or the source has another history. */
import type { Copied, TopicProgress } from './folder/progress-file.ts';
import type { LastBatch } from './source/last-batches.ts';
import type { SourcePartition, SourceTopic } from './source/topics.ts';

export const RECREATED = 'the topic was deleted and created again';
const TRUNCATED = 'the source was truncated';

export const isRecreated = ({ id, partitions }: SourceTopic, before: TopicProgress | undefined): boolean =>
  before !== undefined && (before.sourceId !== id || before.partitions.length > partitions.length);

/** The partitions whose last copied batch the source should still have, with the end of that batch. */
export function resumable(
  topic: SourceTopic,
  before: TopicProgress | undefined,
  startOf: (partition: SourcePartition) => number,
): (SourcePartition & { readonly end: number })[] {
  if (isRecreated(topic, before)) return [];
  return topic.partitions.flatMap((each) => {
    const end = before?.partitions[each.partition]?.copied?.end ?? 0;
    return end > startOf(each) && end <= each.lastStable ? { ...each, end } : [];
  });
}

interface Resumed extends SourcePartition {
  readonly start: number;
  readonly copied: Copied;
  /** Undefined if the copied batches are outside the range to copy. */
  readonly last: LastBatch | undefined;
  readonly mayBeCompacted: boolean;
  readonly isCopying: boolean;
}

/**
 * Undefined if the copy can continue.
 * @param tombstonesSince the source still has the tombstones and markers that were written since this time
 */
export function whyRecopied(
  { start, lastStable, topicId, copied, last: batch, mayBeCompacted, isCopying }: Resumed,
  tombstonesSince: number,
): string | undefined {
  if (copied.end > lastStable) return TRUNCATED;
  if (batch === undefined) return undefined;
  if (start < copied.start) return 'older records are selected';
  // A verification compares the records instead.
  if (copied.mayLackTombstones && isCopying)
    return 'the last run took longer than delete.retention.ms, so tombstones may be missing';
  if (mayBeCompacted && copied.end < lastStable && copied.behindSince < tombstonesSince)
    return 'the last run was more than delete.retention.ms ago, so tombstones may be gone';
  if (batch === 'absent' && mayBeCompacted)
    return topicId === undefined
      ? 'compaction has removed the batch by which a topic without an id is recognized'
      : undefined;
  if (
    typeof batch === 'string' ||
    batch.leaderEpoch !== copied.last.leaderEpoch ||
    batch.producerId !== copied.last.producerId
  )
    return TRUNCATED;
  const isCleaned = batch.records < copied.last.records || batch.hasDeleteHorizon !== copied.last.hasDeleteHorizon;
  return batch.crc === copied.last.crc || (mayBeCompacted && isCleaned) ? undefined : TRUNCATED;
}
