import { resolve } from 'node:path';
import { FileError, isFileError, ZERO_UUID, type Logger, type WaitingWork } from '../../base/index.ts';
import { claimDirectory, type DirectoryClaim } from './directory-claim.ts';
import { LogDirectoryError } from './log-directory-error.ts';
import { LogDirectory, type CloseOptions, type LogDirectoryOptions } from './log-directory.ts';
import type { OpenLogOptions } from './log-opener.ts';
import { identityOf } from './meta-properties.ts';
import { refuseUnfinished } from './unfinished-commands.ts';
import type { FoundPartition } from './unopened-partitions.ts';
import type { PartitionLog } from '../partition-log.ts';
import { partitionDirectoryName } from '../segments/file-names.ts';
import { isSameTopicId } from '../segments/partition-metadata.ts';

/** Number of logs synced concurrently: a journaling file system combines concurrent syncs into one commit. */
const SYNCED_AT_ONCE = 64;

export interface LogDirectoriesOptions extends Omit<LogDirectoryOptions, 'path' | 'clusterId'> {
  /** `log.dirs` */
  readonly paths: readonly string[];
  /** `metadata.log.dir`, which may be one of `paths`. */
  readonly metadataPath: string;
  /** Cluster id for new directories; a random one if undefined. */
  readonly newClusterId?: string | undefined;
  /** Whether the directory accepts no new replicas (`cordoned.log.dirs`); gets the path as configured. */
  readonly isCordoned?: (path: string) => boolean;
}

export interface OpenAssignedOptions extends Omit<OpenLogOptions, 'makeFolder'> {
  /** The directory assigned in the cluster metadata; undefined for a new replica, which has none yet. */
  readonly directoryId: string | undefined;
}

/** One of `log.dirs`. */
export interface DescribedDirectory {
  /** The path as clients see it. */
  readonly absolutePath: string;
  readonly isCordoned: boolean;
  /** Undefined if the directory is offline. */
  readonly directory: LogDirectory | undefined;
}

interface Place {
  readonly path: string;
  readonly absolutePath: string;
  /** Undefined if the directory could not be opened at startup. */
  readonly directory: LogDirectory | undefined;
}

/** A partition has folders in two directories, and neither is the one assigned in the metadata. */
export class DuplicateLogError extends Error {
  override name = 'DuplicateLogError';

  constructor({ topic, partition }: FoundPartition, paths: readonly string[]) {
    super(
      `${topic}-${partition} exists in ${paths.join(' and in ')}: ` +
        'stop the broker and remove the outdated folder, which is on the disk that failed',
    );
  }
}

/**
 * All `log.dirs` of a broker (Kafka's LogManager): finds and creates logs, and continues with the remaining directories when a
 * disk fails. The broker must stop when the last directory or the one with the metadata log fails.
 */
export class LogDirectories {
  readonly clusterId: string;
  /** The directory that contains `__cluster_metadata-0`. */
  readonly metadataPath: string;
  readonly #places: readonly Place[];
  /** The lock of a metadata directory that is not one of `log.dirs`. */
  readonly #metadataClaim: DirectoryClaim | undefined;
  readonly #isCordoned: (path: string) => boolean;
  readonly #logger: Logger;
  readonly #offlineListeners: ((directory: LogDirectory) => void)[] = [];
  readonly #lostListeners: ((error: Error) => void)[] = [];

  /**
   * Locks and opens all directories. Those with a failed disk are skipped, and the reason is logged.
   * @throws LogDirectoryError if a directory is in use or belongs to another broker, if none can be opened, or if the metadata
   * directory cannot be opened
   */
  static open(options: LogDirectoriesOptions): LogDirectories {
    const opened: { release(): void }[] = [];
    try {
      return new LogDirectories(options, opened);
    } catch (error) {
      for (const claim of opened) claim.release();
      throw error;
    }
  }

