/** Steps that undo the start of a broker, run in reverse order when it stops or could not start. */
export class Cleanups {
  readonly #steps: (() => void | Promise<void>)[] = [];

  add(step: () => void | Promise<void>): void {
    this.#steps.push(step);
  }

  runIfRejected<T>(start: Promise<T>): Promise<T> {
    return start.catch((error: Error) => this.run().then(() => Promise.reject(error)));
  }

  async run(): Promise<void> {
    for (let step = this.#steps.pop(); step !== undefined; step = this.#steps.pop()) await step();
  }
}
