import type { Clock } from './clock.ts';
import { Queue } from './queue.ts';

/**
 * Starts jobs in the order of their arrival, and only some in each turn of the event loop. For work that
 * continues in microtasks, which `inSlices` cannot measure. Without it, 1,000 TLS handshakes at once took a turn of 2.5 s.
 */
export class TurnLimit {
  readonly #clock: Pick<Clock, 'endOfTurn'>;
  readonly #jobsPerTurn: number;
  readonly #waiting = new Queue<() => void>();
  #started = 0;

  constructor(clock: Pick<Clock, 'endOfTurn'>, jobsPerTurn: number) {
    this.#jobsPerTurn = jobsPerTurn;
    this.#clock = clock;
  }

  run<T>(job: () => Promise<T>): Promise<T> {
    if (this.#waiting.length === 0 && this.#admits()) return job();
    return new Promise((resolve) => this.#waiting.push(() => resolve(job())));
  }

  /** Waits until a job can start. The code after the `await` counts as that job. */
  pass(): Promise<void> {
    return this.run(() => Promise.resolve());
  }

  #admits(): boolean {
    if (this.#started === 0)
      this.#clock.endOfTurn(() => {
        this.#started = 0;
        while (this.#waiting.length > 0 && this.#admits()) this.#waiting.shift()?.();
      });
    return this.#started++ < this.#jobsPerTurn;
  }
}
