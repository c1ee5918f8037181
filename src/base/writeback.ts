import { readFileSync } from 'node:fs';
import type { Clock } from './clock.ts';

/** Interval of the checks, ms. */
const CHECK_INTERVAL_MS = 100;
const BACKGROUND_PART = 0.75;
const FEW_PAGES = 1_000;

/** Detects whether the operating system writes its page cache to disks, or is about to. */
export class Writeback {
  readonly #clock: Pick<Clock, 'elapsed'>;
  readonly #read: () => string;
  #checkedMs = -Infinity;
  #isActive: boolean | undefined;

  /** @param read returns the content of Linux's /proc/vmstat. If it throws, the state is unknown. */
  constructor(clock: Pick<Clock, 'elapsed'>, read = () => readFileSync('/proc/vmstat', 'latin1')) {
    this.#clock = clock;
    this.#read = read;
  }

  /** The state of at most 100 ms ago; undefined if it is unknown. */
  isActive(): boolean | undefined {
    const now = this.#clock.elapsed();
    if (now - this.#checkedMs < CHECK_INTERVAL_MS) return this.#isActive;
    this.#checkedMs = now;
    try {
      const vmstat = this.#read();
      const threshold = figure(vmstat, 'nr_dirty_background_threshold');
      const [written, dirty] = [figure(vmstat, 'nr_writeback'), figure(vmstat, 'nr_dirty')];
      const isKnown = !Number.isNaN(written + dirty + threshold);
      this.#isActive = isKnown ? written > FEW_PAGES || dirty > threshold * BACKGROUND_PART : undefined;
    } catch {
      this.#isActive = undefined;
      this.#checkedMs = Infinity;
    }
    return this.#isActive;
  }
}

/** NaN if the value is missing. */
function figure(vmstat: string, name: string): number {
  const at = vmstat.indexOf(`${name} `);
  return at < 0 ? NaN : parseInt(vmstat.slice(at + name.length + 1), 10);
}
