/** Compares the source with what the folder has, and changes neither. */
import { randomUuid } from '../../base/index.ts';
import { byPartition, partitionName, type Client, type CommittedOffset } from '../../client/index.ts';
import { placement, type FolderServices } from '../../remote/new-cluster/index.ts';
import { SCHEMAS_TOPIC } from '../../schemas/registry/index.ts';
import type { RegistryClient } from '../../schemas/serde/index.ts';
import { diskNameProblem } from '../../storage/index.ts';
import { CloneError } from './clone-error.ts';
import type { CloneFolder } from './folder/clone-folder.ts';
import type { Copied, TopicProgress } from './folder/progress-file.ts';
import type { StoredLogs } from './folder/stored-logs.ts';
import { Omissions, shortened } from './omissions.ts';
import { isRecreated, RECREATED, resumable, whyRecopied } from './resumption.ts';
import { matcher, recordsFlag, type Selection } from './selection.ts';
import { readGroups, type Group } from './source/groups.ts';
import { lastBatches, type LastBatch } from './source/last-batches.ts';
import { sampleStarts } from './source/sample.ts';
import { readSchemas, type RegistrySchemas } from './source/schemas.ts';
import { readSettings, type Settings } from './source/settings.ts';
import { clonedConfigs, deleteRetentionMsOf, isCompacted } from './source/topic-configs.ts';
import { readTopics, stillExisting, type SourcePartition, type SourceTopic } from './source/topics.ts';

/** For a topic with one replica, so that it outlives a node of the new cluster. */
const DEFAULT_REPLICAS = 3;

export interface CloneSource {
  readonly client: Client;
  /** Its schemas replace the source's `_schemas`, or with `isFallback` are read only if there is no such topic. */
  readonly registry: { readonly client: RegistryClient; readonly isFallback: boolean } | undefined;
  /** Called with each pause that a quota of the source demands. */
  readonly onThrottled: (ms: number) => void;
}

export interface PlannedPartition extends SourcePartition {
  readonly replicas: readonly number[];
  /** The log start offset of the copy, which ends at the last stable offset. */
  readonly start: number;
  /** What stays of the last run. */
  readonly kept: Copied | undefined;
  /** Why the batches of the last run do not stay. */
  readonly recopied: string | undefined;
  /** Whether the logs are as this run would leave them, so that it need not open them. */
  readonly isUnchanged: boolean;
}

export interface PlannedTopic {
  readonly name: string;
  readonly id: string;
  readonly sourceId: string | undefined;
  readonly configs: Readonly<Record<string, string>>;
  /** Whether it has one replica in the source, and several here. */
  readonly hasMoreReplicas: boolean;
  /** Also true if the configs are unknown. */
  readonly mayBeCompacted: boolean;
  /** That of the source. */
  readonly deleteRetentionMs: number;
  readonly partitions: readonly PlannedPartition[];
}

export interface ClonePlan extends Settings {
  readonly sourceClusterId: string;
  /** When the source was first asked, ms since the epoch. */
  readonly askedAt: number;
  readonly selection: Selection;
  readonly topics: readonly PlannedTopic[];
  /** The topics of the last run that the source has deleted, or that are now excluded. */
  readonly deleted: readonly string[];
  readonly groups: readonly Group[];
  /** Undefined unless the schemas come over HTTP. */
  readonly schemas: RegistrySchemas | undefined;
  readonly omissions: Omissions;
}

/** `--verify` compares the `records`, and asks again for the `state` afterwards. For both, a sample keeps the start that it has in the folder. */
type Purpose = 'copy' | 'records' | 'state';

