/** Reads the requests of the members of groups, for all group protocols. */
import { subscriptionIn } from '../../groups/index.ts';
import {
  ConsumerGroupHeartbeat,
  Heartbeat,
  JoinGroup,
  LeaveGroup,
  ShareGroupHeartbeat,
  StreamsGroupHeartbeat,
  SyncGroup,
} from '../../wire/messages/index.ts';
import type { SeenRequest } from './clients.ts';
import type { Exchange, TopicNames } from './exchange.ts';

export const MEMBER_APIS = [
  JoinGroup,
  SyncGroup,
  Heartbeat,
  LeaveGroup,
  ConsumerGroupHeartbeat,
  ShareGroupHeartbeat,
  StreamsGroupHeartbeat,
];

/** The name of the assignor of Kafka Streams. */
const STREAMS_PROTOCOL = 'stream';

/** The fields that the requests and responses of members share. */
export interface OfMember {
  readonly groupId: string;
  readonly memberId?: string | null;
  readonly memberEpoch?: number;
  readonly errorCode?: number;
  readonly assignment?: unknown;
}

/** What a request to join says about a member. */
export interface Joining {
  readonly groupId: string;
  /** Static members and Kafka Streams stay in the group on purpose when they stop. */
  readonly staysOnPurpose: boolean;
  readonly pollIntervalMs: number;
  readonly topics: string;
}

/** Undefined unless this is the first request of a member that consumes. */
export function joiningOf(exchange: Exchange): Joining | undefined {
  const join = exchange.bodyOf(JoinGroup.request);
  if (join !== undefined) {
    const { groupId, memberId, groupInstanceId, protocolType, protocols, rebalanceTimeoutMs, sessionTimeoutMs } = join;
    const [protocol] = protocols;
    if (memberId !== '' || protocolType !== 'consumer' || protocol === undefined) return undefined;
    return {
      groupId,
      staysOnPurpose: groupInstanceId !== null || protocol.name === STREAMS_PROTOCOL,
      pollIntervalMs: rebalanceTimeoutMs < 0 ? sessionTimeoutMs : rebalanceTimeoutMs,
      topics: sortedText(subscriptionIn(protocol.metadata)?.topics),
    };
  }
  const consumer = exchange.bodyOf(ConsumerGroupHeartbeat.request);
  const heartbeat = consumer ?? exchange.bodyOf(StreamsGroupHeartbeat.request);
  if (heartbeat?.memberEpoch !== 0) return undefined;
  return {
    groupId: heartbeat.groupId,
    staysOnPurpose: consumer?.instanceId !== null,
    pollIntervalMs: heartbeat.rebalanceTimeoutMs,
    topics: sortedText(consumer?.subscribedTopicNames) + (consumer?.subscribedTopicRegex ?? ''),
  };
}

const sortedText = (names: readonly string[] | null | undefined): string => [...(names ?? [])].sort().join();

export const followsRebalance = ({ api }: SeenRequest): boolean => api === 'JoinGroup' || api === 'SyncGroup';

/** Undefined unless members leave with this request. */
export function leavingOf(
  exchange: Exchange,
): readonly { readonly memberId: string; readonly reason: string | null }[] | undefined {
  const { memberId, memberEpoch = 0 } = exchange.body as OfMember;
  const leave = exchange.bodyOf(LeaveGroup.request);
  if (leave === undefined && memberEpoch >= 0) return undefined;
  return leave?.members.length ? leave.members : [{ memberId: memberId ?? '', reason: null }];
}

/** The topics that a request subscribes to, or names as its own. */
export function subscribedIn(exchange: Exchange, names: TopicNames): string[] {
  const join = exchange.bodyOf(JoinGroup.request);
  if (join?.protocolType === 'consumer')
    return join.protocols.flatMap(({ metadata }) => subscriptionIn(metadata)?.topics ?? []);
  const consumer = exchange.bodyOf(ConsumerGroupHeartbeat.request);
  return [
    ...((consumer ?? exchange.bodyOf(ShareGroupHeartbeat.request))?.subscribedTopicNames ?? []),
    ...(consumer?.topicPartitions ?? []).flatMap(({ topicId }) => names(topicId) ?? []),
    ...(exchange.bodyOf(StreamsGroupHeartbeat.request)?.topology?.subtopologies ?? []).flatMap(
      ({ sourceTopics, repartitionSourceTopics }) => [
        ...sourceTopics,
        ...repartitionSourceTopics.map(({ name }) => name),
      ],
    ),
  ];
}
