/** Starts and cancels the deadlines of consumer groups' members. */
import type { MemberTimeout, TimerKey } from '../modern/modern-group.ts';
import { cancelTimer, forgetGroup, isTimerRunning, startTimer } from '../modern/timers.ts';
import type { Step } from '../step.ts';
import { groupTombstones } from './consumer-group-records.ts';
import type { Group } from './consumer-group.ts';

const key = (groupId: string, memberId: string, timer: MemberTimeout): TimerKey => ({
  type: 'consumer',
  groupId,
  memberId,
  timer,
});

/** Restarts the member's session timeout. */
export function restartMemberSession(step: Step, groupId: string, memberId: string, timeoutMs?: number): void {
  startTimer(step, key(groupId, memberId, 'session'), timeoutMs ?? step.config.consumer.sessionTimeoutMs(groupId));
}

/** Starts the rebalance timeout: the member is removed if it does not revoke its partitions in time. */
export function startRebalanceTimeout(
  step: Step,
  groupId: string,
  member: { readonly memberId: string; readonly memberEpoch: number; readonly rebalanceTimeoutMs: number },
): void {
  startTimer(step, key(groupId, member.memberId, 'rebalance'), member.rebalanceTimeoutMs, member.memberEpoch);
}

export function cancelRebalanceTimeout(step: Step, groupId: string, memberId: string): void {
  cancelTimer(step, key(groupId, memberId, 'rebalance'));
}

/** Starts the join timeout of a member with the classic protocol, unless it runs already. Call it when the member must rejoin. */
export function startJoinTimeout(step: Step, groupId: string, memberId: string, timeoutMs: number): void {
  const join = key(groupId, memberId, 'join');
  if (!isTimerRunning(step, join)) startTimer(step, join, timeoutMs);
}

/** Starts the sync timeout after a JoinGroup: the member must send SyncGroup in time. */
export function startSyncTimeout(step: Step, groupId: string, memberId: string, timeoutMs: number): void {
  cancelTimer(step, key(groupId, memberId, 'join'));
  startTimer(step, key(groupId, memberId, 'sync'), timeoutMs);
}

export function cancelSyncTimeout(step: Step, groupId: string, memberId: string): void {
  cancelTimer(step, key(groupId, memberId, 'sync'));
}

/** Deletes an empty group except its offsets. */
export function dropConsumerGroup(step: Step, groupId: string, group: Group): void {
  for (const record of groupTombstones(groupId, group)) step.records.push(record);
  forgetGroup(step, groupId);
}
