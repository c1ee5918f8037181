/** One view of the four kinds of group. */
import {
  asValue,
  byTopic,
  checked,
  commitOffsets,
  committedOffsets,
  comparePartitions,
  describeGroups,
  errorIn,
  groupBy,
  isKafkaError,
  listGroups,
  measureLag,
  partitionName,
  partitionsIn,
  partOrError,
  type Client,
  type KafkaError,
  type ListedGroup,
  type Outcome,
  type PartitionOffset,
  type TopicPartition,
} from '../../client/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import {
  AlterShareGroupOffsets,
  DescribeShareGroupOffsets,
  ShareGroupDescribe,
  StreamsGroupDescribe,
} from '../../wire/messages/index.ts';
import type { Group, GroupRow, Member } from '../api.ts';
import { sumOf } from './sums.ts';

/** A partition without a leader delays the lag of the others by about this time, ms. */
const END_OFFSETS_MS = 1_000;

type Listed = Pick<ListedGroup, 'groupId' | 'type'>;

interface Described extends Omit<Group, 'members' | 'partitions'> {
  readonly members: readonly (Member & { readonly reads: readonly TopicPartition[] })[];
  /** A share group has its own lag, because records after its start offset may be done. */
  readonly offsets: readonly (PartitionOffset & { readonly lag?: number })[];
}

const asAssignment = (partitions: readonly TopicPartition[]): Member['assignment'] =>
  byTopic(partitions, ({ partition }) => partition);

async function consumerGroups(client: Client, ids: readonly string[]): Promise<(Described | KafkaError)[]> {
  const [groups, committed] = await Promise.all([describeGroups(client, ids), committedOffsets(client, ids)]);
  return groups.map(
    ({ groupId: id, type: kind, state, assignor, members, error }, at) =>
      error ??
      committed[at]?.error ?? {
        ...{ id, kind, state, assignor },
        members: members.map(({ memberId: id, instanceId, clientId, clientHost: host, assignment }) => ({
          ...{ id, instanceId, clientId, host },
          assignment: asAssignment(assignment),
          reads: assignment,
        })),
        offsets: committed[at]?.offsets ?? [],
      },
  );
}

function shareGroups(client: Client, ids: readonly string[]): Promise<(Described | KafkaError)[]> {
  return client.toCoordinators('group', ids, async (send, groupIds) => {
    const { groups } = await send(ShareGroupDescribe, { groupIds, includeAuthorizedOperations: false });
    const stored = await send(DescribeShareGroupOffsets, {
      groups: groupIds.map((groupId) => ({ groupId, topics: null })),
    });
    const [groupOf, storedOf] = [byId(groups), byId(stored.groups)];
    return groupIds.map((id) => {
      const [group, starts] = [groupOf(id), storedOf(id)];
      if (isKafkaError(group)) return group;
      if (isKafkaError(starts)) return starts;
      return {
        ...{ id, kind: 'share', state: group.groupState, assignor: group.assignorName },
        members: group.members.map(({ memberId: id, clientId, clientHost: host, assignment }) => {
          const reads = assignment.topicPartitions.flatMap(({ topicName: topic, partitions }) =>
            partitions.map((partition) => ({ topic, partition })),
          );
          return { id, instanceId: null, clientId, host, assignment: asAssignment(reads), reads };
        }),
        offsets: partitionsIn(starts.topics.map(({ topicName: name, partitions }) => ({ name, partitions })))
          .filter(({ startOffset, errorCode }) => errorCode === ErrorCode.NONE && startOffset >= 0)
          .map(({ topic, partition, startOffset: offset, lag }) => ({
            topic,
            partition,
            offset,
            ...(lag >= 0 && { lag }),
          })),
      };
    });
  });
}

async function streamsGroups(client: Client, ids: readonly string[]): Promise<(Described | KafkaError)[]> {
  const committed = await committedOffsets(client, ids);
  const groups = await client.toCoordinators('group', ids, async (send, groupIds) =>
    groupIds.map(byId((await send(StreamsGroupDescribe, { groupIds, includeAuthorizedOperations: false })).groups)),
  );
  return groups.map((group, at) => {
    if (isKafkaError(group)) return group;
    const sources = new Map(
      group.topology?.subtopologies?.map(({ subtopologyId, sourceTopics, repartitionSourceTopics }) => [
        subtopologyId,
        [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)],
      ]),
    );
    return {
      ...{ id: group.groupId, kind: 'streams', state: group.groupState, assignor: group.assignorName ?? '' },
      members: group.members.map(({ memberId: id, instanceId, clientId, clientHost: host, assignment }) => ({
        ...{ id, instanceId, clientId, host },
        assignment: (['active', 'standby', 'warmup'] as const).flatMap((role) =>
          assignment[`${role}Tasks`].map(({ subtopologyId, partitions }) => ({
            name: `${role} tasks of subtopology ${subtopologyId}`,
            partitions,
          })),
        ),
        reads: assignment.activeTasks.flatMap(({ subtopologyId, partitions }) =>
          (sources.get(subtopologyId) ?? []).flatMap((topic) => partitions.map((partition) => ({ topic, partition }))),
        ),
      })),
      offsets: committed[at]?.offsets ?? [],
    };
  });
}

