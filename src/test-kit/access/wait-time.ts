import { milliseconds, systemClock } from '../../base/index.ts';
import { testLimit } from './test-runner.ts';

/** Twice the 5 s after which most clients commit. */
const DEFAULT_MS = 10_000;
/** Leaves time for a test's other steps under the 5 s of Jest and Vitest. */
const SHORT_DEFAULT_MS = 4_000;
const OTHER_STEPS_MS = 1_000;
/** For the description of what is missing. */
const LAST_CHECK_MS = 250;

/** The condition of a wait was checked, and was still false at the timeout. */
export class WaitTimeoutError extends Error {
  override name = 'WaitTimeoutError';
}

export interface WaitTime {
  readonly ms: number;
  /** The error for a condition that is still false after that time. */
  failure(message: string): Error;
}

export const exactTime = (ms: number): WaitTime => ({ ms, failure: (message) => new WaitTimeoutError(message) });

/** How long a wait with this option `timeout` takes: less than asked for, if the test's runner would end the test before. */
export function waitTime(timeout: string | number | undefined): WaitTime {
  const askedMs = milliseconds(timeout ?? DEFAULT_MS);
  const limit = askedMs > 0 ? testLimit() : undefined;
  if (limit === undefined) return exactTime(askedMs);
  const { startedMs, runner, howToRaise } = limit;
  const usualMs = timeout === undefined ? Math.max(limit.ms - OTHER_STEPS_MS, SHORT_DEFAULT_MS) : Infinity;
  const leftMs = startedMs + limit.ms - LAST_CHECK_MS - systemClock.elapsed();
  const ms = Math.max(Math.floor(Math.min(askedMs, usualMs, leftMs)), 0);
  if (ms === askedMs) return exactTime(ms);
  const hint =
    `${runner} ends a test after ${limit.ms} ms, so the wait has ended early. To give both more time, ${howToRaise}` +
    (timeout === undefined ? ", and pass { timeout: '20 s' } to the wait" : '');
  // A test can take a WaitTimeoutError for the absence of something, which a wait that was cut short has not shown.
  const isVerdict = timeout === undefined && ms >= SHORT_DEFAULT_MS;
  return { ms, failure: (message) => new (isVerdict ? WaitTimeoutError : Error)(`${message}\n${hint}`) };
}
