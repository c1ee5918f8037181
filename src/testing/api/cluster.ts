import type { TestLogger } from './broker.ts';
import type { Contents } from './contents.ts';
import type { RecordMethods } from './records.ts';
import type { Configs, TopicToCreate } from './topics.ts';
import type { GroupMember, WaitOptions } from './waits.ts';

export interface TestClusterOptions extends Contents {
  /** The number of brokers. The default is 3. */
  readonly brokers?: number;
  /** Any configs of Apache Kafka, for all brokers and the controller. */
  readonly config?: Configs;
  /** By default the cluster logs nothing. */
  readonly logger?: TestLogger;
}

/** One broker of a cluster. Its port and node id stay the same. */
export interface ClusterBroker {
  readonly nodeId: number;
  readonly port: number;
  readonly state: 'running' | 'paused' | 'stopped';
  /** Ends the broker at once, as `kill -9` does. The cluster notices at once, as it does when a process ends. */
  kill(): Promise<void>;
  /** Suspends the broker with open connections, like `kill -STOP`. The cluster notices after `broker.session.timeout.ms`. */
  pause(): void;
  resume(): void;
  /** Stops the broker after its leaderships have moved to other brokers. */
  stop(): Promise<void>;
  /** Starts the broker with its data, and stops it first if it runs. Resolves when clients can connect. */
  restart(): Promise<void>;
}

export interface TestCluster extends RecordMethods {
  readonly brokers: readonly ClusterBroker[];
  readonly clusterId: string;
  /** `host:port` of all brokers, separated by commas. */
  readonly bootstrapServers: string;

  /** The broker that leads a partition. Waits until there is a leader. */
  leader(topic: string, partition?: number): Promise<ClusterBroker>;
  /** Resolves when every replica of a topic is in sync; by default, of all topics. */
  waitForReplicas(topic?: string, options?: WaitOptions): Promise<void>;

  /** Creates topics. They have leaders when the promise resolves. */
  createTopics(...topics: readonly TopicToCreate[]): Promise<void>;
  /** Resolves when the group is stable and has `members` members; without a number, at least one. */
  waitForGroup(group: string, options?: WaitOptions & { readonly members?: number }): Promise<readonly GroupMember[]>;

  /** Stops all brokers and the controller. Can be called repeatedly. */
  stop(): Promise<void>;
  /** For `await using cluster = await startCluster()`. */
  [Symbol.asyncDispose](): Promise<void>;
}
