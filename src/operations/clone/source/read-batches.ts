/** Reads record batches as the source stores them, without decoding their records. */
import { Slots } from '../../../base/index.ts';
import {
  Cursor,
  Fetcher,
  isKafkaError,
  partitionName,
  type Client,
  type FetchedPartition,
  type OffsetRange,
  type TopicPartition,
} from '../../../client/index.ts';
import { batchesOf, type RecordBatch } from '../../../wire/records/index.ts';
import { CloneError } from '../clone-error.ts';

/** Receives the batches of one range, in order. */
export interface BatchSink {
  readonly range: OffsetRange;
  /** The batches are adjacent in one buffer. There are none if the response has only batches after the range. */
  add(batches: readonly RecordBatch[], response: FetchedPartition): void;
  /** The source has deleted the records before `offset`. Reading continues there. */
  deletedBefore(offset: number): void;
  /** The source has lost records that were read or listed. Reading ends. */
  truncated(): void;
  /** @param endsEmpty whether the source sent only empty responses for the last offsets */
  finish?(endsEmpty: boolean): void | Promise<void>;
}

export interface ReadOptions {
  /** The number of partitions in one request. */
  readonly width: number;
  /** The limits of a request, for the largest batch in the last response that had any; 0 at first. */
  readonly limitsFor: (batchBytes: number) => { readonly maxBytes: number; readonly partitionMaxBytes: number };
  /** Called with the size of each response. The next request waits for it. */
  readonly pace?: ((bytes: number) => Promise<void>) | undefined;
  /** Called with the pause that a quota of the source demands. */
  readonly onThrottled: (ms: number) => void;
}

/** These two limit the memory. With several requests under way, the source reads while this process writes. */
const CONNECTIONS = 4;
export const RESPONSE_BYTES = 1024 * 1024;
/** Some releases wait only this long for remote storage. */
const MAX_WAIT_MS = 500;
/** A broker sends at least one whole batch, so this many responses without one show damage. */
const MAX_USELESS_RESPONSES = 10;

/** Opens a sink for a few partitions at a time, and reads its range up to the last stable offset. */
export async function readBatches<T extends TopicPartition>(
  client: Client,
  partitions: readonly T[],
  open: (partition: T) => BatchSink,
  options: ReadOptions,
): Promise<void> {
  const byLeader = [...Map.groupBy(partitions, (each) => client.knownLeader(each)).values()];
  const shares = Math.ceil(CONNECTIONS / byLeader.length);
  const queues = byLeader.flatMap((all) => [...Map.groupBy(all.entries(), ([index]) => index % shares).values()]);
  const failures: unknown[] = [];
  const slots = new Slots(CONNECTIONS);
  const read = async (queue: readonly (readonly [number, T])[]): Promise<void> => {
    const reader = new QueueReader(client, options, () => failures.length > 0);
    try {
      await reader.read(
        queue.map(
          ([, partition]) =>
            () =>
              open(partition),
        ),
      );
    } catch (error) {
      failures.push(error);
    }
  };
  // All readers end before the caller closes what the sinks write to.
  await Promise.all(queues.map((queue) => slots.run(() => read(queue))));
  if (failures.length > 0) throw failures[0];
}

class Reading {
  readonly sink: BatchSink;
  readonly cursor: Cursor;
  /** The offset up to which the sink knows the partition. */
  next: number;
  #hasLostRecords = false;

