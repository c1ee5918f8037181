import { ErrorCode } from '../../wire/index.ts';
import {
  AlterPartitionReassignments,
  AlterReplicaLogDirs,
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
import { changeSameTopics, type WithTopicId } from './same-topics.ts';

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

/**
 * Starts reassignments. The replicas null cancel one. Rejects if a topic no longer has its `topicId`.
 * @param options.keepsFactor whether the controller refuses another number of replicas
 */
export async function reassign(
  client: Client,
  targets: readonly (TopicPartition & WithTopicId & { readonly replicas: readonly number[] | null })[],
  { keepsFactor = false }: { readonly keepsFactor?: boolean } = {},
): Promise<(TopicPartition & Outcome)[]> {
  const topics = byTopic(targets, ({ partition, replicas }) => ({ partitionIndex: partition, replicas }));
  return changeSameTopics(client, targets, '; check the replicas of the new topic', async (guarded) => {
    const { responses } = checked(
      await client.toAny(AlterPartitionReassignments, { topics, allowReplicationFactorChange: !keepsFactor }, guarded),
    );
    const partOf = byPartition(partitionsIn(responses));
    return targets.map((each) => ({
      topic: each.topic,
      partition: each.partition,
      error: errorIn(partOf(each), partitionName(each)),
    }));
  });
}

const ELECTION_TYPES = { preferred: 0, unclean: 1 } as const;

/** @param partitions null for all that need an election; others get the error ELECTION_NOT_NEEDED */
export async function electLeaders(
  client: Client,
  type: keyof typeof ELECTION_TYPES,
  partitions: readonly TopicPartition[] | null,
): Promise<(TopicPartition & Outcome)[]> {
  const topicPartitions =
    partitions &&
    byTopic(partitions, ({ partition }) => partition).map(({ name, partitions }) => ({ topic: name, partitions }));
  const response = await client.toAny(ElectLeaders, { electionType: ELECTION_TYPES[type], topicPartitions });
  return checked(response).replicaElectionResults.flatMap(({ topic, partitionResult }) =>
    partitionResult.map(({ partitionId: partition, ...result }) => ({
      topic,
      partition,
      error: errorIn(result, partitionName({ topic, partition })),
    })),
  );
}

/** Makes the first replica of each partition its leader. Leaves out the partitions where it is the leader already. */
export async function electPreferredLeaders(
  client: Client,
  partitions: readonly TopicPartition[],
): Promise<(TopicPartition & Outcome)[]> {
  const results = await electLeaders(client, 'preferred', partitions);
  return results.filter(({ error }) => error?.code !== ErrorCode.ELECTION_NOT_NEEDED);
}

export interface ReplicaDirectory extends TopicPartition {
  readonly nodeId: number;
  readonly path: string;
}

/** Starts to move replicas to other log directories of their brokers. Returns the results by broker. */
export async function moveReplicas(
  client: Client,
  moves: readonly ReplicaDirectory[],
): Promise<(ReplicaDirectory & Outcome)[]> {
  const ofBrokers = [...Map.groupBy(moves, ({ nodeId }) => nodeId)].map(async ([nodeId, share]) => {
    const dirs = [...Map.groupBy(share, ({ path }) => path)].map(([path, all]) => ({
      path,
      topics: byTopic(all, ({ partition }) => partition),
    }));
    const { results } = await client.toBroker(nodeId, AlterReplicaLogDirs, { dirs });
    const partOf = byPartition(partitionsIn(results.map(({ topicName: name, partitions }) => ({ name, partitions }))));
    return share.map((each) => ({
      ...each,
      error: errorIn(partOf(each), `${partitionName(each)} on broker ${nodeId}`),
    }));
  });
  return (await Promise.all(ofBrokers)).flat();
}

export async function unregisterBroker(client: Client, brokerId: number): Promise<void> {
  checked(await client.toAny(UnregisterBroker, { brokerId }), `broker ${brokerId}`);
}
