import { readFileSync } from 'node:fs';
import type { Clock } from './clock.ts';

/** Interval of the checks, ms. */
const CHECK_INTERVAL_MS = 100;
const BACKGROUND_PART = 0.75;
const FEW_PAGES = 1_000;
/** This many written pages between two checks show a writeback that neither check saw. */
const MANY_PAGES = 25_000;
/** After the last page, a sync flushes the cache of the disk. No counter shows that, and reads can wait for it. */
const FLUSH_MS = 5_000;

/** Detects whether the operating system writes its page cache to disks, or is about to. */
export class Writeback {
  readonly #clock: Pick<Clock, 'elapsed'>;
  readonly #read: () => string;
  #checkedMs = -Infinity;
  #isActive: boolean | undefined;
  #lastActiveMs = -Infinity;
  /** Since the boot, at the last check. */
  #writtenPages = NaN;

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
      const writtenPages = figure(vmstat, 'nr_written');
      if (this.#isActive === true || writtenPages - this.#writtenPages > MANY_PAGES) this.#lastActiveMs = now;
      this.#writtenPages = writtenPages;
    } catch {
      this.#isActive = undefined;
      this.#checkedMs = Infinity;
    }
    return this.#isActive;
  }

  /** Whether writeback is active, or may have been in the last seconds. False if it is unknown. */
  isRecent(): boolean {
    return this.isActive() !== undefined && this.#checkedMs - this.#lastActiveMs < FLUSH_MS;
  }
}

/** NaN if the value is missing. */
function figure(vmstat: string, name: string): number {
  const at = vmstat.indexOf(`${name} `);
  return at < 0 ? NaN : parseInt(vmstat.slice(at + name.length + 1), 10);
}
