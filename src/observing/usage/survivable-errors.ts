/**
 * The errors after which Apache Kafka's Java client goes on by itself: it retries, looks for another broker, or joins again. A comment
 * names the classes that do so. Where a class retries each RetriableException, the list has those that a broker sends for that API.
 */
import type { ProduceRequest } from '../../wire/messages/index.ts';
import { RecordBatch, type ErrorCode } from '../../wire/index.ts';
import { firstBatchIn } from '../traffic/produced.ts';

type ErrorName = keyof typeof ErrorCode;

/** The fields of requests that decide whether a broker can send an error. */
interface Request {
  readonly sessionEpoch?: number;
  readonly requireStable?: boolean;
  readonly acks?: number;

  readonly transactionalId?: string | null;
  readonly topics?: readonly { readonly partitions?: readonly { readonly currentLeaderEpoch?: number }[] }[] | null;
}

const firstBatch = (request: Request): RecordBatch | undefined =>
  'topicData' in request ? firstBatchIn(request as ProduceRequest) : undefined;

export const TRAITS = {
  response: ({ acks }: Request) => acks !== 0,
  allReplicas: ({ acks }: Request) => acks === -1,
  // A transactional producer must abort after these errors.
  idempotent: (request: Request) =>
    (firstBatch(request)?.producerId ?? -1) >= 0 && typeof request.transactionalId !== 'string',
  severalRecords: (request: Request) => request.acks !== 0 && (firstBatch(request)?.recordCount ?? 0) > 1,
  session: ({ sessionEpoch = -1 }: Request) => sessionEpoch > 0,
  epoch: ({ topics }: Request) => (topics?.[0]?.partitions?.[0]?.currentLeaderEpoch ?? -1) >= 0,
  stable: ({ requireStable }: Request) => requireStable === true,
  transaction: ({ transactionalId }: Request) => typeof transactionalId === 'string',
};

export interface Survivable {
  readonly error: ErrorName;
  /** The first version of the API with this error. */
  readonly since?: number;
  /** Only requests with this trait get it. */
  readonly trait?: keyof typeof TRAITS;
  /** Whether a broker sends it after it has stored the write. */
  readonly handled?: true;
}

const all = (errors: readonly ErrorName[], only: Omit<Survivable, 'error'> = {}): Survivable[] =>
  errors.map((error) => ({ error, ...only }));

const MOVED: readonly ErrorName[] = ['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE'];
const OF_COORDINATOR: readonly ErrorName[] = [...MOVED, 'COORDINATOR_LOAD_IN_PROGRESS'];
const OF_LEADER: readonly ErrorName[] = ['NOT_LEADER_OR_FOLLOWER', 'UNKNOWN_TOPIC_OR_PARTITION'];
const OF_EPOCH: readonly ErrorName[] = ['FENCED_LEADER_EPOCH', 'UNKNOWN_LEADER_EPOCH'];
const OF_MEMBER: readonly ErrorName[] = ['REBALANCE_IN_PROGRESS', 'UNKNOWN_MEMBER_ID', 'ILLEGAL_GENERATION'];
const OF_SHARE_SESSION: readonly ErrorName[] = ['SHARE_SESSION_NOT_FOUND', 'INVALID_SHARE_SESSION_EPOCH'];
const OF_OFFSETS = [
  ...all([...OF_LEADER, 'REPLICA_NOT_AVAILABLE', 'KAFKA_STORAGE_ERROR']),
  ...all(OF_EPOCH, { trait: 'epoch' }),
];
const ofController = (throttledSince: number): Survivable[] => [
  { error: 'NOT_CONTROLLER' },
  { error: 'THROTTLING_QUOTA_EXCEEDED', since: throttledSince },
];
const each = (apis: readonly string[], errors: readonly Survivable[]): Record<string, readonly Survivable[]> =>
  Object.fromEntries(apis.map((api) => [api, errors]));

