/** The assignor of share groups, with the goals of Kafka's SimpleAssignor. */
import type { Work } from '../../base/index.ts';
import { addPartition, type TopicPartitions } from '../partitions.ts';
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
export function* assignShared(
  members: readonly Subscriber[],
  partitions: Assignment,
): Work<Map<string, TopicPartitions>> {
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
    yield;
  }
  const only = (topicIds: readonly string[]): Assignment =>
    new Map(topicIds.map((topicId) => [topicId, partitions.get(topicId) ?? new Set()]));
  const isHomogeneous = [...subscribers.values()].every(({ length }) => length === members.length);
  if (isHomogeneous) yield* balance(members, only([...subscribers.keys()]), result);
  else for (const [topicId, ofTopic] of subscribers) yield* balance(ofTopic, only([topicId]), result);
  return result;
}

interface Slot {
  readonly topicId: string;
  readonly partition: number;
  /** The number of members that it still needs. */
  free: number;
}

interface Taker {
  readonly previous: readonly Slot[];
  readonly assignment: TopicPartitions;
  /** The number of partitions that it still needs. */
  free: number;
}

type Slots = ReadonlyMap<string, ReadonlyMap<number, Slot>>;

function* balance(members: readonly Subscriber[], topics: Assignment, result: Map<string, TopicPartitions>): Work {
  const count = [...topics.values()].reduce((sum, { size }) => sum + size, 0);
  if (count === 0) return;
  const sharing = Math.ceil(members.length / count);
  const slots = new Map<string, Map<number, Slot>>();
  for (const [topicId, partitions] of topics)
    slots.set(topicId, new Map([...partitions].map((partition) => [partition, { topicId, partition, free: sharing }])));
  yield;
  const places = sharing * count;
  const takers = members.map(({ memberId, previous }): Taker => ({
    previous: slotsIn(previous, slots),
    assignment: result.get(memberId) as TopicPartitions,
    free: Math.floor(places / members.length),
  }));
  // The members that had the most get the larger quotas.
  takers.sort((one, other) => other.previous.length - one.previous.length);
  for (const taker of takers.slice(0, places % members.length)) taker.free++;
  for (const taker of takers) for (const slot of taker.previous) give(taker, slot);
  yield;
  const queue = takers.filter(({ free }) => free > 0);
  let next = 0;
  for (const ofTopic of slots.values())
    for (const slot of ofTopic.values())
      for (const end = queue.length; slot.free > 0 && next < end;) {
        const taker = queue[next++] as Taker;
        give(taker, slot);
        // It goes to the end of the queue, so that the partitions of a topic are spread over the members.
        if (taker.free > 0) queue.push(taker);
      }
}

/** Goes through the shorter list of topics: with different subscriptions, there is a call for each topic and member. */
function slotsIn(assignment: Assignment, slots: Slots): Slot[] {
  const found: Slot[] = [];
  for (const topicId of (slots.size < assignment.size ? slots : assignment).keys())
    for (const partition of assignment.get(topicId) ?? []) {
      const slot = slots.get(topicId)?.get(partition);
      if (slot !== undefined) found.push(slot);
    }
  return found;
}

function give(taker: Taker, slot: Slot): void {
  const { topicId, partition } = slot;
  if (taker.free === 0 || slot.free === 0 || taker.assignment.get(topicId)?.has(partition) === true) return;
  addPartition(taker.assignment, topicId, partition);
  taker.free--;
  slot.free--;
}
