import { dirname } from 'node:path';
import { StrayFolders } from './damage/stray-folders.ts';
import { FileError, OrderedSteps, type DiskSteps } from '../base/index.ts';
import { findAborted, transactionsOf } from './reading/aborted-transactions.ts';
import { DiskFailure } from './damage/disk-failure.ts';
import { EpochCheckpoint } from './recovery/epoch-checkpoint.ts';
import { LogCompaction } from './compaction/log-compaction.ts';
import type { LeaderEpochs } from './leader-epochs.ts';
import { rebuildTransactions } from './recovery/replay.ts';
import { LogFlusher } from './writing/log-flusher.ts';
import { LogSegments } from './log-segments.ts';
import { LogWriter } from './writing/log-writer.ts';
import type { ProducerSnapshots } from './producers/producer-snapshots.ts';
import type { ProducerStates } from './producers/producer-state.ts';
import type { ReadView } from './reading/read-plan.ts';
import { loadLog } from './recovery/loading.ts';
import { SUFFIX } from './segments/file-names.ts';
import { FolderEntries } from './segments/folder-entries.ts';
import type { LogConfig } from './segments/log-config.ts';
import type { PartitionLogOptions } from './segments/log-types.ts';
import { OpenSegments } from './segments/open-segments.ts';
import { PageCache } from './segments/page-cache.ts';
import type { SegmentContext } from './segments/segment-context.ts';
import type { Segment } from './segments/segment.ts';
import type { AbortedEntry } from './segments/transaction-index.ts';
import { WriteScheduler } from './segments/write-scheduler.ts';
import { CorruptSegmentError } from './segments/corrupt-segment-error.ts';

/**
 * The state of an open log, shared by the functions for appending, reading and deleting. Only `PartitionLog` gives access to it.
 */
export class LogState {
  readonly topic: string;
  readonly partition: number;
  /** `<topic>-<partition>`, for messages. */
  readonly name: string;
  readonly topicId: string;
  readonly directory: string;
  readonly producerIdExpirationMs: () => number;
  readonly context: SegmentContext;
  readonly segments: LogSegments;
  readonly strays: StrayFolders;
  readonly epochs: LeaderEpochs;
  readonly snapshots: ProducerSnapshots;
  readonly disk: DiskFailure;
  readonly writer: LogWriter;
  readonly flusher: LogFlusher;
  readonly epochCheckpoint: EpochCheckpoint;
  readonly compaction: LogCompaction;
  readableListeners: readonly ((writtenEndOffset: number) => void)[] = [];
  config: LogConfig;
  producers: ProducerStates;
  logStartOffset: number;
  logEndOffset: number;
  /** Number of truncations. A plan, search or compaction from before the last one is invalid. */
  truncations = 0;
  /** The log end offset for which `prepareClose` has completed. */
  closedEndOffset: number | undefined;
  highWatermark = 0;
  /** See `LogTiers.copiedEndOffset`. */
  copiedEndOffset = 0;
  /** See `LogTiers.checkCopiesWith`. */
  storedEnd: ((end: number) => Promise<number>) | undefined;
  isClosed = false;
  /** True from a recovery until the first append. A power failure would undo such a truncation, and leave old batches behind new ones. */
  mayHaveUnsyncedTruncation: boolean;
  /** The producer state that `truncationPreparation` has replayed, at its `endOffset`. A truncation removes it. */
  producersAtTruncation: ProducerStates | undefined;
  #failedRebuild: { readonly segment: Segment; readonly error: Error } | undefined;

