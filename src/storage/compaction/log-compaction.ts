import { join } from 'node:path';
import { assert, type DiskSteps, type File, type Syncable } from '../../base/index.ts';
import type { CleanableLog } from './cleanable.ts';
import { SUFFIX } from '../segments/file-names.ts';
import type { GapBounds } from '../segments/gaps.ts';
import { assertWholeEnd, floorSegment } from '../reading/read-plan.ts';
import type { LogConfig } from '../segments/log-config.ts';
import type { RetainedLog } from '../writing/retention.ts';
import type { ProducerSnapshots } from '../producers/producer-snapshots.ts';
import type { ProducerEntry } from '../producers/producer-entry.ts';
import type { SegmentContext } from '../segments/segment-context.ts';
import { Segment } from '../segments/segment.ts';
import type { AbortedEntry } from '../segments/transaction-index.ts';

/** The offsets and config of a log. They change while it is compacted. */
type CompactedLog = RetainedLog & GapBounds & { readonly lastStableOffset: number };

/** The internals of a log that its compaction uses. */
export interface LogInternals {
  /** In offset order; the last one is active. */
  readonly segments: Segment[];
  readonly context: SegmentContext;
  readonly snapshots: ProducerSnapshots;
  readonly firstDirtyOffset: number | undefined;
  readonly producer: (producerId: number) => ProducerEntry | undefined;
  readonly indexPreparation: (segment: Segment) => Promise<void> | undefined;
  readonly aborted: (from: number, to: number) => AbortedEntry[];
  readonly endOfListable: (from: number, to: number) => number;
  /** Whether the log is closed or its disk has failed. */
  readonly isUnavailable: () => boolean;
  /** Returns the steps that delete the files of segments that were removed from the log. */
  readonly discard: (segments: readonly Segment[]) => DiskSteps;
  readonly onReplaced: () => void;
}

/** The interface of a log for the cleaner: gives access to its segments, and replaces them by compacted ones. */
export class LogCompaction implements CleanableLog {
  readonly #log: CompactedLog;
  readonly #interior: LogInternals;
  #firstDirtyOffset: number | undefined;
  #truncations = 0;
  /** A segment that is replacing others; an interrupted replacement continues at the next start. */
  #swap: Segment | undefined;

  constructor(log: CompactedLog, interior: LogInternals) {
    this.#log = log;
    this.#interior = interior;
    this.#firstDirtyOffset = interior.firstDirtyOffset;
  }

  get config(): LogConfig {
    return this.#log.config;
  }

  get segments(): readonly Segment[] {
    return this.#interior.segments;
  }

  get logStartOffset(): number {
    return this.#log.logStartOffset;
  }

  get logEndOffset(): number {
    return this.#log.logEndOffset;
  }

  get highWatermark(): number {
    return this.#log.highWatermark;
  }

  get lastStableOffset(): number {
    return this.#log.lastStableOffset;
  }

  /** The log is compacted below this offset; undefined if it never was. Stored in the directory's checkpoint. */
  get firstDirtyOffset(): number | undefined {
    return this.#firstDirtyOffset;
  }

  set firstDirtyOffset(offset: number | undefined) {
    this.#firstDirtyOffset = offset;
  }

  /** Whether the log is closed or its disk has failed. */
  get isUnavailable(): boolean {
    return this.#interior.isUnavailable();
  }

  /** Number of truncations. A compaction that started before the last truncation must not replace segments. */
  get truncations(): number {
    return this.#truncations;
  }

