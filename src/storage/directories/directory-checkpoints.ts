import { join } from 'node:path';
import { runSteps, runStepsLater, type FileSystem, type Logger } from '../../base/index.ts';
import {
  CheckpointError,
  partitionOffsets,
  readOffsetCheckpoint,
  writingOffsetCheckpoint,
  type PartitionOffset,
} from '../recovery/checkpoint-file.ts';
import type { IncompleteLogs } from './incomplete-logs.ts';
import type { PartitionLogOptions } from '../segments/log-types.ts';
import type { PartitionLog } from '../partition-log.ts';

/** The checkpoint files of a log directory (Kafka's LogManager, ReplicaManager and LogCleanerManager). */
export const CHECKPOINT = {
  recoveryPoint: 'recovery-point-offset-checkpoint',
  logStart: 'log-start-offset-checkpoint',
  highWatermark: 'replication-offset-checkpoint',
  cleaner: 'cleaner-offset-checkpoint',
} as const;

export type CheckpointName = (typeof CHECKPOINT)[keyof typeof CHECKPOINT];

const NAMES: readonly CheckpointName[] = Object.values(CHECKPOINT);

export interface DirectoryCheckpointsOptions {
  readonly fs: FileSystem;
  readonly logger: Logger;
  /** The log directory. */
  readonly path: string;
  /** Whether the partition had a folder at startup. Offsets of deleted partitions must not apply to new ones of the same name. */
  readonly isFound: (partition: string) => boolean;
  /** Whether no partition had one. */
  readonly isEmpty: boolean;
  /** Called at startup for a partition without a folder that had records. */
  readonly onMissing: (partition: string, checkpoint: CheckpointName, offset: number) => void;
  /** Written before the checkpoints, which would erase the signs of a loss. */
  readonly incomplete: IncompleteLogs;
  readonly logs: () => Iterable<PartitionLog>;
  readonly futureLogs: () => Iterable<PartitionLog>;
  /** Whether the directory is offline or closed, so that nothing may be written. */
  readonly isUnavailable: () => boolean;
}

/**
 * Writes the offsets of a directory's logs to checkpoint files. At startup it provides the offsets of logs that are not open yet.
 */
export class DirectoryCheckpoints {
  /** Log start offsets that are written before clients see them, so that no crash restores records that clients saw as deleted. */
  readonly plannedStarts = new Map<PartitionLog, number>();
  /** Whether the checkpoint of the recovery points was damaged or missing at startup. */
  readonly areRecoveryPointsLost: boolean;
  readonly #options: DirectoryCheckpointsOptions;
  /** Offsets of logs that are not open yet, by partition. */
  readonly #unopened: Readonly<Record<CheckpointName, Map<string, number>>>;
  readonly #areLogStartsLost: boolean;
  /** The last written offsets of each file. */
  readonly #written = new Map<CheckpointName, readonly PartitionOffset[]>();
  /** The files that had offsets of partitions without a folder at startup. */
  readonly #stale = new Set<CheckpointName>();
  /** Number of synchronous writes. An asynchronous write that started before the last of them is outdated. */
  #blockingWrites = 0;
  /** Asynchronous writes run sequentially. */
  #lastWrite: Promise<void> = Promise.resolve();
  /** Writes that have not begun, by their files. Callers share them, because each reads the offsets of all logs. */
  readonly #queued = new Map<string, Promise<void>>();

