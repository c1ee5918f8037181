import { ZERO_UUID } from '../../base/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import { entryErrors, ErrorCode, errorResponse, type Message, type MessagePair } from '../../wire/index.ts';
import {
  AlterShareGroupOffsets,
  DeleteShareGroupOffsets,
  DeleteShareGroupState,
  DescribeShareGroupOffsets,
  InitializeShareGroupState,
  ReadShareGroupState,
  ReadShareGroupStateSummary,
  ShareAcknowledge,
  ShareFetch,
  ShareGroupDescribe,
  ShareGroupHeartbeat,
  WriteShareGroupState,
} from '../../wire/messages/index.ts';
import { needs } from './cluster-guards.ts';
import { withOperations } from './group-guards.ts';
import { divide, guard, type Guard } from './guard.ts';

const { GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED } = ErrorCode;
const GROUP_DENIED = { errorCode: GROUP_AUTHORIZATION_FAILED, errorMessage: 'Group authorization failed.' };
const TOPIC_DENIED = { errorCode: TOPIC_AUTHORIZATION_FAILED, errorMessage: 'Topic authorization failed.' };
const TOPICS_HIDDEN = {
  errorCode: TOPIC_AUTHORIZATION_FAILED,
  errorMessage: 'The group has described topic(s) that the client is not authorized to describe.',
};

/** The guards of the APIs of share groups. The handlers of ShareFetch and ShareAcknowledge check Read on each topic. */
export const shareGuards = ({ image }: { readonly image: () => MetadataImage }): readonly Guard[] => [
  needs('ClusterAction', InitializeShareGroupState),
  needs('ClusterAction', ReadShareGroupState),
  needs('ClusterAction', WriteShareGroupState),
  needs('ClusterAction', DeleteShareGroupState),
  needs('ClusterAction', ReadShareGroupStateSummary),
  needsRead(ShareFetch),
  needsRead(ShareAcknowledge),
  guard(ShareGroupHeartbeat, (request, rights) => {
    const refused = (errorCode: number) => ({
      reply: errorResponse(ShareGroupHeartbeat, rights.version, request, errorCode),
    });
    if (!rights.allows('Read', 'Group', request.groupId)) return refused(GROUP_AUTHORIZATION_FAILED);
    const [, hidden] = divide(request.subscribedTopicNames ?? [], (name) => rights.allows('Describe', 'Topic', name));
    return hidden.length > 0 ? refused(TOPIC_AUTHORIZATION_FAILED) : { request };
  }),
  guard(ShareGroupDescribe, (request, rights) => {
    const [groupIds, denied] = divide(request.groupIds, (groupId) => rights.allows('Describe', 'Group', groupId));
    const refused = (ids: readonly string[], error: Parameters<typeof entryErrors>[3]) =>
      entryErrors(ShareGroupDescribe, rights.version, { groupIds: [...ids] }, error).groups;
    return {
      request: { ...request, groupIds },
      complete: (reply) => ({
        groups: [
          ...refused(denied, GROUP_AUTHORIZATION_FAILED),
          ...reply.groups.flatMap((group) => {
            const assigned = group.members.flatMap(({ assignment }) => assignment.topicPartitions);
            const topics = [...new Set(assigned.map(({ topicName }) => topicName))];
            const isHidden = topics.some((topic) => !rights.allows('Describe', 'Topic', topic));
            return isHidden ? refused([group.groupId], TOPICS_HIDDEN) : withOperations(group, rights);
          }),
        ],
      }),
    };
  }),
  guard(DescribeShareGroupOffsets, (request, rights) => {
    const [allowed, denied] = divide(request.groups, ({ groupId }) => rights.allows('Describe', 'Group', groupId));
    const divided = allowed.map(
      ({ topics }) => topics && divide(topics, ({ topicName }) => rights.allows('Describe', 'Topic', topicName)),
    );
    const noOffset = { startOffset: -1, leaderEpoch: 0, lag: -1, ...TOPIC_DENIED };
    return {
      request: { groups: allowed.map(({ groupId }, i) => ({ groupId, topics: divided[i]?.[0] ?? null })) },
      complete: (reply) => ({
        groups: [
          ...reply.groups.map((group, i) => {
            if (group.errorCode !== ErrorCode.NONE) return group;
            const shown = group.topics.filter(({ topicName }) => rights.includes('Describe', 'Topic', topicName));
            const hidden = (divided[i]?.[1] ?? []).map(({ topicName, partitions }) => ({
              topicName,
              topicId: ZERO_UUID,
              partitions: partitions.map((partitionIndex) => ({ partitionIndex, ...noOffset })),
            }));
            return { ...group, topics: [...shown, ...hidden] };
          }),
          ...denied.map(({ groupId }) => ({ groupId, topics: [], errorCode: GROUP_AUTHORIZATION_FAILED })),
        ],
      }),
    };
  }),
  guard(AlterShareGroupOffsets, (request, rights) => {
    if (!rights.allows('Read', 'Group', request.groupId)) return { reply: { ...GROUP_DENIED, responses: [] } };
    const [topics, denied] = divide(request.topics, ({ topicName }) => rights.allows('Read', 'Topic', topicName));
    const refused = denied.map(({ topicName, partitions }) => ({
      topicName,
      topicId: image().topics.byName(topicName)?.id ?? ZERO_UUID,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...TOPIC_DENIED })),
    }));
    return { request: { ...request, topics }, complete: (reply) => withRefused(reply, refused) };
  }),
  guard(DeleteShareGroupOffsets, (request, rights) => {
    if (!rights.allows('Delete', 'Group', request.groupId)) return { reply: { ...GROUP_DENIED, responses: [] } };
    const [topics, denied] = divide(request.topics, ({ topicName }) => rights.allows('Read', 'Topic', topicName));
    const refused = denied.map(({ topicName }) => ({ topicName, topicId: ZERO_UUID, ...TOPIC_DENIED }));
    return { request: { ...request, topics }, complete: (reply) => withRefused(reply, refused) };
  }),
];

/** The handler refuses a request without a group id. */
const needsRead = <Q extends typeof ShareFetch.request | typeof ShareAcknowledge.request, P extends Message>(
  api: MessagePair<Q, P>,
): Guard =>
  guard(api, (request, rights) => {
    const { groupId } = request as { readonly groupId: string | null };
    return groupId === null || rights.allows('Read', 'Group', groupId)
      ? { request }
      : { reply: errorResponse(api, rights.version, request, GROUP_AUTHORIZATION_FAILED) };
  });

const withRefused = <Reply extends { readonly errorCode: number; readonly responses: readonly unknown[] }>(
  reply: Reply,
  refused: Reply['responses'],
): Reply => (reply.errorCode === ErrorCode.NONE ? { ...reply, responses: [...refused, ...reply.responses] } : reply);
