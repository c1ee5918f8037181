import { ErrorCode } from '../../wire/index.ts';
import { NO_LEADER, type Partition } from '../topics.ts';
import type { ControllerContext } from './context.ts';
import { acceptsReplicas, UNASSIGNED } from './directories.ts';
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
    return refused(ErrorCode.INVALID_REPLICATION_FACTOR, 'no broker is available for a replica');
  if (replicationFactor > usable.length)
    return refused(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      `${replicationFactor} replicas need as many brokers; ${usable.length} are available`,
    );
  const placement = new StripedPlacement(usable, context.random);
  return Array.from({ length: partitionCount }, () => placement.next(replicationFactor));
}

/** Validates the requested replicas of a new partition. */
export function assignmentProblem(
  context: ControllerContext,
  replicas: readonly number[],
  expectedCount: number | undefined,
): Refusal | undefined {
  const problem = chosenBrokersProblem(context, replicas, expectedCount);
  if (problem !== undefined || replicas.some((id) => context.isActive(id))) return problem;
  return refused(ErrorCode.INVALID_REPLICA_ASSIGNMENT, 'all brokers of the assignment are fenced');
}

/** Validates a requested list of brokers. */
export function chosenBrokersProblem(
  context: ControllerContext,
  replicas: readonly number[],
  expectedCount: number | undefined,
): Refusal | undefined {
  const problem = (message: string): Refusal => refused(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message);
  if (replicas.length === 0) return problem('the assignment has no brokers');
  for (const id of replicas) {
    const broker = context.image.brokers.get(id);
    if (broker === undefined) return problem(`broker ${id} is not registered`);
    if (!acceptsReplicas(broker))
      return problem(
        `The manual partition assignment includes broker ${id}, but all its log directories are cordoned.`,
      );
  }
  if (new Set(replicas).size < replicas.length) return problem('the assignment contains a broker more than once');
  if (expectedCount !== undefined && replicas.length !== expectedCount)
    return problem(`the assignment has ${replicas.length} replicas; the other partitions have ${expectedCount}`);
  return undefined;
}

/** A new partition: the replicas on active brokers are in sync, and the first of them is the leader. */
export function newPartition(context: ControllerContext, index: number, replicas: readonly number[]): Partition {
  const isr = replicas.filter((id) => context.isActive(id));
  return {
    index,
    leader: isr[0] ?? NO_LEADER,
    leaderRecoveryState: 0,
    leaderEpoch: 0,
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
