/** ShareFetch: the session, the acknowledgements and the acquisition (KafkaApis.handleShareFetchRequest). */
import { mapping, resultInSlices } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { ShareFetchRequest } from '../../wire/messages/index.ts';
import { SUCCESS, type Failure } from '../failure.ts';
import { NO_DELIVERY, type Delivery, type LedPartition } from '../partition/led-partition.ts';
import { partitionText } from '../share-key.ts';
import { longPoll } from './long-poll.ts';
import {
  acknowledge,
  isValidMemberId,
  topicNameOf,
  type DeliveryServices,
  type ShareContext,
} from './share-request.ts';
import {
  FINAL_EPOCH,
  INITIAL_EPOCH,
  MAX_SESSION_PARTITIONS,
  type SessionPartition,
  type ShareSession,
} from './share-sessions.ts';

const RECORD_LIMIT_MODE = 1;

export interface FetchedPartition {
  readonly topicId: string;
  readonly partition: number;
  readonly errorCode: number;
  readonly delivery: Delivery;
  readonly acknowledged: Failure;
}

export interface Fetched {
  readonly lockDurationMs: number;
  readonly partitions: readonly FetchedPartition[];
}

type Outcomes = Map<SessionPartition, Delivery | number>;

/** Resolves to an error code if the request fails as a whole. */
export async function shareFetch(
  services: DeliveryServices,
  request: ShareFetchRequest,
  context: ShareContext,
): Promise<Fetched | number> {
  const { shareSessionEpoch: epoch, topics, isRenewAck } = request;
  const acknowledges = topics.some(({ partitions }) => partitions.some((each) => each.acknowledgementBatches.length));
  const session = sessionOf(services, request, acknowledges, context);
  // The wait keeps a client from repeating the request at once.
  if (session === ErrorCode.SHARE_SESSION_LIMIT_REACHED) await pause(services, request.maxWaitMs, context);
  if (typeof session === 'number') return session;
  const acknowledging = acknowledges ? acknowledge(services, session, request, context) : [];
  const outcomes = epoch === FINAL_EPOCH || isRenewAck ? [] : await acquire(services, session, request, context);
  const partitions = new Map<string, FetchedPartition>();
  for (const [entry, outcome] of outcomes) {
    const { topicId, partition } = entry;
    const [errorCode, delivery] = typeof outcome === 'number' ? [outcome, NO_DELIVERY] : [ErrorCode.NONE, outcome];
    if (outcome === NO_DELIVERY && !entry.mustReport) continue;
    entry.mustReport = typeof outcome === 'number' && epoch !== INITIAL_EPOCH;
    if (delivery !== NO_DELIVERY && epoch !== INITIAL_EPOCH) session.moveToEnd(entry);
    const fetched = { topicId, partition, errorCode, delivery, acknowledged: SUCCESS };
    partitions.set(partitionText(topicId, partition), fetched);
  }
  if (epoch === INITIAL_EPOCH) for (const entry of session.partitions.values()) entry.mustReport = false;
  for (const acknowledged of await acknowledging) {
    const { topicId, partition } = acknowledged;
    const id = partitionText(topicId, partition);
    const { errorCode = ErrorCode.NONE, delivery = NO_DELIVERY } = partitions.get(id) ?? {};
    partitions.set(id, { topicId, partition, errorCode, delivery, acknowledged });
  }
  if (epoch === FINAL_EPOCH) services.sessions.close(session);
  return { lockDurationMs: services.settingsOf(session.groupId).lockDurationMs, partitions: [...partitions.values()] };
}

