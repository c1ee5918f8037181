import { holdProcess, type Clock } from '../base/index.ts';

/** Lets tasks wait for a change or for a time. A waiting task keeps the process alive. */
export class Wakeup {
  readonly #clock: Clock;
  readonly #waiting = new Set<() => void>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Resolves at the next `notify`, or after `maxMs`. */
  wait(maxMs = Infinity): Promise<void> {
    return holdProcess(
      new Promise((done) => {
        const end = (): void => {
          timer?.cancel();
          this.#waiting.delete(end);
          done();
        };
        const timer = maxMs === Infinity ? undefined : this.#clock.after(maxMs, end);
        this.#waiting.add(end);
      }),
    );
  }

  notify(): void {
    for (const end of this.#waiting) end();
  }
}
