/** A streams group as stored in the log (Kafka's StreamsGroup). Only record replay changes it. */
import { never } from '../../base/index.ts';
import type { DeepReadonly } from '../../coordinator/index.ts';
import type { StreamsGroupMetadataValue } from '../../wire/messages/logs/index.ts';
import type { Transition } from '../group-kind.ts';
import type { ModernGroup } from '../modern/modern-group.ts';
import { isReconciledTo, LEAVE_EPOCH, newMember, type Member } from './streams-member.ts';
import type { StreamsRecord } from './streams-records.ts';
import { byRole, NO_TASKS, ROLES, tasksIn, type Assignment, type Task, type Tasks } from './tasks.ts';
import { subtopologiesBySource, type Topology } from './topology.ts';

/** Kafka's names of the states. */
export type StreamsGroupState = 'Empty' | 'NotReady' | 'Assigning' | 'Reconciling' | 'Stable';

/** The other fields of the record with the group epoch. Those about topology descriptions are kept for Java brokers. */
export type EpochFacts = DeepReadonly<Omit<StreamsGroupMetadataValue, 'epoch' | 'metadataHash'>>;

export interface StreamsGroup extends ModernGroup {
  readonly type: 'streams';
  facts: EpochFacts;
  topology: Topology | undefined;
  readonly members: Map<string, Member>;
  /** Target assignments by member id. */
  readonly targets: Map<string, Assignment>;

  /** Derived: member ids by group instance id. */
  readonly staticMembers: Map<string, string>;
  /** Derived: the members that have a task in any role, including those that have not revoked it yet. */
  readonly holders: Map<Task, readonly string[]>;
  /** Derived: the id of the subtopology that reads a topic. */
  sources: ReadonlyMap<string, string>;
}

export type Group = DeepReadonly<StreamsGroup>;

export const NOT_VALIDATED = -1;

export const newStreamsGroup = (): StreamsGroup => ({
  type: 'streams',
  groupEpoch: 1,
  metadataHash: 0n,
  assignmentEpoch: 1,
  assignmentTimestampMs: 0,
  facts: {
    validatedTopologyEpoch: NOT_VALIDATED,
    lastAssignmentConfigs: [],
    storedDescriptionTopologyEpoch: -1,
    failedDescriptionTopologyEpoch: -1,
  },
  topology: undefined,
  members: new Map(),
  targets: new Map(),
  staticMembers: new Map(),
  holders: new Map(),
  sources: new Map(),
});

export function stateOf(group: Group, members: Iterable<Member> = group.members.values()): StreamsGroupState {
  let state: StreamsGroupState = 'Empty';
  for (const member of members) {
    if (group.topology?.epoch !== group.facts.validatedTopologyEpoch) return 'NotReady';
    if (group.groupEpoch > group.assignmentEpoch) return 'Assigning';
    if (!isReconciledTo(member, group.assignmentEpoch)) return 'Reconciling';
    state = 'Stable';
  }
  return state;
}

const NO_LISTED_TASKS = {
  activeTasks: [],
  standbyTasks: [],
  warmupTasks: [],
  activeTasksPendingRevocation: [],
  standbyTasksPendingRevocation: [],
  warmupTasksPendingRevocation: [],
};

/** Copies only the members that change: a group may have thousands of members, and each member writes records. */
export function transitionOf(group: Group, records: readonly StreamsRecord[]): Transition {
  const { groupEpoch, assignmentEpoch, facts, topology } = group;
  const after = { ...newStreamsGroup(), groupEpoch, assignmentEpoch, facts, topology };
  const changedIds = new Set(records.flatMap((record) => ('memberId' in record ? record.memberId : [])));
  for (const memberId of changedIds) {
    const member = group.members.get(memberId);
    if (member !== undefined) after.members.set(memberId, { ...member, assigned: NO_TASKS, revoking: NO_TASKS });
  }
  for (const record of records) {
    // The state does not depend on tasks, and reading them would be most of the work.
    if (record.type === 'streamsGroupMemberAssignment')
      replayAssignment(after, { ...record, value: record.value && { ...record.value, ...NO_LISTED_TASKS } });
    else if (record.type !== 'streamsGroupMemberTarget') replayStreamsRecord(after, record);
  }
  function* members(): Generator<Member> {
    yield* after.members.values();
    for (const member of group.members.values()) if (!changedIds.has(member.memberId)) yield member;
  }
  return { from: stateOf(group), to: stateOf(after, members()), generation: after.groupEpoch };
}

