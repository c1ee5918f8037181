/** Share groups (KIP-932). They have no committed offsets: the share coordinator stores what they have consumed. */
import type { RequestId } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { ModernGroupKind, Transition } from '../group-kind.ts';
import type { GroupRequest } from '../group-requests.ts';
import { forgetGroup } from '../modern/timers.ts';
import { listPartitions } from '../partitions.ts';
import { Refusal } from '../refusal.ts';
import type { Step } from '../step.ts';
import {
  findShareGroup,
  newShareGroup,
  replayShareRecord,
  shareGroupOf,
  shareRecordFormat,
  stateOf,
  type Group,
  type ShareGroup,
  type ShareGroupRecord,
} from './share-group.ts';
import { removeMember, restartSession, shareGroupHeartbeat } from './share-heartbeat.ts';
import {
  beginShareDeletion,
  beginShareInitialization,
  endShareDeletion,
  endShareInitialization,
  forgetDeletedTopics,
  hasState,
  listSharePartitions,
  markBusy,
} from './state-partitions.ts';

export const shareKind: ModernGroupKind<ShareGroup, ShareGroupRecord> = {
  requests: {
    shareGroupHeartbeat: { handle: shareGroupHeartbeat, reads: 'members' },
    describeShareGroup: { handle: describeShareGroup, reads: 'nothing' },
    listSharePartitions: { handle: listSharePartitions, reads: 'nothing' },
    beginShareInitialization: { handle: beginShareInitialization },
    endShareInitialization: { handle: endShareInitialization },
    beginShareDeletion: { handle: beginShareDeletion },
    endShareDeletion: { handle: endShareDeletion },
  },

  find(step, groupId) {
    const group = shareGroupOf(step, groupId);
    if (group === undefined) return undefined;
    return {
      type: 'share',
      protocolType: 'share',
      state: () => stateOf(group.members.size),
      isEmpty: group.members.size === 0,
      checkCommit: () => ErrorCode.GROUP_ID_NOT_FOUND,
      checkFetch: () => ErrorCode.NONE,
      checkOffsetDelete: () => ErrorCode.GROUP_ID_NOT_FOUND,
      isSubscribedTo: (topic) => group.subscriptions.has(topic),
      retainedSinceMs: () => undefined,
      expires: false,
      hasExternalState: hasState(group),
      remove() {
        for (const type of ['shareGroupTarget', 'shareGroupStatePartitions', 'shareGroup'] as const)
          step.records.push({ type, groupId, value: null });
        forgetGroup(step, groupId);
      },
    };
  },

  load(step, groupId) {
    const { members, statePartitions } = shareGroupOf(step, groupId) ?? newShareGroup();
    for (const memberId of members.keys()) restartSession(step, groupId, memberId);
    // The previous coordinator may still be calling the share coordinator.
    markBusy(step, groupId, [...statePartitions.initializing.keys(), ...statePartitions.deleting]);
  },

  deadlineReached(step, due) {
    const group = shareGroupOf(step, due.groupId);
    const member = due.timer === 'session' ? group?.members.get(due.memberId) : undefined;
    if (group === undefined || member === undefined) return;
    const reason = { kind: 'membersTimedOut', memberIds: [member.memberId], timeout: 'session' } as const;
    removeMember(step, due.groupId, group, member, reason);
  },

  topicsDeleted: forgetDeletedTopics,
  create: newShareGroup,
  replay: replayShareRecord,
  ...shareRecordFormat,
  transition: (_, __, before, records) => transition(before ?? newShareGroup(), records),
};

function transition({ members, groupEpoch }: Group, records: readonly ShareGroupRecord[]): Transition {
  let [count, generation] = [members.size, groupEpoch];
  for (const record of records) {
    if (record.type === 'shareGroup') generation = record.value?.epoch ?? generation;
    if (record.type === 'shareGroupMember')
      count += Number(record.value !== null) - Number(members.has(record.memberId));
  }
  return { from: stateOf(members.size), to: stateOf(count), generation };
}

function describeShareGroup(
  step: Step,
  requestId: RequestId,
  { api, request: { groupId } }: GroupRequest<'describeShareGroup'>,
): void {
  const group = findShareGroup(step, groupId, `Group ${groupId} not found.`);
  if (group instanceof Refusal) {
    const nothing = { groupState: '', groupEpoch: 0, assignmentEpoch: 0, assignorName: '', members: [] };
    return step.answer(requestId, api, { ...group, groupId, ...nothing });
  }
  const { topics } = step.environment.image();
  step.answer(requestId, api, {
    errorCode: ErrorCode.NONE,
    groupId,
    groupState: stateOf(group.members.size),
    groupEpoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    assignorName: 'simple',
    members: [...group.members.values()].map((member) => ({
      ...member,
      assignment: {
        topicPartitions: listPartitions(member.assignment).flatMap((assigned) => {
          const topicName = topics.byId(assigned.topicId)?.name;
          return topicName === undefined ? [] : [{ ...assigned, topicName }];
        }),
      },
    })),
  });
}
