import type { Clock, Timer } from '../../base/index.ts';
import type { Outcome } from '../../adapters/object-store/index.ts';

export interface CacheLimits {
  /** In the unit of the cache's weights. */
  readonly size: number;
  /** An entry that was not used for this long is dropped; Infinity for never. */
  readonly retentionMs: number;
}

interface Entry<T> {
  readonly outcome: Promise<Outcome<T>>;
  /** Undefined while it loads. */
  weight: number | undefined;
  usedAt: number;
}

/** Keeps the values that were used last. Callers that ask for the same key share one load. Failures are not kept. */
export class LoadingCache<T> {
  /** In the order of their last use. */
  readonly #entries = new Map<string, Entry<T>>();
  readonly #limits: CacheLimits;
  readonly #clock: Clock;
  readonly #weigh: (value: T) => number;
  #weight = 0;
  #expiry: Timer | undefined;

  constructor(limits: CacheLimits, clock: Clock, weigh: (value: T) => number) {
    this.#limits = limits;
    this.#clock = clock;
    this.#weigh = weigh;
  }

  get(key: string, load: () => Promise<Outcome<T>>): Promise<Outcome<T>> {
    const entry: Entry<T> = this.#entries.get(key) ?? {
      outcome: load().then((outcome) => {
        if (this.#entries.get(key) === entry) this.#loaded(key, entry, outcome);
        return outcome;
      }),
      weight: undefined,
      usedAt: 0,
    };
    entry.usedAt = this.#clock.elapsed();
    this.#entries.delete(key);
    this.#entries.set(key, entry);
    return entry.outcome;
  }

  delete(key: string): void {
    this.#weight -= this.#entries.get(key)?.weight ?? 0;
    this.#entries.delete(key);
  }

  clear(): void {
    this.#entries.clear();
    this.#weight = 0;
    this.#expiry?.cancel();
    this.#expiry = undefined;
  }

  #loaded(key: string, entry: Entry<T>, outcome: Outcome<T>): void {
    if (!outcome.ok) return this.delete(key);
    entry.weight = this.#weigh(outcome.value);
    this.#weight += entry.weight;
    this.#trim();
  }

  #trim(): void {
    const { size, retentionMs } = this.#limits;
    for (const [key, { weight, usedAt }] of this.#entries) {
      if (this.#weight <= size && usedAt > this.#clock.elapsed() - retentionMs) break;
      if (weight !== undefined) this.delete(key);
    }
    if (this.#weight === 0 || retentionMs === Infinity) return;
    this.#expiry ??= this.#clock.after(retentionMs, () => {
      this.#expiry = undefined;
      this.#trim();
    });
  }
}
