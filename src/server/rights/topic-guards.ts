import { mapInSlices, occurrences, ZERO_UUID, type Clock } from '../../base/index.ts';
import { MISSING_TOPIC, MISSING_TOPIC_ID, type MetadataImage } from '../../metadata/index.ts';
import { entryErrors, ErrorCode } from '../../wire/index.ts';
import {
  CreatePartitions,
  CreateTopics,
  DeleteRecords,
  DeleteTopics,
  DescribeProducers,
  ListOffsets,
  Metadata,
  OffsetForLeaderEpoch,
} from '../../wire/messages/index.ts';
import { isInternalTopic } from '../internal-topics.ts';
import { divide, guard, type Guard } from './guard.ts';
import type { Rights } from './rights.ts';

const errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
const errorMessage = 'Authorization failed.';

interface Services {
  readonly image: () => MetadataImage;
  /** `auto.create.topics.enable` */
  readonly createsMissing: () => boolean;
  /** `delete.topic.enable` */
  readonly deletesTopics: () => boolean;
  /** Whether this broker forwards admin requests to a controller, which authorizes them again. */
  readonly forwards?: boolean;
  readonly clock: Clock;
}

/** The guards of APIs for topics and their partitions, except Produce and Fetch. */
export const topicGuards = (services: Services): readonly Guard[] => [
  metadataGuard(services),
  guard(ListOffsets, (request, rights) => {
    const [topics, denied] = divide(request.topics, ({ name }) => rights.allows('Describe', 'Topic', name));
    if (denied.length === 0) return { request };
    const refused = entryErrors(ListOffsets, rights.version, { topics: denied }, errorCode).topics;
    return { request: { ...request, topics }, complete: (reply) => ({ topics: [...reply.topics, ...refused] }) };
  }),
  guard(OffsetForLeaderEpoch, (request, rights) => {
    if (rights.includes('ClusterAction', 'Cluster')) return { request };
    const [topics, denied] = divide(request.topics, ({ topic }) => rights.allows('Describe', 'Topic', topic));
    if (denied.length === 0) return { request };
    const refused = entryErrors(OffsetForLeaderEpoch, rights.version, { topics: denied }, errorCode).topics;
    return { request: { ...request, topics }, complete: (reply) => ({ topics: [...reply.topics, ...refused] }) };
  }),
  guard(DeleteRecords, (request, rights) => {
    const [topics, denied] = divide(request.topics, ({ name }) => rights.allows('Delete', 'Topic', name));
    if (denied.length === 0) return { request };
    const refused = entryErrors(DeleteRecords, rights.version, { topics: denied }, errorCode).topics;
    return { request: { ...request, topics }, complete: (reply) => ({ topics: [...reply.topics, ...refused] }) };
  }),
  guard(DescribeProducers, (request, rights) => {
    const [topics, denied] = divide(request.topics, ({ name }) => rights.allows('Read', 'Topic', name));
    if (denied.length === 0) return { request };
    const refused = entryErrors(
      DescribeProducers,
      rights.version,
      { topics: denied },
      { errorCode, errorMessage },
    ).topics;
    return { request: { ...request, topics }, complete: (reply) => ({ topics: [...reply.topics, ...refused] }) };
  }),
  guard(CreateTopics, (request, rights) => {
    const times = occurrences(request.topics.map(({ name }) => name));
    const mayCreateAll = rights.includes('Create', 'Cluster');
    const [topics, denied] = divide(
      request.topics,
      ({ name }) => mayCreateAll || times.get(name) !== 1 || rights.allows('Create', 'Topic', name),
    );
    const refused = entryErrors(CreateTopics, rights.version, { topics: denied }, { errorCode, errorMessage }).topics;
    return {
      request: { ...request, topics },
      complete: (reply) => ({
        ...reply,
        topics: [
          ...reply.topics.map((topic) =>
            topic.errorCode !== ErrorCode.NONE || rights.includes('DescribeConfigs', 'Topic', topic.name)
              ? topic
              : {
                  ...topic,
                  topicConfigErrorCode: errorCode,
                  numPartitions: -1,
                  replicationFactor: -1,
                  configs: [],
                },
          ),
          ...refused,
        ],
      }),
    };
  }),
  deleteTopicsGuard(services),
  guard(CreatePartitions, (request, rights) => {
    const times = occurrences(request.topics.map(({ name }) => name));
    const [topics, denied] = divide(
      request.topics,
      ({ name }) => times.get(name) !== 1 || rights.allows('Alter', 'Topic', name),
    );
    if (denied.length === 0) return { request };
    const refused = entryErrors(CreatePartitions, rights.version, { topics: denied }, errorCode).results;
    return {
      request: { ...request, topics },
      complete: (reply) => ({ ...reply, results: [...reply.results, ...refused] }),
    };
  }),
];

const FIRST_WITH_NULL_FOR_ALL = 1;
const LAST_WITH_CLUSTER_OPERATIONS = 10;

