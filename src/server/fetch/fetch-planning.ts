import type { Clock } from '../../base/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import {
  PartitionLeader,
  type PlanRequest,
  type RemoteRead,
  type RemoteTier,
  type Replica,
  type Replicas,
  type ReplicationThrottle,
} from '../../replication/index.ts';
import type { ReadPlan } from '../../storage/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { BufferPool } from '../connections/buffer-pool.ts';
import { closestReplica } from './closest-replica.ts';
import type { FetchContext, FetchTarget } from './fetch-session.ts';
import type { FetchSessions } from './fetch-sessions.ts';
import { updatePosition, isFollowerThrottled, markIdleForFollower, type FetchingFollower } from './follower-fetch.ts';
import type { LocalPeriods } from './local-periods.ts';
import { RemoteRoom } from './remote-room.ts';
import type { RequestContext } from '../route.ts';
import type { SharedReads } from './shared-reads.ts';

/** The first version that names topics by id. */
export const FIRST_BY_TOPIC_ID = 13;
const NO_EPOCH = -1;

/** The planned result of one partition. */
export type Outcome =
  | {
      readonly kind: 'error';
      readonly target: FetchTarget;
      readonly errorCode: number;
      /**
       * Whether the topic or the right to read it was lost while the request waited. The partition then keeps its place in the
       * response.
       */
      readonly isLate?: boolean;
    }
  | {
      readonly kind: 'closer replica';
      readonly target: FetchTarget;
      readonly replica: Replica;
      readonly brokerId: number;
    }
  | {
      readonly kind: 'diverged';
      readonly target: FetchTarget;
      readonly replica: Replica;
      readonly epoch: number;
      readonly endOffset: number;
    }
  | {
      readonly kind: 'records';
      readonly target: FetchTarget;
      readonly replica: Replica;
      readonly plan: ReadPlan;
    }
  | {
      /** The records are only in remote storage. */
      readonly kind: 'remote';
      readonly target: FetchTarget;
      readonly replica: Replica;
      readonly tier: RemoteTier;
      readonly read: RemoteRead;
    }
  | { readonly kind: 'moved'; readonly target: FetchTarget; readonly replica: Replica };

/** A Fetch request with its session and limits. */
export interface Query {
  readonly services: AnswerServices;
  readonly session: FetchContext;
  readonly context: RequestContext;
  readonly minBytes: number;
  readonly maxWaitMs: number;
  /** Limit for the whole response. */
  readonly maxBytes: number;
  readonly isolation: PlanRequest['isolation'];
  /** Undefined for a consumer. */
  readonly follower: FetchingFollower | undefined;
  /** Whether only the leader of a partition may answer. */
  readonly needsLeader: boolean;
  /** The consumer's rack; empty if it has none, or if replicas are not selected by rack. */
  readonly rack: string;
  /** Whether the request skips reads from remote storage. */
  readonly isLocalOnly: boolean;
  /** Lower limits of the partitions that are not fully prepared. */
  preparedBytes: Map<FetchTarget, number> | undefined;
}

export interface FetchServices {
  readonly replicas: Pick<Replicas, 'replica' | 'topicName'> & Partial<Pick<Replicas, 'remoteTier' | 'opening'>>;
  readonly sessions: FetchSessions;
  readonly clock: Clock;
  readonly nodeId: number;
  readonly image: () => MetadataImage;
  /** Provides the buffers that hold records until they are sent. */
  readonly pool: BufferPool;
  /** `fetch.max.bytes` */
  readonly maxBytes: () => number;
  /** Shortens the wait of a consumer that asks for no minimum of bytes, ms. */
  readonly maxEmptyWaitMs?: number | undefined;
  /** Whether `replica.selector.class` selects replicas by rack. */
  readonly selectsByRack: boolean;
  /** Limits the rate at which this broker sends records to followers (KIP-73). */
  readonly throttle: ReplicationThrottle;
}

export type AnswerServices = FetchServices & { readonly reads: SharedReads; readonly localPeriods: LocalPeriods };

/**
 * Whether the request excludes the partition from the start, because it is unknown or the client may not read it. Such a
 * partition does not complete a waiting request.
 */
export const isExcluded = (outcome: Outcome): boolean =>
  outcome.kind === 'error' && outcome.isLate !== true && EXCLUDING.has(outcome.errorCode);

const EXCLUDING: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
]);

