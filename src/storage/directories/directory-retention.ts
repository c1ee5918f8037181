import { Slots } from '../../base/index.ts';
import type { PartitionLog } from '../partition-log.ts';

export interface DirectoryRetentionOptions {
  readonly logs: () => Iterable<PartitionLog>;
  /** The log start offsets that `checkpointLogStarts` writes in advance. */
  readonly plannedStarts: Map<PartitionLog, number>;
  readonly checkpointLogStarts: () => Promise<void>;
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
    return this.#checks.run(async () => {
      await this.#deleteExpired(now);
      for (const log of this.#options.logs()) log.expireProducers(now);
      for (const log of this.#uncompactedLogs()) {
        if (log.config.tiering !== undefined) this.retiredSegments += await log.tiers.deleteCopied(now);
        if (log.settled !== undefined) await log.settled;
      }
    });
  }

  /**
   * After a power failure, any of several deleted files may exist again, also an earlier one without a later one. So their end is
   * first written as the log start offset, at which recovery starts. Segments that expire during that write stay until the next check.
   */
  async #deleteExpired(now: number): Promise<void> {
    const { plannedStarts, checkpointLogStarts } = this.#options;
    for (const log of this.#uncompactedLogs()) {
      const rebuilding = log.retentionPreparation(now);
      if (rebuilding !== undefined) await rebuilding;
      const preparation = log.deletionPreparation(now);
      if (preparation === undefined) continue;
      await preparation;
      if (log.config.cleanupPolicy.compact) continue;
      const start = log.startAfterRetention(now);
      // A single segment needs no checkpoint.
      if (start === undefined) this.retiredSegments += log.deleteOldSegments(now);
      else plannedStarts.set(log, start);
    }
    if (plannedStarts.size === 0) return;
    await checkpointLogStarts();
    for (const [log, start] of plannedStarts) {
      await log.deletionPreparation(now);
      if (!log.config.cleanupPolicy.compact) this.retiredSegments += log.deleteOldSegments(now, start);
    }
    plannedStarts.clear();
    // The retention may have been raised in the meantime.
    await checkpointLogStarts();
  }

  #uncompactedLogs(): PartitionLog[] {
    return [...this.#options.logs()].filter(({ config }) => !config.cleanupPolicy.compact);
  }
}
