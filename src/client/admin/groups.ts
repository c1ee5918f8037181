import { decodeCompatible, ErrorCode } from '../../wire/index.ts';
import {
  ConsumerGroupDescribe,
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
  DeleteGroups,
  DescribeGroups,
  LeaveGroup,
  ListGroups,
  type ConsumerGroupDescribeResponse,
  type DescribeGroupsResponse,
  type ListGroupsResponse,
} from '../../wire/messages/index.ts';
import type { Client } from '../client.ts';
import {
  asValue,
  checked,
  isKafkaError,
  KafkaError,
  partOrError,
  type Outcome,
  type WithErrorCode,
} from '../kafka-error.ts';
import { compareNames, comparePartitions, type TopicPartition } from '../partitions.ts';
import { askEachBroker } from './cluster.ts';
import type { Described, DescribeKind, GroupDescription, ListedGroup } from './group-description.ts';
import { describeShareGroups } from './share-groups.ts';
import { describeStreamsGroups } from './streams-groups.ts';

export type { GroupDescription, ListedGroup, MemberDescription } from './group-description.ts';

/** The groups of all brokers, sorted by id. */
export async function listGroups(
  client: Client,
  { states = [], types = [] }: { readonly states?: readonly string[]; readonly types?: readonly string[] } = {},
): Promise<ListedGroup[]> {
  const answers = await askEachBroker(client, async (nodeId, options) =>
    checked(await client.toBroker(nodeId, ListGroups, { statesFilter: states, typesFilter: types }, options)),
  );
  return distinctGroups(answers);
}

/** A coordinator with a damaged log stays unavailable. */
const TRIES_IF_UNAVAILABLE = 3;

/** Like `listGroups`, but goes on without an unavailable coordinator. The error says that the list can lack groups. */
export async function listAvailableGroups(client: Client): Promise<Outcome & { readonly groups: ListedGroup[] }> {
  const unavailable = ErrorCode.COORDINATOR_NOT_AVAILABLE;
  const answers = await askEachBroker(client, async (nodeId, options) => {
    let tries = 0;
    const answer = await client.toBroker(
      nodeId,
      ListGroups,
      {},
      {
        ...options,
        errorCodeOf: ({ errorCode }) =>
          errorCode === unavailable && ++tries === TRIES_IF_UNAVAILABLE ? undefined : errorCode,
      },
    );
    if (answer.errorCode !== unavailable) return { ...checked(answer), error: undefined };
    const detail = `groups can be missing, because a coordinator of broker ${nodeId} is not available`;
    return { ...answer, error: new KafkaError(unavailable, undefined, detail) };
  });
  return { groups: distinctGroups(answers), error: answers.find(({ error }) => error !== undefined)?.error };
}

function distinctGroups(answers: readonly ListGroupsResponse[]): ListedGroup[] {
  const groups = new Map(answers.flatMap(({ groups }) => groups).map((group) => [group.groupId, group]));
  return [...groups.values()]
    .map(({ groupId, groupType, groupState, protocolType }) => ({
      groupId,
      type: groupType.toLowerCase() || 'classic',
      state: groupState,
      protocolType,
    }))
    .sort((one, other) => compareNames(one.groupId, other.groupId));
}

/** A broker encodes a response in one turn of its event loop. */
const GROUPS_PER_REQUEST = 1_000;

/**
 * Describes groups of all kinds, in the given order. A missing group has the error GROUP_ID_NOT_FOUND.
 * @param only treats groups of other types as missing
 */
export async function describeGroups(
  client: Client,
  groupIds: readonly string[],
  only?: 'share' | 'streams',
): Promise<GroupDescription[]> {
  const describe =
    only === undefined ? describeAtCoordinator : { share: describeShareGroups, streams: describeStreamsGroups }[only];
  const results = await client.toCoordinators('group', groupIds, async (send, share, { nodeId, host, port }) => {
    const described: (GroupDescription | KafkaError)[] = [];
    for (let from = 0; from < share.length; from += GROUPS_PER_REQUEST)
      for (const each of await describe(send, share.slice(from, from + GROUPS_PER_REQUEST), client))
        described.push(isKafkaError(each) ? each : { ...each, coordinator: { nodeId, host, port }, error: undefined });
    return described;
  });
  const unknown = { type: '', state: '', protocolType: '', assignor: '', members: [], coordinator: undefined };
  return results.map((each, index) =>
    isKafkaError(each) ? { ...unknown, groupId: groupIds[index] ?? '', error: each } : each,
  );
}

/** Each kind has its own request. Most groups are of the first two. */
const KINDS: readonly DescribeKind[] = [
  async (send, groupIds) => {
    const { groups } = await send(ConsumerGroupDescribe, { groupIds, includeAuthorizedOperations: false });
    return groupIds.map(byGroup(groups)).map((group) => (isKafkaError(group) ? group : consumerGroup(group)));
  },
  async (send, groupIds) => {
    const { groups } = await send(DescribeGroups, { groups: groupIds });
    return groupIds.map(byGroup(groups)).map((group) => (isKafkaError(group) ? group : classicGroup(group)));
  },
  describeStreamsGroups,
  describeShareGroups,
];

