import { nextTurn, systemClock } from '../../../base/index.ts';

/** The time for which a long call may keep the event loop from the broker's clients, ms. */
const SLICE_MS = 4;

/** Returns a function for the steps of long work. It resolves after other input is handled if the slice is used up. */
export function pacing(): () => Promise<void> {
  let sinceMs = systemClock.elapsed();
  return async () => {
    if (systemClock.elapsed() - sinceMs < SLICE_MS) return;
    await nextTurn(systemClock);
    sinceMs = systemClock.elapsed();
  };
}
