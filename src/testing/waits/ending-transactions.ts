import { ENDING, hasCoordinator, transactionalIdsIn } from '../access/transactions.ts';
import type { TestTarget } from '../access/target.ts';
import type { Activity } from './waiting.ts';

/**
 * Waits for the markers of the transactions that are ending now. A coordinator confirms a commit before it writes them, so a test
 * would miss the records that it has just committed.
 */
export async function untilMarkersAreWritten(target: TestTarget, activity: Activity): Promise<void> {
  if (!hasCoordinator(target)) return;
  let ending: readonly string[] | undefined;
  await activity.briefly(async () => {
    const current = new Set(await transactionalIdsIn(target, ENDING));
    ending = [...(ending ?? current)].filter((id) => current.has(id));
    return ending.length === 0;
  });
}
