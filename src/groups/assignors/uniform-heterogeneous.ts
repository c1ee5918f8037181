/**
 * The uniform assignor for members with different subscriptions (UniformHeterogeneousAssignmentBuilder). Unassigned
 * partitions go to the members with the fewest partitions. Then, topic by topic, partitions move from the most loaded
 * to the least loaded members until the balance no longer improves. All other partitions keep their owner.
 */
import type { Work } from '../../base/index.ts';
import { compareUuids } from '../consumer/uuid-order.ts';
import { addPartition, type TopicPartitions } from '../partitions.ts';
import type { Assignment, AssignorInput } from './assignor.ts';

/** More rounds over all topics hardly improve the balance. */
const MAX_ROUNDS = 16;
const NO_MEMBER = -1;

interface Topic {
  readonly id: string;
  /** Indexes of the members that subscribe to the topic. */
  readonly subscribers: number[];
  /** The owner's member index, by partition. */
  readonly owners: number[];
}

export function* uniformHeterogeneous({ members, partitionCount }: AssignorInput): Work<Assignment> {
  const topics = new Map<string, Topic>();
  for (const [index, { topicIds }] of members.entries()) {
    for (const id of topicIds) {
      const topic = topics.get(id) ?? newTopic(id, partitionCount(id));
      topics.set(id, topic);
      topic.subscribers.push(index);
    }
    yield;
  }
  const loads = members.map(() => 0);
  for (const [index, { topicIds, assignment }] of members.entries()) {
    const subscribed = new Set(topicIds);
    for (const [topicId, partitions] of assignment) {
      const topic = subscribed.has(topicId) ? topics.get(topicId) : undefined;
      if (topic === undefined) continue;
      for (const partition of partitions) assignTo(topic, partition, index, loads);
    }
    yield;
  }

  const ordered = [...topics.values()].sort(byPartitionsPerSubscriber);
  for (const topic of ordered) {
    assignUnowned(topic, loads);
    yield;
  }
  yield* balance(
    ordered.filter(({ subscribers }) => subscribers.length > 1),
    loads,
  );

  const assigned = members.map((): TopicPartitions => new Map());
  for (const { id, owners } of ordered) {
    owners.forEach((owner, partition) => {
      const partitions = assigned[owner];
      if (partitions !== undefined) addPartition(partitions, id, partition);
    });
    yield;
  }
  return new Map(members.map(({ memberId }, index) => [memberId, assigned[index] ?? new Map<string, Set<number>>()]));
}

function newTopic(id: string, partitionCount: number): Topic {
  return { id, subscribers: [], owners: Array.from({ length: partitionCount }, () => NO_MEMBER) };
}

/** Topics with many partitions per subscriber leave the least choice, so they are assigned first. */
function byPartitionsPerSubscriber(a: Topic, b: Topic): number {
  const perSubscriber = ({ owners, subscribers }: Topic): number => owners.length / subscribers.length;
  return perSubscriber(b) - perSubscriber(a) || a.subscribers.length - b.subscribers.length || compareUuids(a.id, b.id);
}

function assignTo(topic: Topic, partition: number, to: number, loads: number[]): void {
  const from = topic.owners[partition] ?? NO_MEMBER;
  if (from !== NO_MEMBER) loads[from] = (loads[from] ?? 0) - 1;
  topic.owners[partition] = to;
  loads[to] = (loads[to] ?? 0) + 1;
}

function assignUnowned(topic: Topic, loads: number[]): void {
  if (!topic.owners.includes(NO_MEMBER)) return;
  const byLoad = new MembersByLoad(topic.subscribers, loads);
  topic.owners.forEach((owner, partition) => {
    if (owner === NO_MEMBER) assignTo(topic, partition, byLoad.nextLightest(), loads);
  });
}

/** Repeats over all topics until a full round changes nothing, or MAX_ROUNDS is reached. */
function* balance(topics: readonly Topic[], loads: number[]): Work {
  let lastChanged = -1;
  for (let round = 0; round < MAX_ROUNDS; round++) {
    for (const [index, topic] of topics.entries()) {
      if (index === lastChanged) return;
      if (balanceTopic(topic, loads) || lastChanged === -1) lastChanged = index;
      yield;
    }
  }
}

