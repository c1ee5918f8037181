import { Queue } from '../../base/index.ts';
import { isRetriable } from '../../wire/index.ts';
import type { CallOptions, Client } from '../client.ts';
import { isKafkaError, type KafkaError } from '../kafka-error.ts';
import type { Send } from '../lane.ts';
import { partitionName, type PartitionOffset, type TopicPartition } from '../partitions.ts';
import { Wakeup } from '../wakeup.ts';
import { Cursor, type CursorOptions } from './cursor.ts';
import type { FetchOptions } from './fetch-request.ts';
import {
  decodeFetched,
  type ConsumedRecord,
  type Decoded,
  type DecodeOptions,
  type OffsetRange,
} from './fetched-records.ts';
import { Fetcher } from './fetcher.ts';

export interface ReaderOptions extends FetchOptions, CursorOptions, DecodeOptions {
  readonly maxWaitMs?: number | undefined;
  /** If set, the reader reports unavailable partitions and keeps trying. Otherwise it fails after the timeout of the client. */
  readonly onUnavailable?: ((error: KafkaError) => void) | undefined;
}

const MAX_WAIT_MS = 500;
/** The records of a range exist already, but a new leader may not show them yet. */
const RANGE_WAIT_MS = 20;
/** The time after which `onUnavailable` is called, and the pause after that, ms. */
const REPORT_AFTER_MS = 5_000;
const PAUSE_MS = 500;

/** Reads partitions from their leaders. It holds about one response of each broker, however slow its caller is. */
export class Reader {
  readonly #client: Client;
  readonly #options: ReaderOptions;
  readonly #fetcher: Fetcher;
  readonly #cursors = new Map<string, Cursor>();
  /** In the order of the next request. A partition with records moves to the end, so that none starves. */
  readonly #unfinished = new Set<Cursor>();
  readonly #fetched = new Queue<{ readonly cursor: Cursor; readonly pieces: AsyncGenerator<Decoded, void> }>();
  readonly #busyLeaders = new Set<number>();
  readonly #changed: Wakeup;
  #error: Error | undefined;
  #isInterrupted = false;

  constructor(client: Client, options: ReaderOptions = {}) {
    this.#client = client;
    this.#options = options;
    this.#fetcher = new Fetcher(client, options);
    this.#changed = new Wakeup(client.clock);
  }

