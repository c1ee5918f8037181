import type { MetadataImage } from '../../metadata/index.ts';
import { entryErrors, ErrorCode, errorResponse } from '../../wire/index.ts';
import {
  AddOffsetsToTxn,
  AddPartitionsToTxn,
  DescribeTransactions,
  EndTxn,
  InitProducerId,
  ListTransactions,
  Produce,
  TxnOffsetCommit,
  WriteTxnMarkers,
} from '../../wire/messages/index.ts';
import { RefusedRequestError } from '../pipeline.ts';
import { isInternalTopic } from '../internal-topics.ts';
import { isTransactional } from '../coordinators/transactional-writes.ts';
import { divide, guard, type Guard } from './guard.ts';

const {
  CLUSTER_AUTHORIZATION_FAILED,
  GROUP_AUTHORIZATION_FAILED,
  TOPIC_AUTHORIZATION_FAILED,
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
} = ErrorCode;

interface Services {
  readonly image: () => MetadataImage;
}

const FIRST_PRODUCING_BY_ID = 13;
const FIRST_COMMITTING_BY_ID = 6;
const FIRST_OF_BROKERS = 4;

/** The guards of APIs for producers: records, producer ids and transactions. */
export const transactionGuards = ({ image }: Services): readonly Guard[] => [
  guard(Produce, (request, rights, { connection }) => {
    const { transactionalId, topicData, acks } = request;
    const isInTransaction =
      transactionalId !== null &&
      topicData.some(({ partitionData }) =>
        partitionData.some(({ records }) => records !== null && isTransactional(records)),
      );
    if (isInTransaction && !rights.allows('Write', 'TransactionalId', transactionalId)) {
      if (acks === 0) throw new RefusedRequestError('Produce was denied');
      return { reply: errorResponse(Produce, rights.version, request, TRANSACTIONAL_ID_AUTHORIZATION_FAILED) };
    }
    const { topics } = image();
    const [allowed, refused] = divide(topicData, ({ name, topicId }) => {
      const known = rights.version >= FIRST_PRODUCING_BY_ID ? topics.byId(topicId)?.name : name;
      // An unknown id could become known while the handler waits, and its batches would be appended without authorization.
      return known !== undefined && rights.allows('Write', 'Topic', known);
    });
    if (refused.length === 0) return { request };
    const [denied, unknown] = divide(
      refused,
      ({ topicId }) => rights.version < FIRST_PRODUCING_BY_ID || topics.byId(topicId) !== undefined,
    );
    connection.refusedBatches.addAll(unknown);
    return {
      request: { ...request, topicData: allowed },
      complete: (reply) => ({
        ...reply,
        responses: [
          ...reply.responses,
          ...entryErrors(Produce, rights.version, { topicData: denied }, TOPIC_AUTHORIZATION_FAILED).responses,
          ...entryErrors(Produce, rights.version, { topicData: unknown }, ErrorCode.UNKNOWN_TOPIC_ID).responses,
        ],
      }),
    };
  }),
  guard(InitProducerId, (request, rights) => {
    const refused = (errorCode: number) => ({
      reply: errorResponse(InitProducerId, rights.version, request, errorCode),
    });
    if (request.transactionalId !== null)
      return rights.allows('Write', 'TransactionalId', request.transactionalId)
        ? { request }
        : refused(TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    return rights.includesAny('Write', 'Topic') || rights.allowsOnCluster('IdempotentWrite')
      ? { request }
      : refused(CLUSTER_AUTHORIZATION_FAILED);
  }),
  guard(AddPartitionsToTxn, (request, rights) => {
    if (rights.version >= FIRST_OF_BROKERS)
      return rights.allowsOnCluster('ClusterAction')
        ? { request }
        : { reply: errorResponse(AddPartitionsToTxn, rights.version, request, CLUSTER_AUTHORIZATION_FAILED) };
    const refused = (errorOf: (topic: string, partition: number) => number) => ({
      reply: {
        resultsByTopicV3AndBelow: request.v3AndBelowTopics.map(({ name, partitions }) => ({
          name,
          resultsByPartition: partitions.map((partitionIndex) => ({
            partitionIndex,
            partitionErrorCode: errorOf(name, partitionIndex),
          })),
        })),
      },
    });
    if (!rights.allows('Write', 'TransactionalId', request.v3AndBelowTransactionalId))
      return {
        reply: errorResponse(AddPartitionsToTxn, rights.version, request, TRANSACTIONAL_ID_AUTHORIZATION_FAILED),
      };
    const [, denied] = divide(request.v3AndBelowTopics, ({ name }) => rights.allows('Write', 'Topic', name));
    if (denied.length === 0) return { request };
    // If one partition is denied, none is added.
    const { topics } = image();
    const deniedNames = new Set(denied.map(({ name }) => name));
    return refused((topic, partition) => {
      if (isInternalTopic(topic) || deniedNames.has(topic)) return TOPIC_AUTHORIZATION_FAILED;
      return topics.partition(topic, partition) === undefined
        ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
        : ErrorCode.OPERATION_NOT_ATTEMPTED;
    });
  }),
  guard(AddOffsetsToTxn, (request, rights) => {
    if (!rights.allows('Write', 'TransactionalId', request.transactionalId))
      return { reply: errorResponse(AddOffsetsToTxn, rights.version, request, TRANSACTIONAL_ID_AUTHORIZATION_FAILED) };
    return rights.allows('Read', 'Group', request.groupId)
      ? { request }
      : { reply: errorResponse(AddOffsetsToTxn, rights.version, request, GROUP_AUTHORIZATION_FAILED) };
  }),
  guard(EndTxn, (request, rights) =>
    rights.allows('Write', 'TransactionalId', request.transactionalId)
      ? { request }
      : { reply: errorResponse(EndTxn, rights.version, request, TRANSACTIONAL_ID_AUTHORIZATION_FAILED) },
  ),
  guard(TxnOffsetCommit, (request, rights) => {
    if (!rights.allows('Write', 'TransactionalId', request.transactionalId))
      return { reply: errorResponse(TxnOffsetCommit, rights.version, request, TRANSACTIONAL_ID_AUTHORIZATION_FAILED) };
    if (!rights.allows('Read', 'Group', request.groupId))
      return { reply: errorResponse(TxnOffsetCommit, rights.version, request, GROUP_AUTHORIZATION_FAILED) };
    const [topics, denied] = divide(request.topics, ({ name, topicId }) => {
      const known = rights.version >= FIRST_COMMITTING_BY_ID ? image().topics.byId(topicId)?.name : name;
      return known === undefined || rights.allows('Read', 'Topic', known);
    });
    if (denied.length === 0) return { request };
    const failed = entryErrors(TxnOffsetCommit, rights.version, { topics: denied }, TOPIC_AUTHORIZATION_FAILED).topics;
    return { request: { ...request, topics }, complete: (reply) => ({ topics: [...reply.topics, ...failed] }) };
  }),
  guard(WriteTxnMarkers, (request, rights) => {
    if (rights.includes('Alter', 'Cluster') || rights.allowsOnCluster('ClusterAction')) return { request };
    return { reply: errorResponse(WriteTxnMarkers, rights.version, request, CLUSTER_AUTHORIZATION_FAILED) };
  }),
  guard(DescribeTransactions, (request, rights) => {
    const [transactionalIds, denied] = divide(request.transactionalIds, (id) =>
      rights.allows('Describe', 'TransactionalId', id),
    );
    const refused = entryErrors(
      DescribeTransactions,
      rights.version,
      { transactionalIds: denied },
      TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
    ).transactionStates;
    return {
      request: { ...request, transactionalIds },
      complete: (reply) => ({
        ...reply,
        transactionStates: [
          ...reply.transactionStates.map((state) => ({
            ...state,
            topics: state.topics.filter(({ topic }) => rights.includes('Describe', 'Topic', topic)),
          })),
          ...refused,
        ],
      }),
    };
  }),
  guard(ListTransactions, (request, rights) => ({
    request,
    complete: (reply) => ({
      ...reply,
      transactionStates: reply.transactionStates.filter(({ transactionalId }) =>
        rights.includes('Describe', 'TransactionalId', transactionalId),
      ),
    }),
  })),
];
