/** The members of consumer groups, with `poll-interval-exceeded` and `left-without-leaving`. */
import { systemClock } from '../../base/index.ts';
import { subscriptionIn, type GroupEvent } from '../../groups/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import {
  ConsumerGroupHeartbeat,
  Heartbeat,
  JoinGroup,
  LeaveGroup,
  StreamsGroupHeartbeat,
  SyncGroup,
} from '../../wire/messages/index.ts';
import type { Exchange } from '../traffic/exchange.ts';
import type { ObservedBrokers } from '../traffic/observed-brokers.ts';
import { BoundedMap } from '../traffic/bounded-map.ts';
import type { Check, CheckContext, Outcome } from './check.ts';
import type { Link, SeenRequest } from '../traffic/clients.ts';
import { FIXES } from './fixes.ts';
import type { Observed } from './report.ts';

const MAX_MEMBERS = 50_000;
const FULL = `only ${MAX_MEMBERS} members of groups are kept`;
/** A request that arrives this soon after the removal of its member has waited in the socket, because the broker's process stood still. */
const STALL_MS = 250;
/** The reason in the LeaveGroup request of Java's consumer (KIP-800). */
const POLL_TIMEOUT = /poll timeout has expired/;
/** The name of the assignor of Kafka Streams. */
const STREAMS_PROTOCOL = 'stream';

/** What a request to join says about a member. */
interface Joining {
  readonly groupId: string;
  /** Static members and Kafka Streams stay in the group on purpose when they stop. */
  readonly staysOnPurpose: boolean;
  readonly pollIntervalMs: number;
  readonly topics: string;
}

export interface Member extends Joining {
  readonly joined: SeenRequest;
  last: SeenRequest;
  /** Whether its last response has let it go on, and it does not wait for one to JoinGroup or SyncGroup. */
  isServed: boolean;
  /** Whether its last request has no response yet. */
  isWaiting: boolean;
}

/** What else can keep a member from its coordinator. */
type Surroundings = Pick<ObservedBrokers, 'isCalmSince' | 'hasAdvancedSince'>;

/** The fields that the requests and responses of members share. */
interface OfMember {
  readonly groupId: string;
  readonly memberId?: string | null;
  readonly memberEpoch?: number;
  readonly errorCode?: number;
}

export class Members implements Check {
  readonly apis = [JoinGroup, SyncGroup, Heartbeat, LeaveGroup, ConsumerGroupHeartbeat, StreamsGroupHeartbeat];
  readonly #context: CheckContext;
  readonly #surroundings: Surroundings;
  /** Only those whose first request was seen: others have a past with an earlier run of the broker. */
  readonly #members: BoundedMap<string, Member>;
  /** The client ids of the present and past members of each group. */
  readonly #clientIds: BoundedMap<string, Set<string>>;
  #clientIdCount = 0;
  /** Removals that a stall of the broker could explain, by member. */
  readonly #removals = new Map<
    string,
    { readonly finding: Observed; readonly atMs: number; readonly isOfSession: boolean }
  >();
  /** The member that has left over a connection, without a reason, after more than its poll interval. */
  readonly #left = new WeakMap<Link, Member>();

  constructor(context: CheckContext, surroundings: Surroundings) {
    this.#context = context;
    this.#surroundings = surroundings;
    this.#members = new BoundedMap(MAX_MEMBERS, () => this.blind(FULL));
    this.#clientIds = new BoundedMap(MAX_MEMBERS, () => this.blind(FULL));
  }

