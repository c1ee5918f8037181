/** Removes members that left or timed out from a consumer group (GroupMetadataManager.consumerGroupFenceMembers). */
import { count, countTopics, type Group } from './consumer-group.ts';
import { groupRecord, memberTombstones, regexTombstone, targetRecord } from './consumer-group-records.ts';
import { regexOf, type Member } from './consumer-member.ts';
import { cancelMemberTimers } from '../modern/timers.ts';
import { downgrade, mayDowngrade } from '../downgrading.ts';
import { GroupChange } from '../group-change.ts';
import type { GroupChangeReason } from '../group-events.ts';
import { metadataHash } from '../modern/metadata-hash.ts';
import type { Step } from '../step.ts';
import type { MemberTimeout, ModernDue } from '../modern/modern-group.ts';

export function fenceMembers(
  step: Step,
  change: GroupChange,
  {
    groupId,
    group,
    leaving,
    reason,
  }: { groupId: string; group: Group; leaving: readonly Member[]; reason: GroupChangeReason },
): void {
  if (leaving.length === 0) return;
  change.onApply(() => {
    for (const member of leaving)
      step.soft.departures.add(
        groupId,
        member,
        member.subscribedTopicNames,
        reason.kind === 'membersTimedOut',
        step.elapsed,
      );
  });
  const leavingIds = new Set(leaving.map(({ memberId }) => memberId));
  const left = [...group.members.values()].filter(({ memberId }) => !leavingIds.has(memberId));
  if (mayDowngrade(step, left) && downgrade(step, change, { groupId, group, members: left, rebalance: reason })) return;
  for (const memberId of leavingIds) change.write(...memberTombstones(groupId, memberId));
  const subscriptions = new Map(group.subscriptions);
  for (const { subscribedTopicNames } of leaving)
    countTopics(subscriptions, subscribedTopicNames, { byName: -1, byRegex: 0 });
  for (const regex of regexesOnlyOf(group, leaving)) {
    change.write(regexTombstone(groupId, regex));
    countTopics(subscriptions, group.regexes.get(regex)?.topics ?? [], { byName: 0, byRegex: -1 });
  }
  const hash = metadataHash(subscriptions.keys(), step.environment.image());
  change.write(groupRecord(groupId, group.groupEpoch + 1, hash));
  // An empty group has nothing to assign, and its next member must not wait for the assignment interval.
  if (left.length === 0) change.write(targetRecord(groupId, group.groupEpoch + 1, 0));
  change.onApply(() => {
    step.reasons.set(groupId, reason);
    for (const memberId of leavingIds) cancelMemberTimers(step, groupId, memberId);
  });
}

function regexesOnlyOf(group: Group, members: readonly Member[]): string[] {
  const subscribers = new Map<string, number>();
  for (const member of members) {
    const regex = regexOf(member);
    if (regex !== undefined) count(subscribers, regex, 1);
  }
  return [...subscribers].filter(([regex, n]) => group.regexSubscribers.get(regex) === n).map(([regex]) => regex);
}

/** Removes a member whose session, rebalance, join or sync timeout has expired. */
export function memberTimedOut(step: Step, due: ModernDue & { readonly timer: MemberTimeout }): void {
  const { groupId, memberId, timer: timeout } = due;
  const group = step.consumerGroup(groupId);
  const member = group?.members.get(memberId);
  if (group === undefined || member === undefined) {
    // Another member has replaced this static member.
    cancelMemberTimers(step, groupId, memberId);
    return;
  }
  // The member has reached a later epoch since, which has its own deadline.
  if (timeout === 'rebalance' && member.memberEpoch !== due.memberEpoch) return;
  const change = new GroupChange();
  const reason = { kind: 'membersTimedOut', memberIds: [memberId], timeout } as const;
  fenceMembers(step, change, { groupId, group, leaving: [member], reason });
  change.apply(step);
}