/** Throws CloneError, KafkaError and the errors of the registry. */
export async function planClone(
  source: CloneSource,
  folder: CloneFolder,
  selection: Selection,
  services: FolderServices,
  purpose: 'copy' | 'state',
): Promise<ClonePlan> {
  const { client, registry } = source;
  const omissions = new Omissions(folder.earlier?.finished?.refused);
  const askedAt = services.clock.now();
  const sourceClusterId = await sameSource(source, folder, selection);
  const settings = await readSettings(client, folder.nodes.brokers.length, omissions);
  // In this order, no committed offset is beyond the end of its log, and no record is newer than the schemas.
  const groups = await readGroups(client, selection.groups, purpose === 'state', omissions);
  const topics = await planTopics(source, folder, { selection, askedAt, omissions, purpose, random: services.random });
  const wantsSchemas =
    !topics.some(({ name }) => name === SCHEMAS_TOPIC) && !matcher(selection.excludedTopics)(SCHEMAS_TOPIC);
  const schemas = wantsSchemas && registry !== undefined ? await readSchemas(registry.client) : undefined;
  if (wantsSchemas && schemas === undefined)
    omissions.miss(
      `schemas, if the source has a registry: the user can read no topic ${SCHEMAS_TOPIC}, so name it with --schema-registry`,
    );
  if (schemas !== undefined)
    omissions.miss('associations, aliases and other settings of subjects without versions, if the registry has any');
  const deleted = await deletedTopics(client, folder, selection, topics, schemas !== undefined);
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

interface Asking extends Pick<ClonePlan, 'selection' | 'askedAt' | 'omissions'>, Pick<FolderServices, 'random'> {
  readonly purpose: Purpose;
}

/** The part of the plan that `--verify` needs to compare records. */
export async function planRecords(
  source: CloneSource,
  folder: CloneFolder,
  selection: Selection,
  { clock, random }: FolderServices,
): Promise<PlannedTopic[]> {
  await sameSource(source, folder, selection);
  return planTopics(source, folder, {
    selection,
    askedAt: clock.now(),
    omissions: new Omissions(),
    purpose: 'records',
    random,
  });
}

async function planTopics(
  { client, registry, onThrottled }: CloneSource,
  folder: CloneFolder,
  asking: Asking,
): Promise<PlannedTopic[]> {
  const { selection, omissions, purpose } = asking;
  const excludedTopics = [...selection.excludedTopics, ...(registry?.isFallback === false ? [SCHEMAS_TOPIC] : [])];
  const sources = await readTopics(client, { ...selection, excludedTopics }, omissions);
  const nameProblem = diskNameProblem(folder.fs, folder.path, sources);
  if (nameProblem !== undefined) throw new CloneError(`${nameProblem}: leave it out with --exclude-topic`);
  const earlier = new Map(folder.earlier?.topics.map((topic) => [topic.name, topic]));
  const startOf = await startsOf(client, sources, selection, purpose === 'copy' ? undefined : earlier);
  const ends =
    purpose === 'state' ? [] : sources.flatMap((topic) => resumable(topic, earlier.get(topic.name), startOf));
  const { brokers } = folder.nodes;
  const context = {
    ...asking,
    brokers: brokers.length,
    place: placement(brokers.map(({ nodeId }) => nodeId)),
    startOf,
    lasts: await lastBatches(client, ends, onThrottled),
    logsOf: purpose === 'copy' && folder.isFinished ? folder.logsOf.bind(folder) : undefined,
    isUntouched: folder.isUntouched,
  };
  return sources.map((topic) => planTopic(topic, earlier.get(topic.name), context));
}

interface TopicContext extends Asking {
  readonly brokers: number;
  readonly place: (replicationFactor: number) => number[];
  readonly startOf: (partition: SourcePartition) => number;
  readonly lasts: ReadonlyMap<string, LastBatch>;
  /** Only for a run on a complete folder, which must know what the logs lack before it opens them. */
  readonly logsOf: StoredLogs | undefined;
  readonly isUntouched: boolean;
}

function planTopic(topic: SourceTopic, before: TopicProgress | undefined, context: TopicContext): PlannedTopic {
  const { selection, askedAt, brokers, place, startOf, lasts, logsOf, isUntouched, purpose, random, omissions } =
    context;
  const { name, id: sourceId, replicationFactor } = topic;
  const wanted = replicationFactor === 1 ? DEFAULT_REPLICAS : replicationFactor;
  const replicas = Math.min(brokers, before?.partitions[0]?.replicas.length ?? wanted);
  if (replicas === 1 && brokers > 1)
    omissions.miss('a second replica, which `ottla topics replicate` adds after the start', name);
  if (replicas < replicationFactor) omissions.miss(`replicas beyond the first ${replicas} (--brokers)`, name);
  const hasMoreReplicas = replicationFactor === 1 && replicas > 1;
  const cloned = { name, replicas, hasMoreReplicas, brokers, keepsRecords: selection.keepsRecords };
  const configs = clonedConfigs(topic.configs, cloned, omissions);
  const mayBeCompacted = isCompacted(configs) || topic.configs === undefined;
  const deleteRetentionMs = deleteRetentionMsOf(topic.configs, configs);
  const isSameTopic = !isRecreated(topic, before);
  const partitions = topic.partitions.map((each): PlannedPartition => {
    const { copied, replicas: placed, ...range } = before?.partitions[each.partition] ?? { start: -1, end: -1 };
    const start = startOf(each);
    const last = lasts.get(partitionName(each));
    const logs = (placed && logsOf?.({ topic: name, partition: each.partition, replicas: placed })) ?? [];
    const resumed = copied && { ...each, start, copied, last, mayBeCompacted, isCopying: purpose === 'copy' };
    let recopied = resumed && (isSameTopic ? whyRecopied(resumed, askedAt - deleteRetentionMs) : RECREATED);
    let kept = recopied === undefined && last !== undefined ? copied : undefined;
    const keptEnd = kept?.end ?? start;
    if (kept !== undefined && !logs.every((log) => log.covers(start, keptEnd)))
      [recopied, kept] = ['the folder no longer has all copied records', undefined];
    const hasRange = range.start === start && range.end === each.lastStable && keptEnd === each.lastStable;
    const isUnchanged =
      isUntouched && isSameTopic && hasRange && kept === copied && logs.every((log) => log.start === start);
    if (each.highWatermark > each.lastStable)
      omissions.miss(
        'the records from an open transaction on',
        `${partitionName(each)} from offset ${each.lastStable}`,
      );
    // The turn passes also for a partition that has its replicas, so that new partitions are spread evenly.
    const next = place(replicas);
    return { ...each, replicas: placed ?? next, start, kept, recopied, isUnchanged };
  });
  const id = sourceId ?? before?.id ?? randomUuid(random);
  return { name, id, sourceId, configs, hasMoreReplicas, mayBeCompacted, deleteRetentionMs, partitions };
}

/** Resolves to the id of the source's cluster. */
async function sameSource(
  { client, registry }: CloneSource,
  folder: CloneFolder,
  selection: Selection,
): Promise<string> {
  const clusterId = (await client.metadata([])).clusterId ?? '';
  refuseOtherClone(folder, clusterId, selection, registry !== undefined);
  return clusterId;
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
  { earlier, path }: CloneFolder,
  { excludedTopics }: Selection,
  sources: readonly PlannedTopic[],
  replacesSchemas: boolean,
): Promise<string[]> {
  const names = new Set([...sources.map(({ name }) => name), ...(replacesSchemas ? [SCHEMAS_TOPIC] : [])]);
  const absent = (earlier?.topics ?? []).map(({ name }) => name).filter((name) => !names.has(name));
  const isGivenUp = matcher(excludedTopics);
  const existing = await stillExisting(
    client,
    absent.filter((name) => !isGivenUp(name)),
  );
  if (existing.length === 0) return absent;
  throw new CloneError(
    `${path} has topics that are no longer selected, or that the user may no longer read: ${shortened(existing).join(', ')}. Select them again, remove them with --exclude-topic, or choose another --data-dir`,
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
  return groups.flatMap(({ id, isShare, offsets: all }) => {
    const moves = new Set<string>();
    const offsets = all.flatMap((committed): CommittedOffset[] => {
      const partition = partitionOf(committed);
      if (partition === undefined) return [];
      const { start, logStart, lastStable } = partition;
      const offset = Math.min(lastStable, start > logStart ? Math.max(start, committed.offset) : committed.offset);
      if (offset === committed.offset || committed.offset < 0) return [committed];
      moves.add(
        offset < committed.offset
          ? 'offsets after the end of the copy; these groups are moved back'
          : 'records before the sample; these groups are moved forward',
      );
      return [{ ...committed, offset, leaderEpoch: -1 }];
    });
    for (const move of moves) omissions.miss(move, id);
    return offsets.length === 0 ? [] : { id, isShare, offsets };
  });
}
