import { randomUuid, type Random } from '../../base/index.ts';
import { clusterProperties } from '../../config/index.ts';
import {
  ConfigResourceType,
  MIGRATING,
  NO_LEADER,
  producerIdGap,
  REGISTERED_FEATURES,
  SERVED_FEATURES,
  type MetadataRecord,
} from '../../metadata/index.ts';
import { SKIPPED } from '../../metadata/rebuild/index.ts';

/** The brokers are registered with this epoch and have stopped cleanly, so that their first elections are clean. */
export const BROKER_EPOCH = 0;

const MIN_ISR = 'min.insync.replicas';

export interface NewTopic {
  readonly name: string;
  readonly id: string;
  readonly configs: Readonly<Record<string, string>>;
  /** The first replica leads. */
  readonly partitions: readonly { readonly replicas: readonly number[]; readonly leaderEpoch: number }[];
}

/** Returns a function that chooses the replicas of one partition after another, with the leaders in turn. */
export function placement(brokers: readonly number[]): (replicationFactor: number) => number[] {
  let turn = 0;
  return (replicationFactor) => {
    const first = turn++;
    const length = Math.min(replicationFactor, brokers.length);
    return Array.from({ length }, (_, index) => brokers[(first + index) % brokers.length] as number);
  };
}

/**
 * Registers the brokers, and creates the topics without leaders.
 * @param directories the id of each broker's log directory, by node id
 * @param usedProducerIds above every producer id in the logs
 */
export function* metadataRecords(
  topics: readonly NewTopic[],
  directories: ReadonlyMap<number, string>,
  usedProducerIds: number,
  random: Random,
): Generator<MetadataRecord> {
  for (const [brokerId, directoryId] of directories) yield registration(brokerId, directoryId, random);
  for (const { name, id: topicId, configs, partitions } of topics) {
    yield { type: 'TopicRecord', value: { name, topicId } };
    for (const [key, value] of Object.entries(configs)) yield configRecord(ConfigResourceType.topic, name, key, value);
    for (const [partitionId, { replicas, leaderEpoch }] of partitions.entries())
      yield {
        type: 'PartitionRecord',
        value: {
          topicId,
          partitionId,
          replicas: [...replicas],
          directories: replicas.map((id) => directories.get(id) ?? MIGRATING),
          isr: replicas.slice(0, 1),
          removingReplicas: [],
          addingReplicas: [],
          leader: NO_LEADER,
          leaderRecoveryState: 0,
          leaderEpoch,
          partitionEpoch: leaderEpoch,
          eligibleLeaderReplicas: null,
          lastKnownElr: null,
          completeSinceEpoch: 0,
        },
      };
  }
  const [brokerId = 0] = directories.keys();
  const nextProducerId = usedProducerIds + SKIPPED.producerIds + producerIdGap(random);
  yield { type: 'ProducerIdsRecord', value: { brokerId, brokerEpoch: BROKER_EPOCH, nextProducerId } };
}

export const configRecord = (
  resourceType: number,
  resourceName: string,
  name: string,
  value: string,
): MetadataRecord => ({
  type: 'ConfigRecord',
  value: { resourceType, resourceName, name, value },
});

/** The features and the configs of a new cluster. */
export const defaultRecords = (brokers: number): MetadataRecord[] => [
  ...SERVED_FEATURES.map(({ name, initial }): MetadataRecord => ({
    type: 'FeatureLevelRecord',
    value: { name, featureLevel: initial },
  })),
  configRecord(ConfigResourceType.broker, '', MIN_ISR, clusterProperties(brokers).get(MIN_ISR) ?? '1'),
];

const registration = (brokerId: number, directoryId: string, random: Random): MetadataRecord => ({
  type: 'RegisterBrokerRecord',
  value: {
    brokerId,
    isMigratingZkBroker: false,
    incarnationId: randomUuid(random),
    brokerEpoch: BROKER_EPOCH,
    endPoints: [],
    features: REGISTERED_FEATURES.map(({ name, min, max }) => ({
      name,
      minSupportedVersion: min,
      maxSupportedVersion: max,
    })),
    rack: null,
    fenced: true,
    inControlledShutdown: false,
    logDirs: [directoryId],
    cordonedLogDirs: null,
  },
});
