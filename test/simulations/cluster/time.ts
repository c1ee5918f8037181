import assert from 'node:assert/strict';
import { SimulatedClock, sleep } from '../../../src/base/index.ts';

/** Simulated time after which a wait or a whole scenario counts as stuck, ms. */
const MAX_WAIT_MS = 90_000;
const MAX_SCENARIO_MS = 900_000;
const POLL_MS = 50;

/** Simulated time, which goes on to the next timer whenever all other work is done. */
export class SimulatedTime {
  readonly #endOfTurn: (() => void)[] = [];
  readonly clock = new SimulatedClock(undefined, (then) => void this.#endOfTurn.push(then));

  /** Lets time pass until the scenario settles. */
  async drive<T>(scenario: Promise<T>): Promise<T> {
    let isSettled = false;
    const settled = (): void => void (isSettled = true);
    scenario.then(settled, settled);
    const endMs = this.clock.elapsed() + MAX_SCENARIO_MS;
    for (;;) {
      await new Promise((turned) => setImmediate(turned));
      if (isSettled) return scenario;
      assert(this.clock.elapsed() < endMs, 'the scenario ends');
      const due = this.#endOfTurn.shift();
      if (due !== undefined) due();
      else this.clock.advance(this.clock.untilNext() ?? POLL_MS);
    }
  }

  sleep(ms: number): Promise<void> {
    return sleep(this.clock, ms);
  }

  async until(what: string, isTrue: () => boolean): Promise<void> {
    for (let waitedMs = 0; !isTrue(); waitedMs += POLL_MS) {
      assert(waitedMs < MAX_WAIT_MS, `timed out waiting until ${what}`);
      await this.sleep(POLL_MS);
    }
  }
}
