import type { Clock } from '../../base/index.ts';

/** Smaller buffers come from Node's own pool. */
const MIN_BYTES = 4 * 1024;
/** Larger capacities are multiples of this; powers of two would waste too much. */
const STEP_BYTES = 1024 * 1024;
const MAX_BYTES = 32 * STEP_BYTES;
/** Buffers that are unused for this time are freed, ms. */
const TRIM_INTERVAL_MS = 10_000;

/** Reuses large buffers: the system must zero new memory and V8 must collect it, which costs more than using the buffer. */
export class BufferPool {
  readonly #maxBytes: number;
  readonly #clock: Pick<Clock, 'after'>;
  /** By capacity, in the order of their return. */
  readonly #spare = new Map<number, ArrayBuffer[]>();
  /** All spare buffers in the order of their return, each with the value of `#trims` at that time. */
  readonly #returned = new Map<ArrayBuffer, number>();
  /** Number of users of each buffer in use. */
  readonly #inUse = new WeakMap<ArrayBufferLike, number>();
  #spareBytes = 0;
  /** Number of trims that were scheduled. */
  #trims = 0;
  #isTrimScheduled = false;

  /** @param maxBytes limit for unused buffers */
  constructor(maxBytes: number, clock: Pick<Clock, 'after'>) {
    this.#maxBytes = maxBytes;
    this.#clock = clock;
  }

  get spareBytes(): number {
    return this.#spareBytes;
  }

  /** Returns a buffer of exactly `size` bytes with arbitrary content. Return large ones with `recycle`. */
  take(size: number): Buffer {
    if (size < MIN_BYTES || size > MAX_BYTES) return Buffer.allocUnsafe(size);
    const memory = this.#takeSpare(size) ?? Buffer.allocUnsafeSlow(capacityFor(size)).buffer;
    this.#inUse.set(memory, 1);
    return Buffer.from(memory, 0, size);
  }

  /** Returns a spare buffer of at most twice the needed capacity. */
  #takeSpare(size: number): ArrayBuffer | undefined {
    const least = capacityFor(size);
    for (let capacity = least; capacity < 2 * least; capacity += STEP_BYTES) {
      const memory = this.#spare.get(capacity)?.pop();
      if (memory === undefined) continue;
      this.#removeSpare(memory);
      return memory;
    }
    return undefined;
  }

  #removeSpare(memory: ArrayBuffer): void {
    this.#returned.delete(memory);
    this.#spareBytes -= memory.byteLength;
  }

  /** Adds a user of `part`. Each user must call `recycle`. */
  share(part: Buffer): Buffer {
    const users = this.#inUse.get(part.buffer);
    if (users !== undefined) this.#inUse.set(part.buffer, users + 1);
    return part;
  }

  /** Whether `part` lies in a pooled buffer. */
  isPooled(part: Buffer): boolean {
    return this.#inUse.has(part.buffer);
  }

  /** Returns the pooled buffer that contains `part`. It may be freed at once, so the caller must not use any part of it afterwards. */
  recycle(part: Buffer): void {
    const memory = part.buffer;
    const users = this.#inUse.get(memory);
    if (!(memory instanceof ArrayBuffer) || users === undefined) return;
    if (users > 1) {
      this.#inUse.set(memory, users - 1);
      return;
    }
    this.#inUse.delete(memory);
    this.#spare.getOrInsertComputed(memory.byteLength, () => []).push(memory);
    this.#returned.set(memory, this.#trims);
    this.#spareBytes += memory.byteLength;
    if (this.#spareBytes > this.#maxBytes) this.#freeOldestWhile(() => this.#spareBytes > this.#maxBytes);
    this.#scheduleTrim();
  }

  #freeOldestWhile(mustFree: (trims: number) => boolean): void {
    for (const [memory, trims] of this.#returned) {
      if (!mustFree(trims)) return;
      this.#spare.get(memory.byteLength)?.shift();
      this.#removeSpare(memory);
      // Frees the memory at once, because an idle process collects no garbage.
      memory.transfer(0);
    }
  }

  #scheduleTrim(): void {
    if (this.#isTrimScheduled) return;
    this.#isTrimScheduled = true;
    const trims = ++this.#trims;
    this.#clock.after(TRIM_INTERVAL_MS, () => {
      this.#isTrimScheduled = false;
      this.#freeOldestWhile((returnedAt) => returnedAt < trims);
      if (this.#spareBytes > 0) this.#scheduleTrim();
    });
  }
}

function capacityFor(size: number): number {
  if (size > STEP_BYTES) return Math.ceil(size / STEP_BYTES) * STEP_BYTES;
  return 1 << (32 - Math.clz32(size - 1));
}
