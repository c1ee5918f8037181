import { systemClock } from '../../base/index.ts';
import { removedMembers, type GroupEvent } from '../../groups/index.ts';
import type { MemoryBudget, RecentMap } from '../../server/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { NAME_BYTES, REQUEST_BYTES, type SeenRequest } from './clients.ts';
import type { Exchange } from './exchange.ts';
import {
  followsRebalance,
  joiningOf,
  leavingOf,
  MEMBER_APIS,
  subscribedIn,
  type Joining,
  type OfMember,
} from './member-requests.ts';
import type { Outcome } from './outcome.ts';
import type { StoredRecords } from './stored-records.ts';

const API_KEYS: ReadonlySet<number> = new Set(MEMBER_APIS.map(({ request }) => request.apiKey));

export interface Member {
  readonly groupId: string;
  readonly memberId: string;
  /** Undefined if it is no consumer, or has joined an earlier run of the broker. */
  readonly joined: (Joining & { readonly request: SeenRequest }) | undefined;
  last: SeenRequest;
  /** Whether its last response had no error, and it does not wait for a response to JoinGroup or SyncGroup. */
  isServed: boolean;
  /** Whether its last request has no response yet. */
  isWaiting: boolean;
  /** When it got its first assignment, by `systemClock.elapsed`; undefined if that was not seen. */
  firstAssignedMs?: number;
  /** The same for its last assignment. */
  lastAssignedMs?: number;
}

/** Includes what members that have left have shown. */
interface Group {
  readonly group: string;
  readonly clientIds: Set<string>;
  readonly topics: Set<string>;
  /** When a member last asked for an assignment or got one, by `systemClock.elapsed`. */
  assignedMs: number;
}

export const memberKey = (groupId: string, memberId: string): string => `${memberId} ${groupId}`;

/** The members of groups, with their connections, which a coordinator does not know. */
export class GroupMembers {
  readonly #stored: StoredRecords;
  readonly #members: RecentMap<Member>;
  readonly #groups: RecentMap<Group>;

