/** One view of the four kinds of group. */
import {
  allSucceeded,
  alterShareOffsets,
  byTopic,
  commitOffsets,
  groupBy,
  groupLags,
  listGroups,
  partitionName,
  type Client,
  type GroupLag,
  type MemberDescription,
  type Outcome,
  type PartitionOffset,
} from '../../client/index.ts';
import type { Group, GroupRow, Member } from '../api.ts';
import { failureOf } from './refusal.ts';
import { sumOf } from './sums.ts';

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

function groupOf({ groupId: id, type: kind, state, assignor, members, partitions }: GroupLag): Group {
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

/** Leaves out the groups that the user may not describe. A group whose coordinator does not answer has only its name and kind. */
export async function readAllGroups(client: Client): Promise<Group[]> {
  const kinds = new Map((await listGroups(client)).map(({ groupId, type }) => [groupId, type]));
  return (await groupLags(client, [...kinds.keys()])).flatMap((group) => {
    if (group.error === undefined) return [groupOf(group)];
    if (failureOf(group.error).kind !== 'gone') return [];
    const { groupId: id } = group;
    return [{ id, kind: kinds.get(id) ?? '', state: 'Unavailable', assignor: '', members: [], partitions: [] }];
  });
}

/** Rejects if the group is missing, the user may not describe it, or its coordinator does not answer. */
export async function readGroup(client: Client, groupId: string): Promise<Group> {
  const [group] = allSucceeded(await groupLags(client, [groupId]));
  return groupOf(group as GroupLag);
}

export const setOffsets = (client: Client, group: Group, offsets: readonly PartitionOffset[]): Promise<Outcome[]> =>
  (group.kind === 'share' ? alterShareOffsets : commitOffsets)(client, group.id, offsets);

export const groupRow = ({ id, kind, state, members, partitions }: Group): GroupRow => ({
  ...{ id, kind, state },
  members: members.length,
  topics: [...new Set(partitions.map(({ topic }) => topic))],
  lag: sumOf(partitions.map(({ lag }) => lag)),
});
