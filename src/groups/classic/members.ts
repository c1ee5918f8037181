import { ErrorCode } from '../../wire/index.ts';
import { answerJoin, rejectSync, joinError } from '../answers.ts';
import type { ClassicGroup, Member } from './classic-group.ts';
import type { Step } from '../step.ts';

/** Finds the request's member, or returns an error code if it is unknown or fenced. */
export function validateMember(group: ClassicGroup, memberId: string, groupInstanceId: string | null): Member | number {
  if (groupInstanceId !== null) {
    const current = group.staticMembers.get(groupInstanceId);
    if (current === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    if (current !== memberId) return ErrorCode.FENCED_INSTANCE_ID;
  }
  return group.members.get(memberId) ?? ErrorCode.UNKNOWN_MEMBER_ID;
}

/** Restarts the member's session timeout. */
export function restartSession(step: Step, member: Member, timeoutMs = member.sessionTimeoutMs): void {
  step.soft.deadlines.set(member.session, step.elapsed + timeoutMs);
}

/** Removes the member and answers its pending requests with an error, so that a live client rejoins. */
export function removeMember(step: Step, group: ClassicGroup, member: Member, { hasTimedOut = false } = {}): void {
  step.soft.departures.add(group.groupId, member, group.subscribedTopics ?? [], hasTimedOut, step.elapsed);
  step.soft.deadlines.cancel(member.session);
  answerJoin(step, group, member, joinError(ErrorCode.UNKNOWN_MEMBER_ID));
  rejectSync(step, member, ErrorCode.UNKNOWN_MEMBER_ID);
  group.remove(member);
}

/** Removes an assigned member id that has not joined yet. Returns false if it is unknown. */
export function removePending(step: Step, group: ClassicGroup, memberId: string): boolean {
  const pending = group.pendingMembers.get(memberId);
  if (pending === undefined) return false;
  step.soft.deadlines.cancel(pending);
  return group.pendingMembers.delete(memberId);
}
