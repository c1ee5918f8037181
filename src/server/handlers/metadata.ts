/**
 * Metadata v0-13: returns topics, and brokers with their addresses for the client's listener.
 *
 * - In v0 an empty list requests all topics; from v1 null requests all topics and an empty list none.
 * - v10 and v11 have topic ids in the response only. From v12, topics can be requested by id; an unknown id returns
 *   UNKNOWN_TOPIC_ID.
 * - A missing topic is created if both `auto.create.topics.enable` and the request allow it, and is ready to use when the
 *   response is sent. Internal topics get the configs of their coordinators.
 * - A leader that the client cannot reach, because it lacks the client's listener, is LISTENER_NOT_FOUND from v6, before
 *   LEADER_NOT_AVAILABLE.
 * - v8-10 return the allowed operations on the cluster, v8 and later those on topics (KIP-430).
 * - v13 has a top-level error code (KIP-1102), which is always NONE so far.
 */
import { mapInSlices, ZERO_UUID, type Clock } from '../../base/index.ts';
import { isValidTopicName, NO_LEADER, type MetadataImage, type Partition, type Topic } from '../../metadata/index.ts';
import { ErrorCode, type Input } from '../../wire/index.ts';
import { Metadata, MetadataRequest, MetadataResponse } from '../../wire/messages/index.ts';
import { ALL_OPERATIONS, OPERATIONS_NOT_REQUESTED } from '../authorized-operations.ts';
import type { TopicCreation } from '../auto-topics.ts';
import { brokerAddresses } from '../broker-endpoints.ts';
import { hasListener, offlineReplicas } from '../offline-replicas.ts';
import { route, type RequestContext, type Route } from '../route.ts';
import { isInternalTopic } from '../internal-topics.ts';

const FIRST_WITH_NULL_FOR_ALL = 1;
const FIRST_WITH_LISTENER_ERROR = 6;
const FIRST_BY_TOPIC_ID = 12;

type TopicAnswer = NonNullable<Input<typeof MetadataResponse>['topics']>[number];
type PartitionAnswer = TopicAnswer['partitions'][number];
/** Describes a partition for the client of a request. */
type Describe = (partition: Partition) => PartitionAnswer;

interface Services {
  readonly nodeId: number;
  readonly image: () => MetadataImage;
  readonly autoTopics: TopicCreation;
  /** `auto.create.topics.enable` */
  readonly createsMissing: () => boolean;
  readonly clock: Clock;
}

export function metadata(services: Services): Route {
  return route(Metadata, { versions: [0, 13] }, async (request, context) => {
    if (isMalformed(request, context.version)) return refusal(request, context.version);
    const describe = (partition: Partition): PartitionAnswer => {
      const image = services.image();
      const answer = partitionAnswer(image, partition, context);
      return context.version === 0 ? withoutUnreachable(answer, image, context.connection.listener) : answer;
    };
    const topics = await answers(services, request, context, describe);
    const image = services.image();
    const brokers = brokerAddresses(image, context.connection.listener).filter(({ fenced }) => !fenced);
    return {
      brokers: brokers.map(({ id, host, port, rack }) => ({ nodeId: id, host, port, rack })),
      clusterId: image.clusterId,
      controllerId: services.nodeId,
      topics: request.includeTopicAuthorizedOperations ? topics.map(withOperations) : topics,
      clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
        ? ALL_OPERATIONS.cluster
        : OPERATIONS_NOT_REQUESTED,
    };
  });
}

