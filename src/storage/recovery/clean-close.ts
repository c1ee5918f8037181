import type { OrderedSteps } from '../../base/index.ts';
import type { DiskFailure } from '../damage/disk-failure.ts';
import type { LogFlusher } from '../writing/log-flusher.ts';
import type { LogSegments } from '../log-segments.ts';
import type { LogWriter } from '../writing/log-writer.ts';
import type { ProducerSnapshots } from '../producers/producer-snapshots.ts';
import type { ProducerStates } from '../producers/producer-state.ts';

export interface CleanCloseOptions {
  readonly disk: DiskFailure;
  readonly steps: OrderedSteps;
  readonly segments: LogSegments;
  readonly writer: LogWriter;
  readonly flusher: LogFlusher;
  readonly snapshots: ProducerSnapshots;
  readonly producers: () => ProducerStates;
  readonly logEndOffset: () => number;
  /** Whether the log is closed or its disk has failed. */
  readonly isUnavailable: () => boolean;
}

/**
 * Writes and syncs the files from which the log is opened without recovery: batches, indexes, leader epochs and a producer
 * snapshot.
 */
export class CleanClose {
  readonly #options: CleanCloseOptions;
  /** The log end offset for which `prepare` has completed. */
  #preparedEndOffset: number | undefined;

  constructor(options: CleanCloseOptions) {
    this.#options = options;
  }

  /** Writes and syncs the files without blocking the event loop. Nothing may be appended to the log afterwards. */
  async prepare(): Promise<void> {
    const { disk, segments, writer, flusher, snapshots, producers, logEndOffset, isUnavailable } = this.#options;
    for (const { steps } = this.#options; steps.settled !== undefined;) await steps.settled;
    if (isUnavailable()) return;
    const [active, endOffset] = [segments.active, logEndOffset()];
    const areIndexesToSync = disk.attempt(() => {
      writer.writeNow();
      snapshots.take(producers());
      return active.deactivate() && active.size > 0;
    });
    if (flusher.recoveryPoint < endOffset && !isUnavailable()) await flusher.flushLater();
    if (isUnavailable()) return;
    try {
      if (areIndexesToSync === true) await active.syncIndexesLater();
      if (flusher.recoveryPoint === endOffset) this.#preparedEndOffset = endOffset;
    } catch (error) {
      disk.report(error);
    }
  }

  /** Writes the indexes and the producer snapshot of a flushed log. */
  writeUnsynced(): void {
    const { disk, segments, snapshots, producers } = this.#options;
    disk.attempt(() => {
      segments.active.deactivate();
      snapshots.take(producers());
    });
  }

  /** Writes and syncs the files synchronously, unless `prepare` has already done so. */
  finish(): void {
    const { disk, segments, flusher, snapshots, producers, logEndOffset, isUnavailable } = this.#options;
    this.#options.steps.finish();
    if (isUnavailable() || this.#preparedEndOffset === logEndOffset()) return;
    disk.attempt(() => {
      flusher.flush();
      if (isUnavailable()) return;
      if (segments.active.deactivate() && segments.active.size > 0) segments.active.sync();
      snapshots.take(producers());
    });
  }
}