/**
 * Requires Describe on each topic, and Create on a missing topic that the request would create. A topic name without Describe
 * gets the same error whether or not the topic exists.
 */
const metadataGuard = ({ image, createsMissing, clock }: Services): Guard =>
  guard(Metadata, (request, rights) => {
    const isForAll =
      request.topics === null || (request.topics.length === 0 && rights.version < FIRST_WITH_NULL_FOR_ALL);
    const { topics: existing } = image();
    const nameOf = ({ name, topicId }: { readonly name: string | null; readonly topicId: string }) =>
      topicId === ZERO_UUID ? name : existing.byId(topicId)?.name;
    const [visible, hidden] = divide(request.topics ?? [], (topic) => {
      const name = nameOf(topic);
      return name === null || name === undefined || rights.allows('Describe', 'Topic', name);
    });
    const createsTopics =
      request.allowAutoTopicCreation && createsMissing() && !isForAll && !rights.includes('Create', 'Cluster');
    const [topics, uncreatable] = divide(visible, (topic) => {
      const name = nameOf(topic);
      const isMissing = typeof name === 'string' && existing.byName(name) === undefined;
      return !createsTopics || !isMissing || rights.allows('Create', 'Topic', name);
    });
    const refused = [...uncreatable, ...hidden].map(({ name, topicId }, index) => ({
      errorCode,
      name: topicId === ZERO_UUID ? name : null,
      topicId,
      isInternal: topicId === ZERO_UUID && index < uncreatable.length && isInternalTopic(name ?? ''),
      partitions: [],
    }));
    const wantsCluster = request.includeClusterAuthorizedOperations && rights.version <= LAST_WITH_CLUSTER_OPERATIONS;
    return {
      request: { ...request, topics: isForAll ? request.topics : topics },
      complete: async (reply) => {
        // If all topics of the request were denied, the list is empty. In v0, the handler then returns all topics, which are
        // ignored.
        const known = !isForAll && topics.length === 0 ? [] : (reply.topics ?? []);
        const shown = await mapInSlices(clock, known, (topic) => {
          if (isForAll && !rights.includes('Describe', 'Topic', topic.name ?? '')) return undefined;
          return request.includeTopicAuthorizedOperations ? withOperations(topic, rights) : topic;
        });
        return {
          ...reply,
          topics: [...shown.filter((topic) => topic !== undefined), ...refused],
          ...(wantsCluster && {
            clusterAuthorizedOperations: rights.allowsOnCluster('Describe') ? rights.operationsOn('Cluster') : 0,
          }),
        };
      },
    };
  });

const withOperations = <T extends { readonly name?: string | null }>(topic: T, rights: Rights): T =>
  typeof topic.name === 'string'
    ? { ...topic, topicAuthorizedOperations: rights.operationsOn('Topic', topic.name) }
    : topic;

/**
 * Requires Delete on the cluster, or else Describe and Delete on each topic. Without Describe, the response to a topic id has no
 * name. The controller can be ahead of the image, so it must not get a missing topic that the client may not delete.
 */
const deleteTopicsGuard = ({ image, deletesTopics, forwards = false }: Services): Guard =>
  guard(DeleteTopics, (request, rights) => {
    if (!deletesTopics() || rights.includes('Delete', 'Cluster')) return { request };
    const byName = request.topics.flatMap(({ name, topicId }) =>
      name !== null && topicId === ZERO_UUID ? [name] : [],
    );
    const timesOfNames = occurrences([...byName, ...request.topicNames]);
    const timesOfIds = occurrences(request.topics.flatMap(({ name, topicId }) => (name === null ? [topicId] : [])));
    const { topics: existing } = image();
    const refused: { name: string | null; topicId: string; errorCode: number }[] = [];
    const isAllowed = (name: string | null, topicId: string): boolean => {
      const byId = name === null;
      // The controller refuses an entry with both or neither of name and id, and repeated topics.
      if (byId === (topicId === ZERO_UUID) || (byId ? timesOfIds.get(topicId) : timesOfNames.get(name)) !== 1)
        return true;
      const known = byId ? existing.byId(topicId)?.name : name;
      if (known === undefined) {
        if (forwards) return true;
        refused.push({ name, topicId, ...MISSING_TOPIC_ID });
      } else if (!rights.allows('Describe', 'Topic', known)) refused.push({ name, topicId, errorCode });
      else if (existing.byName(known) === undefined && !rights.includes('Delete', 'Topic', known))
        refused.push({ name, topicId, ...MISSING_TOPIC });
      else if (rights.allows('Delete', 'Topic', known)) return true;
      else refused.push({ name: known, topicId, errorCode });
      return false;
    };
    const topics = request.topics.filter(({ name, topicId }) => isAllowed(name, topicId));
    const topicNames = request.topicNames.filter((name) => isAllowed(name, ZERO_UUID));
    return {
      request: { ...request, topics, topicNames },
      complete: (reply) => ({ ...reply, responses: [...reply.responses, ...refused] }),
    };
  });
