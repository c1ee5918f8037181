/** Identifies a share partition: a partition as one share group reads it. */
export interface ShareKey {
  readonly groupId: string;
  readonly topicId: string;
  readonly partition: number;
}

/** The key of FindCoordinator, whose hash selects the partition of `__share_group_state` (SharePartitionKey). */
export const keyText = ({ groupId, topicId, partition }: ShareKey): string => `${groupId}:${topicId}:${partition}`;

/** Identifies a partition within a group or a session. */
export const partitionText = (topicId: string, partition: number): string => `${topicId}:${partition}`;

/** Joins the entries of a request that name the same topic. */
export function joinTopics<Topic extends { readonly partitions: readonly unknown[] }>(
  topics: readonly Topic[],
  idOf: (topic: Topic) => string,
): Topic[] {
  const joined = new Map<string, Topic & { readonly partitions: unknown[] }>();
  for (const topic of topics) {
    const known = joined.get(idOf(topic));
    if (known === undefined) joined.set(idOf(topic), { ...topic, partitions: [...topic.partitions] });
    else for (const partition of topic.partitions) known.partitions.push(partition);
  }
  return [...joined.values()];
}

/** Groups the entries of partitions by topic, as the messages list them. */
export function byTopicId<T>(
  entries: Iterable<readonly [topicId: string, partition: T]>,
): { topicId: string; partitions: T[] }[] {
  const topics = new Map<string, { topicId: string; partitions: T[] }>();
  for (const [topicId, partition] of entries) {
    const topic = topics.get(topicId);
    if (topic === undefined) topics.set(topicId, { topicId, partitions: [partition] });
    else topic.partitions.push(partition);
  }
  return [...topics.values()];
}