function sessionOf(
  { sessions }: DeliveryServices,
  request: ShareFetchRequest,
  acknowledges: boolean,
  { connection }: ShareContext,
): ShareSession | number {
  const { groupId, memberId, shareSessionEpoch: epoch, maxBytes, minBytes, maxRecords, maxWaitMs } = request;
  if (groupId === null || !isValidMemberId(memberId)) return ErrorCode.INVALID_REQUEST;
  // A request that renews locks acquires nothing (KIP-1222).
  if (request.isRenewAck && [maxBytes, minBytes, maxRecords, maxWaitMs].some((limit) => limit !== 0))
    return ErrorCode.INVALID_REQUEST;
  if (epoch === INITIAL_EPOCH && acknowledges) return ErrorCode.INVALID_REQUEST;
  // Nothing would end the session, and it would replace the one that the member has opened since.
  if (epoch === INITIAL_EPOCH && connection.isClosed) return ErrorCode.SHARE_SESSION_NOT_FOUND;
  const session =
    epoch === INITIAL_EPOCH ? sessions.open(groupId, memberId, connection) : sessions.next(groupId, memberId, epoch);
  if (typeof session === 'number' || epoch === FINAL_EPOCH) return session;
  for (const { topicId, partitions } of request.topics)
    for (const { partitionIndex } of partitions) session.add(topicId, partitionIndex);
  if (epoch !== INITIAL_EPOCH)
    for (const { topicId, partitions } of request.forgottenTopicsData)
      for (const partition of partitions) session.remove(topicId, partition);
  if (session.partitions.size <= MAX_SESSION_PARTITIONS) return session;
  sessions.close(session);
  return ErrorCode.INVALID_REQUEST;
}

async function acquire(
  services: DeliveryServices,
  session: ShareSession,
  request: ShareFetchRequest,
  context: ShareContext,
): Promise<Outcomes> {
  const { groupId, memberId } = session;
  const { maxRecords, batchSize, maxWaitMs, shareSessionEpoch } = request;
  const outcomes: Outcomes = new Map();
  const led: (readonly [SessionPartition, LedPartition])[] = [];
  const opening = mapping([...session.partitions.values()], (entry) => {
    // Nothing would free a partition that is opened after the last session of its group.
    if (!session.isOpen) return;
    const { topicId, partition } = entry;
    const name = topicNameOf(services.image(), context, topicId, partition);
    if (typeof name === 'number') outcomes.set(entry, name);
    else if (maxRecords !== 0 && request.maxBytes !== 0) {
      const opened = services.partitions.open({ groupId, topicId, partition }, name);
      if (typeof opened === 'number') return void outcomes.set(entry, opened);
      if (!entry.hasJoined) opened.join();
      entry.hasJoined = true;
      led.push([entry, opened]);
    }
  });
  const rest = resultInSlices(services.clock, opening, { onResumed: (ms) => (context.connection.slicedMs += ms) });
  if (rest instanceof Promise) await rest;
  if (led.length === 0) return outcomes;
  // Each request begins with another partition, so that a busy one does not starve the others.
  const first = shareSessionEpoch % led.length;
  const rotated = [...led.slice(first), ...led.slice(0, first)];
  const maxBytes = Math.max(1, Math.min(request.maxBytes, services.maxBytes(), context.maxReplyBytes));
  const polled = await longPoll({
    partitions: rotated.map(([, partition]) => partition),
    demand: { memberId, maxRecords, batchSize, isRecordLimit: request.shareAcquireMode === RECORD_LIMIT_MODE },
    minBytes: Math.min(request.minBytes, maxBytes),
    maxBytes,
    maxWaitMs,
    oneOf: new Set(services.isStrict ? led.flatMap(([, each]) => (each.state === undefined ? each : [])) : []),
    session,
    connection: context.connection,
    clock: services.clock,
  });
  for (const [i, [entry]] of rotated.entries()) {
    const outcome = polled[i];
    if (outcome !== undefined) outcomes.set(entry, outcome);
  }
  return outcomes;
}

function pause({ clock }: DeliveryServices, forMs: number, { connection }: ShareContext): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      timer.cancel();
      stop();
      resolve();
    };
    const timer = clock.after(forMs, end);
    const stop = connection.onClosed(end);
  });
}
