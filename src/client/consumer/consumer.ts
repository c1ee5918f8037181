import { nextTurn, randomUuid, ZERO_UUID, type Random } from '../../base/index.ts';
import { ErrorCode, isRetriable } from '../../wire/index.ts';
import { committedOffsets } from '../admin/group-offsets.ts';
import type { TopicDescription } from '../admin/topics.ts';
import type { Client } from '../client.ts';
import type { Assign, AssignedPartition, AssignmentSource } from '../group/assignment-source.ts';
import { ClassicGroup } from '../group/classic-group.ts';
import { ConsumerGroup, type ConsumerGroupOptions } from '../group/consumer-group.ts';
import { WithoutGroup, type PartitionNumbers } from '../group/without-group.ts';
import { allSucceeded, asValue, isKafkaError, KafkaError } from '../kafka-error.ts';
import { byPartition, partitionName, type PartitionOffset, type TopicPartition } from '../partitions.ts';
import { Wakeup } from '../wakeup.ts';
import { Committer, type OffsetToCommit, type Progress } from './committer.ts';
import { NO_EPOCH } from './cursor.ts';
import type { ConsumedRecord, OffsetRange } from './fetched-records.ts';
import { offsetsAt, startOffsetsAt, type Position } from './positions.ts';
import { Reader, type ReaderOptions } from './reader.ts';
import { Subscription, type SubscriptionOptions } from './subscription.ts';

export interface GroupOptions extends ConsumerGroupOptions {
  /** By default `classic`. */
  readonly protocol?: 'classic' | 'consumer' | undefined;
  readonly heartbeatMs?: number | undefined;
  /** Whether the consumer commits without a call of `commit`. By default true. */
  readonly commits?: boolean | undefined;
  readonly commitIntervalMs?: number | undefined;
}

export interface ConsumerOptions extends ReaderOptions, SubscriptionOptions {
  /** Reads only these partitions of each topic. The consumer then does not join its group, but uses its offsets. */
  readonly partitions?: PartitionNumbers | undefined;
  readonly group?: GroupOptions | undefined;
  /** For partitions without a committed offset. By default `offsetReset`, or `latest`. */
  readonly start?: Position | undefined;
  /** Determined when a partition is assigned. By default the consumer waits for new records. */
  readonly end?: Position | undefined;
  readonly random: Random;
}

const COMMIT_INTERVAL_MS = 5_000;
const RETRY_MS = 1_000;
/** Limit of the partitions in a message. */
const MAX_NAMED = 10;
/** Limit of the last commit, ms: that of `close` in Java. It must outlast the failover of a coordinator. */
const CLOSE_MS = 30_000;

/** Reads topics, alone or as a member of a group. It commits only records that its caller has processed. */
export class Consumer {
  readonly #client: Client;
  readonly #options: ConsumerOptions;
  readonly #reader: Reader;
  readonly #source: AssignmentSource;
  readonly #subscription: Subscription;
  readonly #committer: Committer | undefined;
  /** The id with which each topic was last seen. */
  readonly #topicIds = new Map<string, string>();
  /** The topics that were created again while the consumer read them. */
  readonly #recreated = new Set<string>();
  readonly #closing: Wakeup;
  readonly #changed: Wakeup;
  readonly #handedBack: Wakeup;
  /** The records of the last `poll` that are not yet processed. */
  #unprocessed: { progress: Progress; readonly end: number } | undefined;
  /** From `hold` to `release`: the positions at which the held records begin, by `partitionName`. */
  #held: Map<string, Progress> | undefined;
  #holdsRecords = false;
  #isAssigned = false;
  #isInterrupted = false;
  #isClosed = false;
  #error: Error | undefined;

