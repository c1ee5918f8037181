import { randomUuid, type Random } from '../../base/index.ts';
import { ErrorCode, isRetriable } from '../../wire/index.ts';
import { commitOffsets, committedOffsets } from '../admin/group-offsets.ts';
import type { Client } from '../client.ts';
import type { Assign, AssignedPartition, AssignmentSource } from '../group/assignment-source.ts';
import { ClassicGroup } from '../group/classic-group.ts';
import type { MemberOptions } from '../group/classic-member.ts';
import { ConsumerGroup } from '../group/consumer-group.ts';
import { WithoutGroup } from '../group/without-group.ts';
import { allSucceeded, isKafkaError, KafkaError } from '../kafka-error.ts';
import { byPartition, partitionName, type TopicPartition } from '../partitions.ts';
import { Wakeup } from '../wakeup.ts';
import type { ConsumedRecord, OffsetRange } from './fetched-records.ts';
import { offsetsAt, type Position } from './positions.ts';
import { Reader, type ReaderOptions } from './reader.ts';
import { Subscription, type SubscriptionOptions } from './subscription.ts';

export interface GroupOptions extends MemberOptions {
  /** By default `classic`. */
  readonly protocol?: 'classic' | 'consumer' | undefined;
  readonly heartbeatMs?: number | undefined;
  /** By default true. */
  readonly commits?: boolean | undefined;
  readonly commitIntervalMs?: number | undefined;
}

export interface ConsumerOptions extends ReaderOptions, SubscriptionOptions {
  /** Reads only these partitions of each topic. The consumer then does not join its group, but uses its offsets. */
  readonly partitions?: readonly number[] | undefined;
  readonly group?: GroupOptions | undefined;
  /** For partitions without a committed offset. By default `offsetReset`, or `latest`. */
  readonly start?: Position | undefined;
  /** Determined when a partition is assigned. By default the consumer waits for new records. */
  readonly end?: Position | undefined;
  readonly random: Random;
}

const COMMIT_INTERVAL_MS = 5_000;
const RETRY_MS = 1_000;
/** Limit of the last commit, ms. */
const CLOSE_MS = 10_000;

/** The group has moved on, or the topic is deleted. The next owner of the partition reads the records again. */
const OUTDATED_COMMIT: ReadonlySet<number> = new Set([
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.STALE_MEMBER_EPOCH,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
]);

/** Reads topics, alone or as a member of a group. It commits only records that its caller has processed. */
export class Consumer {
  readonly #client: Client;
  readonly #options: ConsumerOptions;
  readonly #reader: Reader;
  readonly #source: AssignmentSource;
  readonly #closing: Wakeup;
  readonly #changed: Wakeup;
  readonly #handedBack: Wakeup;
  /** The records of the last `poll` that are not yet processed. */
  #unprocessed: { readonly first: ConsumedRecord; offset: number; readonly end: number } | undefined;
  #isAssigned = false;
  #isInterrupted = false;
  #isClosed = false;
  #error: Error | undefined;

