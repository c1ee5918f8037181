import { compareNames } from '../../client/index.ts';
import { Coverage, type Gap, type Span } from '../tiered/index.ts';
import {
  longestRetention,
  type ClusterSnapshot,
  type SavedGroup,
  type SavedPartition,
  type SavedTopic,
} from './cluster-snapshot.ts';
import { RestoreError } from './restore-error.ts';
import type { StoreContents, StoredPartition } from './store-contents.ts';
import { REWRITTEN_TOPICS } from './topic-names.ts';

export interface PlannedPartition {
  readonly start: number;
  /** The log continues at this offset. */
  readonly end: number;
  /** The highest known leader epoch. */
  readonly leaderEpoch: number;
  readonly stored: StoredPartition | undefined;
  /** Offsets that the partition had, and the store lacks. */
  readonly missing: readonly Gap[];
  /** The records that the new cluster serves. */
  readonly spans: readonly Span[];
}

export interface PlannedTopic extends Omit<SavedTopic, 'partitions'> {
  readonly partitions: readonly PlannedPartition[];
  /** Whether the snapshot lacks the topic, so that its configs and the number of its partitions are guessed. */
  readonly isGuessed: boolean;
  /** Names of configs that the topic gets because it had them from its brokers, or because they are unknown. */
  readonly pinned: readonly string[];
}

export interface PlannedGroup extends SavedGroup {
  /** The number of offsets that were beyond the restored end of their log. */
  readonly lowered: number;
}

export interface RestorePlan {
  readonly contents: StoreContents;
  readonly snapshot: ClusterSnapshot | undefined;
  /** Why the tiered topics keep all records; undefined if they have the retention of the old cluster. */
  readonly keepsAll: 'asked' | 'outdated' | undefined;
  /** Without the topics of the broker and of the schema registry. */
  readonly topics: readonly PlannedTopic[];
  readonly groups: readonly PlannedGroup[];
  /** Topics with objects that are not restored, because the topic or its remote data was deleted. */
  readonly leftOut: readonly { readonly name: string; readonly id: string }[];
}

const TIERED = 'remote.storage.enable';
const NEW_PARTITION: SavedPartition = { leaderEpoch: 0, start: 0, end: 0 };

export const isTiered = ({ configs }: Pick<SavedTopic, 'configs'>): boolean =>
  configs[TIERED]?.trim().toLowerCase() === 'true';

/**
 * Decides what a new cluster gets. Throws RestoreError if there is nothing.
 * @param keepsRecords whether tiered topics get no limit of retention
 */
export function planRestore(contents: StoreContents, keepsRecords = false): RestorePlan {
  const snapshot = typeof contents.snapshot === 'object' ? contents.snapshot : undefined;
  if (snapshot === undefined && contents.partitions.length === 0) {
    const why =
      contents.damage[0] ?? (contents.snapshot === 'damaged' ? 'its snapshot is damaged' : 'check the prefix');
    throw new RestoreError(`${contents.name} has nothing to restore: ${why}`);
  }
  const stored = Map.groupBy(contents.partitions, ({ topicId }) => topicId);
  const saved = new Map(snapshot?.topics.map((topic) => [topic.id, topic]));
  const byName = new Map(snapshot?.topics.map((topic) => [topic.name, planTopic(topic, [], snapshot)]));
  // Of several topics with one name, the one with the last upload counts.
  for (const [id, partitions] of [...stored].sort(([, a], [, b]) => lastUploadOf(a) - lastUploadOf(b))) {
    const topic = saved.get(id);
    const isNewer = snapshot === undefined || lastUploadOf(partitions) >= snapshot.takenAt;
    const name = partitions[0]?.topic ?? '';
    if (topic === undefined) {
      if (isNewer) byName.set(name, { ...planTopic(guessedTopic(name, id), partitions, undefined), isGuessed: true });
    } else if (byName.get(topic.name)?.id === id && (isTiered(topic) || isNewer))
      byName.set(topic.name, planTopic(withTiering(topic), partitions, snapshot));
  }
  // The retention may have been raised after an earlier snapshot.
  const keepsAll = keepsRecords ? 'asked' : contents.earlier && 'outdated';
  const topics = [...byName.values()]
    .filter(({ name }) => !REWRITTEN_TOPICS.has(name))
    .map((topic) => (keepsAll !== undefined && isTiered(topic) ? withoutLimits(topic) : topic))
    .sort((one, other) => compareNames(one.name, other.name));
  const restored = new Set(topics.filter(isTiered).map(({ id }) => id));
  return {
    contents,
    snapshot,
    keepsAll,
    topics,
    groups: planGroups(snapshot?.groups ?? [], topics),
    leftOut: [...stored].flatMap(([id, [first]]) => (restored.has(id) ? [] : [{ name: first?.topic ?? '', id }])),
  };
}