/** Moves this topic's partitions from the most loaded to the least loaded subscribers. Returns whether any moved. */
function balanceTopic(topic: Topic, loads: number[]): boolean {
  const byLoad = new MembersByLoad(topic.subscribers, loads);
  if (byLoad.difference <= 1) return false;
  const movable = new Map<number, number[]>();
  topic.owners.forEach((owner, partition) => {
    const partitions = movable.get(owner);
    if (partitions === undefined) movable.set(owner, [partition]);
    else partitions.push(partition);
  });
  let hasMoved = false;
  while (!byLoad.isEven) {
    const heaviest = heaviestMovable(byLoad, movable);
    if (heaviest === undefined) break;
    const partition = movable.get(heaviest)?.pop();
    const lightest = byLoad.nextLightest();
    // After the search for both members, their loads may differ by at most one.
    if (byLoad.isEven || partition === undefined) break;
    assignTo(topic, partition, lightest, loads);
    hasMoved = true;
  }
  return hasMoved;
}

/** The most loaded member that still has a partition of the topic; excludes members without one. */
function heaviestMovable(byLoad: MembersByLoad, movable: ReadonlyMap<number, readonly number[]>): number | undefined {
  for (;;) {
    const heaviest = byLoad.nextHeaviest();
    if (heaviest === undefined || (movable.get(heaviest)?.length ?? 0) > 0) return heaviest;
    byLoad.excludeHeaviest();
  }
}

/**
 * Iterates over members by load from both ends. The least loaded members are filled to a rising level, the most loaded
 * ones are reduced to a sinking level. The caller must add a partition to, or remove one from, each returned member.
 */
class MembersByLoad {
  readonly #members: number[];
  readonly #loads: readonly number[];
  /** Members before `#lightEnd` have this load, or reach it within the current pass. */
  #lightLevel: number;
  #lightEnd = 0;
  #nextLight = 0;
  /** The load of members from `#heavyStart` to `#heavyEnd`; members after `#heavyEnd` are excluded. */
  #heavyLevel: number;
  #heavyStart: number;
  #heavyEnd: number;
  #nextHeavy: number;

  constructor(members: readonly number[], loads: readonly number[]) {
    this.#loads = loads;
    this.#members = [...members].sort((a, b) => (loads[a] ?? 0) - (loads[b] ?? 0) || a - b);
    this.#lightLevel = this.#load(0) - 1;
    this.#heavyLevel = this.#load(this.#members.length - 1) + 1;
    this.#heavyStart = this.#heavyEnd = this.#members.length;
    this.#nextHeavy = this.#members.length - 1;
  }

  get difference(): number {
    return this.#load(this.#members.length - 1) - this.#load(0);
  }

  get isEven(): boolean {
    return this.#heavyLevel - this.#lightLevel <= 1;
  }

  nextLightest(): number {
    if (this.#nextLight >= this.#lightEnd) {
      this.#lightLevel++;
      while (this.#lightEnd < this.#members.length && this.#load(this.#lightEnd) === this.#lightLevel) this.#lightEnd++;
      this.#nextLight = 0;
    }
    return this.#members[this.#nextLight++] ?? NO_MEMBER;
  }

  /** Undefined when all members are excluded. */
  nextHeaviest(): number | undefined {
    if (this.#nextHeavy < this.#heavyStart) {
      const isEmpty = this.#heavyEnd <= this.#heavyStart && this.#heavyStart > 0;
      this.#heavyLevel = isEmpty ? this.#load(this.#heavyStart - 1) : this.#heavyLevel - 1;
      while (this.#heavyStart > 0 && this.#load(this.#heavyStart - 1) === this.#heavyLevel) this.#heavyStart--;
      this.#nextHeavy = this.#heavyEnd - 1;
    }
    return this.#nextHeavy < 0 ? undefined : this.#members[this.#nextHeavy--];
  }

  /** Excludes the member that `nextHeaviest` returned last: it has no partition of the topic. */
  excludeHeaviest(): void {
    const at = this.#nextHeavy + 1;
    const last = this.#heavyEnd - 1;
    const members = this.#members;
    [members[at], members[last]] = [members[last] ?? NO_MEMBER, members[at] ?? NO_MEMBER];
    this.#heavyEnd--;
  }

  #load(at: number): number {
    return this.#loads[this.#members[at] ?? NO_MEMBER] ?? 0;
  }
}
