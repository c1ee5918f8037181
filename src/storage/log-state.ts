import { FormerSegments } from './damage/former-segments.ts';
import { SegmentList } from './damage/segment-list.ts';
import { CLUSTER_METADATA_TOPIC } from './segments/file-names.ts';
import { Trials, type Scan, type Trial } from './segments/trials.ts';
import { FileError, isError, OrderedSteps, type DiskSteps, type Work } from '../base/index.ts';
import { CleanClose } from './recovery/clean-close.ts';
import {
  endOfListable,
  findAborted,
  firstOpenAfter,
  segmentsWithMarkers,
  transactionsOf,
} from './reading/aborted-transactions.ts';
import { DiskFailure } from './damage/disk-failure.ts';
import { EpochCheckpoint } from './recovery/epoch-checkpoint.ts';
import { LogCompaction } from './compaction/log-compaction.ts';
import type { LeaderEpochs } from './leader-epochs.ts';
import { LogFlusher } from './writing/log-flusher.ts';
import { LogReader } from './reading/log-reader.ts';
import { LogSegments } from './log-segments.ts';
import { LogWriter } from './writing/log-writer.ts';
import type { ProducerSnapshots } from './producers/producer-snapshots.ts';
import type { ProducerStates } from './producers/producer-state.ts';
import { floorSegment, type ReadView } from './reading/read-plan.ts';
import { loadLog, type LoadedLog } from './recovery/loading.ts';
import { rebuildingTransactions } from './recovery/replay.ts';
import { FolderEntries } from './segments/folder-entries.ts';
import type { LogConfig } from './segments/log-config.ts';
import type { PartitionLogOptions } from './segments/log-types.ts';
import { OpenSegments } from './segments/open-segments.ts';
import { PageCache } from './segments/page-cache.ts';
import type { SegmentContext } from './segments/segment-context.ts';
import type { Segment } from './segments/segment.ts';
import type { AbortedEntry } from './segments/transaction-index.ts';
import { WriteScheduler } from './segments/write-scheduler.ts';

/**
 * The state of an open log, shared by the functions for appending, reading and deleting. Only `PartitionLog` gives access to it.
 */
export class LogState {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: string;
  readonly directory: string;
  readonly producerIdExpirationMs: () => number;
  readonly context: SegmentContext;
  readonly segments: LogSegments;
  /** Undefined for the metadata log, whose snapshots show where it must start. */
  readonly segmentList: SegmentList | undefined;
  readonly epochs: LeaderEpochs;
  readonly snapshots: ProducerSnapshots;
  readonly disk: DiskFailure;
  readonly reader: LogReader;
  readonly writer: LogWriter;
  readonly flusher: LogFlusher;
  readonly epochCheckpoint: EpochCheckpoint;
  readonly cleanClose: CleanClose;
  readonly compaction: LogCompaction;
  readableListeners: readonly ((writtenEndOffset: number) => void)[] = [];
  config: LogConfig;
  producers: ProducerStates;
  logStartOffset: number;
  logEndOffset: number;
  /** See `GapBounds`. It does not apply to segments that this process has compacted. */
  gaplessOffset: number;
  highWatermark = 0;
  /** The high watermark before a truncation, until the removed records are kept. After a crash, it shows that they were committed. */
  formerHighWatermark: number | undefined;
  /** See `LogTiers.copiedEndOffset`. */
  copiedEndOffset = 0;
  /** See `LogTiers.checkCopiesWith`. */
  storedEnd: ((end: number) => Promise<number>) | undefined;
  isClosed = false;
  /** True from a recovery until the first append. A power failure would undo such a truncation, and leave old batches behind new ones. */
  mayHaveUnsyncedTruncation: boolean;
  /** Undefined in nearly all logs. */
  formerSegments: FormerSegments | undefined;
  /** The producer state that `truncationPreparation` has replayed, at its `endOffset`. A truncation removes it. */
  producersAtTruncation: ProducerStates | undefined;
  #failedRebuild: { readonly segment: Segment; readonly error: Error } | undefined;

