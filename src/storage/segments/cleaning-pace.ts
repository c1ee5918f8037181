import { nextTurn, TokenBucket, type Clock, type Timer, type WaitingWork } from '../../base/index.ts';

/** The cleaner yields to the event loop after this time. */
const SLICE_MS = 2;
/** If other work took longer than this between two slices, the event loop is busy and the cleaner pauses. */
const BUSY_MS = 1;
/** No pause follows if the other work has had this time already. */
const STAND_BACK_MS = 6;
/** Unused bandwidth of the rate limit can be used later, up to this duration. */
const BURST_MS = 300;

/**
 * Limits the cleaner's load: it works in short slices, less often if the event loop is busy, and within a limit of bytes per
 * second (Kafka's Throttler).
 */
export class CleaningPace {
  readonly #clock: Clock;
  readonly #maxBytesPerSecond: () => number;
  readonly #waiting = new Map<() => void, Timer>();
  #isStopped = false;
  #sliceStart: number;
  readonly #bucket = new TokenBucket(BURST_MS);

  constructor(clock: Clock, maxBytesPerSecond: () => number) {
    this.#clock = clock;
    this.#maxBytesPerSecond = maxBytesPerSecond;
    this.#sliceStart = clock.elapsed();
  }

  /** Counts bytes read or written, and waits if the rate limit is exceeded. */
  async moved(bytes: number): Promise<void> {
    const now = this.#clock.elapsed();
    const perSecond = this.#maxBytesPerSecond();
    this.#bucket.take(bytes, perSecond, now);
    const excessMs = this.#bucket.excessMs(perSecond, now);
    // Timers have a resolution of one millisecond; shorter delays accumulate until the next call.
    if (excessMs >= 1) await this.#pause(excessMs);
  }

  get isSliceOver(): boolean {
    return this.#clock.elapsed() - this.#sliceStart >= SLICE_MS;
  }

  /** Yields to other work on the event loop. */
  async rest(): Promise<void> {
    const from = this.#clock.elapsed();
    await nextTurn(this.#clock);
    const othersMs = this.#clock.elapsed() - from;
    if (othersMs > BUSY_MS && othersMs < STAND_BACK_MS) await this.#pause(STAND_BACK_MS);
    this.#sliceStart = this.#clock.elapsed();
  }

  /** Runs `work` in slices. @param check called after each wait; throws to stop */
  async run<Result>(work: WaitingWork<Result>, check: () => void): Promise<Result> {
    for (;;) {
      const step = work.next();
      if (step.done === true) return step.value;
      if (step.value === undefined && !this.isSliceOver) continue;
      await (step.value ?? this.rest());
      check();
    }
  }

  #pause(ms: number): Promise<void> {
    if (this.#isStopped) return Promise.resolve();
    return new Promise((done) => {
      const over = (): void => {
        this.#waiting.delete(over);
        done();
      };
      this.#waiting.set(over, this.#clock.after(ms, over));
    });
  }

  /** Ends current and future waits. */
  stop(): void {
    this.#isStopped = true;
    for (const [over, timer] of this.#waiting) {
      timer.cancel();
      over();
    }
  }
}
