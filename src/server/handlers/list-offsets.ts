/**
 * ListOffsets v1-11: the offset for a timestamp, or for a special value:
 *
 * - -1 latest (the last stable offset for read committed), -2 earliest, -3 the record with the greatest timestamp (v7,
 *   KIP-734), -4 earliest on local disk (v8, KIP-405), -5 latest in tiered storage (v9, KIP-1005), -6 earliest pending upload
 *   (v11, KIP-1023); the last two return -1 without tiered storage. A value newer than the version is UNSUPPORTED_VERSION.
 * - A timestamp returns the first record at or after it; offset and timestamp are -1 if there is none.
 *   The search includes remote storage, within the request's timeout (v10, KIP-1075); -3 does not, as in Apache Kafka.
 * - Followers (by replica id) get the log end instead of the high watermark. Consumers get OFFSET_NOT_AVAILABLE, before v5
 *   LEADER_NOT_AVAILABLE, until a new leader knows the high watermark of its predecessor (KIP-207).
 * - v4 carries leader epochs (KIP-320). Unlike in Apache Kafka, the latest offset of a partition without a leader comes with the
 *   epoch of its last record, by which brokers find the most complete replica. Only replica id -2 gets an answer there.
 * - Unlike in Apache Kafka, replica id -2 gets CORRUPT_MESSAGE beside the earliest offset once a read has found damage in the log.
 *   `ottla cluster health` uses this.
 * - With Ottla's own field `withFirstFetches`, the response says where the connected consumers began to read, and for a
 *   time also how long ago the partition was last written.
 */
import {
  readCurrentLog,
  PartitionLeader,
  type PlanRequest,
  type RemoteTier,
  type Replicas,
} from '../../replication/index.ts';
import { awaiting, isFileError, type Clock, type WaitingWork } from '../../base/index.ts';
import { CorruptSegmentError, type PartitionLog } from '../../storage/index.ts';
import { ErrorCode, type Input } from '../../wire/index.ts';
import { ListOffsets, type ListOffsetsRequest, type ListOffsetsResponse } from '../../wire/messages/index.ts';
import type { FirstFetches } from '../fetch/first-fetches.ts';
import { isolationOf } from '../isolation.ts';
import { inRequestSlices } from '../request-slices.ts';
import { route, type Route } from '../route.ts';

const LATEST = -1;
const EARLIEST = -2;
const MAX_TIMESTAMP = -3;
const EARLIEST_LOCAL = -4;
const LATEST_TIERED = -5;
const EARLIEST_PENDING_UPLOAD = -6;

/** The first version that has each special timestamp. */
const SINCE: ReadonlyMap<number, number> = new Map([
  [LATEST, 1],
  [EARLIEST, 1],
  [MAX_TIMESTAMP, 7],
  [EARLIEST_LOCAL, 8],
  [LATEST_TIERED, 9],
  [EARLIEST_PENDING_UPLOAD, 11],
]);

const FIRST_WITH_LEADER_EPOCH = 4;
const FIRST_WITH_OFFSET_NOT_AVAILABLE = 5;
const CONSUMER = -1;
/** Reads from any replica, up to its log end. */
const DEBUGGING_CONSUMER = -2;
const NO_EPOCH = -1;

interface Answer {
  readonly errorCode: number;
  readonly timestamp: number;
  readonly offset: number;
  readonly leaderEpoch: number;
}

const failed = (errorCode: number): Answer => ({ errorCode, timestamp: -1, offset: -1, leaderEpoch: -1 });
const found = (offset: number, leaderEpoch: number, timestamp = -1): Answer => ({
  errorCode: ErrorCode.NONE,
  timestamp,
  offset,
  leaderEpoch,
});
const nothing = failed(ErrorCode.NONE);

interface Services {
  readonly replicas: Replicas;
  readonly clock: Clock;
  readonly firstFetches: FirstFetches;
}

export function listOffsets(services: Services): Route {
  return route(ListOffsets, { versions: [1, 11] }, (request, context) =>
    inRequestSlices(services.clock, context, listing(services, request, context.version)),
  );
}

