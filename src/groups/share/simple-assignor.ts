/** The assignor of share groups, with the goals of Kafka's SimpleAssignor. */
import type { TopicPartitions } from '../partitions.ts';
import type { Assignment } from './share-group.ts';

export interface Subscriber {
  readonly memberId: string;
  readonly topicIds: readonly string[];
  readonly previous: Assignment;
}

/**
 * Every partition gets a member and every member a partition; with more members than partitions, all partitions are shared by
 * the same number of members. Within this balance, members keep their partitions. If the subscriptions differ, each topic is
 * balanced by itself.
 */
export function assignShared(members: readonly Subscriber[], partitions: Assignment): Map<string, TopicPartitions> {
  const result = new Map(
    members.map(({ memberId }): [string, TopicPartitions] => [memberId, new Map<string, Set<number>>()]),
  );
  const subscribers = new Map<string, Subscriber[]>();
  for (const member of members) {
    for (const topicId of member.topicIds) {
      const known = subscribers.get(topicId);
      if (known === undefined) subscribers.set(topicId, [member]);
      else known.push(member);
    }
  }
  const only = (topicIds: readonly string[]): Assignment =>
    new Map(topicIds.map((topicId) => [topicId, partitions.get(topicId) ?? new Set()]));
  const isHomogeneous = [...subscribers.values()].every(({ length }) => length === members.length);
  if (isHomogeneous) balance(members, only([...subscribers.keys()]), result);
  else for (const [topicId, ofTopic] of subscribers) balance(ofTopic, only([topicId]), result);
  return result;
}

interface Slot {
  readonly topicId: string;
  readonly partition: number;
  /** The number of members that it still needs. */
  free: number;
}

function balance(members: readonly Subscriber[], topics: Assignment, result: Map<string, TopicPartitions>): void {
  const count = [...topics.values()].reduce((sum, { size }) => sum + size, 0);
  if (count === 0) return;
  const sharing = Math.ceil(members.length / count);
  const slots = new Map<string, Map<number, Slot>>();
  for (const [topicId, partitions] of topics)
    slots.set(topicId, new Map([...partitions].map((partition) => [partition, { topicId, partition, free: sharing }])));
  const kept = (member: Subscriber): Slot[] =>
    [...member.previous].flatMap(([topicId, ids]) => [...ids].flatMap((id) => slots.get(topicId)?.get(id) ?? []));
  // The members that had the most get the larger quotas.
  const places = sharing * count;
  const takers = members
    .map((member) => ({ previous: kept(member), assignment: result.get(member.memberId) as TopicPartitions }))
    .sort((one, other) => other.previous.length - one.previous.length)
    .map((taker, i) => ({ ...taker, free: Math.floor(places / members.length) + Number(i < places % members.length) }));
  const give = (taker: (typeof takers)[number], slot: Slot): void => {
    const { assignment } = taker;
    if (taker.free === 0 || slot.free === 0 || assignment.get(slot.topicId)?.has(slot.partition) === true) return;
    assignment.set(slot.topicId, (assignment.get(slot.topicId) ?? new Set<number>()).add(slot.partition));
    taker.free--;
    slot.free--;
  };
  for (const taker of takers) for (const slot of taker.previous) give(taker, slot);
  const open = new Set(takers.filter(({ free }) => free > 0));
  for (const slot of [...slots.values()].flatMap((ofTopic) => [...ofTopic.values()])) {
    const served = [];
    for (const taker of open) {
      if (slot.free === 0) break;
      give(taker, slot);
      served.push(taker);
    }
    // They go to the end of the queue, so that the partitions of a topic are spread over the members.
    for (const taker of served) if (open.delete(taker) && taker.free > 0) open.add(taker);
  }
}
