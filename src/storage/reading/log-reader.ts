import { FileError, isError, isFileError, type Clock, type Logger } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { readPlan, readPlanLater } from './checked-read.ts';
import type { CorruptSegmentError } from '../segments/corrupt-segment-error.ts';
import type { ReadRefused, ReadRequest } from '../segments/log-types.ts';
import { PiecewiseRead } from './piecewise-read.ts';
import { isVerified, planRead, type ReadPlan, type ReadView } from './read-plan.ts';

const STORAGE_ERROR: ReadRefused = { kind: 'refused', errorCode: ErrorCode.KAFKA_STORAGE_ERROR };

export interface LogReaderOptions {
  /** The current state of the log, to plan reads. */
  readonly view: () => ReadView;
  /** Number of truncations. A plan that was made before the last truncation is invalid. */
  readonly truncations: () => number;
  /** Whether the log is closed or its disk has failed. */
  readonly isUnavailable: () => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onFailed: (error: FileError) => void;
}

/** Reads from a log: creates read plans and reads the planned bytes. */
export class LogReader {
  readonly #options: LogReaderOptions;

  constructor(options: LogReaderOptions) {
    this.#options = options;
  }

  plan(request: ReadRequest): ReadPlan | ReadRefused {
    const { view, isUnavailable, logger, onFailed } = this.#options;
    if (isUnavailable()) return STORAGE_ERROR;
    try {
      return planRead(view(), request);
    } catch (error) {
      if (isError<CorruptSegmentError>(error, 'CorruptSegmentError')) {
        logger.error('a segment is damaged', { path: error.path, position: error.position, error });
        return { kind: 'refused', errorCode: ErrorCode.CORRUPT_MESSAGE };
      }
      if (!isFileError(error)) throw error;
      onFailed(error);
      return STORAGE_ERROR;
    }
  }

  read(plan: ReadPlan, target: Buffer): Buffer {
    return plan.truncations === this.#options.truncations()
      ? readPlan(plan, this.#options.view(), target)
      : target.subarray(0, 0);
  }

  /** Returns undefined if the planned bytes must be verified as a whole first. */
  readPiecewise(plan: ReadPlan): PiecewiseRead | undefined {
    return isVerified(plan) ? new PiecewiseRead(plan, this.#options.view().epochs, () => this.#holds(plan)) : undefined;
  }

  async readLater(plan: ReadPlan, target: Buffer): Promise<Buffer> {
    const bytes = await readPlanLater(plan, this.#options, () => this.#holds(plan), target);
    return this.#holds(plan) ? bytes : target.subarray(0, 0);
  }

  #holds(plan: ReadPlan): boolean {
    return !this.#options.isUnavailable() && plan.truncations === this.#options.truncations();
  }
}