  /** @throws FileError, TopicIdMismatchError, CorruptSegmentError */
  constructor(options: PartitionLogOptions) {
    const { fs, clock, random, logger, directory } = options;
    this.topic = options.topic;
    this.partition = options.partition;
    this.directory = directory;
    this.config = options.config;
    this.producerIdExpirationMs = options.producerIdExpirationMs;
    const onFailed = (error: unknown): void => this.disk.report(error);
    const steps = new OrderedSteps(onFailed);
    const isUnavailable = (): boolean => this.isUnavailable;
    const truncations = (): number => this.compaction.truncations;
    const pageCache = options.pageCache ?? new PageCache(clock, fs);
    this.context = {
      fs,
      clock,
      logger,
      directory,
      openSegments: options.openSegments ?? new OpenSegments(),
      entries: new FolderEntries(options),
      steps,
      trials: new Trials(clock, pageCache, { fs, isUnavailable, truncations, logger, onFailed }),
      pageCache,
      indexIntervalBytes: () => this.config.indexIntervalBytes,
    };
    this.mayHaveUnsyncedTruncation =
      options.isReplicated === true && !options.cleanShutdown && this.context.entries.folderExists;
    const loaded: LoadedLog = loadLog(options, this.context);
    this.topicId = loaded.topicId;
    this.segmentList = this.topic === CLUSTER_METADATA_TOPIC ? undefined : new SegmentList(this, loaded.listed);
    const updateList = (): void => this.segmentList?.update();
    const onKept = (name: string, highWatermark = this.formerHighWatermark ?? this.highWatermark): void =>
      (this.formerSegments ??= new FormerSegments(this)).add(name, highWatermark);
    for (const name of loaded.formerNames) onKept(name, loaded.formerHighWatermark);
    this.segments = new LogSegments(loaded.segments, {
      context: this.context,
      random,
      config: () => this.config,
      unlisting: (segments) => this.segmentList?.updating(segments) ?? [],
      onKept,
      onFailed,
    });
    this.epochs = loaded.epochs;
    this.producers = loaded.producers;
    this.snapshots = loaded.snapshots;
    this.logStartOffset = loaded.logStartOffset;
    this.logEndOffset = loaded.logEndOffset;
    const gaplessOffset = this.config.cleanupPolicy.compact ? undefined : options.gaplessOffset;
    this.gaplessOffset = Math.min(gaplessOffset ?? Infinity, this.segments.active.baseOffset);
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
      onWritten: (end) => {
        this.#prepareFirstRoll();
        this.readableListeners.forEach((listener) => listener(end));
      },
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
      onSegmentSynced: updateList,
    });
    this.reader = new LogReader({ isUnavailable, onFailed, view: () => this.view(), truncations, clock, logger });
    this.cleanClose = new CleanClose({
      logEndOffset,
      isUnavailable,
      disk: this.disk,
      steps,
      segments: this.segments,
      writer: this.writer,
      flusher: this.flusher,
      snapshots: this.snapshots,
      producers: () => this.producers,
    });
    this.compaction = new LogCompaction(this, {
      isUnavailable,
      segments: this.segments.all,
      context: this.context,
      snapshots: this.snapshots,
      // Records that replace a lost end are not compacted yet.
      firstDirtyOffset: options.firstDirtyOffset && Math.min(options.firstDirtyOffset, loaded.logEndOffset),
      producer: (producerId) => this.producers.entry(producerId),
      aborted: (from, to) => this.aborted(from, to),
      endOfListable: (from, to) => this.endOfListable(from, to),
      indexPreparation: (segment) => this.indexPreparation(segment),
      discard: (segments) => this.deleteSegments(segments),
      onReplaced: updateList,
    });
    this.disk.attempt(() => this.segmentList?.updateNow());
  }

  /** Syncs the folder when the first segment is half full. The roll would wait for that, perhaps behind the sync of a large file. */
  #prepareFirstRoll(): void {
    const { entries, steps } = this.context;
    const isDue = !entries.wasSynced && this.segments.active.end > this.config.segmentBytes / 2;
    if (isDue && this.segments.all.length === 1 && steps.settled === undefined) void steps.add(entries.syncing());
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

  /** See `GapBounds`. */
  get gapsEndOffset(): number {
    const compactedEnd = this.config.cleanupPolicy.compact ? this.gaplessOffset : 0;
    return Math.max(compactedEnd, this.logStartOffset, this.compaction.firstDirtyOffset ?? 0);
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
      gapsEndOffset: this.gapsEndOffset,
      gaplessOffset: this.gaplessOffset,
      truncations: this.compaction.truncations,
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
    const { all } = this.segments;
    const needed = segmentsWithMarkers(all, this.snapshots, this, from, to);
    const rebuild = (index: number): void => this.#rebuildTransactions(index);
    try {
      if (this.#failedRebuild === undefined) return findAborted(all, from, to, rebuild);
    } catch (error) {
      if (!isError(error, 'CorruptSegmentError')) throw error;
    }
    // Skips damaged segments that the read does not need. An intact log searches all segments, because `needed` comes from
    // producer snapshots, and Kafka replaces deleted snapshots by empty ones.
    return findAborted(all.slice(0, needed), from, to, rebuild);
  }

  /** Lowers `to` so that `aborted` does not block the event loop. @throws FileError, CorruptSegmentError */
  endOfListable(from: number, to: number, mayEndAt?: (entry: AbortedEntry) => boolean): number {
    if (this.isClosed) throw new FileError('EBADF', 'read', this.directory);
    return endOfListable(this.segments.all, from, to, (index) => this.#rebuildTransactions(index), mayEndAt);
  }

  /** Makes sure that the index of aborted transactions of segment number `index` is valid. @throws FileError */
  checkTransactions(index: number): void {
    transactionsOf(this.segments.all[index] as Segment, () => this.#rebuildTransactions(index));
  }

  /** @throws FileError if the log was closed, or truncated since it had this number of truncations */
  assertUnchanged(truncations: number): void {
    if (this.isUnavailable || this.compaction.truncations !== truncations)
      throw new FileError('EBADF', 'read', this.directory);
  }

  /** The preparation of a trial whose positions are invalid after a further truncation. */
  preparationSince(truncations: number, trial: Trial): Promise<void> | undefined {
    return this.context.trials.preparation(() => this.compaction.truncations === truncations && trial());
  }

  /** A promise to await so that the indexes of a closed segment, and the check of its end, do not block. */
  indexPreparation(segment: Segment): Promise<void> | undefined {
    return this.context.trials.preparation(() => {
      if (segment.isMarkedDeleted) return;
      segment.indexes.offsets();
      segment.indexes.times();
      const index = floorSegment(this.segments.all, segment.baseOffset);
      this.checkTransactions(index);
      if (!segment.isEndKnown && segment !== this.segments.active)
        firstOpenAfter(this.segments.all, index, this.snapshots, this);
    });
  }

  /** Looks up the sizes of the segments from an earlier process, with a step for each. */
  *loadingSizes(): Work {
    for (const segment of this.segments.all.filter(({ isSizeKnown }) => !isSizeKnown)) {
      if (this.isUnavailable) return;
      this.disk.attempt(() => segment.size);
      yield;
    }
  }

  #rebuildTransactions(index: number): void {
    const segment = this.segments.all[index] as Segment;
    // Each fetch would read the segment again.
    if (this.#failedRebuild?.segment === segment) throw this.#failedRebuild.error;
    if (segment === this.segments.active) this.writer.writeAll();
    this.context.trials.runScan(segment, this.#rebuildingTransactions(segment, index));
  }

  *#rebuildingTransactions(segment: Segment, index: number): Scan {
    const { context, segments, snapshots } = this;
    try {
      void context.steps.add(yield* rebuildingTransactions(context, [...segments.all], index, snapshots));
    } catch (error) {
      if (isError(error, 'CorruptSegmentError')) this.#failedRebuild = { segment, error };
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
