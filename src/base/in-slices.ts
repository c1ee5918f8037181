import type { Clock } from './clock.ts';
import { nextTurn } from './next-turn.ts';

/** Maximum time that a slice blocks the event loop, ms. */
const SLICE_MS = 4;
/** Many concurrent computations divide this time of a turn, ms. Each makes at least one step. */
const SHARED_MS = 8;
/** The number of computations that wait for their next slice. */
const paused = new WeakMap<Clock, number>();

const sliceMs = (clock: Clock): number => Math.min(SLICE_MS, SHARED_MS / (1 + (paused.get(clock) ?? 0)));
const addPaused = (clock: Clock, count: number): void => void paused.set(clock, (paused.get(clock) ?? 0) + count);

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
 */
export function resultInSlices<Result>(
  clock: Clock,
  steps: Iterator<void | Promise<void>, Result>,
  onResumed?: (ms: number) => void,
): Result | Promise<Result> {
  // A promise can resolve within the turn, so only a pause renews this limit.
  let endMs: number | undefined;
  const slice = (): IteratorResult<Promise<void>, Result> => {
    endMs ??= clock.elapsed() + sliceMs(clock);
    do {
      const step = steps.next();
      if (step.done === true) return step;
      if (step.value !== undefined) return { value: step.value };
    } while (clock.elapsed() < endMs);
    endMs = undefined;
    addPaused(clock, 1);
    return { value: nextTurn(clock) };
  };
  let last = slice();
  const rest = async (): Promise<Result> => {
    while (last.done !== true) {
      await last.value;
      if (endMs === undefined) addPaused(clock, -1);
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

/** Number of asynchronous calls that `awaitInSlices` starts together. */
const CALLS_PER_SLICE = 500;

/**
 * Like `Promise.all(items.map(call))`, for a long list in slices. The work of a call continues in microtasks, which block the event loop
 * too, so a slice starts in a later turn than the end of the previous one.
 */
export async function awaitInSlices<T, R>(
  clock: Clock,
  items: readonly T[],
  call: (item: T) => Promise<R>,
): Promise<R[]> {
  const results: R[] = [];
  for (let from = 0; from < items.length; from += CALLS_PER_SLICE) {
    if (from > 0) await nextTurn(clock);
    results.push(...(await Promise.all(items.slice(from, from + CALLS_PER_SLICE).map((item) => call(item)))));
  }
  return results;
}
