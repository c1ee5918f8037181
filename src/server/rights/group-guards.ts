import { ZERO_UUID } from '../../base/index.ts';
import type { AclOperation, MetadataImage } from '../../metadata/index.ts';
import { entryErrors, ErrorCode, errorResponse, type MessagePair } from '../../wire/index.ts';
import {
  ConsumerGroupDescribe,
  ConsumerGroupHeartbeat,
  DeleteGroups,
  DescribeGroups,
  FindCoordinator,
  Heartbeat,
  JoinGroup,
  LeaveGroup,
  ListGroups,
  OffsetCommit,
  OffsetDelete,
  OffsetFetch,
  SyncGroup,
  type OffsetFetchRequest,
} from '../../wire/messages/index.ts';
import { OPERATIONS_NOT_REQUESTED } from '../authorized-operations.ts';
import { divide, guard, type Guard } from './guard.ts';
import type { Rights } from './rights.ts';

const { GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED } = ErrorCode;

interface Services {
  readonly image: () => MetadataImage;
}

/** The guards of APIs for groups and their offsets. */
export const groupGuards = ({ image }: Services): readonly Guard[] => [
  findCoordinatorGuard,
  needsRead(JoinGroup),
  guard(SyncGroup, (request, rights) => {
    // The handler refuses a request without the protocol (KIP-559).
    const isIncomplete =
      rights.version >= FIRST_NAMING_PROTOCOL && (request.protocolType === null || request.protocolName === null);
    return isIncomplete || rights.allows('Read', 'Group', request.groupId)
      ? { request }
      : { reply: errorResponse(SyncGroup, rights.version, request, GROUP_AUTHORIZATION_FAILED) };
  }),
  needsRead(Heartbeat),
  needsRead(LeaveGroup),
  guard(ConsumerGroupHeartbeat, (request, rights) => {
    const refused = (errorCode: number) => ({
      reply: errorResponse(ConsumerGroupHeartbeat, rights.version, request, errorCode),
    });
    if (!rights.allows('Read', 'Group', request.groupId)) return refused(GROUP_AUTHORIZATION_FAILED);
    const [, hidden] = divide(request.subscribedTopicNames ?? [], (name) => rights.allows('Describe', 'Topic', name));
    return hidden.length > 0 ? refused(TOPIC_AUTHORIZATION_FAILED) : { request };
  }),
  guard(DescribeGroups, (request, rights) => {
    const [groups, denied] = divide(request.groups, (groupId) => rights.allows('Describe', 'Group', groupId));
    const refused = entryErrors(DescribeGroups, rights.version, { groups: denied }, GROUP_AUTHORIZATION_FAILED).groups;
    return {
      request: { ...request, groups },
      complete: (reply) => ({
        ...reply,
        groups: [...reply.groups.map((group) => withOperations(group, rights)), ...refused],
      }),
    };
  }),
  guard(ConsumerGroupDescribe, (request, rights) => {
    const [groupIds, denied] = divide(request.groupIds, (groupId) => rights.allows('Describe', 'Group', groupId));
    return {
      request: { ...request, groupIds },
      complete: (reply) => ({
        ...reply,
        groups: [
          ...reply.groups.flatMap((group) => {
            const topics = new Set(
              group.members.flatMap(({ assignment, targetAssignment }) =>
                [assignment, targetAssignment].flatMap(({ topicPartitions }) =>
                  topicPartitions.map(({ topicName }) => topicName),
                ),
              ),
            );
            const isHidden = [...topics].some((topic) => !rights.allows('Describe', 'Topic', topic));
            return isHidden
              ? entryErrors(
                  ConsumerGroupDescribe,
                  rights.version,
                  { groupIds: [group.groupId] },
                  TOPIC_AUTHORIZATION_FAILED,
                ).groups
              : withOperations(group, rights);
          }),
          ...entryErrors(ConsumerGroupDescribe, rights.version, { groupIds: denied }, GROUP_AUTHORIZATION_FAILED)
            .groups,
        ],
      }),
    };
  }),
  guard(ListGroups, (request, rights) => {
    if (rights.includes('Describe', 'Cluster')) return { request };
    const isVisible = ({ groupId }: { readonly groupId: string }): boolean =>
      rights.includes('Describe', 'Group', groupId);
    return { request, complete: (reply) => ({ ...reply, groups: reply.groups.filter(isVisible) }) };
  }),
  guard(DeleteGroups, (request, rights) => {
    const [groupsNames, denied] = divide(request.groupsNames, (groupId) => rights.allows('Delete', 'Group', groupId));
    if (denied.length === 0) return { request };
    const refused = entryErrors(
      DeleteGroups,
      rights.version,
      { groupsNames: denied },
      GROUP_AUTHORIZATION_FAILED,
    ).results;
    return {
      request: { ...request, groupsNames },
      complete: (reply) => ({ ...reply, results: [...reply.results, ...refused] }),
    };
  }),
  guard(OffsetCommit, (request, rights) => {
    if (!rights.allows('Read', 'Group', request.groupId))
      return { reply: errorResponse(OffsetCommit, rights.version, request, GROUP_AUTHORIZATION_FAILED) };
    const { topics: existing } = image();
    const [topics, denied] = divide(request.topics, ({ name, topicId }) => {
      const known = rights.version >= FIRST_COMMITTING_BY_ID ? existing.byId(topicId)?.name : name;
      return known === undefined || rights.allows('Read', 'Topic', known);
    });
    if (denied.length === 0) return { request };
    const failed = entryErrors(OffsetCommit, rights.version, { topics: denied }, TOPIC_AUTHORIZATION_FAILED).topics;
    if (topics.length === 0) return { reply: { topics: failed } };
    return { request: { ...request, topics }, complete: (reply) => ({ topics: [...reply.topics, ...failed] }) };
  }),
  offsetFetchGuard({ image }),
  guard(OffsetDelete, (request, rights) => {
    if (!rights.allows('Delete', 'Group', request.groupId))
      return { reply: errorResponse(OffsetDelete, rights.version, request, GROUP_AUTHORIZATION_FAILED) };
    const [topics, denied] = divide(request.topics, ({ name }) => rights.allows('Read', 'Topic', name));
    if (denied.length === 0) return { request };
    const refused = entryErrors(OffsetDelete, rights.version, { topics: denied }, TOPIC_AUTHORIZATION_FAILED).topics;
    return {
      request: { ...request, topics },
      complete: (reply) =>
        (reply.errorCode ?? ErrorCode.NONE) === ErrorCode.NONE
          ? { ...reply, topics: [...reply.topics, ...refused] }
          : reply,
    };
  }),
];

