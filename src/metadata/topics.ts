import { assert, ZERO_UUID } from '../base/index.ts';
import { directoryOf, LOST, MIGRATING } from './directories.ts';
import { ImmutableMap } from './immutable-map.ts';
import { collisionKey } from './topic-name.ts';
import type { PartitionChangeRecord, PartitionRecord, TopicRecord } from '../wire/messages/index.ts';

/** The leader of a partition that has none. */
export const NO_LEADER = -1;
/** In a PartitionChangeRecord: the leader does not change. */
export const NO_LEADER_CHANGE = -2;

/** The `leaderRecoveryState` after an unclean election (KIP-704). */
export const RECOVERING = 1;
/** The usual `leaderRecoveryState`. An Ottla broker reports it as soon as it leads. */
export const RECOVERED = 0;

/** A partition in the metadata. Replicas are broker ids, in the order of the metadata log. */
export interface Partition {
  readonly index: number;
  /** Broker id, or NO_LEADER. */
  readonly leader: number;
  /** 0 recovered, 1 recovering (after an unclean election). */
  readonly leaderRecoveryState: number;
  readonly leaderEpoch: number;
  /**
   * The last leader epoch whose leader was elected out of sync, or after a power loss or damage. A return after a kill does not
   * count. A snapshot of Apache Kafka resets it to 0.
   */
  readonly completeSinceEpoch: number;
  readonly partitionEpoch: number;
  readonly replicas: readonly number[];
  /** The log directory (uuid) of each replica, by position in `replicas`. */
  readonly directories: readonly string[];
  readonly isr: readonly number[];
  readonly removingReplicas: readonly number[];
  readonly addingReplicas: readonly number[];
  readonly eligibleLeaderReplicas: readonly number[];
  readonly lastKnownEligibleLeaderReplicas: readonly number[];
}

export interface Topic {
  readonly name: string;
  /** Uuid, 22 characters. */
  readonly id: string;
  /** By partition index, without gaps. */
  readonly partitions: readonly Partition[];
}

/** All topics of an image. */
export class Topics {
  static readonly EMPTY = new Topics(ImmutableMap.empty(), ImmutableMap.empty(), ImmutableMap.empty(), 0);

  readonly #byId: ImmutableMap<Topic>;
  readonly #idByName: ImmutableMap<string>;
  /** Topic names by their collision key. */
  readonly #colliding: ImmutableMap<readonly string[]>;
  readonly partitionCount: number;

  private constructor(
    byId: ImmutableMap<Topic>,
    idByName: ImmutableMap<string>,
    colliding: ImmutableMap<readonly string[]>,
    partitionCount: number,
  ) {
    this.#byId = byId;
    this.#idByName = idByName;
    this.#colliding = colliding;
    this.partitionCount = partitionCount;
  }

  get size(): number {
    return this.#byId.size;
  }

  byId(id: string): Topic | undefined {
    return this.#byId.get(id);
  }

  byName(name: string): Topic | undefined {
    const id = this.#idByName.get(name);
    return id === undefined ? undefined : this.#byId.get(id);
  }

  partition(name: string, index: number): Partition | undefined {
    return this.byName(name)?.partitions[index];
  }

  /** Every topic, in no particular order. */
  [Symbol.iterator](): IterableIterator<Topic> {
    return this.#byId.values();
  }

  /** The name of another topic that differs from this name only in '.' and '_'. Both would have the same metric names. */
  collidingWith(name: string): string | undefined {
    return this.#similarTo(name).find((other) => other.replaceAll('.', '_') === name.replaceAll('.', '_'));
  }

  /** The name of another topic that differs from this name only in case. */
  inOtherCase(name: string): string | undefined {
    const lower = name.toLowerCase();
    if (lower !== name && this.byName(lower) !== undefined) return lower;
    return this.#similarTo(name).find((other) => other.toLowerCase() === lower);
  }

  #similarTo(name: string): string[] {
    return (this.#colliding.get(collisionKey(name) ?? name) ?? []).filter((other) => other !== name);
  }

