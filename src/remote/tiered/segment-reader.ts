import type { Clock } from '../../base/index.ts';
import { failure } from '../../adapters/object-store/index.ts';
import type { RemoteSegment, RemoteSegments } from '../remote-segments/index.ts';
import {
  decodeEpochs,
  firstRecord,
  decodeProducerSnapshot,
  isProducerSnapshot,
  OffsetIndex,
  TimeIndex,
  TransactionIndex,
  type LogPrefix,
  type ProducerEntry,
  type TimestampOffset,
} from '../../storage/index.ts';
import type { RecordBatch } from '../../wire/records/index.ts';
import { BatchScan, nameOf, type ReadBytes, type ScannedBatches } from './batch-scan.ts';
import type { TieredContext } from './context.ts';
import type { Span } from './coverage.ts';
import { SegmentFailure, valueOf } from './failures.ts';

/** Positions that sequential readers will ask for next. */
const MAX_CURSORS = 4096;
const SEEK_BYTES = 16 * 1024;
const SEARCH_BYTES = 256 * 1024;

/** Finds and reads batches in one remote segment. Its methods reject with SegmentFailure. */
export class SegmentReader {
  readonly #remote: RemoteSegments;
  readonly #clock: Clock;
  readonly #buffers: TieredContext['buffers'];
  /** Positions by segment id and offset, oldest first. */
  readonly #cursors = new Map<string, number>();
  /** Parsed indexes, for as long as their bytes are cached. */
  readonly #offsetIndexes = new WeakMap<Buffer, OffsetIndex | undefined>();
  readonly #transactionIndexes = new WeakMap<Buffer, TransactionIndex>();

  constructor({ remote, buffers, networkClock }: TieredContext) {
    this.#clock = networkClock;
    this.#buffers = buffers;
    this.#remote = remote;
  }

  /**
   * The batches from the one with `from` on: as many as fit into `maxBytes`, but at least one. Undefined if there is none.
   * @param following the next segments, for reading ahead
   */
  async read(
    segment: RemoteSegment,
    from: number,
    maxBytes: number,
    following: () => Iterable<RemoteSegment>,
  ): Promise<ScannedBatches | undefined> {
    // Only the bytes for the response come from the pool, because only they return to it.
    const read = this.#bytesOf(segment, following, (bytes) =>
      bytes >= maxBytes ? this.#buffers.take(bytes) : Buffer.allocUnsafe(bytes),
    );
    const cursor = this.#cursors.get(`${segment.id}/${from}`);
    const scan =
      cursor === undefined
        ? await this.#seek(segment, read, from)
        : new BatchScan(this.#clock, segment, read, cursor, from);
    const found = await scan?.next(maxBytes);
    if (found === undefined) return undefined;
    this.#cursors.set(
      `${segment.id}/${(found.batches.at(-1) as RecordBatch).nextOffset}`,
      found.position + found.bytes.length,
    );
    const [oldest = ''] = this.#cursors.keys();
    if (this.#cursors.size > MAX_CURSORS) this.#cursors.delete(oldest);
    return found;
  }

  /** Reads all batches and the indexes that cannot be derived from them. */
  async verify(segment: RemoteSegment): Promise<void> {
    await this.prefix(segment);
    await this.transactions(segment);
    const scan = new BatchScan(
      this.#clock,
      segment,
      this.#bytesOf(segment, () => []),
    );
    while ((await scan.next(SEARCH_BYTES)) !== undefined);
  }

