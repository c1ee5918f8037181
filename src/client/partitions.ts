export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

export interface PartitionOffset extends TopicPartition {
  readonly offset: number;
}

/** Such as `orders-0`. Unique, so it also serves as a key. */
export const partitionName = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;

/** Compares by UTF-16 code units, as Java does. */
export const compareNames = (one: string, other: string): number => (one < other ? -1 : one > other ? 1 : 0);

export const comparePartitions = (one: TopicPartition, other: TopicPartition): number =>
  compareNames(one.topic, other.topic) || one.partition - other.partition;

/** Nests partitions in their topics, as requests list them. */
export function byTopic<T extends TopicPartition, R>(
  items: Iterable<T>,
  entryOf: (item: T) => R,
): { name: string; partitions: R[] }[] {
  return [...Map.groupBy(items, ({ topic }) => topic)].map(([name, all]) => ({ name, partitions: all.map(entryOf) }));
}

/** Returns a function that finds the item of a partition. */
export function byPartition<T extends TopicPartition>(items: readonly T[]): (wanted: TopicPartition) => T | undefined {
  const index = new Map<string, Map<number, T>>();
  for (const item of items)
    index.set(item.topic, (index.get(item.topic) ?? new Map<number, T>()).set(item.partition, item));
  return ({ topic, partition }) => index.get(topic)?.get(partition);
}

/** Flattens the topics of a response. */
export function partitionsIn<P extends { readonly partitionIndex: number }>(
  topics: readonly { readonly name: string; readonly partitions: readonly P[] }[],
): (P & TopicPartition)[] {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map((part) => Object.assign({}, part, { topic: name, partition: part.partitionIndex })),
  );
}
