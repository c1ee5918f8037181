import { inSlices, Queue, type Clock, type Work } from '../../base/index.ts';

/** The first write of a log creates its folder and files, in up to 0.5 ms. */
const WRITES_AT_ONCE = 32;

/**
 * Runs the writes of logs at the end of the turn. If many logs have new batches, the later ones write in slices: the first
 * request for 2,000 partitions then has a longest turn of 0.3 s instead of 0.4 to 0.9 s.
 */
export class WriteTurns {
  readonly #clock: Clock;
  readonly #waiting = new Queue<() => void>();
  #atOnce = 0;
  #isSlicing = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(write: () => void): void {
    if (this.#atOnce < WRITES_AT_ONCE) {
      this.#atOnce++;
      return this.#clock.endOfTurn(() => {
        this.#atOnce--;
        write();
      });
    }
    this.#waiting.push(write);
    if (this.#isSlicing) return;
    this.#isSlicing = true;
    this.#clock.endOfTurn(() => void inSlices(this.#clock, this.#writing()));
  }

  *#writing(): Work {
    try {
      for (let write = this.#waiting.shift(); write !== undefined; write = this.#waiting.shift()) yield write();
    } finally {
      this.#isSlicing = false;
    }
  }
}
