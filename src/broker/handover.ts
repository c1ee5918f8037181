/** The controlled shutdown of a broker, in which other brokers take over its partitions. */
export class Handover {
  #leave: (() => Promise<void>) | undefined;
  #end = (): void => {};

  /** @param leave undefined without `controlled.shutdown.enable` */
  constructor(leave: (() => Promise<void>) | undefined) {
    this.#leave = leave;
  }

  /** Resolves to false if the handover is skipped or cancelled. */
  async run(): Promise<boolean> {
    await Promise.race([this.#leave?.(), new Promise<void>((end) => (this.#end = end))]);
    return this.#leave !== undefined;
  }

  /** Skips the handover, or ends the wait for it. */
  cancel(): void {
    this.#leave = undefined;
    this.#end();
  }
}
