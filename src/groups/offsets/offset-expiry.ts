/** Expiry of committed offsets (KIP-211; OffsetMetadataManager.cleanupExpiredOffsets). */
import { type Work } from '../../base/index.ts';
import type { DeepReadonly } from '../../coordinator/index.ts';
import type { OffsetCommitValue } from '../../wire/messages/logs/index.ts';
import { offsetTombstone } from '../group-records.ts';
import { isUnstable } from './pending-offsets.ts';
import type { Step } from '../step.ts';

/** Removes expired offsets, and empty groups without offsets. */
export function* expireOffsets(step: Step): Work {
  for (const [groupId, { offsets, pending }] of step.hard.groups) {
    const group = step.find(groupId);
    if (group === undefined) continue;
    // A pending offset may still be committed.
    let kept = pending.size;
    for (const [topic, partitions] of offsets) {
      for (const [partition, committed] of partitions) {
        const sinceMs = group.retainedSinceMs(committed);
        const isKept =
          sinceMs === undefined ||
          group.isSubscribedTo(topic) ||
          !hasExpired(step, committed, sinceMs) ||
          // The tombstone would remove the pending offset too.
          isUnstable(pending, topic, partition);
        if (isKept) kept++;
        else step.records.push(offsetTombstone(groupId, topic, partition));
        yield;
      }
    }
    if (kept === 0 && group.isEmpty && group.expires) group.remove();
  }
  step.soft.deadlines.set(step.soft.expiry, step.elapsed + step.config.offsetsRetentionCheckIntervalMs);
}

function hasExpired(step: Step, committed: DeepReadonly<OffsetCommitValue>, sinceMs: number): boolean {
  // OffsetCommit versions 2 to 4 can set a retention time.
  if (committed.expireTimestamp !== -1) return step.now >= committed.expireTimestamp;
  return step.now - sinceMs >= step.config.offsetsRetentionMs;
}
