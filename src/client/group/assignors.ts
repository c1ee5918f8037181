import { compareNames, partitionName, type TopicPartition } from '../partitions.ts';

export interface Subscriber {
  readonly memberId: string;
  readonly topics: ReadonlySet<string>;
  /** The partitions that it still reads, by `partitionName`. */
  readonly owned: readonly string[];
}

/** The assignors of Java, librdkafka, franz-go and kafkajs, so that a group of any of them accepts this member. */
export const ASSIGNORS = ['range', 'roundrobin', 'cooperative-sticky', 'RoundRobinAssigner', 'sticky'] as const;

/**
 * Returns the partitions of each member: ranges of each topic for `range`, otherwise in turn.
 * @param counts the number of partitions of each topic
 */
export function assignPartitions(
  assignor: string,
  subscribers: readonly Subscriber[],
  counts: ReadonlyMap<string, number>,
): Map<string, TopicPartition[]> {
  const members = subscribers.toSorted((one, other) => compareNames(one.memberId, other.memberId));
  const assigned = new Map<string, TopicPartition[]>(members.map(({ memberId }) => [memberId, []]));
  const owners = new Map(members.flatMap(({ memberId, owned }) => owned.map((name) => [name, memberId])));
  let turn = 0;
  for (const [topic, count] of counts) {
    const candidates = members.filter(({ topics }) => topics.has(topic));
    for (let partition = 0; partition < count && candidates.length > 0; partition++) {
      const at = assignor === 'range' ? rangeOf(partition, count, candidates.length) : turn++ % candidates.length;
      const { memberId } = candidates[at] as Subscriber;
      // A cooperative owner first gives up the partition, and then starts another rebalance (KIP-429).
      const owner = assignor === 'cooperative-sticky' ? owners.get(partitionName({ topic, partition })) : undefined;
      if ((owner ?? memberId) === memberId) assigned.get(memberId)?.push({ topic, partition });
    }
  }
  return assigned;
}

/** The first ranges have one partition more than the others. */
function rangeOf(partition: number, partitions: number, members: number): number {
  const [size, longer] = [Math.floor(partitions / members), partitions % members];
  return partition < longer * (size + 1) ? Math.floor(partition / (size + 1)) : Math.floor((partition - longer) / size);
}