  constructor(stored: StoredRecords, budget: MemoryBudget, onDropped: () => void) {
    this.#stored = stored;
    this.#members = budget.map(
      ({ groupId, joined }) => ({ group: groupId, bytes: 2 * (REQUEST_BYTES + (joined?.topics.length ?? 0)) }),
      onDropped,
    );
    this.#groups = budget.map(
      ({ group, clientIds, topics }) => ({ group, bytes: NAME_BYTES * (clientIds.size + topics.size) }),
      onDropped,
    );
  }

  all(): Member[] {
    return this.#members.values();
  }

  /** Those whose last request came over a connection that is still open. */
  connected(): Member[] {
    return this.all().filter(({ last }) => !last.link.context.isClosed);
  }

  get(groupId: string, memberId: string): Member | undefined {
    return this.#members.get(memberKey(groupId, memberId));
  }

  /** Of the present and past consumers whose join was seen. */
  clientIdsOf(groupId: string): ReadonlySet<string> {
    return this.#groups.get(groupId)?.clientIds ?? new Set();
  }

  /** The topics to which a present or past member has subscribed. */
  topicsOf(groupId: string): ReadonlySet<string> {
    return this.#groups.get(groupId)?.topics ?? new Set();
  }

  assignedMs(groupId: string): number {
    return this.#groups.get(groupId)?.assignedMs ?? 0;
  }

  requested(exchange: Exchange, request: SeenRequest): Outcome | undefined {
    if (!API_KEYS.has(exchange.api.apiKey) || exchange.body === undefined) return undefined;
    const { groupId, memberId } = exchange.body as OfMember;
    const leaving = leavingOf(exchange);
    if (leaving !== undefined) return this.#leaves(leaving.flatMap((each) => this.get(groupId, each.memberId) ?? []));
    this.#note(
      groupId,
      'topics',
      subscribedIn(exchange, (topicId) => this.#stored.anyTopicOf({ topicId })?.name),
    );
    let member = memberId ? (this.get(groupId, memberId) ?? this.#add(groupId, memberId, request)) : undefined;
    if (member !== undefined) this.#continues(member, request);
    // A cluster describes the group as Stable while the responses to SyncGroup still wait for the followers.
    if (request.api === 'SyncGroup') this.#groupOf(groupId).assignedMs = systemClock.elapsed();
    const joining = joiningOf(exchange);
    let errorCode: number | undefined;
    return {
      answered: (_, response) => {
        const { memberId: given, errorCode: code = ErrorCode.NONE, assignment } = response as OfMember;
        errorCode = code;
        if (code === ErrorCode.UNKNOWN_MEMBER_ID && member !== undefined && member.joined === undefined)
          this.#members.delete(memberKey(groupId, member.memberId));
        const isAccepted = code === ErrorCode.NONE || code === ErrorCode.MEMBER_ID_REQUIRED;
        if (given && isAccepted && (joining !== undefined || given !== memberId))
          member = this.#add(groupId, given, request, joining);
        if (!assignment || request.api === 'StreamsGroupHeartbeat') return;
        this.#groupOf(groupId).assignedMs = systemClock.elapsed();
        // The first response of the consumer protocol can have an assignment without partitions.
        const { topicPartitions } = assignment as { readonly topicPartitions?: readonly unknown[] };
        if (member?.joined === undefined || topicPartitions?.length === 0) return;
        member.firstAssignedMs ??= request.arrivedMs;
        member.lastAssignedMs = request.arrivedMs;
      },
      ended: (isDelivered) => {
        if (member?.last !== request) return;
        member.isServed =
          isDelivered && (errorCode === ErrorCode.NONE || errorCode === ErrorCode.REBALANCE_IN_PROGRESS);
        member.isWaiting = false;
      },
    };
  }

  changed({ groupId, reason }: GroupEvent): void {
    for (const memberId of removedMembers(reason)) this.#members.delete(memberKey(groupId, memberId));
  }

  /** A member stays in its group if its request is lost or refused, and can still commit. */
  #leaves(members: readonly Member[]): Outcome {
    const keyOf = ({ groupId, memberId }: Member): string => memberKey(groupId, memberId);
    for (const member of members) this.#members.delete(keyOf(member));
    let hasLeft = false;
    return {
      answered: (result) => {
        const { errorCode = ErrorCode.NONE } = result as OfMember;
        hasLeft = errorCode === ErrorCode.NONE || errorCode === ErrorCode.UNKNOWN_MEMBER_ID;
      },
      ended: () => {
        // The client has tried to leave, so a later session timeout is no finding.
        for (const member of hasLeft ? [] : members) this.#members.set(keyOf(member), { ...member, isServed: false });
      },
    };
  }

  #add(groupId: string, memberId: string, request: SeenRequest, joining?: Joining): Member {
    if (joining !== undefined) this.#note(groupId, 'clientIds', [request.client.id]);
    const joined = joining && { ...joining, request };
    const member = {
      groupId,
      memberId,
      joined,
      last: request,
      isServed: false,
      isWaiting: true,
    };
    this.#members.set(memberKey(groupId, memberId), member);
    return member;
  }

  #continues(member: Member, request: SeenRequest): void {
    member.last = request;
    member.isWaiting = true;
    if (followsRebalance(request)) member.isServed = false;
  }

  #note(groupId: string, kind: 'clientIds' | 'topics', names: readonly string[]): void {
    if (names.length === 0) return;
    const group = this.#groupOf(groupId);
    for (const name of names) group[kind].add(name);
    this.#groups.set(groupId, group);
  }

  #groupOf(group: string): Group {
    return this.#groups.ensure(group, () => ({ group, clientIds: new Set(), topics: new Set(), assignedMs: 0 }));
  }
}
