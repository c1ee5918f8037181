import { mapInSlices, nextTurn, type Clock } from '../base/index.ts';
import type { RequestContext } from './route.ts';

/** Like `mapInSlices`, from the end of this turn on. The time counts towards the client's `request_percentage`. */
export async function mapForRequest<T, R>(
  clock: Clock,
  { connection }: RequestContext,
  items: Iterable<T>,
  map: (item: T) => R,
): Promise<R[]> {
  await nextTurn(clock);
  return mapInSlices(clock, items, (item) => {
    const startMs = clock.elapsed();
    const result = map(item);
    connection.slicedMs += clock.elapsed() - startMs;
    return result;
  });
}
