import { forEachInSlices, inSlices, isFileError, type Clock, type Logger, type Timer } from '../../base/index.ts';
import { deleteInSteps } from '../directories/directory-retention.ts';
import { cleanablePart, isDue, type CleanablePart } from './cleanable.ts';
import { CleaningPace } from '../segments/cleaning-pace.ts';
import { clean, CleaningAbortedError } from './cleaning.ts';
import type { LogDirectory } from '../directories/log-directory.ts';
import type { PartitionLog } from '../partition-log.ts';

/** The current values of the `log.cleaner.*` configs. */
export interface LogCleanerConfig {
  /** Number of logs compacted concurrently. */
  readonly threads: number;
  readonly backoffMs: number;
  /** Memory for the offset maps of all threads. */
  readonly dedupeBufferBytes: number;
  /** Maximum fill ratio of an offset map. */
  readonly loadFactor: number;
  /** Memory for the read and write buffers of all threads. */
  readonly ioBufferBytes: number;
  readonly maxBytesPerSecond: number;
}

export interface LogCleanerOptions {
  readonly directories: () => Iterable<LogDirectory>;
  readonly config: () => LogCleanerConfig;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Metrics of the cleaner since startup (Kafka's LogCleaner and LogCleanerManager). */
export interface LogCleanerFigures {
  readonly compactions: number;
  readonly bytesRead: number;
  readonly bytesWritten: number;
  /** Duration of all compactions in milliseconds. */
  readonly tookMs: number;
  readonly longestMs: number;
  /** Segments of compacted logs that were deleted by retention. */
  readonly retiredSegments: number;
  /** Logs skipped because their compaction failed. */
  readonly uncleanableLogs: number;
  /** Logs that are being compacted. */
  readonly inProgress: number;
}

interface Candidate {
  readonly directory: LogDirectory;
  readonly log: PartitionLog;
  readonly part: CleanablePart;
}

/**
 * Compacts logs with `cleanup.policy=compact`, starting with the highest dirty ratio, and deletes their expired segments (Kafka's
 * LogCleaner). Runs in short slices on the event loop. A log whose compaction fails because it is damaged is skipped from then
 * on.
 */
export class LogCleaner {
  readonly #options: LogCleanerOptions;
  readonly #pace: CleaningPace;
  readonly #inProgress = new Map<PartitionLog, Promise<void>>();
  readonly #uncleanable = new WeakSet<PartitionLog>();
  readonly #done = { compactions: 0, bytesRead: 0, bytesWritten: 0, tookMs: 0, longestMs: 0, retiredSegments: 0 };
  /** The logs that the last check has found, the dirtiest last. */
  #due: Candidate[] = [];
  #check: Promise<void> | undefined;
  #mustCheckAgain = false;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(options: LogCleanerOptions) {
    this.#options = options;
    this.#pace = new CleaningPace(options.clock, () => options.config().maxBytesPerSecond);
  }

  /** Starts to look for logs to compact, at once and then every `log.cleaner.backoff.ms`. */
  start(): void {
    if (this.#isClosed) return;
    this.#timer?.cancel();
    this.#mustCheckAgain = this.#check !== undefined;
    if (this.#mustCheckAgain) return;
    const { clock, config } = this.#options;
    this.#check = this.#findDue().then(() => {
      this.#check = undefined;
      if (this.#mustCheckAgain) this.start();
      else if (!this.#isClosed) this.#timer = clock.after(Math.max(config().backoffMs, 1), () => this.start());
    });
  }

  async #findDue(): Promise<void> {
    const { clock } = this.#options;
    // No compaction begins between two steps of a deletion.
    this.#due = [];
    const due: Candidate[] = [];
    const compacted = [...this.#options.directories()].flatMap((directory) =>
      [...directory.logs()].filter((log) => this.#isCleanable(log)).map((log) => ({ directory, log })),
    );
    await forEachInSlices(clock, compacted, async ({ directory, log }) => {
      if (!this.#isCleanable(log)) return;
      // Retention runs first, because compaction merges expired segments with younger ones.
      const now = clock.now();
      await inSlices(clock, log.preparingRetention(now));
      const retired = await deleteInSteps(clock, log, { now, upTo: Infinity }, () => this.#isCleanable(log));
      this.#done.retiredSegments += retired;
      const part = this.#duePart(directory, log);
      if (part !== undefined) due.push({ directory, log, part });
    });
    this.#due = due.sort((one, other) => other.part.dirtyRatio - one.part.dirtyRatio).reverse();
    this.#beginDue();
  }

  /** Returns whether a compaction has begun. */
  #beginDue(): boolean {
    const before = this.#inProgress.size;
    while (this.#inProgress.size < this.#options.config().threads && this.#due.length > 0) {
      const { directory, log } = this.#due.pop() as Candidate;
      const part = this.#duePart(directory, log);
      if (part !== undefined) this.#begin({ directory, log, part });
    }
    return this.#inProgress.size > before;
  }

  get figures(): LogCleanerFigures {
    let uncleanableLogs = 0;
    for (const directory of this.#options.directories())
      for (const log of directory.logs()) if (this.#uncleanable.has(log)) uncleanableLogs++;
    return { ...this.#done, uncleanableLogs, inProgress: this.#inProgress.size };
  }

  /** Resolves when no check or compaction is in progress. */
  async idle(): Promise<void> {
    while (this.#check !== undefined || this.#inProgress.size > 0)
      await Promise.all([this.#check, ...this.#inProgress.values()]);
  }

  /** Aborts compactions in progress, and resolves when their files are removed. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#pace.stop();
    await this.idle();
  }

  #isCleanable(log: PartitionLog): boolean {
    if (this.#isClosed || !log.config.cleanupPolicy.compact || log.compaction.isUnavailable) return false;
    return !this.#inProgress.has(log) && !this.#uncleanable.has(log);
  }

  #duePart(directory: LogDirectory, log: PartitionLog): CleanablePart | undefined {
    if (!this.#isCleanable(log) || this.#isMoving(log)) return undefined;
    const part = this.#partOf(directory, log, this.#options.clock.now());
    return part !== undefined && isDue(part, log.config) ? part : undefined;
  }

  /** The copy of a log that is compacted during its move would keep a record, and miss its tombstone or abort marker. */
  #isMoving({ topic, partition }: PartitionLog): boolean {
    return [...this.#options.directories()].some((directory) => directory.hasFuture(topic, partition));
  }

  #partOf(directory: LogDirectory, log: PartitionLog, now: number): CleanablePart | undefined {
    try {
      const part = cleanablePart(log.compaction, now);
      if (part.isRestarted) {
        // Recovery accepts gaps below this offset, so it must not pass unsynced segments.
        log.compaction.firstDirtyOffset = Math.min(part.firstDirtyOffset, log.recoveryPoint);
        void directory.checkpointCompactionLater();
      }
      return part;
    } catch (error) {
      this.#failed(log, error);
      return undefined;
    }
  }

  #begin({ directory, log, part }: Candidate): void {
    const cleaning = this.#clean(directory, log, part).finally(() => {
      this.#inProgress.delete(log);
      if (!this.#beginDue()) this.start();
    });
    this.#inProgress.set(log, cleaning);
  }

  async #clean(directory: LogDirectory, log: PartitionLog, part: CleanablePart): Promise<void> {
    const { clock, logger, config } = this.#options;
    const { threads, dedupeBufferBytes, loadFactor, ioBufferBytes } = config();
    const share = Math.max(threads, 1);
    const from = clock.elapsed();
    const { truncations } = log.compaction;
    try {
      // A crash must not restore an expired record after its tombstone is removed.
      await log.settled;
      // Markers in the active segment decide which earlier records are removed.
      await (log.hasMarkers ? log.flushLater() : log.tiers.syncClosed());
      await log.compaction.syncSnapshot(part.firstUncleanableOffset);
      // With older checkpoints, a start after a change of cleanup.policy would take the new gaps for losses.
      await directory.checkpointRecoveryPointsLater();
      if (this.#isClosed || log.compaction.isUnavailable || truncations !== log.compaction.truncations) return;
      const { endOffset, bytesRead, bytesWritten } = await clean(log.compaction, part, {
        clock,
        pace: this.#pace,
        maxMapBytes: Math.floor(dedupeBufferBytes / share),
        loadFactor,
        // One buffer is processed while the other one is filled.
        readBytes: Math.floor(ioBufferBytes / share / 2),
        isStopped: () => this.#isClosed || this.#isMoving(log),
      });
      log.compaction.firstDirtyOffset = endOffset;
      await directory.checkpointCompactionLater();
      const tookMs = clock.elapsed() - from;
      this.#count(bytesRead, bytesWritten, tookMs);
      logger.info('compacted a log', {
        topic: log.topic,
        partition: log.partition,
        fromOffset: part.firstDirtyOffset,
        toOffset: endOffset,
        bytesRead,
        bytesWritten,
        ms: Math.round(tookMs),
      });
    } catch (error) {
      this.#failed(log, error);
    }
  }

  #count(bytesRead: number, bytesWritten: number, tookMs: number): void {
    this.#done.compactions++;
    this.#done.bytesRead += bytesRead;
    this.#done.bytesWritten += bytesWritten;
    this.#done.tookMs += tookMs;
    this.#done.longestMs = Math.max(this.#done.longestMs, tookMs);
  }

  #failed(log: PartitionLog, error: unknown): void {
    const { logger } = this.#options;
    const { topic, partition } = log;
    if (error instanceof CleaningAbortedError || log.compaction.isUnavailable) {
      logger.debug('stopped compacting a log', { topic, partition, reason: String(error) });
    } else if (isFileError(error)) {
      log.fail(error);
    } else {
      this.#uncleanable.add(log);
      logger.error('cannot compact a log: skipping it from now on', { topic, partition, error });
    }
  }
}