  private constructor(options: LogDirectoriesOptions, opened: { release(): void }[]) {
    const { fs, logger, nodeId, paths, metadataPath } = options;
    this.#logger = logger;
    this.#isCordoned = options.isCordoned ?? (() => false);
    this.metadataPath = metadataPath;
    const distinct = new Map(paths.map((path) => [resolve(path), path]));
    const all = distinct.has(resolve(metadataPath)) ? [...distinct.values()] : [metadataPath, ...distinct.values()];
    for (const path of all) refuseUnfinished(fs, path);
    let clusterId =
      all.map((path) => identityOf(fs, path)?.clusterId).find((id) => id !== undefined) ?? options.newClusterId;
    if (!distinct.has(resolve(metadataPath))) {
      this.#metadataClaim = claimDirectory(options, metadataPath, { nodeId, clusterId });
      opened.push(this.#metadataClaim);
      clusterId = this.#metadataClaim.meta.clusterId;
    }
    const places: Place[] = [];
    const skipped: LogDirectoryError[] = [];
    for (const [absolutePath, path] of distinct) {
      const directory = this.#tryOpen({ ...options, path, clusterId });
      if (directory instanceof LogDirectoryError) {
        if (absolutePath === resolve(metadataPath)) throw directory;
        skipped.push(directory);
        places.push({ path, absolutePath, directory: undefined });
        continue;
      }
      opened.push({ release: () => directory.close() });
      clusterId = directory.clusterId;
      places.push({ path, absolutePath, directory });
      directory.onFailed((error) => this.#failed(directory, error));
    }
    this.#places = places;
    if (this.online.length === 0 || clusterId === undefined)
      throw skipped[0] ?? new LogDirectoryError('', 'log.dirs is empty');
    for (const error of skipped)
      this.#logger.error('skipping a log directory that cannot be opened', { path: error.path, error });
    this.clusterId = clusterId;
    this.#checkIds();
  }

  /** Returns the directory, or the error if its disk cannot be used. Throws all other errors. */
  #tryOpen(options: LogDirectoryOptions): LogDirectory | LogDirectoryError {
    try {
      return LogDirectory.open(options);
    } catch (error) {
      if (!(error instanceof LogDirectoryError) || !isFileError(error.cause)) throw error;
      if (error.cause.code === 'ELOCKED') throw error;
      return error;
    }
  }

  /** Copied directories have the same id and could not be distinguished in the cluster metadata. */
  #checkIds(): void {
    const paths = new Map<string, string>();
    for (const { directoryId, path } of this.online) {
      const other = paths.get(directoryId);
      if (other !== undefined)
        throw new LogDirectoryError(
          path,
          `${path} and ${other} have the same directory.id, ${directoryId}: one is a copy; remove it, or its meta.properties`,
        );
      paths.set(directoryId, path);
    }
  }

  /** The directories with working disks, in the order of `log.dirs`. */
  get online(): readonly LogDirectory[] {
    return this.#places
      .map(({ directory }) => directory)
      .filter((each): each is LogDirectory => each?.isOffline === false);
  }

  /** Uuid of the directory with the metadata log. */
  get metadataDirectoryId(): string {
    const place = this.#places.find(({ absolutePath }) => absolutePath === resolve(this.metadataPath));
    return place?.directory?.directoryId ?? this.#metadataClaim?.meta.directoryId ?? ZERO_UUID;
  }

  get hasOffline(): boolean {
    return this.online.length < this.#places.length;
  }

  /** Ids of the online directories, in the order of broker registration. */
  get directoryIds(): readonly string[] {
    return this.online.map(({ directoryId }) => directoryId).sort(byUuid);
  }

  /** Ids of the online directories that accept no new replicas. */
  get cordonedIds(): readonly string[] {
    const isCordoned = ({ path }: LogDirectory): boolean => this.#isCordoned(path);
    return this.online
      .filter(isCordoned)
      .map(({ directoryId }) => directoryId)
      .sort(byUuid);
  }

  /**
   * The broker epoch of the last shutdown, if it was clean in all directories. -1 if records may have been lost since, so that the
   * controller no longer counts the replicas as complete (KIP-966).
   */
  get previousBrokerEpoch(): number | undefined {
    if (this.hasOffline) return undefined;
    // New directories have no previous shutdown.
    const epochs = this.online
      .filter(({ isEmpty, previousBrokerEpoch }) => !isEmpty || previousBrokerEpoch !== undefined)
      .map(({ previousBrokerEpoch }) => previousBrokerEpoch);
    const [first] = epochs;
    if (first === undefined || epochs.some((epoch) => epoch !== first)) return undefined;
    return this.#lacksDirectory() || this.online.some(({ incomplete }) => incomplete.size > 0) ? -1 : first;
  }