  /** The first record of the span with a timestamp of at least `timestampMs`. */
  async findTimestamp({ segment, from, to }: Span, timestampMs: number): Promise<TimestampOffset | undefined> {
    const times = TimeIndex.from(segment.startOffset, valueOf(await this.#remote.index(segment, 'timestamp')));
    const earlier = times?.countBelow(timestampMs, to) ?? 0;
    const start = Math.max(from, times !== undefined && earlier > 0 ? times.offsetAt(earlier - 1) : from);
    const scan = await this.#seek(
      segment,
      this.#bytesOf(segment, () => []),
      start,
    );
    for (let found = await scan?.next(SEARCH_BYTES); found !== undefined; found = await scan?.next(SEARCH_BYTES)) {
      for (const batch of found.batches) {
        if (batch.baseOffset >= to) return undefined;
        const record =
          batch.maxTimestamp < timestampMs ? undefined : await firstRecord(batch, from, timestampMs, this.#clock);
        if (record !== undefined) return record;
      }
    }
    return undefined;
  }

  async transactions(segment: RemoteSegment): Promise<TransactionIndex> {
    const bytes = valueOf(await this.#remote.index(segment, 'transaction'));
    const index = this.#transactionIndexes.get(bytes) ?? TransactionIndex.from(bytes, segment.startOffset);
    if (index === undefined) throw damaged(segment, 'transaction index');
    this.#transactionIndexes.set(bytes, index);
    return index;
  }

  /** The state of the producers at the end of the segment. */
  async producers(segment: RemoteSegment): Promise<ProducerEntry[]> {
    const producers = decodeProducerSnapshot(valueOf(await this.#remote.index(segment, 'producerSnapshot')));
    if (typeof producers === 'string') throw damaged(segment, 'producer snapshot');
    return producers;
  }

  /** The leader epochs and the producer state at the end of the segment. */
  async prefix(segment: RemoteSegment): Promise<Omit<LogPrefix, 'logStartOffset'>> {
    const [epochBytes, snapshot] = await Promise.all([
      this.#remote.index(segment, 'leaderEpoch'),
      this.#remote.index(segment, 'producerSnapshot'),
    ]);
    const [epochs, producerSnapshot] = [decodeEpochs(valueOf(epochBytes)), valueOf(snapshot)];
    if (epochs === undefined) throw damaged(segment, 'list of leader epochs');
    if (!isProducerSnapshot(producerSnapshot)) throw damaged(segment, 'producer snapshot');
    return { offset: segment.endOffset + 1, epochs, producerSnapshot };
  }

  #bytesOf(
    segment: RemoteSegment,
    following: () => Iterable<RemoteSegment>,
    allocate?: (bytes: number) => Buffer,
  ): ReadBytes {
    return async (position, length) =>
      valueOf(await this.#remote.read(segment, position, length, following(), allocate));
  }

  /** A scan from the first batch whose last offset is at least `offset`; undefined if there is none. */
  async #seek(segment: RemoteSegment, read: ReadBytes, offset: number): Promise<BatchScan | undefined> {
    if (offset <= segment.startOffset) return new BatchScan(this.#clock, segment, read);
    const scan = new BatchScan(this.#clock, segment, read, await this.#positionBefore(segment, read, offset));
    let lowestOffset = segment.startOffset;
    for (let found = await scan.next(SEEK_BYTES); found !== undefined; found = await scan.next(SEEK_BYTES)) {
      for (const batch of found.batches) {
        if (batch.lastOffset >= offset)
          return new BatchScan(this.#clock, segment, read, found.position + batch.at, lowestOffset);
        lowestOffset = batch.nextOffset;
      }
    }
    return undefined;
  }

  /** The position of a batch before `offset`, from the offset index. 0 if the index is wrong, so that no record is skipped. */
  async #positionBefore(segment: RemoteSegment, read: ReadBytes, offset: number): Promise<number> {
    const outcome = await this.#remote.index(segment, 'offset');
    if (!outcome.ok && outcome.kind === 'damaged') return 0;
    const bytes = valueOf(outcome);
    if (!this.#offsetIndexes.has(bytes))
      this.#offsetIndexes.set(bytes, OffsetIndex.from(segment.startOffset, bytes, segment.sizeInBytes));
    const index = this.#offsetIndexes.get(bytes);
    const earlier = index?.floor(offset - 1) ?? 0;
    if (index === undefined || earlier === 0) return 0;
    const position = index.positionAt(earlier - 1);
    try {
      const first = (await new BatchScan(this.#clock, segment, read, position).next(0))?.batches[0];
      return first !== undefined && first.lastOffset < offset ? position : 0;
    } catch (error) {
      if (error instanceof SegmentFailure && error.failure.kind === 'damaged') return 0;
      throw error;
    }
  }
}

const damaged = (segment: RemoteSegment, part: string): SegmentFailure =>
  new SegmentFailure(failure('damaged', `the ${part} of ${nameOf(segment)} is damaged`));
