import { assignmentIn, removedMembers, subscriptionIn, type GroupEvent } from '../../groups/index.ts';
import type { Member, ToldOffsets } from '../../admin/index.ts';
import type { Input } from '../../wire/index.ts';
import type {
  ConsumerGroupHeartbeat,
  ConsumerGroupHeartbeatRequest,
  JoinGroupRequest,
  JoinGroupResponse,
  OffsetFetch,
  OffsetFetchRequest,
  SyncGroupRequest,
  SyncGroupResponse,
} from '../../wire/messages/index.ts';
import type { MemoryBudget, RecentMap } from './memory-budget.ts';
import { topicOf, type Owned, type WatchedBroker } from './watched-broker.ts';

const NAME_BYTES = 40;
const OFFSET_BYTES = 30;

const keyOf = (group: string, member: string): string => JSON.stringify([group, member]);

/** The groups of each client, and the offsets at which they let it begin. */
export class Memberships {
  readonly #broker: () => WatchedBroker;
  /** By group and member id. The last one of each client that has left is kept by group and client. */
  readonly #members: RecentMap<Owned<Member>>;
  readonly #told: RecentMap<Owned<ToldOffsets>>;

  constructor(budget: MemoryBudget, broker: () => WatchedBroker) {
    this.#broker = broker;
    this.#members = budget.map(({ fact: { group, topics } }) => ({
      group,
      bytes: topics.reduce((sum, { length }) => sum + NAME_BYTES + 2 * length, 0),
    }));
    this.#told = budget.map(({ fact }) => ({ ...fact, bytes: OFFSET_BYTES * Object.keys(fact.offsets).length }));
  }

  /** For a response without errors. The name of the API says which messages these are. */
  replied(client: string, api: string, request: never, reply: never): void {
    if (api === 'JoinGroup') this.#joined(client, request, reply);
    else if (api === 'SyncGroup') this.#synced(request, reply);
    else if (api === 'OffsetFetch') this.#toldOffsets(client, request, reply);
    else if (api === 'ConsumerGroupHeartbeat' || api === 'ShareGroupHeartbeat') this.#heartbeat(client, request, reply);
  }

  #joined(
    client: string,
    { groupId, protocolType, protocols: [protocol] }: JoinGroupRequest,
    { memberId }: JoinGroupResponse,
  ): void {
    const subscription = protocolType === 'consumer' && protocol ? subscriptionIn(protocol.metadata) : undefined;
    this.#add(client, groupId, memberId, subscription?.topics ?? []);
  }

  #synced({ groupId, memberId }: SyncGroupRequest, { assignment }: SyncGroupResponse): void {
    this.#assigned(groupId, memberId, assignmentIn(assignment)?.assignedPartitions ?? []);
  }

  /** For the heartbeats of consumer groups and share groups. */
  #heartbeat(
    client: string,
    { groupId, memberId: sentId, memberEpoch, subscribedTopicNames: topics }: ConsumerGroupHeartbeatRequest,
    { memberId: givenId, assignment }: Input<typeof ConsumerGroupHeartbeat.response>,
  ): void {
    const memberId = givenId || sentId;
    if (topics !== null && memberEpoch >= 0) this.#add(client, groupId, memberId, topics);
    if (assignment) this.#assigned(groupId, memberId, assignment.topicPartitions ?? []);
  }

  #toldOffsets(client: string, request: OffsetFetchRequest, reply: Input<typeof OffsetFetch.response>): void {
    // Only tools ask for all topics.
    if ([request, ...request.groups].some(({ topics }) => topics === null)) return;
    // A request before version 8 has one group.
    for (const { groupId: group = request.groupId, topics = [] } of reply.groups ?? [{ topics: reply.topics }])
      for (const named of topics) {
        const topic = topicOf(this.#broker(), named)?.name;
        if (topic === undefined) continue;
        const key = client + keyOf(group, topic);
        const offsets = { ...this.#told.get(key)?.fact.offsets };
        for (const { partitionIndex = 0, committedOffset = -1 } of named.partitions ?? [])
          offsets[partitionIndex] = committedOffset;
        this.#told.set(key, { client, fact: { group, topic, offsets } });
      }
  }

  changed({ groupId, reason }: GroupEvent): void {
    for (const memberId of removedMembers(reason)) {
      const member = this.#members.get(keyOf(groupId, memberId));
      if (member === undefined) continue;
      this.#members.delete(keyOf(groupId, memberId));
      const key = keyOf(groupId, member.client);
      if (this.#members.get(key)?.fact.surplus === undefined)
        this.#members.set(key, { ...member, fact: { ...member.fact, hasLeft: true } });
    }
  }

  listMembers(): Owned<Member>[] {
    return this.#members.values();
  }

  listOffsets(): Owned<ToldOffsets>[] {
    return this.#told.values();
  }

  #add(client: string, group: string, memberId: string, topics: readonly string[]): void {
    this.#members.delete(keyOf(group, client));
    this.#members.set(keyOf(group, memberId), { client, fact: { group, topics, hasLeft: false } });
  }

  #assigned(group: string, memberId: string, topics: readonly { readonly partitions?: readonly number[] }[]): void {
    const member = this.#members.get(keyOf(group, memberId));
    if (member === undefined) return;
    const isIdle = topics.every(({ partitions = [] }) => partitions.length === 0);
    const surplus = isIdle ? this.#surplusOf(member.fact) : undefined;
    this.#members.set(keyOf(group, memberId), { ...member, fact: { ...member.fact, surplus } });
  }

  /** With enough partitions, an empty assignment is a step of a rebalance. */
  #surplusOf({ group, topics }: Member): Member['surplus'] {
    const [largest] = topics
      .flatMap((name) => topicOf(this.#broker(), { name }) ?? [])
      .sort((one, other) => other.partitions.length - one.partitions.length);
    if (largest === undefined) return undefined;
    const { length: members } = this.#members.values().filter(({ fact }) => fact.group === group && !fact.hasLeft);
    const { length: partitions } = largest.partitions;
    return members > partitions ? { members, topic: largest.name, partitions } : undefined;
  }
}
