import { join } from 'node:path';
import {
  FileError,
  isFileError,
  runSteps,
  runStepsLater,
  syncingFile,
  type Clock,
  type DiskSteps,
  type FileSystem,
  type Random,
  type WaitingWork,
} from '../../base/index.ts';
import { SavedRecords } from '../damage/saved-records.ts';
import { StrayFolders } from '../damage/stray-folders.ts';
import { readCleanShutdown, removeCleanShutdown, writeCleanShutdown, type SegmentSizes } from './clean-shutdown.ts';
import { DeletedFolders } from './deleted-folders.ts';
import { asLogDirectoryError, claimDirectory, type DirectoryClaim } from './directory-claim.ts';
import { CHECKPOINT, DirectoryCheckpoints, type CheckpointName } from './directory-checkpoints.ts';
import { DirectoryRetention } from './directory-retention.ts';
import { FolderNames } from './folder-names.ts';
import { IncompleteLogs } from './incomplete-logs.ts';
import { LogOpener, type OpenLogOptions } from './log-opener.ts';
import { inventoryOf, listSegments, lostSegments } from './segment-inventory.ts';
import { UnopenedPartitions, type FoundPartition } from './unopened-partitions.ts';
import { futureDirectoryName, partitionDirectoryName, type PartitionName } from '../segments/file-names.ts';
import type { LogConfig } from '../segments/log-config.ts';
import type { PartitionLogOptions } from '../segments/log-types.ts';
import { ParentFolder } from '../segments/parent-folder.ts';
import { topicIdPath } from '../segments/partition-metadata.ts';
import type { PartitionLog } from '../partition-log.ts';

export interface LogDirectoryOptions extends Pick<
  PartitionLogOptions,
  'fs' | 'clock' | 'random' | 'logger' | 'producerIdExpirationMs'
> {
  readonly path: string;
  readonly nodeId: number;
  /** Must match the directory's meta.properties; a new directory without a given id gets a random one. */
  readonly clusterId?: string | undefined;
}

/** The content of the clean shutdown marker. */
export interface CloseOptions {
  readonly brokerEpoch?: number | undefined;
  /** The ids of all log directories of the broker. */
  readonly directoryIds?: readonly string[];
  /** See `listSegments`. That is of use only if other brokers have copies. */
  readonly listsAllLogs?: boolean;
}

/**
 * One of a broker's `log.dirs`: its lock, meta.properties, checkpoints and logs. A disk failure takes all its logs offline. It
 * has no timers: the broker calls `checkpoint` and `enforceRetention` periodically.
 */
export class LogDirectory {
  readonly path: string;
  /** Whether the previous shutdown was clean; true for a new directory. */
  readonly wasCleanShutdown: boolean;
  /** The broker epoch recorded at that clean shutdown. */
  readonly previousBrokerEpoch: number | undefined;
  /** The ids of the broker's log directories at that shutdown, if they were recorded. */
  readonly previousDirectoryIds: readonly string[] | undefined;
  /** The logs that have lost records. `checkpoint` stores changes. */
  readonly incomplete: IncompleteLogs;
  readonly strays: StrayFolders;
  /** The partition folders found at startup. */
  readonly found: readonly FoundPartition[];
  /** The partition folders of `found` whose logs are not open yet. */
  readonly unopened: UnopenedPartitions;
  /** Whether the directory had no partition at startup. */
  readonly isEmpty: boolean;
  /** Whether the directory had checkpoints of an earlier run at startup. */
  readonly wasUsed: boolean;

  readonly #fs: FileSystem;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #claim: DirectoryClaim;
  readonly #names: FolderNames;
  readonly #opener: LogOpener;
  readonly #parent: ParentFolder;
  readonly #logs = new Map<string, PartitionLog>();
  readonly #futures = new Map<string, PartitionLog>();
  /** Moved logs whose folders are not deleted yet. They stay in the checkpoints, because a start after a crash may open them. */
  readonly #replaced = new Map<string, PartitionLog>();
  readonly #checkpoints: DirectoryCheckpoints;
  /** The segments at the last clean shutdown, for logs that are not open yet. */
  readonly #listedSegments: Map<string, SegmentSizes>;
  readonly #deleted: DeletedFolders;
  readonly #failedListeners: ((error: Error) => void)[] = [];
  readonly #retention: DirectoryRetention;
  #isOffline = false;
  #isClosed = false;

