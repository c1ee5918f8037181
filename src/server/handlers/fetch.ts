/**
 * Fetch v4-18: reads batches, waiting for `minBytes` up to `maxWaitMs`.
 *
 * - First plans what each partition returns, without reading records. Reads the planned ranges when there is enough data, an
 *   error, or `maxWaitMs` has passed. A large response is read while it is sent.
 * - v7 has incremental sessions (KIP-227); v9 the client's leader epoch (KIP-320); v12 the last fetched epoch, and in the
 *   response the offset where the logs diverge (KIP-595); v13 topic ids (KIP-516); v15 the replica's state in a tag (KIP-903);
 *   v16 node endpoints (KIP-951); v17 directory ids (KIP-853); v18 the follower's high watermark.
 * - Followers fetch like consumers, up to the log end; each request updates their position at the leader (`follower-fetch.ts`).
 * - v11 has the client's rack: the leader can name a closer replica to read from, and followers serve consumers (KIP-392).
 * - Records below the local start offset come from remote storage; a follower gets OFFSET_MOVED_TO_TIERED_STORAGE (KIP-405).
 * - The first partition with data returns at least one batch, even above the size limits (KIP-74).
 */
import { mergedChecks, PartitionLeader, type Replica } from '../../replication/index.ts';
import { Fetch, type FetchRequest } from '../../wire/messages/index.ts';
import { answer, failed, type FetchAnswer } from '../fetch/fetch-answer.ts';
import {
  FIRST_BY_TOPIC_ID,
  isExcluded,
  planAll,
  type AnswerServices,
  type FetchServices,
  type Outcome,
  type Query,
} from '../fetch/fetch-planning.ts';
import { prepare } from '../fetch/fetch-preparation.ts';
import type { FetchContext, FetchTarget, TargetPartition } from '../fetch/fetch-session.ts';
import { replicaIdOf } from '../fetch/fetch-sessions.ts';
import type { FirstFetches } from '../fetch/first-fetches.ts';
import { isolationOf } from '../isolation.ts';
import { route, type Route } from '../route.ts';
import { LocalPeriods } from '../fetch/local-periods.ts';
import { SharedReads } from '../fetch/shared-reads.ts';

const CONSUMER = -1;
const FIRST_WITH_RACK = 11;
const SESSION_ID_LIMIT = 2 ** 31 - 8;

export function fetch(services: FetchServices, firstFetches?: FirstFetches): Route {
  const answerServices: AnswerServices = {
    ...services,
    localPeriods: new LocalPeriods(services.clock),
    reads: new SharedReads(services),
  };
  return route(Fetch, { versions: [4, 18] }, (request, context) => {
    if (!canBeSession(request)) return failed(request, context.version);
    const targets = targetsOf(services, request, context.version);
    const session = beginSession(services, request, targets, context.version);
    if (typeof session === 'number') return { errorCode: session, sessionId: 0, responses: [] };
    if (context.rights !== undefined) session.checkAcls(services.image().acls);
    const isolation = isolationOf(request.isolationLevel);
    if (isolation === undefined && !session.isEmpty) return failed(request, context.version);
    const replicaId = replicaIdOf(request);
    if (replicaId === CONSUMER) firstFetches?.note(context.connection, context.clientId, targets);
    const maxBytes = Math.min(request.maxBytes, services.maxBytes());
    const waitLimitMs = replicaId === CONSUMER && request.minBytes <= 1 ? services.maxEmptyWaitMs : undefined;
    const query: Query = {
      services: answerServices,
      session,
      context,
      // Never waits for more bytes than the response may have, which is none while many responses are unsent.
      minBytes: Math.min(request.minBytes, maxBytes, Math.max(context.maxReplyBytes, 1)),
      maxWaitMs: Math.min(request.maxWaitMs, waitLimitMs ?? Infinity),
      maxBytes: Math.min(maxBytes, context.maxReplyBytes),
      isolation: replicaId === CONSUMER ? (isolation ?? 'read uncommitted') : 'log end',
      follower:
        replicaId < 0
          ? undefined
          : { brokerId: replicaId, brokerEpoch: request.replicaState.replicaEpoch, atMs: services.clock.elapsed() },
      needsLeader: replicaId >= 0 || (replicaId === CONSUMER && context.version < FIRST_WITH_RACK),
      rack: services.selectsByRack && replicaId < 0 ? request.rackId : '',
      isLocalOnly: false,
      preparedBytes: undefined,
    };
    const preparation = prepare(query);
    return preparation === undefined ? run(query) : preparation.then(() => run(query));
  });
}

/** Returns a promise only when it has to wait: promises dominate the cost of small requests. */
function run(query: Query): FetchAnswer | Promise<FetchAnswer> {
  if (query.follower === undefined && query.services.localPeriods.take(query.context.connection)) {
    const local = { ...query, isLocalOnly: true };
    const planned = planAll(local);
    if (planned.some((each) => each.kind === 'records' && each.plan.sizeInBytes > 0)) return answer(local, planned);
  }
  const outcomes = planAll(query, true);
  if (query.maxWaitMs <= 0 || isComplete(outcomes, query)) return answer(query, outcomes, true);
  // The connection can close during the preparation.
  if (query.context.connection.isClosed) return answer(query, []);
  return waitForData(query, outcomes).then((later) => answer(query, later));
}