/** This broker's replica of a partition, or an error code if it has none. */
export function replicaFor(
  replicas: FetchServices['replicas'],
  target: FetchTarget,
  version: number,
): Replica | number {
  // The topic may have been created or deleted since the session added the partition.
  const topic = version >= FIRST_BY_TOPIC_ID ? replicas.topicName(target.topicId) : target.topic;
  if (topic !== undefined) return replicas.replica(topic, target.partition);
  return target.topic === '' ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

/** Plans the partitions of a request in order, within the limits of the whole response. */
export class Planner {
  readonly #query: Query;
  readonly #isFirst: boolean;
  #left: number;
  #minOneBatch = true;
  #remoteRoom: RemoteRoom | undefined;

  /** @param isFirst only the first planning of a follower's request updates the follower's position at the leader */
  constructor(query: Query, isFirst: boolean) {
    this.#query = query;
    this.#isFirst = isFirst;
    this.#left = query.maxBytes;
  }

  /** Undefined for an idle partition. */
  plan(target: FetchTarget): Outcome | undefined {
    const outcome = planOne(this.#query, target, this.#left, this.#minOneBatch, this.#isFirst);
    if (outcome.kind === 'records') {
      const { sizeInBytes } = outcome.plan;
      if (sizeInBytes === 0) return markIdle(target, outcome.replica, this.#query) ? undefined : outcome;
      this.#left = Math.max(0, this.#left - sizeInBytes);
      this.#minOneBatch = false;
    } else if (outcome.kind === 'remote') {
      const { context, session } = this.#query;
      this.#remoteRoom ??= new RemoteRoom(
        context.connection,
        session.targets(),
        this.#query.maxBytes,
        localBytes(this.#query),
      );
      const maxBytes = this.#remoteRoom.take(target, outcome.read.maxBytes);
      if (maxBytes === 0) return withoutRecords(target, outcome.replica, outcome.read.from);
      this.#left -= maxBytes;
      this.#minOneBatch = false;
      return { ...outcome, read: { ...outcome.read, maxBytes } };
    }
    return outcome;
  }
}

/** With records of more partitions, `answer` plans again, and reads in slices. */
export const READS_AT_ONCE = 256;

/** Skips idle partitions. Ends early if the request has its `minBytes` and more than READS_AT_ONCE partitions with records. */
export function planAll(query: Query, isFirst = false): Outcome[] {
  const planner = new Planner(query, isFirst);
  const outcomes: Outcome[] = [];
  let reads = 0;
  let bytes = 0;
  for (const target of query.session.targets()) {
    const outcome = planner.plan(target);
    if (outcome !== undefined) outcomes.push(outcome);
    if (outcome?.kind !== 'records' || outcome.plan.sizeInBytes === 0) continue;
    bytes += outcome.plan.sizeInBytes;
    if (++reads > READS_AT_ONCE && bytes >= query.minBytes) break;
  }
  return outcomes;
}

/** The size of the response without remote reads; Infinity if it has too many partitions to plan at once. */
function localBytes(query: Query): number {
  const local = { ...query, isLocalOnly: true };
  let [bytes, reads] = [0, 0];
  for (const target of query.session.targets()) {
    const outcome = planOne(local, target, Math.max(0, query.maxBytes - bytes), bytes === 0, false);
    if (outcome.kind !== 'records' || outcome.plan.sizeInBytes === 0) continue;
    if (++reads > READS_AT_ONCE) return Infinity;
    bytes += outcome.plan.sizeInBytes;
  }
  return bytes;
}

function planOne(query: Query, target: FetchTarget, left: number, minOneBatch: boolean, isFirst: boolean): Outcome {
  const { isolation, follower, services } = query;
  const error = (errorCode: number): Outcome => ({ kind: 'error', target, errorCode });
  if (!isAllowed(query, target)) return error(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  const replica = replicaFor(services.replicas, target, query.context.version);
  if (typeof replica === 'number') return error(replica);
  const fenced = replica.checkEpoch(Math.max(target.currentLeaderEpoch, NO_EPOCH));
  if (fenced !== ErrorCode.NONE) return error(fenced);
  const closer = closerReplica(query, target, replica);
  if (closer !== undefined) return { kind: 'closer replica', target, replica, brokerId: closer };
  const leader = replica instanceof PartitionLeader ? replica : undefined;
  if (query.needsLeader && leader === undefined) return error(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  if (follower !== undefined && leader?.replicas?.hasFollower(follower.brokerId) !== true)
    return error(
      target.currentLeaderEpoch === NO_EPOCH ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.UNKNOWN_LEADER_EPOCH,
    );
  if (target.lastFetchedEpoch >= 0) {
    const { leaderEpoch, endOffset } = replica.log.endOffsetForEpoch(target.lastFetchedEpoch);
    if (leaderEpoch === -1 || endOffset === -1 || target.fetchOffset < replica.logStartOffset)
      return error(ErrorCode.OFFSET_OUT_OF_RANGE);
    if (leaderEpoch < target.lastFetchedEpoch || endOffset < target.fetchOffset)
      return { kind: 'diverged', target, replica, epoch: leaderEpoch, endOffset };
  }
  const prepared = query.preparedBytes?.get(target);
  const isHeld =
    prepared === 0 ||
    (follower !== undefined && leader !== undefined && isFollowerThrottled(follower, leader, services.throttle));
  const maxBytes = isHeld ? 0 : Math.min(target.maxBytes, left, prepared ?? left);
  const from = follower === undefined ? replica.log.skipCleared(target.fetchOffset) : target.fetchOffset;
  const plan = replica.plan({ from, maxBytes, isolation, minOneBatch: minOneBatch && !isHeld });
  if (plan.kind === 'refused')
    return plan.errorCode === ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE
      ? planRemote(query, target, replica, { from, maxBytes, minOneBatch })
      : error(plan.errorCode);
  if (maxBytes < 0 && target.fetchOffset < replica.endFor(isolation)) return error(ErrorCode.UNKNOWN_SERVER_ERROR);
  if (isFirst && follower !== undefined && leader !== undefined) {
    const refusal = updatePosition(follower, leader, target);
    if (refusal !== ErrorCode.NONE) return error(refusal);
  }
  return { kind: 'records', target, replica, plan };
}

/** A fetch with the default limits of the Java consumer starts this many remote reads. */
const REMOTE_SHARES = 50;

/** Consumers get the records from remote storage; followers start after them (KIP-405). */
function planRemote(
  { follower, services, isolation, isLocalOnly, maxBytes: responseBytes }: Query,
  target: FetchTarget,
  replica: Replica,
  range: Pick<RemoteRead, 'from' | 'maxBytes' | 'minOneBatch'>,
): Outcome {
  const tier = services.replicas.remoteTier;
  if (tier === undefined || (follower !== undefined && !tier.servesFollower(replica.log, range.from)))
    return { kind: 'moved', target, replica };
  const upTo = replica.endFor(isolation);
  if (isLocalOnly || range.maxBytes <= 0 || range.from >= upTo || !tier.acceptsReads)
    return withoutRecords(target, replica, range.from);
  // The response reserves the limit of each read, so that of a small segment is lowered.
  const neededBytes = Math.max(tier.segmentBytesAt(replica.log, range.from), Math.ceil(responseBytes / REMOTE_SHARES));
  return {
    kind: 'remote',
    target,
    replica,
    tier,
    read: {
      ...range,
      maxBytes: Math.min(range.maxBytes, neededBytes),
      upTo,
      needsAborted: isolation === 'read committed',
    },
  };
}

function withoutRecords(target: FetchTarget, replica: Replica, endOffset: number): Outcome {
  const plan = { kind: 'plan', sizeInBytes: 0, endOffset, truncations: 0, parts: [] } as const;
  return { kind: 'records', target, replica, plan };
}

/** Followers need ClusterAction, consumers Read on the topic. An unknown id has no topic. */
function isAllowed({ context, services, follower }: Query, { topic, topicId }: FetchTarget): boolean {
  if (context.rights === undefined) return true;
  if (follower !== undefined) return context.rights.allowsOnCluster('ClusterAction');
  const name = context.version >= FIRST_BY_TOPIC_ID ? services.replicas.topicName(topicId) : topic;
  return name === undefined || context.rights.allows('Read', 'Topic', name);
}

/** The id of the broker from which the consumer should read instead; undefined if it should read here. */
function closerReplica({ rack, context, services }: Query, target: FetchTarget, replica: Replica): number | undefined {
  if (rack === '' || !(replica instanceof PartitionLeader)) return undefined;
  const { listener } = context.connection;
  return closestReplica(replica, { rack, listener, offset: target.fetchOffset }, services.nodeId, services.image());
}

/** Marks a session's partition without new data as idle. */
function markIdle(target: FetchTarget, replica: Replica, { session, isolation, follower }: Query): boolean {
  if (target.fetchOffset < replica.endFor(isolation)) return false;
  if (follower !== undefined && replica instanceof PartitionLeader)
    return markIdleForFollower(follower, replica, (observable) => session.markIdle(target, observable), session);
  const { highWatermark, logStartOffset } = replica;
  return session.markIdle(target, {
    highWatermark,
    logStartOffset,
    onChange: (listener) => replica.onAdvance(listener),
  });
}