  /** Must be called after the log was truncated to `offset`. */
  truncated(offset: number): void {
    this.#truncations++;
    if (this.#swap !== undefined) this.discardCleaned(this.#swap);
    if (this.#firstDirtyOffset !== undefined) this.#firstDirtyOffset = Math.min(this.#firstDirtyOffset, offset);
  }

  producer(producerId: number): ProducerEntry | undefined {
    return this.#interior.producer(producerId);
  }

  /** With an earlier snapshot, recovery would miss the markers and batches that a compaction up to this offset removes. */
  syncSnapshot(offset: number): Promise<void> {
    const { context, snapshots } = this.#interior;
    return context.steps.add(snapshots.syncing(offset));
  }

  /** See `Trials.preparation`. */
  preparation(trial: () => unknown): Promise<void> | undefined {
    return this.#interior.context.trials.preparation(trial);
  }

  /** Loads the timestamps that `cleanablePart` compares with the compaction lags, with a step for each dirty segment. */
  *preparingTimestamps(now: number): Generator<Promise<void> | undefined, void, undefined> {
    const [hasMinLag, hasMaxLag] = [this.config.minCompactionLagMs > 0, this.config.maxCompactionLagMs < now];
    if (!hasMinLag && !hasMaxLag) return;
    for (const segment of this.segments.slice(floorSegment(this.segments, this.firstDirtyOffset ?? 0), -1))
      yield this.preparation(() => {
        if (segment.isMarkedDeleted) return;
        if (hasMinLag) segment.largestTimestamp();
        if (hasMaxLag) segment.firstTimestampMs();
      });
  }

  /** Loads or rebuilds the indexes of the closed segments, one per step. */
  *preparingIndexes(): Generator<Promise<void> | undefined, void, undefined> {
    for (const segment of this.segments.slice(0, -1)) yield this.#interior.indexPreparation(segment);
  }

  /** The aborted transactions with records from `from` to `end`, by first offset. `end` is below `to` if there are many. */
  someAborted(from: number, to: number): { readonly entries: AbortedEntry[]; readonly end: number } {
    const end = this.#interior.endOfListable(from, to);
    return { entries: this.#interior.aborted(from, end), end };
  }

  /** Compaction would erase the proof of a loss. @throws FileError, CorruptSegmentError if the segment has lost its end */
  assertWhole(segment: Segment, nextOffset: number): void {
    if (nextOffset > this.logStartOffset) assertWholeEnd(segment, nextOffset, this.#log);
  }

  /** Creates an empty segment for the cleaned records. An unfinished one is removed at the next start. */
  createCleaned(baseOffset: number): Segment {
    return Segment.create(this.#interior.context, baseOffset, 0, SUFFIX.cleaned);
  }

  /**
   * An unnamed temporary file on the disk of the log, which is deleted when it is closed or the process ends. @throws FileError
   */
  openScratchFile(): File {
    const { fs, directory } = this.#interior.context;
    const path = join(directory, 'compaction.tmp');
    const file = fs.open(path, { create: true });
    fs.remove(path);
    return file;
  }

  /** Whether the disk of the log has this much free space. */
  hasFreeSpace(bytes: number): boolean {
    const { fs, directory } = this.#interior.context;
    return fs.space(directory).freeBytes > bytes;
  }

  /** Whether these are consecutive, inactive segments of the log. */
  has(segments: readonly Segment[]): boolean {
    const { segments: all } = this.#interior;
    const first = all.indexOf(segments[0] as Segment);
    return first >= 0 && first + segments.length < all.length && segments.every((each, i) => all[first + i] === each);
  }

  /**
   * Replaces segments by `cleaned`, their synced, compacted version (Kafka's LocalLog.replaceSegments). A crash leaves either the
   * original segments or the compacted one: once its files are renamed to `.swap`, the next start completes the replacement.
   * @param check called after each wait; throws if the replacement must be aborted
   */
  async replace(cleaned: Segment, replaced: readonly Segment[], check: () => void): Promise<void> {
    const { segments, context, snapshots, discard } = this.#interior;
    cleaned.rename(SUFFIX.swap);
    this.#swap = cleaned;
    // Each step must be durable before the next: a power failure can preserve any subset of unsynced renames.
    await context.entries.syncLater();
    check();
    assert(this.has(replaced), 'the replaced segments belong to the log');
    this.#swap = undefined;
    segments.splice(segments.indexOf(replaced[0] as Segment), replaced.length, cleaned);
    const gone = new Set(replaced.slice(1).map(({ baseOffset }) => baseOffset));
    void context.steps.add(snapshots.deletingAt(gone, context.entries));
    function* swapping(discarding: DiskSteps): DiskSteps {
      yield* discarding;
      cleaned.rename('');
      yield context.entries;
    }
    await context.steps.add(swapping(discard(replaced)));
    this.#interior.onReplaced();
  }

  /** Deletes a cleaned segment that has not replaced others. */
  discardCleaned(cleaned: Segment): void {
    const { entries, steps } = this.#interior.context;
    if (cleaned.isMarkedDeleted) return;
    if (this.#swap !== cleaned) return cleaned.removeFiles();
    this.#swap = undefined;
    // If a crash left only `.swap` indexes, they would replace those of the original segment.
    cleaned.rename(SUFFIX.cleaned);
    cleaned.markDeleted();
    cleaned.close();
    void steps.add(removingAfter(entries, cleaned));
  }
}

function* removingAfter(folder: Syncable, segment: Segment): DiskSteps {
  yield folder;
  segment.removeFiles();
}
