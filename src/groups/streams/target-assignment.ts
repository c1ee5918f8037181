/** The target assignment of a streams group (TargetAssignmentBuilder). */
import type { Work } from '../../base/index.ts';
import type { TimerKey } from '../modern/modern-group.ts';
import type { Step } from '../step.ts';
import type { ConfiguredTopology } from './configured-topology.ts';
import { storedGroup } from './find-member.ts';
import { assignSticky } from './sticky-assignor.ts';
import type { EpochFacts, Group } from './streams-group.ts';
import type { Member } from './streams-member.ts';
import { memoryOf, type StreamsMemory } from './streams-memory.ts';
import { memberTargetRecord, targetRecord, type StreamsRecord } from './streams-records.ts';
import { listTasks, ROLES, type Assignment, type ByRole, type Task } from './tasks.ts';

const STANDBY_REPLICAS = 'num.standby.replicas';

/** The configs whose change starts a rebalance, as the group's record stores them. */
export function assignmentConfigs({ config }: Step, groupId: string): NonNullable<EpochFacts['lastAssignmentConfigs']> {
  const tags = config.streams.rackAwareTags(groupId);
  return [
    { key: STANDBY_REPLICAS, value: String(config.streams.standbyReplicas(groupId)) },
    ...(tags.length === 0 ? [] : [{ key: 'rack.aware.assignment.tags', value: tags.join(',') }]),
  ];
}

/** The timer of `streams.initial.rebalance.delay.ms`. */
export const initialDelay = (groupId: string): TimerKey => ({ type: 'streams', groupId, timer: 'group' });

interface Assigning {
  readonly groupId: string;
  readonly group: Pick<Group, 'groupEpoch' | 'facts' | 'targets'>;
  readonly members: readonly Member[];
  readonly topology: ConfiguredTopology;
  readonly offsets: StreamsMemory['offsets'];
}

/** Computes the target assignment for the group epoch. Nobody gets tasks while the topology is not ready. */
export function* assignTasks(
  step: Step,
  { groupId, group, members, topology, offsets }: Assigning,
): Work<{
  readonly targets: ReadonlyMap<string, ByRole<readonly Task[]>>;
  readonly records: readonly StreamsRecord[];
}> {
  const targets = yield* assignSticky({
    members: members.map(({ memberId, metadata: { processId }, assigned }) => ({
      memberId,
      processId,
      assigned,
      offsets: offsets.get(memberId)?.current,
    })),
    subtopologies: [...topology.subtopologies].map(([id, { taskCount, stateChangelogTopics }]) => ({
      id,
      taskCount,
      isStateful: stateChangelogTopics.length > 0,
    })),
    standbyReplicas: Number(group.facts.lastAssignmentConfigs?.find(({ key }) => key === STANDBY_REPLICAS)?.value ?? 0),
  });
  const records: StreamsRecord[] = [];
  for (const [memberId, target] of targets) {
    const before = group.targets.get(memberId);
    if (before === undefined || !hasExactly(before, target)) {
      const { active, standby } = target;
      records.push(
        memberTargetRecord(groupId, memberId, {
          activeTasks: listTasks(active),
          standbyTasks: listTasks(standby),
          warmupTasks: [],
        }),
      );
    }
    yield;
  }
  records.push(targetRecord(groupId, group.groupEpoch, step.now));
  return { targets, records };
}

const hasExactly = (assignment: Assignment, tasks: ByRole<readonly Task[]>): boolean =>
  ROLES.every((role) => {
    const known = assignment[role];
    return known.size === tasks[role].length && tasks[role].every((task) => known.has(task));
  });

/** Assigns tasks to the members that have joined during the initial rebalance delay. */
export function* initialDelayPassed(step: Step, groupId: string): Work {
  const group = storedGroup(step, groupId);
  if (group === undefined || group.members.size === 0 || group.assignmentEpoch >= group.groupEpoch) return;
  const { configured: topology, offsets } = memoryOf(step, groupId);
  // Otherwise the next heartbeat computes the assignment.
  if (topology === undefined) return;
  const { records } = yield* assignTasks(step, {
    groupId,
    group,
    members: [...group.members.values()],
    topology,
    offsets,
  });
  for (const record of records) step.records.push(record);
}
