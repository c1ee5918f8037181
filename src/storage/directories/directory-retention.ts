import { awaitInSlices, forEachInSlices, inSlices, pauseIfDue, Slots, type Clock } from '../../base/index.ts';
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
export async function deleteInSteps(
  clock: Clock,
  log: PartitionLog,
  { now, upTo }: { readonly now: number; readonly upTo: number },
  isAllowed: () => boolean,
): Promise<number> {
  // The cleaner writes no log start offset first. Single deletions become durable in order, so no value outlives its tombstone.
  const together = log.config.cleanupPolicy.compact ? 1 : SEGMENTS_PER_STEP;
  let total = 0;
  while (isAllowed()) {
    const count = log.deleteOldSegments(now, upTo, together);
    total += count;
    if (count < together) break;
    if (total % SEGMENTS_PER_STEP !== 0) continue;
    await log.settled;
    await pauseIfDue(clock);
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
    const { clock, logs } = this.#options;
    return this.#checks.run(async () => {
      await this.#deleteExpired(now);
      await forEachInSlices(clock, logs(), (log) => inSlices(clock, log.expiringProducers(now)));
      await forEachInSlices(clock, this.#uncompactedLogs(), (log) => log.settled);
    });
  }

  /** The local retention of tiered logs. Other retention continues during its requests to remote storage. */
  async enforceLocal(now: number): Promise<void> {
    const { clock } = this.#options;
    const tiered = this.#uncompactedLogs().filter(({ config }) => config.tiering !== undefined);
    const limits = await awaitInSlices(clock, tiered, ({ tiers }) => tiers.checkCopies(now));
    await this.#checks.run(async () =>
      forEachInSlices(clock, tiered.entries(), async ([at, log]) => {
        const count = await log.tiers.deleteCopied(now, limits[at] ?? 0);
        this.retiredSegments += count;
        await log.settled;
      }),
    );
  }

  /**
   * After a power failure, any of several deleted files may exist again, also an earlier one without a later one. So their end is
   * first written as the log start offset, at which recovery starts. Segments that expire during that write stay until the next check.
   */
  async #deleteExpired(now: number): Promise<void> {
    const { clock, plannedStarts, checkpointLogStarts } = this.#options;
    const starts = new Map<PartitionLog, number>();
    await forEachInSlices(clock, this.#uncompactedLogs(), async (log) => {
      await inSlices(clock, log.preparingRetention(now));
      if (log.config.cleanupPolicy.compact) return;
      const start = log.startAfterRetention(now);
      // A single segment needs no checkpoint.
      if (start === undefined) this.retiredSegments += log.deleteOldSegments(now);
      else starts.set(log, start);
    });
    if (starts.size === 0) return;
    for (const [log, start] of starts) plannedStarts.set(log, start);
    await checkpointLogStarts();
    // The retention may have been raised in the meantime. Memory and checkpoint agree again before the slow deletion of the files.
    await forEachInSlices(clock, starts, ([log, start]) => {
      if (!log.config.cleanupPolicy.compact) {
        const current = log.startAfterRetention(now);
        if (current === undefined) this.retiredSegments += log.deleteOldSegments(now, start);
        else log.deleteRecordsBefore(Math.min(start, current));
      }
      // A later DeleteRecords request can raise the log start offset beyond the one that the next write stores.
      starts.set(log, Math.min(start, log.logStartOffset));
      plannedStarts.delete(log);
    });
    await checkpointLogStarts();
    await forEachInSlices(clock, starts, async ([log, start]) => {
      const count = await deleteInSteps(clock, log, { now, upTo: start }, () => !log.config.cleanupPolicy.compact);
      this.retiredSegments += count;
    });
  }

  #uncompactedLogs(): PartitionLog[] {
    return [...this.#options.logs()].filter(({ config }) => !config.cleanupPolicy.compact);
  }
}
