import { PausableClock, type Clock } from '../../../src/base/index.ts';

/** A simulated process. While its clock is paused, it gets neither timers nor messages. */
export class Process {
  readonly host: string;
  readonly clock: PausableClock;
  isStopping = false;
  hasEnded = false;

  constructor(host: string, clock: Clock) {
    this.host = host;
    this.clock = new PausableClock(clock);
  }
}
