import type { Clock } from './clock.ts';
import { nextTurn } from './next-turn.ts';
import { within } from './sleep.ts';

/** Maximum time that a slice blocks the event loop, ms. */
const SLICE_MS = 4;
/** Many concurrent computations divide this time of a turn, ms. Each makes at least one step. */
const SHARED_MS = 8;
/** First slices below this duration are not counted, because nearly every request has one, ms. */
const NEGLIGIBLE_MS = 0.2;

/** Divides the time of a turn among the computations of one clock. */
class TurnTime {
  /** The number of computations that wait for their next slice. */
  paused = 0;
  /** The end of the slice that the callers of `pauseIfDue` share. */
  pauseDueMs = -Infinity;
  readonly #clock: Clock;
  /** The time of the first slices in this turn. They can add up although none of their computations has to pause. */
  #firstMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get sliceMs(): number {
    return Math.min(SLICE_MS, SHARED_MS / (1 + this.paused));
  }

  get firstSliceMs(): number {
    return this.#firstMs < SHARED_MS ? this.sliceMs : Math.min(this.sliceMs, NEGLIGIBLE_MS);
  }

  countFirstSlice(ms: number): void {
    if (ms < NEGLIGIBLE_MS) return;
    if (this.#firstMs === 0) this.#clock.endOfTurn(() => (this.#firstMs = 0));
    this.#firstMs += ms;
  }
}

const turnTimes = new WeakMap<Clock, TurnTime>();

function turnTimeOf(clock: Clock): TurnTime {
  let time = turnTimes.get(clock);
  if (time === undefined) turnTimes.set(clock, (time = new TurnTime(clock)));
  return time;
}

/**
 * For the loops of asynchronous functions: a promise to await after each step. They run for as long as other work took during the
 * last pause, at most for a slice. With one step in each turn, they would be slow on a busy broker, which has few turns.
 */
export function pauseIfDue(clock: Clock): Promise<void> | undefined {
  const time = turnTimeOf(clock);
  const pausedMs = clock.elapsed();
  if (pausedMs < time.pauseDueMs) return undefined;
  return nextTurn(clock).then(() => {
    const resumedMs = clock.elapsed();
    time.pauseDueMs = resumedMs + Math.min(time.sliceMs, resumedMs - pausedMs);
  });
}

/** A computation that may be long. It yields wherever `inSlices` may end a slice. */
export type Work<Result = void> = Generator<void, Result, undefined>;

/** Runs `work` without a pause. */
export function atOnce<Result>(work: Work<Result>): Result {
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
  }
}

/** Like `Work`. It can also yield a promise, and then continues as soon as that has resolved. */
export type WaitingWork<Result = void> = Generator<void | Promise<void>, Result, undefined>;

/**
 * Runs `steps` in slices, with other work of the event loop in between. Returns a promise unless they complete in the first slice.
 * @param onResumed gets the duration of each slice after the first, ms
 * @param hasPriority whether those slices keep their full length beside other computations
 */
export function resultInSlices<Result>(
  clock: Clock,
  steps: Iterator<void | Promise<void>, Result>,
  {
    onResumed,
    hasPriority = false,
  }: { readonly onResumed?: (ms: number) => void; readonly hasPriority?: boolean } = {},
): Result | Promise<Result> {
  const time = turnTimeOf(clock);
  const beginMs = clock.elapsed();
  // A promise can resolve within the turn, so only a pause renews this limit.
  let endMs: number | undefined = beginMs + time.firstSliceMs;
  const slice = (): IteratorResult<Promise<void>, Result> => {
    endMs ??= clock.elapsed() + (hasPriority ? SLICE_MS : time.sliceMs);
    do {
      const step = steps.next();
      if (step.done === true) return step;
      const waiting = step.value ?? clock.interruption?.();
      if (waiting !== undefined) return { value: waiting };
    } while (clock.elapsed() < endMs);
    endMs = undefined;
    time.paused++;
    return { value: nextTurn(clock) };
  };
  let last = slice();
  time.countFirstSlice(clock.elapsed() - beginMs);
  const rest = async (): Promise<Result> => {
    while (last.done !== true) {
      await last.value;
      if (endMs === undefined) time.paused--;
      const startMs = clock.elapsed();
      last = slice();
      onResumed?.(clock.elapsed() - startMs);
    }
    return last.value;
  };
  return last.done === true ? last.value : rest();
}

/** Like `resultInSlices`, for steps without a result. */
export function inSlices(clock: Clock, steps: Iterator<void | Promise<void>, void>): Promise<void> | undefined {
  return resultInSlices(clock, steps) ?? undefined;
}

/** Like `await`, within a `WaitingWork`. A rejection ends the work without running its `catch` or `finally`. */
export function* awaiting<T>(promise: Promise<T>): WaitingWork<T> {
  let result: T | undefined;
  yield promise.then((value) => void (result = value));
  return result as T;
}

/** Like `Array.map`, with a step for each item. */
export function* mapping<T, R>(items: Iterable<T>, map: (item: T) => R): Work<R[]> {
  const mapped: R[] = [];
  for (const item of items) {
    mapped.push(map(item));
    yield;
  }
  return mapped;
}

/** Maps the items in order: synchronously if that is quick, otherwise in slices. */
export function mapInSlices<T, R>(clock: Clock, items: Iterable<T>, map: (item: T) => R): R[] | Promise<R[]> {
  return resultInSlices(clock, mapping(items, map));
}

/** Visits the items in order, in slices. Waits for a visit that returns a promise. */
export function forEachInSlices<T>(
  clock: Clock,
  items: Iterable<T>,
  visit: (item: T) => void | Promise<void>,
): Promise<void> | undefined {
  function* visiting(): WaitingWork {
    for (const item of items) {
      const pending = visit(item);
      if (pending !== undefined) yield pending;
      yield;
    }
  }
  return inSlices(clock, visiting());
}

/** Number of asynchronous calls that `awaitInSlices` starts together. */
const CALLS_PER_SLICE = 100;
/** Limits the wait for a slice, because the timeouts of stuck calls would otherwise add up, ms. */
const SLICE_WAIT_MS = 20;

/**
 * Like `Promise.all(items.map(call))`, for a long list in slices. The work of a call continues in microtasks, which block the event loop
 * too, so a slice starts in a later turn than the end of the previous one, unless that is slow.
 */
export async function awaitInSlices<T, R>(
  clock: Clock,
  items: readonly T[],
  call: (item: T) => Promise<R>,
): Promise<R[]> {
  const slices: Promise<R[]>[] = [];
  for (let from = 0; from < items.length; from += CALLS_PER_SLICE) {
    const previous = slices.at(-1);
    if (previous !== undefined) {
      await within(clock, SLICE_WAIT_MS, previous, undefined);
      await nextTurn(clock);
    }
    slices.push(Promise.all(items.slice(from, from + CALLS_PER_SLICE).map((item) => call(item))));
  }
  return (await Promise.all(slices)).flat();
}
