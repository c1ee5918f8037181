import type { Snapshot, TestBroker, TestBrokerOptions } from './broker.ts';
import type { Fault, FaultDecision, FaultRule } from './faults.ts';
import type { WaitOptions } from './waits.ts';

/** `port` is that of the first broker; the others get the following ones. `config` also applies to the controller. */
export interface TestClusterOptions extends TestBrokerOptions {
  /** The number of brokers. The default is 3. */
  readonly brokers?: number;
  /** The number of controllers. The default is 1. Several share a store in memory, and one takes over from another. Not with `dataDir`. */
  readonly controllers?: number;
}

/** One broker of a cluster. Its port and node id stay the same. */
export interface ClusterBroker {
  readonly nodeId: number;
  readonly port: number;
  /** `host:port` */
  readonly address: string;
  readonly metricsPort: number | undefined;
  readonly state: 'running' | 'paused' | 'stopped';
  /**
   * Ends the broker at once, as `kill -9` does. The cluster notices at once, as it does when a process ends.
   * @example
   * const leader = await cluster.leader('orders');
   * await leader.kill();
   */
  kill(): Promise<void>;
  /**
   * Suspends the broker with open connections, like `kill -STOP`. The cluster notices after `broker.session.timeout.ms`.
   * @example
   * const leader = await cluster.leader('orders');
   * leader.pause();
   */
  pause(): void;
  /**
   * Lets a paused broker continue.
   * @example
   * for (const each of cluster.brokers) each.resume();
   */
  resume(): void;
  /**
   * Stops the broker after its leaderships have moved to other brokers.
   * @example
   * await (await cluster.leader('orders')).stop();
   */
  stop(): Promise<void>;
  /**
   * Starts the broker with its data, and stops it first if it runs. Resolves when clients can connect.
   * @example
   * for (const each of cluster.brokers) {
   *   await each.restart();
   *   await cluster.waitForReplicas();
   * }
   */
  restart(): Promise<void>;
  /**
   * Like `addFault` of the cluster, for the requests and the disk of this broker only.
   * @example
   * (await cluster.leader('orders')).addFault({ api: 'Produce', delay: '2 s' });
   */
  addFault(rule: FaultRule | FaultDecision): Fault;
}

/** One controller of a cluster. The node ids begin at 3000. */
export interface ClusterController {
  readonly nodeId: number;
  readonly state: 'running' | 'paused' | 'stopped';
  /** Whether it runs and leads. */
  readonly isActive: boolean;
  /**
   * Ends the controller at once, as `kill -9` does. Another one takes over.
   * @example
   * await (await cluster.activeController()).kill();
   */
  kill(): Promise<void>;
  /**
   * Suspends the controller, like `kill -STOP`. Another one takes over after some seconds.
   * @example
   * (await cluster.activeController()).pause();
   */
  pause(): void;
  /**
   * Lets a paused controller continue.
   * @example
   * for (const each of cluster.controllers) each.resume();
   */
  resume(): void;
  /**
   * Stops the controller, and lets another one take over.
   * @example
   * await (await cluster.activeController()).stop();
   */
  stop(): Promise<void>;
  /**
   * Starts the controller with its data, and stops it first if it runs.
   * @example
   * await (await cluster.activeController()).restart();
   */
  restart(): Promise<void>;
}

/** A node or its id; the controller that is active now; or the store that several controllers share. */
export type ClusterNode = ClusterBroker | ClusterController | number | 'controller' | 'store';
export type ClusterNodes = ClusterNode | readonly ClusterNode[];

/** Has everything of a test broker. `clear`, `reset` and `restore` also heal the network and bring all nodes back. */
export interface TestCluster extends TestBroker {
  readonly brokers: readonly ClusterBroker[];
  readonly controllers: readonly ClusterController[];

  /**
   * The controller that leads. Waits until there is one that runs and reaches the store, and the brokers follow it; by default for 15 s.
   * @example
   * const { nodeId } = await cluster.activeController();
   */
  activeController(options?: WaitOptions): Promise<ClusterController>;
  /**
   * The broker that leads a partition. Waits until there is one that runs and reaches the controller.
   * @example
   * const { address } = await cluster.leader('orders', 0);
   */
  leader(topic: string, partition?: number, options?: WaitOptions): Promise<ClusterBroker>;
  /**
   * Resolves when every replica of a topic runs and is in sync; by default, of all topics.
   * @example
   * await cluster.waitForReplicas('orders');
   */
  waitForReplicas(topic?: string, options?: WaitOptions): Promise<void>;

  /**
   * Stops the traffic between `nodes` and `from`; by default, all other nodes and the store. Clients still reach every broker.
   * @example
   * cluster.cut(await cluster.leader('orders'));
   * cluster.cut([1, 2], [3, 'controller']);
   */
  cut(nodes: ClusterNodes, from?: ClusterNodes): void;
  /**
   * Ends all cuts.
   * @example
   * cluster.heal();
   */
  heal(): void;

  /**
   * Starts another cluster in memory, on free ports, with the state of this one or of a snapshot.
   * @example
   * const copy = await cluster.fork();
   */
  fork(snapshot?: Snapshot): Promise<TestCluster>;
}
