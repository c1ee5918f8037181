/** The metadata of the cluster that a restore creates. */
import { randomUuid, type Random } from '../../base/index.ts';
import type { MetadataRecord } from '../../metadata/index.ts';
import { SKIPPED } from '../../metadata/rebuild/index.ts';
import { defaultRecords, metadataRecords, placement, type NewTopic } from '../new-cluster/index.ts';
import { SCHEMAS_TOPIC } from '../../schemas/registry/index.ts';
import { REMOTE_METADATA_TOPIC } from '../../replication/index.ts';
import type { PlannedPartition, RestorePlan } from './plan.ts';
import { GROUPS_TOPIC } from './topic-names.ts';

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

export interface RestoredTopic extends NewTopic {
  readonly partitions: readonly NewPartition[];
}

/** The topics of the new cluster. Those of users keep their ids, which are part of the keys of their segments. */
export function newTopics(plan: RestorePlan, brokers: readonly number[], random: Random): RestoredTopic[] {
  const place = placement(brokers);
  const own = [REMOTE_METADATA_TOPIC, GROUPS_TOPIC, SCHEMAS_TOPIC].flatMap((name): RestoredTopic[] => {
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
export function restoredMetadata(
  { snapshot, contents }: RestorePlan,
  topics: readonly NewTopic[],
  directories: ReadonlyMap<number, string>,
  random: Random,
): MetadataRecord[] {
  const usedProducerIds = contents.partitions
    .flatMap(({ producers }) => producers)
    .reduce((next, { producerId }) => Math.max(next, producerId + 1), Math.max(0, snapshot?.nextProducerId ?? 0));
  return [
    ...(snapshot?.metadata ?? defaultRecords(directories.size)),
    ...metadataRecords(topics, directories, usedProducerIds, random),
  ];
}
