import { Queue } from '../../base/index.ts';
import { ErrorCode, isRetriable } from '../../wire/index.ts';
import { listOffsets } from '../admin/log-offsets.ts';
import type { CallOptions, Client } from '../client.ts';
import { allSucceeded, errorIn, KafkaError } from '../kafka-error.ts';
import type { Lane, Send } from '../lane.ts';
import { byPartition, groupBy, partitionName, type PartitionOffset, type TopicPartition } from '../partitions.ts';
import { Wakeup } from '../wakeup.ts';
import { fetchRanges, type FetchOptions } from './fetch-request.ts';
import { decodeFetched, type ConsumedRecord, type Decoded, type OffsetRange } from './fetched-records.ts';

export interface ReaderOptions extends FetchOptions {
  /** Where to continue if an offset is outside the log; `none` fails. By default at the nearer end of the log. */
  readonly offsetReset?: 'earliest' | 'latest' | 'none' | undefined;
  readonly maxWaitMs?: number | undefined;
  /** With `read_committed`, returns the records of aborted transactions too, marked. */
  readonly keepsAborted?: boolean | undefined;
  /** If set, the reader reports unavailable partitions and keeps trying. Otherwise it fails after the timeout of the client. */
  readonly onUnavailable?: ((error: KafkaError) => void) | undefined;
}

interface Cursor extends OffsetRange {
  offset: number;
  end: number;
  /** Whether a request for it is in progress, or its response is not yet decoded. */
  isBusy: boolean;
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
  readonly #lane: Lane;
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
    this.#lane = client.lane();
    this.#changed = new Wakeup(client.clock);
  }

  /** The offset after the last record that `poll` has returned, for each partition. */
  get positions(): PartitionOffset[] {
    return [...this.#cursors.values()].map(({ topic, partition, offset }) => ({ topic, partition, offset }));
  }

  get isAtEnd(): boolean {
    return this.#unfinished.size === 0;
  }

  /** Starts to read these ranges. An `end` may be Infinity. */
  add(ranges: readonly OffsetRange[]): void {
    this.remove(ranges);
    for (const { topic, topicId, partition, offset, end } of ranges) {
      const cursor = { topic, topicId, partition, offset, end, isBusy: false };
      this.#cursors.set(partitionName(cursor), cursor);
      if (offset < end) this.#unfinished.add(cursor);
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
    this.#lane.close();
    this.interrupt();
  }

  async #decodeNext(): Promise<ConsumedRecord[]> {
    const { cursor, pieces } = this.#fetched.first ?? {};
    if (cursor === undefined || pieces === undefined) return [];
    const piece = await pieces.next();
    if (piece.done !== true && this.#unfinished.has(cursor)) {
      this.#move(cursor, piece.value.next);
      return piece.value.records;
    }
    this.#fetched.shift();
    cursor.isBusy = false;
    if (this.#unfinished.delete(cursor)) this.#unfinished.add(cursor);
    return [];
  }

  #move(cursor: Cursor, offset: number): void {
    cursor.offset = offset;
    if (offset >= cursor.end) this.#unfinished.delete(cursor);
  }

  #startFetches(): void {
    const idle = [...this.#unfinished].filter(({ isBusy }) => !isBusy);
    for (const [leader, cursors] of groupBy(idle, (cursor) => this.#client.knownLeader(cursor))) {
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
    const parts = await fetchRanges(send, cursors, { ...this.#options, maxWaitMs }, this.#lane);
    const partOf = byPartition(parts);
    const isEmpty = parts.every(({ records }) => !records?.length);
    await this.#reset(cursors.filter((cursor) => partOf(cursor)?.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE));
    this.#changed.notify();
    return cursors.map((cursor) => {
      // The response to a throttled request has no partitions.
      const part = partOf(cursor);
      const error = part && errorIn(part, partitionName(cursor));
      if (error !== undefined && error.code !== ErrorCode.OFFSET_OUT_OF_RANGE) return error;
      if (part?.records?.length)
        this.#fetched.push({ cursor, pieces: decodeFetched(part, { ...cursor }, this.#options.keepsAborted) });
      else cursor.isBusy = false;
      // The rest of the range was compacted, or belongs to an open transaction.
      if (isEmpty && error === undefined && part !== undefined && part.highWatermark >= cursor.end)
        this.#unfinished.delete(cursor);
      return undefined;
    });
  }

  async #reset(cursors: readonly Cursor[]): Promise<void> {
    if (cursors.length === 0) return;
    const { offsetReset, isolation } = this.#options;
    const starts = allSucceeded(await listOffsets(this.#client, cursors, 'earliest'));
    const ends = allSucceeded(await listOffsets(this.#client, cursors, 'latest', { isolation }));
    for (const [at, cursor] of cursors.entries()) {
      const [start, end] = [starts[at]?.offset ?? 0, ends[at]?.offset ?? 0];
      const detail = `offset ${cursor.offset} is outside the log, which starts at ${start} and ends at ${end}`;
      if (offsetReset === 'none') throw new KafkaError(ErrorCode.OFFSET_OUT_OF_RANGE, partitionName(cursor), detail);
      if (cursor.end !== Infinity) cursor.end = Math.min(cursor.end, end);
      const nearest = Math.max(start, Math.min(cursor.offset, end));
      this.#move(cursor, offsetReset === undefined ? nearest : offsetReset === 'earliest' ? start : end);
    }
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
