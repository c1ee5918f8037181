import type { Wording } from './wording.ts';

export type Compression = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd';
export type Header = readonly [name: string, value: string];

export interface ProducedRecord {
  readonly value: string | null;
  readonly key?: string | null;
  readonly headers?: readonly Header[];
  readonly partition?: number;
  readonly timestampMs?: number;
}

export interface ConsumedRecord {
  readonly partition: number;
  readonly offset: number;
  readonly timestampMs: number;
  readonly key: string | null;
  readonly value: string | null;
  readonly headers: readonly Header[];
}

export interface ConfigValue {
  readonly value: string | null;
  readonly isDefault: boolean;
}

type At = 'earliest' | 'latest' | 'max timestamp' | { readonly timestampMs: number };
type From = 'earliest' | { readonly offset: number } | { readonly timestampMs: number };
type Partition = { readonly topic: string; readonly partition: number };

/**
 * The operations of a client, called verbs. Each client implements those it supports, and each behaviour lists those it needs.
 */
export interface Verbs {
  produce(args: {
    topic: string;
    records: readonly ProducedRecord[];
    compression?: Compression;
    acks?: 0 | 1 | -1;
    idempotent?: boolean;
  }): Promise<void>;
  /** Reads `count` records of one partition, or of all, without committing offsets. */
  consume(args: {
    topic: string;
    from: From;
    partition?: number;
    count: number;
    /** Whether to fail if `from` is an invalid offset. Default: start at the earliest offset. */
    outOfRange?: 'fail';
    /** Used only for clients that support transactions. */
    isolation?: 'read_committed';
  }): Promise<ConsumedRecord[]>;

  /**
   * Starts an idempotent producer that sends '0', '1', '2' and so on to partition 0 until it is stopped. Its request timeout is four
   * seconds. `producer` is the name by which other verbs refer to it.
   */
  startProducing(args: { producer: string; topic: string }): Promise<void>;
  /** Returns the number of acknowledged records. Fails if a record can no longer be acknowledged. */
  acknowledged(args: { producer: string }): Promise<number>;
  /**
   * Stops the producer and waits until all records are acknowledged. Returns their number; fails if one was not acknowledged.
   */
  stopProducing(args: { producer: string }): Promise<number>;

  /** Begins a transaction. Creates the producer if necessary, which fences others with the same transactional id. */
  beginTransaction(args: { producer: string; transactionalId: string; timeoutMs?: number }): Promise<void>;
  /** Sends records to partition 0 and waits until all are acknowledged. */
  sendInTransaction(args: { producer: string; topic: string; values: readonly string[] }): Promise<void>;
  sendOffset(args: Partition & { producer: string; group: string; offset: number }): Promise<void>;
  endTransaction(args: { producer: string; commit: boolean }): Promise<void>;

  createTopic(args: {
    topic: string;
    partitions?: number;
    replicationFactor?: number;
    configs?: Readonly<Record<string, string>>;
    validateOnly?: boolean;
  }): Promise<void>;
  deleteTopic(args: { topic: string }): Promise<void>;
  listTopics(args: Record<string, never>): Promise<string[]>;
  describeTopic(args: {
    topic: string;
  }): Promise<{ partitions: { index: number; leader: number; replicas: number[]; isr: number[] }[] }>;
  /** Returns the topic id in the client's format. Suitable only for comparisons. */
  topicId(args: { topic: string }): Promise<string>;
  createPartitions(args: { topic: string; count: number }): Promise<void>;
  topicConfigs(args: { topic: string }): Promise<Record<string, ConfigValue>>;
  brokerConfigs(args: { broker: number }): Promise<Record<string, ConfigValue>>;
  setConfig(args: { topic: string; name: string; value: string }): Promise<void>;
  unsetConfig(args: { topic: string; name: string }): Promise<void>;
  cluster(args: Record<string, never>): Promise<{ brokers: { id: number; host: string; port: number }[] }>;
  apiVersions(args: Record<string, never>): Promise<Record<string, { min: number; max: number }>>;

  /** Returns the offset at a position or time; -1 if there is none. */
  offsetAt(args: Partition & { at: At }): Promise<number>;

