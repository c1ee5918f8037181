import { readFileSync } from 'node:fs';
import type { Clock } from './clock.ts';
import type { Eviction } from './file-system.ts';

const CHECK_INTERVAL_MS = 100;
/** Without writeback, a read of an evicted page takes only milliseconds. */
const QUIET_INTERVAL_MS = 1_000;
const BACKGROUND_PART = 0.75;
const FEW_PAGES = 1_000;
/** The usual size. Node cannot ask for it. */
const PAGE_BYTES = 4096;

/** The state of the page cache, from Linux's /proc/vmstat. Undefined means unknown. */
export class Vmstat {
  readonly #clock: Pick<Clock, 'elapsed'>;
  readonly #read: () => string;
  #checkedMs = -Infinity;
  #isWritingBack: boolean | undefined;
  #eviction: Eviction | undefined;

  /** @param read is not called again after it has thrown */
  constructor(clock: Pick<Clock, 'elapsed'>, read = () => readFileSync('/proc/vmstat', 'latin1')) {
    this.#clock = clock;
    this.#read = read;
  }

  /** Whether the system writes its page cache to disks, or is about to. */
  isWritingBack(): boolean | undefined {
    this.#refreshAfter(CHECK_INTERVAL_MS);
    return this.#isWritingBack;
  }

  /** Needs Linux 5.8. */
  eviction(): Eviction | undefined {
    this.#refreshAfter(this.#isWritingBack === true ? CHECK_INTERVAL_MS : QUIET_INTERVAL_MS);
    return this.#eviction;
  }

  #refreshAfter(intervalMs: number): void {
    const now = this.#clock.elapsed();
    if (now - this.#checkedMs < intervalMs) return;
    this.#checkedMs = now;
    let text = '';
    try {
      text = this.#read();
    } catch {
      this.#checkedMs = Infinity;
    }
    this.#isWritingBack = writebackIn(text);
    this.#eviction = evictionIn(text);
  }
}

function writebackIn(vmstat: string): boolean | undefined {
  const threshold = figure(vmstat, 'nr_dirty_background_threshold');
  const [written, dirty] = [figure(vmstat, 'nr_writeback'), figure(vmstat, 'nr_dirty')];
  const isKnown = !Number.isNaN(written + dirty + threshold);
  return isKnown ? written > FEW_PAGES || dirty > threshold * BACKGROUND_PART : undefined;
}

function evictionIn(vmstat: string): Eviction | undefined {
  const evictedBytes = figure(vmstat, 'pgsteal_file') * PAGE_BYTES;
  const inactiveBytes = figure(vmstat, 'nr_inactive_file') * PAGE_BYTES;
  return Number.isNaN(evictedBytes + inactiveBytes) ? undefined : { evictedBytes, inactiveBytes };
}

/** NaN if the value is missing. */
function figure(vmstat: string, name: string): number {
  const at = vmstat.indexOf(`${name} `);
  return at < 0 ? NaN : parseInt(vmstat.slice(at + name.length + 1), 10);
}