  constructor(client: Client, options: ConsumerOptions) {
    this.#client = client;
    this.#options = options;
    const { group, onUnavailable } = options;
    this.#subscription = new Subscription(client, options);
    const report = (error: KafkaError): void => {
      this.#subscription.expire();
      // The topic was deleted, which the next step reports.
      if (error.code !== ErrorCode.UNKNOWN_TOPIC_ID) onUnavailable?.(error);
    };
    this.#reader = new Reader(client, { ...options, onUnavailable: onUnavailable && report });
    this.#source = sourceOf(client, options);
    this.#committer =
      group === undefined
        ? undefined
        : new Committer(client, group.groupId, {
            offsets: (timeoutMs) => this.#committable(timeoutMs),
            membership: () => this.#source.membership,
          });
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

  /** The offset after the processed records, in each assigned partition. */
  get positions(): Progress[] {
    const { progress } = this.#unprocessed ?? {};
    return this.#reader.positions.map(
      (each) =>
        this.#held?.get(partitionName(each)) ??
        (each.topic === progress?.topic && each.partition === progress.partition ? progress : each),
    );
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
      if (first !== undefined && last !== undefined) {
        const { topic, partition, offset } = first;
        this.#unprocessed = { progress: { topic, partition, offset, leaderEpoch: NO_EPOCH }, end: last.offset + 1 };
        this.#holdsRecords = this.#held !== undefined;
      }
      if (first !== undefined || deadline.leftMs === 0) return records;
    }
    this.#isInterrupted = false;
    return [];
  }

  /** Marks a record of the last `poll`, and those before it, as processed. */
  processed({ topic, partition, offset, leaderEpoch }: ConsumedRecord): void {
    if (this.#unprocessed === undefined) return;
    this.#unprocessed.progress = { topic, partition, offset: offset + 1, leaderEpoch };
    if (offset + 1 >= this.#unprocessed.end) this.#handBack();
  }

  /** Until `release`, no further record counts as processed, and the consumer does not give up its partition. */
  hold(): void {
    this.#held = new Map(this.positions.map((each) => [partitionName(each), each]));
  }

  /** @param unprocessed the records that `poll` must return again, in their order. The others count as processed. */
  release(unprocessed: readonly ConsumedRecord[]): void {
    const firsts = new Map(unprocessed.toReversed().map((each) => [partitionName(each), each]));
    const held = [...firsts].flatMap(([name, each]) => (this.#held?.has(name) === true ? each : []));
    this.seek(held);
    this.#held = undefined;
    this.#holdsRecords = false;
    this.#handBack();
  }

  /** Continues at these offsets of assigned partitions. Call it only while no record is unprocessed. */
  seek(offsets: readonly PartitionOffset[]): void {
    this.#reader.seek(offsets.map(({ topic, partition, offset }) => ({ topic, partition, offset })));
  }

  /** Frees the memory of the records that were fetched ahead. Do not call it during `poll`. */
  dropFetched(): void {
    this.#reader.dropFetched();
  }

  /** Commits as a member of its group, by default the offsets after the processed records. Rejects with KafkaError. */
  async commit(offsets?: readonly OffsetToCommit[]): Promise<void> {
    const refusal = await this.#committer?.commit(undefined, offsets);
    if (refusal !== undefined) throw refusal;
  }

  /**
   * Moves the ends of partitions. Call it only while `isAtEnd`.
   * @param after returns the ranges that follow those that were read
   */
  readOn(after: (read: readonly OffsetRange[]) => readonly OffsetRange[]): void {
    this.#reader.add(after(this.#reader.positions));
  }

  /** Ends the current or the next `poll`. */
  interrupt(): void {
    this.#isInterrupted = true;
    this.#wake();
  }

  /** Commits and leaves the group. Rejects if the coordinator does not have the offsets of all processed records. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#reader.close();
    this.#wake();
    this.#closing.notify();
    this.#handedBack.notify();
    try {
      const failure = await this.#commitLast(this.positions, Math.min(CLOSE_MS, this.#client.timeoutMs));
      if (failure !== undefined) throw failure;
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
    const { group, end, onUnavailable } = this.#options;
    let commit = this.#client.deadline(0);
    for (let pauseMs = 0; await this.#pause(pauseMs);) {
      try {
        // A consumer with an end would take a missing topic for an empty one.
        const topics = await (end === undefined ? this.#subscription.current() : this.#subscription.complete());
        this.#dropRecreated(topics);
        pauseMs = await this.#source.step(topics, this.#assign);
        if (commit.leftMs > 0 || this.#isClosed) continue;
        commit = this.#client.deadline(group?.commitIntervalMs ?? COMMIT_INTERVAL_MS);
        if (group?.commits !== false) await this.#committer?.commit();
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
    if (added.length > 0) {
      const ranges = await this.#rangesOf(added, state === 'new');
      this.#reader.add(ranges);
      for (const each of ranges)
        this.#held?.set(partitionName(each), { ...each, leaderEpoch: each.leaderEpoch ?? NO_EPOCH });
    }
    this.#isAssigned = state !== 'rebalancing';
    this.#wake();
  };

  async #revoke(partitions: readonly TopicPartition[]): Promise<void> {
    this.#reader.stop(partitions);
    // Records that the reader has just returned reach `poll` within this turn.
    await nextTurn(this.#client.clock);
    if (this.#unprocessed !== undefined && !this.#isClosed) await this.#handedBack.wait();
    while (this.#holdsRecords && !this.#isClosed) await this.#handedBack.wait();
    const isRevoked = byPartition(partitions);
    const failure = await this.#commitLast(this.positions.filter(isRevoked));
    // `close` needs the positions, and reports its own commit.
    if (this.#isClosed) return;
    this.#remove(partitions);
    if (failure !== undefined) this.#options.onIncident?.({ kind: 'repeated', message: failure.message });
  }

  #remove(partitions: readonly TopicPartition[]): void {
    this.#reader.remove(partitions);
    this.#committer?.forget(partitions);
    for (const each of partitions) this.#held?.delete(partitionName(each));
  }

  /** The offsets of a deleted topic mean nothing in a new one with its name, so they are dropped without a commit. */
  #dropRecreated(topics: readonly TopicDescription[]): void {
    for (const { name: topic, id } of topics) {
      const known = this.#topicIds.get(topic) ?? id;
      if (id !== ZERO_UUID) this.#topicIds.set(topic, id);
      if (id === ZERO_UUID || id === known) continue;
      const dropped = this.#reader.positions.filter((each) => each.topic === topic);
      if (dropped.length > 0) this.#isAssigned = false;
      this.#remove(dropped);
      this.#recreated.add(topic);
      if (this.#unprocessed?.progress.topic === topic) this.#handBack();
      const message = `topic ${topic} was deleted and created again: unread records of the old topic are lost, and the new one is read from its start`;
      this.#options.onIncident?.({ kind: 'lost', message });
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
    const isNew = ({ topic }: TopicPartition): boolean => areNew || this.#recreated.has(topic);
    const startsAt = async (some: readonly TopicPartition[], position: Position) =>
      (await startOffsetsAt(client, some, position, isolation)).map((offset, at) => ({
        ...(some[at] as TopicPartition),
        offset,
      }));
    const startOf = byPartition([
      ...(await startsAt(uncommitted.filter(isNew), 'earliest')),
      ...(await startsAt(
        uncommitted.filter((each) => !isNew(each)),
        start === 'none' ? 'earliest' : start,
      )),
    ]);
    const ends = end === undefined ? [] : await offsetsAt(client, partitions, end, isolation);
    return partitions.map((each, at) => ({
      ...each,
      offset: (committedOf(each) ?? startOf(each))?.offset ?? 0,
      leaderEpoch: committedOf(each)?.leaderEpoch,
      end: ends[at] ?? Infinity,
    }));
  }

  /** A commit may have only the names of its topics, so an offset of a deleted topic would apply to a new one with its name. */
  async #committable(timeoutMs: number): Promise<Progress[]> {
    const names = this.#reader.positions.map(({ topic }) => topic);
    if (names.length === 0) return [];
    const { topics } = await this.#client.metadata(names, { timeoutMs });
    const isSame = ({ name, topicId }: (typeof topics)[number]): boolean =>
      topicId === ZERO_UUID || topicId === (this.#topicIds.get(name ?? '') ?? topicId);
    const current = new Set(topics.filter(isSame).map(({ name }) => name));
    return this.positions.filter(({ topic }) => current.has(topic));
  }

  /** Commits before the consumer gives up partitions. Resolves to an error if their next reader will get processed records again. */
  async #commitLast(positions: readonly Progress[], timeoutMs?: number): Promise<KafkaError | undefined> {
    const committer = this.#committer;
    if (this.#options.group?.commits === false) return undefined;
    if (committer === undefined || positions.every((each) => committer.isStored(each))) return undefined;
    const error = await committer.commit(timeoutMs).catch(asValue);
    const unstored = positions.filter((each) => !committer.isStored(each));
    if (error === undefined || unstored.length === 0) return undefined;
    const offsets = unstored.map((each) => `${partitionName(each)}@${each.offset}`);
    const named = offsets.slice(0, MAX_NAMED).join(', ') + (offsets.length > MAX_NAMED ? ', …' : '');
    const subject = `group ${this.#options.group?.groupId} may read records again, because the commit of ${named} failed`;
    return new KafkaError(error.code, subject, error.detail);
  }
}

function sourceOf(client: Client, { group, partitions, random }: ConsumerOptions): AssignmentSource {
  if (group === undefined || partitions !== undefined) return new WithoutGroup(partitions);
  if (group.protocol === 'consumer') return new ConsumerGroup(client, group, randomUuid(random));
  return new ClassicGroup(client, group, group.heartbeatMs);
}