function* listing(
  { replicas, firstFetches }: Services,
  { isolationLevel, topics, replicaId, timeoutMs, withFirstFetches }: ListOffsetsRequest,
  version: number,
): WaitingWork<Input<typeof ListOffsetsResponse>> {
  const given = isolationOf(isolationLevel);
  const isolation = replicaId === CONSUMER ? given : given && 'log end';
  const seen = new Set<string>();
  const twice = new Set<string>();
  for (const { name, partitions } of topics) {
    for (const { partitionIndex } of partitions) {
      const key = `${name}-${partitionIndex}`;
      if (seen.has(key)) twice.add(key);
      seen.add(key);
    }
  }
  const asksForTime = topics.some(({ partitions }) => partitions.some(({ timestamp }) => timestamp >= 0));
  // Each partition is returned only once, even if the request names it several times.
  const answers = new Map<string, Map<number, Answer>>();
  // Searches in remote storage run at the same time, and so share the timeout of the request (KIP-1075).
  const remote: Promise<void>[] = [];
  for (const { name, partitions } of topics) {
    const of = answers.get(name) ?? new Map<number, Answer>();
    if (partitions.length > 0) answers.set(name, of);
    for (const { partitionIndex, timestamp, currentLeaderEpoch } of partitions) {
      yield;
      // This also keeps the place of a partition whose answer comes later.
      of.set(partitionIndex, failed(ErrorCode.INVALID_REQUEST));
      if (twice.has(`${name}-${partitionIndex}`)) continue;
      const wanted: Wanted = {
        name,
        partitionIndex,
        timestamp,
        currentLeaderEpoch,
        isolation,
        version,
        needsLeader: replicaId !== DEBUGGING_CONSUMER,
        timeoutMs: timeoutMs > 0 ? timeoutMs : undefined,
      };
      const looking = look(replicas, wanted).then((answer) => {
        of.set(partitionIndex, version < FIRST_WITH_LEADER_EPOCH ? { ...answer, leaderEpoch: NO_EPOCH } : answer);
      });
      if (searchesStore(replicas, wanted)) {
        // A rejection is handled only after the last partition.
        looking.catch(() => undefined);
        remote.push(looking);
      } else yield* awaiting(looking);
    }
  }
  for (const looking of remote) yield* awaiting(looking);
  return {
    topics: [...answers].map(([name, partitions]) => ({
      name,
      partitions: [...partitions].map(([partitionIndex, answer]) => ({
        partitionIndex,
        ...answer,
        ...(withFirstFetches && { firstFetches: firstFetches.of(name, partitionIndex) }),
        ...(withFirstFetches && asksForTime && { quietMs: firstFetches.quietMs(name, partitionIndex) }),
      })),
    })),
  };
}

interface Wanted {
  readonly name: string;
  readonly partitionIndex: number;
  readonly timestamp: number;
  readonly currentLeaderEpoch: number;
  /** Undefined for an unknown level. */
  readonly isolation: PlanRequest['isolation'] | undefined;
  readonly version: number;
  readonly needsLeader: boolean;
  /** For a search in remote storage; undefined for the broker's default. */
  readonly timeoutMs: number | undefined;
}

function searchesStore(replicas: Replicas, { name, partitionIndex, timestamp }: Wanted): boolean {
  if (timestamp < 0 || replicas.remoteTier === undefined) return false;
  const replica = replicas.replica(name, partitionIndex);
  return typeof replica !== 'number' && replicas.remoteTier.searchesStore(replica.log, timestamp);
}

