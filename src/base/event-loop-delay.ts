import type { Clock, Timer } from './clock.ts';
import { Histogram } from './histogram.ts';

/** Sampling interval, ms. */
const PERIOD_MS = 20;

/** Maximum number of samples for one blocked period: one minute. */
const MAX_SAMPLES = 3_000;

const BOUNDS_MS = [
  1, 2, 3, 4, 5, 6, 8, 10, 12, 15, 20, 25, 30, 40, 50, 75, 100, 150, 200, 300, 500, 1_000, 2_000, 5_000,
];

/**
 * Measures how long a due callback waits for the event loop, ms, with a sample every 20 ms. Includes the samples missed
 * while the event loop is blocked: 100 ms add samples of 100 ms, 80 ms, and so on. Sampling takes about 1 % of a core,
 * so it runs only after `start`.
 */
export class EventLoopDelay {
  readonly histogram = new Histogram(BOUNDS_MS);
  readonly #clock: Clock;
  #longestMs = 0;
  #timer: Timer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Maximum since the start. */
  get longestMs(): number {
    return this.#longestMs;
  }

  /** Can be called repeatedly. */
  start(): void {
    if (this.#timer === undefined) this.#lookAgain();
  }

  #lookAgain(): void {
    const dueMs = this.#clock.elapsed() + PERIOD_MS;
    this.#timer = this.#clock.after(PERIOD_MS, () => {
      this.#late(Math.max(0, this.#clock.elapsed() - dueMs));
      this.#lookAgain();
    });
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #late(lateMs: number): void {
    if (lateMs > this.#longestMs) this.#longestMs = lateMs;
    this.histogram.add(lateMs);
    let moments = 1;
    for (let waitedMs = lateMs - PERIOD_MS; waitedMs > 0 && moments < MAX_SAMPLES; waitedMs -= PERIOD_MS, moments++)
      this.histogram.add(waitedMs);
  }
}

/** The time that the event loop has waited and worked since the start of the process. */
export function eventLoopTimes(): { readonly idleMs: number; readonly busyMs: number } {
  const { idle, active } = process.getBuiltinModule('node:perf_hooks').performance.eventLoopUtilization();
  return { idleMs: idle, busyMs: active };
}
