/** Validates offset commits and fetches of a consumer group (ConsumerGroup.validateOffsetCommit and -Fetch). */
import { ErrorCode } from '../../wire/index.ts';
import type { Group } from './consumer-group.ts';
import type { CommitCheck, Committer } from '../group.ts';
import type { Member } from './consumer-member.ts';

/** The first version of OffsetCommit that supports member epochs. */
const FIRST_WITH_MEMBER_EPOCH = 9;

/** Returns an error code for the whole request, or a check for each partition. */
export function checkConsumerCommit(group: Group, committer: Committer): CommitCheck | number {
  const { memberId, memberEpoch, version, instanceId } = committer;
  // Admin clients may commit offsets while the group is empty.
  if (memberEpoch < 0 && group.members.size === 0) return ErrorCode.NONE;
  if (version === undefined && memberEpoch === -1 && memberId === '' && instanceId === null) return ErrorCode.NONE;
  const member = group.members.get(memberId);
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  if (version !== undefined && version < FIRST_WITH_MEMBER_EPOCH && member.classic === null)
    return ErrorCode.UNSUPPORTED_VERSION;
  if (memberEpoch === member.memberEpoch) return ErrorCode.NONE;
  const stale = staleErrorOf(member);
  if (memberEpoch > member.memberEpoch) return stale;
  // With an older epoch, a member may commit offsets of partitions that it has owned since that epoch (KIP-1251).
  return ({ topicId }, partition) => {
    const since = member.assigned.get(topicId)?.get(partition) ?? member.pendingRevocation.get(topicId)?.get(partition);
    return since === undefined || memberEpoch < since ? stale : ErrorCode.NONE;
  };
}

const staleErrorOf = ({ classic }: Member): number =>
  classic === null ? ErrorCode.STALE_MEMBER_EPOCH : ErrorCode.ILLEGAL_GENERATION;

/** A request that names a member must have its current epoch. */
export function checkConsumerFetch(group: Group, memberId: string | null, memberEpoch: number): number {
  if (memberId === null && memberEpoch < 0) return ErrorCode.NONE;
  const member = group.members.get(memberId ?? '');
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  return memberEpoch === member.memberEpoch ? ErrorCode.NONE : staleErrorOf(member);
}