  /** After this time, `inspect` reports or has dismissed all removals so far. */
  get decidedMs(): number {
    return ([...this.#removals.values()].at(-1)?.atMs ?? -Infinity) + STALL_MS;
  }

  memberOf(groupId: string, memberId: string): Member | undefined {
    return this.#members.get(keyOf(groupId, memberId));
  }

  clientIdsOf(groupId: string): ReadonlySet<string> {
    return this.#clientIds.get(groupId) ?? new Set();
  }

  requested(exchange: Exchange, request: SeenRequest): Outcome | undefined {
    const body = exchange.body as OfMember | undefined;
    if (body === undefined) return undefined;
    const { groupId, memberEpoch } = body;
    const memberId = body.memberId ?? '';
    const leave = exchange.bodyOf(LeaveGroup.request);
    if (leave !== undefined || (memberEpoch ?? 0) < 0) {
      const leaving = leave?.members.length ? leave.members : [{ memberId, reason: null }];
      for (const each of leaving) this.#leaves(keyOf(groupId, each.memberId), each.reason, request);
      return undefined;
    }
    this.#returns(keyOf(groupId, memberId), request);
    const joining = joiningOf(exchange);
    if (joining !== undefined) this.#joins(joining, request);
    let member = this.memberOf(groupId, memberId);
    if (member !== undefined) {
      member.last = request;
      member.isWaiting = true;
      if (followsRebalance(request)) member.isServed = false;
    }
    let errorCode: number | undefined;
    return {
      answered: (_, response) => {
        const { memberId: given, errorCode: code = ErrorCode.NONE } = response as OfMember;
        errorCode = code;
        if (joining === undefined || !given || (code !== ErrorCode.NONE && code !== ErrorCode.MEMBER_ID_REQUIRED))
          return;
        if (!this.#noteClient(groupId, request.client.id)) return;
        member = { ...joining, joined: request, last: request, isServed: false, isWaiting: true };
        this.#members.set(keyOf(groupId, given), member);
      },
      ended: (isDelivered) => {
        const goesOn = errorCode === ErrorCode.NONE || errorCode === ErrorCode.REBALANCE_IN_PROGRESS;
        if (member?.last !== request) return;
        member.isServed = isDelivered && goesOn;
        member.isWaiting = false;
      },
    };
  }

  changed({ groupId, reason }: GroupEvent): void {
    if (reason.kind === 'memberReplaced') this.#members.delete(keyOf(groupId, reason.replacedId));
    if (reason.kind === 'membersJoined') for (const id of reason.missingIds) this.#removed(keyOf(groupId, id), false);
    if (reason.kind === 'membersTimedOut')
      for (const id of reason.memberIds) this.#removed(keyOf(groupId, id), reason.timeout === 'session');
  }

  inspect(): void {
    for (const [key, { finding, atMs }] of this.#removals) {
      if (systemClock.elapsed() - atMs <= STALL_MS) return;
      this.#context.report.add(finding);
      this.#removals.delete(key);
    }
  }

  clear(): void {
    this.#removals.clear();
  }

  #noteClient(groupId: string, clientId: string): boolean {
    if (this.#clientIds.get(groupId)?.has(clientId) === true) return true;
    if (this.#clientIdCount >= MAX_MEMBERS) {
      this.blind(FULL);
      return false;
    }
    this.#clientIdCount++;
    this.#clientIds.ensure(groupId, () => new Set()).add(clientId);
    return true;
  }

  /** Reports `incomplete` for each kind of finding that depends on the members of groups. */
  blind(reason: string): void {
    for (const kind of ['poll-interval-exceeded', 'left-without-leaving', 'skipped-records'] as const)
      this.#context.report.blind(kind, reason);
  }

  #returns(key: string, request: SeenRequest): void {
    const removal = this.#removals.get(key);
    if (removal === undefined || request.arrivedMs - removal.atMs > STALL_MS) return;
    if (removal.isOfSession || followsRebalance(request)) this.#removals.delete(key);
  }

  #leaves(key: string, reason: string | null, request: SeenRequest): void {
    this.#returns(key, request);
    const member = this.#members.get(key);
    this.#members.delete(key);
    if (member === undefined) return;
    member.last = request;
    if (POLL_TIMEOUT.test(reason ?? '')) {
      const message = `left the group ${JSON.stringify(member.groupId)}, because the application did not poll for ${member.pollIntervalMs} ms`;
      return this.#context.report.add(slowMember(member, 'error', message));
    }
    const leavesWhenSlow = request.client.library === 'librdkafka' || request.client.library === 'java';
    const wasLongEnough = request.arrivedMs - member.joined.arrivedMs >= member.pollIntervalMs;
    if (reason === null && leavesWhenSlow && wasLongEnough) this.#left.set(request.link, member);
  }

  #joins({ groupId, topics }: Joining, { link }: SeenRequest): void {
    const member = this.#left.get(link);
    this.#left.delete(link);
    if (member?.groupId !== groupId || member.topics !== topics) return;
    const message =
      `left the group ${JSON.stringify(groupId)} and joined it again with the same topics: the application may not have ` +
      `polled for ${member.pollIntervalMs} ms`;
    this.#context.report.add(slowMember(member, 'warning', message));
  }