  /** Whether a directory of the last shutdown is gone or was emptied. If they were not recorded, each new one may replace another. */
  #lacksDirectory(): boolean {
    const kept = this.online.filter(({ previousBrokerEpoch }) => previousBrokerEpoch !== undefined);
    const recorded = kept[0]?.previousDirectoryIds ?? this.directoryIds;
    return recorded.some((id) => !kept.some(({ directoryId }) => directoryId === id));
  }

  /** All of `log.dirs`, with paths as configured. */
  describe(): DescribedDirectory[] {
    return this.#places.map(({ absolutePath, path, directory }) => ({
      absolutePath,
      isCordoned: this.#isCordoned(path),
      directory: directory?.isOffline === true ? undefined : directory,
    }));
  }

  log(topic: string, partition: number): PartitionLog | undefined {
    for (const directory of this.online) {
      const log = directory.log(topic, partition);
      if (log !== undefined) return log;
    }
    return undefined;
  }

  /** Like `log`, or else the open copy of its move, which outlasts a failure of the log's disk. */
  logOrFuture(topic: string, partition: number): PartitionLog | undefined {
    const current = this.log(topic, partition);
    if (current !== undefined) return current;
    const futures = this.futureDirectoryOf(topic, partition)?.futureLogs() ?? [];
    return [...futures].find((log) => log.topic === topic && log.partition === partition);
  }

  *logs(): Generator<PartitionLog, void, undefined> {
    for (const directory of this.online) yield* directory.logs();
  }

  /** The directory that contains an open log. */
  directoryOf(log: PartitionLog): LogDirectory | undefined {
    return this.online.find((directory) => isIn(log, directory));
  }

  /** The directory that contains the partition's future replica, if any. */
  futureDirectoryOf(topic: string, partition: number): LogDirectory | undefined {
    return this.online.find((directory) => directory.hasFuture(topic, partition));
  }

  /**
   * Opens the log of a partition. A new log is created in the assigned directory, or else in the one with the fewest logs; a
   * directory whose disk fails to create the folder is skipped. Returns undefined if the log may be in an offline directory.
   * @throws FileError, DuplicateLogError, TopicIdMismatchError, CorruptSegmentError
   */
  openLog({ directoryId, ...given }: OpenAssignedOptions): PartitionLog | undefined {
    const options: OpenLogOptions = { ...given, makeFolder: this.#places.length > 1 };
    const open = this.log(options.topic, options.partition);
    if (open !== undefined) return open;
    const holder = this.#holder(directoryId, options);
    if (holder !== undefined) return holder.openLog(options);
    const target = this.futureDirectoryOf(options.topic, options.partition);
    const future = target?.unopened.getFuture(options.topic, options.partition);
    // A move assigns its target before the copy is complete, so the log may still be in an offline directory.
    if (target !== undefined && future !== undefined && future.topicId === options.topicId)
      return this.hasOffline ? undefined : openAfterLostSource(target, future, options);
    const assigned = this.online.find((directory) => directory.directoryId === directoryId);
    if (assigned !== undefined) return assigned.openLog(options);
    if (directoryId !== undefined && this.hasOffline) return undefined;
    return this.#make(options);
  }

  /**
   * The directory that contains the partition's log. There may be two after an interrupted move, or when a replaced disk returns.
   * The one assigned in the metadata is valid. The other is kept, because it may have the only copy of older records.
   */
  #holder(directoryId: string | undefined, options: OpenLogOptions): LogDirectory | undefined {
    const { topic, partition, topicId } = options;
    const holders = this.online.filter((directory) => {
      const found = directory.unopened.get(topic, partition);
      if (found === undefined) return false;
      if (found.topicId === undefined || topicId === undefined || isSameTopicId(found.topicId, topicId)) return true;
      this.#logger.warn(
        'renaming the folder of another topic of the same name: it ends in -stray now, and nothing removes it',
        {
          path: directory.path,
          ...found,
        },
      );
      directory.unopened.setStraysAside((each) => each === found);
      return false;
    });
    if (holders.length < 2) return holders[0];
    const valid = holders.find((directory) => directory.directoryId === directoryId);
    if (valid === undefined)
      throw new DuplicateLogError(
        { topic, partition, topicId },
        holders.map(({ path }) => path),
      );
    for (const other of holders) {
      if (other === valid) continue;
      this.#logger.warn(
        'renaming the former folder of a partition that is in another log directory: it ends in -stray now, and nothing removes it',
        { path: other.path, topic, partition },
      );
      const former = other.unopened.get(topic, partition);
      other.unopened.setStraysAside((each) => each === former);
    }
    return valid;
  }

  #make(options: OpenLogOptions): PartitionLog {
    const online = this.online;
    const accepting = online.filter(({ path }) => !this.#isCordoned(path));
    const candidates = accepting.length === 0 ? [...online] : accepting;
    candidates.sort((one, other) => one.logCount - other.logCount);
    let failure = new FileError('EIO', 'place', `${options.topic}-${options.partition}`);
    for (const directory of candidates) {
      try {
        return directory.openLog(options);
      } catch (error) {
        if (!isFileError(error)) throw error;
        failure = error;
      }
    }
    throw failure;
  }

  /** Deletes a log in any of the directories. */
  deleteLog(log: PartitionLog): void {
    this.directoryOf(log)?.deleteLog(log);
  }

  /** Deletes logs of any of the directories in steps. The deletions are durable after the last step. */
  *deleteLogs(logs: readonly PartitionLog[]): WaitingWork {
    for (const directory of this.online) yield* directory.deleteLogs(logs);
  }

  /** See `UnopenedPartitions.setStraysAside`. */
  setStraysAside(isStray: (found: FoundPartition) => boolean): void {
    for (const directory of this.online) directory.unopened.setStraysAside(isStray);
  }

  /** Calls `listener` for each directory that fails from now on, after its logs went offline. */
  onOffline(listener: (directory: LogDirectory) => void): void {
    this.#offlineListeners.push(listener);
  }

  /** Calls `listener` when the broker cannot continue without the failed directory. */
  onLost(listener: (error: Error) => void): void {
    this.#lostListeners.push(listener);
  }

  #failed(directory: LogDirectory, error: Error): void {
    const isLost = this.online.length === 0 || resolve(directory.path) === resolve(this.metadataPath);
    // If the broker must stop, a listener of `onLost` logs the reason.
    if (!isLost) this.#logger.error('a log directory is offline', { path: directory.path, error });
    for (const listener of this.#offlineListeners) listener(directory);
    if (isLost) for (const listener of this.#lostListeners) listener(error);
  }

  /** Writes the checkpoint files of all directories without blocking the event loop. */
  async checkpointLater(): Promise<void> {
    await Promise.all(this.online.map((directory) => directory.checkpointLater()));
  }

  /** First syncs the folders of `raised`: after a power failure, an offset applies only to a folder with its topic id. */
  async checkpointLogStartsLater(raised: readonly PartitionLog[] = []): Promise<void> {
    for (let at = 0; at < raised.length; at += SYNCED_AT_ONCE)
      await Promise.all(raised.slice(at, at + SYNCED_AT_ONCE).map((log) => log.syncFolderLater()));
    await Promise.all(this.online.map((directory) => directory.checkpointLogStartsLater()));
  }

  /**
   * Must be called after a truncation. Otherwise, new batches below an old recovery point would count as synced after a crash.
   */
  async checkpointRecoveryPointsLater(): Promise<void> {
    await Promise.all(this.online.map((directory) => directory.checkpointRecoveryPointsLater()));
  }

  async checkpointHighWatermarksLater(): Promise<void> {
    await Promise.all(this.online.map((directory) => directory.checkpointHighWatermarksLater()));
  }

  async enforceRetention(now: number): Promise<void> {
    await Promise.all(this.online.map((directory) => directory.enforceRetention(now)));
  }

  async enforceLocalRetention(now: number): Promise<void> {
    await Promise.all(this.online.map((directory) => directory.enforceLocalRetention(now)));
  }

  /** Writes and syncs all logs, many concurrently, without blocking the event loop, so that `close` has little left to do. */
  async prepareClose(): Promise<void> {
    const logs = this.logs();
    const prepareLogs = async (): Promise<void> => {
      for (const log of logs) await log.prepareClose();
    };
    await Promise.all(Array.from({ length: SYNCED_AT_ONCE }, prepareLogs));
  }

  /** Closes all directories, including offline ones. */
  close(how: Omit<CloseOptions, 'directoryIds'> = {}): void {
    const { directoryIds } = this;
    for (const { directory } of this.#places) directory?.close({ ...how, directoryIds });
    this.#metadataClaim?.release();
  }
}

/** Opens an empty log, and keeps the copy of its move. The copy is not served, because it may lack markers of its transactions. */
function openAfterLostSource(target: LogDirectory, future: FoundPartition, options: OpenLogOptions): PartitionLog {
  const reason = 'only the copy of a move is left, whose folder ends in -stray now';
  target.incomplete.add(partitionDirectoryName(future.topic, future.partition), 0, reason);
  target.unopened.setStraysAside((each) => each === future);
  return target.openLog(options);
}

function isIn(log: PartitionLog, directory: LogDirectory): boolean {
  if (directory.log(log.topic, log.partition) === log) return true;
  for (const future of directory.futureLogs()) if (future === log) return true;
  return false;
}

/** Orders UUIDs as Java does: as two signed 64-bit halves. */
function byUuid(one: string, other: string): number {
  const [a, b] = [Buffer.from(one, 'base64url'), Buffer.from(other, 'base64url')];
  return Number(a.readBigInt64BE(0) - b.readBigInt64BE(0)) || Number(a.readBigInt64BE(8) - b.readBigInt64BE(8));
}
