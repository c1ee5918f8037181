import { setTimeout as sleep } from 'node:timers/promises';
import type { BrokerKind } from '../../compat-tests/support/brokers.ts';
import { Cluster, type ClusterNode } from '../../compat-tests/durability/cluster/cluster.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { cpuSeconds } from '../load/measure.ts';
import type { Target } from '../load/connection.ts';
import { createTopics, metadata, type NewTopic } from '../load/topic.ts';

/** The heap that Apache Kafka's start script gives each broker. */
export const JVM = ['-Xms1g', '-Xmx1g'];
const POLL_MS = 50;
/** Time limit for a request, because a killed broker does not respond. */
const REQUEST_TIMEOUT_MS = 2000;

export interface PartitionState {
  readonly leader: number;
  readonly inSync: readonly number[];
  readonly replicas: readonly number[];
}

/** Three brokers and a controller of the same kind, each in a separate process. */
export class MeasuredCluster {
  readonly processes: Cluster;

  private constructor(processes: Cluster) {
    this.processes = processes;
  }

  static async start(kind: BrokerKind): Promise<MeasuredCluster> {
    return new MeasuredCluster(await Cluster.start({ brokers: [kind, kind, kind], controller: kind, jvm: JVM }));
  }

  get addresses(): string {
    return this.processes.addresses;
  }

  /** CPU time of all running nodes, in seconds. */
  get cpuSeconds(): number {
    const running = this.processes.nodes.filter((node) => node.isRunning);
    return running.reduce((sum, { pid }) => sum + cpuSeconds(pid as number), 0);
  }

  broker(id: number): ClusterNode {
    return this.processes.brokers[id - 1] as ClusterNode;
  }

  /** Creates topics and waits until all their replicas are in sync. */
  async create(...topics: readonly NewTopic[]): Promise<void> {
    await createTopics(this.#target(), topics);
    await this.untilInSync(topics.map(({ name }) => name));
  }

  /** Waits until every partition has a leader and all its replicas are in sync. */
  untilInSync(topics: readonly string[]): Promise<void> {
    return this.until(({ leader, inSync, replicas }) => leader >= 0 && inSync.length === replicas.length, topics);
  }

  /** Waits until a running broker reports that all partitions satisfy a condition. */
  async until(isTrue: (partition: PartitionState) => boolean, topics: readonly string[]): Promise<void> {
    for (;;) {
      const startMs = performance.now();
      const partitions = await this.partitions(topics);
      if (partitions.length > 0 && partitions.every(isTrue)) return;
      // Describing thousands of partitions is expensive, so the broker spends at most half of the time on it.
      await sleep(Math.max(POLL_MS, performance.now() - startMs));
    }
  }

  /** Returns the partitions of the topics, or none if the broker does not respond or has not received all topics yet. */
  async partitions(names: readonly string[]): Promise<readonly PartitionState[]> {
    const topics = (await resultInTime(metadata(this.#target(), names)))?.topics ?? [];
    if (topics.some(({ errorCode }) => errorCode !== ErrorCode.NONE)) return [];
    return topics.flatMap(({ partitions }) =>
      partitions.map(({ leaderId, isrNodes, replicaNodes }) => ({
        leader: leaderId,
        inSync: isrNodes,
        replicas: replicaNodes,
      })),
    );
  }

  #target(): Target {
    const running = this.processes.brokers.find((broker) => broker.isRunning);
    if (running === undefined) throw new Error('no broker is running');
    return { host: '127.0.0.1', port: running.port };
  }
}

/** Returns the result, or undefined if the request fails or exceeds the time limit. */
export async function resultInTime<T>(request: Promise<T>): Promise<T | undefined> {
  const controller = new AbortController();
  const timeout = sleep(REQUEST_TIMEOUT_MS, undefined, { signal: controller.signal }).catch(() => undefined);
  const result = await Promise.race([request.catch(() => undefined), timeout]);
  controller.abort();
  return result;
}
