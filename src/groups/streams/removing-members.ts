/** Members that leave a streams group or time out (GroupMetadataManager.streamsGroupLeave). */
import type { StreamsGroupHeartbeatRequest } from '../../wire/messages/index.ts';
import type { GroupChangeReason } from '../group-events.ts';
import type { MemberTimeout, ModernDue } from '../modern/modern-group.ts';
import { cancelMemberTimers } from '../modern/timers.ts';
import { Refusal } from '../refusal.ts';
import type { Step } from '../step.ts';
import { existingGroup, existingMember, storedGroup } from './find-member.ts';
import type { Group } from './streams-group.ts';
import { STATIC_LEAVE_EPOCH } from './streams-member.ts';
import { memoryOf } from './streams-memory.ts';
import { memberAssignmentRecord, memberTombstones, targetRecord } from './streams-records.ts';
import { NO_TASKS } from './tasks.ts';

/** Returns an error, or undefined if the member has left. */
export function leave(step: Step, request: StreamsGroupHeartbeatRequest): Refusal | undefined {
  const { groupId, memberId, memberEpoch } = request;
  const group = existingGroup(step, groupId);
  if (group instanceof Refusal) return group;
  const member = existingMember(group, request);
  // A member that has timed out can still stop the others.
  if (request.shutdownApplication && group.members.size > 0) memoryOf(step, groupId).shutdownBy ??= memberId;
  if (member instanceof Refusal) return member;
  if (memberEpoch !== STATIC_LEAVE_EPOCH) {
    const reason = { kind: 'membersLeft', members: [{ memberId, clientReason: null }] } as const;
    removeMember(step, { groupId, group, memberId }, reason);
    return undefined;
  }
  // Its replacement starts at epoch 0, and must be able to commit the offsets of these tasks.
  const assigned = { ...member.assigned, active: new Map([...member.assigned.active.keys()].map((task) => [task, 0])) };
  step.records.push(memberAssignmentRecord(groupId, { ...member, memberEpoch, assigned, revoking: NO_TASKS }));
  step.reasons.set(groupId, { kind: 'staticMemberStopped', memberId });
  return undefined;
}

export function memberTimedOut(step: Step, due: ModernDue & { readonly timer: MemberTimeout }): void {
  const { groupId, memberId, timer: timeout } = due;
  const group = storedGroup(step, groupId);
  const member = group?.members.get(memberId);
  if (group === undefined || member === undefined) return;
  // The member has reached a later epoch since, which has its own deadline.
  if (timeout === 'rebalance' && member.memberEpoch !== due.memberEpoch) return;
  removeMember(step, { groupId, group, memberId }, { kind: 'membersTimedOut', memberIds: [memberId], timeout });
}

function removeMember(
  step: Step,
  { groupId, group, memberId }: { readonly groupId: string; readonly group: Group; readonly memberId: string },
  reason: GroupChangeReason,
): void {
  const epoch = group.groupEpoch + 1;
  const value = { ...group.facts, epoch, metadataHash: group.metadataHash };
  step.records.push(...memberTombstones(groupId, memberId), { type: 'streamsGroup', groupId, value });
  step.reasons.set(groupId, reason);
  forgetMember(step, groupId, memberId);
  if (group.members.size > 1) return;
  // An empty group has nothing to assign, and its next member must not wait for the assignment interval.
  step.records.push(targetRecord(groupId, epoch, 0));
  memoryOf(step, groupId).shutdownBy = undefined;
}

export function forgetMember(step: Step, groupId: string, memberId: string): void {
  cancelMemberTimers(step, groupId, memberId);
  memoryOf(step, groupId).offsets.delete(memberId);
}
