/** Requests to, and responses of, the group coordinator of one `__consumer_offsets` partition. */
import type { Random } from '../base/index.ts';
import type { MetadataImage } from '../metadata/index.ts';
import type { Input } from '../wire/index.ts';
import type {
  ConsumerGroupDescribeResponse,
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
  DeleteGroupsResponse,
  DescribeGroupsResponse,
  HeartbeatRequest,
  HeartbeatResponse,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  LeaveGroupResponse,
  ListGroupsRequest,
  ListGroupsResponse,
  OffsetCommitRequest,
  OffsetCommitResponse,
  OffsetDeleteRequest,
  OffsetDeleteResponse,
  OffsetFetchResponse,
  SyncGroupRequest,
  SyncGroupResponse,
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponse,
} from '../wire/messages/index.ts';
import type { CompressionType } from '../wire/records/index.ts';
import type { TransactionEnd } from './group-records.ts';
import type { ModernGroupsConfig } from './modern/modern-group.ts';
import type { ShareGroupApis, ShareGroupsConfig } from './share/share-requests.ts';
import type { StreamsGroupApis, StreamsGroupsConfig } from './streams/streams-requests.ts';

/** The broker's group configs. */
export interface GroupsConfig {
  /** `group.min.session.timeout.ms` */
  readonly minSessionTimeoutMs: number;
  /** `group.max.session.timeout.ms` */
  readonly maxSessionTimeoutMs: number;
  /** `group.initial.rebalance.delay.ms` */
  readonly initialRebalanceDelayMs: number;
  /** `group.max.size`: maximum number of members in a group. */
  readonly maxSize: number;
  /** `max.message.bytes` of `__consumer_offsets`: requests that need larger records are rejected. */
  readonly maxRecordBytes: number;
  /** `offsets.topic.compression.codec` */
  readonly compressionType: CompressionType;
  /** `offset.metadata.max.bytes` */
  readonly offsetMetadataMaxBytes: number;
  /** `offsets.retention.minutes`, in ms */
  readonly offsetsRetentionMs: number;
  /** `offsets.retention.check.interval.ms` */
  readonly offsetsRetentionCheckIntervalMs: number;
  readonly consumer: ConsumerGroupsConfig;
  readonly share: ShareGroupsConfig;
  readonly streams: StreamsGroupsConfig;
}

/** Configs of consumer groups (KIP-848). Read at each use, because they can change while the broker runs. */
export interface ConsumerGroupsConfig extends ModernGroupsConfig {
  /** `group.consumer.assignors`: the first is the default. */
  readonly assignors: readonly AssignorName[];
  /** `group.consumer.migration.policy`: whether classic groups can be upgraded and consumer groups downgraded. */
  readonly migration: { readonly upgrade: boolean; readonly downgrade: boolean };
  /** `group.consumer.regex.refresh.interval.ms` */
  readonly regexRefreshIntervalMs: number;
  /** Minimum time between two resolutions of a group's regular expressions. */
  readonly minRegexIntervalMs: number;
}

export type AssignorName = 'uniform' | 'range';

/** Dependencies of the group coordinator. */
export interface GroupsEnvironment {
  /** Generates member ids. */
  readonly random: Random;
  /** The current metadata of topics and brokers. */
  image(): Pick<MetadataImage, 'topics' | 'brokers' | 'position'>;
  /** The metadata log offset of the last topic creation, or the end of the log when this broker started. */
  newestTopicAt(): number;
}

/** The client and version of a request. */
export interface RequestContext {
  readonly version: number;
  readonly clientId: string;
  /** In Kafka's format, for example `/127.0.0.1`. */
  readonly clientHost: string;
  /** Whether an authorizer lets the client describe a topic. Undefined if there is none. */
  readonly mayDescribe?: ((topic: string) => boolean) | undefined;
}

/**
 * One group of an OffsetFetch request of any version: the handler splits the groups and resolves topic ids to names.
 */
export interface OffsetFetchOfGroup {
  readonly groupId: string;
  readonly memberId: string | null;
  readonly memberEpoch: number;
  /** Null requests all committed offsets. `topicId` is ZERO_UUID if the client sent a topic name. */
  readonly topics: readonly OffsetFetchTopic[] | null;
  readonly requireStable: boolean;
  readonly withDepartures?: boolean;
  readonly withCommits?: boolean;
}