  /** @throws FileError, TopicIdMismatchError, CorruptSegmentError */
  constructor(options: PartitionLogOptions) {
    const { fs, clock, random, logger, directory } = options;
    this.topic = options.topic;
    this.partition = options.partition;
    this.name = `${options.topic}-${options.partition}`;
    this.directory = directory;
    this.config = options.config;
    this.producerIdExpirationMs = options.producerIdExpirationMs;
    const onFailed = (error: unknown): void => this.disk.report(error);
    const steps = new OrderedSteps(onFailed);
    const isUnavailable = (): boolean => this.isUnavailable;
    const pageCache = options.pageCache ?? new PageCache(fs);
    this.context = {
      fs,
      clock,
      logger,
      directory,
      openSegments: options.openSegments ?? new OpenSegments(),
      entries: new FolderEntries(options),
      steps,
      pageCache,
      indexIntervalBytes: () => this.config.indexIntervalBytes,
    };
    this.mayHaveUnsyncedTruncation =
      options.isReplicated === true && !options.cleanShutdown && this.context.entries.folderExists;
    this.strays = options.strays ?? new StrayFolders(fs, dirname(directory));
    const loaded = loadLog(options, this.context, this.strays);
    this.topicId = loaded.topicId;
    this.segments = new LogSegments(loaded.segments, {
      context: this.context,
      random,
      config: () => this.config,
      onFailed,
    });
    this.epochs = loaded.epochs;
    this.producers = loaded.producers;
    this.snapshots = loaded.snapshots;
    this.logStartOffset = loaded.logStartOffset;
    this.logEndOffset = loaded.logEndOffset;
    this.setHighWatermark(options.highWatermark ?? 0);
    const logEndOffset = (): number => this.logEndOffset;
    this.disk = new DiskFailure(clock, logger, directory, () => this.stopWriting());
    this.epochCheckpoint = new EpochCheckpoint({ context: this.context, epochs: this.epochs, logEndOffset });
    this.writer = new LogWriter({
      onFailed,
      steps,
      logEndOffset: loaded.logEndOffset,
      active: this.segments.active,
      scheduler: options.writeScheduler ?? new WriteScheduler(clock, fs),
      config: () => this.config,
      onWritten: (end) => this.readableListeners.forEach((listener) => listener(end)),
      flusher: () => this.flusher,
    });
    this.flusher = new LogFlusher({
      logEndOffset,
      isUnavailable,
      onFailed,
      recoveryPoint: loaded.recoveryPoint,
      clock,
      segments: this.segments.all,
      writer: this.writer,
      syncInBackground: (sync) => this.context.pageCache.syncInBackground(sync),
      steps,
      epochs: this.epochCheckpoint,
      snapshots: this.snapshots,
    });
    // Records that replace a lost end are not compacted yet.
    this.compaction = new LogCompaction(
      this,
      options.firstDirtyOffset && Math.min(options.firstDirtyOffset, loaded.logEndOffset),
    );
    // A failed read fails only its request, so the replica would go on leading without these records.
    this.context.onMissingFile = (error) => {
      if (!this.isUnavailable && this.firstMissingSegment() !== undefined) onFailed(error);
    };
  }

  /** Whether the log is closed or offline, so that its files are no longer used. */
  get isUnavailable(): boolean {
    return this.isClosed || this.disk.hasFailed;
  }

  get localStartOffset(): number {
    const { logStartOffset } = this;
    return this.config.tiering === undefined
      ? logStartOffset
      : Math.max(logStartOffset, this.segments.first.baseOffset);
  }

  /** Implements `PartitionLog.firstMissingSegment`. */
  firstMissingSegment(): number | undefined {
    const { all } = this.segments;
    return all.find(
      (segment, at) =>
        segment.baseOffset < this.flusher.recoveryPoint &&
        (all[at + 1]?.baseOffset ?? this.logEndOffset) > this.logStartOffset &&
        this.context.fs.info(segment.path(SUFFIX.log)) === undefined,
    )?.baseOffset;
  }

  /** The state that read plans are based on. */
  view(segments: readonly Segment[] = this.segments.all): ReadView {
    return {
      segments,
      logStartOffset: this.logStartOffset,
      localStartOffset: this.localStartOffset,
      logEndOffset: this.logEndOffset,
      writtenEndOffset: this.writer.writtenEndOffset,
      writtenEnd: this.writer.writtenEnd,
      truncations: this.truncations,
      epochs: this.epochs,
    };
  }

