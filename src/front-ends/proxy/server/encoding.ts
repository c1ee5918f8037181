/** Encodes the records of a request in slices, because the proxy may run in a broker. */
import { resultInSlices, systemClock, withinCpuTime, type Work } from '../../../base/index.ts';
import { CODE, ProxyError } from './errors.ts';

/** Limit for one record, ms. The pattern of a JSON Schema can take any time. */
const CHECK_MS = 500;
/** The limit of a first run, ms. */
const FIRST_MS = 100;
/** Setting a time limit takes as long as encoding twenty records, so the records of this time share one, ms. */
const STEP_MS = 2;

const tooSlow = (): ProxyError =>
  new ProxyError(CODE.retriable, `the check of a record against its schema takes more than ${CHECK_MS} ms`);

export interface Encoding<T, R> {
  /** With a time limit, it must be safe to interrupt and repeat. */
  readonly encode: (item: T, at: number) => R;
  /** Only a JSON Schema needs one. */
  readonly hasTimeLimit: boolean;
  /** The result for a record that has used up its time. By default, the call rejects. */
  readonly onTimeout?: (error: ProxyError) => R;
}

function* encoding<T, R>(items: readonly T[], { encode, hasTimeLimit, onTimeout }: Encoding<T, R>): Work<R[]> {
  const results: R[] = [];
  const step = (): void => {
    const endMs = systemClock.elapsed() + STEP_MS;
    do results.push(encode(items[results.length] as T, results.length));
    while (results.length < items.length && systemClock.elapsed() < endMs);
  };
  for (let failed = -1; results.length < items.length;) {
    if (!hasTimeLimit) step();
    else if (withinCpuTime(failed === results.length ? CHECK_MS : FIRST_MS, step) === undefined) {
      // The second run has less to warm up, and matches patterns in linear time.
      if (failed !== results.length) failed = results.length;
      else if (onTimeout === undefined) throw tooSlow();
      else results.push(onTimeout(tooSlow()));
    }
    if (results.length < items.length) yield;
  }
  return results;
}

export const encodeAll = async <T, R>(items: readonly T[], how: Encoding<T, R>): Promise<R[]> =>
  resultInSlices(systemClock, encoding(items, how));
