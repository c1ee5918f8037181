/** Rebalances of classic groups (GroupMetadataManager: prepareRebalance to completeClassicGroupJoin). */
import { ErrorCode } from '../../wire/index.ts';
import { answerJoin, joinResponse, rejectSync } from '../answers.ts';
import type { ClassicGroup } from './classic-group.ts';
import type { GroupChangeReason } from '../group-events.ts';
import { removeMember, restartSession } from './members.ts';
import type { Step } from '../step.ts';

/** Starts a rebalance, or completes the one in progress if all members have joined. */
export function rebalance(step: Step, group: ClassicGroup, reason: GroupChangeReason): void {
  if (group.state !== 'PreparingRebalance') return prepareRebalance(step, group, reason);
  step.report(group, reason, group.state);
  completeJoinIfAllJoined(step, group);
}

export function prepareRebalance(step: Step, group: ClassicGroup, reason: GroupChangeReason): void {
  const { config, now, elapsed, soft } = step;
  if (group.state === 'CompletingRebalance') discardAssignments(step, group, ErrorCode.REBALANCE_IN_PROGRESS);
  soft.deadlines.cancel(group.syncDeadline);
  const isInitial = group.state === 'Empty';
  group.transitionTo('PreparingRebalance', now);
  step.report(group, reason);
  if (isInitial) {
    const delayMs = config.initialRebalanceDelayMs;
    group.initialDelay = { delayMs, remainingMs: Math.max(group.rebalanceTimeoutMs - delayMs, 0) };
    soft.deadlines.set(group.joinDeadline, elapsed + delayMs);
  } else if (group.allMembersJoined) {
    completeJoin(step, group);
  } else {
    soft.deadlines.set(group.joinDeadline, elapsed + group.rebalanceTimeoutMs);
  }
}

/** Discards all assignments, answers pending SyncGroup requests with an error, and restarts those members' sessions. */
export function discardAssignments(step: Step, group: ClassicGroup, errorCode: number): void {
  for (const member of group.members.values()) {
    member.assignment = Buffer.alloc(0);
    if (rejectSync(step, member, errorCode)) restartSession(step, member);
  }
}

/** An initial rebalance always waits for its delay. */
export function completeJoinIfAllJoined(step: Step, group: ClassicGroup): void {
  if (group.state !== 'PreparingRebalance' || group.previousState === 'Empty' || !group.allMembersJoined) return;
  completeJoin(step, group);
}

/** Extends an initial rebalance by another delay if members have joined, up to the rebalance timeout. */
export function joinDeadlineReached(step: Step, group: ClassicGroup): void {
  const { initialDelay } = group;
  if (initialDelay === undefined || !group.newMemberAdded || initialDelay.remainingMs === 0) {
    completeJoin(step, group);
    return;
  }
  group.newMemberAdded = false;
  const delayMs = Math.min(step.config.initialRebalanceDelayMs, initialDelay.remainingMs);
  group.initialDelay = { delayMs, remainingMs: Math.max(initialDelay.remainingMs - initialDelay.delayMs, 0) };
  step.soft.deadlines.set(group.joinDeadline, step.elapsed + delayMs);
}

/**
 * Starts the next generation with the members that rejoined and all static members, which may be absent temporarily.
 */
function completeJoin(step: Step, group: ClassicGroup): void {
  const { deadlines } = step.soft;
  deadlines.cancel(group.joinDeadline);
  group.initialDelay = undefined;
  const missing = [...group.members.values()].filter(
    ({ waitingJoin, groupInstanceId }) => waitingJoin === undefined && groupInstanceId === null,
  );
  for (const member of missing) removeMember(step, group, member, { hasTimedOut: true });
  const missingIds = missing.map(({ memberId }) => memberId);
  if (!group.electJoinedLeader() && group.members.size > 0) {
    // Only static members remain and none has rejoined: wait until one rejoins or their sessions expire.
    deadlines.set(group.joinDeadline, step.elapsed + Math.max(group.rebalanceTimeoutMs, 1));
    if (missingIds.length > 0)
      step.report(group, { kind: 'membersTimedOut', memberIds: missingIds, timeout: 'join' }, group.state);
    return;
  }
  group.beginGeneration(step.now);
  step.report(group, { kind: 'membersJoined', count: group.members.size, missingIds });
  if (group.state === 'Empty') {
    step.writeGroup(group);
    return;
  }
  for (const member of group.members.values()) {
    answerJoin(step, group, member, joinResponse(group, member));
    restartSession(step, member);
    member.isNew = false;
    group.pendingSync.add(member.memberId);
  }
  deadlines.set(group.syncDeadline, step.elapsed + group.rebalanceTimeoutMs);
}
