/** Limits the parts that all uploads hold in memory, and reuses their buffers while uploads run. */
export class PartBuffers {
  readonly #count: number;
  readonly #bytes: number;
  readonly #spare: Buffer[] = [];
  readonly #waiting: ((buffer: Buffer) => void)[] = [];
  #taken = 0;

  constructor(count: number, bytes: number) {
    this.#count = count;
    this.#bytes = bytes;
  }

  async take(): Promise<Buffer> {
    if (this.#taken === this.#count) return new Promise((resolve) => this.#waiting.push(resolve));
    this.#taken++;
    return this.#spare.pop() ?? Buffer.allocUnsafeSlow(this.#bytes);
  }

  giveBack(buffer: Buffer): void {
    const next = this.#waiting.shift();
    if (next !== undefined) next(buffer);
    else if (--this.#taken === 0) this.#spare.length = 0;
    else this.#spare.push(buffer);
  }
}
