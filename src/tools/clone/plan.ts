/** Compares the source with what the folder has, and changes neither. */
import { randomUuid } from '../../base/index.ts';
import { byPartition, partitionName, type Client, type CommittedOffset } from '../../client/index.ts';
import { placement, type FolderServices } from '../../remote/new-cluster/index.ts';
import { SCHEMAS_TOPIC } from '../../services/registry/index.ts';
import type { RegistryClient } from '../serde/index.ts';
import { diskNameProblem } from '../../storage/index.ts';
import { CloneError } from './clone-error.ts';
import type { CloneFolder } from './folder/clone-folder.ts';
import type { Copied, TopicProgress } from './folder/progress-file.ts';
import { Omissions, shortened } from './omissions.ts';
import { isRecreated, RECREATED, resumable, whyRecopied } from './resumption.ts';
import { matcher, recordsFlag, type Selection } from './selection.ts';
import { readGroups, type Group } from './source/groups.ts';
import { lastBatches, type LastBatch } from './source/last-batches.ts';
import { sampleStarts } from './source/sample.ts';
import { readSchemas, type RegistrySchemas } from './source/schemas.ts';
import { readSettings, type Settings } from './source/settings.ts';
import { clonedConfigs, isCompacted, numberOf } from './source/topic-configs.ts';
import { readTopics, stillExisting, type SourcePartition, type SourceTopic } from './source/topics.ts';

export interface CloneSource {
  readonly client: Client;
  /** Its schemas replace the source's `_schemas`, or with `isFallback` are read only if there is no such topic. */
  readonly registry: { readonly client: RegistryClient; readonly isFallback: boolean } | undefined;
}

export interface PlannedPartition extends SourcePartition {
  readonly replicas: readonly number[];
  /** The log start offset of the copy, which ends at the last stable offset. */
  readonly start: number;
  /** What stays of the last run. */
  readonly kept: Copied | undefined;
  /** Why the batches of the last run do not stay. */
  readonly recopied: string | undefined;
}

export interface PlannedTopic {
  readonly name: string;
  readonly id: string;
  readonly sourceId: string | undefined;
  readonly configs: Readonly<Record<string, string>>;
  /** Also true if the configs are unknown. */
  readonly mayBeCompacted: boolean;
  readonly partitions: readonly PlannedPartition[];
}

export interface ClonePlan extends Settings {
  readonly sourceClusterId: string;
  /** When the source was first asked, ms since the epoch. */
  readonly askedAt: number;
  readonly selection: Selection;
  readonly topics: readonly PlannedTopic[];
  /** The topics of the last run that the source has deleted, or that are now excluded from an incomplete folder. */
  readonly deleted: readonly string[];
  readonly groups: readonly Group[];
  /** Undefined unless the schemas come over HTTP. */
  readonly schemas: RegistrySchemas | undefined;
  readonly omissions: Omissions;
}

/**
 * Throws CloneError, KafkaError and the errors of the registry.
 * @param purpose for `verify`, a sample keeps the start that it has in the folder
 */