  constructor(client: Client, options: ConsumerOptions) {
    this.#client = client;
    this.#options = options;
    this.#reader = new Reader(client, options);
    this.#source = sourceOf(client, options);
    this.#closing = new Wakeup(client.clock);
    this.#changed = new Wakeup(client.clock);
    this.#handedBack = new Wakeup(client.clock);
    this.#run().catch((error: Error) => {
      this.#error = error;
      this.#wake();
    });
  }

  /** Resolves when the consumer knows where to read, and after `interrupt`. */
  async assigned(): Promise<void> {
    while (!this.#isAssigned && !this.#isInterrupted && !this.#isClosed) {
      if (this.#error !== undefined) throw this.#error;
      await this.#changed.wait();
    }
  }

  /** Whether all assigned partitions are read up to `end`. */
  get isAtEnd(): boolean {
    return this.#options.end !== undefined && this.#isAssigned && this.#reader.isAtEnd;
  }

  /**
   * Resolves to the next records of one partition; to none after `maxWaitMs`, after `interrupt`, or at the end. The records of
   * earlier calls count as processed.
   */
  async poll(maxWaitMs = Infinity): Promise<ConsumedRecord[]> {
    this.#handBack();
    const deadline = this.#client.deadline(maxWaitMs);
    while (!this.#isInterrupted && !this.#isClosed && !this.isAtEnd) {
      if (this.#error !== undefined) throw this.#error;
      const records = await this.#reader.poll(deadline.leftMs);
      const [first, last] = [records[0], records.at(-1)];
      if (first !== undefined && last !== undefined)
        this.#unprocessed = { first, offset: first.offset, end: last.offset + 1 };
      if (first !== undefined || deadline.leftMs === 0) return records;
    }
    this.#isInterrupted = false;
    return [];
  }

  /** Marks a record of the last `poll`, and those before it, as processed. */
  processed({ offset }: ConsumedRecord): void {
    if (this.#unprocessed === undefined) return;
    this.#unprocessed.offset = offset + 1;
    if (offset + 1 >= this.#unprocessed.end) this.#handBack();
  }

  /** Ends the current or the next `poll`. */
  interrupt(): void {
    this.#isInterrupted = true;
    this.#wake();
  }

  /** Commits and leaves the group. Rejects if the commit fails. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#reader.close();
    this.#wake();
    this.#closing.notify();
    this.#handedBack.notify();
    try {
      await this.#commit(Math.min(CLOSE_MS, this.#client.timeoutMs));
    } finally {
      await this.#source.leave();
    }
  }

  #wake(): void {
    this.#reader.interrupt();
    this.#changed.notify();
  }

  #handBack(): void {
    this.#unprocessed = undefined;
    this.#handedBack.notify();
  }

  /** Runs beside `poll`, so that the member stays in its group while its caller is slow. */
  async #run(): Promise<void> {
    const { group, onUnavailable } = this.#options;
    const subscription = new Subscription(this.#client, this.#options);
    let commit = this.#client.deadline(0);
    for (let pauseMs = 0; await this.#pause(pauseMs);) {
      try {
        pauseMs = await this.#source.step(await subscription.current(), this.#assign);
        if (commit.leftMs > 0 || this.#isClosed) continue;
        commit = this.#client.deadline(group?.commitIntervalMs ?? COMMIT_INTERVAL_MS);
        await this.#commit();
      } catch (error) {
        if (this.#isClosed || onUnavailable === undefined || !isKafkaError(error) || !isRetriable(error.code))
          throw error;
        onUnavailable(error);
        pauseMs = RETRY_MS;
      }
    }
  }

  /** Resolves to false if the consumer is closed. */
  async #pause(ms: number): Promise<boolean> {
    if (ms > 0 && !this.#isClosed) await this.#closing.wait(ms);
    return !this.#isClosed;
  }

  readonly #assign: Assign = async (partitions, state) => {
    const [current, isWanted] = [this.#reader.positions, byPartition(partitions)];
    const revoked = current.filter((each) => isWanted(each) === undefined);
    this.#isAssigned = false;
    if (revoked.length > 0) await this.#revoke(revoked);
    const isCurrent = byPartition(current);
    const added = partitions.filter((each) => isCurrent(each) === undefined);
    if (added.length > 0) this.#reader.add(await this.#rangesOf(added, state === 'new'));
    this.#isAssigned = state !== 'rebalancing';
    this.#wake();
  };

  async #revoke(partitions: readonly TopicPartition[]): Promise<void> {
    this.#reader.stop(partitions);
    // Records that the reader has just returned reach `poll` within this turn.
    await new Promise<void>((done) => this.#client.clock.endOfTurn(done));
    if (this.#unprocessed !== undefined && !this.#isClosed) await this.#handedBack.wait();
    try {
      await this.#commit();
    } finally {
      this.#reader.remove(partitions);
    }
  }

  async #rangesOf(partitions: readonly AssignedPartition[], areNew: boolean): Promise<OffsetRange[]> {
    const { group, isolation, offsetReset, start = offsetReset ?? 'latest', end } = this.#options;
    const client = this.#client;
    const groups = group === undefined ? [] : await committedOffsets(client, [group.groupId], { requireStable: true });
    const committedOf = byPartition(allSucceeded(groups).flatMap(({ offsets }) => offsets));
    const uncommitted = partitions.filter((each) => committedOf(each) === undefined);
    if (start === 'none' && uncommitted[0] !== undefined) {
      const detail = 'there is no committed offset, and auto.offset.reset is none';
      throw new KafkaError(ErrorCode.OFFSET_OUT_OF_RANGE, partitionName(uncommitted[0]), detail);
    }
    const starts = await offsetsAt(client, uncommitted, areNew || start === 'none' ? 'earliest' : start, isolation);
    const ends = end === undefined ? [] : await offsetsAt(client, partitions, end, isolation);
    let next = 0;
    return partitions.map((each, at) => ({
      ...each,
      offset: committedOf(each)?.offset ?? starts[next++] ?? 0,
      end: ends[at] ?? Infinity,
    }));
  }

  async #commit(timeoutMs?: number): Promise<void> {
    const { group } = this.#options;
    if (group === undefined || group.commits === false) return;
    const { first, offset = 0 } = this.#unprocessed ?? {};
    const offsets = this.#reader.positions.map((each) =>
      each.topic === first?.topic && each.partition === first.partition ? { ...each, offset } : each,
    );
    const member = this.#source.membership;
    const results = await commitOffsets(this.#client, group.groupId, offsets, { member, timeoutMs });
    allSucceeded(results.filter(({ error }) => member === undefined || !OUTDATED_COMMIT.has(error?.code ?? 0)));
  }
}

function sourceOf(client: Client, { group, partitions, random }: ConsumerOptions): AssignmentSource {
  if (group === undefined || partitions !== undefined) return new WithoutGroup(partitions);
  if (group.protocol === 'consumer') return new ConsumerGroup(client, group, randomUuid(random));
  return new ClassicGroup(client, group, group.heartbeatMs);
}