  /** The offset after the last record that `poll` has returned, for each partition. */
  get positions(): Cursor['range'][] {
    return [...this.#cursors.values()].map(({ range }) => range);
  }

  get isAtEnd(): boolean {
    return this.#unfinished.size === 0;
  }

  /** Starts to read these ranges. An `end` may be Infinity; with `read_committed`, any other must not exceed the last stable offset. */
  add(ranges: readonly OffsetRange[]): void {
    this.remove(ranges);
    for (const range of ranges) {
      const cursor = new Cursor(range, this.#options);
      this.#cursors.set(partitionName(cursor), cursor);
      if (range.offset < range.end || range.leaderEpoch !== undefined) this.#unfinished.add(cursor);
    }
    this.#changed.notify();
  }

  /** Returns no more records of these partitions, but keeps their positions. */
  stop(partitions: readonly TopicPartition[]): void {
    for (const each of partitions) this.#unfinished.delete(this.#cursors.get(partitionName(each)) as Cursor);
  }

  remove(partitions: readonly TopicPartition[]): void {
    this.stop(partitions);
    for (const each of partitions) this.#cursors.delete(partitionName(each));
  }

  /** Moves to these offsets. A stopped partition stays stopped, and an unknown one is ignored. */
  seek(offsets: readonly (PartitionOffset & Pick<OffsetRange, 'leaderEpoch'>)[]): void {
    for (const { topic, partition, offset, leaderEpoch } of offsets) {
      const cursor = this.#cursors.get(partitionName({ topic, partition }));
      if (cursor === undefined) continue;
      const isStopped = !this.#unfinished.has(cursor);
      this.add([{ ...cursor.range, offset, leaderEpoch }]);
      if (isStopped) this.stop([cursor]);
    }
  }

  /** Frees the records that `poll` has not returned, which are then fetched again. Do not call it during `poll`. */
  dropFetched(): void {
    this.seek(this.positions);
    this.#fetched.clear();
  }

  /** Resolves to the next records of one partition. Resolves to none after `maxWaitMs`, after `interrupt`, and when the last range ends. */
  async poll(maxWaitMs = Infinity): Promise<ConsumedRecord[]> {
    const deadline = this.#client.deadline(maxWaitMs);
    const wasAtEnd = this.isAtEnd;
    while (!this.#isInterrupted) {
      if (this.#fetched.length > 0) {
        const records = await this.#decodeNext();
        if (records.length > 0) return records;
        continue;
      }
      if (this.#error !== undefined) throw this.#error;
      this.#startFetches();
      if (deadline.leftMs === 0 || (this.isAtEnd && !wasAtEnd)) break;
      await this.#changed.wait(deadline.leftMs);
    }
    this.#isInterrupted = false;
    return [];
  }

  /** Ends the current or the next `poll`. */
  interrupt(): void {
    this.#isInterrupted = true;
    this.#changed.notify();
  }

  close(): void {
    this.#unfinished.clear();
    this.#fetcher.close();
    this.interrupt();
  }

  async #decodeNext(): Promise<ConsumedRecord[]> {
    const { cursor, pieces } = this.#fetched.first ?? {};
    if (cursor === undefined || pieces === undefined) return [];
    const piece = await pieces.next();
    if (piece.done !== true && this.#unfinished.has(cursor)) {
      cursor.moveTo(piece.value.next, piece.value.leaderEpoch);
      if (cursor.offset >= cursor.end) this.#unfinished.delete(cursor);
      return piece.value.records;
    }
    this.#fetched.shift();
    cursor.isBusy = false;
    if (this.#unfinished.delete(cursor)) this.#unfinished.add(cursor);
    return [];
  }

  #startFetches(): void {
    const idle = [...this.#unfinished].filter(({ isBusy }) => !isBusy);
    for (const [leader, cursors] of Map.groupBy(idle, (cursor) => this.#client.knownLeader(cursor))) {
      if (this.#busyLeaders.has(leader)) continue;
      for (const cursor of cursors) cursor.isBusy = true;
      this.#fetchFrom(leader, cursors).catch((error: Error) => {
        this.#error ??= error;
        this.#changed.notify();
      });
    }
  }

  /** Partitions with an error are retried separately, so that they do not delay the others of their leader. */
  async #fetchFrom(leader: number, cursors: readonly Cursor[]): Promise<void> {
    const { maxWaitMs = MAX_WAIT_MS, onUnavailable } = this.#options;
    const fetch = (wanted: readonly Cursor[], waitMs: number, options: CallOptions) =>
      this.#client.toLeaders(wanted, (send, share) => this.#fetch(send, share, waitMs), options);
    const waitMs = cursors.some(({ end }) => end === Infinity) ? maxWaitMs : RANGE_WAIT_MS;
    this.#busyLeaders.add(leader);
    const errors = await fetch(cursors, waitMs, { isRepeated: false });
    this.#busyLeaders.delete(leader);
    this.#changed.notify();
    const failed = cursors.filter((_, at) => errors[at] !== undefined);
    if (failed.length === 0) return;
    const lasting = await fetch(failed, 0, { timeoutMs: onUnavailable && REPORT_AFTER_MS });
    for (const [at, cursor] of failed.entries()) {
      const error = lasting[at];
      if (error === undefined || !this.#unfinished.has(cursor)) continue;
      if (onUnavailable === undefined || !isRetriable(error.code)) throw error;
      onUnavailable(error);
      this.#client.clock.after(PAUSE_MS, () => {
        cursor.isBusy = false;
        this.#changed.notify();
      });
    }
  }

  async #fetch(send: Send, cursors: readonly Cursor[], maxWaitMs: number): Promise<(KafkaError | undefined)[]> {
    const results = await this.#fetcher.fetch(send, cursors, maxWaitMs);
    this.#changed.notify();
    return cursors.map((cursor, at) => {
      const result = results[at];
      if (isKafkaError(result)) return result;
      if (cursor.offset >= cursor.end) this.#unfinished.delete(cursor);
      else if (result === undefined) cursor.isBusy = false;
      else if (this.#unfinished.has(cursor))
        this.#fetched.push({ cursor, pieces: decodeFetched(result, cursor.range, this.#client.clock, this.#options) });
      return undefined;
    });
  }
}

/** Yields the records of the ranges. Those of one partition are in order. */
export async function* readRanges(
  client: Client,
  ranges: readonly OffsetRange[],
  options?: ReaderOptions,
): AsyncGenerator<ConsumedRecord[], void> {
  const reader = new Reader(client, options);
  try {
    reader.add(ranges);
    while (!reader.isAtEnd) {
      const records = await reader.poll();
      if (records.length > 0) yield records;
    }
  } finally {
    reader.close();
  }
}
