import { ErrorCode, isRetriable } from '../../wire/index.ts';
import { createTopics } from '../admin/topics.ts';
import type { Client } from '../client.ts';
import { checked } from '../kafka-error.ts';
import { PartitionQueue } from './partition-queue.ts';
import type { Partitioner } from './partitioner.ts';

/** The queues of a topic's partitions, and the choice among them. */
export class TopicPartitions {
  readonly #client: Client;
  readonly #topic: string;
  readonly #queues: PartitionQueue[] = [];
  #count = 0;
  /** The partition for records without a key. It changes after each batch (KIP-794). */
  #sticky: number;
  #stickyBytes = Infinity;

  constructor(client: Client, topic: string) {
    this.#client = client;
    this.#topic = topic;
    // Short-lived producers must not all begin with the same partition.
    this.#sticky = Math.floor(client.clock.now());
  }

  get count(): number {
    return this.#count;
  }

  /** Those that were used. */
  get queues(): PartitionQueue[] {
    return Object.values(this.#queues);
  }

  /** Reads the number of partitions. Lets the broker create a missing topic, and waits for it. */
  async refresh(timeoutMs: number | undefined): Promise<void> {
    const deadline = this.#client.deadline(timeoutMs);
    for (;;) {
      const [topic] = (await this.#client.metadata([this.#topic], { creates: true, timeoutMs: deadline.leftMs }))
        .topics;
      if (topic !== undefined && isRetriable(topic.errorCode) && (await deadline.backOff())) continue;
      if (topic?.errorCode === ErrorCode.INVALID_TOPIC_EXCEPTION) await this.#throwReasonOfRefusal();
      this.#count = checked(topic, `topic ${this.#topic}`).partitions.length;
      return;
    }
  }

  /** Metadata has no error message, but CreateTopics says what is wrong with a name. Returns if it does not. */
  async #throwReasonOfRefusal(): Promise<void> {
    const [result] = await createTopics(this.#client, [{ name: this.#topic }], { validateOnly: true }).catch(() => []);
    if (result?.error?.code === ErrorCode.INVALID_TOPIC_EXCEPTION) throw result.error;
  }

  /** Undefined if there is no such partition. */
  queue(partition: number): PartitionQueue | undefined {
    if (!(Number.isInteger(partition) && partition >= 0 && partition < this.#count)) return undefined;
    return (this.#queues[partition] ??= new PartitionQueue(this.#topic, partition));
  }

  /** The queue that records without a key go to at present. */
  get stickyQueue(): PartitionQueue | undefined {
    return this.#stickyBytes === Infinity ? undefined : this.#queues[this.#sticky];
  }

  /** Counts bytes that went to `stickyQueue` without a choice. */
  addStickyBytes(bytes: number): void {
    this.#stickyBytes += bytes;
  }

  choose(partitioner: Partitioner, key: Buffer | null, bytes: number, batchBytes: number): number {
    const choice = partitioner(key, this.#count);
    if (typeof choice === 'number') return choice;
    if (choice === 'in turn' || this.#stickyBytes >= batchBytes || this.#sticky >= this.#count) {
      this.#stickyBytes = 0;
      for (let tried = 0; tried < this.#count; tried++) {
        this.#sticky = (this.#sticky + 1) % this.#count;
        if (this.#client.knownLeader({ topic: this.#topic, partition: this.#sticky }) >= 0) break;
      }
    }
    this.#stickyBytes += bytes;
    return this.#sticky;
  }
}