  constructor(sink: BatchSink) {
    this.sink = sink;
    this.cursor = new Cursor(sink.range, { onIncident: () => (this.#hasLostRecords = true) });
    this.next = sink.range.offset;
  }

  get isDone(): boolean {
    return this.cursor.offset >= this.cursor.end;
  }

  /** Tells the sink if the fetcher has corrected the cursor. */
  reportLoss(): void {
    if (!this.#hasLostRecords) return;
    this.#hasLostRecords = false;
    const { cursor, sink } = this;
    if (cursor.offset > this.next && cursor.end === sink.range.end) sink.deletedBefore((this.next = cursor.offset));
    else {
      cursor.moveTo((this.next = sink.range.end));
      sink.truncated();
    }
  }

  /** Returns whether the response had a whole batch that was not read before. */
  add(batches: readonly RecordBatch[], response: FetchedPartition): boolean {
    const { cursor } = this;
    const unread = batches.filter((each) => each.lastOffset >= this.next);
    const last = unread.at(-1);
    if (last === undefined) return false;
    this.sink.add(
      unread.filter(({ baseOffset }) => baseOffset < cursor.end),
      response,
    );
    cursor.moveTo((this.next = Math.min(last.nextOffset, cursor.end)), last.partitionLeaderEpoch);
    return true;
  }
}

/** Reads partitions that had the same leader at the start, over a connection of its own. */
class QueueReader {
  readonly #client: Client;
  readonly #options: ReadOptions;
  readonly #isCancelled: () => boolean;
  readonly #fetcher: Fetcher;
  #uselessResponses = 0;
  #batchBytes = 0;

  constructor(client: Client, options: ReadOptions, isCancelled: () => boolean) {
    this.#client = client;
    this.#options = options;
    this.#isCancelled = isCancelled;
    this.#fetcher = new Fetcher(client, { isolation: 'read_committed' }, options.onThrottled);
  }

  async read(queue: (() => BatchSink)[]): Promise<void> {
    let open: Reading[] = [];
    try {
      while (open.length + queue.length > 0 && !this.#isCancelled()) {
        open.push(...queue.splice(0, this.#options.width - open.length).map((sinkOf) => new Reading(sinkOf())));
        const bytes = await this.#fetch(open.filter(({ isDone }) => !isDone));
        const done = this.#isCancelled() ? [] : open.filter(({ isDone }) => isDone);
        open = open.filter(({ isDone }) => !isDone);
        const ends = await Promise.allSettled(done.map(async ({ sink, next }) => sink.finish?.(next < sink.range.end)));
        for (const end of ends) if (end.status === 'rejected') throw end.reason;
        await this.#options.pace?.(bytes);
      }
    } finally {
      this.#fetcher.close();
    }
  }

  /** Resolves to the number of bytes received. */
  async #fetch(readings: readonly Reading[]): Promise<number> {
    const [first] = readings;
    if (first === undefined) return 0;
    const byCursor = new Map(readings.map((each) => [each.cursor, each]));
    let bytes = 0;
    let hasAdvanced = false;
    let batchBytes = 0;
    const limits = this.#options.limitsFor(this.#batchBytes);
    const errors = await this.#client.toLeaders([...byCursor.keys()], async (send, cursors) => {
      const results = await this.#fetcher.fetch(send, cursors, MAX_WAIT_MS, limits);
      return cursors.map((cursor, at) => {
        const reading = byCursor.get(cursor) as Reading;
        const result = results[at];
        if (this.#isCancelled()) return undefined;
        reading.reportLoss();
        if (result === undefined || isKafkaError(result)) return result;
        bytes += result.records?.length ?? 0;
        const batches = [...batchesOf(result.records ?? Buffer.alloc(0))];
        for (const { sizeInBytes } of batches) batchBytes = Math.max(batchBytes, sizeInBytes);
        if (reading.add(batches, result)) hasAdvanced = true;
        return undefined;
      });
    });
    for (const error of errors) if (error !== undefined) throw error;
    this.#batchBytes = batchBytes || this.#batchBytes;
    this.#uselessResponses = hasAdvanced || bytes === 0 ? 0 : this.#uselessResponses + 1;
    if (this.#uselessResponses >= MAX_USELESS_RESPONSES)
      throw new CloneError(`${partitionName(first.cursor)}: the source sends no whole batch at offset ${first.next}`);
    return bytes;
  }
}