  /** Starts a group member, which reads all the time. `member` is the name by which other verbs refer to it. */
  join(args: {
    member: string;
    group: string;
    topic: string;
    /** Subscribes by a regular expression in RE2 syntax instead of topic names. */
    pattern?: string;
    from?: 'earliest' | 'latest';
    /** Uses the protocol of KIP-848 instead of the classic one. */
    protocol?: 'consumer';
    assignor?: 'range' | 'cooperative-sticky';
    instanceId?: string;
    commitOnLeave?: boolean;
    sessionTimeoutMs?: number;
  }): Promise<void>;
  assignment(args: { member: string }): Promise<number[]>;
  /** Returns all partitions that were revoked from the member while it was in the group. */
  revoked(args: { member: string }): Promise<number[]>;
  received(args: { member: string }): Promise<ConsumedRecord[]>;
  pause(args: { member: string; topic: string; partitions: number[] }): Promise<void>;
  resume(args: { member: string; topic: string; partitions: number[] }): Promise<void>;
  seek(args: Partition & { member: string; offset: number }): Promise<void>;
  /** Commits the offsets after the received records. */
  commit(args: { member: string }): Promise<void>;
  leave(args: { member: string }): Promise<void>;
  /** Ends the member like a crash, without leaving the group. */
  vanish(args: { member: string }): Promise<void>;
  /** Returns the error that ended the member; null while it is reading. */
  fault(args: { member: string }): Promise<Fault | null>;

  listGroups(args: Record<string, never>): Promise<string[]>;
  describeGroup(args: { group: string }): Promise<{ state: string; members: { partitions: number[] }[] }>;
  /** Returns the committed offsets by partition, without partitions that have none. */
  committed(args: { group: string; topic: string }): Promise<Record<number, number>>;
  lag(args: { group: string; topic: string }): Promise<Record<number, number>>;
  setCommitted(args: Partition & { group: string; offset: number }): Promise<void>;
  deleteCommitted(args: Partition & { group: string }): Promise<void>;
  deleteGroup(args: { group: string }): Promise<void>;
  /** Removes a member by the id that the client uses: the member id or the instance id. */
  removeMember(args: { group: string; id: string }): Promise<void>;

  /** Deletes all records before an offset and returns the new log start offset. */
  deleteRecords(args: Partition & { before: number }): Promise<number>;
  /** Returns the size on disk in bytes by partition. */
  logDirs(args: { topic: string }): Promise<Record<number, number>>;
  /** Elects the preferred leader. */
  electLeader(args: Partition): Promise<void>;
  reassign(args: Partition & { replicas: number[] }): Promise<void>;
  /** Returns the partitions that are being reassigned. */
  reassignments(args: { topic: string }): Promise<number[]>;
  activeProducers(args: Partition): Promise<{ epoch: number; lastSequence: number }[]>;
  setQuota(args: { user: string; name: string; value: number | null }): Promise<void>;
  quotas(args: { user: string }): Promise<Record<string, number>>;
  /** Sets a user's SCRAM-SHA-256 credentials with that many iterations; null deletes them. */
  setScram(args: { user: string; iterations: number | null }): Promise<void>;
  /** Returns the iterations by mechanism, such as `SCRAM-SHA-256`. */
  scram(args: { user: string }): Promise<Record<string, number>>;
  /** Returns the finalized level of each feature. */
  features(args: Record<string, never>): Promise<Record<string, number>>;
  quorum(args: Record<string, never>): Promise<{ leader: number; voters: number[] }>;
  setClientMetrics(args: { subscription: string; configs: Readonly<Record<string, string>> }): Promise<void>;
  clientMetrics(args: { subscription: string }): Promise<Record<string, string>>;
  listClientMetrics(args: Record<string, never>): Promise<string[]>;
}
export type Verb = keyof Verbs;

/** An error reported by the client: Kafka's error code, if the client provides it, and the complete message. */
export interface Fault {
  readonly code: number | null;
  readonly message: string;
}

/** Features that a client may lack although it implements the verb. */
export type Ability =
  | Exclude<Compression, 'none'>
  | 'headers'
  | 'timestamps'
  | 'acks'
  | 'partitions'
  | 'cooperative-sticky'
  | 'static membership'
  | 'max timestamp'
  | 'validate only'
  | 'topic id'
  | 'can fail on invalid offsets'
  /** Reads snappy with the framing of snappy-java, which Java clients and brokers write. */
  | 'snappy with Java framing'
  /** Returns the timestamp that the broker has set. */
  | 'log append time'
  /** Reports INVALID_TOPIC_EXCEPTION for a record to a topic with an invalid name, not only an unknown topic. */
  | 'reports invalid topic names'
  /** Distinguishes an empty value from null. */
  | 'empty values'
  /** Can commit an offset for a group that has members. */
  | 'commits for a group with members'
  /** KIP-848. */
  | 'consumer protocol';

export interface Client {
  readonly name: string;
  /** Name and version of the client, for `docs/reference/clients.md`. */
  readonly version?: string;
  /** How the client names Kafka's errors. If set, its error messages are checked. */
  readonly wording?: Wording;
  readonly verbs: Partial<Verbs>;
  readonly abilities: ReadonlySet<Ability>;
  close(): Promise<void>;
}

/** An error response of the broker with Kafka's error code. */
export class KafkaFailure extends Error {
  readonly code: number;

  constructor(code: number, message: string) {
    super(`error ${code}: ${message}`);
    this.name = 'KafkaFailure';
    this.code = code;
  }
}
