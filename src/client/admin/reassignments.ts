import { ErrorCode } from '../../wire/index.ts';
import {
  AlterPartitionReassignments,
  ElectLeaders,
  ListPartitionReassignments,
  UnregisterBroker,
} from '../../wire/messages/index.ts';
import type { Client } from '../client.ts';
import { checked, errorIn, type Outcome } from '../kafka-error.ts';
import {
  byPartition,
  byTopic,
  comparePartitions,
  partitionName,
  partitionsIn,
  type TopicPartition,
} from '../partitions.ts';

export interface Reassignment extends TopicPartition {
  readonly replicas: readonly number[];
  readonly adding: readonly number[];
  readonly removing: readonly number[];
}

/** The reassignments in progress, sorted. */
export async function listReassignments(client: Client): Promise<Reassignment[]> {
  const { topics } = checked(await client.toAny(ListPartitionReassignments, { topics: null }));
  return partitionsIn(topics)
    .map(({ topic, partition, replicas, addingReplicas, removingReplicas }) => ({
      topic,
      partition,
      replicas,
      adding: addingReplicas,
      removing: removingReplicas,
    }))
    .sort(comparePartitions);
}

/** Starts reassignments. The replicas null cancel one. */
export async function reassign(
  client: Client,
  targets: readonly (TopicPartition & { readonly replicas: readonly number[] | null })[],
): Promise<(TopicPartition & Outcome)[]> {
  const topics = byTopic(targets, ({ partition, replicas }) => ({ partitionIndex: partition, replicas }));
  const { responses } = checked(await client.toAny(AlterPartitionReassignments, { topics }));
  const partOf = byPartition(partitionsIn(responses));
  return targets.map((each) => ({
    topic: each.topic,
    partition: each.partition,
    error: errorIn(partOf(each), partitionName(each)),
  }));
}

/** Makes the first replica of each partition its leader. Leaves out the partitions where it is the leader already. */
export async function electPreferredLeaders(
  client: Client,
  partitions: readonly TopicPartition[],
): Promise<(TopicPartition & Outcome)[]> {
  const topicPartitions = byTopic(partitions, ({ partition }) => partition).map(({ name, partitions }) => ({
    topic: name,
    partitions,
  }));
  const { replicaElectionResults } = checked(await client.toAny(ElectLeaders, { electionType: 0, topicPartitions }));
  return replicaElectionResults.flatMap(({ topic, partitionResult }) =>
    partitionResult
      .filter(({ errorCode }) => errorCode !== ErrorCode.ELECTION_NOT_NEEDED)
      .map(({ partitionId: partition, ...result }) => ({
        topic,
        partition,
        error: errorIn(result, partitionName({ topic, partition })),
      })),
  );
}

export async function unregisterBroker(client: Client, brokerId: number): Promise<void> {
  checked(await client.toAny(UnregisterBroker, { brokerId }), `broker ${brokerId}`);
}
