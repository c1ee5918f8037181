import { isFileError, type Clock, type WaitingWork } from '../../base/index.ts';
import {
  MAX_DECOMPRESSED_BYTES,
  filteringBatch,
  openingRecords,
  RecordBatch,
  visitingRecords,
  type BatchFilter,
  type RecordCursor,
} from '../../wire/records/index.ts';
import type { Bits } from './bits.ts';
import { groupSegments, segmentsBetween, type CleanablePart } from './cleanable.ts';
import { CleanedTransactions } from './cleaned-transactions.ts';
import type { CleaningPace } from '../segments/cleaning-pace.ts';
import { KeySorter } from './key-sorter.ts';
import type { LogCompaction } from './log-compaction.ts';
import { OffsetMap } from './offset-map.ts';
import { SegmentBatches } from '../segments/segment-batches.ts';
import type { Segment } from '../segments/segment.ts';

/** The log was closed or truncated, or is no longer compacted: the cleaning in progress is abandoned. */
export class CleaningAbortedError extends Error {
  override name = 'CleaningAbortedError';
}

export interface CleaningOptions {
  readonly clock: Clock;
  readonly pace: CleaningPace;
  /** Memory limit for the offset map. */
  readonly maxMapBytes: number;
  /** Maximum fill ratio of the offset map (`log.cleaner.io.buffer.load.factor`). */
  readonly loadFactor: number;
  /** Size of each of the two read buffers; larger batches get a larger buffer. */
  readonly readBytes: number;
  readonly isStopped: () => boolean;
}

export interface CleaningOutcome {
  /** First offset that the next cleaning has to process. */
  readonly endOffset: number;
  readonly bytesRead: number;
  readonly bytesWritten: number;
}

/**
 * Compacts one log once (Kafka's Cleaner): records the last offset of each key in the dirty section, then rewrites all segments
 * up to its end. It removes records with a newer record of the same key, expired tombstones and transaction markers, and records
 * of aborted transactions. Batches appended after the start are left for the next cleaning.
 * @throws CleaningAbortedError, FileError; CorruptSegmentError and errors of `openRecords` if the log cannot be compacted
 */
export async function clean(
  log: LogCompaction,
  part: CleanablePart,
  options: CleaningOptions,
): Promise<CleaningOutcome> {
  return new Cleaning(log, part, options).run();
}

interface SortedKeys {
  /** The numbers of records that a newer record with the same key replaces. */
  readonly replaced: Bits;
  /** The number of the first record of each segment. */
  readonly firstOf: ReadonlyMap<Segment, number>;
}

/** Returns false if it has no room for all keys of the batch. */
type TakeKeys = (batch: RecordBatch, isAborted: boolean, segment: Segment) => WaitingWork<boolean>;

class Cleaning {
  readonly #log: LogCompaction;
  readonly #part: CleanablePart;
  readonly #options: CleaningOptions;
  readonly #now: number;
  readonly #truncations: number;
  readonly #batches: SegmentBatches;
  /** Up to this offset, the latest record of each key is known. */
  #latestOffset = -1;
  /** Undefined if the keys were sorted on disk instead. */
  #map: OffsetMap | undefined;
  #sorted: SortedKeys | undefined;
  /** The number of the next record to filter. */
  #record = 0;
  /**
   * Batches of magic 0 and 1 have no delete horizon: their tombstones are removed if the segment was last modified before this
   * time.
   */
  readonly #oldTombstonesBeforeMs: number;
  #bytesRead = 0;
  #bytesWritten = 0;

  constructor(log: LogCompaction, part: CleanablePart, options: CleaningOptions) {
    this.#log = log;
    this.#part = part;
    this.#options = options;
    this.#now = options.clock.now();
    this.#truncations = log.truncations;
    this.#batches = new SegmentBatches(options.pace, options.readBytes);
    const lastClean = segmentsBetween(log.segments, 0, part.firstDirtyOffset).at(-1);
    this.#oldTombstonesBeforeMs = lastClean === undefined ? 0 : lastClean.modifiedMs - log.config.deleteRetentionMs;
  }

