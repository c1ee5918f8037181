import { FileError, isFileError, mapping } from '../../base/index.ts';
import { CorruptSegmentError, isInPageCache, type AbortedTransaction } from '../../storage/index.ts';
import { entryErrors, ErrorCode, type Chunk, type Input } from '../../wire/index.ts';
import { Fetch, type FetchRequest, type FetchResponse } from '../../wire/messages/index.ts';
import { CurrentLeaders, isOfStaleLeader } from '../current-leader.ts';
import { inRequestSlices } from '../request-slices.ts';
import { FIRST_BY_TOPIC_ID, isExcluded, Planner, READS_AT_ONCE, type Outcome, type Query } from './fetch-planning.ts';
import type { FetchTarget } from './fetch-session.ts';
import { verifyIfRepeated } from './follower-fetch.ts';
import { keepRoom } from './remote-room.ts';

const FIRST_WITH_STORAGE_ERROR = 6;
const FIRST_WITH_LEADER = 16;
const NO_RECORDS = Buffer.alloc(0);
/** Responses with more record bytes are read while they are sent. */
const MAX_EAGER_READ_BYTES = 128 * 1024;
/** Partitions with fewer bytes are read at once even in a large response. */
const MIN_DEFERRED_READ_BYTES = 4 * 1024;

type TopicAnswer = NonNullable<Input<typeof FetchResponse>['responses']>[number];
export type FetchAnswer = Input<typeof FetchResponse>;
type PartitionAnswer = NonNullable<TopicAnswer['partitions']>[number];

/**
 * Reads the planned records and builds the response. Returns a promise only if records must be verified, or come from disk or
 * from many partitions.
 * @param isFirst as it was for `planAll`
 */
export function answer(
  query: Query,
  outcomes: readonly Outcome[],
  isFirst = false,
): FetchAnswer | Promise<FetchAnswer> {
  // Apache Kafka reports excluded partitions last.
  const ordered = outcomes.some(isExcluded)
    ? [...outcomes.filter((outcome) => !isExcluded(outcome)), ...outcomes.filter(isExcluded)]
    : outcomes;
  let bytes = 0;
  let reads = 0;
  for (const each of ordered) {
    if (each.kind !== 'records' || each.plan.sizeInBytes === 0) continue;
    bytes += each.plan.sizeInBytes;
    reads++;
  }
  if (reads > READS_AT_ONCE) return answerInSlices(query, isFirst);
  const isLarge = bytes > MAX_EAGER_READ_BYTES;
  let isSettled = true;
  const begun: (PartitionAnswer | Promise<PartitionAnswer>)[] = [];
  for (const outcome of ordered) {
    const partition = partitionAnswer(query, outcome, isLarge);
    if (partition instanceof Promise) isSettled = false;
    begun.push(partition);
  }
  if (isSettled) return response(query, ordered, begun as PartitionAnswer[]);
  return Promise.all(begun.map((each) => Promise.resolve(each))).then((partitions) =>
    response(query, ordered, partitions),
  );
}

/** Plans each partition in the turn of its read, because logs and leaders can change between two slices. */
async function answerInSlices(query: Query, isFirst: boolean): Promise<FetchAnswer> {
  const planner = new Planner(query, isFirst);
  const reading = mapping(query.session.targets(), (target) => {
    const outcome = planner.plan(target);
    if (outcome === undefined) return undefined;
    const partition = Promise.resolve(partitionAnswer(query, outcome, true));
    // A rejection is handled only after the last slice.
    partition.catch(() => undefined);
    return { outcome, partition };
  });
  const ordered = (await inRequestSlices(query.services.clock, query.context, reading))
    .filter((each) => each !== undefined)
    .sort((one, other) => Number(isExcluded(one.outcome)) - Number(isExcluded(other.outcome)));
  const partitions = await Promise.all(ordered.map(({ partition }) => partition));
  return response(
    query,
    ordered.map(({ outcome }) => outcome),
    partitions,
  );
}

/** Builds the response. In a fetch session, it leaves out unchanged partitions. */
function response(
  { session, services, context, follower, isLocalOnly }: Query,
  outcomes: readonly Outcome[],
  partitions: readonly PartitionAnswer[],
): FetchAnswer {
  const responses: { topic: string; topicId: string; partitions: PartitionAnswer[] }[] = [];
  let leaders: CurrentLeaders | undefined;
  let remoteBytes: number | undefined;
  let late: [FetchTarget, number][] | undefined;
  for (let i = 0; i < partitions.length; i++) {
    const outcome = outcomes[i] as Outcome;
    const { target, kind } = outcome;
    let partition = partitions[i] as PartitionAnswer;
    if (kind === 'remote') {
      const bytes = partition.records?.length ?? 0;
      remoteBytes = (remoteBytes ?? 0) + bytes;
      if (bytes === 0 && partition.errorCode === ErrorCode.NONE) (late ??= []).push([target, outcome.read.maxBytes]);
    }
    if (context.version >= FIRST_WITH_LEADER && isOfStaleLeader(partition.errorCode)) {
      leaders ??= new CurrentLeaders(services.image(), context.connection.listener);
      partition = { ...partition, currentLeader: leaders.of(target.topic, target.topicId, target.partition) };
    }
    const isIncluded = session.updateStatus(target, {
      errorCode: partition.errorCode,
      highWatermark: partition.highWatermark,
      logStartOffset: partition.logStartOffset ?? -1,
      hasRecords: (partition.records?.length ?? 0) > 0,
      isRedirected: kind === 'diverged' || kind === 'closer replica',
    });
    if (!isIncluded) continue;
    const last = responses.at(-1);
    if (last !== undefined && last.topicId === target.topicId && last.topic === target.topic)
      last.partitions.push(partition);
    else responses.push({ topic: target.topic, topicId: target.topicId, partitions: [partition] });
  }
  if (!isLocalOnly) keepRoom(context.connection, late);
  if (remoteBytes === 0) services.localPeriods.grant(context.connection);
  return {
    errorCode: ErrorCode.NONE,
    sessionId: session.finish(),
    responses,
    // Followers have the addresses of the other brokers in their metadata.
    ...(follower === undefined && leaders && { nodeEndpoints: leaders.nodeEndpoints }),
  };
}

