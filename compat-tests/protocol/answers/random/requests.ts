import type { SeededRandom } from '../../../../src/base/index.ts';
import { encodeVersioned } from '../../../../src/wire/index.ts';
import { ConsumerProtocolAssignment, ConsumerProtocolSubscription } from '../../../../src/wire/messages/index.ts';
import type { Fields } from '../fit.ts';
import type { Request } from './both.ts';
import { OWN_IDS, type Clients, type Membership } from './clients.ts';

export interface Topic {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: number;
}

/** Which members a group has: of the classic protocol, of KIP-848, or of both. */
export type Protocols = 'classic' | 'consumer' | 'both';

/** No member may expire during the test, because both brokers do not run at the same speed. */
const TIMEOUT_MS = 600_000;

/** Generates requests for one group. Most are as clients send them, some have wrong or outdated values. */
export class Requests {
  readonly #random: SeededRandom;
  readonly #groupId: string;
  readonly #topics: readonly [Topic, Topic];
  readonly #protocols: Protocols;
  readonly #clients: Clients;
  readonly #instanceIds: readonly (string | null)[];
  #sent = 0;

  constructor(
    random: SeededRandom,
    groupId: string,
    topics: readonly [Topic, Topic],
    protocols: Protocols,
    clients: Clients,
  ) {
    this.#random = random;
    this.#groupId = groupId;
    this.#topics = topics;
    this.#protocols = protocols;
    this.#clients = clients;
    this.#instanceIds = random.pick([[null], [null, null, 'one', 'two']]);
  }

