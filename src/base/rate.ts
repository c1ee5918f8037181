/** The period over which rates are measured: `quota.window.num` samples of `quota.window.size.seconds`. */
export interface QuotaWindows {
  readonly samples: number;
  readonly sampleMs: number;
}

interface Sample {
  readonly startMs: number;
  lastMs: number;
  sum: number;
}

/** A rate per second over the last samples (org.apache.kafka.common.metrics.stats.Rate). */
export class Rate {
  readonly #windows: QuotaWindows;
  #samples: Sample[] = [];

  constructor(windows: QuotaWindows) {
    this.#windows = windows;
  }

  add(value: number, now: number): void {
    const last = this.#samples.at(-1);
    if (last === undefined || now - last.startMs >= this.#windows.sampleMs)
      this.#samples.push({ startMs: now, lastMs: now, sum: value });
    else {
      last.sum += value;
      last.lastMs = now;
    }
  }

  /** The time until the rate is within the limit again, ms; 0 if it is now. */
  excessMs(limit: number, now: number): number {
    const { samples, sampleMs } = this.#windows;
    const { sum, sinceOldestMs } = this.#measure(now);
    // Before the first full window has passed, the missing samples count as empty.
    const missing = Math.max(0, samples - 1 - Math.floor(sinceOldestMs / sampleMs));
    const windowMs = Math.max(1, sinceOldestMs + missing * sampleMs);
    const rate = (sum * 1_000) / windowMs;
    return rate <= limit ? 0 : Math.round(((rate - limit) / limit) * windowMs);
  }

  /** The rate since the oldest sample, over one sample at least (Kafka's SimpleRate). It allows a smaller burst than `excessMs`. */
  perSecond(now: number): number {
    const { sum, sinceOldestMs } = this.#measure(now);
    return (sum * 1_000) / Math.max(sinceOldestMs, this.#windows.sampleMs);
  }

  #measure(now: number): { sum: number; sinceOldestMs: number } {
    const { samples, sampleMs } = this.#windows;
    this.#samples = this.#samples.filter(({ lastMs }) => now - lastMs < samples * sampleMs);
    return {
      sum: this.#samples.reduce((sum, sample) => sum + sample.sum, 0),
      sinceOldestMs: now - (this.#samples[0]?.startMs ?? now),
    };
  }
}
