import type { DiskSteps } from '../base/index.ts';
import type { PartitionLog } from '../storage/index.ts';

/** Keeps the new batches of a log in memory, so that none is acknowledged. Writes and syncs in progress still complete. */
export class WritePause {
  readonly #log: PartitionLog;
  readonly #released: Promise<void> | undefined;
  #end: (() => void) | undefined;

  /** @param log must have no steps in progress (`settled`) */
  constructor(log: PartitionLog) {
    log.holdWrites(this.#waiting());
    this.#log = log;
    this.#released = log.released;
  }

  /** The log ends the pause by itself if it must write, as for a roll or a truncation. */
  get isActive(): boolean {
    return this.#end !== undefined;
  }

  /** Whether the kept batches also wait for a sync, as the first one after a crash does. It starts when the pause ends. */
  get delaysSync(): boolean {
    return this.#log.released !== this.#released;
  }

  end(): void {
    this.#end?.();
    this.#end = undefined;
  }

  *#waiting(): DiskSteps {
    try {
      yield { sync: () => {}, syncLater: () => new Promise((resolve) => (this.#end = resolve)) };
    } finally {
      this.end();
    }
  }
}
