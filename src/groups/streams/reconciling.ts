/**
 * Moves a member towards its target assignment (CurrentAssignmentBuilder). A member revokes tasks before it gets new
 * ones. A task has at most one active owner, and at most one thread of a process has it, because threads share the state
 * directory.
 */
import { ErrorCode } from '../../wire/index.ts';
import { Refusal } from '../refusal.ts';
import type { Group } from './streams-group.ts';
import { isReconciledTo, MemberState, type Member } from './streams-member.ts';
import {
  byRole,
  NO_TASKS,
  partitionOf,
  ROLES,
  subtopologyOf,
  type Assignment,
  type ByRole,
  type Role,
  type Task,
  type TaskIds,
} from './tasks.ts';

/** A member's target assignment and its epoch. */
export interface Target {
  readonly epoch: number;
  readonly tasks: Assignment;
}

/** The tasks that a heartbeat lists; undefined if they are unchanged. */
export type Reported = ByRole<readonly TaskIds[]> | undefined;

/** Returns the same member if it must wait, or has reached the target already. */
export function reconcile(group: Group, member: Member, target: Target, reported: Reported): Member | Refusal {
  if (isReconciledTo(member, target.epoch)) return member;
  const next = (epoch: number): Member => nextAssignment(group, member, { target, reported, epoch });
  switch (member.state) {
    case MemberState.stable:
    case MemberState.unreleasedTasks:
      return next(member.memberEpoch);
    case MemberState.unrevokedTasks:
      return mayRunAny(reported, member.revoking) ? member : next(member.memberEpoch + 1);
    default:
      if (reported !== undefined && ROLES.every((role) => reported[role].length === 0)) return next(target.epoch);
      return new Refusal(
        ErrorCode.FENCED_MEMBER_EPOCH,
        'The streams group member is in a unknown state. The member must abandon all its tasks and rejoin.',
      );
  }
}

function mayRunAny(reported: Reported, tasks: Assignment): boolean {
  if (reported === undefined) return true;
  return ROLES.some((role) => {
    const running = new Map(
      reported[role].map(({ subtopologyId, partitions }) => [subtopologyId, new Set(partitions)]),
    );
    for (const task of tasks[role].keys()) if (running.get(subtopologyOf(task))?.has(partitionOf(task))) return true;
    return false;
  });
}

/** @param epoch the member's epoch if it must revoke tasks first */
function nextAssignment(
  group: Group,
  member: Member,
  { target, reported, epoch }: { readonly target: Target; readonly reported: Reported; readonly epoch: number },
): Member {
  const { kept, revoking } = divide(member.assigned, target.tasks);
  const granted = { active: [] as Task[], standby: [] as Task[] };
  let isWaiting = false;
  for (const role of ['active', 'standby'] as const) {
    for (const task of target.tasks[role].keys()) {
      if (kept[role].has(task)) continue;
      if (isHeldElsewhere(group, member, task, role)) isWaiting = true;
      else if (role === 'active' || !ROLES.some((each) => member.assigned[each].has(task))) granted[role].push(task);
      else {
        // The member has the state already, so its task becomes a standby without closing it.
        kept.standby.set(task, 0);
        revoking.warmup.delete(task);
      }
    }
  }
  const moved = { ...member, previousMemberEpoch: member.memberEpoch, assigned: kept };
  if (ROLES.some((role) => revoking[role].size > 0) && mayRunAny(reported, revoking))
    return { ...moved, state: MemberState.unrevokedTasks, memberEpoch: epoch, revoking };
  for (const task of granted.standby) kept.standby.set(task, 0);
  for (const task of granted.active) {
    kept.active.set(task, target.epoch);
    kept.standby.delete(task);
    kept.warmup.delete(task);
  }
  const state = isWaiting ? MemberState.unreleasedTasks : MemberState.stable;
  return { ...moved, state, memberEpoch: target.epoch, revoking: NO_TASKS };
}

/** A member keeps the copy of a task that it will run, so that the state stays up to date until then. */
function divide(assigned: Assignment, target: Assignment): Record<'kept' | 'revoking', ByRole<Map<Task, number>>> {
  const kept = byRole(() => new Map<Task, number>());
  const revoking = byRole(() => new Map<Task, number>());
  for (const role of ROLES)
    assigned[role].forEach((since, task) =>
      (target[role].has(task) || target.active.has(task) ? kept : revoking)[role].set(task, since),
    );
  return { kept, revoking };
}

/** Whether the member must wait until the task is revoked. It does not wait for a role that it has itself. */
function isHeldElsewhere(group: Group, member: Member, task: Task, wanted: Role): boolean {
  for (const holderId of group.holders.get(task) ?? []) {
    const { metadata, assigned, revoking } = group.members.get(holderId) as Member;
    const isSameProcess = metadata.processId === member.metadata.processId;
    for (const role of ROLES) {
      if (!assigned[role].has(task) && !revoking[role].has(task)) continue;
      if (role === 'active' && wanted === 'active') return true;
      if (isSameProcess && !member.assigned[role].has(task)) return true;
    }
  }
  return false;
}