  /** Writes the queued batches, and returns a view that includes those that wait for the sync of `flush.messages`. */
  viewOfAll(): ReadView {
    this.writer.writeAll();
    return { ...this.view(), ...this.writer.fileEnd };
  }

  /** Like `viewOfAll`, with a fixed list of segments, and without the batches that wait for the disk. They are not committed. */
  viewForSearch(): ReadView {
    if (!this.writer.wouldBlock) this.writer.writeAll();
    return { ...this.view([...this.segments.all]), ...this.writer.fileEnd };
  }

  setHighWatermark(offset: number): void {
    this.highWatermark = Math.min(Math.max(offset, this.logStartOffset), this.logEndOffset);
    this.producers.forgetCompletedBefore(this.highWatermark);
  }

  get lastStableOffset(): number {
    const unstable = this.producers.firstUnstableOffset(this.highWatermark);
    return unstable === undefined
      ? this.highWatermark
      : Math.max(this.logStartOffset, Math.min(unstable, this.highWatermark));
  }

  aborted(from: number, to: number): AbortedEntry[] {
    // The folder of a moved log is renamed, so it would seem to have no aborted transactions.
    if (this.isClosed) throw new FileError('EBADF', 'read', this.directory);
    return findAborted(this.segments.all, from, to, (index) => this.#rebuildTransactions(index));
  }

  /** Makes sure that the index of aborted transactions of segment number `index` is valid. @throws FileError */
  checkTransactions(index: number): void {
    transactionsOf(this.segments.all[index] as Segment, () => this.#rebuildTransactions(index));
  }

  /** Whether the log is open, and still has this number of truncations. */
  isUnchangedSince(truncations: number): boolean {
    return !this.isUnavailable && this.truncations === truncations;
  }

  /** @throws FileError unless `isUnchangedSince` holds */
  assertUnchanged(truncations: number): void {
    if (!this.isUnchangedSince(truncations)) throw new FileError('EBADF', 'read', this.directory);
  }

  #rebuildTransactions(index: number): void {
    const segment = this.segments.all[index] as Segment;
    // Each fetch would read the segment again.
    if (this.#failedRebuild?.segment === segment) throw this.#failedRebuild.error;
    if (segment === this.segments.active) this.writer.writeAll();
    const { context, segments, snapshots } = this;
    try {
      void context.steps.add(rebuildTransactions(context, segments.all, index, snapshots));
    } catch (error) {
      if (error instanceof CorruptSegmentError) this.#failedRebuild = { segment, error };
      throw error;
    }
  }

  /** For segments that were removed from `segments`. Returns the steps that delete their files. */
  deleteSegments(segments: readonly Segment[]): DiskSteps {
    this.flusher.deleted(segments);
    return this.segments.delete(segments);
  }

  /** Like `deleteSegments`, for a truncation. */
  deleteNewestSegments(segments: readonly Segment[]): DiskSteps {
    this.flusher.deleted(segments);
    return this.segments.deleteNewest(segments);
  }

  /** Removes the first `count` segments and deletes their files. Resolves when that is durable, or the log has failed. */
  deleteOldestSegments(count: number): Promise<void> {
    const oldest = this.segments.all.splice(0, count);
    this.flusher.deleted(oldest);
    const { steps, entries } = this.context;
    void steps.add(this.segments.deleteOldest(oldest, this.flusher.recoveryPoint));
    // Recovery needs the snapshot of a segment as long as a crash can restore that segment.
    return steps.add(this.snapshots.deletingBefore(this.segments.first.baseOffset, entries));
  }

  stopWriting(): void {
    this.writer.stop();
    this.context.steps.stop();
  }

  closeFiles(): void {
    this.isClosed = true;
    this.stopWriting();
    this.disk.close();
    this.segments.close();
  }
}
