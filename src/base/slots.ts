import { Queue } from './queue.ts';

/** Limits the number of concurrent jobs, like a thread pool. Jobs start in the order of their arrival. */
export class Slots {
  readonly #limit: () => number;
  readonly #waiting = new Queue<() => void>();
  #running = 0;

  /** @param limit a function if the limit can change */
  constructor(limit: number | (() => number)) {
    this.#limit = typeof limit === 'number' ? () => limit : limit;
  }

  /** The number of jobs that have not started. */
  get waiting(): number {
    return this.#waiting.length;
  }

  /** Runs `job` when a slot is free, and releases the slot when the job's promise settles. */
  async run<T>(job: () => Promise<T>): Promise<T> {
    this.#startWaiting();
    if (this.#running < this.#limit()) this.#running++;
    else await new Promise<void>((start) => this.#waiting.push(start));
    try {
      return await job();
    } finally {
      this.#running--;
      this.#startWaiting();
    }
  }

  #startWaiting(): void {
    for (; this.#waiting.length > 0 && this.#running < this.#limit(); this.#running++) this.#waiting.shift()?.();
  }
}
