/**
 * The uniform assignor (UniformAssignor): partition counts of members differ by at most one, and members keep as many
 * of their partitions as possible. uniform-heterogeneous.ts handles members with different subscriptions.
 */
import type { Work } from '../../base/index.ts';
import { inHashMapOrder } from '../../coordinator/index.ts';
import { uuidHashCode } from '../consumer/uuid-order.ts';
import { addPartition, sorted, type TopicPartitions } from '../partitions.ts';
import type { Assignment, AssignorInput } from './assignor.ts';
import { uniformHeterogeneous } from './uniform-heterogeneous.ts';

export function* uniform(input: AssignorInput): Work<Assignment> {
  if (input.members.length === 0) return new Map();
  return yield* input.isHomogeneous ? uniformHomogeneous(input) : uniformHeterogeneous(input);
}

function* uniformHomogeneous({ members, partitionCount }: AssignorInput): Work<Assignment> {
  const topicIds = new Set(inHashMapOrder(members[0]?.topicIds ?? [], uuidHashCode));
  const assignment: Assignment = new Map();
  if (topicIds.size === 0) return assignment;

  const unassigned = unownedPartitions([...topicIds], members, partitionCount);
  let total = 0;
  for (const topicId of topicIds) total += partitionCount(topicId);
  const quota = Math.floor(total / members.length);
  /** Number of further members that may get one partition above the quota. */
  let extras = total % members.length;
  const unfilled: { readonly partitions: TopicPartitions; readonly room: number }[] = [];
  for (const [i, { memberId, assignment: before }] of members.entries()) {
    let mayHaveExtra = extras > 0;
    let room = quota + (mayHaveExtra ? 1 : 0);
    const partitions: TopicPartitions = new Map();
    for (const [topicId, owned] of before) {
      if (!topicIds.has(topicId)) continue;
      for (const partition of sorted(owned)) {
        if (room > 0) addPartition(partitions, topicId, partition);
        else unassigned.push({ topicId, partition });
        room = Math.max(room - 1, 0);
      }
    }
    // Leaves the extra partitions to later members, which may own one already, as long as enough members follow.
    if (room > 0 && mayHaveExtra && members.length - i > extras) {
      room--;
      mayHaveExtra = false;
    }
    if (room > 0) unfilled.push({ partitions, room });
    if (mayHaveExtra) extras--;
    assignment.set(memberId, partitions);
    yield;
  }

  const rest = unassigned.values();
  for (const { partitions, room } of unfilled) {
    for (let i = 0; i < room; i++) {
      const next = rest.next();
      if (next.done === true) return assignment;
      addPartition(partitions, next.value.topicId, next.value.partition);
    }
    yield;
  }
  return assignment;
}

function unownedPartitions(
  topicIds: readonly string[],
  members: AssignorInput['members'],
  partitionCount: AssignorInput['partitionCount'],
): { topicId: string; partition: number }[] {
  const owned = new Map<string, Set<number>>();
  for (const { assignment } of members) {
    for (const [topicId, partitions] of assignment) {
      const all = owned.get(topicId) ?? new Set();
      for (const partition of partitions) all.add(partition);
      owned.set(topicId, all);
    }
  }
  const rest = [];
  for (const topicId of topicIds) {
    for (let partition = 0; partition < partitionCount(topicId); partition++)
      if (owned.get(topicId)?.has(partition) !== true) rest.push({ topicId, partition });
  }
  return rest;
}
