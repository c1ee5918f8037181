import { assert } from '../../base/index.ts';
import { inHashMapOrder, javaHashCode, type DeepReadonly, type RequestId } from '../../coordinator/index.ts';
import type { GroupMetadataValue } from '../../wire/messages/logs/index.ts';
import { deadline, type Deadline } from '../deadlines.ts';
import { CONSUMER_PROTOCOL_TYPE, subscribedTopics } from '../consumer/subscription.ts';

/** The deadlines of a classic group. */
export type ClassicGroupDue =
  | { readonly kind: 'session'; readonly group: ClassicGroup; readonly memberId: string }
  | { readonly kind: 'join'; readonly group: ClassicGroup }
  | { readonly kind: 'sync'; readonly group: ClassicGroup };

/** Kafka's names of the states. There is no state Dead, because such a group does not exist here. */
export type ClassicGroupState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable';

/** A pending JoinGroup or SyncGroup request. */
export interface PendingRequest {
  readonly requestId: RequestId;
  readonly version: number;
}

export interface Protocol {
  readonly name: string;
  readonly metadata: Buffer;
}

export interface Member {
  readonly memberId: string;
  /** Set for static members (KIP-345). */
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  rebalanceTimeoutMs: number;
  sessionTimeoutMs: number;
  /** In order of the member's preference. */
  protocols: readonly Protocol[];
  assignment: Buffer;
  /**
   * True until its first JoinGroup is answered. It can't send heartbeats yet, so a join timeout replaces its session.
   */
  isNew: boolean;
  waitingJoin: PendingRequest | undefined;
  waitingSync: PendingRequest | undefined;
  readonly session: Deadline<ClassicGroupDue>;
}

/** The delay of an empty group's first rebalance: the current delay, and the time that further delays may take. */
export interface InitialDelay {
  readonly delayMs: number;
  readonly remainingMs: number;
}

const NOTHING = Buffer.alloc(0);

/**
 * The coordinator's in-memory (soft) state of a classic group. The log holds only the last written GroupMetadata record
 * (see `metadata`), from which a new coordinator restores the group.
 */
export class ClassicGroup {
  readonly groupId: string;
  state: ClassicGroupState = 'Empty';
  previousState: ClassicGroupState = 'Empty';
  /** When the group entered its state; undefined if restored from an old record version without a timestamp. */
  stateTimestampMs: number | undefined;
  generationId = 0;
  /** Null for a simple group, which has offsets and never had members. */
  protocolType: string | null = null;
  protocolName: string | null = null;
  leaderId: string | null = null;
  /** Members by id, in the order in which they joined. */
  readonly members = new Map<string, Member>();
  /** Member ids by group instance id. */
  readonly staticMembers = new Map<string, string>();
  /** Assigned member ids that have not rejoined yet (KIP-394), with the deadline of each. */
  readonly pendingMembers = new Map<string, Deadline<ClassicGroupDue>>();
  /** Members of this generation that have not sent SyncGroup yet. */
  readonly pendingSync = new Set<string>();
  /** Topics that any member subscribes to; undefined if unknown. */
  subscribedTopics: ReadonlySet<string> | undefined;
  initialDelay: InitialDelay | undefined;
  /** Whether a member joined during the initial rebalance, which extends its delay. */
  newMemberAdded = false;
  readonly joinDeadline: Deadline<ClassicGroupDue>;
  readonly syncDeadline: Deadline<ClassicGroupDue>;
  #waitingJoins = 0;
  /** Number of members that support each protocol. */
  readonly #supported = new Map<string, number>();

  constructor(groupId: string, stateTimestampMs: number | undefined) {
    this.groupId = groupId;
    this.stateTimestampMs = stateTimestampMs;
    this.joinDeadline = deadline({ kind: 'join', group: this });
    this.syncDeadline = deadline({ kind: 'sync', group: this });
  }