  #removed(key: string, isOfSession: boolean): void {
    const member = this.#members.get(key);
    this.#members.delete(key);
    // A heartbeat that has just arrived shows a live session, but does not follow a rebalance.
    if (member === undefined || !member.isServed || (isOfSession && member.isWaiting)) return;
    const { groupId, last, pollIntervalMs } = member;
    const { link, client } = last;
    const nowMs = systemClock.elapsed();
    const sinceMs = isOfSession || link.isLeft ? last.arrivedMs : Math.min(last.arrivedMs, nowMs - pollIntervalMs);
    if (client.isDisturbedSince(sinceMs) || !this.#surroundings.isCalmSince(last.arrivedMs)) return;
    const group = JSON.stringify(groupId);
    if (link.isLeft && !member.staysOnPurpose)
      this.#context.report.add({
        kind: 'left-without-leaving',
        severity: 'warning',
        client,
        message:
          `A consumer closed its connection without leaving the group ${group}. The group waited for its timeout, and nobody ` +
          'read its partitions meanwhile.',
        fix: FIXES.leave,
        group: groupId,
        requests: [last],
      });
    if (link.context.isClosed || this.#surroundings.hasAdvancedSince(sinceMs)) return;
    const what = isOfSession
      ? 'sent no heartbeat during its session timeout'
      : `did not follow a rebalance within ${pollIntervalMs} ms`;
    const message = `was removed from the group ${group}, because it ${what}. It was connected, so its processing may take too long`;
    this.inspect();
    this.#removals.set(key, { finding: slowMember(member, 'warning', message), atMs: nowMs, isOfSession });
  }
}

const keyOf = (groupId: string, memberId: string): string => `${memberId} ${groupId}`;

const followsRebalance = ({ api }: SeenRequest): boolean => api === 'JoinGroup' || api === 'SyncGroup';

function slowMember({ groupId, last }: Member, severity: Observed['severity'], what: string): Observed {
  return {
    kind: 'poll-interval-exceeded',
    severity,
    client: last.client,
    message: `A consumer ${what}. Records that it has not committed are processed again.`,
    fix: FIXES.pollInterval,
    group: groupId,
    requests: [last],
  };
}

/** Undefined unless this is the first request of a member that consumes. */
function joiningOf(exchange: Exchange): Joining | undefined {
  const join = exchange.bodyOf(JoinGroup.request);
  if (join !== undefined) {
    const { groupId, memberId, groupInstanceId, protocolType, protocols, rebalanceTimeoutMs, sessionTimeoutMs } = join;
    const [protocol] = protocols;
    if (memberId !== '' || protocolType !== 'consumer' || protocol === undefined) return undefined;
    return {
      groupId,
      staysOnPurpose: groupInstanceId !== null || protocol.name === STREAMS_PROTOCOL,
      pollIntervalMs: rebalanceTimeoutMs < 0 ? sessionTimeoutMs : rebalanceTimeoutMs,
      topics: sortedText(subscriptionIn(protocol.metadata)?.topics),
    };
  }
  const consumer = exchange.bodyOf(ConsumerGroupHeartbeat.request);
  const heartbeat = consumer ?? exchange.bodyOf(StreamsGroupHeartbeat.request);
  if (heartbeat?.memberEpoch !== 0) return undefined;
  return {
    groupId: heartbeat.groupId,
    staysOnPurpose: consumer?.instanceId !== null,
    pollIntervalMs: heartbeat.rebalanceTimeoutMs,
    topics: sortedText(consumer?.subscribedTopicNames) + (consumer?.subscribedTopicRegex ?? ''),
  };
}

const sortedText = (names: readonly string[] | null | undefined): string => [...(names ?? [])].sort().join();