async function look(replicas: Replicas, wanted: Wanted): Promise<Answer> {
  const { timestamp, version, isolation } = wanted;
  if (timestamp < 0 && version < (SINCE.get(timestamp) ?? Infinity)) return failed(ErrorCode.UNSUPPORTED_VERSION);
  if (isolation === undefined) return failed(ErrorCode.UNKNOWN_SERVER_ERROR);
  const replica = replicas.replica(wanted.name, wanted.partitionIndex);
  if (typeof replica === 'number') {
    // Other brokers compare the end of a damaged log before they elect a replica.
    const end = wanted.needsLeader ? undefined : replicas.damagedEndOf(wanted.name, wanted.partitionIndex);
    return end === undefined ? failed(replica) : { ...found(end.offset, end.epoch), errorCode: replica };
  }
  const fenced = replica.checkEpoch(wanted.currentLeaderEpoch);
  if (fenced !== ErrorCode.NONE) return failed(fenced);
  const leader = replica instanceof PartitionLeader ? replica : undefined;
  if (wanted.needsLeader && leader === undefined) return failed(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  const notVisible =
    isolation === 'log end' || leader?.isHighWatermarkStale !== true
      ? nothing
      : failed(
          version < FIRST_WITH_OFFSET_NOT_AVAILABLE ? ErrorCode.LEADER_NOT_AVAILABLE : ErrorCode.OFFSET_NOT_AVAILABLE,
        );
  const { log } = replica;
  const at = (offset: number): Answer => (offset < 0 ? nothing : found(offset, log.epochOf(offset)));
  if (timestamp === EARLIEST && !wanted.needsLeader && replicas.isDamaged(log))
    return { ...at(log.logStartOffset), errorCode: ErrorCode.CORRUPT_MESSAGE };
  if (timestamp === EARLIEST) return at(log.logStartOffset);
  if (timestamp === EARLIEST_LOCAL) return at(log.localStartOffset);
  const tier = log.config.tiering && replicas.remoteTier;
  if (tier !== undefined && timestamp === LATEST_TIERED) {
    const last = tier.lastCopiedOffset(log);
    // Apache Kafka answers -1, which looks like empty remote storage.
    return last === undefined ? failed(ErrorCode.REPLICA_NOT_AVAILABLE) : at(last);
  }
  if (tier !== undefined && timestamp === EARLIEST_PENDING_UPLOAD) {
    const offset = firstUncopiedOffset(log, tier);
    return offset < replica.endFor(isolation) ? at(offset) : notVisible;
  }
  if (timestamp === LATEST) {
    const end = replica.endFor(isolation);
    // See `logEndsAt`.
    if (!(replica instanceof PartitionLeader) && replica.isLeaderless)
      return found(end, log.epochOf(end - 1), replica.lostFrom);
    return notVisible === nothing ? found(end, replica.leaderEpoch) : notVisible;
  }
  if (timestamp < 0 && timestamp !== MAX_TIMESTAMP) return nothing;
  try {
    const record = await readCurrentLog(replica, (current) =>
      timestamp === MAX_TIMESTAMP
        ? current.maxTimestampOffset()
        : (tier?.offsetForTimestamp(current, timestamp, wanted.timeoutMs) ?? current.offsetForTimestamp(timestamp)),
    );
    if (typeof record === 'number') return failed(record);
    // Under load, this is mostly the newest record, which the high watermark of an only replica passes at the end of the turn.
    if (timestamp === MAX_TIMESTAMP && record !== undefined && leader !== undefined) {
      const errorCode = await new Promise<number>((written) => leader.whenWritten(record.offset + 1, written));
      if (errorCode !== ErrorCode.NONE) return failed(errorCode);
    }
    if (record === undefined || record.offset >= replica.endFor(isolation)) return notVisible;
    return found(record.offset, record.leaderEpoch, record.timestampMs);
  } catch (error) {
    if (error instanceof CorruptSegmentError) return failed(ErrorCode.CORRUPT_MESSAGE);
    // During the search, the log may be deleted or its disk may fail.
    if (!isFileError(error)) throw error;
    const ended = replica.checkEpoch(-1);
    return failed(ended === ErrorCode.NONE ? ErrorCode.KAFKA_STORAGE_ERROR : ended);
  }
}

/** -1 if the log has remote records that are not known yet (UnifiedLog.fetchEarliestPendingUploadOffset). */
function firstUncopiedOffset(log: PartitionLog, tier: RemoteTier): number {
  const last = tier.lastCopiedOffset(log) ?? -1;
  return last === -1 && log.logStartOffset < log.localStartOffset ? -1 : Math.max(last + 1, log.logStartOffset);
}
