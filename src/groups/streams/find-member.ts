/** Finds or creates the streams group and the member of a request, and validates member ids and epochs. */
import { ErrorCode } from '../../wire/index.ts';
import type { StreamsGroupHeartbeatRequest } from '../../wire/messages/index.ts';
import type { GroupChange } from '../group-change.ts';
import { Refusal } from '../refusal.ts';
import type { Step } from '../step.ts';
import type { Reported } from './reconciling.ts';
import { newStreamsGroup, type Group } from './streams-group.ts';
import { JOINING_EPOCH, newMember, STATIC_LEAVE_EPOCH, type Member } from './streams-member.ts';
import { ROLES, taskOf } from './tasks.ts';

export function storedGroup(step: Step, groupId: string): Group | undefined {
  const group = step.modernGroup(groupId);
  return group?.type === 'streams' ? (group as Group) : undefined;
}

/** @param name what the message calls a group that does not exist */
export function existingGroup(step: Step, groupId: string, name = 'Group'): Group | Refusal {
  const why = step.hard.groups.has(groupId)
    ? `Group ${groupId} is not a streams group.`
    : `${name} ${groupId} not found.`;
  return storedGroup(step, groupId) ?? new Refusal(ErrorCode.GROUP_ID_NOT_FOUND, why);
}

/** A joining member creates the group, or replaces an empty classic group, whose offsets remain. */
export function groupToJoin(step: Step, change: GroupChange, request: StreamsGroupHeartbeatRequest): Group | Refusal {
  const { groupId, memberId, instanceId } = request;
  if (!step.hard.groups.has(groupId)) return newStreamsGroup();
  const classic = step.group(groupId);
  if (classic?.state === 'Empty') {
    change.write({ type: 'groupMetadata', groupId, value: null });
    change.onApply(() => {
      step.report(classic, { kind: 'groupConverted', from: 'classic', to: 'streams' }, classic.state);
      step.forgetClassicGroup(groupId);
    });
    return newStreamsGroup();
  }
  const group = existingGroup(step, groupId);
  if (group instanceof Refusal) return group;
  const { maxSize } = step.config.streams;
  if (group.members.size < maxSize || group.members.has(memberId) || staticMember(group, instanceId) !== undefined)
    return group;
  return new Refusal(
    ErrorCode.GROUP_MAX_SIZE_REACHED,
    `The streams group has reached its maximum capacity of ${maxSize} members.`,
  );
}

function staticMember(group: Group, instanceId: string | null): Member | undefined {
  const memberId = instanceId === null ? undefined : group.staticMembers.get(instanceId);
  return memberId === undefined ? undefined : group.members.get(memberId);
}

export function existingMember(
  group: Group,
  { groupId, memberId, instanceId }: StreamsGroupHeartbeatRequest,
): Member | Refusal {
  const unknown = (why: string): Refusal => new Refusal(ErrorCode.UNKNOWN_MEMBER_ID, why);
  if (instanceId === null)
    return group.members.get(memberId) ?? unknown(`Member ${memberId} is not a member of group ${groupId}.`);
  const member = staticMember(group, instanceId);
  if (member === undefined) return unknown(`Instance id ${instanceId} is unknown.`);
  if (member.memberId === memberId) return member;
  return new Refusal(
    ErrorCode.FENCED_INSTANCE_ID,
    `Static member ${memberId} with instance id ${instanceId} was fenced by member ${member.memberId}.`,
  );
}

export interface FoundMember {
  readonly member: Member;
  /** The id of the static member whose tasks `member` takes over. */
  readonly replacedId?: string;
}

export function findMember(
  group: Group,
  request: StreamsGroupHeartbeatRequest,
  reported: Reported,
): FoundMember | Refusal {
  const { memberId, memberEpoch, instanceId } = request;
  if (memberEpoch !== JOINING_EPOCH) {
    const member = existingMember(group, request);
    return member instanceof Refusal ? member : (refusalOfEpoch(member, memberEpoch, reported) ?? { member });
  }
  const present = staticMember(group, instanceId);
  if (present === undefined) return { member: group.members.get(memberId) ?? newMember(memberId) };
  if (present.memberEpoch === STATIC_LEAVE_EPOCH)
    return { member: { ...present, memberId, memberEpoch: 0, previousMemberEpoch: 0 }, replacedId: present.memberId };
  return new Refusal(
    ErrorCode.UNRELEASED_INSTANCE_ID,
    `Static member ${memberId} with instance id ${instanceId ?? ''} cannot join the group because the instance id is owned by ${present.memberId} member.`,
  );
}

/** The previous epoch is valid if the member runs only assigned tasks: the response with the new epoch may have been lost. */
function refusalOfEpoch(member: Member, memberEpoch: number, reported: Reported): Refusal | undefined {
  if (memberEpoch === member.memberEpoch) return undefined;
  const isGreater = memberEpoch > member.memberEpoch;
  if (!isGreater && memberEpoch === member.previousMemberEpoch && runsOnlyAssigned(member, reported)) return undefined;
  return new Refusal(
    ErrorCode.FENCED_MEMBER_EPOCH,
    `The streams group member has a ${isGreater ? 'greater' : 'smaller'} member epoch (${memberEpoch}) than the one known by the group coordinator (${member.memberEpoch}). The member must abandon all its partitions and rejoin.`,
  );
}

const runsOnlyAssigned = ({ assigned }: Member, reported: Reported): boolean =>
  reported !== undefined &&
  ROLES.every((role) =>
    reported[role].every(({ subtopologyId, partitions }) =>
      partitions.every((partition) => assigned[role].has(taskOf(subtopologyId, partition))),
    ),
  );
