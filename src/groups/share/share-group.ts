/** The stored state of a share group, and its records in `__consumer_offsets` (Kafka's ShareGroup). */
import type { DeepReadonly } from '../../coordinator/index.ts';
import {
  ShareGroupCurrentMemberAssignmentKey,
  ShareGroupCurrentMemberAssignmentValue,
  ShareGroupMemberMetadataKey,
  ShareGroupMemberMetadataValue,
  ShareGroupMetadataKey,
  ShareGroupMetadataValue,
  ShareGroupStatePartitionMetadataKey,
  ShareGroupStatePartitionMetadataValue,
  ShareGroupTargetAssignmentMemberKey,
  ShareGroupTargetAssignmentMemberValue,
  ShareGroupTargetAssignmentMetadataKey,
  ShareGroupTargetAssignmentMetadataValue,
} from '../../wire/messages/logs/index.ts';
import type { ModernGroup } from '../modern/modern-group.ts';
import { recordFormat, type RecordOf } from '../modern/record-format.ts';
import { partitionsOf, type TopicPartitions } from '../partitions.ts';
import { Refusal } from '../refusal.ts';
import type { Step } from '../step.ts';
import { ErrorCode } from '../../wire/index.ts';

const MESSAGES = {
  shareGroup: [ShareGroupMetadataKey, ShareGroupMetadataValue],
  shareGroupMember: [ShareGroupMemberMetadataKey, ShareGroupMemberMetadataValue],
  shareGroupTarget: [ShareGroupTargetAssignmentMetadataKey, ShareGroupTargetAssignmentMetadataValue],
  shareGroupMemberTarget: [ShareGroupTargetAssignmentMemberKey, ShareGroupTargetAssignmentMemberValue],
  shareGroupMemberAssignment: [ShareGroupCurrentMemberAssignmentKey, ShareGroupCurrentMemberAssignmentValue],
  shareGroupStatePartitions: [ShareGroupStatePartitionMetadataKey, ShareGroupStatePartitionMetadataValue],
} as const;

export type ShareGroupRecord = RecordOf<typeof MESSAGES>;
export const shareRecordFormat = recordFormat(MESSAGES);

export type Assignment = DeepReadonly<TopicPartitions>;

export interface ShareMember extends DeepReadonly<ShareGroupMemberMetadataValue> {
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly assignment: Assignment;
}

/** The partitions whose state at the share coordinator is being created, exists, or is being deleted. */
export interface StatePartitions {
  readonly initializing: Assignment;
  readonly initialized: Assignment;
  readonly deleting: ReadonlySet<string>;
}

export interface ShareGroup extends ModernGroup {
  readonly type: 'share';
  readonly members: Map<string, ShareMember>;
  readonly targets: Map<string, Assignment>;
  /** The number of members that subscribe to each topic. */
  readonly subscriptions: Map<string, number>;
  statePartitions: StatePartitions;
}

export type Group = DeepReadonly<ShareGroup>;

export const NOTHING: Assignment = new Map();
const NO_STATE: StatePartitions = { initializing: NOTHING, initialized: NOTHING, deleting: new Set() };

export const newShareGroup = (): ShareGroup => ({
  type: 'share',
  groupEpoch: 1,
  metadataHash: 0n,
  assignmentEpoch: 1,
  assignmentTimestampMs: 0,
  members: new Map(),
  targets: new Map(),
  subscriptions: new Map(),
  statePartitions: NO_STATE,
});

export const newMember = (memberId: string): ShareMember => ({
  memberId,
  memberEpoch: 0,
  previousMemberEpoch: -1,
  rackId: null,
  clientId: '',
  clientHost: '',
  subscribedTopicNames: [],
  assignment: NOTHING,
});

export const stateOf = (memberCount: number): string => (memberCount === 0 ? 'Empty' : 'Stable');

export function shareGroupOf(step: Step, groupId: string): Group | undefined {
  const group = step.modernGroup(groupId);
  return group?.type === 'share' ? (group as ShareGroup) : undefined;
}

/** The group, or why the id cannot be used. `whenMissing` is the result if no group of any kind has the id. */
export function findShareGroup(step: Step, groupId: string, whenMissing: Group | string): Group | Refusal {
  const found =
    shareGroupOf(step, groupId) ??
    (step.find(groupId) === undefined ? whenMissing : `Group ${groupId} is not a share group.`);
  return typeof found === 'string' ? new Refusal(ErrorCode.GROUP_ID_NOT_FOUND, found) : found;
}

/** Changes the counts for a member that changes its subscription. */
export function resubscribe(counts: Map<string, number>, before: readonly string[], after: readonly string[]): void {
  for (const name of after) counts.set(name, (counts.get(name) ?? 0) + 1);
  for (const name of before) {
    const count = (counts.get(name) ?? 0) - 1;
    if (count > 0) counts.set(name, count);
    else counts.delete(name);
  }
}

export function replayShareRecord(group: ShareGroup, record: ShareGroupRecord): void {
  switch (record.type) {
    case 'shareGroup':
      if (record.value === null) return;
      group.groupEpoch = record.value.epoch;
      group.metadataHash = record.value.metadataHash;
      return;
    case 'shareGroupMember': {
      const { memberId, value } = record;
      const before = group.members.get(memberId) ?? newMember(memberId);
      resubscribe(group.subscriptions, before.subscribedTopicNames, value?.subscribedTopicNames ?? []);
      if (value === null) group.members.delete(memberId);
      else group.members.set(memberId, { ...before, ...value });
      return;
    }
    case 'shareGroupMemberAssignment': {
      const { memberId, value } = record;
      const before = group.members.get(memberId);
      if (before === undefined && value === null) return;
      const { memberEpoch = -1, previousMemberEpoch = -1, assignedPartitions = [] } = value ?? {};
      const assignment = partitionsOf(assignedPartitions);
      group.members.set(memberId, { ...(before ?? newMember(memberId)), memberEpoch, previousMemberEpoch, assignment });
      return;
    }
    case 'shareGroupTarget':
      group.assignmentEpoch = record.value?.assignmentEpoch ?? -1;
      group.assignmentTimestampMs = record.value?.assignmentTimestamp ?? 0;
      return;
    case 'shareGroupMemberTarget':
      if (record.value === null) group.targets.delete(record.memberId);
      else group.targets.set(record.memberId, partitionsOf(record.value.topicPartitions));
      return;
    case 'shareGroupStatePartitions': {
      const { value } = record;
      group.statePartitions =
        value === null
          ? NO_STATE
          : {
              initializing: partitionsOf(value.initializingTopics),
              initialized: partitionsOf(value.initializedTopics),
              deleting: new Set(value.deletingTopics.map(({ topicId }) => topicId)),
            };
    }
  }
}