const withoutLimits = (topic: PlannedTopic): PlannedTopic => ({
  ...topic,
  configs: { ...topic.configs, ...longestRetention([]) },
  pinned: [],
});

function lastUploadOf(partitions: readonly StoredPartition[]): number {
  return partitions
    .flatMap(({ segments }) => segments)
    .reduce((last, each) => Math.max(last, each.eventTimestampMs), -1);
}

/** Its retention is unknown, so it keeps everything. */
const guessedTopic = (name: string, id: string): SavedTopic => ({
  name,
  id,
  replicationFactor: 3,
  configs: { [TIERED]: 'true', 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' },
  partitions: [],
});

/** For a topic that got tiered storage after the snapshot. Its retention may have been raised together with that. */
const withTiering = (topic: SavedTopic): SavedTopic =>
  isTiered(topic) ? topic : { ...topic, configs: { ...topic.configs, ...guessedTopic(topic.name, topic.id).configs } };

function planTopic(
  topic: SavedTopic,
  stored: readonly StoredPartition[],
  snapshot: ClusterSnapshot | undefined,
): PlannedTopic {
  const byIndex = new Map(stored.map((each) => [each.partition, each]));
  const count = stored.reduce((most, { partition }) => Math.max(most, partition + 1), topic.partitions.length);
  // Otherwise the defaults of the new brokers would decide which of the restored records are deleted.
  const inherited = longestRetention(Object.values(snapshot?.brokerRetention ?? {}));
  const pinned = Object.entries(isTiered(topic) ? inherited : {}).filter(([name]) => !(name in topic.configs));
  return {
    ...topic,
    configs: { ...topic.configs, ...Object.fromEntries(pinned) },
    partitions: Array.from({ length: count }, (_, index) => planPartition(topic.partitions[index], byIndex.get(index))),
    isGuessed: false,
    pinned: pinned.map(([name]) => name),
  };
}

function planPartition(saved: SavedPartition | undefined, stored: StoredPartition | undefined): PlannedPartition {
  const known = saved ?? { ...NEW_PARTITION, start: stored?.segments[0]?.startOffset ?? 0 };
  const start = Math.max(known.start, stored?.segments[0]?.startOffset ?? 0);
  const end = Math.max(start, stored?.end ?? 0);
  const coverage = new Coverage(stored?.segments ?? [], stored?.epochs ?? [], known.start);
  const missing = coverage.gapsBefore(end);
  const spans = coverage.spans
    .filter(({ from }) => from < end)
    .map((span) => ({ ...span, to: Math.min(span.to, end) }));
  if (end < known.end) missing.push([end, known.end]);
  return {
    start,
    end,
    leaderEpoch: Math.max(known.leaderEpoch, stored?.epochs.at(-1)?.epoch ?? 0),
    stored,
    missing,
    spans,
  };
}

/** An offset beyond the end would make its consumer skip new records. */
function planGroups(groups: readonly SavedGroup[], topics: readonly PlannedTopic[]): PlannedGroup[] {
  const byName = new Map(
    topics.filter(({ isGuessed }) => !isGuessed).map(({ name, partitions }) => [name, partitions]),
  );
  return groups.flatMap(({ id, offsets: saved }) => {
    let lowered = 0;
    const offsets = saved.flatMap((each) => {
      const partition = byName.get(each.topic)?.[each.partition];
      if (partition === undefined) return [];
      if (each.offset <= partition.end) return [partition.start < partition.end ? each : { ...each, leaderEpoch: -1 }];
      lowered++;
      return [{ ...each, offset: partition.end, leaderEpoch: -1 }];
    });
    return offsets.length === 0 ? [] : [{ id, offsets, lowered }];
  });
}
