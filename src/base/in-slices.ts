/**
 * Long computation runs in slices, so that other clients get turns of the event loop. It is a `Work`, or a loop over a list. Code that waits
 * for the disk or the network is `async`, and its long loops await `pauseIfDue`. A rare administrative request needs neither up to 250 ms.
 */
import type { Clock } from './clock.ts';
import { nextTurn } from './next-turn.ts';

/** Maximum time that a slice blocks the event loop, ms. */
const SLICE_MS = 4;
/** Many concurrent computations divide this time of a turn, ms. Each makes at least one step. */
const SHARED_MS = 8;

/** What the computations of one clock share. All 50 shards of a coordinator can have work at once, and full slices would take 200 ms of each turn. */
interface TurnTime {
  /** The number of computations that wait for their next slice. */
  paused: number;
  /** The end of the slice that the callers of `pauseIfDue` share. */
  pauseDueMs: number;
}

const sliceMs = ({ paused }: TurnTime): number => Math.min(SLICE_MS, SHARED_MS / (1 + paused));

const turnTimes = new WeakMap<Clock, TurnTime>();

function turnTimeOf(clock: Clock): TurnTime {
  let time = turnTimes.get(clock);
  if (time === undefined) turnTimes.set(clock, (time = { paused: 0, pauseDueMs: -Infinity }));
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
    time.pauseDueMs = resumedMs + Math.min(sliceMs(time), resumedMs - pausedMs);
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

/** A `Work` that also yields promises, as for decompression in another thread. Unlike `async`, it ends in the same turn if none arises. */
export type WaitingWork<Result = void> = Generator<void | Promise<void>, Result, undefined>;

/**
 * Runs `steps` in slices, with other work of the event loop in between. Returns a promise unless they complete in the first slice.
 * @param onResumed gets the duration of each slice after the first, ms
 */
export function resultInSlices<Result>(
  clock: Clock,
  steps: Iterator<void | Promise<void>, Result>,
  { onResumed }: { readonly onResumed?: (ms: number) => void } = {},
): Result | Promise<Result> {
  const time = turnTimeOf(clock);
  // A promise can resolve within the turn, so only a pause renews this limit.
  let endMs: number | undefined;
  const slice = (): IteratorResult<Promise<void>, Result> => {
    endMs ??= clock.elapsed() + sliceMs(time);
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
  function* visiting(): Generator<void | Promise<void>, void> {
    for (const item of items) {
      const pending = visit(item);
      if (pending !== undefined) yield pending;
      yield;
    }
  }
  return inSlices(clock, visiting());
}

/** Like `Promise.all(items.map(call))`, but starts the calls in slices. */
export async function awaitInSlices<T, R>(
  clock: Clock,
  items: readonly T[],
  call: (item: T) => Promise<R>,
): Promise<R[]> {
  const calls = await mapInSlices(clock, items, (item) => {
    const result = call(item);
    // `Promise.all` reports a rejection, possibly in a later turn.
    result.catch(() => undefined);
    return result;
  });
  return Promise.all(calls);
}
