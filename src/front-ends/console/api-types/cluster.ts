/** Brokers, topics, configs and clients, and the figures of the overview. */

/** Values over time; null where one is unknown. */
export interface History {
  readonly times: readonly number[];
  readonly values: readonly (number | null)[];
}

export interface Replicas {
  readonly topic: string;
  readonly partition: number;
  /** -1 without a leader. */
  readonly leader: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
}

export interface BrokerRow {
  readonly id: number;
  readonly address: string;
  readonly rack: string | null;
  readonly isUp: boolean;
  /** Whether it is registered as running, and does not answer. */
  readonly isSilent: boolean;
  readonly leaders: number;
  readonly replicas: number;
  readonly inSync: number;
  readonly bytes: number | null;
}

export interface TopicRow {
  readonly name: string;
  readonly isInternal: boolean;
  readonly partitions: number;
  readonly replicas: number;
  readonly underReplicated: number;
  readonly offline: number;
}

/** Unless `isExact`, `records` is an upper limit. */
export interface RecordCount {
  readonly records: number;
  readonly isExact: boolean;
}

/** The records that a group has not read. */
export interface ShownLag {
  /** Null unless it is known exactly. */
  readonly lag: number | null;
  /** Null if no limit is known. */
  readonly atMost: number | null;
}

/** Null where the user has no right to the figure, or no broker returns it. The lag is that of the group that is furthest behind. */
export interface TopicFigures extends ShownLag {
  readonly name: string;
  /** The distance between the first and the last offsets. */
  readonly offsets: number | null;
  /** The size of the leaders' logs. */
  readonly bytes: number | null;
  /** Records per second. */
  readonly rate: number | null;
}

export interface Judged {
  readonly verdict: string;
  readonly severity: 'trouble' | 'doubt' | 'fine';
  /** 0 is the worst. */
  readonly rank: number;
}

export interface GroupRow extends Judged, ShownLag {
  readonly id: string;
  readonly kind: string;
  readonly state: string;
  readonly members: number | null;
  readonly topics: readonly string[];
}

export interface Overview {
  readonly clusterId: string;
  readonly isHealthy: boolean;
  readonly problems: readonly string[];
  /** The checks that the cluster refused. */
  readonly unchecked: readonly string[];
  /** Without it, the states of brokers and replicas can be outdated. */
  readonly isControllerSilent: boolean;
  /** The reasons why the figures can lack topics and groups. */
  readonly topicsGap: string | null;
  readonly groupsGap: string | null;
  readonly brokers: readonly BrokerRow[];
  /** Without internal topics. */
  readonly topics: number;
  readonly partitions: number;
  readonly internalPartitions: number;
  readonly groups: number;
  /** Groups without members and offsets. `lag` and `lagAtMost` leave them out. */
  readonly untracedGroups: number;
  /** The numbers of groups in trouble by verdict, the worst first. */
  readonly troubledGroups: readonly (readonly [verdict: string, count: number])[];
  readonly troubledCount: number;
  readonly troubled: readonly (Replicas & { readonly problem: string })[];
  readonly busiest: readonly TopicFigures[];
  readonly slowest: readonly GroupRow[];
  readonly produced: History;
  readonly consumed: History;
  readonly lag: History;
  /** False if the last lag has offsets whose records were not counted. */
  readonly isLagExact: boolean;
  /** Only where partitions without a committed offset leave the lag unknown. */
  readonly lagAtMost: History;
}

export interface PartitionRow extends Replicas {
  readonly start: number | null;
  readonly end: number | null;
  readonly bytes: number | null;
}

export interface TieredPartitionRow extends PartitionRow {
  /** Only in a topic with tiered storage, and null if unknown. Remote storage has the offsets from `start` to before `remoteEnd`. */
  readonly tiers?: { readonly localStart: number; readonly remoteEnd: number | null } | null;
}

export interface Topic {
  readonly id: string;
  /** Null if a partition does not answer. */
  readonly count: RecordCount | null;
  readonly isInternal: boolean;
  /** The reason why it is unknown whether a schema registry or Kafka Connect keeps its state in the topic. */
  readonly doubt: string | null;
  readonly partitions: readonly TieredPartitionRow[];
}

export interface ConfigRow {
  readonly name: string;
  readonly value: string | null;
  readonly source: string;
  /** Whether this resource sets it, so that it can be removed. */
  readonly isOwn: boolean;
  readonly isReadOnly: boolean;
  readonly isSensitive: boolean;
  readonly documentation: string;
}

/** With `topicId`, a call refuses to change another topic of that name. */
export interface SameTopic {
  readonly topicId?: string | undefined;
}

export interface ConfigOwner {
  readonly type: 'topic' | 'broker' | 'group';
  readonly name: string;
}

/** The connections with the same client id, software, user and address. */
export interface ClientRow {
  readonly clientId: string;
  readonly software: string;
  readonly principal: string;
  readonly address: string;
  readonly connections: number;
  readonly lastApi: string | null;
  readonly lastMs: number;
  readonly lastError: { readonly name: string; readonly atMs: number } | null;
  /** The lines of `ottla explain`; null if the user may not see them. */
  readonly facts: readonly (readonly [label: string, text: string])[] | null;
}
