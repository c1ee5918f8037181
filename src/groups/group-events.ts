/** Events for state changes of groups, for logs and tools: old and new state, generation, and reason. */
import { never, type Logger } from '../base/index.ts';
import type { GroupType } from './group.ts';
import type { MemberTimeout } from './modern/modern-group.ts';

/** `clientReason` is the reason that the client sent (KIP-800), or null. */
export type GroupChangeReason =
  | { readonly kind: 'memberJoined'; readonly memberId: string; readonly clientReason: string | null }
  /**
   * In a stable classic group, the leader rejoins to trigger a new assignment after its client found topic changes. In a consumer
   * group, a static member returns with the same member id.
   */
  | { readonly kind: 'memberRejoined'; readonly memberId: string; readonly clientReason: string | null }
  /** A static member joined with a new member id, for example after a restart (KIP-345). */
  | {
      readonly kind: 'memberReplaced';
      readonly memberId: string;
      readonly replacedId: string;
      readonly clientReason: string | null;
    }
  /** A static member of a consumer group stopped, and keeps its partitions until it joins again or its session expires. */
  | { readonly kind: 'staticMemberStopped'; readonly memberId: string }
  | { readonly kind: 'subscriptionChanged'; readonly memberId: string; readonly clientReason: string | null }
  /** A member of a streams group changed its process, rack, tags or other metadata. */
  | { readonly kind: 'memberChanged'; readonly memberId: string }
  | { readonly kind: 'configsChanged' }
  | { readonly kind: 'membersLeft'; readonly members: readonly LeavingMember[] }
  | { readonly kind: 'membersTimedOut'; readonly memberIds: readonly string[]; readonly timeout: MemberTimeout }
  | { readonly kind: 'topicsChanged' }
  /** A member with the other protocol joined, or the last member with the consumer protocol left. */
  | { readonly kind: 'groupConverted'; readonly from: GroupType; readonly to: GroupType }
  | { readonly kind: 'groupTooLarge' }
  | { readonly kind: 'assignmentTooLarge' }
  /** The join phase of a classic group ended. `missingIds` did not rejoin in time and were removed. */
  | { readonly kind: 'membersJoined'; readonly count: number; readonly missingIds: readonly string[] }
  | { readonly kind: 'partitionsAssigned' }
  /** All members of a consumer group own the partitions of their target assignments. */
  | { readonly kind: 'membersReconciled' };

export interface LeavingMember {
  readonly memberId: string;
  readonly clientReason: string | null;
}

export interface GroupEvent {
  readonly type: GroupType;
  readonly groupId: string;
  /** Kafka's names of the states. */
  readonly from: string;
  readonly to: string;
  /** The generation id of a classic group, or the group epoch. */
  readonly generation: number;
  readonly reason: GroupChangeReason;
}

export function removedMembers(reason: GroupChangeReason): readonly string[] {
  if (reason.kind === 'memberReplaced') return [reason.replacedId];
  if (reason.kind === 'membersJoined') return reason.missingIds;
  if (reason.kind === 'membersLeft') return reason.members.map(({ memberId }) => memberId);
  return reason.kind === 'membersTimedOut' ? reason.memberIds : [];
}

export function logGroupEvent(logger: Logger, { reason, ...facts }: GroupEvent): void {
  logger.info('group changed', { ...facts, reason: describeGroupChange(reason) });
}

export function describeGroupChange(reason: GroupChangeReason): string {
  switch (reason.kind) {
    case 'memberJoined':
      return `member ${reason.memberId} joined${clientReason(reason)}`;
    case 'memberRejoined':
      return `member ${reason.memberId} joined again${clientReason(reason)}`;
    case 'memberReplaced':
      return `member ${reason.memberId} replaced the static member ${reason.replacedId}${clientReason(reason)}`;
    case 'staticMemberStopped':
      return `static member ${reason.memberId} left temporarily`;
    case 'subscriptionChanged':
      return `member ${reason.memberId} changed its subscription${clientReason(reason)}`;
    case 'membersLeft':
      return reason.members.map((member) => `member ${member.memberId} left${clientReason(member)}`).join(', ');
    case 'membersTimedOut':
      return `${reason.timeout} timeout of ${reason.memberIds.join(', ')}`;
    case 'memberChanged':
      return `member ${reason.memberId} changed its metadata`;
    case 'configsChanged':
      return 'the configs of the assignment changed';
    case 'topicsChanged':
      return 'subscribed topics changed';
    case 'groupConverted':
      return `the ${reason.from} group was converted to a ${reason.to} group`;
    case 'groupTooLarge':
      return 'the group has more members than allowed';
    case 'assignmentTooLarge':
      return 'the assignment is too large to be stored';
    case 'membersJoined': {
      const missing =
        reason.missingIds.length === 0 ? '' : `, removed because they did not: ${reason.missingIds.join(', ')}`;
      return `members that joined: ${reason.count}${missing}`;
    }
    case 'partitionsAssigned':
      return 'partitions were assigned';
    case 'membersReconciled':
      return 'all members have their partitions';
    default:
      return never(reason);
  }
}

const clientReason = ({ clientReason }: { readonly clientReason: string | null }): string =>
  `; client reason: ${clientReason === null || clientReason === '' ? 'not provided' : clientReason}`;
