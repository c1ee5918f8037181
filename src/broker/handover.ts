/** The controlled shutdown of a broker, in which other brokers take over its partitions. */
export class Handover {
  #leave: (() => Promise<void>) | undefined;
  #end = (): void => {};

  /** @param leave undefined without `controlled.shutdown.enable` */
  constructor(leave: (() => Promise<void>) | undefined) {
    this.#leave = leave;
  }

  /** False if the handover is disabled or cancelled. */
  get isWanted(): boolean {
    return this.#leave !== undefined;
  }

  async run(): Promise<void> {
    await Promise.race([this.#leave?.(), new Promise<void>((end) => (this.#end = end))]);
  }

  /** Skips the handover, or ends the wait for it. */
  cancel(): void {
    this.#leave = undefined;
    this.#end();
  }
}
