import { withinCpuTime, type Clock } from '../../base/index.ts';

/** The pause after a run that has used up its time, as a multiple of that time. */
const PAUSE_FACTOR = 4;

/** Runs work that may block the broker for long. Producers retry what has not ended, so such work gets at most a fifth of the time. */
export class LongRuns {
  readonly #clock: Clock;
  #pausedUntilMs = -Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the end of a sentence about the work if it has no result. */
  run<T>(limitMs: number, work: () => T): { readonly value: T } | string {
    if (this.#clock.elapsed() < this.#pausedUntilMs) return 'needs more time than the broker can give it now';
    const result = withinCpuTime(limitMs, work);
    if (result !== undefined) return result;
    this.#pausedUntilMs = this.#clock.elapsed() + PAUSE_FACTOR * limitMs;
    return `takes more than ${limitMs} ms`;
  }
}