const FIRST_NAMING_PROTOCOL = 5;
const FIRST_COMMITTING_BY_ID = 10;

/** The guard of an API that requires Read on the group. */
export function needsRead(api: MessagePair): Guard {
  return guard(api, (request, rights) =>
    rights.allows('Read', 'Group', (request as { readonly groupId: string }).groupId)
      ? { request }
      : { reply: errorResponse(api, rights.version, request, GROUP_AUTHORIZATION_FAILED) },
  );
}

export function withOperations<
  T extends { readonly groupId: string; readonly authorizedOperations?: number | undefined },
>(group: T, rights: Rights): T {
  const { groupId, authorizedOperations = OPERATIONS_NOT_REQUESTED } = group;
  return authorizedOperations === OPERATIONS_NOT_REQUESTED
    ? group
    : { ...group, authorizedOperations: rights.operationsOn('Group', groupId) };
}

/** By type of coordinator: the required operation, its resource, and the error with its message if it is denied. */
const COORDINATORS: readonly (readonly [AclOperation, 'Group' | 'TransactionalId' | 'Cluster', number, string])[] = [
  ['Describe', 'Group', GROUP_AUTHORIZATION_FAILED, 'Group authorization failed.'],
  [
    'Describe',
    'TransactionalId',
    ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
    'Transactional Id authorization failed.',
  ],
  ['ClusterAction', 'Cluster', ErrorCode.CLUSTER_AUTHORIZATION_FAILED, 'Cluster authorization failed.'],
];
const FIRST_FINDING_SEVERAL = 4;

