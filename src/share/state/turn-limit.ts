import { Queue, type Clock } from '../../base/index.ts';

/** A request to a shard takes 50 to 150 µs. */
const JOBS_PER_TURN = 64;

/** Starts jobs in the order of their arrival, and only some in each turn of the event loop. */
export class TurnLimit {
  readonly #clock: Pick<Clock, 'endOfTurn'>;
  readonly #waiting = new Queue<() => void>();
  #started = 0;

  constructor(clock: Pick<Clock, 'endOfTurn'>) {
    this.#clock = clock;
  }

  run<T>(job: () => Promise<T>): Promise<T> {
    if (this.#waiting.length === 0 && this.#admits()) return job();
    return new Promise((resolve) => this.#waiting.push(() => resolve(job())));
  }

  #admits(): boolean {
    if (this.#started === 0)
      this.#clock.endOfTurn(() => {
        this.#started = 0;
        while (this.#waiting.length > 0 && this.#admits()) this.#waiting.shift()?.();
      });
    return this.#started++ < JOBS_PER_TURN;
  }
}
