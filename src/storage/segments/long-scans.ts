import { atOnce, inSlices, isError, isFileError, type Clock, type Logger, type Work } from '../../base/index.ts';

/** Ends the trial of a `preparation` at a scan that continues in later turns. */
class ScanInProgressError extends Error {
  override name = 'ScanInProgressError';
}

export const isScanInProgress = (error: unknown): boolean => isError(error, 'ScanInProgressError');

interface ScannedLog {
  readonly isUnavailable: () => boolean;
  readonly truncations: () => number;
  readonly logger: Logger;
  readonly onFailed: (error: unknown) => void;
}

interface ScannedSegment {
  readonly isMarkedDeleted: boolean;
}

/**
 * Runs the scans of a log that may read a whole segment: for a damaged index, or for the producer state before a truncation. Synchronous
 * calls need their results, so a `preparation` tries such a call first, and runs its scans in slices.
 */
export class LongScans {
  readonly #clock: Clock;
  readonly #log: ScannedLog;
  #isTrial = false;
  #running: Promise<void> | undefined;

  constructor(clock: Clock, log: ScannedLog) {
    this.#clock = clock;
    this.#log = log;
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /**
   * A promise to await so that `trial` needs no long scan; undefined if it needs none now. `trial` may be called several times. Its
   * FileError or CorruptSegmentError is ignored, because the call that follows reports it.
   */
  preparation(trial: () => unknown): Promise<void> | undefined {
    if (this.#log.isUnavailable()) return undefined;
    this.#isTrial = true;
    try {
      trial();
    } catch (error) {
      if (isScanInProgress(error)) return this.#running?.then(() => this.preparation(trial), ignoreStorageError);
      ignoreStorageError(error);
    } finally {
      this.#isTrial = false;
    }
    return undefined;
  }

  /** @param scan must store its result in its last step, because a change of the log abandons it */
  run(segment: ScannedSegment, scan: Work): void {
    if (!this.#isTrial) return atOnce(scan);
    // A scan that this one needs runs at once, because ScanInProgressError would end this one.
    this.#isTrial = false;
    try {
      this.#running ??= inSlices(this.#clock, this.#whileValid(segment, scan))?.finally(
        () => (this.#running = undefined),
      );
    } finally {
      this.#isTrial = true;
    }
    if (this.#running !== undefined) throw new ScanInProgressError();
  }

  *#whileValid(segment: ScannedSegment, scan: Work): Work {
    const { isUnavailable, truncations } = this.#log;
    const [truncationsBefore, wasDeleted] = [truncations(), segment.isMarkedDeleted];
    try {
      while (scan.next().done !== true) {
        yield;
        if (isUnavailable() || truncations() !== truncationsBefore || segment.isMarkedDeleted !== wasDeleted) return;
      }
    } catch (error) {
      // The call that follows may succeed with a partial index.
      this.#log.logger.error('cannot scan a segment', { error });
      if (isFileError(error) && !segment.isMarkedDeleted) this.#log.onFailed(error);
      throw error;
    }
  }
}

function ignoreStorageError(error: unknown): void {
  if (!isError(error, 'FileError', 'CorruptSegmentError')) throw error;
}