  next(): Request {
    const classic = [this.#join, this.#join, this.#join, this.#sync, this.#sync, this.#heartbeat, this.#leave];
    const consumer = [this.#consumerHeartbeat, this.#consumerHeartbeat, this.#consumerHeartbeat, this.#consumerJoin];
    const offsets = [this.#commit, this.#fetch, this.#delete];
    const all = [...classic, ...(this.#protocols === 'classic' ? [] : consumer), ...offsets];
    return this.#random.pick(all).call(this);
  }

  #join(): Request {
    const owned = this.#random.pick([[], [0], [0, 1]]);
    const topics = this.#subscribed();
    const metadata = encodeVersioned(ConsumerProtocolSubscription, 1, {
      topics,
      userData: null,
      ownedPartitions: owned.length === 0 ? [] : [{ topic: this.#topics[0].name, partitions: owned }],
    });
    const names = this.#random.pick([['range'], ['range'], ['range', 'sticky'], ['sticky', 'range'], ['x']]);
    const known = this.#random.chance(30) ? this.#recent(this.#clients.ids) : this.#member().memberId;
    const memberId = known === '' && !this.#mayGenerateId() ? OWN_IDS[0] : known;
    // Apache Kafka deletes an empty KIP-848 group before it rejects the unknown member.
    if (memberId !== '' && this.#clients.consumerGroupState === 'Empty') return this.#heartbeat();
    const groupInstanceId = this.#instanceOf(memberId);
    const version = groupInstanceId === null ? this.#random.below(10) : 5 + this.#random.below(5);
    return this.#request('JoinGroup', version, {
      memberId,
      groupInstanceId,
      sessionTimeoutMs: TIMEOUT_MS,
      rebalanceTimeoutMs: TIMEOUT_MS,
      protocolType: this.#random.chance(8) ? 'made' : 'consumer',
      protocols: names.map((name) => ({ name, metadata })),
    });
  }

  /**
   * Whether the broker may generate the id of a joining member. Assignments must not depend on random ids: the uniform assignor
   * uses their hash codes, and in a KIP-848 group only one id may have a random place in the order of members.
   */
  #mayGenerateId(): boolean {
    if (this.#protocols === 'consumer') return false;
    const { consumerGroupState, ids } = this.#clients;
    return ['', 'Empty'].includes(consumerGroupState) || !ids.some((id) => id.startsWith('<id'));
  }

  #sync(): Request {
    const version = this.#random.below(6);
    const { memberId, epoch } = this.#member();
    const protocolName = this.#random.pick([null, 'range', 'range', 'sticky']);
    const [{ name: topic, partitions }] = this.#topics;
    const members = this.#clients.members.map((each) => each.memberId);
    const assignments = members.map((each, i) => {
      const assigned = Array.from({ length: partitions }, (_, p) => p).filter((p) => p % members.length === i);
      const assignedPartitions = assigned.length === 0 ? [] : [{ topic, partitions: assigned }];
      const assignment = encodeVersioned(ConsumerProtocolAssignment, 1, { assignedPartitions, userData: null });
      return { memberId: each, assignment };
    });
    return this.#request('SyncGroup', version, {
      memberId,
      generationId: epoch,
      groupInstanceId: version >= 3 ? this.#claimedInstanceOf(memberId) : null,
      protocolType: protocolName === null ? null : 'consumer',
      protocolName,
      assignments: memberId === this.#clients.leader ? assignments : [],
    });
  }

  #heartbeat(): Request {
    const { memberId, epoch } = this.#member();
    return this.#request('Heartbeat', 4, {
      memberId,
      generationId: epoch,
      groupInstanceId: this.#claimedInstanceOf(memberId),
    });
  }

  #leave(): Request {
    const memberIds = Array.from({ length: 1 + this.#random.below(2) }, () => this.#recent(this.#clients.ids));
    const members = memberIds.map((memberId) => ({ memberId, groupInstanceId: this.#claimedInstanceOf(memberId) }));
    return this.#request('LeaveGroup', 5, { members });
  }

  #consumerJoin(): Request {
    const memberId = this.#recent(this.#clients.ids) || OWN_IDS[0];
    return this.#request('ConsumerGroupHeartbeat', 1, {
      memberId,
      memberEpoch: 0,
      instanceId: this.#instanceOf(memberId),
      rebalanceTimeoutMs: TIMEOUT_MS,
      subscribedTopicNames: this.#subscribed(),
      serverAssignor: this.#assignor(),
      topicPartitions: [],
    });
  }

  #consumerHeartbeat(): Request {
    const { memberId, epoch, owned } = this.#member();
    const { topicId } = this.#topics[0];
    const wrong = this.#random.pick([null, [], [{ topicId, partitions: [0] }], [{ topicId, partitions: [0, 1] }]]);
    return this.#request('ConsumerGroupHeartbeat', 1, {
      memberId: memberId || OWN_IDS[0],
      memberEpoch: this.#random.chance(8) ? this.#random.pick([-1, -1, -2]) : epoch,
      instanceId: this.#instanceOf(memberId),
      rebalanceTimeoutMs: this.#random.pick([-1, -1, TIMEOUT_MS]),
      subscribedTopicNames: this.#random.chance(75) ? null : this.#subscribed(),
      serverAssignor: this.#assignor(),
      topicPartitions: this.#random.chance(25) ? wrong : owned,
    });
  }

  #commit(): Request {
    const version = this.#random.pick([2, 5, 8, 9]);
    const { memberId, epoch } = this.#member();
    const { name } = this.#random.pick(this.#topics);
    return this.#request('OffsetCommit', version, {
      memberId,
      generationIdOrMemberEpoch: epoch,
      groupInstanceId: version >= 7 ? this.#claimedInstanceOf(memberId) : null,
      topics: [{ name, partitions: [{ committedOffset: 5, committedMetadata: '' }] }],
    });
  }

  #fetch(): Request {
    const { memberId, epoch } = this.#member();
    const member = this.#random.chance(50) ? { memberId, memberEpoch: epoch } : { memberId: null, memberEpoch: -1 };
    const groups = [{ groupId: this.#groupId, ...member, topics: null }];
    return { api: 'OffsetFetch', version: 9, value: { groups, requireStable: this.#random.chance(50) } };
  }

  #delete(): Request {
    if (this.#random.chance(30)) return { api: 'DeleteGroups', version: 2, value: { groupsNames: [this.#groupId] } };
    const { name } = this.#random.pick(this.#topics);
    return this.#request('OffsetDelete', 0, { topics: [{ name, partitions: [{ partitionIndex: 0 }] }] });
  }

  #request(api: string, version: number, value: Fields): Request {
    // The generated ids of classic members start with the client id, which gives them the same order with both brokers.
    const clientId = `~${++this.#sent}`;
    return { api, version, value: { groupId: this.#groupId, ...value }, clientId };
  }

  /** Returns a member with its epoch, or sometimes any id with any epoch. */
  #member(): Membership {
    const { members, ids, epochs } = this.#clients;
    if (members.length > 0 && this.#random.chance(80)) return this.#random.pick(members.slice(-4));
    return { memberId: this.#recent(ids), epoch: this.#recent(epochs), owned: null, instanceId: null };
  }

  #recent<T>(all: readonly T[]): T {
    return this.#random.pick(this.#random.chance(50) ? all.slice(-3) : all);
  }

  /** The uniform assignor is tested with one topic, because it assigns topics in the order of their random ids. */
  #subscribed(): string[] {
    const [one, other] = this.#topics;
    const choices = this.#protocols === 'consumer' ? [[one]] : [[one], [one], [one, other]];
    return this.#random.pick(choices).map(({ name }) => name);
  }

  #assignor(): string | null {
    return this.#protocols === 'consumer' ? null : 'range';
  }

  /**
   * The group instance id of a member; any for a new one. A member must not join with another one: Apache Kafka assigns no
   * partitions to it until the next rebalance.
   */
  #instanceOf(memberId: string): string | null {
    const member = this.#clients.members.find((each) => each.memberId === memberId);
    return member === undefined ? this.#random.pick(this.#instanceIds) : member.instanceId;
  }

  /** Rarely returns a wrong group instance id. */
  #claimedInstanceOf(memberId: string): string | null {
    return this.#random.chance(5) ? this.#random.pick(this.#instanceIds) : this.#instanceOf(memberId);
  }
}