export function replayStreamsRecord(group: StreamsGroup, record: StreamsRecord): void {
  switch (record.type) {
    case 'streamsGroup': {
      if (record.value === null) return;
      const { epoch, metadataHash, ...facts } = record.value;
      Object.assign(group, { groupEpoch: epoch, metadataHash, facts });
      return;
    }
    case 'streamsGroupTopology':
      group.topology = record.value ?? undefined;
      group.sources = subtopologiesBySource(record.value?.subtopologies ?? []);
      return;
    case 'streamsGroupTarget':
      group.assignmentEpoch = record.value?.assignmentEpoch ?? -1;
      group.assignmentTimestampMs = record.value?.assignmentTimestamp ?? 0;
      return;
    case 'streamsGroupMemberTarget': {
      const { memberId, value } = record;
      if (value === null) group.targets.delete(memberId);
      else
        group.targets.set(
          memberId,
          byRole((role) => tasksIn(value[`${role}Tasks`])),
        );
      return;
    }
    case 'streamsGroupMember': {
      const { memberId, value: metadata } = record;
      const member = group.members.get(memberId) ?? newMember(memberId);
      return replaceMember(group, memberId, metadata === null ? undefined : { ...member, metadata });
    }
    case 'streamsGroupMemberAssignment':
      return replayAssignment(group, record);
    default:
      never(record);
  }
}

function replayAssignment(
  group: StreamsGroup,
  { memberId, value }: Extract<StreamsRecord, { type: 'streamsGroupMemberAssignment' }>,
): void {
  const member = group.members.get(memberId);
  if (value === null) {
    const left = { memberEpoch: LEAVE_EPOCH, previousMemberEpoch: LEAVE_EPOCH, assigned: NO_TASKS, revoking: NO_TASKS };
    return replaceMember(group, memberId, member && { ...member, ...left });
  }
  const { memberEpoch, previousMemberEpoch, state } = value;
  replaceMember(group, memberId, {
    ...(member ?? newMember(memberId)),
    memberEpoch,
    previousMemberEpoch,
    state,
    assigned: byRole((role) => tasksIn(value[`${role}Tasks`], memberEpoch)),
    revoking: byRole((role) => tasksIn(value[`${role}TasksPendingRevocation`], memberEpoch)),
  });
}

/** @param after undefined to remove the member */
function replaceMember(group: StreamsGroup, memberId: string, after: Member | undefined): void {
  const { members, staticMembers, holders } = group;
  const before = members.get(memberId);
  const instanceId = before?.metadata.instanceId ?? null;
  if (instanceId !== null && staticMembers.get(instanceId) === memberId) staticMembers.delete(instanceId);
  if (before?.assigned !== after?.assigned || before?.revoking !== after?.revoking)
    updateHolders(holders, memberId, heldBy(before), heldBy(after));
  if (after === undefined) return void members.delete(memberId);
  members.set(memberId, after);
  if (after.metadata.instanceId !== null) staticMembers.set(after.metadata.instanceId, memberId);
}

const heldBy = (member: Member | undefined): Tasks[] =>
  member === undefined
    ? []
    : ROLES.flatMap((role) => [member.assigned[role], member.revoking[role]]).filter(({ size }) => size > 0);

function updateHolders(holders: StreamsGroup['holders'], memberId: string, before: Tasks[], after: Tasks[]): void {
  for (const tasks of before)
    for (const task of tasks.keys()) {
      if (after.some((each) => each.has(task))) continue;
      const others = holders.get(task)?.filter((id) => id !== memberId) ?? [];
      if (others.length === 0) holders.delete(task);
      else holders.set(task, others);
    }
  // All tasks without another holder share this list.
  const alone = [memberId];
  for (const tasks of after)
    for (const task of tasks.keys()) {
      const ids = holders.get(task);
      if (ids === undefined) holders.set(task, alone);
      else if (!ids.includes(memberId)) holders.set(task, ids.concat(alone));
    }
}
