/** `poll-interval-exceeded` and `left-without-leaving`. */
import { systemClock } from '../../base/index.ts';
import type { GroupEvent } from '../../groups/index.ts';
import type { Link, SeenRequest } from '../traffic/clients.ts';
import type { Exchange } from '../traffic/exchange.ts';
import { memberKey } from '../traffic/group-members.ts';
import {
  followsRebalance,
  joiningOf,
  leavingOf,
  MEMBER_APIS,
  type Joining,
  type OfMember,
} from '../traffic/member-requests.ts';
import type { ObservedBrokers } from '../traffic/observed-brokers.ts';
import type { Check, CheckContext } from './check.ts';
import { FIXES } from './fixes.ts';
import type { Observed } from './report.ts';

/** The kinds of findings that depend on the members of groups. */
export const KINDS_OF_MEMBERS = ['poll-interval-exceeded', 'left-without-leaving', 'skipped-records'] as const;

/** A request that arrives this soon after the removal of its member has waited in the socket, because the broker's process stood still. */
const STALL_MS = 250;
/** The reason in the LeaveGroup request of Java's consumer (KIP-800). */
const POLL_TIMEOUT = /poll timeout has expired/;

/** Other causes that can keep a member from reaching its coordinator. */
type Surroundings = Pick<ObservedBrokers, 'now' | 'isCalmSince' | 'hasAdvancedSince'>;

export class Departures implements Check {
  readonly apis = MEMBER_APIS;
  readonly #context: CheckContext;
  readonly #surroundings: Surroundings;
  /** Removals that a stall of the broker could explain, by member. */
  readonly #removals = new Map<
    string,
    { readonly finding: Observed; readonly atMs: number; readonly isOfSession: boolean }
  >();
  /** The member that has left over a connection, without a reason, after more than its poll interval. */
  readonly #left = new WeakMap<Link, Joining & { readonly last: SeenRequest }>();

  constructor(context: CheckContext, surroundings: Surroundings) {
    this.#context = context;
    this.#surroundings = surroundings;
  }

  /** After this time, `inspect` reports or has dismissed all removals so far. */
  get decidedMs(): number {
    return ([...this.#removals.values()].at(-1)?.atMs ?? -Infinity) + STALL_MS;
  }

  requested(exchange: Exchange, request: SeenRequest): undefined {
    if (exchange.body === undefined) return;
    const { groupId, memberId } = exchange.body as OfMember;
    const leaving = leavingOf(exchange);
    for (const each of leaving ?? []) this.#leaves(groupId, each.memberId, each.reason, request);
    if (leaving !== undefined) return;
    this.#returns(memberKey(groupId, memberId ?? ''), request);
    const joining = joiningOf(exchange);
    if (joining !== undefined) this.#joins(joining, request);
  }

  /** Call it before the account forgets the members. */
  changed({ groupId, reason }: GroupEvent): void {
    if (reason.kind === 'membersJoined') for (const id of reason.missingIds) this.#removed(groupId, id, false);
    if (reason.kind === 'membersTimedOut')
      for (const id of reason.memberIds) this.#removed(groupId, id, reason.timeout === 'session');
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

  #returns(key: string, request: SeenRequest): void {
    const removal = this.#removals.get(key);
    if (removal === undefined || request.arrivedMs - removal.atMs > STALL_MS) return;
    if (removal.isOfSession || followsRebalance(request)) this.#removals.delete(key);
  }

  #leaves(groupId: string, memberId: string, reason: string | null, request: SeenRequest): void {
    this.#returns(memberKey(groupId, memberId), request);
    const joined = this.#context.account.members.get(groupId, memberId)?.joined;
    if (joined === undefined) return;
    const member = { ...joined, last: request };
    if (POLL_TIMEOUT.test(reason ?? '')) {
      const message = `left the group ${JSON.stringify(member.groupId)}, because the application did not poll for ${member.pollIntervalMs} ms`;
      return this.#context.report.add(slowMember(member, 'error', message));
    }
    const leavesWhenSlow = request.client.library === 'librdkafka' || request.client.library === 'java';
    const wasLongEnough = request.arrivedMs - joined.request.arrivedMs >= member.pollIntervalMs;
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

  #removed(groupId: string, memberId: string, isOfSession: boolean): void {
    const member = this.#context.account.members.get(groupId, memberId);
    // A heartbeat that has just arrived shows a live session, but does not follow a rebalance.
    if (member?.joined === undefined || !member.isServed || (isOfSession && member.isWaiting)) return;
    const { last } = member;
    const { pollIntervalMs, staysOnPurpose } = member.joined;
    const { link, client } = last;
    const nowMs = systemClock.elapsed();
    const sinceMs = isOfSession || link.isLeft ? last.arrivedMs : Math.min(last.arrivedMs, nowMs - pollIntervalMs);
    if (client.isDisturbedSince(sinceMs) || !this.#surroundings.isCalmSince(last.arrivedMs)) return;
    const group = JSON.stringify(groupId);
    if (link.isLeft && !staysOnPurpose)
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
        atMs: this.#surroundings.now(),
      });
    if (link.context.isClosed || this.#surroundings.hasAdvancedSince(sinceMs)) return;
    const what = isOfSession
      ? 'sent no heartbeat during its session timeout'
      : `did not follow a rebalance within ${pollIntervalMs} ms`;
    const message = `was removed from the group ${group}, because it ${what}. It was connected, so its processing may take too long`;
    this.inspect();
    this.#removals.set(memberKey(groupId, memberId), {
      finding: { ...slowMember(member, 'warning', message), atMs: this.#surroundings.now() },
      atMs: nowMs,
      isOfSession,
    });
  }
}

function slowMember(
  { groupId, last }: { readonly groupId: string; readonly last: SeenRequest },
  severity: Observed['severity'],
  what: string,
): Observed {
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
