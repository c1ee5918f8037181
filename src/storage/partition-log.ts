import { planOrRefuse, readPlan, readPlanLater } from './reading/checked-read.ts';
import { PiecewiseRead } from './reading/piecewise-read.ts';
import { prepareRead, isPlannable } from './reading/read-preparation.ts';
import { syncing, type DiskSteps, type Syncable, type Work } from '../base/index.ts';
import { ErrorCode, type StreamedBytes } from '../wire/index.ts';
import type { RecordBatch } from '../wire/records/index.ts';
import { append, roll, replicaRollPreparation, rollPreparation, rulesFor } from './writing/appending.ts';
import type { LogCompaction } from './compaction/log-compaction.ts';
import { deleteOldSegments, preparingRetention, raiseLogStart } from './writing/deleting.ts';
import { finishClose, prepareClose, writeClosingFiles } from './recovery/clean-close.ts';
import { LogState } from './log-state.ts';
import { LogTiers } from './log-tiers.ts';
import { findOriginal, type ReadRemote } from './writing/original-batch.ts';
import type { LogConfig } from './segments/log-config.ts';
import type {
  AbortedTransaction,
  Appended,
  AppendOptions,
  AppendRefused,
  EpochEnd,
  PartitionLogOptions,
  ReadRefused,
  ReadRequest,
  Saving,
  TimestampOffset,
} from './segments/log-types.ts';
import type { ProducerEntry } from './producers/producer-entry.ts';
import type { ProducerStates } from './producers/producer-state.ts';
import { loadingBatches, scanningBatches } from './reading/batch-scan.ts';
import { isVerified, type ReadPlan } from './reading/read-plan.ts';
import { countExpired, logStartAfterRetention } from './writing/retention.ts';
import { maxSegmentMs } from './writing/rolling.ts';
import { findMaxTimestamp, findTimestamp } from './reading/timestamp-search.ts';
import {
  divergenceFrom,
  restartAsCopyOf,
  syncTruncation,
  truncateFullyAndStartAt,
  truncateTo,
  truncationPreparation,
} from './writing/truncating.ts';
import { preparationFor } from './validation/validate.ts';

/**
 * The log of one partition in one log directory (Kafka's UnifiedLog): segments, producer state and leader epochs.
 *
 * `append` assigns offsets synchronously; the bytes are written at the end of the turn, or soon after while the disk is slow.
 * After a failed write the log is offline: `onFailed` listeners are called, and every later call returns KAFKA_STORAGE_ERROR.
 */
export class PartitionLog {
  readonly #state: LogState;
  /** See `clearBefore`. */
  #clearedBefore = -1;

  /**
   * Opens the log in `directory` and recovers it if necessary. A new log's folder is created with its first record.
   * @throws FileError, TopicIdMismatchError, CorruptSegmentError
   */
  static open(options: PartitionLogOptions): PartitionLog {
    return new PartitionLog(new LogState(options));
  }

  private constructor(state: LogState) {
    this.#state = state;
  }

  get topic(): string {
    return this.#state.topic;
  }

  get partition(): number {
    return this.#state.partition;
  }

  /** 22 characters of base64; all zeros if unknown. */
  get topicId(): string {
    return this.#state.topicId;
  }

  get directory(): string {
    return this.#state.directory;
  }

  /** The effective topic configs; replaced when they change. */
  get config(): LogConfig {
    return this.#state.config;
  }

  set config(config: LogConfig) {
    const state = this.#state;
    const { localStartOffset } = state;
    state.config = config;
    if (config.tiering !== undefined) return;
    state.copiedEndOffset = 0;
    // Tiered storage was disabled, which deletes the remote records.
    if (state.logStartOffset < localStartOffset && !state.isUnavailable)
      state.disk.attempt(() => raiseLogStart(state, localStartOffset));
  }

