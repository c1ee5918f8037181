/** Share groups (KIP-932) have their own requests for members and offsets. */
import {
  AlterShareGroupOffsets,
  DeleteShareGroupOffsets,
  DescribeShareGroupOffsets,
  ShareGroupDescribe,
  type ShareGroupDescribeResponse,
} from '../../wire/messages/index.ts';
import type { Client, GuardOptions } from '../client.ts';
import { checked, errorIn, isKafkaError, partOrError, type Outcome } from '../kafka-error.ts';
import {
  byPartition,
  byTopic,
  comparePartitions,
  partitionName,
  partitionsIn,
  type PartitionOffset,
  type TopicPartition,
} from '../partitions.ts';
import type { Described, DescribeKind } from './group-description.ts';

export const describeShareGroups: DescribeKind = async (send, groupIds) => {
  const { groups } = await send(ShareGroupDescribe, { groupIds, includeAuthorizedOperations: false });
  const byId = new Map(groups.map((group) => [group.groupId, group]));
  return groupIds
    .map((groupId) => partOrError(byId.get(groupId), `group ${groupId}`))
    .map((group) => (isKafkaError(group) ? group : described(group)));
};

function described(group: ShareGroupDescribeResponse['groups'][number]): Described {
  return {
    groupId: group.groupId,
    type: 'share',
    state: group.groupState,
    protocolType: 'share',
    assignor: group.assignorName,
    epoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    members: group.members.map(({ memberId, clientId, clientHost, ...member }) => ({
      memberId,
      instanceId: null,
      clientId,
      clientHost,
      topics: member.subscribedTopicNames,
      assignment: member.assignment.topicPartitions
        .flatMap(({ topicName: topic, partitions }) => partitions.map((partition) => ({ topic, partition })))
        .sort(comparePartitions),
      epoch: member.memberEpoch,
    })),
  };
}

export interface ShareOffset extends PartitionOffset, Outcome {
  /** The number of offsets that are neither accepted nor given up; undefined if the broker does not know it. */
  readonly lag: number | undefined;
  /** -1 if it is unknown. */
  readonly leaderEpoch: number;
}

const named = <P>({ topicName, partitions }: { readonly topicName: string; readonly partitions: readonly P[] }) => ({
  name: topicName,
  partitions,
});

/** The start offsets of a share group, sorted, and the partitions with an error. Rejects with an error of the whole group. */
export const shareOffsets = async (client: Client, groupId: string): Promise<ShareOffset[]> =>
  (await sharePartitions(client, groupId)).filter(({ offset, error }) => offset >= 0 || error !== undefined);

/** Like `shareOffsets`, with the offset -1 for the partitions that no member has fetched from yet. */
export async function sharePartitions(client: Client, groupId: string): Promise<ShareOffset[]> {
  const { groups } = await client.toCoordinator(
    'group',
    groupId,
    DescribeShareGroupOffsets,
    { groups: [{ groupId, topics: null }] },
    { errorCodeOf: (response) => response.groups[0]?.errorCode },
  );
  return partitionsIn(checked(groups[0], `group ${groupId}`).topics.map(named))
    .map((each) => {
      const { topic, partition, startOffset, leaderEpoch, lag } = each;
      const error = errorIn(each, `group ${groupId}, ${partitionName(each)}`);
      return { topic, partition, offset: error ? -1 : startOffset, lag: lag < 0 ? undefined : lag, leaderEpoch, error };
    })
    .sort(comparePartitions);
}

/** Sets the start offsets of a share group without members. Rejects with an error of the whole group. */
export async function alterShareOffsets(
  client: Client,
  groupId: string,
  offsets: readonly PartitionOffset[],
  options?: GuardOptions,
): Promise<(TopicPartition & Outcome)[]> {
  const topics = byTopic(offsets, ({ partition, offset }) => ({ partitionIndex: partition, startOffset: offset })).map(
    ({ name, partitions }) => ({ topicName: name, partitions }),
  );
  const response = await client.toCoordinator('group', groupId, AlterShareGroupOffsets, { groupId, topics }, options);
  const partOf = byPartition(partitionsIn(checked(response, `group ${groupId}`).responses.map(named)));
  return offsets.map((each) => ({
    topic: each.topic,
    partition: each.partition,
    error: errorIn(partOf(each), `group ${groupId}, ${partitionName(each)}`),
  }));
}

/** Deletes the state of a share group without members for whole topics. Rejects with an error of the whole group. */
export async function deleteShareOffsets(
  client: Client,
  groupId: string,
  names: readonly string[],
): Promise<(Outcome & { readonly topic: string })[]> {
  const topics = names.map((topicName) => ({ topicName }));
  const response = await client.toCoordinator('group', groupId, DeleteShareGroupOffsets, { groupId, topics });
  const parts = new Map(checked(response, `group ${groupId}`).responses.map((part) => [part.topicName, part]));
  return names.map((topic) => ({ topic, error: errorIn(parts.get(topic), `group ${groupId}, topic ${topic}`) }));
}
