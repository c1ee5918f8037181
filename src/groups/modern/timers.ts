/** The timers and other in-memory state of consumer, share and streams groups. */
import { deadline } from '../deadlines.ts';
import type { Step } from '../step.ts';
import type { ModernDue, ModernSoftState, TimerKey, Timers } from './modern-group.ts';

export function softStateOf(step: Step, groupId: string): ModernSoftState {
  let soft = step.soft.modern.get(groupId);
  if (soft === undefined) {
    soft = { members: new Map(), timers: {}, topics: undefined, own: undefined };
    step.soft.modern.set(groupId, soft);
  }
  return soft;
}

function existingTimers(step: Step, key: TimerKey): Timers | undefined {
  const soft = step.soft.modern.get(key.groupId);
  return key.timer === 'group' ? soft?.timers : soft?.members.get(key.memberId);
}

function newTimers(step: Step, key: TimerKey): Timers {
  const soft = softStateOf(step, key.groupId);
  if (key.timer === 'group') return soft.timers;
  const timers = {};
  soft.members.set(key.memberId, timers);
  return timers;
}

/** Starts or restarts a timer. When it expires, the kind's `deadlineReached` gets the key and `memberEpoch`. */
export function startTimer(step: Step, key: TimerKey, delayMs: number, memberEpoch = 0): void {
  const timers = existingTimers(step, key) ?? newTimers(step, key);
  const timer = (timers[key.timer] ??= deadline<ModernDue>({ ...key, kind: 'modern', memberEpoch }));
  timer.what.memberEpoch = memberEpoch;
  step.soft.deadlines.set(timer, step.elapsed + delayMs);
}

export function isTimerRunning(step: Step, key: TimerKey): boolean {
  return (existingTimers(step, key)?.[key.timer]?.atMs ?? Infinity) !== Infinity;
}

export function cancelTimer(step: Step, key: TimerKey): void {
  const timer = existingTimers(step, key)?.[key.timer];
  if (timer !== undefined) step.soft.deadlines.cancel(timer);
}

function cancelAll(step: Step, timers: Timers = {}): void {
  for (const timer of Object.values(timers)) step.soft.deadlines.cancel(timer);
}

export function cancelMemberTimers(step: Step, groupId: string, memberId: string): void {
  const members = step.soft.modern.get(groupId)?.members;
  cancelAll(step, members?.get(memberId));
  members?.delete(memberId);
}

/** Removes the in-memory state of a group that was deleted or converted. */
export function forgetGroup(step: Step, groupId: string): void {
  const soft = step.soft.modern.get(groupId);
  if (soft === undefined) return;
  for (const timers of [soft.timers, ...soft.members.values()]) cancelAll(step, timers);
  step.soft.modern.delete(groupId);
}

/** Whether topics may have changed since the coordinator last computed the group's metadata hash. */
export function mayHaveOtherTopics(step: Step, groupId: string): boolean {
  return step.soft.modern.get(groupId)?.topics !== step.environment.image().topics;
}
