/**
 * DescribeTopicPartitions v0 (KIP-966): topics by name with their partitions, eligible leader replicas included, page by page.
 *
 * - An empty list of topics means all. Names are sorted and without duplicates.
 * - A page ends after `responsePartitionLimit` partitions, or `max.request.partition.size.limit` if that is less; the cursor
 *   is the start of the next page. A cursor with a topic that the request does not name is INVALID_REQUEST.
 * - Lists of eligible replicas are never null, since Java clients fail on null.
 */
import { ZERO_UUID } from '../../base/index.ts';
import { isValidTopicName, NO_LEADER, type MetadataImage, type Partition, type Topic } from '../../metadata/index.ts';
import { ErrorCode, type Input } from '../../wire/index.ts';
import {
  DescribeTopicPartitions,
  DescribeTopicPartitionsRequest,
  DescribeTopicPartitionsResponse,
} from '../../wire/messages/index.ts';
import { ALL_OPERATIONS, OPERATIONS_NOT_REQUESTED } from '../authorized-operations.ts';
import { hasListener, offlineReplicas } from '../offline-replicas.ts';
import { route, type Route } from '../route.ts';
import { isInternalTopic } from '../internal-topics.ts';
import { divide } from '../rights/guard.ts';

type Response = Input<typeof DescribeTopicPartitionsResponse>;
type TopicAnswer = Response['topics'][number];

export function describeTopicPartitions(services: {
  readonly image: () => MetadataImage;
  /** Limit of partitions in one response. */
  readonly maxPartitions: () => number;
}): Route {
  return route(DescribeTopicPartitions, { versions: [0, 0] }, (request, context) => {
    const image = services.image();
    const names = wantedNames(request, image);
    const { rights } = context;
    if (names === undefined) return refusal(request, ErrorCode.INVALID_REQUEST);
    // Kafka fails on a topic without a name, unless a cursor is given.
    if (names[0] === '' && request.cursor === null) return refusal(request, ErrorCode.UNKNOWN_SERVER_ERROR);
    const limit = Math.max(Math.min(services.maxPartitions(), request.responsePartitionLimit), 1);
    if (rights === undefined) return page(image, names, limit, request, context.connection.listener);
    // Topics without Describe get an error if the request names them; a list of all topics leaves them out.
    const [allowed, hidden] = divide(names, (name) =>
      request.topics.length === 0
        ? rights.includes('Describe', 'Topic', name)
        : rights.allows('Describe', 'Topic', name),
    );
    const answer = page(image, allowed, limit, request, context.connection.listener);
    const denied = request.topics.length === 0 ? [] : hidden;
    return {
      ...answer,
      topics: [
        ...answer.topics.map((topic) => ({
          ...topic,
          topicAuthorizedOperations: rights.operationsOn('Topic', topic.name ?? ''),
        })),
        ...refusal({ topics: denied.map((name) => ({ name })) }, ErrorCode.TOPIC_AUTHORIZATION_FAILED).topics,
      ],
    };
  });
}

/** The sorted names from the cursor on; undefined if the cursor's topic is not in the request. */
function wantedNames({ topics, cursor }: DescribeTopicPartitionsRequest, image: MetadataImage): string[] | undefined {
  const all = topics.length === 0;
  const first = cursor?.topicName ?? '';
  const names = new Set((all ? [...image.topics] : topics).map(({ name }) => name));
  if (cursor !== null && (cursor.partitionIndex < 0 || (!all && !names.has(cursor.topicName)))) return undefined;
  return [...names].filter((name) => name >= first).sort((a, b) => (a < b ? -1 : 1));
}

function refusal({ topics }: Pick<DescribeTopicPartitionsRequest, 'topics'>, errorCode: number): Response {
  return {
    topics: topics.map(({ name }) => ({
      errorCode,
      name,
      topicId: ZERO_UUID,
      isInternal: false,
      partitions: [],
      topicAuthorizedOperations: OPERATIONS_NOT_REQUESTED,
    })),
  };
}

function page(
  image: MetadataImage,
  names: readonly string[],
  limit: number,
  { topics: requested, cursor }: DescribeTopicPartitionsRequest,
  listener: string,
): Response {
  const topics: TopicAnswer[] = [];
  let remaining = limit;
  for (const name of names) {
    if (remaining === 0) return { topics, nextCursor: { topicName: name, partitionIndex: 0 } };
    const topic = image.topics.byName(name);
    if (topic === undefined) {
      if (requested.length > 0) topics.push(missing(name));
      continue;
    }
    const first = cursor?.topicName === name ? cursor.partitionIndex : 0;
    const partitions = topic.partitions.slice(first, first + remaining);
    topics.push(known(topic, partitions, image, listener));
    if (first + remaining < topic.partitions.length)
      return { topics, nextCursor: { topicName: name, partitionIndex: first + remaining } };
    remaining -= partitions.length;
  }
  return { topics };
}

const known = (
  { name, id }: Topic,
  partitions: readonly Partition[],
  image: MetadataImage,
  listener: string,
): TopicAnswer => ({
  errorCode: ErrorCode.NONE,
  name,
  topicId: id,
  isInternal: isInternalTopic(name),
  partitions: partitions.map((partition) => partitionAnswer(partition, image, listener)),
  topicAuthorizedOperations: ALL_OPERATIONS.topic,
});

const missing = (name: string): TopicAnswer => ({
  errorCode: isValidTopicName(name) ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.INVALID_TOPIC_EXCEPTION,
  name,
  topicId: ZERO_UUID,
  isInternal: isInternalTopic(name),
  partitions: [],
  topicAuthorizedOperations: ALL_OPERATIONS.topic,
});

function partitionAnswer(
  partition: Partition,
  image: MetadataImage,
  listener: string,
): TopicAnswer['partitions'][number] {
  const { index, leader, leaderEpoch, replicas, isr } = partition;
  const { eligibleLeaderReplicas, lastKnownEligibleLeaderReplicas } = partition;
  const broker = image.brokers.get(leader);
  return {
    errorCode: ErrorCode.NONE,
    partitionIndex: index,
    leaderId: broker !== undefined && hasListener(broker, listener) ? leader : NO_LEADER,
    leaderEpoch,
    replicaNodes: [...replicas],
    isrNodes: [...isr],
    eligibleLeaderReplicas: [...eligibleLeaderReplicas],
    lastKnownElr: [...lastKnownEligibleLeaderReplicas],
    offlineReplicas: offlineReplicas(image, partition, listener),
  };
}
