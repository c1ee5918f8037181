import { sleep, type Clock } from '../base/index.ts';

const INTERVAL_MS = 5;

/**
 * Waits until this broker has applied a decision of the controller, which `isKnown` tests. Resolves after `withinMs` at
 * the latest.
 */
export async function untilKnown(clock: Clock, isKnown: () => boolean, withinMs: number): Promise<void> {
  const endMs = clock.elapsed() + withinMs;
  while (!isKnown() && clock.elapsed() < endMs) await sleep(clock, INTERVAL_MS);
}
