/** Changes of topics, their partitions and the cluster. */
import { ConfigResourceType } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import {
  AlterPartitionReassignments,
  AlterReplicaLogDirs,
  CreatePartitions,
  CreateTopics,
  DeleteRecords,
  DeleteTopics,
  ElectLeaders,
  UnregisterBroker,
  UnregisterController,
  UpdateFeatures,
} from '../../wire/messages/index.ts';
import { changesOf, codesBy, failure, partitionChanges, type ChangeReader } from './change.ts';
import { shownValue } from './config-changes.ts';

const UNCLEAN_ELECTION = 1;

export const createdTopics = changesOf(CreateTopics, ({ topics, validateOnly }, response) => {
  const codeOf = codesBy(response.topics, ({ name }) => name);
  return (validateOnly ? [] : topics).map(({ name, numPartitions, replicationFactor, assignments, configs }) => ({
    resource: `Topic:${name}`,
    errorCode: codeOf(name),
    details: [
      ...Object.entries({
        partitions: assignments.length || numPartitions,
        replicationFactor: assignments[0]?.brokerIds.length ?? replicationFactor,
      }).filter(([, count]) => count !== -1),
      ...configs.map((each) => [each.name, shownValue(ConfigResourceType.topic, each)] as const),
    ],
  }));
});

export const topicChanges: readonly ChangeReader[] = [
  createdTopics,

  changesOf(DeleteTopics, ({ topics, topicNames }, { responses }) => {
    const requested = [...topics, ...topicNames.map((name) => ({ name, topicId: '' }))];
    // Only the response has the name of a topic that was deleted by its id.
    return (responses ?? requested.map((each) => ({ ...each, errorCode: undefined }))).map(
      ({ name, topicId, errorCode }) => ({ resource: `Topic:${name ?? topicId}`, errorCode }),
    );
  }),

  changesOf(CreatePartitions, ({ topics, validateOnly }, { results }) => {
    const codeOf = codesBy(results, ({ name }) => name);
    return (validateOnly ? [] : topics).map(({ name, count }) => ({
      resource: `Topic:${name}`,
      errorCode: codeOf(name),
      details: [['partitions', count]],
    }));
  }),

  changesOf(DeleteRecords, ({ topics }, response) =>
    partitionChanges(
      topics.map(({ name, partitions }) => ({
        topic: name,
        values: partitions.map(({ partitionIndex, offset }) => [partitionIndex, offset]),
      })),
      { topics: response.topics?.map(({ name, partitions }) => ({ topic: name, partitions })) },
    ),
  ),

  changesOf(AlterPartitionReassignments, ({ topics }, { errorCode, responses }) =>
    partitionChanges(
      topics.map(({ name, partitions }) => ({
        topic: name,
        values: partitions.map(({ partitionIndex, replicas }) => [partitionIndex, replicas?.join() ?? 'cancel']),
      })),
      { errorCode, topics: responses?.map(({ name, partitions }) => ({ topic: name, partitions })) },
    ),
  ),

  changesOf(AlterReplicaLogDirs, ({ dirs }, { results }) =>
    partitionChanges(
      dirs.flatMap(({ path, topics }) =>
        topics.map(({ name, partitions }) => ({ topic: name, values: partitions.map((index) => [index, path]) })),
      ),
      { topics: results?.map(({ topicName, partitions }) => ({ topic: topicName, partitions })) },
    ),
  ),

  changesOf(ElectLeaders, ({ electionType }, { errorCode, replicaElectionResults: results }) => {
    const type = electionType === UNCLEAN_ELECTION ? 'unclean' : 'preferred';
    if (results === undefined || failure(errorCode) !== undefined)
      return [{ resource: 'Cluster', errorCode, details: [['election', type]] }];
    // A request may name no partitions, which stands for all.
    const topics = results.map(({ topic = '', partitionResult = [] }) => ({
      topic,
      partitions: partitionResult
        .filter((each) => each.errorCode !== ErrorCode.ELECTION_NOT_NEEDED)
        .map((each) => ({ ...each, partitionIndex: each.partitionId ?? 0 })),
    }));
    return partitionChanges(
      topics.map(({ topic, partitions }) => ({ topic, values: partitions.map((each) => [each.partitionIndex, type]) })),
      { topics },
    );
  }),

  changesOf(UpdateFeatures, ({ featureUpdates, validateOnly }, { errorCode }) =>
    (validateOnly ? [] : featureUpdates).map(({ feature, maxVersionLevel }) => ({
      resource: `Feature:${feature}`,
      errorCode,
      details: [['level', maxVersionLevel]],
    })),
  ),

  changesOf(UnregisterBroker, ({ brokerId }, { errorCode }) => [{ resource: `Broker:${brokerId}`, errorCode }]),

  changesOf(UnregisterController, ({ controllerId }, { errorCode }) => [
    { resource: `Controller:${controllerId}`, errorCode },
  ]),
];
