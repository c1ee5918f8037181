import { setTimeout as sleep } from 'node:timers/promises';

const PAUSE_MS = 10;
/** Below Jest's time limit, so that a failure says what the test waited for. */
const TIMEOUT_MS = 50_000;

/**
 * Waits, in real time, until a condition holds.
 * @param what completes "timed out waiting until"; by default, the code of the condition
 * @param pauseMs between two checks
 */
export async function until(
  isTrue: () => boolean | Promise<boolean>,
  what = String(isTrue),
  timeoutMs = TIMEOUT_MS,
  pauseMs = PAUSE_MS,
): Promise<void> {
  for (const endMs = performance.now() + timeoutMs; !(await isTrue()); await sleep(pauseMs))
    if (performance.now() > endMs) throw new Error(`timed out waiting until ${what}`);
}

/** Repeats a check until it does not throw, and returns its result. After the time limit, it throws the last failure. */
export async function eventually<T>(check: () => T | Promise<T>, timeoutMs = TIMEOUT_MS): Promise<T> {
  for (const endMs = performance.now() + timeoutMs; ; await sleep(PAUSE_MS)) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() > endMs) throw error;
    }
  }
}
