/** Runs asynchronous steps one after another. A failed step does not prevent the next one. */
export class Sequence {
  #last: Promise<unknown> = Promise.resolve();

  run<T>(step: () => Promise<T>): Promise<T> {
    const done = this.#last.then(step);
    this.#last = done.catch(() => {});
    return done;
  }

  /** Resolves when the steps so far have ended. */
  async idle(): Promise<void> {
    await this.#last;
  }
}
