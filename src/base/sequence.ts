/** Runs asynchronous steps one after another. A failed step does not prevent the next one. */
export class Sequence {
  #last: Promise<unknown> = Promise.resolve();
  #pending = 0;

  run<T>(step: () => Promise<T>): Promise<T> {
    const done = this.#last.then(step);
    const ended = (): number => this.#pending--;
    this.#pending++;
    this.#last = done.then(ended, ended);
    return done;
  }

  get isIdle(): boolean {
    return this.#pending === 0;
  }

  /** Resolves when the steps so far have ended. */
  async idle(): Promise<void> {
    await this.#last;
  }
}
