import { ErrorCode } from '../../wire/index.ts';
import type { AlterPartitionReassignmentsRequest } from '../../wire/messages/index.ts';
import type { MetadataRecord } from '../record.ts';
import type { Partition, Topic } from '../topics.ts';
import type { Answer } from './apis.ts';
import type { ControllerContext, Decision } from './context.ts';
import { electionAllowed } from './elections.ts';
import { changePartition, type PartitionTarget } from './partition-change.ts';
import { chosenBrokersProblem } from './placement.ts';
import { isReassigning, reassignmentTo, revertedReassignment } from './reassignment.ts';
import { refused, type Refusal } from './refusal.ts';

type Response = Answer<'alterPartitionReassignments'>;

/**
 * AlterPartitionReassignments (KIP-455). For each partition, sets new replicas, or with null cancels the reassignment.
 * New replicas are added first; the old ones are removed when the new ones are in sync.
 */
export function alterPartitionReassignments(
  context: ControllerContext,
  request: AlterPartitionReassignmentsRequest,
): Decision<Response> {
  // For a request without topics, Kafka skips all checks and returns an empty message.
  if (request.topics.length === 0)
    return { records: [], response: { errorCode: ErrorCode.NONE, errorMessage: '', responses: [] } };
  const { allowReplicationFactorChange } = request;
  const records: MetadataRecord[] = [];
  const responses = request.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex, replicas }) => {
      const outcome = reassign(context, name, partitionIndex, replicas, allowReplicationFactorChange);
      if (outcome !== undefined && 'errorCode' in outcome) return { partitionIndex, ...outcome };
      if (outcome !== undefined) records.push(outcome);
      return { partitionIndex, errorCode: ErrorCode.NONE, errorMessage: null };
    }),
  }));
  const response = { errorCode: ErrorCode.NONE, errorMessage: null, allowReplicationFactorChange, responses };
  return { records, response };
}

function reassign(
  context: ControllerContext,
  name: string,
  index: number,
  replicas: readonly number[] | null,
  mayChangeReplicationFactor: boolean,
): MetadataRecord | Refusal | undefined {
  const topic = context.image.topics.byName(name);
  const partition = topic?.partitions[index];
  if (topic === undefined)
    return refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Unable to find a topic named ${name}.`);
  if (partition === undefined)
    return refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Unable to find partition ${name}:${index}.`);
  const target =
    replicas === null
      ? cancellation(context, topic, partition)
      : newAssignment(context, partition, replicas, mayChangeReplicationFactor);
  if ('errorCode' in target) return target;
  const isAcceptable = (id: number): boolean => context.isActive(id);
  return changePartition(context, topic, partition, { ...target, isAcceptable });
}

function cancellation(
  context: ControllerContext,
  topic: Topic,
  partition: Partition,
): Omit<PartitionTarget, 'isAcceptable'> | Refusal {
  if (!isReassigning(partition)) return refused(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, null);
  const before = revertedReassignment(partition);
  if (before === undefined)
    return refused(
      ErrorCode.INVALID_REPLICA_ASSIGNMENT,
      'the reassignment cannot be cancelled: no original replica is left',
    );
  const election = electionAllowed(context, topic.name);
  if (before.isUnclean && election !== 'unclean')
    return refused(
      ErrorCode.INVALID_REPLICA_ASSIGNMENT,
      `Unable to revert partition assignment for ${topic.name}:${partition.index} because it would require an unclean leader election.`,
    );
  const { replicas, isr } = before;
  return { replicas, isr, addingReplicas: [], removingReplicas: [], election };
}

function newAssignment(
  context: ControllerContext,
  partition: Partition,
  replicas: readonly number[],
  mayChangeReplicationFactor: boolean,
): Omit<PartitionTarget, 'isAcceptable'> | Refusal {
  const problem = chosenBrokersProblem(context, replicas, undefined);
  if (problem !== undefined) return problem;
  const count = partition.replicas.length - partition.removingReplicas.length;
  if (!mayChangeReplicationFactor && replicas.length !== count)
    return refused(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      `The replication factor is changed from ${count} to ${replicas.length}`,
    );
  // Replaces a reassignment in progress. Kafka keeps the remaining changes of the earlier one if the new one adds and
  // removes nothing, so that reverting by naming the original replicas would never complete.
  return reassignmentTo(replicas, partition);
}