const hasCode = (result: Described | KafkaError | undefined, code: number): boolean =>
  isKafkaError(result) && result.code === code;

/** Asks for one kind after another with the remaining ids (DescribeConsumerGroupsHandler). */
const describeAtCoordinator: DescribeKind = async (send, groupIds, client) => {
  const found = new Map<string, Described | KafkaError>();
  let open = groupIds;
  for (const describe of KINDS) {
    if (open.length === 0) break;
    const results = await describe(send, open, client).catch(asValue);
    if (isKafkaError(results) && results.code !== ErrorCode.UNSUPPORTED_VERSION) throw results;
    open = open.filter((groupId, i) => {
      const result = isKafkaError(results) ? results : results[i];
      if (result === undefined || hasCode(result, ErrorCode.UNSUPPORTED_VERSION)) return true;
      found.set(groupId, result);
      return hasCode(result, ErrorCode.GROUP_ID_NOT_FOUND);
    });
  }
  return groupIds.map(
    (groupId) => found.get(groupId) ?? new KafkaError(ErrorCode.UNSUPPORTED_VERSION, `group ${groupId}`),
  );
};

function consumerGroup(group: ConsumerGroupDescribeResponse['groups'][number]): Described {
  const assigned = ({ topicPartitions }: (typeof group.members)[number]['assignment']): TopicPartition[] =>
    flattened(topicPartitions.map(({ topicName, partitions }) => ({ topic: topicName, partitions })));
  return {
    groupId: group.groupId,
    type: 'consumer',
    state: group.groupState,
    protocolType: 'consumer',
    assignor: group.assignorName,
    epoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    members: group.members.map(({ memberId, instanceId, clientId, clientHost, ...member }) => ({
      memberId,
      instanceId,
      clientId,
      clientHost,
      topics: member.subscribedTopicNames,
      ...(member.subscribedTopicRegex ? { topicRegex: member.subscribedTopicRegex } : {}),
      assignment: assigned(member.assignment),
      targetAssignment: assigned(member.targetAssignment),
      epoch: member.memberEpoch,
      isUpgraded: member.memberType < 0 ? undefined : member.memberType === 1,
    })),
  };
}

function classicGroup(group: DescribeGroupsResponse['groups'][number]): Described | KafkaError {
  const { groupId, groupState: state, protocolType, protocolData: assignor } = group;
  // Before version 6, a missing group is reported as dead (KIP-1043).
  if (state === 'Dead') return new KafkaError(ErrorCode.GROUP_ID_NOT_FOUND, `group ${groupId}`);
  const isConsumer = protocolType === 'consumer';
  const members = group.members.map(({ memberId, groupInstanceId, clientId, clientHost, ...member }) => ({
    memberId,
    instanceId: groupInstanceId,
    clientId,
    clientHost,
    topics: isConsumer ? (decodeCompatible(ConsumerProtocolSubscription, member.memberMetadata)?.topics ?? []) : [],
    assignment: isConsumer ? assignedIn(member.memberAssignment) : [],
  }));
  return { groupId, type: 'classic', state, protocolType, assignor, members };
}

/** The partitions in an assignment of the classic consumer protocol. */
export const assignedIn = (assignment: Buffer): TopicPartition[] =>
  flattened(decodeCompatible(ConsumerProtocolAssignment, assignment)?.assignedPartitions ?? []);

const flattened = (
  topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
): TopicPartition[] =>
  topics
    .flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })))
    .sort(comparePartitions);

export async function deleteGroups(
  client: Client,
  groupIds: readonly string[],
): Promise<(Outcome & { readonly groupId: string })[]> {
  const results = await client.toCoordinators('group', groupIds, async (send, share) =>
    share.map(byGroup((await send(DeleteGroups, { groupsNames: share })).results)),
  );
  return results.map((each, index) => ({
    groupId: groupIds[index] ?? '',
    error: isKafkaError(each) ? each : undefined,
  }));
}

/** Ends the membership of all members of a classic or consumer group. Those that still run join again. */
export async function removeMembers(client: Client, { groupId, members }: GroupDescription): Promise<void> {
  const leaving = members.map(({ memberId, instanceId }) =>
    instanceId === null ? { memberId } : { memberId: '', groupInstanceId: instanceId },
  );
  const response = await client.toCoordinator('group', groupId, LeaveGroup, { groupId, members: leaving });
  for (const member of checked(response, `group ${groupId}`).members)
    if (member.errorCode !== ErrorCode.UNKNOWN_MEMBER_ID) checked(member, `group ${groupId}`);
}

/** Returns a function that finds the part of a response for a group, or its error. */
export function byGroup<P extends WithErrorCode & { readonly groupId: string }>(
  parts: readonly P[],
): (groupId: string) => P | KafkaError {
  const index = new Map(parts.map((part) => [part.groupId, part]));
  return (groupId) => partOrError(index.get(groupId), `group ${groupId}`);
}
