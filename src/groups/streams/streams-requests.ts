/** The requests and configs of streams groups (KIP-1071). */
import type { Input } from '../../wire/index.ts';
import type {
  CreateTopicsRequest,
  StreamsGroupDescribeResponse,
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
} from '../../wire/messages/index.ts';
import type { ModernGroupsConfig } from '../modern/modern-group.ts';

/** Each function returns the group's config `streams.*`, or the broker's `group.streams.*`. */
export interface StreamsGroupsConfig extends ModernGroupsConfig {
  /** `streams.initial.rebalance.delay.ms` */
  initialRebalanceDelayMs(groupId: string): number;
  /** `streams.num.standby.replicas` */
  standbyReplicas(groupId: string): number;
  /** `streams.task.offset.interval.ms` */
  taskOffsetIntervalMs(groupId: string): number;
  /** `streams.acceptable.recovery.lag` */
  acceptableRecoveryLag(groupId: string): number;
  /** `streams.rack.aware.assignment.tags` */
  rackAwareTags(groupId: string): readonly string[];
}

/** Conditions that a heartbeat response reports without failing. */
export const StreamsStatus = {
  staleTopology: 0,
  missingSourceTopics: 1,
  incorrectlyPartitionedTopics: 2,
  missingInternalTopics: 3,
  shutdownApplication: 4,
  assignmentDelayed: 5,
  missingClientTags: 6,
} as const;

export interface Status {
  readonly statusCode: number;
  readonly statusDetail: string;
}

export type TopicToCreate = CreateTopicsRequest['topics'][number];

export interface StreamsGroupApis {
  /** The handler creates `missingTopics`, the internal topics of the topology that do not exist. */
  streamsGroupHeartbeat: {
    request: StreamsGroupHeartbeatRequest;
    response: Input<typeof StreamsGroupHeartbeatResponse> & { readonly missingTopics?: readonly TopicToCreate[] };
  };
  /** The response is an entry of `StreamsGroupDescribeResponse.groups`. */
  describeStreamsGroup: {
    request: { readonly groupId: string };
    response: Input<typeof StreamsGroupDescribeResponse>['groups'][number];
  };
}