  async run(): Promise<CleaningOutcome> {
    if (!(await this.#fillMap()) && !(await this.#sortKeys())) await this.#fillMap();
    const endOffset = this.#latestOffset + 1;
    const { segmentBytes, segmentIndexBytes } = this.#log.config;
    const { firstUncleanableOffset } = this.#part;
    const segments = segmentsBetween(this.#log.segments, 0, endOffset);
    for (const { indexes } of segments) {
      // Loads the indexes, which `groupSegments` would do for all segments in one turn.
      indexes.fileSizes();
      if (this.#options.pace.isSliceOver) await this.#options.pace.rest();
      this.#check();
    }
    const groups = groupSegments(segments, { segmentBytes, segmentIndexBytes, firstUncleanableOffset });
    await this.#cleanGroups(groups, new CleanedTransactions());
    return { endOffset, bytesRead: this.#bytesRead, bytesWritten: this.#bytesWritten };
  }

  readonly #check = (segment?: Segment): void => {
    const { isUnavailable, truncations, config } = this.#log;
    const isWanted = config.cleanupPolicy.compact && !this.#options.isStopped();
    if (isUnavailable || truncations !== this.#truncations || !isWanted || segment?.isRemoved === true) {
      throw new CleaningAbortedError('the log was truncated or closed, or is no longer compacted');
    }
  };

  #checkGroup(group: readonly Segment[]): void {
    if (!this.#log.has(group)) throw new CleaningAbortedError('segments of the log were deleted');
  }

  // The offset map

  /** Adds the last offset of each key in the dirty section. Returns whether all keys fit into the map. */
  async #fillMap(): Promise<boolean> {
    const { firstDirtyOffset, firstUncleanableOffset } = this.#part;
    const { maxMapBytes, loadFactor, clock } = this.#options;
    const map = new OffsetMap(maxMapBytes, firstUncleanableOffset - firstDirtyOffset, loadFactor);
    this.#map = map;
    const limit = Math.floor(map.slots * loadFactor);
    const isWhole = await this.#passKeys(firstDirtyOffset, function* (batch, isAborted) {
      if (isAborted || batch.recordCount === 0) return true;
      const cursor = yield* openingRecords(batch, { maxBytes: MAX_DECOMPRESSED_BYTES }, clock);
      const { bytes } = cursor;
      return yield* visitingRecords(cursor, () => {
        if (cursor.keyBytes < 0 || cursor.offset < firstDirtyOffset) return true;
        if (map.size >= limit) return false;
        map.put(bytes, cursor.keyAt, cursor.keyAt + cursor.keyBytes, cursor.offset);
        return true;
      });
    });
    // The map may have become full within a batch.
    this.#latestOffset = Math.max(this.#latestOffset, map.latestOffset);
    return isWhole;
  }

  /** Finds replaced records by sorting the keys of the whole log on disk. Returns false if there is not enough free space. */
  async #sortKeys(): Promise<boolean> {
    const log = this.#log;
    const { maxMapBytes, pace, clock } = this.#options;
    const segments = segmentsBetween(log.segments, 0, this.#part.firstUncleanableOffset);
    // The file of keys is hardly larger than the log; the factor leaves space for other writes.
    if (!log.hasFreeSpace(2 * segments.reduce((bytes, { size }) => bytes + size, 0))) return false;
    this.#map = undefined;
    const file = log.openScratchFile();
    try {
      const sorter = new KeySorter(file, maxMapBytes);
      const firstOf = new Map<Segment, number>();
      const add: TakeKeys = function* (batch, isAborted, segment) {
        if (sorter.records > 0 && sorter.records + batch.recordCount > sorter.mostRecords) return false;
        if (!firstOf.has(segment)) firstOf.set(segment, sorter.records);
        if (isAborted || batch.recordCount === 0) sorter.pass(batch.recordCount);
        else yield* sorter.adding(yield* openingRecords(batch, { maxBytes: MAX_DECOMPRESSED_BYTES }, clock));
        return true;
      };
      await this.#passKeys(0, add, async () => pace.moved(await sorter.write()));
      this.#sorted = { firstOf, replaced: await sorter.replaced(pace, this.#check) };
      return true;
    } catch (error) {
      if (isFileError(error) && error.code === 'ENOSPC') return false;
      throw error;
    } finally {
      file.close();
    }
  }

  /** Calls `take` for each data batch from an offset on, until it returns false. Returns whether it accepted all. */
  async #passKeys(from: number, take: TakeKeys, pieceDone?: () => Promise<void>): Promise<boolean> {
    const { firstUncleanableOffset } = this.#part;
    const segments = segmentsBetween(this.#log.segments, from, firstUncleanableOffset);
    const transactions = new CleanedTransactions();
    this.#latestOffset = -1;
    for (const [index, segment] of segments.entries()) {
      const visit = (batch: RecordBatch): WaitingWork<boolean> =>
        this.#passing(batch, segment, { from, take, transactions });
      this.#check(segment);
      const endOffset = segments[index + 1]?.baseOffset ?? firstUncleanableOffset;
      transactions.expect(this.#log.aborted(Math.max(from, segment.baseOffset), endOffset));
      const start = segment.positionOf(from, segment.size);
      if (!(await this.#batches.visit(segment, start, { check: this.#check, visit, pieceDone }))) return false;
      this.#latestOffset = endOffset - 1;
    }
    return true;
  }

  *#passing(
    batch: RecordBatch,
    segment: Segment,
    {
      from,
      take,
      transactions,
    }: { readonly from: number; readonly take: TakeKeys; readonly transactions: CleanedTransactions },
  ): WaitingWork<boolean> {
    this.#bytesRead += batch.sizeInBytes;
    if (batch.isControl) transactions.onControlBatch(batch);
    else if (!(yield* take(batch, transactions.onBatch(batch), segment))) return false;
    if (batch.lastOffset >= from) this.#latestOffset = batch.lastOffset;
    return true;
  }

  // Rewriting segments

  /** While one group of segments is synced and replaced, the next one is already filtered. */
  async #cleanGroups(groups: readonly (readonly Segment[])[], transactions: CleanedTransactions): Promise<void> {
    let replacing: Promise<void> = Promise.resolve();
    try {
      for (const group of groups) {
        const cleaned = await this.#cleanGroup(group, transactions);
        try {
          await replacing;
        } catch (error) {
          this.#log.discardCleaned(cleaned);
          throw error;
        }
        replacing = this.#syncAndReplace(cleaned, group);
        // The error is handled by the next `await replacing`; this only prevents an unhandled rejection until then.
        replacing.catch(() => undefined);
      }
    } finally {
      await replacing;
    }
  }

  async #cleanGroup(group: readonly Segment[], transactions: CleanedTransactions): Promise<Segment> {
    this.#check();
    this.#checkGroup(group);
    const cleaned = this.#log.createCleaned((group[0] as Segment).baseOffset);
    try {
      transactions.index = cleaned.indexes.transactions();
      for (const [index, segment] of group.entries()) {
        const all = this.#log.segments;
        const next = group[index + 1] ?? all[all.indexOf(segment) + 1];
        transactions.expect(this.#log.aborted(segment.baseOffset, next?.baseOffset ?? segment.baseOffset));
        await this.#cleanInto(cleaned, segment, transactions);
      }
      cleaned.deactivate();
      return cleaned;
    } catch (error) {
      this.#log.discardCleaned(cleaned);
      throw error;
    }
  }

  async #syncAndReplace(cleaned: Segment, group: readonly Segment[]): Promise<void> {
    const check = (): void => {
      this.#check();
      this.#checkGroup(group);
    };
    let isInPlace = false;
    try {
      await cleaned.syncLater();
      check();
      cleaned.modifiedMs = (group[group.length - 1] as Segment).modifiedMs;
      await this.#log.replace(cleaned, group, () => {
        check();
        // From here on, recovery at the next start completes an interrupted replacement.
        isInPlace = true;
      });
    } catch (error) {
      if (!isInPlace) this.#log.discardCleaned(cleaned);
      throw error;
    }
  }

  async #cleanInto(cleaned: Segment, segment: Segment, transactions: CleanedTransactions): Promise<void> {
    const keepsOldTombstones = segment.modifiedMs > this.#oldTombstonesBeforeMs;
    this.#record = this.#sorted?.firstOf.get(segment) ?? 0;
    let retained: Buffer[] = [];
    let bytes = 0;
    const filtering = (batch: RecordBatch): WaitingWork<Buffer | undefined> =>
      this.#filtering(batch, transactions, keepsOldTombstones);
    await this.#batches.visit(segment, 0, {
      check: this.#check,
      *visit(batch) {
        const left = yield* filtering(batch);
        if (left === undefined) return true;
        const { lastOffset, maxTimestamp } = new RecordBatch(left);
        cleaned.append(lastOffset, maxTimestamp, left.length);
        retained.push(left);
        bytes += left.length;
        return true;
      },
      pieceDone: async () => {
        if (bytes === 0) return;
        await cleaned.writeLater(retained.length === 1 ? (retained[0] as Buffer) : Buffer.concat(retained, bytes), 0);
        cleaned.wrote(bytes);
        const written = bytes;
        retained = [];
        bytes = 0;
        this.#bytesWritten += written;
        await this.#options.pace.moved(written);
      },
    });
  }

  /** Returns the retained part of a batch: the same batch, a smaller one, an empty batch, or undefined to remove it. */
  *#filtering(
    batch: RecordBatch,
    transactions: CleanedTransactions,
    keepsOldTombstones: boolean,
  ): WaitingWork<Buffer | undefined> {
    this.#bytesRead += batch.sizeInBytes;
    const { isControl } = batch;
    const canBeRemoved = isControl ? transactions.onControlBatch(batch) : transactions.onBatch(batch);
    const { deleteHorizonMs } = batch;
    const isRemoved = isControl
      ? canBeRemoved && deleteHorizonMs !== null && deleteHorizonMs <= this.#now
      : canBeRemoved;
    // An empty batch keeps a producer's last sequence number, or the end offset of this cleaning.
    const keepEmpty = this.#isLastOfProducer(batch) || batch.nextOffset === this.#part.firstUncleanableOffset;
    if (isRemoved && !isControl) this.#record += batch.recordCount;
    if (isRemoved && !keepEmpty) return undefined;
    const keepsTombstones =
      batch.magic < 2 ? keepsOldTombstones : deleteHorizonMs === null || this.#now < deleteHorizonMs;
    const filter: BatchFilter = {
      retain: (record) => !isRemoved && (isControl || this.#isRetained(record, keepsTombstones)),
      keepEmpty,
      deleteHorizonMs: this.#now + this.#log.config.deleteRetentionMs,
      isMarkerAlone: isControl && canBeRemoved,
      maxBytes: MAX_DECOMPRESSED_BYTES,
    };
    return yield* filteringBatch(batch, filter, this.#options.clock);
  }

  #isRetained(record: RecordCursor, keepsTombstones: boolean): boolean {
    const number = this.#record++;
    if (record.offset > this.#latestOffset) return true;
    if (record.keyBytes < 0) return false;
    return this.#isLatest(record, number) && (!record.isTombstone || keepsTombstones);
  }

  #isLatest({ offset, bytes, keyAt, keyBytes }: RecordCursor, number: number): boolean {
    if (this.#sorted !== undefined) return !this.#sorted.replaced.has(number);
    return this.#map === undefined || offset >= this.#map.get(bytes, keyAt, keyAt + keyBytes);
  }

  /** Whether the batch has the last sequence number of an active producer, or the last known one of its epoch. */
  #isLastOfProducer(batch: RecordBatch): boolean {
    if (batch.producerId < 0) return false;
    const producer = this.#log.producer(batch.producerId);
    if (producer === undefined) return false;
    const { highWatermark } = this.#log;
    // Uncommitted batches may be lost; the producer then continues after its last committed batch.
    const lastDataOffset = producer.batches.findLast(({ lastOffset }) => lastOffset < highWatermark)?.lastOffset;
    if (lastDataOffset !== undefined) return batch.lastOffset === lastDataOffset;
    return batch.isControl && batch.producerEpoch === producer.producerEpoch;
  }
}
