import { awaiting, mapping, type WaitingWork } from '../../base/index.ts';
import { inRequestSlices } from '../request-slices.ts';
import { READS_AT_ONCE, replicaFor, type Query } from './fetch-planning.ts';
import type { FetchTarget } from './fetch-session.ts';

/** Partitions that are prepared together, before it is known whether the response has room for all of them. */
const GROUP_SIZE = 8;
/** After this time, a fetch returns what is prepared, so that old records do not delay the other partitions of its client, ms. */
const PREPARATION_MS = 500;

/** A promise to await so that the plans do not wait for the disk; undefined if they would not, as for recent records. */
export function prepare(query: Query): Promise<void> | undefined {
  const { services, session, context } = query;
  const targets = session.targets();
  query.preparedBytes = undefined;
  // The look-up of a replica opens a log that the start has deferred.
  const isQuick = targets.length <= READS_AT_ONCE && services.replicas.opening === undefined;
  if (isQuick && targets.every((target) => isPlannable(query, target))) return undefined;
  return inRequestSlices(services.clock, context, preparing(query, targets)) ?? undefined;
}

function isPlannable({ services, context, maxBytes, isolation }: Query, target: FetchTarget): boolean {
  const replica = replicaFor(services.replicas, target, context.version);
  return (
    typeof replica === 'number' ||
    replica.log.isPlannable(target.fetchOffset, Math.min(target.maxBytes, maxBytes), isolation === 'read committed')
  );
}

/** Divides the room in the response as `Planner` does, because the end of a read determines which headers it needs. */
function* preparing(query: Query, all: readonly FetchTarget[]): WaitingWork {
  const { services, context, isolation } = query;
  const plannable = yield* mapping(all, (target) => isPlannable(query, target));
  const targets = all.slice(0, plannable.lastIndexOf(false) + 1);
  const untilMs = services.clock.elapsed() + PREPARATION_MS;
  let [used, hasColdRecords] = [0, false];
  const limitOf = (target: FetchTarget): number => Math.max(0, Math.min(target.maxBytes, query.maxBytes - used));
  const isLate = (): boolean => services.clock.elapsed() >= untilMs;
  const shorten = (target: FetchTarget, bytes: number): void =>
    void (query.preparedBytes ??= new Map()).set(target, bytes);
  const prepareOne = (target: FetchTarget): number | Promise<number> => {
    const replica = replicaFor(services.replicas, target, context.version);
    if (typeof replica === 'number') return 0;
    const [maxBytes, upTo] = [limitOf(target), replica.endFor(isolation)];
    const request = { from: target.fetchOffset, maxBytes, upTo, minOneBatch: used === 0 };
    return replica.log.preparePlan(request, isolation === 'read committed', untilMs);
  };
  let at = 0;
  while (at < targets.length && used < Math.max(query.maxBytes, 1) && !(hasColdRecords && isLate())) {
    const group = yield* mapping(targets.slice(at, at + GROUP_SIZE), (target) => ({
      target,
      size: prepareOne(target),
    }));
    for (const { target, size } of group) {
      const first = yield* settled(size);
      const bytes = used > 0 && first > limitOf(target) ? yield* settled(prepareOne(target)) : first;
      if (bytes > 0 && isLate()) shorten(target, bytes);
      hasColdRecords ||= bytes > 0 && plannable[at] === false;
      used += bytes;
      at++;
    }
  }
  if (!isLate()) return;
  for (; at < targets.length; at++) if (plannable[at] === false) shorten(targets[at] as FetchTarget, 0);
}

function* settled(size: number | Promise<number>): WaitingWork<number> {
  return typeof size === 'number' ? size : yield* awaiting(size);
}
