/** A consumer group (KIP-848) as stored in the log, with counts derived from it. Only record replay changes it. */
import type { DeepReadonly } from '../../coordinator/index.ts';
import type { ConsumerGroupRegularExpressionValue } from '../../wire/messages/logs/index.ts';
import {
  isReconciledTo,
  newMember,
  regexOf,
  withAssignment,
  withMetadata,
  type ConsumerMember,
  type Member,
  type OwnedPartitions,
} from './consumer-member.ts';
import { partitionsOf, type TopicPartitions } from '../partitions.ts';
import type { ConsumerGroupRecord } from './consumer-group-records.ts';
import type { ModernGroup } from '../modern/modern-group.ts';
import { never } from '../../base/index.ts';

/** Kafka's names of the states. */
export type ConsumerGroupState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable';

/** Number of members that subscribe to a topic by name, and number of the group's regular expressions that match it. */
export interface SubscriptionCount {
  readonly byName: number;
  readonly byRegex: number;
}

export interface ConsumerGroup extends ModernGroup {
  readonly type: 'consumer';
  /** Whether the log has a ConsumerGroupPartitionMetadata record, which Kafka wrote before 4.2. */
  hasPartitionMetadata: boolean;
  readonly members: Map<string, ConsumerMember>;
  /** Member ids by group instance id. */
  readonly staticMembers: Map<string, string>;
  /** Target assignments by member id. */
  readonly targets: Map<string, TopicPartitions>;
  /** The topics that each regular expression matched when it was last resolved. */
  readonly regexes: Map<string, ConsumerGroupRegularExpressionValue>;

  /** Derived from members and regular expressions, by topic name. */
  readonly subscriptions: Map<string, SubscriptionCount>;
  /** Number of members per regular expression. */
  readonly regexSubscribers: Map<string, number>;
  /** Number of members per requested assignor. */
  readonly assignors: Map<string, number>;
  /** For members with the classic protocol: number of members per supported assignment protocol, and in total. */
  readonly classicProtocols: Map<string, number>;
  classicMembers: number;
  /** Number of owners per topic id and partition, including members that have not revoked the partition yet. */
  readonly owners: Map<string, Map<number, number>>;
}

export type Group = DeepReadonly<ConsumerGroup>;

export function newConsumerGroup(): ConsumerGroup {
  return {
    type: 'consumer',
    groupEpoch: 1,
    metadataHash: 0n,
    assignmentEpoch: 1,
    assignmentTimestampMs: 0,
    hasPartitionMetadata: false,
    members: new Map(),
    staticMembers: new Map(),
    targets: new Map(),
    regexes: new Map(),
    subscriptions: new Map(),
    regexSubscribers: new Map(),
    assignors: new Map(),
    classicProtocols: new Map(),
    classicMembers: 0,
    owners: new Map(),
  };
}

export function stateOf(
  group: Pick<Group, 'groupEpoch' | 'assignmentEpoch'> & {
    readonly members: { readonly size: number; values(): Iterable<Member> };
  },
): ConsumerGroupState {
  if (group.members.size === 0) return 'Empty';
  if (group.groupEpoch > group.assignmentEpoch) return 'Assigning';
  for (const member of group.members.values()) {
    if (!isReconciledTo(member, group.assignmentEpoch)) return 'Reconciling';
  }
  return 'Stable';
}

export function isOwned(group: Group, topicId: string, partition: number): boolean {
  return group.owners.get(topicId)?.has(partition) === true;
}

/** A copy of the group with these records applied. */
export function groupWith(group: Group, records: readonly ConsumerGroupRecord[]): ConsumerGroup {
  const copy = newConsumerGroup();
  Object.assign(copy, {
    groupEpoch: group.groupEpoch,
    metadataHash: group.metadataHash,
    assignmentEpoch: group.assignmentEpoch,
    assignmentTimestampMs: group.assignmentTimestampMs,
    hasPartitionMetadata: group.hasPartitionMetadata,
  });
  for (const [regex, value] of group.regexes) setRegex(copy, regex, value as ConsumerGroupRegularExpressionValue);
  for (const member of group.members.values()) setMember(copy, member as ConsumerMember);
  for (const [memberId, target] of group.targets) copy.targets.set(memberId, target as TopicPartitions);
  for (const record of records) replayConsumerGroupRecord(copy, record);
  return copy;
}

