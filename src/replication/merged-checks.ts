import type { Clock } from '../base/index.ts';

/** Up to this number of partitions, a pause ends with the turn. */
const MAX_WITHOUT_TIMER = 256;
/** Otherwise a request would plan all its partitions after each slice of writes. */
const PAUSE_MS_PER_PARTITION = 0.04;

/**
 * Returns the listener of a waiting request, whose partitions can all change in one turn. It calls `check` at once and then
 * pauses. All changes during the pause cause one call at its end.
 * @param check returns the number of partitions that it has planned; undefined if the request is complete
 */
export function mergedChecks(clock: Clock, check: () => number | undefined): () => void {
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
    const planned = check();
    if (planned === undefined) return;
    if (planned <= MAX_WITHOUT_TIMER) clock.endOfTurn(resume);
    else clock.after(planned * PAUSE_MS_PER_PARTITION, resume);
  };
  return listener;
}
