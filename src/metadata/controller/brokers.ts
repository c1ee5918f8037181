import { ErrorCode } from '../../wire/index.ts';
import type { BrokerHeartbeatRequest, BrokerRegistrationRequest } from '../../wire/messages/index.ts';
import type { Broker } from '../brokers.ts';
import { METADATA_VERSION } from '../features.ts';
import type { MetadataImage } from '../image.ts';
import type { MetadataRecord } from '../record.ts';
import { NO_LEADER } from '../topics.ts';
import type { Answer, ControllerApis } from './apis.ts';
import type { ControllerContext, Decision } from './context.ts';
import { directoryOf, isReserved } from '../directories.ts';
import { electionAllowed } from './elections.ts';
import { changePartition } from './partition-change.ts';
import { lastOffsetOf } from './partly-written.ts';
import { refused, type Refusal } from './refusal.ts';

type RegistrationResponse = Answer<'registerBroker'>;
type HeartbeatResponse = Answer<'brokerHeartbeat'>;

/** Values of `fenced` in a BrokerRegistrationChangeRecord; 0 means no change. */
const FENCE = 1;
const UNFENCE = -1;

/**
 * BrokerRegistration (Kafka's ClusterControlManager): registers the broker as fenced, with the offset of this batch as
 * its epoch. If `previousBrokerEpoch` (KIP-966), the epoch at the last clean shutdown, differs from the registered
 * epoch, the broker may have lost records.
 */
export function registerBroker(
  context: ControllerContext,
  request: BrokerRegistrationRequest,
): Decision<RegistrationResponse> {
  const { image, sessions, elapsedMs } = context;
  const { brokerId, incarnationId } = request;
  const problem = registrationProblem(context, request);
  if (problem !== undefined) {
    context.report(`broker ${brokerId} could not register: ${problem.errorMessage}`);
    return { records: [], response: { errorCode: problem.errorCode } };
  }
  const before = image.brokers.get(brokerId);
  const isSameProcess = before?.incarnationId === incarnationId;
  const brokerEpoch = isSameProcess ? before.epoch : image.position.offset + 1;
  const records: MetadataRecord[] = [];
  if (!isSameProcess) {
    // An unregistered broker may return with empty disks, but its replicas can still be eligible leaders.
    const isUnclean = request.previousBrokerEpoch !== before?.epoch;
    if (isUnclean || !before.fenced) records.push(...removeFromIsrs(context, brokerId, { isUnclean }));
  }
  records.push({
    type: 'RegisterBrokerRecord',
    value: {
      brokerId,
      isMigratingZkBroker: false,
      incarnationId,
      brokerEpoch,
      endPoints: request.listeners,
      features: request.features,
      rack: request.rack,
      fenced: !isSameProcess || before.fenced,
      inControlledShutdown: isSameProcess && before.inControlledShutdown,
      logDirs: request.logDirs,
      cordonedLogDirs: null,
    },
  });
  sessions.registered(brokerId, brokerEpoch, elapsedMs);
  return { records, response: { errorCode: ErrorCode.NONE, brokerEpoch } };
}

/** Returns the reason why a broker cannot register, or undefined. Checks in the order of Apache Kafka. */
function registrationProblem(
  { image, sessions, elapsedMs }: ControllerContext,
  {
    brokerId,
    clusterId,
    incarnationId,
    isMigratingZkBroker,
    logDirs,
    features,
    previousBrokerEpoch,
  }: BrokerRegistrationRequest,
): Refusal | undefined {
  if (clusterId !== image.clusterId)
    return refused(ErrorCode.INCONSISTENT_CLUSTER_ID, `its cluster id is ${clusterId}, not ${image.clusterId}`);
  const before = image.brokers.get(brokerId);
  if (
    before !== undefined &&
    before.incarnationId !== incarnationId &&
    // Unlike Apache Kafka: the marker of a clean shutdown proves that the registered process has ended.
    previousBrokerEpoch !== before.epoch &&
    sessions.isAlive(brokerId, before.epoch, elapsedMs)
  )
    return refused(
      ErrorCode.DUPLICATE_BROKER_REGISTRATION,
      'another broker with this id is alive, or was until a moment ago',
    );
  if (isMigratingZkBroker)
    return refused(ErrorCode.BROKER_ID_NOT_REGISTERED, 'brokers that use ZooKeeper are not supported');
  const invalid = (message: string): Refusal => refused(ErrorCode.INVALID_REGISTRATION, message);
  if (logDirs.length === 0) return invalid('it has no log directories');
  if (logDirs.some(isReserved)) return invalid('a log directory has a reserved id');
  if (new Set(logDirs).size < logDirs.length) return invalid('two log directories have the same id');
  for (const other of image.brokers.values()) {
    const shared = other.id === brokerId ? undefined : logDirs.find((id) => other.directories.includes(id));
    if (shared !== undefined) return invalid(`its log directory ${shared} belongs to broker ${other.id}`);
  }
  if (!features.some(({ name }) => name === METADATA_VERSION))
    return invalid(`it does not support ${METADATA_VERSION}`);
  for (const name of new Set([...features.map((feature) => feature.name), ...image.features.keys()])) {
    const level = image.features.get(name) ?? 0;
    const supported = features.find((feature) => feature.name === name);
    // The broker in this process registers even if the cluster has features that it does not know, and keeps their
    // records.
    if (supported === undefined && sessions.isOwn(brokerId)) continue;
    const { minSupportedVersion: min, maxSupportedVersion: max } = supported ?? NOT_SUPPORTED;
    if (level < min || level > max)
      return refused(ErrorCode.UNSUPPORTED_VERSION, `it supports ${name} ${min} to ${max}; the cluster is at ${level}`);
  }
  return undefined;
}

