/**
 * OffsetFetch v1-10: returns committed offsets of groups.
 *
 * v2 accepts null for all topics and has a group-level error, v5 adds leader epochs, v7 `requireStable` (KIP-447), v8
 * several groups per request (KIP-709), v9 member id and epoch (KIP-848), and v10 topic ids.
 */
import { awaitInSlices, ZERO_UUID, type Clock } from '../../base/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import { ErrorCode, type Input } from '../../wire/index.ts';
import { OffsetFetch, OffsetFetchRequest, OffsetFetchResponse } from '../../wire/messages/index.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import { route, type RequestContext, type Route } from '../route.ts';

const FIRST_WITH_GROUP_ERROR = 2;
const FIRST_WITH_GROUPS = 8;
const FIRST_BY_TOPIC_ID = 10;

type Group = OffsetFetchRequest['groups'][number];
type GroupAnswer = NonNullable<Input<typeof OffsetFetchResponse>['groups']>[number];
type TopicAnswer = GroupAnswer['topics'][number];

interface Source {
  readonly groups: GroupCoordinator;
  readonly existing: MetadataImage['topics'];
}

const nothing = (partitionIndex: number, errorCode: number) => ({
  partitionIndex,
  committedOffset: -1,
  committedLeaderEpoch: -1,
  metadata: '',
  errorCode,
});

export function offsetFetch(services: {
  readonly groups: GroupCoordinator;
  readonly image: () => MetadataImage;
  readonly clock: Clock;
}): Route {
  return route(OffsetFetch, { versions: [1, 10] }, async (request, context) => {
    // The guard has used this image. A later one could resolve a topic id that it has not authorized.
    const source = { groups: services.groups, existing: services.image().topics };
    if (context.version >= FIRST_WITH_GROUPS) {
      return {
        groups: await awaitInSlices(services.clock, request.groups, (group) =>
          fetchGroup(source, group, request, context),
        ),
      };
    }
    return fetchAlone(source, request, context);
  });
}

/** Up to v7, the request has one group. */
async function fetchAlone(
  source: Source,
  request: OffsetFetchRequest,
  context: RequestContext,
): Promise<Input<typeof OffsetFetchResponse>> {
  const topics =
    request.topics?.map(({ name, partitionIndexes }) => ({ name, topicId: ZERO_UUID, partitionIndexes })) ?? null;
  const { groupId } = request;
  const group = await fetchGroup(source, { groupId, memberId: null, memberEpoch: -1, topics }, request, context);
  const errorCode = group.errorCode ?? ErrorCode.NONE;
  if (errorCode !== ErrorCode.NONE && context.version < FIRST_WITH_GROUP_ERROR) {
    return {
      topics: (topics ?? []).map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((index) => nothing(index, errorCode)),
      })),
    };
  }
  return { errorCode, topics: group.topics.map(({ name = '', partitions }) => ({ name, partitions })) };
}

/** Consumers before Apache Kafka 3.9 do not support COORDINATOR_NOT_AVAILABLE here. */
const errorForConsumer = (errorCode: number): number =>
  errorCode === ErrorCode.COORDINATOR_NOT_AVAILABLE ? ErrorCode.NOT_COORDINATOR : errorCode;

async function fetchGroup(
  { groups, existing }: Source,
  { groupId, memberId, memberEpoch, topics }: Group,
  { requireStable, withDepartures, withCommits }: OffsetFetchRequest,
  context: RequestContext,
): Promise<GroupAnswer> {
  const byId = context.version >= FIRST_BY_TOPIC_ID;
  const unknown: TopicAnswer[] = [];
  const wanted = topics?.flatMap((topic) => {
    if (!byId) return [topic];
    const found = existing.byId(topic.topicId);
    if (found !== undefined) return [{ ...topic, name: found.name }];
    unknown.push({
      topicId: topic.topicId,
      partitions: topic.partitionIndexes.map((index) => nothing(index, ErrorCode.UNKNOWN_TOPIC_ID)),
    });
    return [];
  });
  const answer = await groups.request(
    'offsetFetch',
    groupId,
    { groupId, memberId, memberEpoch, topics: wanted ?? null, requireStable, withDepartures, withCommits },
    context,
  );
  if (typeof answer === 'number') return { groupId, errorCode: errorForConsumer(answer), topics: [] };
  if ((answer.errorCode ?? ErrorCode.NONE) !== ErrorCode.NONE) return { ...answer, groupId };
  const found = byId
    ? answer.topics.flatMap((topic) => {
        const topicId = existing.byName(topic.name ?? '')?.id;
        // Offsets of a deleted topic are left out, because the topic has no id any more.
        return topicId === undefined ? [] : [{ ...topic, topicId }];
      })
    : answer.topics;
  return { ...answer, groupId, topics: [...found, ...unknown] };
}
