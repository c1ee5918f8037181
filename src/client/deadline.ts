import { Backoff, type Clock } from '../base/index.ts';
import type { Wakeup } from './wakeup.ts';

/** The pause before a retry doubles from the first value to the second, ms. */
const MIN_BACKOFF_MS = 10;
const MAX_BACKOFF_MS = 250;

/** The time that one call has for all of its attempts. */
export class Deadline {
  readonly #clock: Clock;
  readonly #closing: Wakeup;
  readonly #start: number;
  readonly #end: number;
  readonly #backoff = new Backoff(MIN_BACKOFF_MS, MAX_BACKOFF_MS);

  /** @param closing ends a pause early */
  constructor(timeoutMs: number, clock: Clock, closing: Wakeup) {
    this.#clock = clock;
    this.#closing = closing;
    this.#start = clock.elapsed();
    this.#end = this.#start + timeoutMs;
  }

  get spentMs(): number {
    return this.#clock.elapsed() - this.#start;
  }

  get leftMs(): number {
    return Math.max(0, Math.ceil(this.#end - this.#clock.elapsed()));
  }

  /** Waits before the next attempt. Resolves to false if no time is left for one. */
  async backOff(): Promise<boolean> {
    if (this.leftMs === 0) return false;
    await this.#closing.wait(Math.min(this.#backoff.nextMs(), this.leftMs));
    return this.leftMs > 0;
  }
}
