/** The metadata of the cluster that a restore creates. */
import { randomUuid, type Random } from '../base/index.ts';
import { clusterProperties } from '../config/index.ts';
import {
  ConfigResourceType,
  MIGRATING,
  NO_LEADER,
  REGISTERED_FEATURES,
  SERVED_FEATURES,
  type MetadataRecord,
} from '../metadata/index.ts';
import { SKIPPED } from '../metadata/rebuild/index.ts';
import { SCHEMAS_TOPIC } from '../registry/index.ts';
import { REMOTE_METADATA_TOPIC } from '../replication/index.ts';
import type { PlannedPartition, RestorePlan } from './plan.ts';
import { GROUPS_TOPIC } from './topic-names.ts';

/** The brokers are registered with this epoch and have stopped cleanly, so that their first elections are clean. */
export const BROKER_EPOCH = 0;

const MIN_ISR = 'min.insync.replicas';
/** Kafka's defaults, for a store without a snapshot. */
const METADATA_TOPIC_DEFAULTS = {
  partitions: 50,
  configs: { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'remote.storage.enable': 'false' },
} as const;

export interface NewPartition {
  /** The first one leads. */
  readonly replicas: readonly number[];
  readonly leaderEpoch: number;
  /** Undefined in the topics whose records the restore writes. */
  readonly planned: PlannedPartition | undefined;
}

export interface NewTopic {
  readonly name: string;
  readonly id: string;
  readonly configs: Readonly<Record<string, string>>;
  readonly partitions: readonly NewPartition[];
}

/** The topics of the new cluster. Those of users keep their ids, which are part of the keys of their segments. */
export function newTopics(plan: RestorePlan, brokers: readonly number[], random: Random): NewTopic[] {
  let first = 0;
  const place = (replicationFactor: number): number[] => {
    first++;
    const length = Math.min(replicationFactor, brokers.length);
    return Array.from({ length }, (_, index) => brokers[(first - 1 + index) % brokers.length] as number);
  };
  const own = [REMOTE_METADATA_TOPIC, GROUPS_TOPIC, SCHEMAS_TOPIC].flatMap((name): NewTopic[] => {
    const saved = plan.snapshot?.topics.find((each) => each.name === name);
    if (saved === undefined && name !== REMOTE_METADATA_TOPIC) return [];
    const length = saved?.partitions.length ?? METADATA_TOPIC_DEFAULTS.partitions;
    const partitions = Array.from({ length }, () => ({ replicas: place(3), leaderEpoch: 0, planned: undefined }));
    return [{ name, id: randomUuid(random), configs: saved?.configs ?? METADATA_TOPIC_DEFAULTS.configs, partitions }];
  });
  return [
    ...own,
    ...plan.topics.map(({ name, id, configs, replicationFactor, partitions }) => ({
      name,
      id,
      configs,
      // Clients that still run ignore metadata with a lower epoch than they have seen.
      partitions: partitions.map((planned) => ({
        replicas: place(replicationFactor),
        leaderEpoch: planned.leaderEpoch + SKIPPED.epochs,
        planned,
      })),
    })),
  ];
}

/** @param directories the id of each broker's log directory, by node id */
export function* metadataRecords(
  plan: RestorePlan,
  topics: readonly NewTopic[],
  directories: ReadonlyMap<number, string>,
  random: Random,
): Generator<MetadataRecord> {
  yield* plan.snapshot?.metadata ?? defaultRecords(directories.size);
  for (const [brokerId, directoryId] of directories) yield registration(brokerId, directoryId, random);
  for (const { name, id: topicId, configs, partitions } of topics) {
    yield { type: 'TopicRecord', value: { name, topicId } };
    for (const [key, value] of Object.entries(configs)) yield config(ConfigResourceType.topic, name, key, value);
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
        },
      };
  }
  const nextProducerId = plan.contents.partitions
    .flatMap(({ producers }) => producers)
    .reduce((next, { producerId }) => Math.max(next, producerId + 1), Math.max(0, plan.snapshot?.nextProducerId ?? 0));
  const [brokerId = 0] = directories.keys();
  yield {
    type: 'ProducerIdsRecord',
    value: { brokerId, brokerEpoch: BROKER_EPOCH, nextProducerId: nextProducerId + SKIPPED.producerIds },
  };
}

const config = (resourceType: number, resourceName: string, name: string, value: string): MetadataRecord => ({
  type: 'ConfigRecord',
  value: { resourceType, resourceName, name, value },
});

const defaultRecords = (brokers: number): MetadataRecord[] => [
  ...SERVED_FEATURES.map(({ name, initial }): MetadataRecord => ({
    type: 'FeatureLevelRecord',
    value: { name, featureLevel: initial },
  })),
  config(ConfigResourceType.broker, '', MIN_ISR, clusterProperties(brokers).get(MIN_ISR) ?? '1'),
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
