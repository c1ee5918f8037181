import { PausableClock, sleep, type Clock, type SeededRandom } from '../../../src/base/index.ts';

/** So many steps of a sliced computation are followed by a pause. */
const PAUSED_PERCENT = 25;
/** Longer than a round trip in the simulated network, ms. */
const MAX_PAUSE_MS = 12;

/** A simulated process. While its clock is paused, it gets neither timers nor messages. */
export class Process {
  readonly host: string;
  readonly clock: PausableClock & Clock;
  isStopping = false;
  hasEnded = false;

  constructor(host: string, clock: Clock) {
    this.host = host;
    this.clock = new PausableClock(clock);
  }

  /** Ends slices at random steps. Without this they never end, because computing takes no simulated time. */
  interruptSlices(random: SeededRandom): void {
    this.clock.interruption = () =>
      random.chance(PAUSED_PERCENT) ? sleep(this.clock, random.below(MAX_PAUSE_MS)) : undefined;
  }
}