  with(changed: Iterable<Topic>, deleted: Iterable<Topic>): Topics {
    let { partitionCount } = this;
    const byId = this.#byId.draft();
    const idByName = this.#idByName.draft();
    const colliding = this.#colliding.draft();
    for (const topic of deleted) {
      byId.set(topic.id, undefined);
      partitionCount -= topic.partitions.length;
      if (idByName.get(topic.name) !== topic.id) continue;
      idByName.set(topic.name, undefined);
      const key = collisionKey(topic.name);
      const others = key === undefined ? [] : (colliding.get(key) ?? []).filter((name) => name !== topic.name);
      if (key !== undefined) colliding.set(key, others.length === 0 ? undefined : others);
    }
    for (const { id, name, partitions } of changed) {
      partitionCount += partitions.length - (byId.get(id)?.partitions.length ?? 0);
      byId.set(id, { id, name, partitions });
      if (idByName.get(name) === id) continue;
      const key = collisionKey(name);
      if (key !== undefined && idByName.get(name) === undefined)
        colliding.set(key, [...(colliding.get(key) ?? []), name]);
      idByName.set(name, id);
    }
    return new Topics(byId.toMap(), idByName.toMap(), colliding.toMap(), partitionCount);
  }
}

/** The change of a new or existing topic. */
export interface TopicChange {
  /** Undefined for a new topic. */
  readonly before: Topic | undefined;
  readonly after: Topic;
  /** The new and changed partitions in their new state. */
  readonly partitions: readonly Partition[];
}

interface Draft {
  readonly before: Topic | undefined;
  readonly name: string;
  readonly id: string;
  readonly partitions: Partition[];
  readonly touched: Set<number>;
}

/** Applies records about topics to the topics of an image. */
export class TopicsDelta {
  readonly #before: Topics;
  readonly #drafts = new Map<string, Draft>();
  readonly #deleted = new Map<string, Topic>();

  constructor(before: Topics) {
    this.#before = before;
  }

  get isEmpty(): boolean {
    return this.#drafts.size === 0 && this.#deleted.size === 0;
  }

