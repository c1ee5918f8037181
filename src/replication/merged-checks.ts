import type { Clock } from '../base/index.ts';

/**
 * Returns the listener of a waiting request. It calls `check` at once, and for all further changes in a turn once at its end.
 * With a check for each change, a write to 2,000 partitions that a Fetch awaits takes 9 s instead of 0.15 s.
 */
export function mergedChecks(clock: Clock, check: () => void): () => void {
  let isPaused = false;
  let isChanged = false;
  const resume = (): void => {
    const isDue = isChanged;
    isPaused = isChanged = false;
    if (isDue) listener();
  };
  const listener = (): void => {
    if (isPaused) return void (isChanged = true);
    isPaused = true;
    check();
    clock.endOfTurn(resume);
  };
  return listener;
}
