import * as v from 'valibot';
import { messageOf, systemClock } from '../../base/index.ts';
import { isKafkaError } from '../../client/index.ts';
import type { Interceptor } from '../../server/index.ts';
import { isRetriable } from '../../wire/index.ts';
import { check, closedObject, text, type Properties } from '../../input/index.ts';
import { exactTime, waitTime, WaitTimeoutError, type WaitTime } from './wait-time.ts';

/** Maximum time between two checks, because some changes follow from timeouts instead of requests, ms. */
const RECHECK_MS = 20;

/** The time that a check gets during an outage even if the timeout is shorter, ms. It covers the election after a kill. */
const MIN_CHECK_MS = 500;

/** The limits of `untilDone`, ms. `inOutage` is below `MIN_CHECK_MS`, so that the caller's check can still finish. */
const WORK_MS = { healthy: 30_000, impaired: 2_000, inOutage: 200 } as const;

/** Refuses unknown options, because a wait without the intended one could pass. */
export function checkWaitOptions(method: string, options: unknown, others: Properties = {}): void {
  check(
    closedObject({}, { ...others, timeout: v.union([text, v.number()]) }),
    options,
    `the last argument of ${method}`,
  );
}

/** The brokers on which a test waits. */
export interface Watched {
  /** Resolves after a reset in progress. Rejects if the brokers are stopped. */
  ready(): Promise<void>;
  /** The reason why a request may get no answer, if there is one. */
  outage(): string | undefined;
  /** Whether a replica is missing or a link is cut, which can block replication. */
  isImpaired(): boolean;
  /** Undefined without turbulence. */
  turbulenceSeed(): number | undefined;
  warn(text: string): void;
}

export interface UntilOptions {
  /** What the test waits for, if another test can bring it about. */
  readonly subject?: string;
  readonly timeout?: string | number | undefined;
  /** Describes what was still missing at the timeout. */
  readonly missing: (timeoutMs: number) => Promise<string> | string;
}

/** Wakes waiting tests when something may have changed. */
export class Activity {
  readonly #waiting = new Set<() => void>();
  readonly #watched: Watched;
  #endedTests = 0;

  constructor(watched: Watched) {
    this.#watched = watched;
  }

  readonly changed = (): void => {
    for (const wake of this.#waiting) wake();
  };

  /** Call it when a clear or restore is requested. Waits continue, because a test may await one afterwards. */
  endTest(): void {
    this.#endedTests++;
  }

  /** Returns a function that tells whether the current test still runs. */
  currentTest(): () => boolean {
    const endedTests = this.#endedTests;
    return () => this.#endedTests === endedTests;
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

  /**
   * Resolves to the first result of `check` that is not undefined. Rejects with WaitTimeoutError only after a complete check,
   * and with another error if the brokers could not answer.
   */
  async until<T>(check: () => Promise<T | undefined>, options: UntilOptions): Promise<T> {
    return this.#until(check, waitTime(options.timeout), options);
  }

  async #until<T>(check: () => Promise<T | undefined>, time: WaitTime, { subject, missing }: UntilOptions): Promise<T> {
    const timeoutMs = time.ms;
    const end = systemClock.elapsed() + timeoutMs;
    const after = `after ${timeoutMs} ms`;
    const isSameTest = this.currentTest();
    for (;;) {
      await this.#watched.ready();
      const result = await this.#unlessStuck(check(), end, after).catch(async (error: unknown) => {
        await this.#watched.ready();
        // The client gives up on an outage earlier than a long wait does.
        if (isKafkaError(error) && isRetriable(error.code) && systemClock.elapsed() + MIN_CHECK_MS < end)
          return undefined;
        throw error;
      });
      if (result !== undefined && subject !== undefined && !isSameTest()) this.#warnOfLate(subject);
      if (result !== undefined) return result;
      if (systemClock.elapsed() >= end) break;
      await this.#next();
    }
    const seed = this.#watched.turbulenceSeed();
    const under = seed === undefined ? '' : ` under turbulence with the seed ${seed}`;
    throw time.failure(`${after}${under}: ${await this.#unlessStuck(missing(timeoutMs), end, after)}`);
  }

  /** Repeats `check` for this time, and once more at its end. Rejects like `until`, but never for the timeout. */
  async watch(check: () => Promise<unknown>, durationMs: number, subject: string): Promise<void> {
    const isSameTest = this.currentTest();
    const missing = (): string => '';
    await this.#until(() => check().then(() => undefined), exactTime(durationMs), { missing }).catch(
      (error: unknown) => {
        if (!(error instanceof WaitTimeoutError)) throw error;
      },
    );
    await this.until(() => check().then(() => true), { timeout: 0, missing });
    if (!isSameTest()) this.#warnOfLate(subject);
  }

  #warnOfLate(subject: string): void {
    this.#watched.warn(
      `a wait for ${subject} began before a clear, reset or restore, and has ended after it: a test may lack an await`,
    );
  }

  /**
   * Waits for work of the brokers; only a short time if a fault of the test may block it.
   * @param pending describes what has not happened yet
   */
  async untilDone(pending: () => Promise<string | undefined>): Promise<void> {
    const watched = this.#watched;
    for (const start = systemClock.elapsed(); ; await this.#next()) {
      const waitedMs = systemClock.elapsed() - start;
      if (watched.outage() !== undefined) {
        if (waitedMs > WORK_MS.inOutage) return;
        continue;
      }
      const problem = await this.#unlessStuck(pending(), 0, '').catch(messageOf);
      if (problem === undefined || (waitedMs > WORK_MS.impaired && watched.isImpaired())) return;
      if (waitedMs > WORK_MS.healthy) throw new Error(`after ${WORK_MS.healthy} ms: ${problem}`);
    }
  }

  /** Gives up on `work` after `end` if there is an outage. Work that is only slow, such as reading many records, completes. */
  #unlessStuck<T>(work: Promise<T> | T, end: number, after: string): Promise<T> {
    return new Promise((resolve, reject) => {
      const look = (): void => {
        const outage = this.#watched.outage();
        if (outage === undefined) timer = systemClock.after(MIN_CHECK_MS, look);
        else reject(new Error(`${after}: the condition cannot be checked, because ${outage}`));
      };
      let timer = systemClock.after(Math.max(end - systemClock.elapsed(), MIN_CHECK_MS), look);
      void Promise.resolve(work)
        .then(resolve, reject)
        .then(() => timer.cancel());
    });
  }

  /** Resolves after the next change, or after a short time. */
  #next(): Promise<void> {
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
}
