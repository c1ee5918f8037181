import { join } from 'node:path';
import { assert, type DiskSteps, type File, type Syncable } from '../../base/index.ts';
import { LogSegments } from '../log-segments.ts';
import { ProducerStates } from '../producers/producer-state.ts';
import type { CleanableLog } from './cleanable.ts';
import { SUFFIX } from '../segments/file-names.ts';
import type { LogConfig } from '../segments/log-config.ts';
import type { RetainedLog } from '../writing/retention.ts';
import type { ProducerSnapshots } from '../producers/producer-snapshots.ts';
import type { ProducerEntry } from '../producers/producer-entry.ts';
import type { SegmentContext } from '../segments/segment-context.ts';
import { Segment } from '../segments/segment.ts';
import type { AbortedEntry } from '../segments/transaction-index.ts';

/** The part of `LogState` that a compaction uses. */
interface CompactedLog extends RetainedLog {
  readonly lastStableOffset: number;
  readonly truncations: number;
  readonly isUnavailable: boolean;
  readonly segments: LogSegments;
  readonly context: SegmentContext;
  readonly snapshots: ProducerSnapshots;
  readonly producers: ProducerStates;
  aborted(from: number, to: number): AbortedEntry[];
  deleteSegments(segments: readonly Segment[]): DiskSteps;
}

/** The interface of a log for the cleaner: gives access to its segments, and replaces them by compacted ones. */
export class LogCompaction implements CleanableLog {
  /** The log is compacted below this offset; undefined if it never was. Stored in the directory's checkpoint. */
  firstDirtyOffset: number | undefined;
  readonly #log: CompactedLog;
  /** A segment that is replacing others; an interrupted replacement continues at the next start. */
  #swap: Segment | undefined;

  constructor(log: CompactedLog, firstDirtyOffset: number | undefined) {
    this.#log = log;
    this.firstDirtyOffset = firstDirtyOffset;
  }

  get config(): LogConfig {
    return this.#log.config;
  }

  get segments(): readonly Segment[] {
    return this.#log.segments.all;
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

  /** Whether the log is closed or its disk has failed. */
  get isUnavailable(): boolean {
    return this.#log.isUnavailable;
  }

  /** Number of truncations. A compaction that started before the last truncation must not replace segments. */
  get truncations(): number {
    return this.#log.truncations;
  }

  /** Must be called after the log was truncated to `offset`. */
  truncated(offset: number): void {
    if (this.#swap !== undefined) this.discardCleaned(this.#swap);
    if (this.firstDirtyOffset !== undefined) this.firstDirtyOffset = Math.min(this.firstDirtyOffset, offset);
  }

  producer(producerId: number): ProducerEntry | undefined {
    return this.#log.producers.entry(producerId);
  }

  /** With an earlier snapshot, recovery would miss the markers and batches that a compaction up to this offset removes. */
  syncSnapshot(offset: number): Promise<void> {
    const { context, snapshots } = this.#log;
    return context.steps.add(snapshots.syncing(offset));
  }

  /** The aborted transactions with records between two offsets, by first offset. */
  aborted(from: number, to: number): AbortedEntry[] {
    return this.#log.aborted(from, to);
  }

  /** Creates an empty segment for the cleaned records. An unfinished one is removed at the next start. */
  createCleaned(baseOffset: number): Segment {
    return Segment.create(this.#log.context, baseOffset, 0, SUFFIX.cleaned);
  }

  /**
   * An unnamed temporary file on the disk of the log, which is deleted when it is closed or the process ends. @throws FileError
   */
  openScratchFile(): File {
    const { fs, directory } = this.#log.context;
    const path = join(directory, 'compaction.tmp');
    const file = fs.open(path, { create: true });
    fs.remove(path);
    return file;
  }

  /** Whether the disk of the log has this much free space. */
  hasFreeSpace(bytes: number): boolean {
    const { fs, directory } = this.#log.context;
    return fs.space(directory).freeBytes > bytes;
  }

  /** Whether these are consecutive, inactive segments of the log. */
  has(segments: readonly Segment[]): boolean {
    const { all } = this.#log.segments;
    const first = all.indexOf(segments[0] as Segment);
    return first >= 0 && first + segments.length < all.length && segments.every((each, i) => all[first + i] === each);
  }

  /**
   * Replaces segments by `cleaned`, their synced, compacted version (Kafka's LocalLog.replaceSegments). A crash leaves either the
   * original segments or the compacted one: once its files are renamed to `.swap`, the next start completes the replacement.
   * @param check called after each wait; throws if the replacement must be aborted
   */
  async replace(cleaned: Segment, replaced: readonly Segment[], check: () => void): Promise<void> {
    const { context, snapshots } = this.#log;
    const segments = this.#log.segments.all;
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
    await context.steps.add(swapping(this.#log.deleteSegments(replaced)));
  }

  /** Deletes a cleaned segment that has not replaced others. */
  discardCleaned(cleaned: Segment): void {
    const { entries, steps } = this.#log.context;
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
