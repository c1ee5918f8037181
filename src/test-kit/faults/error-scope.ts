/** Where Apache Kafka puts an error in a response. Clients treat an error in another place as unexpected, and do not retry. */
import { ErrorCode } from '../../wire/index.ts';
import type { FaultRule } from '../api/index.ts';
import { errorCodeOf } from './fault-checks.ts';

type Errors = readonly (keyof typeof ErrorCode)[];

const OF_GROUP: Errors = [
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'NOT_COORDINATOR',
  'GROUP_AUTHORIZATION_FAILED',
  'GROUP_ID_NOT_FOUND',
  'NON_EMPTY_GROUP',
];
const OF_SHARE_SESSION: Errors = [
  'SHARE_SESSION_NOT_FOUND',
  'INVALID_SHARE_SESSION_EPOCH',
  'SHARE_SESSION_LIMIT_REACHED',
  'GROUP_AUTHORIZATION_FAILED',
];
const OF_CONTROLLER: Errors = ['NOT_CONTROLLER', 'CLUSTER_AUTHORIZATION_FAILED'];

/** For APIs whose response has an error code of its own, beside those of its entries. */
const OF_REQUEST: Readonly<Record<string, Errors>> = {
  Fetch: ['FETCH_SESSION_ID_NOT_FOUND', 'INVALID_FETCH_SESSION_EPOCH', 'FETCH_SESSION_TOPIC_ID_ERROR'],
  Metadata: ['REBOOTSTRAP_REQUIRED'],
  ShareFetch: OF_SHARE_SESSION,
  ShareAcknowledge: OF_SHARE_SESSION,
  OffsetFetch: [...OF_GROUP, 'UNKNOWN_MEMBER_ID', 'STALE_MEMBER_EPOCH'],
  OffsetDelete: OF_GROUP,
  LeaveGroup: OF_GROUP,
  DescribeShareGroupOffsets: OF_GROUP,
  AlterShareGroupOffsets: OF_GROUP,
  DeleteShareGroupOffsets: OF_GROUP,
  ElectLeaders: OF_CONTROLLER,
  AlterPartitionReassignments: OF_CONTROLLER,
};

const OF_PARTITION: Errors = [
  'NOT_LEADER_OR_FOLLOWER',
  'FENCED_LEADER_EPOCH',
  'UNKNOWN_LEADER_EPOCH',
  'REPLICA_NOT_AVAILABLE',
  'OFFSET_NOT_AVAILABLE',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'UNKNOWN_TOPIC_ID',
  'TOPIC_AUTHORIZATION_FAILED',
  'KAFKA_STORAGE_ERROR',
  'CORRUPT_MESSAGE',
  'UNSTABLE_OFFSET_COMMIT',
];

/** Undefined if the rule has no error, or one that can have either scope. */
export function errorScope({ error, topic, partition }: FaultRule, api: string): 'request' | 'partitions' | undefined {
  if (error === undefined) return undefined;
  const code = errorCodeOf(error);
  const isIn = (errors: Errors = []): boolean => errors.some((name) => ErrorCode[name] === code);
  if (isIn(OF_REQUEST[api])) return 'request';
  return (topic ?? partition) !== undefined || isIn(OF_PARTITION) ? 'partitions' : undefined;
}