const NOT_SUPPORTED = { minSupportedVersion: 0, maxSupportedVersion: 0 };

/**
 * BrokerHeartbeat (Kafka's BrokerHeartbeatManager): unfences a broker that has caught up with its registration. Moves
 * the leadership away from a broker that requests a shutdown, and allows the shutdown when all active brokers have
 * applied the new leaders.
 */
export function brokerHeartbeat(
  context: ControllerContext,
  request: BrokerHeartbeatRequest,
): Decision<HeartbeatResponse> {
  const { image, sessions, elapsedMs } = context;
  const { brokerId, currentMetadataOffset, wantShutDown } = request;
  const broker = image.brokers.get(brokerId);
  const problem = epochProblem(broker, request.brokerEpoch);
  if (broker === undefined || problem !== undefined)
    return { records: [], response: { errorCode: problem ?? ErrorCode.STALE_BROKER_EPOCH, shouldShutDown: false } };
  sessions.heartbeat(brokerId, currentMetadataOffset, elapsedMs);
  const isCaughtUp = currentMetadataOffset >= broker.epoch;
  const next = nextState(context, broker, request, isCaughtUp);
  const records = [...recordsFor(context, broker, next), ...directoryChanges(context, broker, request)];
  if (next === 'shutting down') sessions.beginsShutdown(brokerId, lastOffsetOf(records, image.position.offset));
  else if (next !== 'active') sessions.ended(brokerId, { isStopped: next === 'stopped' });
  return {
    records,
    response: {
      errorCode: ErrorCode.NONE,
      isCaughtUp,
      isFenced: next === 'fenced' || next === 'stopped',
      shouldShutDown: wantShutDown && next === 'stopped',
    },
  };
}

type BrokerState = 'fenced' | 'active' | 'shutting down' | 'stopped';

function nextState(
  { image, sessions }: ControllerContext,
  broker: Broker,
  { wantFence, wantShutDown }: BrokerHeartbeatRequest,
  isCaughtUp: boolean,
): BrokerState {
  const { id, fenced } = broker;
  if (sessions.isShuttingDown(id))
    return !leadsAny(image, id) && sessions.isHandedOver(id, image.brokers) ? 'stopped' : 'shutting down';
  if (fenced) {
    if (wantShutDown) return 'stopped';
    return wantFence || !isCaughtUp ? 'fenced' : 'active';
  }
  if (wantFence) return wantShutDown ? 'stopped' : 'fenced';
  if (!wantShutDown) return 'active';
  // The broker in this process stops at once: its controller stops with it, so other brokers would get no new leaders.
  return leadsAny(image, id) && !sessions.isOwn(id) ? 'shutting down' : 'stopped';
}

function recordsFor(context: ControllerContext, broker: Broker, next: BrokerState): MetadataRecord[] {
  const { id, fenced, inControlledShutdown } = broker;
  if (next === 'active') {
    if (!fenced) return [];
    if (!context.sessions.isOwn(id)) context.report(`broker ${id} is unfenced`);
    return [change(broker, { fenced: UNFENCE }), ...electMissingLeaders(context, broker)];
  }
  if (next === 'shutting down') {
    if (context.sessions.isShuttingDown(id)) return [];
    context.report(`broker ${id} is shutting down; others take over its partitions`);
    const announce = inControlledShutdown ? [] : [change(broker, { inControlledShutdown: 1 })];
    return [...announce, ...removeFromIsrs(context, id)];
  }
  if (fenced) return [];
  if (!context.sessions.isOwn(id)) context.report(`broker ${id} is fenced at its own request`);
  return fence(context, broker);
}