function errorAnswer(outcome: Outcome & { kind: 'error' }, version: number): PartitionAnswer {
  const { target, errorCode } = outcome;
  // Older clients do not support KAFKA_STORAGE_ERROR and would stop.
  const isTooNew = errorCode === ErrorCode.KAFKA_STORAGE_ERROR && version < FIRST_WITH_STORAGE_ERROR;
  return {
    partitionIndex: target.partition,
    errorCode: isTooNew ? ErrorCode.NOT_LEADER_OR_FOLLOWER : errorCode,
    highWatermark: -1,
    abortedTransactions: isExcluded(outcome) ? [] : null,
    records: NO_RECORDS,
  };
}

/** Returns a promise only if records must be verified or come from disk. Offsets are those at the time of planning. */
function partitionAnswer(
  { services, context, isolation, follower }: Query,
  outcome: Outcome,
  isLarge: boolean,
): PartitionAnswer | Promise<PartitionAnswer> {
  const { target } = outcome;
  if (outcome.kind === 'error') return errorAnswer(outcome, context.version);
  const { replica } = outcome;
  const { highWatermark, logStartOffset } = replica;
  const { lastStableOffset } = replica.log;
  const offsets = {
    partitionIndex: target.partition,
    errorCode: ErrorCode.NONE,
    highWatermark,
    lastStableOffset,
    logStartOffset,
  };
  if (outcome.kind === 'moved')
    return {
      ...offsets,
      errorCode: ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE,
      abortedTransactions: null,
      records: NO_RECORDS,
    };
  if (outcome.kind === 'remote')
    return outcome.tier.read(replica.log, outcome.read).then((read) => {
      if (typeof read === 'number') return errorAnswer({ kind: 'error', target, errorCode: read }, context.version);
      const { records, endOffset, aborted } = read;
      if (records.length > 0) replica.wasRead(records.length, endOffset - target.fetchOffset);
      return { ...offsets, abortedTransactions: outcome.read.needsAborted ? aborted : null, records };
    });
  if (outcome.kind !== 'records')
    return {
      ...offsets,
      abortedTransactions: null,
      records: NO_RECORDS,
      ...(outcome.kind === 'diverged'
        ? { divergingEpoch: { epoch: outcome.epoch, endOffset: outcome.endOffset } }
        : { preferredReadReplica: outcome.brokerId }),
    };
  const { plan } = outcome;
  const failed = (error: unknown): PartitionAnswer => {
    if (!(error instanceof FileError || error instanceof CorruptSegmentError)) throw error;
    const errorCode = isFileError(error) ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.CORRUPT_MESSAGE;
    return errorAnswer({ kind: 'error', target, errorCode }, context.version);
  };
  let abortedTransactions: AbortedTransaction[] | null = isolation === 'read committed' ? [] : null;
  try {
    if (isolation === 'read committed' && plan.sizeInBytes > 0)
      abortedTransactions = replica.log.abortedTransactions(target.fetchOffset, plan.endOffset);
  } catch (error) {
    return failed(error);
  }
  const filled = (records: Chunk): PartitionAnswer => {
    if (records.length === 0 && plan.sizeInBytes > 0) {
      // If the read has found the first batch damaged, a new plan logs and returns the error.
      const again = replica.log.plan({
        from: target.fetchOffset,
        maxBytes: 1,
        upTo: plan.endOffset,
        minOneBatch: true,
      });
      if (again.kind === 'refused' && again.errorCode === ErrorCode.CORRUPT_MESSAGE)
        return errorAnswer({ kind: 'error', target, errorCode: again.errorCode }, context.version);
    }
    if (follower !== undefined) services.throttle.record(replica.log.topic, target.partition, records.length);
    else if (records.length > 0) replica.wasRead(records.length, plan.endOffset - target.fetchOffset);
    return { ...offsets, abortedTransactions, records };
  };
  if (plan.sizeInBytes === 0) return filled(NO_RECORDS);
  if (follower !== undefined) verifyIfRepeated(follower, replica, target, plan);
  const isDeferred = isLarge && plan.sizeInBytes >= MIN_DEFERRED_READ_BYTES;
  const later = isDeferred ? replica.log.readPiecewise(plan) : undefined;
  if (later !== undefined) return filled(later);
  if (isDeferred || !isInPageCache(plan))
    return replica.log.readLater(plan, services.pool.take(plan.sizeInBytes)).then(filled, failed);
  try {
    return filled(services.reads.read(replica.log, plan));
  } catch (error) {
    return failed(error);
  }
}

/** The response to a request that failed as a whole (FetchRequest.getErrorResponse). */
export function failed({ topics, sessionId }: FetchRequest, version: number): FetchAnswer {
  const errorCode = ErrorCode.UNKNOWN_SERVER_ERROR;
  const named = version < FIRST_BY_TOPIC_ID ? topics : [];
  return { ...entryErrors(Fetch, version, { topics: named }, errorCode), errorCode, sessionId };
}
