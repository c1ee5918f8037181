import { awaiting, inSlices, mapInSlices, Slots, type Clock, type WaitingWork } from '../../base/index.ts';
import type { PartitionLog } from '../partition-log.ts';

export interface DirectoryRetentionOptions {
  readonly clock: Clock;
  readonly logs: () => Iterable<PartitionLog>;
  /** The log start offsets that `checkpointLogStarts` writes in advance. */
  readonly plannedStarts: Map<PartitionLog, number>;
  readonly checkpointLogStarts: () => Promise<void>;
}

/** The deletion of a segment renames or removes four files, in up to 0.7 ms. */
const SEGMENTS_PER_STEP = 16;

/** Like `log.deleteOldSegments`, in steps while `isAllowed` returns true. */
export function* deletingOldSegments(
  log: PartitionLog,
  now: number,
  upTo: number,
  isAllowed: () => boolean,
): WaitingWork<number> {
  // The cleaner writes no log start offset first. Single deletions become durable in order, so no value outlives its tombstone.
  const together = log.config.cleanupPolicy.compact ? 1 : SEGMENTS_PER_STEP;
  let total = 0;
  while (isAllowed()) {
    const count = log.deleteOldSegments(now, upTo, together);
    total += count;
    if (count < together) break;
    if (total % SEGMENTS_PER_STEP !== 0) continue;
    yield log.settled;
    yield;
  }
  return total;
}

/** Applies the retention of the logs in one directory, one check at a time. */
export class DirectoryRetention {
  /** Number of deleted segments. */
  retiredSegments = 0;
  readonly #options: DirectoryRetentionOptions;
  readonly #checks = new Slots(1);

  constructor(options: DirectoryRetentionOptions) {
    this.#options = options;
  }

  /** Resolves when the deletions are durable. */
  enforce(now: number): Promise<void> {
    return this.#exclusively(this.#enforcing(now));
  }

  #exclusively(work: WaitingWork): Promise<void> {
    return this.#checks.run(async () => inSlices(this.#options.clock, work));
  }

  *#enforcing(now: number): WaitingWork {
    yield* this.#deletingExpired(now);
    for (const log of this.#options.logs()) yield* log.expiringProducers(now);
    for (const log of this.#uncompactedLogs()) {
      if (log.settled !== undefined) yield log.settled;
      yield;
    }
  }

  /** The local retention of tiered logs. Other retention continues during its requests to remote storage. */
  async enforceLocal(now: number): Promise<void> {
    const tiered = this.#uncompactedLogs().filter(({ config }) => config.tiering !== undefined);
    const limits = await Promise.all(
      await mapInSlices(this.#options.clock, tiered, ({ tiers }) => tiers.checkCopies(now)),
    );
    await this.#exclusively(this.#deletingCopied(tiered, limits, now));
  }

  *#deletingCopied(logs: readonly PartitionLog[], limits: readonly number[], now: number): WaitingWork {
    for (const [at, log] of logs.entries()) {
      this.retiredSegments += yield* awaiting(log.tiers.deleteCopied(now, limits[at] ?? 0));
      if (log.settled !== undefined) yield log.settled;
      yield;
    }
  }

  /**
   * After a power failure, any of several deleted files may exist again, also an earlier one without a later one. So their end is
   * first written as the log start offset, at which recovery starts. Segments that expire during that write stay until the next check.
   */
  *#deletingExpired(now: number): WaitingWork {
    const { plannedStarts, checkpointLogStarts } = this.#options;
    const starts = new Map<PartitionLog, number>();
    for (const log of this.#uncompactedLogs()) {
      yield;
      yield* log.preparingRetention(now);
      const preparation = log.deletionPreparation(now);
      if (preparation === undefined) continue;
      yield preparation;
      if (log.config.cleanupPolicy.compact) continue;
      const start = log.startAfterRetention(now);
      // A single segment needs no checkpoint.
      if (start === undefined) this.retiredSegments += log.deleteOldSegments(now);
      else starts.set(log, start);
    }
    if (starts.size === 0) return;
    for (const [log, start] of starts) plannedStarts.set(log, start);
    yield checkpointLogStarts();
    // The retention may have been raised in the meantime. Memory and checkpoint agree again before the slow deletion of the files.
    for (const [log, start] of starts) {
      if (!log.config.cleanupPolicy.compact) {
        const current = log.startAfterRetention(now);
        if (current === undefined) this.retiredSegments += log.deleteOldSegments(now, start);
        else log.deleteRecordsBefore(Math.min(start, current));
      }
      // A later DeleteRecords request can raise the log start offset beyond the one that the next write stores.
      starts.set(log, Math.min(start, log.logStartOffset));
      plannedStarts.delete(log);
      yield;
    }
    yield checkpointLogStarts();
    for (const [log, start] of starts) {
      yield;
      yield log.deletionPreparation(now);
      this.retiredSegments += yield* deletingOldSegments(log, now, start, () => !log.config.cleanupPolicy.compact);
    }
  }

  #uncompactedLogs(): PartitionLog[] {
    return [...this.#options.logs()].filter(({ config }) => !config.cleanupPolicy.compact);
  }
}