const findCoordinatorGuard = guard(FindCoordinator, (request, rights) => {
  const needed = COORDINATORS[request.keyType];
  if (needed === undefined) return { request };
  const [operation, resource, errorCode, errorMessage] = needed;
  const isAllowed = (key: string): boolean =>
    resource === 'Cluster' ? rights.allowsOnCluster(operation) : rights.allows(operation, resource, key);
  if (rights.version < FIRST_FINDING_SEVERAL)
    return isAllowed(request.key)
      ? { request }
      : { reply: errorResponse(FindCoordinator, rights.version, request, { errorCode, errorMessage }) };
  const [coordinatorKeys, denied] = divide(request.coordinatorKeys, isAllowed);
  if (denied.length === 0) return { request };
  const refused = { errorCode, errorMessage: '' };
  return {
    request: { ...request, coordinatorKeys },
    complete: (reply) => ({
      ...reply,
      coordinators: [
        ...(reply.coordinators ?? []),
        ...(entryErrors(FindCoordinator, rights.version, { coordinatorKeys: denied }, refused).coordinators ?? []),
      ],
    }),
  };
});

const FIRST_FETCHING_GROUPS = 8;
const FIRST_FETCHING_BY_ID = 10;

type FetchedGroup = OffsetFetchRequest['groups'][number];

/** Requires Describe on each group and each topic. A request for all topics of a group returns only those with Describe. */
const offsetFetchGuard = ({ image }: Services): Guard =>
  guard(OffsetFetch, (request, rights) => {
    const { topics: existing } = image();
    if (rights.version < FIRST_FETCHING_GROUPS) {
      const { groupId, topics } = request;
      if (!rights.allows('Describe', 'Group', groupId))
        return { reply: errorResponse(OffsetFetch, rights.version, request, GROUP_AUTHORIZATION_FAILED) };
      if (topics === null)
        return {
          request,
          complete: (reply) => ({
            ...reply,
            topics: (reply.topics ?? []).filter(({ name }) => rights.includes('Describe', 'Topic', name)),
          }),
        };
      const [visible, hidden] = divide(topics, ({ name }) => rights.allows('Describe', 'Topic', name));
      const refused =
        entryErrors(OffsetFetch, rights.version, { topics: hidden }, TOPIC_AUTHORIZATION_FAILED).topics ?? [];
      return {
        request: { ...request, topics: visible },
        complete: (reply) =>
          (reply.errorCode ?? ErrorCode.NONE) === ErrorCode.NONE
            ? { ...reply, topics: [...(reply.topics ?? []), ...refused] }
            : reply,
      };
    }
    const byId = rights.version >= FIRST_FETCHING_BY_ID;
    const [groups, denied] = divide(request.groups, ({ groupId }) => rights.allows('Describe', 'Group', groupId));
    const isVisible = ({ name, topicId }: { readonly name: string; readonly topicId: string }): boolean => {
      const known = byId ? existing.byId(topicId)?.name : name;
      return known === undefined || rights.allows('Describe', 'Topic', known);
    };
    const divided = groups.map((group) => ({ group, parts: group.topics && divide(group.topics, isVisible) }));
    const refused = (groups: FetchedGroup[], errorCode: number) =>
      entryErrors(OffsetFetch, rights.version, { groups }, errorCode).groups ?? [];
    const hidden = refused(
      divided.map(({ group, parts }) => ({ ...group, topics: parts?.[1] ?? [] })),
      TOPIC_AUTHORIZATION_FAILED,
    );
    return {
      request: {
        ...request,
        groups: divided.map(({ group, parts }) => ({ ...group, topics: parts === null ? null : parts[0] })),
      },
      complete: (reply) => ({
        ...reply,
        groups: [
          ...(reply.groups ?? []).map((group, i) => {
            const requested = groups[i];
            if ((group.errorCode ?? ErrorCode.NONE) !== ErrorCode.NONE) return group;
            const maySee = (topic: string): boolean => rights.includes('Describe', 'Topic', topic);
            const shown = {
              ...group,
              departures: group.departures?.map((each) => ({ ...each, topics: each.topics?.filter(maySee) })),
              commits: group.commits?.filter(({ topic }) => maySee(topic)),
            };
            if (requested?.topics !== null)
              return { ...shown, topics: [...group.topics, ...(hidden[i]?.topics ?? [])] };
            const isShown = ({
              name,
              topicId,
            }: {
              readonly name?: string | undefined;
              readonly topicId?: string | undefined;
            }): boolean =>
              rights.includes('Describe', 'Topic', name || (existing.byId(topicId ?? ZERO_UUID)?.name ?? ''));
            return { ...shown, topics: group.topics.filter(isShown) };
          }),
          ...refused(
            denied.map((group) => ({ ...group, topics: [] })),
            GROUP_AUTHORIZATION_FAILED,
          ),
        ],
      }),
    };
  });