async function answers(
  services: Services,
  request: MetadataRequest,
  context: RequestContext,
  describe: Describe,
): Promise<TopicAnswer[]> {
  const requested = request.topics;
  if (requested === null || (requested.length === 0 && context.version < FIRST_WITH_NULL_FOR_ALL))
    return mapInSlices(services.clock, services.image().topics, (topic) => known(topic, describe));
  const ids = new Set(requested.map(({ topicId }) => topicId).filter((id) => id !== ZERO_UUID));
  if (ids.size > 0) {
    const { topics } = services.image();
    return mapInSlices(services.clock, ids, (id) => {
      const topic = topics.byId(id);
      return topic === undefined ? failed(ErrorCode.UNKNOWN_TOPIC_ID, null, id) : known(topic, describe);
    });
  }
  const names = [...new Set(requested.map(({ name }) => name ?? ''))];
  const missing = names.filter((name) => services.image().topics.byName(name) === undefined);
  const creation =
    request.allowAutoTopicCreation && missing.length > 0 && services.createsMissing()
      ? await services.autoTopics.create(missing, context)
      : new Map<string, number>();
  const { topics } = services.image();
  return mapInSlices(services.clock, names, (name) => {
    const topic = topics.byName(name);
    if (topic !== undefined) return known(topic, describe);
    const error = isValidTopicName(name)
      ? (creation.get(name) ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
      : ErrorCode.INVALID_TOPIC_EXCEPTION;
    return failed(error, name, ZERO_UUID);
  });
}

/** Whether a topic has no name, and no id that this version supports. */
function isMalformed({ topics }: MetadataRequest, version: number): boolean {
  if (topics === null) return false;
  if (version < FIRST_BY_TOPIC_ID) return topics.some(({ name, topicId }) => name === null || topicId !== ZERO_UUID);
  return topics.some(({ name, topicId }) => name === null && topicId === ZERO_UUID);
}

/** The response to an invalid request: without any cluster metadata, as in Apache Kafka. */
function refusal({ topics }: MetadataRequest, version: number): Input<typeof MetadataResponse> {
  const byId = version >= FIRST_BY_TOPIC_ID;
  const errorCode = byId ? ErrorCode.UNKNOWN_SERVER_ERROR : ErrorCode.INVALID_REQUEST;
  return {
    brokers: [],
    errorCode,
    topics: (topics ?? []).map(({ name, topicId }) => failed(errorCode, name ?? '', topicId)),
  };
}

const known = ({ name, id, partitions }: Topic, describe: Describe): TopicAnswer => ({
  errorCode: ErrorCode.NONE,
  name,
  topicId: id,
  isInternal: isInternalTopic(name),
  partitions: partitions.map(describe),
});

const withOperations = (topic: TopicAnswer): TopicAnswer =>
  topic.errorCode === ErrorCode.NONE ? { ...topic, topicAuthorizedOperations: ALL_OPERATIONS.topic } : topic;

const failed = (errorCode: number, name: string | null, topicId: string): TopicAnswer => ({
  errorCode,
  name,
  topicId,
  isInternal: name !== null && isInternalTopic(name),
  partitions: [],
});

function partitionAnswer(image: MetadataImage, partition: Partition, context: RequestContext): PartitionAnswer {
  const { index, leader, leaderEpoch, replicas, isr } = partition;
  const { listener } = context.connection;
  const broker = image.brokers.get(leader);
  const isReachable = broker !== undefined && hasListener(broker, listener);
  const hasListenerError = broker !== undefined && context.version >= FIRST_WITH_LISTENER_ERROR;
  const errorCode = hasListenerError ? ErrorCode.LISTENER_NOT_FOUND : ErrorCode.LEADER_NOT_AVAILABLE;
  return {
    errorCode: isReachable ? ErrorCode.NONE : errorCode,
    partitionIndex: index,
    leaderId: isReachable ? leader : NO_LEADER,
    leaderEpoch,
    replicaNodes: [...replicas],
    isrNodes: [...isr],
    offlineReplicas: offlineReplicas(image, partition, listener),
  };
}

/** In v0, replicas on brokers that the client cannot reach are left out, with an error. */
function withoutUnreachable(answer: PartitionAnswer, image: MetadataImage, listener: string): PartitionAnswer {
  const { errorCode = ErrorCode.NONE, replicaNodes, isrNodes } = answer;
  const isReachable = (id: number): boolean => {
    const broker = image.brokers.get(id);
    return broker !== undefined && !broker.fenced && hasListener(broker, listener);
  };
  if (replicaNodes.every(isReachable)) return answer;
  return {
    ...answer,
    errorCode: errorCode === ErrorCode.NONE ? ErrorCode.REPLICA_NOT_AVAILABLE : errorCode,
    replicaNodes: replicaNodes.filter(isReachable),
    isrNodes: isrNodes.filter(isReachable),
  };
}
