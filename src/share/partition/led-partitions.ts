import type { Replicas } from '../../replication/index.ts';
import { isSameTopicId } from '../../storage/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { failure } from '../failure.ts';
import { keyText, partitionText, type ShareKey } from '../share-key.ts';
import { LedPartition, type LedPartitionServices } from './led-partition.ts';

/** The share partitions in memory, by group (Kafka's SharePartitionCache). */
export class LedPartitions {
  readonly #replicas: Pick<Replicas, 'leader'>;
  readonly #services: LedPartitionServices;
  readonly #groups = new Map<string, Map<string, LedPartition>>();
  /** The writes of ended share partitions that are in progress. */
  readonly #lastWrites = new Map<string, Promise<void>>();

  constructor(replicas: Pick<Replicas, 'leader'>, services: LedPartitionServices) {
    this.#replicas = replicas;
    this.#services = services;
  }

  all(): LedPartition[] {
    return [...this.#groups.values()].flatMap((partitions) => [...partitions.values()]);
  }

  get({ groupId, topicId, partition }: ShareKey): LedPartition | undefined {
    return this.#groups.get(groupId)?.get(partitionText(topicId, partition));
  }

  /** Begins to load the share partition if it is not in memory. Returns an error code if this broker is not its leader. */
  open(key: ShareKey, topic: string): LedPartition | number {
    const known = this.get(key);
    if (known !== undefined) return known;
    const leader = this.#replicas.leader(topic, key.partition);
    if (typeof leader === 'number') return leader;
    // The replicas can still have a deleted topic with the same name.
    if (!isSameTopicId(leader.log.topicId, key.topicId)) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    const errorCode = leader.checkEpoch(-1);
    if (errorCode !== ErrorCode.NONE) return errorCode;
    const id = partitionText(key.topicId, key.partition);
    const partitions = this.#groups.get(key.groupId) ?? new Map<string, LedPartition>();
    const opened = new LedPartition(key, leader, this.#services, this.#lastWrites.get(keyText(key)), (writing) => {
      partitions.delete(id);
      if (partitions.size === 0) this.#groups.delete(key.groupId);
      if (writing !== undefined) this.#awaitBeforeLoad(keyText(key), writing);
    });
    this.#groups.set(key.groupId, partitions.set(id, opened));
    return opened;
  }

  release(groupId: string, memberId: string): void {
    for (const partition of this.#groups.get(groupId)?.values() ?? []) partition.state?.release(memberId);
  }

  /** Frees the memory of a group without sessions, when its dead letters are written. */
  free(groupId: string): void {
    for (const partition of this.#groups.get(groupId)?.values() ?? []) partition.abandon();
  }

  /** The next request loads the stored state, which an operator may have changed. */
  forget(key: ShareKey): void {
    this.get(key)?.end(failure(ErrorCode.NOT_LEADER_OR_FOLLOWER));
  }

  forgetAll(): void {
    for (const { key } of this.all()) this.forget(key);
  }

  #awaitBeforeLoad(id: string, writing: Promise<void>): void {
    this.#lastWrites.set(id, writing);
    void writing.then(() => this.#lastWrites.get(id) === writing && this.#lastWrites.delete(id));
  }
}
