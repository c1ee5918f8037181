import type { Failure } from '../failure.ts';
import type { StateBatch } from '../state/state-batches.ts';

/**
 * Writes the changes of one share partition, one request at a time: a retry cannot overtake a later write, and the changes that
 * arrive meanwhile share the next request.
 */
export class StateWriter {
  readonly #send: (batches: readonly StateBatch[]) => Promise<Failure>;
  #batches: StateBatch[] = [];
  #waiting: ((result: Failure) => void)[] = [];
  #writing: Promise<void> | undefined;

  constructor(send: (batches: readonly StateBatch[]) => Promise<Failure>) {
    this.#send = send;
  }

  /** Resolves when all writes have ended. Undefined if there are none. */
  get writing(): Promise<void> | undefined {
    return this.#writing;
  }

  /** Calls `then` before the next request is built. */
  write(batches: readonly StateBatch[], then: (result: Failure) => void): void {
    for (const batch of batches) this.#batches.push(batch);
    this.#waiting.push(then);
    this.#writing ??= this.#writeAll();
  }

  async #writeAll(): Promise<void> {
    while (this.#waiting.length > 0) {
      const [batches, waiting] = [this.#batches, this.#waiting];
      [this.#batches, this.#waiting] = [[], []];
      const result = await this.#send(batches);
      for (const then of waiting) then(result);
    }
    this.#writing = undefined;
  }
}
