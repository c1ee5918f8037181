/**
 * Moves a member from its current to its target assignment in two phases (CurrentAssignmentBuilder). The member revokes
 * partitions before its epoch increases, and gets new partitions once their previous owners have revoked them.
 */
import type { DeepReadonly } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { isOwned, type Group } from './consumer-group.ts';
import { memberAssignmentRecord } from './consumer-group-records.ts';
import { isReconciledTo, MemberState, type Member, type OwnedPartitions } from './consumer-member.ts';
import { cancelRebalanceTimeout, startRebalanceTimeout } from './consumer-timeouts.ts';
import type { GroupChange } from '../group-change.ts';
import type { ListedPartitions } from '../partitions.ts';
import { Refusal } from '../refusal.ts';
import type { Step } from '../step.ts';
import { idsOfTopics } from '../modern/subscribed-ids.ts';
import { subscribedNamesOf } from './subscribed-topics.ts';
import type { Target } from './target-assignment.ts';

type Owned = DeepReadonly<OwnedPartitions>;

const NO_PARTITIONS: ReadonlyMap<number, number> = new Map();

export interface ReconcileInput {
  readonly groupId: string;
  readonly group: Group;
  readonly member: Member;
  readonly target: Target;
  readonly hasSubscriptionChanged: boolean;
  /** The owned partitions in the heartbeat; null if unchanged since the last heartbeat. */
  readonly reported: readonly ListedPartitions[] | null;
}

/** Returns the reconciled member, and writes its assignment record if it changed. */
export function reconcile(step: Step, change: GroupChange, input: ReconcileInput): Member | Refusal {
  const { groupId, member, target, hasSubscriptionChanged } = input;
  if (!hasSubscriptionChanged && isReconciledTo(member, target.epoch)) return member;
  const after = reconciled(step, input);
  if (after instanceof Refusal || after === member || isSame(after, member)) return after;
  change.write(memberAssignmentRecord(groupId, after));
  // Members with the classic protocol have join and sync deadlines instead.
  if (after.classic === null) {
    const mustRevoke = after.state === MemberState.unrevokedPartitions;
    change.onApply(() =>
      mustRevoke ? startRebalanceTimeout(step, groupId, after) : cancelRebalanceTimeout(step, groupId, after.memberId),
    );
  }
  return after;
}

function reconciled(step: Step, input: ReconcileInput): Member | Refusal {
  const { member, target, hasSubscriptionChanged, reported } = input;
  switch (member.state) {
    case MemberState.stable:
      if (member.memberEpoch !== target.epoch) return nextAssignment(step, input, member.memberEpoch);
      return hasSubscriptionChanged ? revokeUnsubscribed(step, input) : member;
    case MemberState.unrevokedPartitions:
      if (!mayStillOwn(reported, member.pendingRevocation)) return nextAssignment(step, input, member.memberEpoch);
      return hasSubscriptionChanged ? revokeUnsubscribed(step, input) : member;
    case MemberState.unreleasedPartitions:
      return nextAssignment(step, input, member.memberEpoch);
    default:
      // The record was written by a later release that has more states.
      if (reported === null || reported.length > 0)
        return new Refusal(
          ErrorCode.FENCED_MEMBER_EPOCH,
          'The consumer group member is in a unknown state. The member must abandon all its partitions and rejoin.',
        );
      return nextAssignment(step, input, target.epoch);
  }
}

/** Whether the member may still own some of these partitions: it reports one of them, or does not report at all. */
function mayStillOwn(reported: readonly ListedPartitions[] | null, owned: Owned): boolean {
  if (reported === null) return true;
  return reported.some(({ topicId, partitions }) => {
    const there = owned.get(topicId);
    return there !== undefined && partitions.some((partition) => there.has(partition));
  });
}

function subscribedIds(step: Step, { member, group }: ReconcileInput): ReadonlySet<string> {
  const { topics } = step.environment.image();
  return idsOfTopics(subscribedNamesOf(member, group.regexes), topics);
}

