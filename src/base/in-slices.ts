import type { Clock } from './clock.ts';
import { nextTurn } from './next-turn.ts';

/** Maximum time that a slice blocks the event loop, ms. */
const SLICE_MS = 4;

/** A computation that may be long. It yields wherever `inSlices` may end a slice. */
export type Work<Result = void> = Generator<void, Result, undefined>;

/** Runs `work` without a pause. */
export function atOnce<Result>(work: Work<Result>): Result {
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
  }
}

/**
 * Runs `steps` in slices, with other work of the event loop in between. Returns undefined if it completes in the first
 * slice, else a promise. A step that yields a promise ends its slice, and the next one starts after it.
 */
export function inSlices(clock: Clock, steps: Iterator<void | Promise<void>>): Promise<void> | undefined {
  /** Returns what the next slice waits for; undefined if `steps` is complete. */
  const slice = (): Promise<void> | undefined => {
    const end = clock.elapsed() + SLICE_MS;
    do {
      const step = steps.next();
      if (step.done === true) return undefined;
      if (step.value !== undefined) return step.value;
    } while (clock.elapsed() < end);
    return nextTurn(clock);
  };
  const rest = async (first: Promise<void>): Promise<void> => {
    for (let wait: Promise<void> | undefined = first; wait !== undefined; wait = slice()) await wait;
  };
  const first = slice();
  return first && rest(first);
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
  let mapped: R[] = [];
  function* steps(): Work {
    mapped = yield* mapping(items, map);
  }
  return inSlices(clock, steps())?.then(() => mapped) ?? mapped;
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
