/** Limit of a response, bytes. A larger size means that the peer does not speak Kafka's protocol. */
const MAX_FRAME_BYTES = 1024 * 1024 * 1024;
/** The first bytes of a response of the console or the schema registry. */
const HTTP = Buffer.from('HTTP').readInt32BE();

const SHARED_BYTES = 64 * 1024;
/** Shared by all connections, because received bytes are copied out of it at once. */
let shared: Buffer | undefined;

/**
 * Splits received bytes into frames, without the size field. Most bytes of a large frame are received directly into its memory.
 */
export class Frames {
  readonly #size = Buffer.alloc(4);
  #sizeBytes = 0;
  /** The frame that is being received; undefined during its size field. */
  #frame: Buffer | undefined;
  #filled = 0;
  readonly #allocate: (bytes: number) => Buffer;

  /** @param allocate returns memory for a frame */
  constructor(allocate: (bytes: number) => Buffer = (bytes) => Buffer.allocUnsafe(bytes)) {
    this.#allocate = allocate;
  }

  /** The buffer for the next bytes to receive. */
  target(): Buffer {
    if (this.#frame !== undefined && this.#frame.length - this.#filled >= SHARED_BYTES)
      return this.#frame.subarray(this.#filled);
    return (shared ??= Buffer.allocUnsafeSlow(SHARED_BYTES));
  }

  /** Adds received bytes, which may change afterwards. Throws RangeError if the size of a frame is invalid. */
  *add(chunk: Buffer): Generator<Buffer> {
    let at = 0;
    while (at < chunk.length) {
      if (this.#frame === undefined) {
        const taken = chunk.copy(this.#size, this.#sizeBytes, at);
        at += taken;
        this.#sizeBytes += taken;
        if (this.#sizeBytes < 4) return;
        this.#sizeBytes = 0;
        const size = this.#size.readInt32BE();
        if (size === HTTP) throw new RangeError("it is HTTP, so this is not a broker's port for Kafka clients");
        if (size < 4 || size > MAX_FRAME_BYTES) throw new RangeError(`the size of a response is ${size} bytes`);
        this.#frame = this.#allocate(size);
        this.#filled = 0;
      }
      const frame = this.#frame;
      const isInPlace = chunk.buffer === frame.buffer && chunk.byteOffset === frame.byteOffset + this.#filled;
      const taken = isInPlace ? chunk.length : chunk.copy(frame, this.#filled, at);
      at += taken;
      this.#filled += taken;
      if (this.#filled < frame.length) return;
      this.#frame = undefined;
      yield frame;
    }
  }
}
