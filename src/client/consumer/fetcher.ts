import { ErrorCode } from '../../wire/index.ts';
import { listOffsetsFrom, type Isolation, type OffsetSpec } from '../admin/log-offsets.ts';
import type { Client } from '../client.ts';
import { asValue, errorIn, isKafkaError, KafkaError } from '../kafka-error.ts';
import type { Lane, Send } from '../lane.ts';
import { byPartition, partitionName } from '../partitions.ts';
import type { Cursor } from './cursor.ts';
import { fetchRanges, type FetchOptions } from './fetch-request.ts';
import type { FetchedPartition } from './fetched-records.ts';
import { ResponseSize } from './response-size.ts';

/** The records for a cursor, an error, or undefined if the next request may continue at the cursor. */
export type Fetched = FetchedPartition | KafkaError | undefined;

/** Responses are empty for this time before the leader is asked for the cause, ms. A new leader needs a moment to show its records. */
const STALL_MS = 500;

/** Fetches from one leader, and corrects the cursors that do not fit its logs. */
export class Fetcher {
  readonly #client: Client;
  readonly #options: FetchOptions;
  readonly #lane: Lane;
  readonly #size: ResponseSize;
  readonly #onThrottled: ((ms: number) => void) | undefined;

  /** @param onThrottled gets each pause that a quota demands */
  constructor(client: Client, options: FetchOptions, onThrottled?: (ms: number) => void) {
    this.#onThrottled = onThrottled;
    this.#client = client;
    this.#options = options;
    this.#lane = client.lane();
    this.#size = new ResponseSize(client.clock);
  }

  /**
   * Resolves to a result for each cursor, in their order.
   * @param limits for this request alone
   */
  async fetch(send: Send, cursors: readonly Cursor[], maxWaitMs: number, limits?: FetchOptions): Promise<Fetched[]> {
    const { maxBytes = this.#size.maxBytes } = this.#options;
    const options = { ...this.#options, maxBytes, ...limits, maxWaitMs };
    const { parts, throttleTimeMs } = await this.#size.measure(fetchRanges(send, cursors, options, this.#lane));
    if (throttleTimeMs > 0) this.#onThrottled?.(throttleTimeMs);
    const partOf = byPartition(parts);
    // The records of other partitions can fill a response.
    const isEmpty = throttleTimeMs <= 0 && parts.every(({ records }) => !records?.length);
    const outside: Cursor[] = [];
    const stalled: Cursor[] = [];
    const results = new Map<Cursor, Fetched>();
    for (const cursor of cursors) {
      const part = partOf(cursor);
      if (part === undefined || !isEmpty) cursor.stall = undefined;
      // The response to a throttled request has no partitions.
      if (part === undefined) continue;
      if (part.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) outside.push(cursor);
      else if (part.errorCode !== ErrorCode.NONE) results.set(cursor, errorIn(part, partitionName(cursor)));
      else if (part.divergingEpoch.epoch >= 0) cursor.diverge(part.divergingEpoch);
      else if (part.records?.length || cursor.offset >= cursor.end) results.set(cursor, part);
      else if (isEmpty && this.#isStalled(cursor, part)) stalled.push(cursor);
    }
    await this.#reset(send, outside, results);
    await this.#examine(send, stalled, results);
    return cursors.map((cursor) => results.get(cursor));
  }

  close(): void {
    this.#lane.close();
  }

  #isStalled(cursor: Cursor, { highWatermark, lastStableOffset }: FetchedPartition): boolean {
    const logEnd = this.#options.isolation === 'read_committed' ? lastStableOffset : highWatermark;
    const now = this.#client.clock.elapsed();
    const expectsRecords = cursor.end !== Infinity || cursor.offset < logEnd;
    cursor.stall = expectsRecords ? (cursor.stall ?? { since: now, logEnd }) : undefined;
    return cursor.stall !== undefined && now >= cursor.stall.since + STALL_MS;
  }

  async #reset(send: Send, cursors: readonly Cursor[], results: Map<Cursor, Fetched>): Promise<void> {
    const starts = await this.#list(send, cursors, 'earliest');
    const ends = await this.#list(send, cursors, 'latest');
    const visibleEnds = await this.#list(send, cursors, 'latest', this.#options.isolation);
    for (const [at, cursor] of cursors.entries()) {
      const offsets = [starts[at], ends[at], visibleEnds[at]];
      const error = offsets.find(isKafkaError);
      const [start, end, visibleEnd] = offsets as [number, number, number];
      if (error !== undefined) results.set(cursor, error);
      else cursor.reset(start, cursor.offset >= start && cursor.offset <= end ? end : Math.max(start, visibleEnd));
    }
  }

  /**
   * An empty response has four causes: the log was truncated, a test has cleared it, its last offsets have no records after
   * compaction or a repair, or the records are in remote storage, which has not delivered them yet. The last is an error, so that the
   * reader repeats the request until its time limit.
   */
  async #examine(send: Send, cursors: readonly Cursor[], results: Map<Cursor, Fetched>): Promise<void> {
    const ends = await this.#list(send, cursors, 'latest');
    const starts = await this.#list(send, cursors, 'earliest');
    const localStarts = await this.#list(send, cursors, 'earliest-local');
    for (const [at, cursor] of cursors.entries()) {
      const logEnd = cursor.stall?.logEnd ?? 0;
      const [end, localStart] = [ends[at], localStarts[at]];
      if (typeof end === 'number') cursor.limitTo(end);
      if (cursor.offset >= cursor.end) continue;
      const start = starts[at];
      if (typeof start === 'number' && typeof end === 'number' && cursor.offset < start) {
        cursor.reset(start, end);
        continue;
      }
      // A broker that does not know the question has no remote storage.
      const isLocal = isKafkaError(localStart)
        ? localStart.code === ErrorCode.UNSUPPORTED_VERSION
        : cursor.offset >= (localStart ?? Infinity);
      if (isLocal && cursor.offset < logEnd) cursor.moveTo(Math.min(logEnd, cursor.end), cursor.leaderEpoch);
      else {
        const source = isLocal ? 'the leader' : 'remote storage';
        const detail = `${source} has not delivered the records at offset ${cursor.offset}`;
        results.set(cursor, new KafkaError(ErrorCode.REQUEST_TIMED_OUT, partitionName(cursor), detail));
      }
    }
  }

  async #list(
    send: Send,
    cursors: readonly Cursor[],
    at: OffsetSpec,
    isolation?: Isolation,
  ): Promise<(number | KafkaError)[]> {
    if (cursors.length === 0) return [];
    const timeoutMs = this.#client.requestTimeoutMs;
    const parts = await listOffsetsFrom(send, cursors, at, { isolation, timeoutMs }).catch(asValue);
    return isKafkaError(parts)
      ? cursors.map(() => parts)
      : parts.map((part) => (isKafkaError(part) ? part : part.offset));
  }
}
