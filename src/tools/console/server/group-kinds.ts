/** One view of the four kinds of group. */
import { groupBy } from '../../../base/index.ts';
import {
  allGroupLags,
  allSucceeded,
  byTopic,
  groupLags,
  partitionName,
  totalLag,
  type AllGroupLags,
  type Client,
  type GroupLag,
  type MemberDescription,
} from '../../../client/index.ts';
import type { Group, GroupRow, Member } from '../api.ts';
import { failureOf } from './refusal.ts';

/** Tasks have names such as `0_1`: the subtopology and the partition. */
const tasksOf = (role: string, tasks: readonly string[] = []): Member['assignment'] =>
  [...groupBy(tasks, (task) => task.slice(0, task.lastIndexOf('_')))].map(([subtopology, all]) => ({
    name: `${role} tasks of subtopology ${subtopology}`,
    partitions: all.map((task) => Number(task.slice(subtopology.length + 1))),
  }));

function memberOf(member: MemberDescription): Member {
  const { memberId: id, instanceId, clientId, clientHost: host, activeTasks, standbyTasks } = member;
  const assignment =
    activeTasks === undefined
      ? byTopic(member.assignment, ({ partition }) => partition)
      : [...tasksOf('active', activeTasks), ...tasksOf('standby', standbyTasks)];
  return { id, instanceId, clientId, host, assignment };
}

export function groupOf({ groupId: id, type: kind, state, assignor, members, partitions }: GroupLag): Group {
  // In a share group, several members read one partition.
  const readers = groupBy(
    members.flatMap(({ assignment, clientId }) => assignment.map((each) => ({ ...each, clientId }))),
    partitionName,
  );
  return {
    ...{ id, kind, state, assignor },
    members: members.map(memberOf),
    partitions: partitions.map(({ topic, partition, committed, end = null, lag = null }) => ({
      ...{ topic, partition, offset: committed?.offset ?? null, end, lag },
      clientIds: readers.get(partitionName({ topic, partition }))?.map(({ clientId }) => clientId) ?? [],
    })),
  };
}

/** Leaves out the groups that the user may not describe. */
export async function readAllGroups(client: Client, endOffsetsMs?: number): Promise<AllGroupLags> {
  const { groups, error } = await allGroupLags(client, endOffsetsMs);
  return {
    groups: groups.filter((group) => group.error === undefined || failureOf(group.error).kind !== 'denied'),
    error,
  };
}

/** Rejects if the group is missing, the user may not describe it, or its coordinator does not answer. */
export async function readGroup(client: Client, groupId: string): Promise<GroupLag> {
  const [group] = allSucceeded(await groupLags(client, [groupId]));
  return group as GroupLag;
}

/** @param topic limits the lag and the topics to this one */
export function groupRow({ groupId, type, state, members, error, ...group }: GroupLag, topic?: string): GroupRow {
  const partitions = group.partitions.filter((each) => each.topic === (topic ?? each.topic));
  return {
    id: groupId,
    kind: type,
    state: error === undefined ? state : 'Unavailable',
    members: error === undefined ? members.length : null,
    topics: [...new Set(partitions.map((each) => each.topic))],
    lag: totalLag([{ lag: undefined, error }, ...partitions]).lag ?? null,
  };
}
