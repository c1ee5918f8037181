import type { Topic } from '../../metadata/index.ts';
import type { OpenTransaction, Read } from '../../admin/index.ts';
import { isInMemory, type Input } from '../../wire/index.ts';
import type { Fetch, FetchRequest, ListOffsetsRequest } from '../../wire/messages/index.ts';
import { batchesOf } from '../../wire/records/index.ts';
import { isolationOf } from '../isolation.ts';
import type { MemoryBudget, RecentMap } from './memory-budget.ts';
import { topicOf, type Owned, type WatchedBroker } from './watched-broker.ts';

const LATEST = -1;
/** A consumer waits for each transaction, so only a longer wait is reported, ms. */
const HELD_MS = 2_000;
const PARTITION_BYTES = 100;

interface Position {
  readonly firstOffset: number;
  offset: number;
  sinceMs: number;
}

interface Reading {
  readonly topic: Pick<Topic, 'name' | 'id'>;
  readonly readsCommitted: boolean;
  readonly positions: Map<number, Position>;
  hasGotRecords: boolean;
  hasSkippedAborted: boolean;
}

/** The topics that one connection reads, by their ids. */
export type Readings = Map<string, Reading>;

type Response = Input<typeof Fetch.response>;
type PartitionResponse = NonNullable<NonNullable<Response['responses']>[number]['partitions']>[number];

/** Where consumers read, and whether they get records. It reads no log. */
export class Reads {
  readonly #broker: () => WatchedBroker;
  /** The last closed connection of each client and topic. */
  readonly #closed: RecentMap<Owned<Read>>;
  /** The topic, for each client that has asked for its end. */
  readonly #askedForEnd: RecentMap<string>;
  /** The transaction that began last at the last stable offset of each partition. */
  readonly #transactions: RecentMap<OpenTransaction & { readonly topic: string; readonly sinceMs: number }>;

  constructor(budget: MemoryBudget, broker: () => WatchedBroker) {
    this.#broker = broker;
    this.#closed = budget.map(({ fact }) => ({ topic: fact.topic, bytes: PARTITION_BYTES * fact.partitions.length }));
    this.#askedForEnd = budget.map((topic) => ({ topic }));
    this.#transactions = budget.map(({ topic, transactionalId = '' }) => ({
      topic,
      bytes: 2 * transactionalId.length,
    }));
  }

  listsOffsets(client: string, { topics }: ListOffsetsRequest): void {
    for (const { name, partitions } of topics)
      if (partitions.some(({ timestamp }) => timestamp === LATEST)) this.#askedForEnd.set(client + name, name);
  }

  fetches(readings: Readings, { topics, isolationLevel }: FetchRequest, nowMs: number): void {
    for (const named of topics) {
      const topic = topicOf(this.#broker(), named);
      if (topic === undefined) continue;
      const { positions } = readings.get(topic.id) ?? this.#begin(readings, topic, isolationLevel);
      for (const { partition, fetchOffset: offset } of named.partitions) {
        const position = positions.get(partition);
        if (position === undefined && partition in topic.partitions)
          positions.set(partition, { firstOffset: offset, offset, sinceMs: nowMs });
        if (position === undefined || position.offset === offset) continue;
        position.offset = offset;
        position.sinceMs = nowMs;
      }
    }
  }

  fetched(readings: Readings, { responses = [] }: Response): void {
    for (const named of responses) {
      const reading = readings.get(topicOf(this.#broker(), named)?.id ?? '');
      if (reading?.hasGotRecords !== false) continue;
      const { partitions = [] } = named;
      reading.hasGotRecords = partitions.some(hasRecords);
      reading.hasSkippedAborted ||= partitions.some(({ abortedTransactions }) => abortedTransactions?.length);
    }
  }

  /** Call it for each stored batch of a transaction. */
  written(topic: string, transaction: OpenTransaction, nowMs: number): void {
    const replica = this.#broker().replicas.replica(topic, transaction.partition);
    if (typeof replica === 'object' && replica.log.lastStableOffset === transaction.offset)
      this.#transactions.set(`${transaction.partition} ${topic}`, { ...transaction, topic, sinceMs: nowMs });
  }

  closed(client: string, readings: Readings): void {
    for (const read of this.describe(client, readings, false)) this.#closed.set(client + read.fact.topic, read);
  }

  listClosed(): Owned<Read>[] {
    return this.#closed.values();
  }

  describe(client: string, readings: Readings, isOpen: boolean): Owned<Read>[] {
    const { replicas, clock } = this.#broker();
    this.#forgetDeleted(readings);
    return [...readings.values()].map(
      ({ topic: { name: topic }, readsCommitted, positions, hasGotRecords, hasSkippedAborted }) => {
        const transactions: OpenTransaction[] = [];
        const partitions = [...positions].flatMap(([partition, { firstOffset, offset, sinceMs }]) => {
          const replica = replicas.replica(topic, partition);
          if (typeof replica !== 'object') return [];
          const { logStartOffset, lastStableOffset, highWatermark } = replica.log;
          const known = this.#transactions.get(`${partition} ${topic}`);
          const first = known?.offset === lastStableOffset ? known : undefined;
          const isHeld = readsCommitted && offset >= lastStableOffset && offset < highWatermark;
          if (isHeld && clock.now() - (first?.sinceMs ?? sinceMs) >= HELD_MS)
            transactions.push({ partition, offset: lastStableOffset, transactionalId: first?.transactionalId });
          const hasEarlierRecords = firstOffset > logStartOffset;
          return { partition, firstOffset, hasEarlierRecords, isAtEnd: offset === highWatermark };
        });
        const hasAskedForEnd = this.#askedForEnd.get(client + topic) !== undefined;
        return {
          client,
          fact: { topic, isOpen, hasGotRecords, hasSkippedAborted, hasAskedForEnd, partitions, transactions },
        };
      },
    );
  }

  #begin(readings: Readings, { name, id }: Topic, isolationLevel: number): Reading {
    // Only at powers of two, so that a subscription to many topics takes linear time.
    if (Number.isInteger(Math.log2(readings.size))) this.#forgetDeleted(readings);
    const readsCommitted = isolationOf(isolationLevel) === 'read committed';
    return readings.getOrInsert(id, {
      topic: { name, id },
      readsCommitted,
      positions: new Map(),
      hasGotRecords: false,
      hasSkippedAborted: false,
    });
  }

  #forgetDeleted(readings: Readings): void {
    for (const topicId of readings.keys()) if (!topicOf(this.#broker(), { topicId })) readings.delete(topicId);
  }
}

/** Markers and aborted records do not reach the application. */
function hasRecords({ records, abortedTransactions }: PartitionResponse): boolean {
  if (!records || records.length === 0) return false;
  if (!isInMemory(records)) return true;
  const aborted = new Set(abortedTransactions?.map(({ producerId }) => producerId));
  for (const { isControl, producerId } of batchesOf(records)) {
    if (isControl) aborted.delete(producerId);
    else if (!aborted.has(producerId)) return true;
  }
  return false;
}
