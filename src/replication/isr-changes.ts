import type { Clock, Logger } from '../base/index.ts';
import { RECOVERED } from '../metadata/index.ts';
import { ErrorCode, errorName } from '../wire/index.ts';
import type { AlterPartitionRequest, AlterPartitionResponse } from '../wire/messages/index.ts';

/** An ISR that a leader proposes to the controller. */
export interface IsrChange {
  readonly topicId: string;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  /** With the broker epoch of each member, -1 if unknown. */
  readonly isr: readonly { readonly brokerId: number; readonly brokerEpoch: number }[];
}

/** The partition's state after a change. */
export interface IsrChanged {
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly isr: readonly number[];
}

export interface IsrChangesOptions {
  readonly nodeId: number;
  /** The epoch of this broker's registration. */
  readonly brokerEpoch: () => number;
  /** Sends the request to the active controller. A rejection counts like an error of the whole request. */
  readonly alterPartition: (
    request: AlterPartitionRequest,
  ) => Promise<Pick<AlterPartitionResponse, 'errorCode'> & { readonly topics: readonly ChangedTopic[] | null }>;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface ChangedTopic {
  readonly topicId: string;
  readonly partitions: readonly (IsrChanged & { readonly partitionIndex: number; readonly errorCode: number })[];
}

interface Waiting {
  readonly change: IsrChange;
  /** Called with the new state or Kafka's error code. */
  readonly done: (answer: IsrChanged | number) => void;
}

/** As in Apache Kafka (DefaultAlterPartitionManager). */
const RETRY_MS = 50;

/**
 * Sends ISR changes to the controller: one request at a time, with the changes of all partitions that have accumulated. Repeats it
 * until the controller answers.
 */
export class IsrChanges {
  readonly #options: IsrChangesOptions;
  /** By topic id and partition: one change for each partition. */
  readonly #waiting = new Map<string, Waiting>();
  #isSending = false;
  #isClosed = false;

  constructor(options: IsrChangesOptions) {
    this.#options = options;
  }

  /**
   * Calls `done` with the new state or Kafka's error code: OPERATION_NOT_ATTEMPTED if another change of the partition is in
   * progress.
   */
  submit(change: IsrChange, done: Waiting['done']): void {
    const key = keyOf(change.topicId, change.partition);
    if (this.#waiting.has(key)) return done(ErrorCode.OPERATION_NOT_ATTEMPTED);
    this.#waiting.set(key, { change, done });
    // Partitions that change in the same turn share a request.
    if (!this.#isSending) this.#sendAfterTurn();
  }

  close(): void {
    this.#isClosed = true;
    this.#waiting.clear();
  }

  #sendAfterTurn(): void {
    this.#isSending = true;
    this.#options.clock.endOfTurn(() => void this.#send());
  }

  async #send(): Promise<void> {
    const { clock, logger } = this.#options;
    const sent = [...this.#waiting];
    if (this.#isClosed || sent.length === 0) {
      this.#isSending = false;
      return;
    }
    try {
      const { errorCode, topics } = await this.#options.alterPartition(
        this.#request(sent.map(([, each]) => each.change)),
      );
      if (errorCode === ErrorCode.NONE) {
        this.#answer(sent, topics ?? []);
        this.#sendAfterTurn();
        return;
      }
      logger.warn('the controller refused a change of in-sync replicas; trying again', { error: errorName(errorCode) });
    } catch (error) {
      logger.warn('cannot reach the controller for a change of in-sync replicas; trying again', { error });
    }
    clock.after(RETRY_MS, () => void this.#send());
  }

  #request(changes: readonly IsrChange[]): AlterPartitionRequest {
    const topics = new Map<string, AlterPartitionRequest['topics'][number]>();
    for (const { topicId, partition, leaderEpoch, partitionEpoch, isr } of changes) {
      let topic = topics.get(topicId);
      if (topic === undefined) topics.set(topicId, (topic = { topicId, partitions: [] }));
      topic.partitions.push({
        partitionIndex: partition,
        leaderEpoch,
        partitionEpoch,
        // Versions before 3 use this field instead of `newIsrWithEpochs`.
        newIsr: [],
        newIsrWithEpochs: [...isr],
        leaderRecoveryState: RECOVERED,
      });
    }
    return { brokerId: this.#options.nodeId, brokerEpoch: this.#options.brokerEpoch(), topics: [...topics.values()] };
  }

  /** Changes that are missing in the response stay in `#waiting`, and are sent again. */
  #answer(sent: readonly (readonly [string, Waiting])[], topics: readonly ChangedTopic[]): void {
    const answers = new Map<string, IsrChanged | number>();
    for (const { topicId, partitions } of topics)
      for (const partition of partitions)
        answers.set(
          keyOf(topicId, partition.partitionIndex),
          partition.errorCode === ErrorCode.NONE ? partition : partition.errorCode,
        );
    for (const [key, { done }] of sent) {
      const answer = answers.get(key);
      if (answer === undefined || !this.#waiting.delete(key)) continue;
      done(answer);
    }
  }
}

const keyOf = (topicId: string, partition: number): string => `${topicId}-${partition}`;
