/** Validates offset commits and fetches by member epochs (validateOffsetCommit and -Fetch of ConsumerGroup and StreamsGroup). */
import { ErrorCode } from '../../wire/index.ts';
import type { CommitCheck, Committer } from '../group.ts';

/** The first version of OffsetCommit that supports member epochs. */
const FIRST_WITH_MEMBER_EPOCH = 9;

interface Member {
  readonly memberEpoch: number;
  /** Set for a member of a consumer group that uses the classic protocol. */
  readonly classic?: object | null;
}

const isClassic = ({ classic = null }: Member): boolean => classic !== null;

const staleErrorOf = (member: Member): number =>
  isClassic(member) ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.STALE_MEMBER_EPOCH;

/**
 * Returns an error code for the whole request, or a check for each partition.
 * @param ownedSince the epoch since which the member has a partition; undefined if it does not have it
 */
export function checkMemberCommit<M extends Member>(
  members: ReadonlyMap<string, M>,
  { memberId, memberEpoch, version, instanceId }: Committer,
  ownedSince: (member: M, ...partition: Parameters<CommitCheck>) => number | undefined,
): CommitCheck | number {
  // Admin clients may commit offsets while the group is empty.
  if (memberEpoch < 0 && members.size === 0) return ErrorCode.NONE;
  if (version === undefined && memberEpoch === -1 && memberId === '' && instanceId === null) return ErrorCode.NONE;
  const member = members.get(memberId);
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  if (version !== undefined && version < FIRST_WITH_MEMBER_EPOCH && !isClassic(member))
    return ErrorCode.UNSUPPORTED_VERSION;
  if (memberEpoch === member.memberEpoch) return ErrorCode.NONE;
  const stale = staleErrorOf(member);
  if (memberEpoch > member.memberEpoch) return stale;
  // With an older epoch, a member may commit offsets of partitions that it has owned since that epoch (KIP-1251).
  return (topic, partition) =>
    memberEpoch < (ownedSince(member, topic, partition) ?? Infinity) ? stale : ErrorCode.NONE;
}

/** A request that names a member must have its current epoch. */
export function checkMemberFetch(
  members: ReadonlyMap<string, Member>,
  memberId: string | null,
  memberEpoch: number,
): number {
  if (memberId === null && memberEpoch < 0) return ErrorCode.NONE;
  const member = members.get(memberId ?? '');
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  return memberEpoch === member.memberEpoch ? ErrorCode.NONE : staleErrorOf(member);
}