  /** Used by tiered storage. */
  get tiers(): LogTiers {
    return new LogTiers(this.#state);
  }

  /** Used by the log cleaner. */
  get compaction(): LogCompaction {
    return this.#state.compaction;
  }

  // Offsets

  get logStartOffset(): number {
    return this.#state.logStartOffset;
  }

  /** The first offset on the local disk. Records from the log start offset up to it are in remote storage. */
  get localStartOffset(): number {
    return this.#state.localStartOffset;
  }

  /** When the log was last written, by the clock of its file system. */
  get modifiedMs(): number {
    return this.#state.segments.active.modifiedMs;
  }

  /** The offset that the next record will get. */
  get logEndOffset(): number {
    return this.#state.logEndOffset;
  }

  /** All records below this offset are written to the file, and synced if `flush.messages` requires it. Reads end here. */
  get writtenEndOffset(): number {
    return this.#state.writer.writtenEndOffset;
  }

  /** All records below this offset are synced to disk. */
  get recoveryPoint(): number {
    return this.#state.flusher.recoveryPoint;
  }

  /** Whether a read has found damaged or missing batches in one of the current segments. */
  get isDamaged(): boolean {
    return this.#state.segments.all.some(({ verified }) => verified.hasDamage);
  }

  get isOffline(): boolean {
    return this.#state.disk.hasFailed;
  }

  /** Whether the log's folder exists. It is created with the first record. */
  get hasFolder(): boolean {
    return this.#state.context.entries.folderExists;
  }

  /** Size of all segments in bytes. */
  get sizeInBytes(): number {
    return this.#state.segments.sizeInBytes;
  }

  /** Base offset of the first segment after a crash: the log start offset or lower, unless the log is tiered. */
  get storedBaseOffset(): number {
    return this.#state.segments.storedBaseOffset;
  }

  get segmentCount(): number {
    return this.#state.segments.all.length;
  }

  get segmentSizes(): (readonly [baseOffset: number, bytes: number])[] {
    return this.#state.segments.all.map(({ baseOffset, size }) => [baseOffset, size]);
  }

  /** The base offset of the first synced segment whose file is gone, unless its records are deleted. @throws FileError */
  firstMissingSegment(): number | undefined {
    return this.#state.firstMissingSegment();
  }

  get producers(): readonly Readonly<ProducerEntry>[] {
    return [...this.#state.producers.entries()];
  }

  /** Whether a known producer has ended a transaction in this log. */
  get hasMarkers(): boolean {
    return this.producers.some(({ coordinatorEpoch }) => coordinatorEpoch >= 0);
  }

  /** The high watermark set by replication. It limits the last stable offset and what retention may delete. */
  get highWatermark(): number {
    return this.#state.highWatermark;
  }

  /** Limits `offset` to the range from log start offset to log end offset. */
  setHighWatermark(offset: number): void {
    this.#state.setHighWatermark(offset);
  }

  /** The end for read_committed consumers: the high watermark, or the first offset of an open transaction if that is lower. */
  get lastStableOffset(): number {
    return this.#state.lastStableOffset;
  }

  // Appending

  /** A promise to await so that `append` does not block the event loop; undefined in nearly all cases. */
  preparationFor(records: Buffer): Promise<unknown> | undefined {
    const state = this.#state;
    const validating = preparationFor(records, rulesFor(state, true), state.context.clock);
    return validating?.then(() => rollPreparation(state, records)) ?? rollPreparation(state, records);
  }

  /** A promise to await so that an `append` with `mayStop` does not stop before the first batch; undefined in nearly all cases. */
  replicaPreparationFor(records: Buffer): Promise<void> | undefined {
    return replicaRollPreparation(this.#state, records);
  }

  /** Resolves when all appended batches are in the file, even if they still wait for a sync; undefined if they are. */
  untilInFile(): Promise<void> | undefined {
    return this.#state.writer.untilInFile();
  }

  /**
   * Appends one batch of a client or coordinator, which gets the next offset and `leaderEpoch`, or batches fetched from a leader,
   * which keep theirs. Writes offsets into `records`, which must not change until it is written to the file.
   */
  append(records: Buffer, options: AppendOptions): Appended | AppendRefused {
    return append(this.#state, records, options);
  }

  /**
   * Searches the stored batch that `retry` repeats, after `append` has refused it as out of order. Resolves to undefined if
   * neither the log nor the producer's state has it, and to `unknown` if the search could not finish. The bytes of `retry` must not
   * change meanwhile.
   */
  findOriginal(retry: RecordBatch, readRemote?: ReadRemote): Promise<Appended | 'unknown' | undefined> {
    return findOriginal(this.#state, retry, readRemote);
  }

  /**
   * Calls `listener` at the end of a turn in which `writtenEndOffset` or the log start offset has changed. Returns a function that
   * removes the listener.
   */
  onReadable(listener: (writtenEndOffset: number) => void): () => void {
    const state = this.#state;
    state.readableListeners = [...state.readableListeners, listener];
    return () => void (state.readableListeners = state.readableListeners.filter((each) => each !== listener));
  }

  /**
   * Calls `listener` once when the disk fails. Batches not yet reported as written will not be written. Returns a function that
   * removes the listener.
   */
  onFailed(listener: (error: Error) => void): () => void {
    return this.#state.disk.listen(listener);
  }

  /** Takes the log offline, for example because another log on the same disk failed. */
  fail(error: Error): void {
    this.#state.disk.fail(error);
  }

  /** Like `fail`, without notifying the listeners, so that the log directory stays online. The next start recovers the log. */
  failAlone(): void {
    this.#state.disk.failSilently();
  }

  /** Writes queued batches synchronously, without waiting for the end of the turn or the thread pool. */
  writeQueued(): void {
    this.#state.writer.writeNow();
  }

  /** Resolves when a truncation or a deletion of segments is durable, or the log has failed; undefined if none is in progress. */
  get settled(): Promise<void> | undefined {
    return this.#state.context.steps.settled;
  }

  /** Keeps new batches in memory until the steps have ended. */
  holdWrites(steps: DiskSteps): void {
    this.#state.writer.hold(steps);
  }

  /** Resolves when the steps that now delay writes have ended; undefined if there are none. */
  get released(): Promise<void> | undefined {
    return this.#state.context.steps.released;
  }

  // Flushing

  /** Writes and syncs all batches. */
  flush(): void {
    if (!this.#state.isUnavailable) this.#state.disk.attempt(() => this.#state.flusher.flush());
  }

  /** Like `flush`, without blocking the event loop. Batches appended in the meantime are not included. */
  async flushLater(): Promise<void> {
    if (!this.#state.isUnavailable) await this.#state.flusher.flushLater();
  }

  /** Resolves when the folder and its topic id are durable, or the log has failed. */
  async syncFolderLater(): Promise<void> {
    const { entries, steps } = this.#state.context;
    if (!entries.wasSynced && !this.#state.isUnavailable) await steps.add(syncing(entries));
  }

  /** Flushes if `flush.ms` have passed since the last flush and there are unsynced batches. Returns whether it does. */
  flushIfDue(): boolean {
    return !this.#state.isUnavailable && this.#state.flusher.flushIfDue(this.config.flushMs);
  }

  // Reading

  /** Whether `plan` would not wait for the disk, because the needed parts were recently read or written. */
  isPlannable(from: number, maxBytes: number): boolean {
    return isPlannable(this.#state, from, maxBytes);
  }

  /**
   * Await this before a `plan` that is not `isPlannable`. Resolves to the approximate size of that plan. Never rejects.
   * @param untilMs from this time of the monotonic clock on, it prepares no further segment
   */
  prepareRead(from: number, maxBytes: number, upTo = Infinity, untilMs = Infinity): Promise<number> {
    return prepareRead(this.#state, { from, maxBytes, upTo }, untilMs);
  }

  /** Determines which bytes a read returns, without reading the records. At the end of the log this needs no disk access. */
  plan(request: ReadRequest): ReadPlan | ReadRefused {
    return planOrRefuse(this.#state, request);
  }

  /** Reads the planned bytes into `target`; fewer if the log was truncated since, or is corrupt there. @throws FileError */
  read(plan: ReadPlan, target: Buffer = Buffer.allocUnsafe(plan.sizeInBytes)): Buffer {
    return readPlan(this.#state, plan, target);
  }

  /** The planned bytes, to be read in pieces while they are sent; undefined if they must be verified as a whole first. */
  readPiecewise(plan: ReadPlan): StreamedBytes | undefined {
    const holds = (): boolean => this.#state.isUnchangedSince(plan.truncations);
    return isVerified(plan) ? new PiecewiseRead(plan, this.#state.epochs, holds) : undefined;
  }

  /** Like `read`, without blocking the event loop, for data that may not be in the page cache. @throws FileError */
  readLater(plan: ReadPlan, target: Buffer = Buffer.allocUnsafe(plan.sizeInBytes)): Promise<Buffer> {
    return readPlanLater(this.#state, plan, target);
  }

  /**
   * The batches from the one that contains `from` up to `upTo` (default: log end offset).
   * @throws FileError, CorruptSegmentError
   */
  *batches(from: number, upTo: number = this.#state.logEndOffset): Generator<RecordBatch, void, undefined> {
    for (const step of scanningBatches(() => this.#state.viewOfAll(), from, upTo))
      if (typeof step !== 'function') yield step;
  }

  /** Like `batches`. Instead of waiting for the disk, it yields a promise to await. A truncation ends it with FileError. */
  loadingBatches(from: number): Generator<RecordBatch | Promise<void>, void, undefined> {
    return loadingBatches(this.#state, from, this.logEndOffset);
  }

  /** The first record with a timestamp of at least `timestampMs`. */
  offsetForTimestamp(timestampMs: number): Promise<TimestampOffset | undefined> {
    return findTimestamp(this.#state, timestampMs);
  }

  /** The first record with the maximum timestamp of the log. */
  maxTimestampOffset(): Promise<TimestampOffset | undefined> {
    return findMaxTimestamp(this.#state);
  }

  // Leader epochs, transactions and producers

  /** The latest leader epoch in the log, or -1. */
  get latestEpoch(): number {
    return this.#state.epochs.latest;
  }

  /** Records that a new leader epoch starts at the log end offset. */
  assignEpoch(leaderEpoch: number): void {
    if (leaderEpoch > this.#state.epochs.latest) this.#state.epochs.assign(leaderEpoch, this.#state.logEndOffset);
  }

  /** The leader epoch of the record at `offset`, or -1 if unknown. */
  epochOf(offset: number): number {
    return this.#state.epochs.epochOf(offset);
  }

  endOffsetForEpoch(leaderEpoch: number): EpochEnd {
    return this.#state.epochs.endOf(leaderEpoch, this.#state.logEndOffset);
  }

  /**
   * Aborted transactions with records between the two offsets, ordered by first offset. `lastOffset` is the offset of the marker.
   */
  abortedTransactions(from: number, to: number): (AbortedTransaction & { readonly lastOffset: number })[] {
    return this.#state
      .aborted(from, to)
      .map(({ producerId, firstOffset, lastOffset }) => ({ producerId, firstOffset, lastOffset }));
  }

  /** Checks of a producer's state before its batches are appended. */
  get producerChecks(): Pick<ProducerStates, 'checkProducer' | 'entry' | 'isVerifying' | 'startVerification'> {
    return this.#state.producers;
  }

  /**
   * Takes over the producer state of the log that this copy replaces. Snapshots lack verification guards, and the completed
   * transactions whose markers are above the high watermark.
   */
  takeProducersOf(former: PartitionLog): void {
    this.#state.producers = former.#state.producers;
  }

  /** Removes the state of producers that have been inactive for longer than this, by default `producer.id.expiration.ms`. */
  expiringProducers(now: number, expirationMs = this.#state.producerIdExpirationMs()): Work {
    return this.#state.producers.expiring(now, expirationMs);
  }

  // Deleting and truncating

  /** Loads the sizes of the segments, and the time indexes that a check of the retention needs. */
  preparingRetention(now: number): Work {
    return preparingRetention(this.#state, now);
  }

  /** Whether the first segment is closed and beyond the retention limits, whatever the log start offset is. */
  isFirstSegmentExpired(now: number): boolean {
    const { isUnavailable, disk, segments } = this.#state;
    return (
      !isUnavailable && this.segmentCount > 1 && disk.attempt(() => countExpired(this, segments.all, now) > 0) === true
    );
  }

  /** The offset after the expired segments if there are several of them. */
  startAfterRetention(now: number): number | undefined {
    if (this.#state.isUnavailable) return undefined;
    return this.#state.disk.attempt(() => logStartAfterRetention(this, this.#state.segments.all, now));
  }

  /** Deletes segments beyond the retention limits or below the log start offset, at most up to `upTo`. Returns their number. */
  deleteOldSegments(now: number, upTo = Infinity, maxCount = Infinity): number {
    if (this.#state.isUnavailable) return 0;
    return this.#state.disk.attempt(() => deleteOldSegments(this.#state, now, upTo, maxCount)) ?? 0;
  }

  /** Moves the log start offset up to a committed offset (DeleteRecords). `deleteOldSegments` removes the segments below it. */
  deleteRecordsBefore(offset: number): number {
    if (this.#state.isUnavailable) return ErrorCode.KAFKA_STORAGE_ERROR;
    if (offset > this.#state.highWatermark) return ErrorCode.OFFSET_OUT_OF_RANGE;
    if (offset > this.#state.logStartOffset) this.#state.disk.attempt(() => raiseLogStart(this.#state, offset));
    return this.isOffline ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NONE;
  }

  /**
   * Deletes the committed records before `offset` for a test. Unlike after `deleteRecordsBefore`, consumers at a lower offset
   * continue at `offset`. After OFFSET_OUT_OF_RANGE, `auto.offset.reset=latest` would skip the records of the next test.
   */
  clearBefore(offset: number): void {
    this.#clearedBefore = offset;
    const start = Math.min(offset, this.writtenEndOffset);
    if (!this.#state.isUnavailable && start > this.logStartOffset) raiseLogStart(this.#state, start);
  }

  /** The offset from which a consumer reads if it fetches `offset`. */
  skipCleared(offset: number): number {
    return offset >= 0 && offset < this.#clearedBefore ? this.#clearedBefore : offset;
  }

  /** Whether the active segment was opened more than `segment.ms` ago. */
  hasOldActiveSegment(now: number): boolean {
    return now - this.#state.segments.active.createdMs > maxSegmentMs(this.config);
  }

  /** Starts a new segment unless the active one is empty. */
  roll(): void {
    if (!this.#state.isUnavailable) this.#state.disk.attempt(() => roll(this.#state));
  }

  /**
   * A promise to await so that a truncation at this offset or epoch end does not block the event loop; undefined if it would not. A
   * truncation completes pending syncs, and replays the batches since the last producer snapshot. Nothing may be appended meanwhile.
   */
  truncationPreparation(at: number | EpochEnd): Promise<void> | undefined {
    return truncationPreparation(this.#state, typeof at === 'number' ? at : divergenceFrom(this.#state, at));
  }

  /** Removes all records from `offset` on. */
  truncateTo(offset: number, saving?: Saving): void {
    if (!this.#state.isUnavailable) this.#state.disk.attempt(() => truncateTo(this.#state, offset, saving));
  }

  /** The end of the records that this log and its leader have in common, if `end` is that of a leader epoch at the leader. */
  divergenceFrom(end: EpochEnd): number {
    return divergenceFrom(this.#state, end);
  }

  /** Makes a truncation durable, also one by recovery, so that the deleted records do not return after a power loss. */
  syncTruncation(): Promise<void> {
    return syncTruncation(this.#state);
  }

  /** Deletes all records and continues at `offset`, for a follower whose log end is below its leader's log start. */
  truncateFullyAndStartAt(offset: number, saving?: Saving): void {
    if (!this.#state.isUnavailable)
      this.#state.disk.attempt(() => truncateFullyAndStartAt(this.#state, offset, saving));
  }

  /** Like `truncateFullyAndStartAt`, and stores the producer state of `source` that its batches from `offset` on cannot rebuild. */
  restartAsCopyOf(source: PartitionLog, offset: number): void {
    if (!this.#state.isUnavailable) this.#state.disk.attempt(() => restartAsCopyOf(this.#state, source.#state, offset));
  }

  /** Does most of the writing and syncing of `close` without blocking the event loop. Nothing may be appended afterwards. */
  prepareClose(): Promise<void> {
    return prepareClose(this.#state);
  }

  /** Writes and syncs everything needed to open the log without recovery, and closes all files. */
  close(): void {
    if (this.#state.isClosed) return;
    finishClose(this.#state);
    this.#state.writer.close();
    this.#state.closeFiles();
  }

  /** Like `close`, for a flushed log that is opened again at once. Leaves the remaining syncs to `syncReopened`. */
  closeUnsynced(): void {
    writeClosingFiles(this.#state);
    this.#state.closeFiles();
  }

  /** Syncs what `closeUnsynced` has written, and then `parent`. New batches wait for that. */
  syncReopened(parent: Syncable): void {
    const { segments, context } = this.#state;
    context.entries.changed();
    this.holdWrites(syncing(segments.active.indexes, context.entries, parent));
  }

  /** Closes all files without writing, because the log is about to be deleted. */
  abandon(): void {
    this.#state.closeFiles();
  }
}