/** Apache Kafka fails for session ids beyond its last cache shard, which it never assigns (FetchSessionCache). */
const canBeSession = ({ sessionId }: FetchRequest): boolean => Math.abs(sessionId) < SESSION_ID_LIMIT;

function targetsOf({ replicas }: FetchServices, request: FetchRequest, version: number): readonly FetchTarget[] {
  const byId = version >= FIRST_BY_TOPIC_ID;
  const targets: FetchTarget[] = [];
  for (const { topic, topicId, partitions } of request.topics) {
    const name = byId ? (replicas.topicName(topicId) ?? '') : topic;
    for (const partition of partitions) {
      targets.push({
        topic: name,
        topicId,
        partition: partition.partition,
        fetchOffset: partition.fetchOffset,
        maxBytes: partition.partitionMaxBytes,
        currentLeaderEpoch: partition.currentLeaderEpoch,
        lastFetchedEpoch: partition.lastFetchedEpoch,
        logStartOffset: partition.logStartOffset,
      });
    }
  }
  return lastOfEach(targets);
}

function beginSession(
  { replicas, sessions }: FetchServices,
  request: FetchRequest,
  targets: readonly FetchTarget[],
  version: number,
): FetchContext | number {
  const byId = version >= FIRST_BY_TOPIC_ID;
  const forgotten: TargetPartition[] = [];
  for (const { topic, topicId, partitions } of request.forgottenTopicsData) {
    const name = byId ? (replicas.topicName(topicId) ?? '') : topic;
    for (const partition of partitions) forgotten.push({ topic: name, topicId, partition });
  }
  return sessions.begin(request, targets, forgotten, byId);
}

/** Keeps the last entry of a partition that is named twice. */
function lastOfEach(targets: readonly FetchTarget[]): readonly FetchTarget[] {
  if (targets.length < 2) return targets;
  const distinct = new Map<string, FetchTarget>();
  for (const target of targets) distinct.set(`${target.topicId} ${target.topic} ${target.partition}`, target);
  return distinct.size === targets.length ? targets : [...distinct.values()];
}

/** Waits for enough data, an error, or the end of `maxWaitMs`. Plans again when partitions change, at most twice in a turn. */
function waitForData(query: Query, first: Outcome[]): Promise<Outcome[]> {
  const { services, session, context, maxWaitMs } = query;
  const excludedAtFirst = new Set(first.filter(isExcluded).map(({ target }) => target));
  const planLater = (): Outcome[] =>
    planAll(query).map((outcome) =>
      isExcluded(outcome) && !excludedAtFirst.has(outcome.target) ? { ...outcome, isLate: true } : outcome,
    );
  return new Promise((resolve, reject) => {
    const stops: (() => void)[] = [];
    let [isPreparing, isOver, isCompleted] = [false, false, false];
    const complete = (outcomes: Outcome[]): void => {
      isCompleted = true;
      context.connection.endLongPoll = undefined;
      for (const stop of stops) stop();
      resolve(outcomes);
    };
    const plan = (): void => {
      isPreparing = false;
      if (isCompleted) return;
      const outcomes = planLater();
      if (isOver || isComplete(outcomes, query)) complete(outcomes);
      else watch(outcomes);
    };
    // The end of a long transaction makes old records readable. Followers wait only for new ones.
    const check = (): void => {
      if (isCompleted) return;
      if (!isPreparing && query.follower === undefined)
        isPreparing = prepare(query)?.then(plan).catch(reject) !== undefined;
      if (!isPreparing) plan();
    };
    const again = mergedChecks(services.clock, check);
    const watched = new Set<Replica>();
    const watch = (outcomes: readonly Outcome[]): void => {
      for (const outcome of outcomes) {
        if (outcome.kind !== 'records' || watched.has(outcome.replica)) continue;
        const { replica } = outcome;
        watched.add(replica);
        const isFollowed = query.follower !== undefined && replica instanceof PartitionLeader;
        stops.push(isFollowed ? replica.onAppended(again) : replica.onAdvance(again));
      }
    };
    // Without a preparation, because a record that arrives during it would escape the test's new fault.
    context.connection.endLongPoll = () => complete(planLater());
    const timer = services.clock.after(maxWaitMs, () => {
      isOver = true;
      check();
    });
    stops.push(() => timer.cancel());
    stops.push(context.connection.onClosed(() => complete([])));
    stops.push(session.onDataAvailable(again));
    watch(first);
  });
}

/**
 * A partition that has more records than it may return completes the request. In Apache Kafka it does so only if the records are
 * in an older segment (DelayedFetch).
 */
function isComplete(outcomes: readonly Outcome[], { minBytes, session, isolation }: Query): boolean {
  let bytes = 0;
  let hasMore = false;
  let isWaiting = session.hasIdleTargets;
  for (const outcome of outcomes) {
    if (isExcluded(outcome)) continue;
    isWaiting = true;
    if (outcome.kind !== 'records') return true;
    const { plan, replica } = outcome;
    bytes += plan.sizeInBytes;
    // A plan ends below its limit if the next batch does not fit. A throttled follower has no bytes, and must wait.
    hasMore ||= plan.endOffset < replica.endFor(isolation);
    if (bytes > 0 && hasMore) return true;
  }
  return !isWaiting || bytes >= minBytes;
}
