import { clearTimeout, Date, elapsedMs, setImmediate, setTimeout } from './node-globals.ts';

/** A pending call. Cancelling it twice, or after it fired, does nothing. */
export interface Timer {
  cancel(): void;
}

/**
 * The only access to time, ms. Timestamps come from the wall clock, deadlines and durations from the monotonic clock,
 * so that setting the machine's clock changes no deadline.
 */
export interface Clock {
  /** The wall clock, ms since the epoch, for stored and displayed timestamps. Jumps when the machine's clock is set. */
  now(): number;
  /** The monotonic clock, with a different zero in each process. Never jumps. */
  elapsed(): number;
  /** Calls `then` once, after at least `delayMs`. Does not keep the process alive. */
  after(delayMs: number, then: () => void): Timer;
  /** Calls `then` at the end of this turn of the event loop, after all pending input is handled. */
  endOfTurn(then: () => void): void;
  /** For simulations, in which computing takes no time: called after each step of `inSlices`, which pauses for a returned promise. */
  interruption?(): Promise<void> | undefined;
}

/** The maximum delay of Node's timers; with a longer one, they fire at once. */
const MAX_DELAY_MS = 2 ** 31 - 1;

/**
 * Runs all callbacks of a turn in one call, so that their responses are written in one system call. With one
 * `setImmediate` for each, Node would run microtasks in between and write each response alone.
 * @param schedule calls its argument at the end of the turn
 */
export function oncePerTurn(schedule: (run: () => void) => void): (then: () => void) => void {
  let waiting: (() => void)[] = [];
  const wait = (then: () => void): void => {
    if (waiting.push(then) === 1) schedule(run);
  };
  const run = (): void => {
    const due = waiting;
    waiting = [];
    let begun = 0;
    try {
      for (const then of due) {
        begun++;
        then();
      }
    } finally {
      // A callback that throws does not stop the others: they run in the next call.
      due.slice(begun).forEach(wait);
    }
  };
  return wait;
}

/**
 * Returns the same function for delays of any length: a longer one than `maxMs` takes several timers.
 * @param after supports delays up to `maxMs`
 */
export function withAnyDelay(after: Clock['after'], maxMs: number): Clock['after'] {
  const afterAny: Clock['after'] = (delayMs, then) => {
    if (delayMs <= maxMs) return after(delayMs, then);
    let timer = after(maxMs, () => {
      timer = afterAny(delayMs - maxMs, then);
    });
    return { cancel: () => timer.cancel() };
  };
  return afterAny;
}

export const systemClock: Clock = {
  now: () => Date.now(),
  elapsed: elapsedMs,
  after: withAnyDelay((delayMs, then) => {
    const timeout = setTimeout(then, Math.max(delayMs, 0));
    timeout.unref();
    // `ref` lets Node free its list of timers of this delay. After `unref` it keeps the list until the delay is over, which is a
    // leak when each request sets a delay of days.
    return { cancel: () => clearTimeout(timeout.ref()) };
  }, MAX_DELAY_MS),
  endOfTurn: oncePerTurn(setImmediate),
};
