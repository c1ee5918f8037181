import { Backoff, sleep, type Clock } from '../base/index.ts';

const FIRST_PAUSE_MS = 25;
const MAX_PAUSE_MS = 1_000;
/** Longer than the failover after the crash of a broker, and shorter than the request timeout of clients, ms. */
const MAX_RETRY_MS = 20_000;

/** Repeats requests to other brokers while leaders change. */
export class Retries {
  readonly #clock: Clock;
  #isClosed = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Resolves to the first result that is not retriable, or to the last one when the time is over. */
  async run<T>(attempt: () => Promise<T>, isRetriable: (result: T) => boolean): Promise<T> {
    const deadline = this.#clock.elapsed() + MAX_RETRY_MS;
    const backoff = new Backoff(FIRST_PAUSE_MS, MAX_PAUSE_MS);
    for (;;) {
      const result = await attempt();
      if (!isRetriable(result) || this.#isClosed || this.#clock.elapsed() >= deadline) return result;
      await sleep(this.#clock, backoff.nextMs());
      if (this.#isClosed) return result;
    }
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  close(): void {
    this.#isClosed = true;
  }
}
