import { partitionsOfTopic, stableRanges } from './reading.ts';
import { ENDING, hasCoordinator, transactionalIdsIn } from './transactions.ts';
import type { ClusterAccess } from '../../operations/target/index.ts';
import type { Activity } from './waiting.ts';

/**
 * Waits for the markers of the transactions that are ending now. A coordinator confirms a commit before it writes them, so a test
 * would miss the records that it has just committed.
 */
export async function untilMarkersAreWritten(target: ClusterAccess, activity: Activity, topic?: string): Promise<void> {
  if (!hasCoordinator(target)) return;
  // A failover that delays the read of this topic may delay the markers too.
  if (topic !== undefined)
    await stableRanges(
      target,
      partitionsOfTopic(target, topic).map((each) => ({ ...each, offset: 0 })),
    );
  let ending: readonly string[] | undefined;
  await activity.untilDone(async () => {
    const current = new Set(await transactionalIdsIn(target, ENDING));
    ending = [...(ending ?? current)].filter((id) => current.has(id));
    return ending.length === 0 ? undefined : `transactions are still being ended: ${ending.join(', ')}`;
  });
}
