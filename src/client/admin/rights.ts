/** What the ACLs let the user of a client do and see (KIP-430). */
import { ACL_WILDCARD, AclOperation, AclResource } from '../../metadata/index.ts';
import { ErrorCode, isRetriable } from '../../wire/index.ts';
import {
  ConsumerGroupDescribe,
  DescribeCluster,
  DescribeGroups,
  DescribeTransactions,
  EndTxn,
  Metadata,
  ShareGroupDescribe,
  StreamsGroupDescribe,
} from '../../wire/messages/index.ts';
import type { Client } from '../client.ts';
import { asValue, checked, isKafkaError } from '../kafka-error.ts';
import { describeAcls } from './acls.ts';
import type { ListedGroup } from './group-description.ts';
import { createTopics } from './topics.ts';

export type Rights = (operation: AclOperation) => boolean;

/** The operations of a broker that does not tell them. It still checks each request. */
const NOT_TOLD = -(2 ** 31);
const METADATA_WITH_RIGHTS = 8;
/** Only ACLs for all names apply to this one. */
const ANY_NAME = '0-name-without-acls-of-its-own';

const rightsIn =
  (operations: number): Rights =>
  (operation) =>
    operations === NOT_TOLD || (operations & (1 << AclOperation[operation])) !== 0;

/** Brokers tell none of them to a user without Describe on the cluster. */
export async function clusterRights(client: Client): Promise<Rights> {
  const body = { includeClusterAuthorizedOperations: true };
  const cluster = await client.toAny(DescribeCluster, body).catch(asValue);
  if (!isKafkaError(cluster)) return rightsIn(checked(cluster).clusterAuthorizedOperations);
  if (cluster.code !== ErrorCode.UNSUPPORTED_VERSION) throw cluster;
  // Before Apache Kafka 2.8, Metadata had them.
  const older = await client.toAny(Metadata, (version) => ({
    topics: [],
    ...(version >= METADATA_WITH_RIGHTS && body),
  }));
  return rightsIn(older.clusterAuthorizedOperations);
}

const topicsWithRights = async (client: Client, names: readonly string[] | null) =>
  (
    await client.toAny(Metadata, (version) => ({
      topics: names?.map((name) => ({ name })) ?? null,
      allowAutoTopicCreation: false,
      includeTopicAuthorizedOperations: version >= METADATA_WITH_RIGHTS,
    }))
  ).topics;

/** The topic need not exist. */
export async function topicRights(client: Client, name: string): Promise<Rights> {
  const [topic] = await topicsWithRights(client, [name]);
  const isDenied = topic === undefined || topic.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  return rightsIn(isDenied ? 0 : topic.topicAuthorizedOperations);
}

/** Whether the user may do this with all topics, or with one that exists. No API names the prefixes that a user has rights for. */
export async function mayOnSomeTopic(client: Client, operation: AclOperation): Promise<boolean> {
  if ((await topicRights(client, ANY_NAME))(operation)) return true;
  const topics = await topicsWithRights(client, null);
  if (topics.some((topic) => rightsIn(topic.topicAuthorizedOperations)(operation))) return true;
  if (operation !== 'Create') return false;
  // Create does not imply Describe, and may be granted on the cluster.
  const [tried] = await createTopics(client, [{ name: ANY_NAME }], { validateOnly: true });
  return tried?.error?.code !== ErrorCode.TOPIC_AUTHORIZATION_FAILED;
}

export async function groupRights(client: Client, { groupId, type }: ListedGroup): Promise<Rights> {
  const body = { groupIds: [groupId], groups: [groupId], includeAuthorizedOperations: true };
  const { groups } = await (type === 'consumer'
    ? client.toCoordinator('group', groupId, ConsumerGroupDescribe, body)
    : type === 'share'
      ? client.toCoordinator('group', groupId, ShareGroupDescribe, body)
      : type === 'streams'
        ? client.toCoordinator('group', groupId, StreamsGroupDescribe, body)
        : client.toCoordinator('group', groupId, DescribeGroups, body));
  return rightsIn(checked<(typeof groups)[number]>(groups[0], `group ${groupId}`).authorizedOperations);
}

/** Every broker checks the right before it looks for the resource, so these requests need no coordinator and create none. */
const PROBES = {
  Topic: topicsWithRights,
  Group: async (client: Client, groups: readonly string[]) => (await client.toAny(DescribeGroups, { groups })).groups,
  TransactionalId: async (client: Client, transactionalIds: readonly string[]) =>
    (await client.toAny(DescribeTransactions, { transactionalIds })).transactionStates,
};

const DENIED: readonly number[] = [
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
];

/**
 * Whether the lists of this user can lack resources, which brokers omit without an error. It tries each name that an ACL has, and one
 * that none has. A user who may not read the ACLs can never be sure.
 */
export async function canBeHidden(client: Client, type: keyof typeof PROBES): Promise<boolean> {
  const acls = await describeAcls(client, { resourceType: AclResource[type] }).catch(asValue);
  if (isKafkaError(acls)) {
    if (acls.code === ErrorCode.SECURITY_DISABLED) return false;
    if (isRetriable(acls.code)) throw acls;
    return true;
  }
  const names = new Set([ANY_NAME, ...acls.map(({ resourceName }) => resourceName)]);
  names.delete(ACL_WILDCARD);
  const answers = await PROBES[type](client, [...names]);
  return answers.some(({ errorCode }) => DENIED.includes(errorCode));
}

/** No producer gets this id. */
const NO_PRODUCER_ID = Number.MAX_SAFE_INTEGER;

/** No API tells the rights on a transactional id. A broker checks Write before it refuses a request of an unknown producer. */
export async function mayEndTransaction(client: Client, transactionalId: string): Promise<boolean> {
  const body = { transactionalId, producerId: NO_PRODUCER_ID, producerEpoch: 0, committed: false };
  const { errorCode } = await client.toAny(EndTxn, body, { isRepeated: false });
  return errorCode !== ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
}
