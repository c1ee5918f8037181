/** Finds or creates the consumer group and the member of a request, and validates member ids and epochs. */
import { ErrorCode } from '../../wire/index.ts';
import { groupWith, newConsumerGroup, type Group } from './consumer-group.ts';
import {
  memberAssignmentRecord,
  memberRecord,
  memberTargetRecord,
  memberTombstones,
} from './consumer-group-records.ts';
import { STATIC_LEAVE_EPOCH, newMember, type Member } from './consumer-member.ts';
import type { GroupChange } from '../group-change.ts';
import type { ListedPartitions } from '../partitions.ts';
import { Refusal } from '../refusal.ts';
import type { Step } from '../step.ts';
import { upgrade } from '../upgrading.ts';

/** A member, and its group including that member. */
export interface MemberOfGroup {
  readonly group: Group;
  readonly member: Member;
}

/** Finds the consumer group. A joining member creates it, or converts an existing classic group. */
export function consumerGroupFor(
  step: Step,
  change: GroupChange,
  groupId: string,
  isJoining: boolean,
): Group | Refusal {
  const group = step.consumerGroup(groupId);
  if (group !== undefined) return group;
  if (step.modernGroup(groupId) !== undefined) return notFound(`Group ${groupId} is not a consumer group.`);
  const classic = step.group(groupId);
  if (classic === undefined) return isJoining ? newConsumerGroup() : notFound(`Consumer group ${groupId} not found.`);
  if (!isJoining) return notFound(`Group ${groupId} is not a consumer group.`);
  if (classic.state !== 'Empty') return upgrade(step, change, classic);
  // Deletes the classic group, but not its offsets.
  change.write({ type: 'groupMetadata', groupId, value: null });
  change.onApply(() => {
    step.report(classic, { kind: 'groupConverted', from: 'classic', to: 'consumer' }, classic.state);
    step.forgetClassicGroup(groupId);
  });
  return newConsumerGroup();
}

/** Finds an existing consumer group. */
export function existingConsumerGroup(step: Step, groupId: string): Group | Refusal {
  const group = step.consumerGroup(groupId);
  if (group !== undefined) return group;
  const isThere = step.hard.groups.has(groupId);
  return notFound(isThere ? `Group ${groupId} is not a consumer group.` : `Group ${groupId} not found.`);
}

const notFound = (why: string): Refusal => new Refusal(ErrorCode.GROUP_ID_NOT_FOUND, why);

export function refusalIfFull(step: Step, group: Group, memberId: string): Refusal | undefined {
  const { maxSize } = step.config.consumer;
  if (group.members.size < maxSize || group.members.has(memberId)) return undefined;
  return new Refusal(
    ErrorCode.GROUP_MAX_SIZE_REACHED,
    `The consumer group has reached its maximum capacity of ${maxSize} members.`,
  );
}

export interface MemberQuery {
  readonly groupId: string;
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly isJoining: boolean;
  /** Epoch and owned partitions in a ConsumerGroupHeartbeat; undefined for members with the classic protocol. */
  readonly reported: { readonly memberEpoch: number; readonly owned: readonly ListedPartitions[] | null } | undefined;
  /** The client's reason for joining (KIP-800); only the classic protocol has this field. */
  readonly clientReason?: string | null;
}

export function findMember(step: Step, change: GroupChange, group: Group, query: MemberQuery): MemberOfGroup | Refusal {
  return query.instanceId === null
    ? findDynamicMember(group, query)
    : findStaticMember(step, change, group, { ...query, instanceId: query.instanceId });
}

function findDynamicMember(group: Group, query: MemberQuery): MemberOfGroup | Refusal {
  const { groupId, memberId, isJoining } = query;
  const member = group.members.get(memberId) ?? (isJoining ? newMember(memberId) : undefined);
  if (member === undefined) return unknownMember(`Member ${memberId} is not a member of group ${groupId}.`);
  return refusalOfEpoch(member, query) ?? { group, member };
}

function findStaticMember(
  step: Step,
  change: GroupChange,
  group: Group,
  query: MemberQuery & { readonly instanceId: string },
): MemberOfGroup | Refusal {
  const { groupId, memberId, instanceId, isJoining, reported, clientReason = null } = query;
  const present = staticMember(group, instanceId);
  if (!isJoining) {
    const member = present ?? unknownMember(`Instance id ${instanceId} is unknown.`);
    if (member instanceof Refusal) return member;
    return refusalIfFenced(member, memberId, instanceId) ?? refusalOfEpoch(member, query) ?? { group, member };
  }
  if (present === undefined) return { group, member: group.members.get(memberId) ?? newMember(memberId) };
  const isOfSameProtocol = reported !== undefined && present.classic === null;
  if (isOfSameProtocol && present.memberEpoch !== STATIC_LEAVE_EPOCH)
    return new Refusal(
      ErrorCode.UNRELEASED_INSTANCE_ID,
      `Static member ${memberId} with instance id ${instanceId} cannot join the group because the instance id is owned by ${present.memberId} member.`,
    );
  // The new member takes over the current and target assignment of the member it replaces.
  const member = { ...present, memberId, memberEpoch: 0, previousMemberEpoch: 0 };
  const records = [
    ...memberTombstones(groupId, present.memberId),
    memberRecord(groupId, member),
    memberTargetRecord(groupId, memberId, group.targets.get(present.memberId) ?? new Map<string, Set<number>>()),
    memberAssignmentRecord(groupId, member),
  ];
  change.write(...records);
  const replacedId = present.memberId;
  change.onApply(() =>
    step.reasons.set(
      groupId,
      replacedId === memberId
        ? { kind: 'memberRejoined', memberId, clientReason }
        : { kind: 'memberReplaced', memberId, replacedId, clientReason },
    ),
  );
  return { group: groupWith(group, records), member };
}

export function staticMember(group: Group, instanceId: string): Member | undefined {
  return group.members.get(group.staticMembers.get(instanceId) ?? '');
}

export const unknownMember = (why: string): Refusal => new Refusal(ErrorCode.UNKNOWN_MEMBER_ID, why);

export function refusalIfFenced(member: Member, memberId: string, instanceId: string): Refusal | undefined {
  if (member.memberId === memberId) return undefined;
  return new Refusal(
    ErrorCode.FENCED_INSTANCE_ID,
    `Static member ${memberId} with instance id ${instanceId} was fenced by member ${member.memberId}.`,
  );
}

/**
 * The previous epoch is valid if the owned partitions still match: the response with the new epoch may have been lost.
 */
function refusalOfEpoch(member: Member, { reported }: MemberQuery): Refusal | undefined {
  if (reported === undefined || reported.memberEpoch === 0) return undefined;
  const { memberEpoch, owned } = reported;
  if (memberEpoch > member.memberEpoch) return fenced('greater', memberEpoch, member);
  if (memberEpoch === member.memberEpoch) return undefined;
  if (memberEpoch === member.previousMemberEpoch && owned !== null && owns(member, owned)) return undefined;
  return fenced('smaller', memberEpoch, member);
}

function owns(member: Member, owned: readonly ListedPartitions[]): boolean {
  return owned.every(({ topicId, partitions }) => {
    const assigned = member.assigned.get(topicId);
    return assigned !== undefined && partitions.every((partition) => assigned.has(partition));
  });
}

function fenced(how: string, memberEpoch: number, member: Member): Refusal {
  return new Refusal(
    ErrorCode.FENCED_MEMBER_EPOCH,
    `The consumer group member has a ${how} member epoch (${memberEpoch}) than the one known by the group coordinator (${member.memberEpoch}). The member must abandon all its partitions and rejoin.`,
  );
}
