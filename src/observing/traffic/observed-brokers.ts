import type { Broker, BrokerActivity, NodeSettings } from '../../broker/index.ts';
import type { TopicPartition } from '../../client/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import type { PartitionLog } from '../../storage/index.ts';

/** What this module needs to know of the brokers whose traffic it gets. Times without a remark are `systemClock.elapsed`. */
export interface ObservedBrokers {
  /** Those of the first broker. */
  settings(): NodeSettings;
  /** The brokers' time, ms since 1970. */
  now(): number;
  /** Undefined while the nodes start or stop. */
  image(): MetadataImage | undefined;
  /** Resolves after a reset in progress. Rejects if the brokers are stopped. */
  ready(): Promise<void>;
  /** The broker that serves the schema registry. Throws if none runs. */
  current(): Broker;
  /** That of the running brokers. */
  activity(): BrokerActivity[];
  logOf(nodeId: number, partition: TopicPartition): PartitionLog | undefined;
  isRunning(nodeId: number): boolean;
  /** Whether all brokers have been reachable since this time. */
  isCalmSince(ms: number): boolean;
  /** Whether the brokers' time was advanced since this time. */
  hasAdvancedSince(ms: number): boolean;
  /** Whether a cluster without failures has a partition without a leader, or a broker that has missed its heartbeats. */
  awaitsLeaders(): boolean;
  /** Whether a fault waits for a disk operation, which a read of a check must not trigger. */
  hasDiskFault(): boolean;
  /** The transactional ids whose markers are being written. */
  endingTransactions(): Promise<readonly string[]>;
  /** The ids of the topics that were read without a request of a client. */
  readTopicIds(): Iterable<string>;
  /** The response in a frame with which a fault has answered in place of the handler. */
  answerOfFault(frame: unknown): unknown;
}