export async function planClone(
  { client, registry }: CloneSource,
  folder: CloneFolder,
  selection: Selection,
  { clock, random }: FolderServices,
  purpose: 'copy' | 'verify',
): Promise<ClonePlan> {
  const omissions = new Omissions();
  const askedAt = clock.now();
  const { clusterId } = await client.metadata([]);
  const sourceClusterId = clusterId ?? '';
  refuseOtherClone(folder, sourceClusterId, selection, registry !== undefined);
  const settings = await readSettings(client, omissions);
  // In this order, no committed offset is beyond the end of its log, and no record is newer than the schemas.
  const groups = await readGroups(client, selection.groups, purpose === 'verify', omissions);
  const excludedTopics = [...selection.excludedTopics, ...(registry?.isFallback === false ? [SCHEMAS_TOPIC] : [])];
  const sources = await readTopics(client, { ...selection, excludedTopics }, omissions);
  const nameProblem = diskNameProblem(folder.fs, folder.path, sources);
  if (nameProblem !== undefined) throw new CloneError(`${nameProblem}: leave it out with --exclude-topic`);
  const wantsSchemas =
    !sources.some(({ name }) => name === SCHEMAS_TOPIC) && !matcher(selection.excludedTopics)(SCHEMAS_TOPIC);
  const schemas = wantsSchemas && registry !== undefined ? await readSchemas(registry.client) : undefined;
  if (wantsSchemas && schemas === undefined)
    omissions.miss(
      `schemas, if the source has a registry: the user can read no topic ${SCHEMAS_TOPIC}, so name it with --schema-registry`,
    );
  if (schemas !== undefined)
    omissions.miss('associations, aliases and other settings of subjects without versions, if the registry has any');
  const deleted = await deletedTopics(client, folder, selection, sources, schemas !== undefined);
  const earlier = new Map(folder.earlier?.topics.map((topic) => [topic.name, topic]));
  const startOf = await startsOf(client, sources, selection, purpose === 'verify' ? earlier : undefined);
  const lasts = await lastBatches(
    client,
    sources.flatMap((topic) => resumable(topic, earlier.get(topic.name), startOf)),
  );
  const place = placement(folder.nodes.brokers.map(({ nodeId }) => nodeId));
  const context = {
    selection,
    askedAt,
    brokers: folder.nodes.brokers.length,
    place,
    startOf,
    lasts,
    purpose,
    random,
    omissions,
  };
  const topics = sources.map((topic) => planTopic(topic, earlier.get(topic.name), context));
  return {
    ...settings,
    sourceClusterId,
    askedAt,
    selection,
    topics,
    deleted,
    groups: fitted(groups, topics, omissions),
    schemas,
    omissions,
  };
}

interface TopicContext extends Pick<ClonePlan, 'selection' | 'askedAt' | 'omissions'>, Pick<FolderServices, 'random'> {
  readonly brokers: number;
  readonly place: (replicationFactor: number) => number[];
  readonly startOf: (partition: SourcePartition) => number;
  readonly lasts: ReadonlyMap<string, LastBatch>;
  readonly purpose: 'copy' | 'verify';
}

function planTopic(topic: SourceTopic, before: TopicProgress | undefined, context: TopicContext): PlannedTopic {
  const { selection, askedAt, brokers, place, startOf, lasts, purpose, random, omissions } = context;
  const { name, id: sourceId, replicationFactor } = topic;
  const replicas = Math.min(brokers, before?.partitions[0]?.replicas.length ?? replicationFactor);
  if (replicas < replicationFactor) omissions.miss(`replicas beyond the first ${replicas} (--brokers)`, name);
  const cloned = { name, replicas, brokers, keepsRecords: selection.keepsRecords };
  const configs = clonedConfigs(topic.configs, cloned, omissions);
  const mayBeCompacted = isCompacted(configs) || topic.configs === undefined;
  const tombstonesSince = askedAt - numberOf(configs, 'delete.retention.ms');
  const partitions = topic.partitions.map((each): PlannedPartition => {
    const { copied, replicas: placed } = before?.partitions[each.partition] ?? {};
    const start = startOf(each);
    const last = lasts.get(partitionName(each));
    const resumed = copied && { ...each, start, copied, last, mayBeCompacted, purpose };
    const recopied = resumed && (isRecreated(topic, before) ? RECREATED : whyRecopied(resumed, tombstonesSince));
    const kept = recopied === undefined && last !== undefined ? copied : undefined;
    if (each.highWatermark > each.lastStable)
      omissions.miss(
        'the records from an open transaction on',
        `${partitionName(each)} from offset ${each.lastStable}`,
      );
    // The turn passes also for a partition that has its replicas, so that new partitions are spread evenly.
    const next = place(replicas);
    return { ...each, replicas: placed ?? next, start, kept, recopied };
  });
  const id = sourceId ?? before?.id ?? randomUuid(random);
  return { name, id, sourceId, configs, mayBeCompacted, partitions };
}

