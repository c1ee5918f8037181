import type { PartitionLeader, Replicas } from '../../replication/index.ts';
import {
  raisesEpochs,
  type MarkerChannel,
  type MarkerOutcome,
  type TransactionMarker,
} from '../../transactions/index.ts';
import { mapInSlices, Slots, type Clock } from '../../base/index.ts';
import { syncCommitted, type Precondition } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { markerBatch } from '../../wire/records/index.ts';
import type { GroupCoordinator } from './group-coordinator.ts';
import type { MayBeLate } from './late-markers.ts';

/** A transaction can have thousands of partitions, and reads and writes need the same thread pool. */
const SYNCS_AT_ONCE = 3;

interface Services {
  readonly replicas: Replicas;
  readonly groups: GroupCoordinator;
  readonly clock: Clock;
  /** `request.timeout.ms`, for markers of other nodes. Without it, a marker waits until it is committed or the leader changes. */
  readonly timeoutMs?: () => number;
}

export interface LocalMarkers extends MarkerChannel {
  /** @param mayBeLate for the markers of other brokers: such a partition gets a retriable error */
  write(marker: TransactionMarker, mayBeLate?: MayBeLate): Promise<readonly MarkerOutcome[]>;
}

/** Writes markers to the partitions that this broker leads; for `__consumer_offsets` through the group coordinator. */
export function localMarkers(services: Services): LocalMarkers {
  const syncs = new Slots(SYNCS_AT_ONCE);
  return {
    write(marker, mayBeLate) {
      const all = [...marker.partitions].flatMap(([topic, partitions]) =>
        [...partitions].map((partition) => ({ topic, partition })),
      );
      const outcomes = mapInSlices(services.clock, all, ({ topic, partition }): Promise<MarkerOutcome> =>
        writeOne(services, syncs, marker, { topic, partition }, mayBeLate).then((errorCode) => ({
          topic,
          partition,
          errorCode,
        })),
      );
      return outcomes instanceof Promise ? outcomes.then((begun) => Promise.all(begun)) : Promise.all(outcomes);
    },
  };
}

async function writeOne(
  services: Services,
  syncs: Slots,
  marker: TransactionMarker,
  { topic, partition }: Pick<MarkerOutcome, 'topic' | 'partition'>,
  mayBeLate: MayBeLate | undefined,
): Promise<number> {
  const leader = services.replicas.leader(topic, partition);
  if (typeof leader === 'number') return leader;
  // A control batch needs a valid producer id and epoch.
  if (marker.producerId === -1 || marker.producerEpoch === -1) return ErrorCode.UNKNOWN_SERVER_ERROR;
  const checkOrder = (): number =>
    mayBeLate?.(marker, topic, partition) === true ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE;
  const errorCode = await (topic === services.groups.topic
    ? endInGroups(services.groups, leader, marker, partition, checkOrder)
    : checkOrder() || append(services, leader, marker));
  // If a power loss removed the only copy of this marker, the next commit in the same epoch would include the aborted records.
  const needsSync = !marker.isCommit && !raisesEpochs(marker.transactionVersion) && leader.replicas === undefined;
  if (errorCode !== ErrorCode.NONE || !needsSync) return errorCode;
  const { highWatermark } = leader;
  const isSynced = await syncs.run(() => syncCommitted(leader, highWatermark));
  return isSynced ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}

function append(services: Services, leader: PartitionLeader, marker: TransactionMarker): Promise<number> | number {
  const { producerId, producerEpoch, isCommit, coordinatorEpoch, transactionVersion } = marker;
  const timestampMs = services.clock.now();
  const batch = markerBatch(isCommit ? 'COMMIT' : 'ABORT', {
    producerId,
    producerEpoch,
    coordinatorEpoch,
    timestampMs,
  });
  const outcome = leader.appendForAll(batch, 'coordinator', { transactionVersion });
  // The coordinator has answered the producer already.
  if (isCommit && outcome.kind !== 'refused') leader.confirmEarly();
  return outcome.kind === 'refused' ? outcome.errorCode : committed(services, leader, outcome.lastOffset + 1);
}

/** Like `leader.committed`, but resolves to REQUEST_TIMED_OUT if followers take too long. */
function committed({ clock, timeoutMs }: Services, leader: PartitionLeader, offset: number): Promise<number> {
  if (timeoutMs === undefined || leader.replicas === undefined) return leader.committed(offset);
  return new Promise((resolve) => {
    const answer = (errorCode: number): void => {
      timer.cancel();
      resolve(errorCode);
    };
    const timer = clock.after(timeoutMs(), () => {
      leader.stopWaiting(answer);
      answer(ErrorCode.REQUEST_TIMED_OUT);
    });
    leader.whenCommitted(offset, answer);
  });
}

async function endInGroups(
  groups: GroupCoordinator,
  leader: PartitionLeader,
  { producerId, producerEpoch, isCommit, coordinatorEpoch, transactionVersion }: TransactionMarker,
  partition: number,
  checkOrder: Precondition,
): Promise<number> {
  const errorCode = await groups.endTransaction(
    partition,
    { producerId, producerEpoch, coordinatorEpoch, isCommit },
    () =>
      checkOrder() ||
      leader.log.producerChecks.checkProducer(producerId, producerEpoch, { coordinatorEpoch, transactionVersion }),
  );
  // The marker writer retries NOT_LEADER_OR_FOLLOWER, but does not expect errors of a group coordinator.
  return COORDINATOR_ERRORS.has(errorCode) ? ErrorCode.NOT_LEADER_OR_FOLLOWER : errorCode;
}

const COORDINATOR_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.NOT_COORDINATOR,
]);
