import { mapping, pauseIfDue } from '../../base/index.ts';
import { PartitionLeader } from '../../replication/index.ts';
import { inRequestSlices } from '../request-slices.ts';
import { READS_AT_ONCE, replicaFor, type Query } from './fetch-planning.ts';
import type { FetchTarget } from './fetch-session.ts';
import { isFollowerThrottled } from './follower-fetch.ts';

/** Partitions that are prepared together, before it is known whether the response has room for all of them. */
const GROUP_SIZE = 8;
/** After this time, a fetch returns what is prepared, so that old records do not delay the other partitions of its client, ms. */
const PREPARATION_MS = 500;

/**
 * The cold partitions that a connection has received since others began to wait. They get no further records until those have had
 * their turn, because a client without a session can list the same partitions first in each request.
 */
const servedPartitions = new WeakMap<Query['context']['connection'], ReadonlySet<string>>();
const keyOf = ({ topicId, topic, partition }: FetchTarget): string => `${topicId} ${topic} ${partition}`;

/** A promise to await so that the plans do not wait for the disk; undefined if they would not, as for recent records. */
export function prepare(query: Query): Promise<void> | undefined {
  const { services, session, context } = query;
  const targets = session.targets();
  query.preparedBytes = undefined;
  // The look-up of a replica opens a log that the start has deferred.
  const isQuick = targets.length <= READS_AT_ONCE && services.replicas.opening === undefined;
  if (isQuick && targets.every((target) => isPlannable(query, target))) return undefined;
  const plannable = inRequestSlices(
    services.clock,
    context,
    mapping(targets, (target) => isPlannable(query, target)),
  );
  if (!Array.isArray(plannable)) return plannable.then((each) => prepareCold(query, targets, each));
  return plannable.includes(false) ? prepareCold(query, targets, plannable) : undefined;
}

function isPlannable({ services, context, maxBytes }: Query, target: FetchTarget): boolean {
  const replica = replicaFor(services.replicas, target, context.version);
  return (
    typeof replica === 'number' || replica.log.isPlannable(target.fetchOffset, Math.min(target.maxBytes, maxBytes))
  );
}

function isThrottled({ services, context, follower }: Query, target: FetchTarget): boolean {
  if (follower === undefined || !services.throttle.isActive) return false;
  const replica = replicaFor(services.replicas, target, context.version);
  return replica instanceof PartitionLeader && isFollowerThrottled(follower, replica, services.throttle);
}

async function prepareCold(query: Query, all: readonly FetchTarget[], plannable: readonly boolean[]): Promise<void> {
  const { connection } = query.context;
  const cold = new Set(all.filter((_, at) => plannable[at] === false));
  const earlier = servedPartitions.get(connection);
  servedPartitions.delete(connection);
  const held = new Set([...cold].filter((target) => earlier?.has(keyOf(target))));
  const targets = all.slice(0, plannable.lastIndexOf(false) + 1).filter((target) => !held.has(target));
  const { served, unprepared } = await load(query, targets, cold);
  if (served.length === 0 && held.size > 0) return prepareCold(query, all, plannable);
  for (const target of [...held, ...unprepared]) shorten(query, target, 0);
  if (unprepared.length > 0) servedPartitions.set(connection, new Set([...(earlier ?? []), ...served.map(keyOf)]));
}

function shorten(query: Query, target: FetchTarget, bytes: number): void {
  (query.preparedBytes ??= new Map()).set(target, bytes);
}

/**
 * Divides the room in the response as `Planner` does, because the end of a read determines which headers it needs. Returns the cold
 * partitions with records, and those for which no time was left.
 */
async function load(
  query: Query,
  targets: readonly FetchTarget[],
  cold: ReadonlySet<FetchTarget>,
): Promise<Record<'served' | 'unprepared', FetchTarget[]>> {
  const { services, context, isolation } = query;
  const untilMs = services.clock.elapsed() + PREPARATION_MS;
  const served: FetchTarget[] = [];
  let used = 0;
  const limitOf = (target: FetchTarget): number => Math.max(0, Math.min(target.maxBytes, query.maxBytes - used));
  const isLate = (): boolean => services.clock.elapsed() >= untilMs;
  const prepareOne = async (target: FetchTarget): Promise<number> => {
    if (isThrottled(query, target)) {
      // The throttling can end while the request waits.
      if (cold.has(target)) shorten(query, target, 0);
      return 0;
    }
    const replica = replicaFor(services.replicas, target, context.version);
    if (typeof replica === 'number') return 0;
    return replica.log.prepareRead(target.fetchOffset, limitOf(target), replica.endFor(isolation), untilMs);
  };
  for (let at = 0; at < targets.length && used < Math.max(query.maxBytes, 1); at += GROUP_SIZE) {
    if (served.length > 0 && isLate())
      return { served, unprepared: targets.slice(at).filter((each) => cold.has(each)) };
    if (at > 0) await pauseIfDue(services.clock);
    const group = targets.slice(at, at + GROUP_SIZE).map((target) => ({ target, size: prepareOne(target) }));
    for (const { target, size } of group) {
      const bytes = Math.min(await size, Math.max(limitOf(target), used === 0 ? 1 : 0));
      if (bytes > 0 && isLate()) shorten(query, target, bytes);
      if (bytes > 0 && cold.has(target)) served.push(target);
      used += bytes;
    }
  }
  return { served, unprepared: [] };
}
