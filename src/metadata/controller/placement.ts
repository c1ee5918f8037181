import { ErrorCode } from '../../wire/index.ts';
import { NO_LEADER, type Partition } from '../topics.ts';
import type { ControllerContext } from './context.ts';
import { acceptsReplicas, UNASSIGNED } from '../directories.ts';
import { refused, type Refusal } from './refusal.ts';
import { StripedPlacement } from './striped-placement.ts';

/**
 * Spreads replicas over brokers and racks. Excludes brokers that are shutting down or have only cordoned directories.
 * A stopped broker counts, although it stays marked as in controlled shutdown until it registers again.
 */
export function placeReplicas(
  context: ControllerContext,
  partitionCount: number,
  replicationFactor: number,
): (readonly number[])[] | Refusal {
  const usable = [...context.image.brokers.values()].filter(
    (broker) => (broker.fenced || !broker.inControlledShutdown) && acceptsReplicas(broker),
  );
  if (usable.every(({ fenced }) => fenced))
    return refused(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      'All brokers are currently fenced, or have all their log directories cordoned.',
    );
  if (replicationFactor > usable.length)
    return refused(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      `The target replication factor of ${replicationFactor} cannot be reached because only ${usable.length} broker(s) are ` +
        'registered or some brokers have all their log directories cordoned.',
    );
  const placement = new StripedPlacement(usable, context.random);
  return Array.from({ length: partitionCount }, () => placement.next(replicationFactor));
}

/** Validates the requested replicas of a new partition. */
export function assignmentProblem(
  context: ControllerContext,
  partition: number,
  replicas: readonly number[],
  expectedCount: number | undefined,
): Refusal | undefined {
  const problem = chosenBrokersProblem(context, replicas, expectedCount);
  if (problem !== undefined || replicas.some((id) => context.isActive(id))) return problem;
  return refused(
    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
    `All brokers specified in the manual partition assignment for partition ${partition} are fenced or in controlled shutdown.`,
  );
}

/** Validates a requested list of brokers. */
export function chosenBrokersProblem(
  context: ControllerContext,
  replicas: readonly number[],
  expectedCount: number | undefined,
): Refusal | undefined {
  const includes = (what: string): Refusal =>
    refused(ErrorCode.INVALID_REPLICA_ASSIGNMENT, `The manual partition assignment includes ${what}.`);
  if (replicas.length === 0) return includes('an empty replica list');
  const sorted = [...replicas].sort((one, other) => one - other);
  for (const [at, id] of sorted.entries()) {
    const broker = context.image.brokers.get(id);
    if (broker === undefined) return includes(`broker ${id}, but no such broker is registered`);
    if (!acceptsReplicas(broker)) return includes(`broker ${id}, but all its log directories are cordoned`);
    if (id === sorted[at - 1]) return includes(`the broker ${id} more than once`);
  }
  if (expectedCount === undefined || replicas.length === expectedCount) return undefined;
  return includes(
    `a partition with ${replicas.length} replica(s), but this is not consistent with previous partitions, which have ${expectedCount} replica(s)`,
  );
}

/** A new partition: the replicas on active brokers are in sync, and the first of them is the leader. */
export function newPartition(context: ControllerContext, index: number, replicas: readonly number[]): Partition {
  const isr = replicas.filter((id) => context.isActive(id));
  return {
    index,
    leader: isr[0] ?? NO_LEADER,
    leaderRecoveryState: 0,
    leaderEpoch: 0,
    completeSinceEpoch: 0,
    partitionEpoch: 0,
    replicas,
    directories: replicas.map((id) => defaultDirectory(context, id)),
    isr,
    removingReplicas: [],
    addingReplicas: [],
    eligibleLeaderReplicas: [],
    lastKnownEligibleLeaderReplicas: [],
  };
}

/** The directory of a new replica. A broker with several directories chooses one and reports it (KIP-858). */
export function defaultDirectory({ image }: ControllerContext, brokerId: number): string {
  const directories = image.brokers.get(brokerId)?.directories ?? [];
  return directories.length === 1 ? (directories[0] ?? UNASSIGNED) : UNASSIGNED;
}
