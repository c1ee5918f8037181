import { closeSync, open, openSync } from 'node:fs';
import { devNull } from 'node:os';
import type { Clock } from './clock.ts';
import { openFileLimit } from './process-status.ts';

const MAX_SPARE_FILES = 64;
const DELAY_MS = 250;
/** More than a broker opens during that delay. */
const MANY_FILES = 10_000;

/**
 * Keeps unused files open. A process that reaches its limit of open files closes them, so that it can finish its work,
 * and a new process can open all files of the old one under the same limit (`ulimit -n`).
 */
export class SpareFiles {
  readonly #descriptors: number[] = [];
  #isReleased = false;

  /**
   * Opens spare files, but at most half of the remaining limit. Far from the limit, the thread pool opens them later: Linux
   * waits about 10 ms each time that it doubles the table of descriptors, which starts with 64.
   */
  hold(clock: Pick<Clock, 'after'>): void {
    try {
      // A new file gets the lowest free descriptor.
      const used = openSync(devNull, 'r');
      this.#descriptors.push(used);
      if ((openFileLimit() ?? 0) - used > MANY_FILES) return void clock.after(DELAY_MS, () => this.#openLater());
      while (this.#descriptors.length < 2 * MAX_SPARE_FILES) this.#descriptors.push(openSync(devNull, 'r'));
    } catch {
      // The limit is reached.
    }
    this.#close(Math.ceil(this.#descriptors.length / 2));
  }

  #openLater(): void {
    open(devNull, 'r', (error, descriptor) => {
      if (error !== null) return;
      if (this.#isReleased) closeSync(descriptor);
      else if (this.#descriptors.push(descriptor) < MAX_SPARE_FILES) this.#openLater();
    });
  }

  release(): void {
    this.#isReleased = true;
    this.#close(this.#descriptors.length);
  }

  #close(count: number): void {
    for (const descriptor of this.#descriptors.splice(0, count)) closeSync(descriptor);
  }
}
