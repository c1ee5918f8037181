/** The topics of OffsetCommit and TxnOffsetCommit, which have a name in older versions and an id in newer ones. */
import type { MetadataImage } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';

interface Partition {
  readonly partitionIndex: number;
}

interface Topic {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: readonly Partition[];
}

interface TopicAnswer {
  readonly name?: string | undefined;
  readonly topicId?: string | undefined;
  readonly partitions: readonly (Partition & { readonly errorCode: number })[];
}

/** Returns the partitions that exist, with name and id of their topic, and the errors of the others. */
export function resolveTopics<T extends Topic>(
  { topics }: MetadataImage,
  requested: readonly T[],
  byId: boolean,
): { readonly known: T[]; readonly unknown: TopicAnswer[] } {
  const known: T[] = [];
  const unknown: TopicAnswer[] = [];
  for (const topic of requested) {
    const found = byId ? topics.byId(topic.topicId) : topics.byName(topic.name);
    const exists = ({ partitionIndex }: Partition): boolean => found?.partitions[partitionIndex] !== undefined;
    const partitions = topic.partitions.filter(exists);
    if (found !== undefined && partitions.length > 0)
      known.push({ ...topic, name: found.name, topicId: found.id, partitions });
    if (partitions.length === topic.partitions.length) continue;
    const errorCode = byId && found === undefined ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    const missing = topic.partitions.filter((partition) => !exists(partition));
    unknown.push({ ...topic, partitions: missing.map(({ partitionIndex }) => ({ partitionIndex, errorCode })) });
  }
  return { known, unknown };
}

/** Merges the results of each topic's unknown and known partitions. */
export function mergeTopics(
  unknown: readonly TopicAnswer[],
  stored: readonly TopicAnswer[],
  byId: boolean,
): readonly TopicAnswer[] {
  if (unknown.length === 0) return stored;
  const byTopic = new Map<string | undefined, TopicAnswer & { partitions: TopicAnswer['partitions'][number][] }>();
  for (const answer of [...unknown, ...stored]) {
    const key = byId ? answer.topicId : answer.name;
    const before = byTopic.get(key);
    if (before === undefined) byTopic.set(key, { ...answer, partitions: [...answer.partitions] });
    else for (const partition of answer.partitions) before.partitions.push(partition);
  }
  return [...byTopic.values()];
}