  /** Deleted topics of the previous image. */
  get deleted(): readonly Topic[] {
    return [...this.#deleted.values()];
  }

  /** New topics, and topics with changed partitions. */
  get changed(): readonly TopicChange[] {
    return [...this.#drafts.values()].map(({ before, id, name, partitions, touched }) => ({
      before,
      after: { name, id, partitions },
      partitions: [...touched].map((index) => partitions[index] as Partition),
    }));
  }

  create({ name, topicId: id }: TopicRecord): void {
    this.createWhole({ name, id, partitions: [] });
  }

  /** Adds a topic with its partitions. */
  createWhole({ name, id, partitions }: Topic): void {
    assert(!this.#drafts.has(id) && this.#before.byId(id) === undefined, `topic id ${id} is given once`);
    this.#drafts.set(id, {
      before: undefined,
      name,
      id,
      partitions: [...partitions],
      touched: new Set(partitions.keys()),
    });
  }

  /** Returns the topic's name, or undefined if there is no such topic. */
  remove(topicId: string): string | undefined {
    const draft = this.#drafts.get(topicId);
    this.#drafts.delete(topicId);
    const before = this.#before.byId(topicId);
    if (before !== undefined) this.#deleted.set(topicId, before);
    return draft?.name ?? before?.name;
  }

  setPartition(record: PartitionRecord): void {
    const draft = this.#draft(record.topicId);
    draft.partitions[record.partitionId] = {
      index: record.partitionId,
      leader: record.leader,
      leaderRecoveryState: record.leaderRecoveryState,
      leaderEpoch: record.leaderEpoch,
      completeSinceEpoch: record.completeSinceEpoch,
      partitionEpoch: record.partitionEpoch,
      replicas: record.replicas,
      directories: directoriesFor(record.replicas, record.directories),
      isr: record.isr,
      removingReplicas: record.removingReplicas,
      addingReplicas: record.addingReplicas,
      eligibleLeaderReplicas: record.eligibleLeaderReplicas ?? [],
      lastKnownEligibleLeaderReplicas: record.lastKnownElr ?? [],
    };
    draft.touched.add(record.partitionId);
  }

  changePartition(record: PartitionChangeRecord): void {
    const draft = this.#draft(record.topicId);
    const before = draft.partitions[record.partitionId];
    assert(before !== undefined, `partition ${draft.name}-${record.partitionId} exists before it changes`);
    draft.partitions[record.partitionId] = changedPartition(before, record);
    draft.touched.add(record.partitionId);
  }

  /** Clears the eligible leader replicas (ELR) of one topic, or of all topics if the name is empty. */
  clearEligibleLeaderReplicas(topicName: string): void {
    for (const topic of topicName === '' ? [...this.#everyTopic()] : [this.#byName(topicName)]) {
      if (topic === undefined) continue;
      for (const partition of topic.partitions) {
        const { eligibleLeaderReplicas: elr, lastKnownEligibleLeaderReplicas: lastKnown } = partition;
        if (elr.length === 0 && lastKnown.length === 0) continue;
        const draft = this.#draft(topic.id);
        draft.partitions[partition.index] = {
          ...partition,
          partitionEpoch: partition.partitionEpoch + 1,
          eligibleLeaderReplicas: [],
          lastKnownEligibleLeaderReplicas: [],
        };
        draft.touched.add(partition.index);
      }
    }
  }

  apply(): Topics {
    for (const { name, partitions } of this.#drafts.values())
      for (let i = 0; i < partitions.length; i++) assert(partitions[i] !== undefined, `${name} has a partition ${i}`);
    return this.#before.with(this.#drafts.values(), this.#deleted.values());
  }

  *#everyTopic(): Iterable<{ readonly id: string; readonly partitions: readonly Partition[] }> {
    yield* this.#drafts.values();
    for (const topic of this.#before) if (!this.#drafts.has(topic.id) && !this.#deleted.has(topic.id)) yield topic;
  }

  #byName(name: string): { readonly id: string; readonly partitions: readonly Partition[] } | undefined {
    for (const draft of this.#drafts.values()) if (draft.name === name) return draft;
    const before = this.#before.byName(name);
    return before !== undefined && this.#deleted.has(before.id) ? undefined : before;
  }

  #draft(topicId: string): Draft {
    const existing = this.#drafts.get(topicId);
    if (existing !== undefined) return existing;
    const before = this.#before.byId(topicId);
    assert(before !== undefined && !this.#deleted.has(topicId), `topic ${topicId} of a partition record exists`);
    const draft: Draft = {
      before,
      name: before.name,
      id: topicId,
      partitions: [...before.partitions],
      touched: new Set(),
    };
    this.#drafts.set(topicId, draft);
    return draft;
  }
}

/**
 * Records from before KIP-858 have no directories. The zero id then stands for an unknown directory (MIGRATING in
 * Kafka's DirectoryId).
 */
function directoriesFor(replicas: readonly number[], directories: readonly string[]): readonly string[] {
  return directories.length === replicas.length ? directories : replicas.map(() => ZERO_UUID);
}

/** The replicas that a controller elects without an unclean election. */
export const electableIn = (partition: Partition): number[] => [
  ...partition.isr,
  ...partition.eligibleLeaderReplicas,
  ...partition.lastKnownEligibleLeaderReplicas,
];

/**
 * Whether the leader of the next epoch may lack records. After a power loss, an Ottla broker assigns its replica to the directory LOST
 * before the election. A broker whose directory is MIGRATING cannot show that.
 */
function mayBeIncomplete(before: Partition, { leader, leaderRecoveryState }: PartitionChangeRecord): boolean {
  if (leaderRecoveryState === RECOVERING && !electableIn(before).includes(leader)) return true;
  return (
    before.leader === NO_LEADER && electableIn(before).some((id) => [LOST, MIGRATING].includes(directoryOf(before, id)))
  );
}

/** The merge rules of Kafka's PartitionRegistration: a new leader raises the leader epoch, any change the partition epoch. */
export function changedPartition(before: Partition, record: PartitionChangeRecord): Partition {
  const newLeader = record.leader !== NO_LEADER_CHANGE;
  const replicas = record.replicas ?? before.replicas;
  const leaderRecoveryState =
    record.leaderRecoveryState === -1 ? before.leaderRecoveryState : record.leaderRecoveryState;
  return {
    index: before.index,
    leader: newLeader ? record.leader : before.leader,
    leaderRecoveryState,
    leaderEpoch: newLeader ? before.leaderEpoch + 1 : before.leaderEpoch,
    completeSinceEpoch: mayBeIncomplete(before, record) ? before.leaderEpoch + 1 : before.completeSinceEpoch,
    partitionEpoch: before.partitionEpoch + 1,
    replicas,
    directories: record.directories ?? directoriesFor(replicas, before.directories),
    isr: record.isr ?? before.isr,
    removingReplicas: record.removingReplicas ?? before.removingReplicas,
    addingReplicas: record.addingReplicas ?? before.addingReplicas,
    eligibleLeaderReplicas: record.eligibleLeaderReplicas ?? before.eligibleLeaderReplicas,
    lastKnownEligibleLeaderReplicas: record.lastKnownElr ?? before.lastKnownEligibleLeaderReplicas,
  };
}
