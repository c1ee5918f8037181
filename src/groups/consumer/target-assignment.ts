/** The target assignment of a consumer group (TargetAssignmentBuilder). */
import { mapping, type Work } from '../../base/index.ts';
import { inHashMapOrder, javaHashCode, type DeepReadonly } from '../../coordinator/index.ts';
import { range } from '../assignors/range.ts';
import { uniform } from '../assignors/uniform.ts';
import type { AssignedMember, Assignor } from '../assignors/assignor.ts';
import { count, type Group } from './consumer-group.ts';
import { memberTargetRecord, targetRecord } from './consumer-group-records.ts';
import type { Member } from './consumer-member.ts';
import type { MemberUpdate, Subscriptions } from './consumer-subscriptions.ts';
import type { GroupChange } from '../group-change.ts';
import type { AssignorName } from '../group-requests.ts';
import { mayAssign } from '../modern/modern-group.ts';
import { subscriptionResolver } from '../modern/subscribed-ids.ts';
import { isSamePartitions, type TopicPartitions } from '../partitions.ts';
import type { Step } from '../step.ts';
import { subscribedNamesOf } from './subscribed-topics.ts';

const ASSIGNORS: Readonly<Record<AssignorName, Assignor>> = { uniform, range };
const NOTHING: DeepReadonly<TopicPartitions> = new Map<string, Set<number>>();

/** A member's target assignment and its epoch. */
export interface Target {
  readonly epoch: number;
  readonly partitions: DeepReadonly<TopicPartitions>;
}

export function currentTarget(group: Group, memberId: string): Target {
  return { epoch: group.assignmentEpoch, partitions: group.targets.get(memberId) ?? NOTHING };
}

/**
 * Computes a new target assignment if the group epoch is ahead of the assignment epoch. If the group's assignment
 * interval has not passed yet, a later heartbeat does it.
 */
export function* updateTarget(
  step: Step,
  change: GroupChange,
  {
    groupId,
    group,
    update,
    subscriptions,
  }: { groupId: string; group: Group; update: MemberUpdate; subscriptions: Subscriptions },
): Work<Target> {
  const { after } = update;
  const { groupEpoch } = subscriptions;
  const intervalMs = step.config.consumer.assignmentIntervalMs(groupId);
  if (group.assignmentEpoch >= groupEpoch || !mayAssign(group, intervalMs, step.now))
    return currentTarget(group, after.memberId);
  const members = new Map([...group.members, [after.memberId, after]]);
  const { topics } = step.environment.image();
  const resolve = subscriptionResolver(topics);
  const assign = ASSIGNORS[preferredAssignor(step, group, update)];
  const assignment = yield* assign({
    members: yield* mapping(
      inHashMapOrder(members.values(), ({ memberId }) => javaHashCode(memberId)),
      assignedMember,
    ),
    isHomogeneous: subscriptions.isHomogeneous,
    partitionCount: (topicId) => topics.byId(topicId)?.partitions.length ?? 0,
  });
  for (const memberId of members.keys()) {
    const target = assignment.get(memberId) ?? NOTHING;
    const before = group.targets.get(memberId);
    if (before === undefined || !isSamePartitions(before, target))
      change.write(memberTargetRecord(groupId, memberId, target));
    yield;
  }
  change.write(targetRecord(groupId, groupEpoch, step.now));
  return { epoch: groupEpoch, partitions: assignment.get(after.memberId) ?? NOTHING };

  function assignedMember(member: Member): AssignedMember {
    const { memberId, instanceId, rackId } = member;
    return {
      memberId,
      instanceId,
      rackId,
      topicIds: resolve(subscribedNamesOf(member, group.regexes)),
      assignment: group.targets.get(memberId) ?? NOTHING,
    };
  }
}

/** The assignor that most members request; members without a request do not count. */
function preferredAssignor(step: Step, group: Group, { before, after }: MemberUpdate): AssignorName {
  const votes = new Map(group.assignors);
  if (before.serverAssignor !== null) count(votes, before.serverAssignor, -1);
  if (after.serverAssignor !== null) count(votes, after.serverAssignor, 1);
  return mostRequestedAssignor(step, votes);
}

/** The supported assignor with the most votes. Kafka resolves a tie by the iteration order of its HashMap. */
export function mostRequestedAssignor(step: Step, votes: ReadonlyMap<string, number>): AssignorName {
  const { assignors } = step.config.consumer;
  let best: AssignorName | undefined;
  for (const name of inHashMapOrder(votes.keys(), javaHashCode)) {
    const assignor = assignors.find((each) => each === name);
    if (assignor === undefined) continue;
    if (best === undefined || (votes.get(name) ?? 0) > (votes.get(best) ?? 0)) best = assignor;
  }
  return best ?? assignors[0] ?? 'uniform';
}
