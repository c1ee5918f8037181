import { resultInSlices, type Clock, type WaitingWork } from '../base/index.ts';
import type { RequestContext } from './route.ts';

/** Like `resultInSlices`. The later slices count towards the client's `request_percentage` too. */
export function inRequestSlices<Result>(
  clock: Clock,
  { connection }: RequestContext,
  work: WaitingWork<Result>,
): Result | Promise<Result> {
  return resultInSlices(clock, work, { onResumed: (ms) => (connection.slicedMs += ms) });
}