export interface OffsetFetchTopic {
  readonly name: string;
  readonly topicId: string;
  readonly partitionIndexes: readonly number[];
}

type Element<A> = A extends readonly (infer E)[] ? E : never;
type Elements<R, K extends keyof R> = Element<NonNullable<R[K]>>;

export interface DeletedTopics {
  readonly topics: readonly { readonly name: string; readonly id: string }[];
  /** Whether the coordinator was loading when the topics were deleted: new topics may have the same names since. */
  readonly isLate: boolean;
}

/** Request and response type of each API. */
export interface GroupApis extends ShareGroupApis, StreamsGroupApis {
  joinGroup: { request: JoinGroupRequest; response: Input<typeof JoinGroupResponse> };
  syncGroup: { request: SyncGroupRequest; response: Input<typeof SyncGroupResponse> };
  heartbeat: { request: HeartbeatRequest; response: Input<typeof HeartbeatResponse> };
  /** Versions 0-2 use `memberId` of the request and `errorCode` of the response. */
  leaveGroup: { request: LeaveGroupRequest; response: Input<typeof LeaveGroupResponse> };
  /** The handler must resolve topic ids to names. The response repeats the topic ids. */
  offsetCommit: { request: OffsetCommitRequest; response: Input<typeof OffsetCommitResponse> };
  /** The response is an entry of `OffsetFetchResponse.groups`, with both names and ids of topics. */
  offsetFetch: { request: OffsetFetchOfGroup; response: Elements<Input<typeof OffsetFetchResponse>, 'groups'> };
  /** Lists the groups of this shard; the handler combines all shards. */
  listGroups: { request: ListGroupsRequest; response: Input<typeof ListGroupsResponse> };
  /** The response is an entry of `DescribeGroupsResponse.groups`. */
  describeGroup: {
    request: { readonly groupId: string };
    response: Elements<Input<typeof DescribeGroupsResponse>, 'groups'>;
  };
  /**
   * The response is an entry of `DeleteGroupsResponse.results`. With `hasExternalState`, the handler must delete the
   * group's state at the other coordinator and repeat the request.
   */
  deleteGroup: {
    request: { readonly groupId: string };
    response: Elements<Input<typeof DeleteGroupsResponse>, 'results'> & { readonly hasExternalState?: true };
  };
  consumerGroupHeartbeat: {
    request: ConsumerGroupHeartbeatRequest;
    response: Input<typeof ConsumerGroupHeartbeatResponse>;
  };
  /** The response is an entry of `ConsumerGroupDescribeResponse.groups`. */
  describeConsumerGroup: {
    request: { readonly groupId: string };
    response: Elements<Input<typeof ConsumerGroupDescribeResponse>, 'groups'>;
  };
  offsetDelete: { request: OffsetDeleteRequest; response: Input<typeof OffsetDeleteResponse> };
  /** Internal request: deletes what the groups have stored about deleted topics. */
  topicsDeleted: { request: DeletedTopics; response: Record<string, never> };
  /** Internal request: gives members more time (see postponing.ts). */
  postponeTimeouts: {
    request: { readonly memberIds: ReadonlySet<string>; readonly byMs: number };
    response: Record<string, never>;
  };
  /** The handler has checked that the transaction includes this shard's partition and that the topics exist. */
  txnOffsetCommit: { request: TxnOffsetCommitRequest; response: Input<typeof TxnOffsetCommitResponse> };
  /** Request of the transaction coordinator: ends a producer's transaction in this shard. */
  endTransaction: { request: TransactionEnd; response: Record<string, never> };
}

export type GroupApi = keyof GroupApis;

/** A request such as `{ api: 'joinGroup', request, context }`, already routed to the shard of its group. */
export type GroupRequest<A extends GroupApi = GroupApi> = {
  [K in A]: { readonly api: K; readonly request: GroupApis[K]['request']; readonly context: RequestContext };
}[A];

/** A response such as `{ api: 'joinGroup', response }`, with the `api` of its request. */
export type GroupReply<A extends GroupApi = GroupApi> = {
  [K in A]: { readonly api: K; readonly response: GroupApis[K]['response'] };
}[A];
