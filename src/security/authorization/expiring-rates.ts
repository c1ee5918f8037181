import { Rate, type QuotaWindows } from '../../base/index.ts';

/** Maximum number of rates in memory. When it is reached, all measurements restart. */
const MAX_RATES = 100_000;

/** Rates by key. A rate that is unused for a whole window equals a new one, so it is dropped. Apache Kafka waits an hour for that. */
export class ExpiringRates {
  readonly #windows: QuotaWindows;
  /** The rates that were used in the current period, and those that were last used in the one before. A period is one window long. */
  #current = new Map<string, Rate>();
  #previous = new Map<string, Rate>();
  #period = 0;

  constructor(windows: QuotaWindows) {
    this.#windows = windows;
  }

  of(key: string, now: number): Rate {
    const period = Math.floor(now / (this.#windows.samples * this.#windows.sampleMs));
    if (period > this.#period) {
      this.#previous = period === this.#period + 1 ? this.#current : new Map<string, Rate>();
      this.#current = new Map();
      this.#period = period;
    }
    const known = this.#current.get(key);
    if (known !== undefined) return known;
    const rate = this.#previous.get(key) ?? new Rate(this.#windows);
    this.#previous.delete(key);
    if (this.#current.size + this.#previous.size >= MAX_RATES) this.clear();
    this.#current.set(key, rate);
    return rate;
  }

  clear(): void {
    this.#current.clear();
    this.#previous.clear();
  }
}