  /**
   * Locks the directory, and creates it if it is missing.
   * @throws LogDirectoryError if it belongs to another broker, is in use or cannot be read
   */
  static open(options: LogDirectoryOptions): LogDirectory {
    const { path, nodeId, clusterId } = options;
    const claim = claimDirectory(options, path, { nodeId, clusterId });
    try {
      return new LogDirectory(options, claim);
    } catch (error) {
      claim.release();
      throw asLogDirectoryError(path, error);
    }
  }

  private constructor(options: LogDirectoryOptions, claim: DirectoryClaim) {
    const { fs, path } = options;
    this.path = path;
    this.#parent = new ParentFolder(fs, path);
    this.#fs = fs;
    this.#clock = options.clock;
    this.#random = options.random;
    this.#claim = claim;
    const shutdown = readCleanShutdown(fs, path, options.logger);
    this.incomplete = new IncompleteLogs(options, path);
    this.strays = new StrayFolders(fs, path);
    this.#listedSegments = new Map(Object.entries(shutdown?.segments ?? {}));
    this.#deleted = new DeletedFolders({
      ...options,
      parent: this.#parent,
      strays: this.strays,
      attempt: (work) => {
        if (!this.#isOffline) this.#attempt(work);
      },
      onFailed: (error) => this.fail(error),
    });
    const folders = this.#deleted.removeLeftovers(fs.list(path));
    this.wasUsed = folders.some((name) => name.endsWith('-checkpoint'));
    this.unopened = new UnopenedPartitions(
      {
        ...options,
        verb: shutdown === undefined ? 'recovered' : 'opened',
        deleted: this.#deleted,
        onDeleted: (partitions) => {
          // A new directory has no offsets to remove, and writing four empty files would delay its start by eight syncs.
          if (partitions.length === 0 && this.isEmpty && !this.wasUsed) return;
          for (const each of partitions) this.#checkpoints.forget(each);
          this.#finishDeletion();
        },
      },
      folders,
    );
    this.found = this.unopened.all();
    this.#names = new FolderNames(fs, path, this.found);
    this.isEmpty = this.found.length === 0;
    this.wasCleanShutdown = shutdown !== undefined || this.isEmpty;
    this.previousBrokerEpoch = shutdown?.brokerEpoch;
    this.previousDirectoryIds = shutdown?.directoryIds;
    this.#checkpoints = new DirectoryCheckpoints({
      ...options,
      incomplete: this.incomplete,
      isFound: (partition) => this.unopened.has(partition),
      isEmpty: this.isEmpty,
      onMissing: (partition, checkpoint, offset) => {
        // A deletion or a move renames the folder before it writes the checkpoints.
        const mayBeDeleted = shutdown === undefined && this.#deleted.leftovers.has(partition);
        const wasCommitted = checkpoint === CHECKPOINT.highWatermark && !mayBeDeleted;
        const wasSynced = checkpoint === CHECKPOINT.recoveryPoint && !mayBeDeleted;
        this.incomplete.addMissingFolder(partition, wasSynced || wasCommitted);
        if (wasCommitted) this.incomplete.noteCommittedEnd(partition, offset);
      },
      logs: () => [...this.#logs.values(), ...this.#replaced.values()],
      futureLogs: () => [...this.#futures].flatMap(([name, log]) => (this.#replaced.has(name) ? [] : [log])),
      isUnavailable: () => this.#isOffline || this.#isClosed,
    });
    this.#opener = new LogOpener({
      ...options,
      parent: this.#parent,
      strays: this.strays,
      checkpoints: this.#checkpoints,
      incomplete: this.incomplete,
      onFailed: (error) => this.fail(error),
    });
    this.#retention = new DirectoryRetention({
      clock: options.clock,
      logs: () => this.#logs.values(),
      plannedStarts: this.#checkpoints.plannedStarts,
      checkpointLogStarts: () => this.checkpointLogStartsLater(),
    });
    for (const { partition, offset } of lostSegments(fs, path, shutdown))
      this.incomplete.addDestroyed(partition, offset, 'a segment is missing, or shorter than before');
    runSteps(this.incomplete.writing());
    removeCleanShutdown(fs, path);
    // A killed process may have removed the marker without a sync.
    if (!this.wasCleanShutdown) fs.syncDirectory(path);
    this.#checkpoints.removeStaleOffsets();
  }

  get clusterId(): string {
    return this.#claim.meta.clusterId;
  }

  /** 22 characters of base64, for AssignReplicasToDirs and broker registration. */
  get directoryId(): string {
    return this.#claim.meta.directoryId;
  }

  get isOffline(): boolean {
    return this.#isOffline;
  }

  /** Number of logs in this directory, including future replicas and logs not opened yet. */
  get logCount(): number {
    return this.#logs.size + this.#futures.size + this.unopened.size;
  }

  logs(): Iterable<PartitionLog> {
    return this.#logs.values();
  }

  /** The logs of future replicas in this directory. */
  futureLogs(): Iterable<PartitionLog> {
    return this.#futures.values();
  }

  #allLogs(): PartitionLog[] {
    return [...this.#logs.values(), ...this.#futures.values()];
  }

  log(topic: string, partition: number): PartitionLog | undefined {
    return this.#logs.get(partitionDirectoryName(topic, partition));
  }

  /** Whether a future replica of the partition is in this directory. */
  hasFuture(topic: string, partition: number): boolean {
    return (
      this.#futures.has(partitionDirectoryName(topic, partition)) ||
      this.unopened.getFuture(topic, partition) !== undefined
    );
  }

  /** Calls `listener` once when the disk fails, after all logs of this directory went offline. */
  onFailed(listener: (error: Error) => void): void {
    this.#failedListeners.push(listener);
  }

  /** Takes the directory and all its logs offline after a disk error. */
  fail(error: Error): void {
    if (this.#isOffline) return;
    this.#isOffline = true;
    if (isFileError(error) && error.code === 'ENOENT' && !this.#isClosed)
      this.#attempt(() => this.#noteMissingSegments());
    for (const log of this.#allLogs()) log.fail(error);
    for (const listener of this.#failedListeners) listener(error);
    // Requests that wait for one of the logs get their error first.
    this.#clock.endOfTurn(() => {
      for (const log of this.#allLogs()) this.#attempt(() => log.abandon());
    });
  }

  /** A failed directory gets no clean shutdown marker, whose list of segments would show the loss to the next start. */
  #noteMissingSegments(): void {
    for (const [name, log] of this.#logs) {
      const offset = log.firstMissingSegment();
      if (offset !== undefined)
        this.incomplete.addDestroyed(name, offset, 'a segment is missing; restart the broker to go on');
    }
    runSteps(this.incomplete.writing());
  }

  /**
   * Opens the log of a partition, and creates it if there is none. Returns the same log if it is already open. A disk failure
   * takes the directory offline.
   * @throws FileError, TopicIdMismatchError, CorruptSegmentError
   */
  openLog(options: OpenLogOptions): PartitionLog {
    const name = partitionDirectoryName(options.topic, options.partition);
    const open = this.#logs.get(name);
    if (open !== undefined) return open;
    const found = this.unopened.get(options.topic, options.partition);
    const hasLog = (other: string): boolean => this.#logs.has(other) || this.unopened.has(other);
    const taken = found === undefined ? this.#trying(() => this.#names.reserve(name, hasLog)) : undefined;
    if (taken !== undefined) throw taken;
    const log = this.#trying(() => this.#opener.openChecked(options, { cleanShutdown: this.wasCleanShutdown, found }));
    this.#listedSegments.delete(name);
    this.#logs.set(name, log);
    this.unopened.opened(name);
    return log;
  }

  /** Renames the folders that were never synced, have a torn topic id, and may be of a deleted topic. @throws FileError */
  setTornAside(mayBeDeleted: (topic: string) => boolean): void {
    this.unopened.setStraysAside((found) => {
      const { topic, partition, topicId } = found;
      // The torn copy of a move is no loss, and its move is cancelled.
      if (found === this.unopened.getFuture(topic, partition)) return false;
      const name = partitionDirectoryName(topic, partition);
      if (this.wasCleanShutdown || topicId !== undefined || !mayBeDeleted(topic) || !this.#opener.isTorn(name))
        return false;
      this.incomplete.add(name, 0, 'its unsynced folder may be that of a deleted topic, and ends in -stray now');
      return true;
    });
  }

  /** Marks a partition as damaged. A disk failure takes the directory offline. */
  async markLoss(
    log: Pick<PartitionLog, 'topic' | 'topicId' | 'partition'>,
    mayBlock: boolean,
    note?: string,
  ): Promise<void> {
    const steps = this.strays.making(log, 'lost', note);
    if (mayBlock) this.#attempt(() => runSteps(steps));
    else await this.#attemptLater(runStepsLater(steps));
    this.incomplete.accept(partitionDirectoryName(log.topic, log.partition));
  }

  /** @throws FileError */
  savedRecordsIn(strayFolder: string): SavedRecords {
    return new SavedRecords(this.#fs, strayFolder);
  }

  /** Makes the folder of a log that cannot be opened a stray one, so that its replica starts again with an empty log. */
  async setDamagedAside({ topic, partition }: PartitionName): Promise<void> {
    const name = partitionDirectoryName(topic, partition);
    this.incomplete.add(name, 0, 'its damaged folder ends in -stray now, and the replica copies the log of its leader');
    // Stores the loss first, for a start after a crash.
    await this.#checkpointLater([]);
    if (this.#isClosed) return;
    this.unopened.setAside(name);
    this.#checkpoints.forget(name);
    await this.#finishDeletionLater();
  }

  /**
   * Opens the log of a future replica, which has its own folder until `promote`.
   * @throws as `openLog`
   */
  openFuture(options: OpenLogOptions & { readonly topicId: string }): PartitionLog {
    const { topic, partition } = options;
    const name = partitionDirectoryName(topic, partition);
    const open = this.#futures.get(name);
    if (open !== undefined) return open;
    const found = this.unopened.getFuture(topic, partition);
    const folder = found?.folder ?? futureDirectoryName(topic, partition, this.#random.bytes(16).toString('hex'));
    // The folder must exist, so that the move continues after a restart.
    const made = { ...options, makeFolder: true };
    const log = this.#trying(() => this.#opener.open(folder, made, { cleanShutdown: this.wasCleanShutdown }));
    // After a power loss, only the id shows that the copy belongs to the topic.
    log.holdWrites(syncingFile(this.#fs, topicIdPath(log.directory)));
    this.#futures.set(name, log);
    this.unopened.openedFuture(name);
    return log;
  }

  /**
   * Makes a synced future replica the partition's log: closes it, renames its folder, and opens it again with `config`. The returned
   * log writes no batch before the new name is durable.
   * @throws FileError
   */
  promote(future: PartitionLog, config: LogConfig): PartitionLog {
    const { topic, partition, topicId, directory } = future;
    const name = partitionDirectoryName(topic, partition);
    future.closeUnsynced();
    this.#futures.delete(name);
    this.#checkpoints.set(name, future);
    const log = this.#trying(() => {
      if (future.isOffline) throw new FileError('EIO', 'close', directory);
      this.#fs.rename(directory, join(this.path, name));
      this.#parent.changed();
      return this.#opener.open(name, { topic, partition, topicId, config }, { cleanShutdown: true });
    });
    this.#logs.set(name, log);
    log.syncReopened(this.#parent);
    return log;
  }

  /**
   * Deletes a log that `promote` of another directory has replaced. Its folder stays until the name of `successor` is durable, and
   * `successor` writes no batch until the folder is gone. After a crash, each remaining folder thus has all acknowledged records.
   */
  deleteReplaced(log: PartitionLog, successor: PartitionLog): void {
    const name = partitionDirectoryName(log.topic, log.partition);
    this.#logs.delete(name);
    this.#replaced.set(name, log);
    log.abandon();
    successor.holdWrites(this.#deletingReplaced(log));
  }

  *#deletingReplaced(log: PartitionLog): DiskSteps {
    if (this.#isClosed) return;
    this.#deleteReplacedFolder(log);
    yield this.#deleted;
    void this.checkpointLater();
  }

  #deleteReplacedFolder({ topic, partition }: PartitionLog): void {
    const name = partitionDirectoryName(topic, partition);
    const log = this.#replaced.get(name);
    this.#replaced.delete(name);
    if (log !== undefined) this.#deleteFolder(log);
  }

  /** Deletes a future replica, and makes that durable in the background. */
  deleteFuture(future: PartitionLog): void {
    if (this.#delete(future)) void this.#finishDeletionLater();
  }

  /** Deletes a log: renames its folder at once and removes it after `file.delete.delay.ms`. */
  deleteLog(log: PartitionLog): void {
    this.#delete(log);
    this.#finishDeletion();
  }

  /** Deletes the logs that are in this directory, one per step. The last step yields the syncs that make all deletions durable. */
  *deleteLogs(logs: Iterable<PartitionLog>): WaitingWork {
    for (const log of logs) {
      this.#deleteReplacedFolder(log);
      // A replica that neither leads nor follows can still have the future log of an interrupted move.
      const future = this.#futures.get(partitionDirectoryName(log.topic, log.partition));
      if (future !== undefined) this.#delete(future);
      if (this.#delete(log)) yield;
    }
    yield this.#finishDeletionLater();
  }

  /** Like `deleteLogs`, for the logs of these topics that could not be opened. */
  deleteUnopened(topicIds: ReadonlySet<string>): Promise<void> | undefined {
    const partitions = this.unopened.deleteTopics(topicIds);
    for (const each of partitions) this.#checkpoints.forget(each);
    return partitions.length > 0 ? this.#finishDeletionLater() : undefined;
  }

  #delete(log: PartitionLog): boolean {
    const name = partitionDirectoryName(log.topic, log.partition);
    const isFuture = this.#futures.get(name) === log;
    if (!isFuture && this.#logs.get(name) !== log) return false;
    (isFuture ? this.#futures : this.#logs).delete(name);
    log.abandon();
    this.#deleteFolder(log);
    return true;
  }

  #deleteFolder(log: PartitionLog): void {
    if (log.hasFolder) this.#deleted.add(log.directory, log, log.config.fileDeleteDelayMs);
  }

  /**
   * Makes deletions durable, and removes deleted logs from the checkpoints, whose offsets must not apply to new logs of the same
   * name.
   */
  #finishDeletion(): void {
    this.#deleted.sync();
    this.checkpoint();
  }

  #finishDeletionLater(): Promise<void> {
    return this.#deleted.syncLater().then(() => this.checkpointLater());
  }

  #attempt(work: () => void): void {
    try {
      this.#trying(work);
    } catch (error) {
      if (!isFileError(error)) throw error;
    }
  }

  /** Runs `work`; a FileError takes the directory offline and is rethrown. */
  #trying<T>(work: () => T): T {
    try {
      return work();
    } catch (error) {
      if (isFileError(error)) this.fail(error);
      throw error;
    }
  }

  /** Writes all checkpoint files that have changed. */
  checkpoint(): void {
    this.#attempt(() => this.#checkpoints.write());
  }

  /** Like `checkpoint`, without blocking the event loop. */
  checkpointLater(): Promise<void> {
    return this.#checkpointLater();
  }

  checkpointCompactionLater(): Promise<void> {
    return this.#checkpointLater([CHECKPOINT.cleaner]);
  }

  /** Writes the log start offsets, so that records deleted by DeleteRecords and retention stay deleted after a crash. */
  checkpointLogStartsLater(): Promise<void> {
    return this.#checkpointLater([CHECKPOINT.logStart]);
  }

  checkpointRecoveryPointsLater(): Promise<void> {
    return this.#checkpointLater([CHECKPOINT.recoveryPoint]);
  }

  checkpointHighWatermarksLater(): Promise<void> {
    return this.#checkpointLater([CHECKPOINT.highWatermark]);
  }

  #checkpointLater(names?: readonly CheckpointName[]): Promise<void> {
    return this.#attemptLater(this.#checkpoints.writeLater(names));
  }

  async #attemptLater(work: Promise<void>): Promise<void> {
    try {
      await work;
    } catch (error) {
      if (!isFileError(error)) throw error;
      if (!this.#isClosed) this.fail(error);
    }
  }

  /** Deletes expired segments and expired producer state. Segments of compacted logs are deleted by the log cleaner. */
  enforceRetention(now: number): Promise<void> {
    return this.#retention.enforce(now);
  }

  /** Deletes the segments of tiered logs that are past their local retention. */
  enforceLocalRetention(now: number): Promise<void> {
    return this.#retention.enforceLocal(now);
  }

  /** Number of segments deleted by retention. */
  get retiredSegments(): number {
    return this.#retention.retiredSegments;
  }

  /** Free and total bytes of the disk. @throws FileError */
  space(): { readonly freeBytes: number; readonly totalBytes: number } {
    return this.#fs.space(this.path);
  }

  /**
   * Closes all logs and writes the clean shutdown marker, unless a log failed or still needs recovery. If startup failed before
   * the broker had an epoch, the previous one is recorded again.
   */
  close({ brokerEpoch = this.previousBrokerEpoch ?? -1, directoryIds, listsAllLogs = false }: CloseOptions = {}): void {
    if (this.#isClosed) return;
    this.#deleted.close();
    for (const log of this.#allLogs()) log.close();
    this.checkpoint();
    this.#attempt(() => {
      const isHealthy = !this.#isOffline && this.#allLogs().every((log) => !log.isOffline);
      const isRecovered = this.wasCleanShutdown || this.unopened.size === 0;
      if (isHealthy && isRecovered && this.#replaced.size === 0) {
        const unopened = [...this.#listedSegments].filter(([name]) => this.unopened.has(name));
        const inventory = inventoryOf(this.#fs, this.path, [...unopened, ...listSegments(this.#logs, listsAllLogs)]);
        writeCleanShutdown(this.#fs, this.path, brokerEpoch, { directoryIds, ...inventory });
      }
    });
    this.#isClosed = true;
    this.#attempt(() => this.#claim.release());
  }
}
