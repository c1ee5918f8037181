import { awaiting, inSlices, Slots, type Clock, type WaitingWork } from '../../base/index.ts';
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
  let total = 0;
  while (isAllowed()) {
    const count = log.deleteOldSegments(now, upTo, SEGMENTS_PER_STEP);
    total += count;
    if (count < SEGMENTS_PER_STEP) break;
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
    return this.#checks.run(async () => inSlices(this.#options.clock, this.#enforcing(now)));
  }

  *#enforcing(now: number): WaitingWork {
    yield* this.#deletingExpired(now);
    for (const log of this.#options.logs()) yield log.expireProducers(now);
    for (const log of this.#uncompactedLogs()) {
      if (log.config.tiering !== undefined) this.retiredSegments += yield* awaiting(log.tiers.deleteCopied(now));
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
      else plannedStarts.set(log, start);
    }
    if (plannedStarts.size === 0) return;
    yield checkpointLogStarts();
    for (const [log, start] of plannedStarts) {
      yield;
      yield log.deletionPreparation(now);
      this.retiredSegments += yield* deletingOldSegments(log, now, start, () => !log.config.cleanupPolicy.compact);
    }
    plannedStarts.clear();
    // The retention may have been raised in the meantime.
    yield checkpointLogStarts();
  }

  #uncompactedLogs(): PartitionLog[] {
    return [...this.#options.logs()].filter(({ config }) => !config.cleanupPolicy.compact);
  }
}
