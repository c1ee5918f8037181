import { systemClock } from '../../base/index.ts';
import type { Interceptor } from '../../server/index.ts';
import { milliseconds } from '../input/duration.ts';

/** Less than the 5 s after which Jest and Vitest end a test, so that the error can describe what is missing. */
const DEFAULT_TIMEOUT_MS = 4_000;

/** Maximum time between two checks, because some changes follow from timeouts instead of requests, ms. */
const RECHECK_MS = 20;

/** The condition of a wait was checked, and was still false at the timeout. */
export class WaitTimeoutError extends Error {
  override name = 'WaitTimeoutError';
}

/** Wakes waiting tests when something may have changed. */
export class Activity {
  readonly #waiting = new Set<() => void>();
  #isStopped = false;

  readonly changed = (): void => {
    for (const wake of this.#waiting) wake();
  };

  /** Ends all waits, because nothing will change any more. */
  stop(): void {
    this.#isStopped = true;
    this.changed();
  }

  /** Wakes waiting tests after each answered request. */
  observed(next: Interceptor): Interceptor {
    return (frame, connection, run) => {
      const begun = next(frame, connection, run);
      if (this.#waiting.size > 0) {
        if (begun.reply instanceof Promise) void begun.reply.then(this.changed, this.changed);
        else this.changed();
      }
      return begun;
    };
  }

  /** Resolves after the next change, or after a short time. */
  next(): Promise<void> {
    return new Promise((done) => {
      const wake = (): void => {
        timer.cancel();
        this.#waiting.delete(wake);
        systemClock.endOfTurn(done);
      };
      const timer = systemClock.after(RECHECK_MS, wake);
      this.#waiting.add(wake);
    });
  }

  /**
   * Resolves to the first result of `check` that is not undefined.
   * @param missing describes what was still missing at the timeout
   */
  async until<T>(
    check: () => Promise<T | undefined>,
    {
      timeout = DEFAULT_TIMEOUT_MS,
      missing,
    }: { readonly timeout?: string | number | undefined; readonly missing: () => Promise<string> | string },
  ): Promise<T> {
    const timeoutMs = milliseconds(timeout);
    const end = systemClock.elapsed() + timeoutMs;
    for (;;) {
      const result = await check();
      if (result !== undefined) return result;
      if (this.#isStopped) throw new Error('the broker is stopped');
      if (systemClock.elapsed() >= end) throw new WaitTimeoutError(`after ${timeoutMs} ms: ${await missing()}`);
      await this.next();
    }
  }
}