/**
 * Revokes partitions of topics that the member no longer subscribes to, without waiting for a new target assignment.
 */
function revokeUnsubscribed(step: Step, input: ReconcileInput): Member {
  const { member, reported } = input;
  const subscribed = subscribedIds(step, input);
  const assigned = new Map<string, ReadonlyMap<number, number>>();
  const pending = new Map<string, ReadonlyMap<number, number>>(member.pendingRevocation);
  for (const [topicId, partitions] of member.assigned) {
    if (subscribed.has(topicId)) assigned.set(topicId, partitions);
    else pending.set(topicId, new Map([...(pending.get(topicId) ?? NO_PARTITIONS), ...partitions]));
  }
  if (assigned.size === member.assigned.size) return member;
  const after = { ...member, previousMemberEpoch: member.memberEpoch, assigned };
  if (!mayStillOwn(reported, pending)) return after;
  return { ...after, state: MemberState.unrevokedPartitions, pendingRevocation: pending };
}

/**
 * The next assignment: without the partitions to revoke, or, once they are revoked, with all free target partitions.
 */
function nextAssignment(step: Step, input: ReconcileInput, memberEpoch: number): Member {
  const { group, member, target, reported } = input;
  const subscribed = subscribedIds(step, input);
  const assigned = new Map<string, Map<number, number>>();
  const toRevoke = new Map<string, Map<number, number>>();
  const free: [topicId: string, partition: number][] = [];
  let hasUnreleased = false;
  for (const topicId of new Set([...target.partitions.keys(), ...member.assigned.keys()])) {
    const wanted = subscribed.has(topicId) ? target.partitions.get(topicId) : undefined;
    const owned = member.assigned.get(topicId) ?? NO_PARTITIONS;
    for (const [partition, epoch] of owned)
      put(wanted?.has(partition) ? assigned : toRevoke, topicId, partition, epoch);
    for (const partition of wanted ?? []) {
      if (owned.has(partition)) continue;
      // The member can keep a partition whose revocation it has not confirmed yet.
      const isReleased =
        !isOwned(group, topicId, partition) || member.pendingRevocation.get(topicId)?.has(partition) === true;
      if (isReleased) free.push([topicId, partition]);
      else hasUnreleased = true;
    }
  }
  if (toRevoke.size > 0 && mayStillOwn(reported, toRevoke)) {
    return {
      ...member,
      state: MemberState.unrevokedPartitions,
      memberEpoch,
      previousMemberEpoch: member.memberEpoch,
      assigned,
      pendingRevocation: toRevoke,
    };
  }
  for (const [topicId, partition] of free) put(assigned, topicId, partition, target.epoch);
  return {
    ...member,
    state: hasUnreleased ? MemberState.unreleasedPartitions : MemberState.stable,
    memberEpoch: target.epoch,
    previousMemberEpoch: member.memberEpoch,
    assigned,
    pendingRevocation: new Map(),
  };
}

function put(owned: OwnedPartitions, topicId: string, partition: number, epoch: number): void {
  const partitions = owned.get(topicId);
  if (partitions === undefined) owned.set(topicId, new Map([[partition, epoch]]));
  else partitions.set(partition, epoch);
}

function isSame(a: Member, b: Member): boolean {
  return (
    a.state === b.state &&
    a.memberEpoch === b.memberEpoch &&
    a.previousMemberEpoch === b.previousMemberEpoch &&
    isSameOwned(a.assigned, b.assigned) &&
    isSameOwned(a.pendingRevocation, b.pendingRevocation)
  );
}

/** Whether both have the same partitions with the same epochs. */
export function isSameOwned(a: Owned, b: Owned): boolean {
  if (a.size !== b.size) return false;
  for (const [topicId, partitions] of a) {
    const others = b.get(topicId);
    if (others?.size !== partitions.size) return false;
    for (const [partition, epoch] of partitions) if (others.get(partition) !== epoch) return false;
  }
  return true;
}
