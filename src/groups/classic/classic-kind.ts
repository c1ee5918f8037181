/** Classic groups, and simple groups, which have only offsets. */
import { ErrorCode } from '../../wire/index.ts';
import type { GroupKind } from '../group-kind.ts';
import type { Committer } from '../group.ts';
import type { Step } from '../step.ts';
import { describeGroup } from './classic-describing.ts';
import type { ClassicGroup } from './classic-group.ts';
import { joinGroup } from './joining.ts';
import { leaveGroup } from './leaving.ts';
import { restartSession, validateMember } from './members.ts';
import { prepareRebalance } from './rebalancing.ts';
import { heartbeat } from './sessions.ts';
import { syncGroup } from './syncing.ts';

export const classicKind: GroupKind = {
  requests: {
    joinGroup: { handle: joinGroup },
    syncGroup: { handle: syncGroup },
    heartbeat: { handle: heartbeat, reads: 'members' },
    leaveGroup: { handle: leaveGroup },
    describeGroup: { handle: describeGroup, reads: 'nothing' },
  },

  find(step, groupId) {
    const group = step.group(groupId);
    if (group === undefined) return undefined;
    const isEmpty = group.state === 'Empty';
    return {
      type: 'classic',
      protocolType: group.protocolType ?? '',
      state: () => group.state,
      isEmpty,
      checkCommit: (committer) => checkCommit(step, group, committer),
      checkFetch: () => ErrorCode.NONE,
      // The coordinator can't read the subscriptions of other protocol types than `consumer`.
      checkOffsetDelete: () => (isEmpty || group.usesConsumerProtocol ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP),
      isSubscribedTo: (topic) => group.isSubscribedTo(topic),
      retainedSinceMs: ({ commitTimestamp }) => retainedSinceMs(group, commitTimestamp),
      expires: true,
      hasExternalState: false,
      remove: () => step.dropGroup(groupId),
    };
  },

  load(step, groupId) {
    const hasMembers = (step.hard.groups.get(groupId)?.metadata?.members.length ?? 0) > 0;
    const group = hasMembers ? step.group(groupId) : undefined;
    if (group === undefined) return;
    step.keepInMemory(group);
    for (const member of group.members.values()) restartSession(step, member);
    // `group.max.size` was reduced: a rebalance removes the excess members, after they had a chance to commit offsets.
    if (group.members.size > step.config.maxSize) prepareRebalance(step, group, { kind: 'groupTooLarge' });
  },
};

function checkCommit(step: Step, group: ClassicGroup, committer: Committer): number {
  const { memberId, instanceId, memberEpoch: generationId } = committer;
  const isTransactional = committer.version === undefined;
  if (generationId < 0 && group.state === 'Empty') return ErrorCode.NONE;
  // Up to version 2, TxnOffsetCommit has no member id and generation.
  if (generationId < 0 && memberId === '' && instanceId === null)
    return isTransactional ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
  const member = validateMember(group, memberId, instanceId);
  if (typeof member === 'number') return member;
  if (generationId !== group.generationId) return ErrorCode.ILLEGAL_GENERATION;
  if (isTransactional) return ErrorCode.NONE;
  // The member has joined the generation, but has no assignment yet.
  if (group.state === 'CompletingRebalance') return ErrorCode.REBALANCE_IN_PROGRESS;
  restartSession(step, member);
  return ErrorCode.NONE;
}

function retainedSinceMs(group: ClassicGroup, commitTimestamp: number): number | undefined {
  // A simple group: clients commit offsets without being members.
  if (group.protocolType === null) return commitTimestamp;
  // The retention starts when the last member leaves. Old record versions do not store that time.
  if (group.state === 'Empty') return group.stateTimestampMs ?? commitTimestamp;
  // Only offsets of topics without subscribers expire.
  return group.state === 'Stable' && group.subscribedTopics !== undefined ? commitTimestamp : undefined;
}
