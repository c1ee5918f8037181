/** One view of the four kinds of group. */
import { mapInSlices } from '../../../base/index.ts';
import {
  allGroupLags,
  groupLags,
  isNotBegun,
  totalLag,
  type AllGroupLags,
  type GroupLag,
  type LagOptions,
  type RecordCounter,
  type TotalLag,
  type Verdict,
} from '../../../admin/index.ts';
import { allSucceeded, byTopic, partitionName, type Client, type MemberDescription } from '../../../client/index.ts';
import type { Group, GroupRow, Member, ShownLag } from '../api.ts';
import { failureOf } from './refusal.ts';

/** Tasks have names such as `0_1`: the subtopology and the partition. */
const tasksOf = (role: string, tasks: readonly string[] = []): Member['assignment'] =>
  [...Map.groupBy(tasks, (task) => task.slice(0, task.lastIndexOf('_')))].map(([subtopology, all]) => ({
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

export const shownLag = ({ lag, atMost, isExact }: TotalLag): ShownLag => ({
  lag: isExact ? (lag ?? null) : null,
  atMost: atMost ?? null,
});

export function groupOf({ groupId: id, type: kind, state, assignor, members, partitions }: GroupLag): Group {
  // In a share group, several members read one partition.
  const readers = Map.groupBy(
    members.flatMap(({ assignment, clientId }) => assignment.map((each) => ({ ...each, clientId }))),
    partitionName,
  );
  return {
    id,
    kind,
    state,
    assignor,
    members: members.map(memberOf),
    partitions: partitions.map((each) => {
      const { topic, partition, committed, end = null } = each;
      return {
        topic,
        partition,
        offset: committed?.offset ?? null,
        end,
        ...shownLag(totalLag([each])),
        isNotBegun: isNotBegun(each),
        clientIds: readers.get(partitionName(each))?.map(({ clientId }) => clientId) ?? [],
      };
    }),
  };
}

/** Leaves out the groups that the user may not describe. */
export async function readAllGroups(client: Client, options: LagOptions): Promise<AllGroupLags> {
  const { groups, error } = await allGroupLags(client, options);
  return {
    groups: groups.filter((group) => group.error === undefined || failureOf(group.error).kind !== 'denied'),
    error,
  };
}

/** Rejects if the group is missing, the user may not describe it, or its coordinator does not answer. */
export async function readGroup(client: Client, groupId: string, counter?: RecordCounter): Promise<GroupLag> {
  const [group] = allSucceeded(await groupLags(client, [groupId], { counter }));
  return group as GroupLag;
}

/** The worst first: by verdict, then by lag. @param topic limits the lag and the topics to this one */
export async function groupRows(
  { clock }: Client,
  groups: readonly GroupLag[],
  verdicts: ReadonlyMap<string, Verdict>,
  topic?: string,
): Promise<GroupRow[]> {
  const rows = await mapInSlices(clock, groups, (group) =>
    groupRow(group, verdicts.get(group.groupId) as Verdict, topic),
  );
  const size = ({ atMost }: GroupRow): number => atMost ?? Number.MAX_SAFE_INTEGER;
  return rows.sort((one, other) => one.rank - other.rank || size(other) - size(one));
}

function groupRow(
  { groupId, type, state, members, error, ...group }: GroupLag,
  { verdict, severity, rank }: Verdict,
  topic: string | undefined,
): GroupRow {
  const partitions = group.partitions.filter((each) => each.topic === (topic ?? each.topic));
  const { lag, atMost } = shownLag(topic === undefined ? group.total : totalLag(partitions, error));
  return {
    id: groupId,
    kind: type,
    state: error === undefined ? state : 'Unavailable',
    members: error === undefined ? members.length : null,
    topics: [...new Set(partitions.map((each) => each.topic))],
    lag,
    atMost,
    verdict,
    severity,
    rank,
  };
}