/** Fences a broker whose process has ended, and ends its session, so that its next process can register at once. */
export function brokerEnded(
  context: ControllerContext,
  { brokerId, brokerEpoch }: ControllerApis['brokerEnded']['request'],
): Decision<Answer<'brokerEnded'>> {
  const broker = context.image.brokers.get(brokerId);
  if (broker?.epoch !== brokerEpoch) return { records: [], response: {} };
  context.sessions.ended(brokerId, { isStopped: true });
  if (broker.fenced) return { records: [], response: {} };
  context.report(`broker ${brokerId} is fenced: its process has ended`);
  return { records: fence(context, broker), response: {} };
}

/** Returns the records that fence a broker and elect other leaders for its partitions. */
export function fence(context: ControllerContext, broker: Broker): MetadataRecord[] {
  return [...removeFromIsrs(context, broker.id), change(broker, { fenced: FENCE })];
}

function leadsAny({ topics }: MetadataImage, brokerId: number): boolean {
  for (const { partitions } of topics) if (partitions.some(({ leader }) => leader === brokerId)) return true;
  return false;
}

/**
 * Updates the failed and the cordoned log directories that a broker reports, and elects other leaders for replicas in
 * failed ones.
 */
function directoryChanges(
  context: ControllerContext,
  broker: Broker,
  { offlineLogDirs, cordonedLogDirs }: BrokerHeartbeatRequest,
): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  const failed = broker.directories.filter((id) => offlineLogDirs.includes(id));
  if (failed.length > 0) {
    const logDirs = broker.directories.filter((id) => !failed.includes(id));
    records.push(...removeFromIsrs(context, broker.id, { directories: failed }), change(broker, { logDirs }));
  }
  if (!context.canCordon) return records;
  const isCordoned = (id: string): boolean => broker.cordonedDirectories.includes(id);
  const hasChanged =
    cordonedLogDirs?.length !== broker.cordonedDirectories.length || !cordonedLogDirs.every(isCordoned);
  if (cordonedLogDirs !== null && hasChanged) records.push(change(broker, { cordonedLogDirs }));
  return records;
}

/** The error code for a broker id that is not registered or has another epoch; undefined if both are valid. */
export function epochProblem(broker: Broker | undefined, brokerEpoch: number): number | undefined {
  return broker?.epoch === brokerEpoch ? undefined : ErrorCode.STALE_BROKER_EPOCH;
}

function change(
  { id: brokerId, epoch: brokerEpoch }: Broker,
  what: {
    readonly fenced?: number;
    readonly inControlledShutdown?: number;
    readonly logDirs?: string[];
    readonly cordonedLogDirs?: string[];
  },
): MetadataRecord {
  const { fenced = 0, inControlledShutdown = 0, logDirs = [], cordonedLogDirs = null } = what;
  return {
    type: 'BrokerRegistrationChangeRecord',
    value: { brokerId, brokerEpoch, fenced, inControlledShutdown, logDirs, cordonedLogDirs },
  };
}

/** Removes the broker from leadership and ISR of all its partitions, or only of those in the given directories. */
export function removeFromIsrs(
  context: ControllerContext,
  id: number,
  { isUnclean = false, directories }: { readonly isUnclean?: boolean; readonly directories?: readonly string[] } = {},
): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  for (const topic of context.image.topics) {
    for (const partition of topic.partitions) {
      const { isr, eligibleLeaderReplicas: elr, leader } = partition;
      if (leader !== id && !isr.includes(id) && !(isUnclean && elr.includes(id))) continue;
      if (directories?.includes(directoryOf(partition, id)) === false) continue;
      const record = changePartition(context, topic, partition, {
        isr: isr.filter((replica) => replica !== id),
        uncleanShutdown: isUnclean ? [id] : [],
        election: electionAllowed(context, topic.name),
        isAcceptable: (replica) => replica !== id && context.isActive(replica),
      });
      if (record !== undefined) records.push(record);
    }
  }
  return records;
}

/**
 * Elects leaders for partitions without one, now that this broker is available. Includes partitions that have no
 * replica on this broker, because an unclean election may have been allowed meanwhile.
 */
function electMissingLeaders(context: ControllerContext, { id }: Broker): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  for (const topic of context.image.topics) {
    for (const partition of topic.partitions) {
      if (partition.leader !== NO_LEADER) continue;
      const record = changePartition(context, topic, partition, {
        election: electionAllowed(context, topic.name),
        isAcceptable: (replica) => replica === id || context.isActive(replica),
      });
      if (record !== undefined) records.push(record);
    }
  }
  return records;
}