/** A forgotten flag must not remove what an earlier run has copied. */
function refuseOtherClone(
  { earlier, path, isFinished }: CloneFolder,
  clusterId: string,
  { records, groups }: Selection,
  hasRegistry: boolean,
): void {
  if (earlier === undefined) return;
  if (earlier.clusterId === clusterId) throw new CloneError(`the source is the cluster of ${path} itself`);
  if (earlier.sourceClusterId !== clusterId)
    throw new CloneError(
      `${path} is a clone of cluster ${earlier.sourceClusterId}, but the source is cluster ${clusterId}: choose another --data-dir`,
    );
  const before = earlier.selection.records;
  if (before.kind !== 'none' && records.kind !== 'all' && recordsFlag(before) !== recordsFlag(records))
    throw new CloneError(
      `${path} was cloned with ${recordsFlag(before) || 'all records'}, and ${recordsFlag(records)} could remove some of them: choose another --data-dir`,
    );
  const { groups: patterns } = earlier.selection;
  const keepsGroups = groups.length === 0 || (patterns.length > 0 && patterns.every((each) => groups.includes(each)));
  if (isFinished && !keepsGroups)
    throw new CloneError(
      `${path} was cloned with ${patterns.map((each) => `--group ${each}`).join(' ') || 'all groups'}, and other patterns could remove some of them: keep that selection, or choose another --data-dir`,
    );
  if (earlier.usesRegistry && !hasRegistry)
    throw new CloneError(`${path} has the schemas of a registry: name it again with --schema-registry`);
}

async function deletedTopics(
  client: Client,
  { earlier, path, isFinished }: CloneFolder,
  { excludedTopics }: Selection,
  sources: readonly SourceTopic[],
  replacesSchemas: boolean,
): Promise<string[]> {
  const names = new Set([...sources.map(({ name }) => name), ...(replacesSchemas ? [SCHEMAS_TOPIC] : [])]);
  const absent = (earlier?.topics ?? []).map(({ name }) => name).filter((name) => !names.has(name));
  // Otherwise, one topic that cannot be copied would keep the folder incomplete forever.
  const isGivenUp = matcher(isFinished ? [] : excludedTopics);
  const existing = await stillExisting(
    client,
    absent.filter((name) => !isGivenUp(name)),
  );
  if (existing.length === 0) return absent;
  throw new CloneError(
    `${path} has topics that are no longer selected, or that the user may no longer read: ${shortened(existing).join(', ')}. Select them again, or choose another --data-dir`,
  );
}

/** The schemas are always copied whole. */
async function startsOf(
  client: Client,
  topics: readonly SourceTopic[],
  { records }: Selection,
  fixed: ReadonlyMap<string, TopicProgress> | undefined,
): Promise<(partition: SourcePartition) => number> {
  const sampled = topics.filter(({ name }) => name !== SCHEMAS_TOPIC).flatMap(({ partitions }) => partitions);
  const startOf =
    fixed === undefined || records.kind === 'all'
      ? await sampleStarts(client, sampled, records)
      : ({ topic, partition, logStart, lastStable }: SourcePartition): number =>
          Math.min(lastStable, Math.max(logStart, fixed.get(topic)?.partitions[partition]?.start ?? 0));
  return (each) => (each.topic === SCHEMAS_TOPIC ? each.logStart : startOf(each));
}

/** Keeps the offsets of copied partitions, and moves those that the copy does not reach to its nearer end. */
function fitted(groups: readonly Group[], topics: readonly PlannedTopic[], omissions: Omissions): Group[] {
  const partitionOf = byPartition(topics.flatMap(({ partitions }) => partitions));
  return groups.flatMap(({ id, offsets: all }) => {
    const moves = new Set<string>();
    const offsets = all.flatMap((committed): CommittedOffset[] => {
      const partition = partitionOf(committed);
      if (partition === undefined) return [];
      const { start, logStart, lastStable } = partition;
      const offset = Math.min(lastStable, start > logStart ? Math.max(start, committed.offset) : committed.offset);
      if (offset === committed.offset) return [committed];
      moves.add(
        offset < committed.offset
          ? 'offsets after the end of the copy; these groups are moved back'
          : 'records before the sample; these groups are moved forward',
      );
      return [{ ...committed, offset, leaderEpoch: -1 }];
    });
    for (const move of moves) omissions.miss(move, id);
    return offsets.length === 0 ? [] : { id, offsets };
  });
}
