import { asError, isFileError, type Clock, type Logger } from '../../base/index.ts';

/** Records the first disk failure of a log, which is permanent, and notifies listeners. */
export class DiskFailure {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #directory: string;
  readonly #atOnce: () => void;
  #listeners: readonly ((error: Error) => void)[] = [];
  #hasFailed = false;
  #isClosed = false;

  /** @param atOnce called synchronously at the failure, before any other code runs, to stop further writes */
  constructor(clock: Clock, logger: Logger, directory: string, atOnce: () => void) {
    this.#clock = clock;
    this.#logger = logger;
    this.#directory = directory;
    this.#atOnce = atOnce;
  }

  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  /** Returns a function that removes the listener. */
  listen(listener: (error: Error) => void): () => void {
    this.#listeners = [...this.#listeners, listener];
    return () => void (this.#listeners = this.#listeners.filter((each) => each !== listener));
  }

  report(error: unknown): void {
    if (this.#hasFailed || this.#isClosed) return;
    const cause = asError(error);
    this.#logger.debug('taking a log offline', { directory: this.#directory, error: cause });
    this.fail(cause);
  }

  /**
   * Sets the failed state for an error that was already reported. Listeners are called at the end of the turn, after the code
   * that appended in this turn has started to wait for the result.
   */
  fail(cause: Error): void {
    if (this.#hasFailed || this.#isClosed) return;
    this.failSilently();
    this.#clock.endOfTurn(() => {
      for (const listener of this.#listeners) listener(cause);
    });
  }

  failSilently(): void {
    this.#hasFailed = true;
    this.#atOnce();
  }

  /** Ignores later errors: operations in progress may fail on deleted files after the log was closed. */
  close(): void {
    this.#isClosed = true;
  }

  /** Runs a disk operation. Reports a FileError and returns undefined in that case. */
  attempt<T>(work: () => T): T | undefined {
    try {
      return work();
    } catch (error) {
      if (!isFileError(error)) throw error;
      this.report(error);
      return undefined;
    }
  }
}
