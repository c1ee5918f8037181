/** The topics and the metadata of the new cluster. */
import { randomUuid, type Random } from '../../base/index.ts';
import type { MetadataRecord } from '../../metadata/index.ts';
import { SKIPPED } from '../../metadata/rebuild/index.ts';
import {
  defaultRecords,
  metadataRecords,
  offsetRecords,
  placement,
  type NewTopic,
} from '../../remote/new-cluster/index.ts';
import { SCHEMAS_TOPIC } from '../../schemas/registry/index.ts';
import { GROUPS_TOPIC, SHARE_STATE_TOPIC } from '../../server/index.ts';
import type { RecordInput } from '../../wire/records/index.ts';
import type { ClonePlan } from './plan.ts';
import { shareGroupRecord, shareStateRecords } from './share-records.ts';
import { DEFAULT_OFFSETS_RETENTION_MS } from './source/settings.ts';

/** Apache Kafka's defaults. */
const GROUPS_PARTITIONS = 50;
const GROUPS_CONFIGS = { 'cleanup.policy': 'compact', 'compression.type': 'producer', 'segment.bytes': '104857600' };
const SHARE_CONFIGS = { ...GROUPS_CONFIGS, 'cleanup.policy': 'delete', 'retention.ms': '-1' };
export const INTERNAL_REPLICAS = 3;

/** A topic whose records each run writes anew. */
export interface GeneratedTopic extends NewTopic {
  readonly records: Iterable<readonly [partition: number, record: RecordInput]>;
}

/** When committed offsets expire that are written now, ms since the epoch. */
export const offsetsExpireAt = ({ selection, offsetsRetentionMs }: ClonePlan, now: number): number =>
  selection.keepsRecords ? Number.MAX_SAFE_INTEGER : now + (offsetsRetentionMs ?? DEFAULT_OFFSETS_RETENTION_MS);

export function generatedTopics(
  plan: ClonePlan,
  brokers: readonly number[],
  random: Random,
  now: number,
): GeneratedTopic[] {
  const { groups, topics, schemas, selection, offsetsRetentionMs } = plan;
  const place = placement(brokers);
  const topic = (
    name: string,
    length: number,
    configs: NewTopic['configs'],
    records: GeneratedTopic['records'],
  ): GeneratedTopic => {
    const partitions = Array.from({ length }, () => ({ replicas: place(INTERNAL_REPLICAS), leaderEpoch: 0 }));
    return { name, id: randomUuid(random), configs, partitions, records };
  };
  const expireTimestamp = selection.keepsRecords || offsetsRetentionMs !== undefined ? offsetsExpireAt(plan, now) : -1;
  const shareGroups = groups.filter(({ isShare }) => isShare);
  const ids = new Map(topics.map(({ name, id }) => [name, id]));
  const target = { partitions: GROUPS_PARTITIONS, idOf: (name: string) => ids.get(name) ?? '', now };
  function* ofGroups(): GeneratedTopic['records'] {
    yield* offsetRecords(
      groups.filter(({ isShare }) => !isShare),
      { ...target, topics, expireTimestamp },
    );
    for (const group of shareGroups) yield shareGroupRecord(group, target);
  }
  const ofSchemas = schemas?.records.map(
    (record) => [0, { ...record, timestampMs: record.timestampMs ?? now }] as const,
  );
  return [
    ...(groups.length === 0 ? [] : [topic(GROUPS_TOPIC, GROUPS_PARTITIONS, GROUPS_CONFIGS, ofGroups())]),
    ...(shareGroups.length === 0
      ? []
      : [topic(SHARE_STATE_TOPIC, GROUPS_PARTITIONS, SHARE_CONFIGS, shareStateRecords(shareGroups, target))]),
    ...(ofSchemas === undefined ? [] : [topic(SCHEMAS_TOPIC, 1, { 'cleanup.policy': 'compact' }, ofSchemas)]),
  ];
}

interface Written {
  readonly generated: readonly NewTopic[];
  /** The id of each broker's log directory, by node id. */
  readonly directories: ReadonlyMap<number, string>;
  readonly usedProducerIds: number;
  /** The highest leader epoch in the logs. */
  readonly leaderEpoch: number;
}

export function newMetadata({ topics, acls, quotas }: ClonePlan, written: Written, random: Random): MetadataRecord[] {
  const copied = topics.map(({ name, id, configs, partitions }) => ({
    name,
    id,
    configs,
    // Clients that still run ignore metadata with a lower epoch than they have seen.
    partitions: partitions.map(({ replicas, leaderEpoch }) => ({
      replicas,
      leaderEpoch: Math.max(leaderEpoch, written.leaderEpoch) + SKIPPED.epochs,
    })),
  }));
  return [
    ...defaultRecords(written.directories.size),
    ...acls.map((acl): MetadataRecord => ({
      type: 'AccessControlEntryRecord',
      value: { ...acl, id: randomUuid(random) },
    })),
    ...quotas.flatMap(({ entity: names, values }) => {
      const entity = Object.entries(names).map(([entityType, entityName]) => ({ entityType, entityName }));
      return Object.entries(values).map(([key, value]): MetadataRecord => ({
        type: 'ClientQuotaRecord',
        value: { entity, key, value, remove: false },
      }));
    }),
    ...metadataRecords([...written.generated, ...copied], written.directories, written.usedProducerIds, random),
  ];
}