/** The only function that changes a stored consumer group. */
export function replayConsumerGroupRecord(group: ConsumerGroup, record: ConsumerGroupRecord): void {
  switch (record.type) {
    case 'consumerGroup':
      group.groupEpoch = record.value?.epoch ?? group.groupEpoch;
      group.metadataHash = record.value?.metadataHash ?? group.metadataHash;
      return;
    case 'consumerGroupPartitionMetadata':
      group.hasPartitionMetadata = record.value !== null;
      return;
    case 'consumerGroupMember': {
      const member = group.members.get(record.memberId);
      if (record.value !== null) setMember(group, withMetadata(member ?? newMember(record.memberId), record.value));
      else if (member !== undefined) removeMember(group, member);
      return;
    }
    case 'consumerGroupTarget':
      group.assignmentEpoch = record.value?.assignmentEpoch ?? -1;
      group.assignmentTimestampMs = record.value?.assignmentTimestamp ?? 0;
      return;
    case 'consumerGroupMemberTarget':
      if (record.value === null) group.targets.delete(record.memberId);
      else group.targets.set(record.memberId, partitionsOf(record.value.topicPartitions));
      return;
    case 'consumerGroupMemberAssignment': {
      const member = group.members.get(record.memberId);
      if (record.value !== null) setMember(group, withAssignment(member ?? newMember(record.memberId), record.value));
      else if (member !== undefined) setMember(group, withAssignment(member, null));
      return;
    }
    case 'consumerGroupRegex':
      setRegex(group, record.regex, record.value as ConsumerGroupRegularExpressionValue | null);
      return;
    default:
      never(record);
  }
}

function setMember(group: ConsumerGroup, member: ConsumerMember): void {
  const before = group.members.get(member.memberId);
  if (before !== undefined) countMember(group, before, -1);
  countMember(group, member, 1);
  group.members.set(member.memberId, member);
  if (member.instanceId !== null) group.staticMembers.set(member.instanceId, member.memberId);
}

function removeMember(group: ConsumerGroup, member: ConsumerMember): void {
  countMember(group, member, -1);
  group.members.delete(member.memberId);
  const { instanceId, memberId } = member;
  if (instanceId !== null && group.staticMembers.get(instanceId) === memberId) group.staticMembers.delete(instanceId);
}

function setRegex(group: ConsumerGroup, regex: string, value: ConsumerGroupRegularExpressionValue | null): void {
  countTopics(group.subscriptions, group.regexes.get(regex)?.topics ?? [], { byName: 0, byRegex: -1 });
  if (value === null) {
    group.regexes.delete(regex);
    return;
  }
  group.regexes.set(regex, value);
  countTopics(group.subscriptions, value.topics, { byName: 0, byRegex: 1 });
}

function countMember(group: ConsumerGroup, member: ConsumerMember, change: 1 | -1): void {
  countTopics(group.subscriptions, member.subscribedTopicNames, { byName: change, byRegex: 0 });
  const regex = regexOf(member);
  if (regex !== undefined) count(group.regexSubscribers, regex, change);
  if (member.serverAssignor !== null) count(group.assignors, member.serverAssignor, change);
  if (member.classic !== null) group.classicMembers += change;
  for (const { name } of member.classic?.supportedProtocols ?? []) count(group.classicProtocols, name, change);
  countOwned(group, member.assigned, change);
  countOwned(group, member.pendingRevocation, change);
}

function countOwned(group: ConsumerGroup, owned: OwnedPartitions, change: 1 | -1): void {
  for (const [topicId, partitions] of owned) {
    let owners = group.owners.get(topicId);
    if (owners === undefined) {
      owners = new Map();
      group.owners.set(topicId, owners);
    }
    for (const partition of partitions.keys()) count(owners, partition, change);
    if (owners.size === 0) group.owners.delete(topicId);
  }
}

/** Adds `change` to the count of a key, and deletes the key when its count reaches zero. */
export function count<K>(counts: Map<K, number>, key: K, change: number): void {
  const after = (counts.get(key) ?? 0) + change;
  if (after === 0) counts.delete(key);
  else counts.set(key, after);
}

export function countTopics(
  counts: Map<string, SubscriptionCount>,
  topics: readonly string[],
  { byName, byRegex }: SubscriptionCount,
): void {
  for (const topic of topics) {
    const before = counts.get(topic);
    const after = { byName: (before?.byName ?? 0) + byName, byRegex: (before?.byRegex ?? 0) + byRegex };
    if (after.byName === 0 && after.byRegex === 0) counts.delete(topic);
    else counts.set(topic, after);
  }
}
