import {
  PartitionLeader,
  type FollowerSession,
  type Replica,
  type ReplicationThrottle,
} from '../../replication/index.ts';
import { distrustSegments, type ReadPlan } from '../../storage/index.ts';
import type { FetchTarget, ObservablePartition } from './fetch-session.ts';

/** The follower that sent a Fetch request. */
export interface FetchingFollower {
  readonly brokerId: number;
  /** The epoch of its registration; -1 before v15. */
  readonly brokerEpoch: number;
  /** Arrival of the request on the monotonic clock. */
  readonly atMs: number;
}

/** Updates the follower's position at the leader. Returns a Kafka error code. */
export function updatePosition(follower: FetchingFollower, leader: PartitionLeader, target: FetchTarget): number {
  const { fetchOffset: offset, logStartOffset } = target;
  return leader.followerFetched({ ...follower, offset, logStartOffset });
}

/** The number of responses for the same offset that causes a verification. A lost response would explain two. */
const SUSPICIOUS_SENDS = 3;

/**
 * Must precede each read for a follower. The protocol has no report of a wrong crc: the follower only repeats its fetch. The
 * leader then verifies the records, so that its log counts as damaged.
 */
export function verifyIfRepeated(
  { brokerId }: FetchingFollower,
  replica: Replica,
  { fetchOffset }: FetchTarget,
  plan: ReadPlan,
): void {
  if (!(replica instanceof PartitionLeader) || replica.replicas === undefined) return;
  if (replica.replicas.countSend(brokerId, fetchOffset) % SUSPICIOUS_SENDS === 0) distrustSegments(plan);
}

/**
 * Whether the follower gets no records at present because replication is throttled (KIP-73). In-sync replicas are never
 * throttled.
 */
export function isFollowerThrottled(
  { brokerId }: FetchingFollower,
  { log, replicas }: PartitionLeader,
  throttle: ReplicationThrottle,
): boolean {
  return (
    throttle.isThrottled(log.topic, log.partition) && throttle.isExceeded && replicas?.isr.includes(brokerId) === false
  );
}

/**
 * Marks a partition as idle for a follower that has all records. New records complete its waiting request. A higher high
 * watermark does not, but is in the next response, as in Apache Kafka.
 */
export function markIdleForFollower(
  { brokerId }: FetchingFollower,
  leader: PartitionLeader,
  markIdle: (partition: ObservablePartition) => boolean,
  session: FollowerSession,
): boolean {
  const { highWatermark, logStartOffset, replicas } = leader;
  // Each fetch of a follower outside the ISR must be checked, because it may join.
  if (replicas?.isr.includes(brokerId) !== true) return false;
  // A late request has moved the position back. Only a partition that is not idle corrects it with the next request.
  if (replicas.endOffsetOf(brokerId) < leader.endFor('log end')) return false;
  const isIdle = markIdle({
    highWatermark,
    logStartOffset,
    onChange: (listener) => {
      const stops = [leader.onAppended(() => listener()), leader.onAdvance(() => listener(true))];
      return () => stops.forEach((stop) => stop());
    },
  });
  if (isIdle) replicas.setCaughtUp(brokerId, session);
  return isIdle;
}
