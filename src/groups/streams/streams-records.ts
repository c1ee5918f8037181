/** The records of `__consumer_offsets` that store streams groups. */
import {
  StreamsGroupCurrentMemberAssignmentKey,
  StreamsGroupCurrentMemberAssignmentValue,
  StreamsGroupMemberMetadataKey,
  StreamsGroupMemberMetadataValue,
  StreamsGroupMetadataKey,
  StreamsGroupMetadataValue,
  StreamsGroupTargetAssignmentMemberKey,
  StreamsGroupTargetAssignmentMemberValue,
  StreamsGroupTargetAssignmentMetadataKey,
  StreamsGroupTargetAssignmentMetadataValue,
  StreamsGroupTopologyKey,
  StreamsGroupTopologyValue,
} from '../../wire/messages/logs/index.ts';
import { recordFormat, type RecordOf } from '../modern/record-format.ts';
import type { Member } from './streams-member.ts';
import { listTasks, taskOf, type Assignment, type ListedAssignment, type Role } from './tasks.ts';

const MESSAGES = {
  streamsGroup: [StreamsGroupMetadataKey, StreamsGroupMetadataValue],
  streamsGroupTopology: [StreamsGroupTopologyKey, StreamsGroupTopologyValue],
  streamsGroupMember: [StreamsGroupMemberMetadataKey, StreamsGroupMemberMetadataValue],
  streamsGroupTarget: [StreamsGroupTargetAssignmentMetadataKey, StreamsGroupTargetAssignmentMetadataValue],
  streamsGroupMemberTarget: [StreamsGroupTargetAssignmentMemberKey, StreamsGroupTargetAssignmentMemberValue],
  streamsGroupMemberAssignment: [StreamsGroupCurrentMemberAssignmentKey, StreamsGroupCurrentMemberAssignmentValue],
} as const;

export type StreamsRecord = RecordOf<typeof MESSAGES>;

export const streamsRecordFormat = recordFormat(MESSAGES);

export function memberRecord(groupId: string, { memberId, metadata }: Member): StreamsRecord {
  return { type: 'streamsGroupMember', groupId, memberId, value: metadata };
}

export function memberAssignmentRecord(groupId: string, member: Member): StreamsRecord {
  const { memberId, memberEpoch, previousMemberEpoch, state, assigned, revoking } = member;
  const stored = (assignment: Assignment, role: Role) =>
    listTasks(assignment[role].keys()).map(({ subtopologyId, partitions }) => ({
      subtopologyId,
      partitions,
      assignmentEpochs:
        role === 'active' ? partitions.map((each) => assignment.active.get(taskOf(subtopologyId, each)) ?? 0) : null,
    }));
  const value = {
    memberEpoch,
    previousMemberEpoch,
    state,
    activeTasks: stored(assigned, 'active'),
    standbyTasks: stored(assigned, 'standby'),
    warmupTasks: stored(assigned, 'warmup'),
    activeTasksPendingRevocation: stored(revoking, 'active'),
    standbyTasksPendingRevocation: stored(revoking, 'standby'),
    warmupTasksPendingRevocation: stored(revoking, 'warmup'),
  };
  return { type: 'streamsGroupMemberAssignment', groupId, memberId, value };
}

export function targetRecord(groupId: string, assignmentEpoch: number, assignmentTimestamp: number): StreamsRecord {
  return { type: 'streamsGroupTarget', groupId, value: { assignmentEpoch, assignmentTimestamp } };
}

export function memberTargetRecord(groupId: string, memberId: string, value: ListedAssignment): StreamsRecord {
  return { type: 'streamsGroupMemberTarget', groupId, memberId, value };
}

/** Apache Kafka's replay requires this order. */
export function memberTombstones(groupId: string, memberId: string): StreamsRecord[] {
  return [
    { type: 'streamsGroupMemberAssignment', groupId, memberId, value: null },
    { type: 'streamsGroupMemberTarget', groupId, memberId, value: null },
    { type: 'streamsGroupMember', groupId, memberId, value: null },
  ];
}

/** Tombstones of all records of an empty group except its offsets. */
export function groupTombstones(groupId: string): StreamsRecord[] {
  return [
    { type: 'streamsGroupTarget', groupId, value: null },
    { type: 'streamsGroup', groupId, value: null },
    { type: 'streamsGroupTopology', groupId, value: null },
  ];
}
