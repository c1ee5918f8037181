/** One view of the four kinds of group. */
import {
  alterShareOffsets,
  byTopic,
  commitOffsets,
  groupBy,
  groupLags,
  isKafkaError,
  partitionName,
  type Client,
  type GroupLag,
  type KafkaError,
  type ListedGroup,
  type MemberDescription,
  type Outcome,
  type PartitionOffset,
} from '../../client/index.ts';
import type { Group, GroupRow, Member } from '../api.ts';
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

/** In the given order, with errors for the groups that cannot be read. */
export async function readGroups(
  client: Client,
  listed: readonly Pick<ListedGroup, 'groupId'>[],
): Promise<(Group | KafkaError)[]> {
  const groupIds = listed.map(({ groupId }) => groupId);
  return (await groupLags(client, groupIds)).map((group) => group.error ?? groupOf(group));
}

/** Rejects if the group is missing, or the user may not describe it. */
export async function readGroup(client: Client, groupId: string): Promise<Group> {
  const [group] = await readGroups(client, [{ groupId }]);
  if (isKafkaError(group)) throw group;
  return group as Group;
}

export const setOffsets = (client: Client, group: Group, offsets: readonly PartitionOffset[]): Promise<Outcome[]> =>
  (group.kind === 'share' ? alterShareOffsets : commitOffsets)(client, group.id, offsets);

export const groupRow = ({ id, kind, state, members, partitions }: Group): GroupRow => ({
  ...{ id, kind, state },
  members: members.length,
  topics: [...new Set(partitions.map(({ topic }) => topic))],
  lag: sumOf(partitions.map(({ lag }) => lag)),
});