export const SURVIVABLE: Readonly<Record<string, readonly Survivable[]>> = {
  // Sender, TransactionManager.canRetry
  Produce: [
    ...all([...OF_LEADER, 'CORRUPT_MESSAGE'], { trait: 'response' }),
    { error: 'NOT_ENOUGH_REPLICAS', trait: 'allReplicas' },
    ...all(['NOT_ENOUGH_REPLICAS_AFTER_APPEND', 'REQUEST_TIMED_OUT'], { trait: 'allReplicas', handled: true }),
    ...all(['OUT_OF_ORDER_SEQUENCE_NUMBER', 'UNKNOWN_PRODUCER_ID'], { trait: 'idempotent' }),
    // The producer splits the batch.
    { error: 'MESSAGE_TOO_LARGE', trait: 'severalRecords' },
    { error: 'KAFKA_STORAGE_ERROR', since: 4, trait: 'response' },
    { error: 'UNKNOWN_TOPIC_ID', since: 13, trait: 'response' },
    { error: 'CONCURRENT_TRANSACTIONS', since: 12, trait: 'transaction' },
  ],
  // FetchCollector, FetchSessionHandler
  Fetch: [
    ...all([...OF_LEADER, 'OFFSET_OUT_OF_RANGE', 'REPLICA_NOT_AVAILABLE', 'UNKNOWN_SERVER_ERROR']),
    { error: 'KAFKA_STORAGE_ERROR', since: 6 },
    { error: 'OFFSET_NOT_AVAILABLE', since: 11 },
    ...all(OF_EPOCH, { trait: 'epoch' }),
    ...all(['FETCH_SESSION_ID_NOT_FOUND', 'INVALID_FETCH_SESSION_EPOCH'], { trait: 'session' }),
    ...all(['UNKNOWN_TOPIC_ID', 'INCONSISTENT_TOPIC_ID'], { since: 13 }),
    { error: 'FETCH_SESSION_TOPIC_ID_ERROR', since: 13, trait: 'session' },
  ],
  // OffsetFetcherUtils, OffsetsForLeaderEpochUtils
  ListOffsets: [...OF_OFFSETS, { error: 'LEADER_NOT_AVAILABLE' }, { error: 'OFFSET_NOT_AVAILABLE', since: 5 }],
  OffsetForLeaderEpoch: OF_OFFSETS,
  // Metadata, NetworkClient
  Metadata: [
    ...all(['LEADER_NOT_AVAILABLE', 'UNKNOWN_TOPIC_OR_PARTITION']),
    { error: 'REBOOTSTRAP_REQUIRED', since: 13 },
  ],
  // AbstractCoordinator
  FindCoordinator: all(['COORDINATOR_NOT_AVAILABLE']),
  JoinGroup: all([...OF_COORDINATOR, 'UNKNOWN_MEMBER_ID', 'REBALANCE_IN_PROGRESS']),
  ...each(['SyncGroup', 'Heartbeat'], all([...MOVED, ...OF_MEMBER])),
  // ConsumerCoordinator, CommitRequestManager
  OffsetCommit: all([...OF_COORDINATOR, 'REQUEST_TIMED_OUT', 'UNKNOWN_TOPIC_OR_PARTITION']),
  OffsetFetch: [...all(OF_COORDINATOR), { error: 'UNSTABLE_OFFSET_COMMIT', trait: 'stable' }],
  // AbstractHeartbeatRequestManager
  ...each(
    ['ConsumerGroupHeartbeat', 'ShareGroupHeartbeat', 'StreamsGroupHeartbeat'],
    all([...OF_COORDINATOR, 'FENCED_MEMBER_EPOCH', 'UNKNOWN_MEMBER_ID']),
  ),
  // ShareFetchCollector, ShareSessionHandler
  ShareFetch: all([
    ...OF_LEADER,
    ...OF_SHARE_SESSION,
    'SHARE_SESSION_LIMIT_REACHED',
    'FENCED_LEADER_EPOCH',
    'UNKNOWN_TOPIC_ID',
    'KAFKA_STORAGE_ERROR',
  ]),
  ShareAcknowledge: all([...OF_SHARE_SESSION, 'NOT_LEADER_OR_FOLLOWER']),
  // TransactionManager
  InitProducerId: [
    { error: 'COORDINATOR_LOAD_IN_PROGRESS' },
    ...all([...MOVED, 'CONCURRENT_TRANSACTIONS'], { trait: 'transaction' }),
  ],
  AddPartitionsToTxn: all([...OF_COORDINATOR, 'CONCURRENT_TRANSACTIONS', 'UNKNOWN_TOPIC_OR_PARTITION']),
  ...each(['AddOffsetsToTxn', 'EndTxn'], all([...OF_COORDINATOR, 'CONCURRENT_TRANSACTIONS'])),
  TxnOffsetCommit: all([...OF_COORDINATOR, 'REQUEST_TIMED_OUT', 'UNKNOWN_TOPIC_OR_PARTITION']),
  // KafkaAdminClient
  CreateTopics: ofController(6),
  DeleteTopics: ofController(5),
  CreatePartitions: ofController(3),
  ...each(['AlterPartitionReassignments', 'ListPartitionReassignments'], all(['NOT_CONTROLLER'])),
  ListGroups: all(['COORDINATOR_LOAD_IN_PROGRESS', 'COORDINATOR_NOT_AVAILABLE']),
  // The classes of org.apache.kafka.clients.admin.internals
  ...each(
    [
      'LeaveGroup',
      'DescribeGroups',
      'DeleteGroups',
      'OffsetDelete',
      'ConsumerGroupDescribe',
      'ShareGroupDescribe',
      'StreamsGroupDescribe',
      'DescribeShareGroupOffsets',
      'AlterShareGroupOffsets',
      'DeleteShareGroupOffsets',
      'DescribeTransactions',
    ],
    all(OF_COORDINATOR),
  ),
  ListTransactions: all(['COORDINATOR_LOAD_IN_PROGRESS']),
  DescribeProducers: all(OF_LEADER),
  DeleteRecords: all(['NOT_LEADER_OR_FOLLOWER', 'REQUEST_TIMED_OUT']),
};
