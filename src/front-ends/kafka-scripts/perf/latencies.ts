import type { Clock } from '../../../base/index.ts';
import { MIB } from './metrics.ts';

/** Limit of the latencies that are kept for the percentiles. */
const MAX_SAMPLES = 500_000;
const PERCENTILES = [
  [0.5, '50th'],
  [0.95, '95th'],
  [0.99, '99th'],
  [0.999, '99.9th'],
] as const;

/** The acknowledged records of a period. */
class Period {
  readonly startMs: number;
  count = 0;
  bytes = 0;
  totalLatencyMs = 0;
  maxLatencyMs = 0;

  constructor(startMs: number) {
    this.startMs = startMs;
  }

  add(latencyMs: number, bytes: number): void {
    this.count++;
    this.bytes += bytes;
    this.totalLatencyMs += latencyMs;
    this.maxLatencyMs = Math.max(this.maxLatencyMs, latencyMs);
  }

  text(nowMs: number, digits: { readonly rate: number; readonly latency: number }): string {
    const seconds = (nowMs - this.startMs) / 1_000;
    const rates = `${(this.count / seconds).toFixed(digits.rate)} records/sec (${(this.bytes / MIB / seconds).toFixed(2)} MB/sec)`;
    const average = (this.totalLatencyMs / this.count).toFixed(digits.latency);
    return `records sent, ${rates}, ${average} ms avg latency, ${this.maxLatencyMs.toFixed(digits.latency)} ms max latency`;
  }
}

/** The figures of kafka-producer-perf-test, for the whole run and for each reporting interval. */
export class Latencies {
  readonly total: Period;
  readonly #clock: Clock;
  readonly #samples: Int32Array;
  readonly #sampling: number;
  #window: Period;

  /** @param records the number of records that will be added at most */
  constructor(clock: Clock, records: number) {
    this.#clock = clock;
    this.total = new Period(clock.elapsed());
    this.#window = new Period(clock.elapsed());
    this.#sampling = Math.ceil(records / MAX_SAMPLES);
    this.#samples = new Int32Array(Math.ceil(records / this.#sampling));
  }

  add(latencyMs: number, bytes: number): void {
    if (this.total.count % this.#sampling === 0) this.#samples[this.total.count / this.#sampling] = latencyMs;
    this.total.add(latencyMs, bytes);
    this.#window.add(latencyMs, bytes);
  }

  /** Returns the line of the current interval if it is over, and begins the next one. */
  endWindow(nowMs: number, intervalMs: number): string | undefined {
    const window = this.#window;
    if (nowMs - window.startMs < intervalMs) return undefined;
    this.#window = new Period(nowMs);
    return `${window.count} ${window.text(nowMs, { rate: 1, latency: 1 })}.`;
  }

  /** @param kind follows the number of records */
  summary(kind = ''): string {
    const samples = this.#samples.subarray(0, Math.ceil(this.total.count / this.#sampling)).sort();
    const percentiles = PERCENTILES.map(
      ([share, name]) => `${samples[Math.floor(share * samples.length)] ?? 0} ms ${name}`,
    );
    return `${this.total.count}${kind} ${this.total.text(this.#clock.elapsed(), { rate: 6, latency: 2 })}, ${percentiles.join(', ')}.`;
  }
}
