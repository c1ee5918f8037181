/** Describes streams groups (KIP-1071). A member's partitions are the inputs of its active tasks. */
import { StreamsGroupDescribe, type StreamsGroupDescribeResponse } from '../../wire/messages/index.ts';
import type { Client } from '../client.ts';
import { asValue, checked, isKafkaError, partOrError } from '../kafka-error.ts';
import { comparePartitions, type TopicPartition } from '../partitions.ts';
import type { Described, DescribeKind } from './group-description.ts';
import { partitionsOf } from './topics.ts';

export type StreamsGroupDetails = StreamsGroupDescribeResponse['groups'][number];
type Tasks = StreamsGroupDetails['members'][number]['assignment']['activeTasks'];

export const describeStreamsGroups: DescribeKind = async (send, groupIds, client) => {
  const { groups } = await send(StreamsGroupDescribe, { groupIds, includeAuthorizedOperations: false });
  const byId = new Map(groups.map((group) => [group.groupId, group]));
  return Promise.all(
    groupIds.map(async (groupId) => {
      const group = partOrError(byId.get(groupId), `group ${groupId}`);
      return isKafkaError(group) ? group : described(client, group);
    }),
  );
};

/** A streams group as its coordinator describes it. Rejects if there is none. */
export async function describeStreamsGroup(
  client: Client,
  groupId: string,
  { withTopology = false }: { readonly withTopology?: boolean } = {},
): Promise<StreamsGroupDetails> {
  const { groups } = await client.toCoordinator(
    'group',
    groupId,
    StreamsGroupDescribe,
    { groupIds: [groupId], includeAuthorizedOperations: false, includeTopologyDescription: withTopology },
    { errorCodeOf: (response) => response.groups[0]?.errorCode },
  );
  return checked(groups[0], `group ${groupId}`);
}

const namesOf = (tasks: Tasks): string[] =>
  tasks.flatMap(({ subtopologyId, partitions }) => partitions.map((partition) => `${subtopologyId}_${partition}`));

async function described(client: Client, group: StreamsGroupDetails): Promise<Described> {
  const inputs = new Map(
    (group.topology?.subtopologies ?? []).map(({ subtopologyId, sourceTopics, repartitionSourceTopics }) => [
      subtopologyId,
      [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)],
    ]),
  );
  const topics = [...new Set([...inputs.values()].flat())].sort();
  const counts = await partitionCounts(client, group.members.length === 0 ? [] : topics);
  // The inputs of a subtopology may have different partition counts.
  const readBy = (tasks: Tasks): TopicPartition[] =>
    tasks
      .flatMap(({ subtopologyId, partitions }) =>
        (inputs.get(subtopologyId) ?? []).flatMap((topic) => partitions.map((partition) => ({ topic, partition }))),
      )
      .filter(({ topic, partition }) => partition < (counts.get(topic) ?? 0))
      .sort(comparePartitions);
  return {
    groupId: group.groupId,
    type: 'streams',
    state: group.groupState,
    protocolType: 'streams',
    assignor: group.assignorName ?? 'sticky',
    epoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    members: group.members.map(({ memberId, instanceId, clientId, clientHost, processId, assignment, ...member }) => ({
      memberId,
      instanceId,
      clientId,
      clientHost,
      topics,
      assignment: readBy(assignment.activeTasks),
      targetAssignment: readBy(member.targetAssignment.activeTasks),
      epoch: member.memberEpoch,
      processId,
      activeTasks: namesOf(assignment.activeTasks),
      standbyTasks: namesOf([...assignment.standbyTasks, ...assignment.warmupTasks]),
    })),
  };
}

/** A missing topic has no partitions. */
async function partitionCounts(client: Client, topics: readonly string[]): Promise<Map<string, number>> {
  const counts = topics.map(async (topic) => {
    const partitions = await partitionsOf(client, [topic]).catch(asValue);
    return [topic, isKafkaError(partitions) ? 0 : partitions.length] as const;
  });
  return new Map(await Promise.all(counts));
}