  /** Restores the group from its last record: Stable if it has members, otherwise Empty. */
  static restored(groupId: string, written: DeepReadonly<GroupMetadataValue> | undefined): ClassicGroup {
    const timestampMs = written?.currentStateTimestamp ?? -1;
    const group = new ClassicGroup(groupId, timestampMs === -1 ? undefined : timestampMs);
    if (written === undefined) return group;
    for (const member of written.members) {
      group.add(
        group.member({
          memberId: member.memberId,
          groupInstanceId: member.groupInstanceId,
          clientId: member.clientId,
          clientHost: member.clientHost,
          rebalanceTimeoutMs: member.rebalanceTimeout === -1 ? member.sessionTimeout : member.rebalanceTimeout,
          sessionTimeoutMs: member.sessionTimeout,
          protocols: [{ name: written.protocol ?? '', metadata: member.subscription }],
          assignment: member.assignment,
        }),
        written.protocolType,
      );
    }
    group.state = group.previousState = group.members.size === 0 ? 'Empty' : 'Stable';
    group.generationId = written.generation;
    group.protocolType = written.protocolType === '' ? null : written.protocolType;
    group.protocolName = written.protocol;
    group.leaderId = written.leader;
    group.#noteSubscriptions();
    return group;
  }

  /** Creates a stable group of consumers with a common protocol. The caller sets the assignments. */
  static ofConsumers(
    groupId: string,
    generationId: number,
    members: readonly Parameters<ClassicGroup['member']>[0][],
    now: number,
  ): ClassicGroup {
    const group = new ClassicGroup(groupId, now);
    for (const member of members) group.add(group.member(member), CONSUMER_PROTOCOL_TYPE);
    group.state = group.previousState = 'Stable';
    group.generationId = generationId;
    group.protocolName = group.selectProtocol();
    group.#noteSubscriptions();
    return group;
  }

