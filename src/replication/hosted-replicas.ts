import type { Partition } from '../metadata/index.ts';
import { ErrorCode } from '../wire/index.ts';
import type { PartitionFollower } from './following/follower.ts';
import { PartitionLeader } from './leader.ts';

export type HostedReplica = PartitionLeader | PartitionFollower;

export interface ReplicaCounts {
  readonly replicas: number;
  readonly leaders: number;
  readonly offline: number;
}

/** For each partition on this broker, its replica, or an error code if the broker cannot serve it. */
export class HostedReplicas {
  readonly #topics = new Map<string, Map<number, HostedReplica | number>>();

  get(topic: string, partition: number): HostedReplica | number | undefined {
    return this.#topics.get(topic)?.get(partition);
  }

  set(topic: string, partition: number, replica: HostedReplica | number): void {
    let partitions = this.#topics.get(topic);
    if (partitions === undefined) this.#topics.set(topic, (partitions = new Map<number, HostedReplica>()));
    partitions.set(partition, replica);
  }

  delete(topic: string, partition: number): void {
    this.#topics.get(topic)?.delete(partition);
  }

  deleteTopic(topic: string): void {
    this.#topics.delete(topic);
  }

  clear(): void {
    this.#topics.clear();
  }

  topics(): Iterable<string> {
    return this.#topics.keys();
  }

  /** Includes the partitions with an error code. */
  partitionsOf(topic: string): Iterable<number> {
    return this.#topics.get(topic)?.keys() ?? [];
  }

  replicas(): HostedReplica[] {
    return [...this.topics()].flatMap((topic) => this.replicasOf(topic));
  }

  replicasOf(topic: string): HostedReplica[] {
    return [...(this.#topics.get(topic)?.values() ?? [])].filter((replica) => typeof replica !== 'number');
  }

  get counts(): ReplicaCounts {
    let [replicas, leaders, offline] = [0, 0, 0];
    for (const partitions of this.#topics.values()) {
      replicas += partitions.size;
      for (const replica of partitions.values()) {
        if (replica instanceof PartitionLeader) leaders++;
        else if (replica === ErrorCode.KAFKA_STORAGE_ERROR) offline++;
      }
    }
    return { replicas, leaders, offline };
  }

  /** The end of a role writes the queued batches, which would run the log's pending syncs on the event loop. */
  *untilReleased(topic: string, index: number, next?: Partition): Generator<Promise<void>, void, undefined> {
    for (;;) {
      const replica = this.get(topic, index);
      if (typeof replica !== 'object' || replica.log.released === undefined) return;
      // A leader that gets its first followers writes its queued batches too.
      const isAlone = replica instanceof PartitionLeader && replica.replicas === undefined;
      if (next?.leaderEpoch === replica.leaderEpoch && !isAlone) return;
      yield replica.log.released;
    }
  }
}
