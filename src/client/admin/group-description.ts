/** The description of a group of any kind. */
import type { KafkaError, Outcome } from '../kafka-error.ts';
import type { Client } from '../client.ts';
import type { Send } from '../lane.ts';
import type { TopicPartition } from '../partitions.ts';
import type { BrokerAddress } from '../transport.ts';

export interface ListedGroup {
  readonly groupId: string;
  /** `classic`, `consumer`, `share` or `streams`. */
  readonly type: string;
  /** Such as `Stable`. */
  readonly state: string;
  /** Such as `consumer` or `connect`; empty for a group that only stores offsets. */
  readonly protocolType: string;
}

export interface MemberDescription {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly topics: readonly string[];
  /** Only in groups of type `consumer`; other members resolve their patterns themselves. */
  readonly topicRegex?: string;
  readonly assignment: readonly TopicPartition[];
  /** These two do not exist in classic groups. */
  readonly targetAssignment?: readonly TopicPartition[];
  readonly epoch?: number;
  /** Only in groups of type `consumer`. */
  readonly isUpgraded?: boolean | undefined;
  /** These three exist only in groups of type `streams`. Tasks have names such as `0_1`. */
  readonly processId?: string;
  readonly activeTasks?: readonly string[];
  readonly standbyTasks?: readonly string[];
}

export interface GroupDescription extends ListedGroup, Outcome {
  /** Undefined with an error. */
  readonly coordinator: BrokerAddress | undefined;
  readonly assignor: string;
  readonly members: readonly MemberDescription[];
  /** These two do not exist in classic groups. */
  readonly epoch?: number;
  readonly assignmentEpoch?: number;
}

export type Described = Omit<GroupDescription, 'coordinator' | 'error'>;

/** Describes groups of one kind at their coordinator, in the given order. Other groups get GROUP_ID_NOT_FOUND. */
export type DescribeKind = (
  send: Send,
  groupIds: readonly string[],
  client: Client,
) => Promise<(Described | KafkaError)[]>;
