/**
 * The range assignor (RangeAssignor): divides each topic's partitions into one range per subscriber. The order of
 * members is the same for every topic, so topics with equal partition counts and subscribers are co-partitioned.
 * Assignments are sticky only as far as the order of members is stable: static members come first.
 */
import type { Work } from '../../base/index.ts';
import { addPartition, type TopicPartitions } from '../partitions.ts';
import type { AssignedMember, Assignment, AssignorInput } from './assignor.ts';

interface Division {
  /** Partitions per member; `extras` members get one more, and `next` is the first partition of the next range. */
  readonly quota: number;
  extras: number;
  next: number;
}

export function* range({ members, partitionCount }: AssignorInput): Work<Assignment> {
  const subscribers = new Map<string, number>();
  for (const { topicIds } of members) {
    for (const topicId of topicIds) subscribers.set(topicId, (subscribers.get(topicId) ?? 0) + 1);
    yield;
  }
  const divisions = new Map<string, Division>();
  for (const [topicId, count] of subscribers) {
    const partitions = partitionCount(topicId);
    divisions.set(topicId, { quota: Math.floor(partitions / count), extras: partitions % count, next: 0 });
  }
  const assignment: Assignment = new Map();
  for (const { memberId, topicIds } of [...members].sort(byInstanceThenId)) {
    const partitions: TopicPartitions = new Map();
    for (const topicId of topicIds) addNextRange(partitions, topicId, divisions.get(topicId) as Division);
    assignment.set(memberId, partitions);
    yield;
  }
  return assignment;
}

function addNextRange(partitions: TopicPartitions, topicId: string, division: Division): void {
  const size = division.quota + (division.extras > 0 ? 1 : 0);
  if (division.extras > 0) division.extras--;
  for (let i = 0; i < size; i++) addPartition(partitions, topicId, division.next++);
}

function byInstanceThenId(a: AssignedMember, b: AssignedMember): number {
  if (a.instanceId !== null && b.instanceId !== null) return compare(a.instanceId, b.instanceId);
  if (a.instanceId !== null) return -1;
  if (b.instanceId !== null) return 1;
  return compare(a.memberId, b.memberId);
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