  constructor(options: DirectoryCheckpointsOptions) {
    this.#options = options;
    const logStarts = this.#read(CHECKPOINT.logStart);
    this.#areLogStartsLost = logStarts === undefined;
    const recoveryPoints = this.#read(CHECKPOINT.recoveryPoint);
    const { fs, path, isEmpty } = options;
    const pointsPath = join(path, CHECKPOINT.recoveryPoint);
    // The empty file tells a crash before the first checkpoint from a deleted checkpoint.
    if (isEmpty) fs.open(pointsPath, { create: true }).close();
    this.areRecoveryPointsLost = recoveryPoints === undefined || fs.info(pointsPath) === undefined;
    this.#unopened = {
      [CHECKPOINT.recoveryPoint]: recoveryPoints ?? new Map<string, number>(),
      [CHECKPOINT.logStart]: logStarts ?? new Map<string, number>(),
      [CHECKPOINT.highWatermark]: this.#read(CHECKPOINT.highWatermark) ?? new Map<string, number>(),
      [CHECKPOINT.cleaner]: this.#read(CHECKPOINT.cleaner) ?? new Map<string, number>(),
    };
  }

  /** Returns undefined if the file is damaged. Recovery then starts at the first segment. */
  #read(name: CheckpointName): Map<string, number> | undefined {
    const { fs, path, logger, isFound, onMissing } = this.#options;
    try {
      const offsets = readOffsetCheckpoint(fs, join(path, name));
      for (const [partition, offset] of offsets) {
        if (isFound(partition)) continue;
        offsets.delete(partition);
        if (offset === 0) continue;
        this.#stale.add(name);
        onMissing(partition, name, offset);
      }
      return offsets;
    } catch (error) {
      if (!(error instanceof CheckpointError)) throw error;
      const { path, line } = error;
      logger.warn('a checkpoint is damaged and will be replaced', { path, line, error });
      return undefined;
    }
  }

  /** The checkpointed offsets of a log that is about to be opened. */
  offsetsOf(
    partition: string,
  ): Pick<
    PartitionLogOptions,
    'recoveryPoint' | 'logStartOffset' | 'isLogStartLost' | 'highWatermark' | 'firstDirtyOffset'
  > {
    return {
      recoveryPoint: this.#unopened[CHECKPOINT.recoveryPoint].get(partition),
      logStartOffset: this.#unopened[CHECKPOINT.logStart].get(partition),
      isLogStartLost: this.#areLogStartsLost,
      highWatermark: this.#unopened[CHECKPOINT.highWatermark].get(partition),
      firstDirtyOffset: this.#unopened[CHECKPOINT.cleaner].get(partition),
    };
  }

  /** Sets the offsets that `offsetsOf` returns, for a log that is about to be opened again. */
  set(partition: string, offsets: Pick<PartitionLog, 'logStartOffset' | 'highWatermark'>): void {
    this.#unopened[CHECKPOINT.logStart].set(partition, offsets.logStartOffset);
    this.#unopened[CHECKPOINT.highWatermark].set(partition, offsets.highWatermark);
  }

  /** Removes the stored offsets of a log that was opened or deleted. */
  forget(partition: string): void {
    for (const name of NAMES) this.#unopened[name].delete(partition);
  }

  /** Must precede the first new folder, which would get the offsets of a deleted one after another crash. @throws FileError */
  removeStaleOffsets(): void {
    this.write([...this.#stale]);
  }

  /** Writes the files that have changed. @throws FileError */
  write(names: readonly CheckpointName[] = NAMES): void {
    const { fs, path, incomplete, isUnavailable } = this.#options;
    if (isUnavailable()) return;
    this.#blockingWrites++;
    runSteps(incomplete.writing());
    for (const name of names) {
      const changed = this.#changed(name);
      if (changed === undefined) continue;
      runSteps(writingOffsetCheckpoint(fs, join(path, name), changed));
      this.#written.set(name, changed);
    }
  }

  /**
   * Like `write`, without blocking the event loop: syncing small files takes long on a busy disk. Rejects with FileError.
   */
  writeLater(names: readonly CheckpointName[] = NAMES): Promise<void> {
    const key = names.join();
    const queued = this.#queued.get(key);
    if (queued !== undefined) return queued;
    const write = this.#lastWrite.then(async () => {
      this.#queued.delete(key);
      const { incomplete, isUnavailable } = this.#options;
      if (incomplete.hasChanged && !isUnavailable())
        await runStepsLater(incomplete.writing(), this.#untilBlockingWrite());
      for (const name of names) await this.#writeLater(name);
    });
    this.#queued.set(key, write);
    this.#lastWrite = write.catch(() => undefined);
    return write;
  }

  async #writeLater(name: CheckpointName): Promise<void> {
    const { fs, path, isUnavailable } = this.#options;
    if (isUnavailable()) return;
    const changed = this.#changed(name);
    if (changed === undefined) return;
    const isCurrent = this.#untilBlockingWrite();
    // Until the write is complete, the file may have either content.
    this.#written.delete(name);
    await runStepsLater(writingOffsetCheckpoint(fs, join(path, name), changed), isCurrent);
    if (isCurrent()) this.#written.set(name, changed);
  }

  /** Returns a function that tells whether an asynchronous write that starts now may go on. */
  #untilBlockingWrite(): () => boolean {
    const blockingWrites = this.#blockingWrites;
    return () => blockingWrites === this.#blockingWrites && !this.#options.isUnavailable();
  }

  /** The offsets to write to a checkpoint file, including those of unopened logs; undefined if the file is up to date. */
  #changed(name: CheckpointName): readonly PartitionOffset[] | undefined {
    const offsets = partitionOffsets(this.#unopened[name]);
    const add = (log: PartitionLog): void => {
      const offset = offsetFor(name, log, this.plannedStarts.get(log));
      if (offset !== undefined) offsets.push({ topic: log.topic, partition: log.partition, offset });
    };
    for (const log of this.#options.logs()) add(log);
    // Future replicas are not compacted before their move is complete.
    if (name !== CHECKPOINT.cleaner) for (const log of this.#options.futureLogs()) add(log);
    const written = this.#written.get(name);
    const isWritten = written?.length === offsets.length && offsets.every((each, i) => isSame(each, written[i]));
    return isWritten ? undefined : offsets;
  }
}

const isSame = (one: PartitionOffset, other: PartitionOffset | undefined): boolean =>
  one.offset === other?.offset && one.partition === other.partition && one.topic === other.topic;

function offsetFor(name: CheckpointName, log: PartitionLog, plannedStart = 0): number | undefined {
  switch (name) {
    case CHECKPOINT.recoveryPoint:
      return log.recoveryPoint;
    case CHECKPOINT.highWatermark:
      return log.highWatermark;
    case CHECKPOINT.cleaner:
      return log.compaction.firstDirtyOffset;
    case CHECKPOINT.logStart: {
      const start = Math.max(log.logStartOffset, plannedStart);
      // Like Kafka, omits logs that still start at the base offset of their first segment, unless they are tiered.
      return start > log.storedBaseOffset || log.config.tiering !== undefined ? start : undefined;
    }
  }
}