function byId<P extends { readonly groupId: string; readonly errorCode: number }>(
  parts: readonly P[],
): (id: string) => P | KafkaError {
  const index = new Map(parts.map((part) => [part.groupId, part]));
  return (id) => partOrError(index.get(id), `group ${id}`);
}

/** Sorted by id, with errors for the groups that cannot be read. */
export async function readGroups(client: Client, listed: readonly Listed[]): Promise<(Group | KafkaError)[]> {
  const readers = groupBy(listed, ({ type }) =>
    type === 'share' ? shareGroups : type === 'streams' ? streamsGroups : consumerGroups,
  );
  const results = await Promise.all(
    [...readers].map(([read, all]) =>
      read(
        client,
        all.map(({ groupId }) => groupId),
      ),
    ),
  );
  const described = results.flat().filter((each): each is Described => !isKafkaError(each));
  const partitionsOf = ({ offsets, members }: Described): TopicPartition[] => [
    ...new Map(
      [...offsets, ...members.flatMap(({ reads }) => reads)].map((each) => [partitionName(each), each]),
    ).values(),
  ];
  const lagOf = await measureLag(client, described.flatMap(partitionsOf), { timeoutMs: END_OFFSETS_MS });
  const groups = described.map((group): Group => {
    const { offsets, members, ...facts } = group;
    const stored = new Map(offsets.map((each) => [partitionName(each), each]));
    const owners = groupBy(
      members.flatMap(({ reads, clientId }) => reads.map((each) => ({ ...each, clientId }))),
      partitionName,
    );
    const partitions = partitionsOf(group).map(({ topic, partition }) => {
      const name = partitionName({ topic, partition });
      const { offset, lag } = stored.get(name) ?? {};
      const measured = lagOf({ topic, partition }, offset);
      return {
        ...{ topic, partition, offset: offset ?? null, end: measured.end ?? null, lag: lag ?? measured.lag ?? null },
        clientIds: owners.get(name)?.map(({ clientId }) => clientId) ?? [],
      };
    });
    return {
      ...facts,
      members: members.map(({ reads: _, ...member }) => member),
      partitions: partitions.sort(comparePartitions),
    };
  });
  return [...groups.sort((one, other) => (one.id < other.id ? -1 : 1)), ...results.flat().filter(isKafkaError)];
}

/** Rejects if the group is missing, or the user may not describe it. */
export async function readGroup(client: Client, groupId: string): Promise<Group> {
  let [group] = await readGroups(client, [{ groupId, type: 'consumer' }]);
  if (isKafkaError(group) && group.code === ErrorCode.GROUP_ID_NOT_FOUND) {
    const listed = await listGroups(client).catch(asValue);
    const other = isKafkaError(listed) ? undefined : listed.find((each) => each.groupId === groupId);
    if (other !== undefined) [group] = await readGroups(client, [other]);
  }
  if (isKafkaError(group)) throw group;
  return group as Group;
}

export async function setOffsets(
  client: Client,
  { id: groupId, kind }: Group,
  offsets: readonly PartitionOffset[],
): Promise<Outcome[]> {
  if (kind !== 'share') return commitOffsets(client, groupId, offsets);
  const topics = byTopic(offsets, ({ partition, offset }) => ({ partitionIndex: partition, startOffset: offset }));
  const body = { groupId, topics: topics.map(({ name, partitions }) => ({ topicName: name, partitions })) };
  const { responses } = checked(await client.toCoordinator('group', groupId, AlterShareGroupOffsets, body));
  return responses.flatMap(({ topicName, partitions }) =>
    partitions.map((each) => ({ error: errorIn(each, topicName) })),
  );
}

export const groupRow = ({ id, kind, state, members, partitions }: Group): GroupRow => ({
  ...{ id, kind, state },
  members: members.length,
  topics: [...new Set(partitions.map(({ topic }) => topic))],
  lag: sumOf(partitions.map(({ lag }) => lag)),
});
