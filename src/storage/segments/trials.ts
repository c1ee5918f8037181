import {
  inSlices,
  isError,
  isFileError,
  type Clock,
  type FileSystem,
  type Logger,
  type WaitingWork,
} from '../../base/index.ts';
import type { PageCache } from './page-cache.ts';
import type { SegmentFile } from './segment-file.ts';

/** A synchronous use of a log that can end at any read, and be repeated. */
export type Trial = () => unknown;

/** A computation that may read a whole segment. Before a read, it yields a trial of that read. */
export type Scan<Result = void> = Generator<Trial, Result, undefined>;

/** Runs the scan without a pause. */
export function wholeScan<Result>(scan: Scan<Result>): Result {
  for (;;) {
    const step = scan.next();
    if (step.done === true) return step.value;
  }
}

/** Each load repeats the trial, which is quadratic work. Beyond these limits, it reads on the event loop, so long work needs a trial for each step. */
const [MAX_LOADS_OF_FILE, MAX_FILES] = [16, 512];

/** Ends a trial that would have to wait. */
class TrialInterruptedError extends Error {
  override name = 'TrialInterruptedError';
  readonly until: Promise<void>;

  constructor(until: Promise<void>) {
    super();
    this.until = until;
  }
}

export const isInterruption = (error: unknown): error is TrialInterruptedError =>
  isError(error, 'TrialInterruptedError');

interface TriedLog {
  readonly fs: FileSystem;
  readonly isUnavailable: () => boolean;
  readonly truncations: () => number;
  readonly logger: Logger;
  readonly onFailed: (error: unknown) => void;
}

interface ScannedSegment {
  readonly isMarkedDeleted: boolean;
}

interface Preparation {
  readonly trial: Trial;
  /** A fetch loads in the queue of old records. A step of a scan cannot wait for another scan. */
  readonly purpose: 'fetch' | 'step' | undefined;
  /** The positions by file or path. None is loaded twice, so a preparation ends however slow the disk is. */
  loaded?: Map<SegmentFile | string, number[]>;
}

/**
 * Keeps the synchronous calls of a log from blocking the event loop. A `preparation` tries such a call first. The trial ends at a
 * read that may wait for the disk, or at a scan. It is repeated after the thread pool has loaded the bytes into the page cache, or
 * after the scan has run in slices.
 */
export class Trials {
  readonly #clock: Clock;
  readonly #pageCache: PageCache;
  readonly #log: TriedLog;
  #current: Preparation | undefined;
  #scanning: Promise<void> | undefined;

  constructor(clock: Clock, pageCache: PageCache, log: TriedLog) {
    this.#clock = clock;
    this.#pageCache = pageCache;
    this.#log = log;
  }

  get isTrial(): boolean {
    return this.#current !== undefined;
  }

  get isScanning(): boolean {
    return this.#scanning !== undefined;
  }

  /**
   * A promise to await so that `trial` does not block; undefined if it would not now. The log can change between two calls of `trial`.
   * Its FileError or CorruptSegmentError is ignored, because the call that follows reports it.
   */
  preparation(trial: Trial, purpose?: Preparation['purpose']): Promise<void> | undefined {
    return this.#attempt({ trial, purpose });
  }

  #attempt(preparation: Preparation): Promise<void> | undefined {
    if (this.#log.isUnavailable()) return undefined;
    try {
      this.#as(preparation, preparation.trial);
    } catch (error) {
      if (isInterruption(error)) return error.until.then(() => this.#attempt(preparation), ignoreStorageError);
      ignoreStorageError(error);
    }
    return undefined;
  }

  #as<T>(preparation: Preparation | undefined, call: () => T): T {
    const outer = this.#current;
    this.#current = preparation;
    try {
      return call();
    } finally {
      this.#current = outer;
    }
  }

  /** Must precede a synchronous read of a log file. */
  beforeRead(file: SegmentFile, position: number, bytes: number): void {
    if (!file.isWarm(position, bytes))
      this.#loadOnce(file, position + bytes, (isUrgent) => file.load(position, bytes, isUrgent));
  }

  /** Must precede a synchronous read of a whole index or snapshot. */
  beforeFileRead(path: string): void {
    if (this.isTrial && (this.#log.fs.info(path)?.size ?? 0) > 0)
      this.#loadOnce(path, 0, (isUrgent) => this.#pageCache.loadFile(path, isUrgent));
  }

  #loadOnce(file: SegmentFile | string, position: number, load: (isUrgent: boolean) => Promise<void>): void {
    const current = this.#current;
    if (current === undefined) return;
    const positions = current.loaded?.get(file) ?? [];
    if (positions.includes(position) || positions.length === MAX_LOADS_OF_FILE || current.loaded?.size === MAX_FILES)
      return;
    (current.loaded ??= new Map()).set(file, [...positions, position]);
    // The trial continues after a failure, because its file may have been renamed.
    throw new TrialInterruptedError(load(current.purpose !== 'fetch').catch(ignoreStorageError));
  }

  /** @param scan must store its result in its last step, because a change of the log abandons it */
  runScan(segment: ScannedSegment, scan: Scan): void {
    if (this.#current === undefined || this.#current.purpose === 'step')
      return this.#as(undefined, () => wholeScan(scan));
    this.#scanning ??= this.#as(undefined, () => inSlices(this.#clock, this.#whileValid(segment, scan)))?.finally(
      () => (this.#scanning = undefined),
    );
    if (this.#scanning !== undefined) throw new TrialInterruptedError(this.#scanning);
  }

  *#whileValid(segment: ScannedSegment, scan: Scan): WaitingWork {
    const { isUnavailable, truncations } = this.#log;
    const [truncationsBefore, wasDeleted] = [truncations(), segment.isMarkedDeleted];
    const isValid = (): boolean =>
      !isUnavailable() && truncations() === truncationsBefore && segment.isMarkedDeleted === wasDeleted;
    try {
      for (const trial of scan) {
        const loading = this.preparation(() => isValid() && trial(), 'step');
        if (loading !== undefined) yield loading;
        yield;
        if (!isValid()) return;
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