  /** The value of the group's GroupMetadata record. */
  metadata(): GroupMetadataValue {
    return {
      protocolType: this.protocolType ?? '',
      generation: this.generationId,
      protocol: this.protocolName,
      leader: this.leaderId,
      currentStateTimestamp: this.stateTimestampMs ?? -1,
      members: [...this.members.values()].map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        rebalanceTimeout: member.rebalanceTimeoutMs,
        sessionTimeout: member.sessionTimeoutMs,
        subscription: this.metadataOf(member),
        assignment: member.assignment,
      })),
    };
  }

  member(
    from: Pick<
      Member,
      | 'memberId'
      | 'groupInstanceId'
      | 'clientId'
      | 'clientHost'
      | 'rebalanceTimeoutMs'
      | 'sessionTimeoutMs'
      | 'protocols'
    > & { assignment?: Buffer },
  ): Member {
    return {
      ...from,
      assignment: from.assignment ?? NOTHING,
      isNew: false,
      waitingJoin: undefined,
      waitingSync: undefined,
      session: deadline({ kind: 'session', group: this, memberId: from.memberId }),
    };
  }

  transitionTo(state: ClassicGroupState, now: number): void {
    this.previousState = this.state;
    this.state = state;
    this.stateTimestampMs = now;
  }

  /** The largest rebalance timeout of all members. */
  get rebalanceTimeoutMs(): number {
    let longest = 0;
    for (const member of this.members.values()) longest = Math.max(longest, member.rebalanceTimeoutMs);
    return longest;
  }

  get usesConsumerProtocol(): boolean {
    return this.protocolType === CONSUMER_PROTOCOL_TYPE;
  }

  /** True for every topic if the consumers' subscriptions are unknown. */
  isSubscribedTo(topic: string): boolean {
    return this.subscribedTopics?.has(topic) ?? this.usesConsumerProtocol;
  }

  get waitingJoins(): number {
    return this.#waitingJoins;
  }

  get allMembersJoined(): boolean {
    return this.members.size === this.#waitingJoins && this.pendingMembers.size === 0;
  }

  /**
   * Whether a member may join: with the group's protocol type and a protocol that all members support. If all members have left
   * during the initial rebalance, any protocol of that type is supported.
   */
  supports(protocolType: string, protocols: readonly { readonly name: string }[]): boolean {
    if (this.state === 'Empty') return protocolType !== '' && protocols.length > 0;
    return (
      protocolType === this.protocolType &&
      protocols.some(({ name }) => (this.#supported.get(name) ?? 0) === this.members.size)
    );
  }

  add(member: Member, protocolType: string): void {
    assert(!this.members.has(member.memberId), 'a member is added to a group only once');
    if (this.members.size === 0) this.protocolType = protocolType;
    this.leaderId ??= member.memberId;
    this.members.set(member.memberId, member);
    if (member.groupInstanceId !== null) this.staticMembers.set(member.groupInstanceId, member.memberId);
    this.#count(member.protocols, 1);
    this.pendingMembers.delete(member.memberId);
  }

  /** Answer the member's pending requests before this call. */
  remove(member: Member): void {
    assert(member.waitingJoin === undefined && member.waitingSync === undefined, 'pending requests are answered first');
    this.members.delete(member.memberId);
    this.#count(member.protocols, -1);
    if (member.groupInstanceId !== null) this.staticMembers.delete(member.groupInstanceId);
    if (this.leaderId === member.memberId) this.leaderId = this.members.keys().next().value ?? null;
    this.pendingSync.delete(member.memberId);
  }

  /** Gives a static member a new member id and keeps the rest of its state. */
  replace(old: Member, newMemberId: string): Member {
    assert(old.waitingJoin === undefined && old.waitingSync === undefined, 'pending requests are answered first');
    const { groupInstanceId } = old;
    assert(groupInstanceId !== null, 'only static members are replaced');
    const member = this.member({ ...old, memberId: newMemberId });
    this.members.delete(old.memberId);
    this.members.set(newMemberId, member);
    this.staticMembers.set(groupInstanceId, newMemberId);
    if (this.leaderId === old.memberId) this.leaderId = newMemberId;
    if (this.pendingSync.delete(old.memberId)) this.pendingSync.add(newMemberId);
    return member;
  }

  setProtocols(member: Member, protocols: readonly Protocol[]): void {
    this.#count(member.protocols, -1);
    member.protocols = protocols;
    this.#count(protocols, 1);
  }

  setWaitingJoin(member: Member, waiting: PendingRequest | undefined): void {
    this.#waitingJoins += Number(waiting !== undefined) - Number(member.waitingJoin !== undefined);
    member.waitingJoin = waiting;
  }

  /** The protocol with the most votes. Each member votes for its most preferred protocol that all members support. */
  selectProtocol(): string {
    const votes = new Map<string, number>();
    for (const { protocols } of this.members.values()) {
      const choice = protocols.find(({ name }) => this.#supported.get(name) === this.members.size);
      if (choice !== undefined) votes.set(choice.name, (votes.get(choice.name) ?? 0) + 1);
    }
    // Kafka resolves a tie by the iteration order of its HashMap.
    const [first, ...others] = inHashMapOrder(votes.keys(), javaHashCode);
    assert(first !== undefined, 'members share a protocol');
    const count = (name: string): number => votes.get(name) ?? 0;
    return others.reduce((best, name) => (count(name) > count(best) ? name : best), first);
  }

  /** Elects a new leader if the current one has not rejoined. Returns false if no member has rejoined. */
  electJoinedLeader(): boolean {
    if (this.leaderId === null) return false;
    if (this.members.get(this.leaderId)?.waitingJoin !== undefined) return true;
    for (const member of this.members.values()) {
      if (member.waitingJoin === undefined) continue;
      this.leaderId = member.memberId;
      return true;
    }
    return false;
  }

  /** Starts the next generation once the join phase is over. */
  beginGeneration(now: number): void {
    // Generation ids are int32 and overflow as in Kafka.
    this.generationId = (this.generationId + 1) | 0;
    this.protocolName = this.members.size === 0 ? null : this.selectProtocol();
    this.#noteSubscriptions();
    this.transitionTo(this.members.size === 0 ? 'Empty' : 'CompletingRebalance', now);
    this.pendingSync.clear();
  }

  /** The member's metadata for a protocol; default: the selected one. */
  metadataOf(member: Member, protocolName = this.protocolName): Buffer {
    return member.protocols.find(({ name }) => name === protocolName)?.metadata ?? NOTHING;
  }

  #noteSubscriptions(): void {
    this.subscribedTopics = this.#subscriptions();
  }

  #subscriptions(): ReadonlySet<string> | undefined {
    if (!this.usesConsumerProtocol) return undefined;
    const all = new Set<string>();
    if (this.members.size === 0) return all;
    if (this.protocolName === null) return undefined;
    for (const member of this.members.values()) {
      const topics = subscribedTopics(this.metadataOf(member));
      if (topics === undefined) return undefined;
      for (const topic of topics) all.add(topic);
    }
    return all;
  }

  #count(protocols: readonly Protocol[], change: number): void {
    for (const { name } of protocols) {
      const count = (this.#supported.get(name) ?? 0) + change;
      if (count === 0) this.#supported.delete(name);
      else this.#supported.set(name, count);
    }
  }
}
