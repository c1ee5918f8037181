import type { Clock, Timer } from '../base/index.ts';

export const pause = (clock: Clock, ms: number): Promise<void> => new Promise((done) => clock.after(ms, done));

/** Resolves to `late` if `work` takes longer than `ms`. The work continues. */
export async function within<T, L>(clock: Clock, ms: number, work: Promise<T>, late: L): Promise<T | L> {
  let timer: Timer | undefined;
  try {
    return await Promise.race([work, new Promise<L>((done) => (timer = clock.after(ms, () => done(late))))]);
  } finally {
    timer?.cancel();
  }
}

/** Limits the number of concurrent jobs, like a thread pool of Apache Kafka. Jobs start in the order of their arrival. */
export class Slots {
  readonly #limit: () => number;
  readonly #waiting: (() => void)[] = [];
  #running = 0;

  constructor(limit: () => number) {
    this.#limit = limit;
  }

  get waiting(): number {
    return this.#waiting.length;
  }

  async run<T>(job: () => Promise<T>): Promise<T> {
    if (this.#running < this.#limit()) this.#running++;
    else await new Promise<void>((start) => this.#waiting.push(start));
    try {
      return await job();
    } finally {
      this.#running--;
      for (; this.#waiting.length > 0 && this.#running < this.#limit(); this.#running++) this.#waiting.shift()?.();
    }
  }
}
