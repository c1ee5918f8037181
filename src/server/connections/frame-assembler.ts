import { proxyHeaderProblem } from '../../adapters/network/index.ts';
import type { BufferPool } from './buffer-pool.ts';

/** The size of a frame is invalid. The connection must close, because the start of the next frame is unknown. */
export class FrameSizeError extends Error {
  override name = 'FrameSizeError';
  readonly sizeBytes: number;

  constructor(sizeBytes: number, maxBytes: number) {
    super(
      otherProtocol(sizeBytes) ??
        `a frame of ${sizeBytes} bytes is announced, 0 to ${maxBytes} are allowed (socket.request.max.bytes)`,
    );
    this.sizeBytes = sizeBytes;
  }
}

/** A TLS handshake begins with record type 22 and version 3.x. */
const isTls = (start: Buffer): boolean => start[0] === 22 && start[1] === 3;
const HTTP_STARTS: ReadonlySet<string> = new Set([
  'GET ',
  'HEAD',
  'POST',
  'PUT ',
  'DELE',
  'OPTI',
  'CONN',
  'PATC',
  'PRI ',
]);

/** Returns a hint if the size is the start of a message of another protocol. */
function otherProtocol(sizeBytes: number): string | undefined {
  const start = Buffer.alloc(SIZE_BYTES);
  start.writeInt32BE(sizeBytes);
  if (isTls(start))
    return 'the client speaks TLS, and this listener does not: set security.protocol=PLAINTEXT in the client';
  if (HTTP_STARTS.has(start.toString('latin1'))) return 'the client speaks HTTP, and this port serves Kafka clients';
  return proxyHeaderProblem(start);
}

const SIZE_BYTES = 4;
/** If at least this many bytes of a frame are missing, the socket writes them directly into the frame's buffer. */
const DIRECT_BYTES = 16 * 1024;
/** Memory allocated for a frame when only its size is known. It grows as bytes arrive. */
const TRUSTED_BYTES = 1024 * 1024;
/**
 * Minimum allocation after `TRUSTED_BYTES` have arrived. The system provides physical memory only for pages that are written.
 */
const LEAST_GROWTH_BYTES = 32 * 1024 * 1024;

const nothing = Buffer.alloc(0);

/**
 * Splits a connection's bytes into frames (int32 size, then that many bytes).
 *
 * Small frames are copied from a buffer that all connections share. The rest of a large frame is received directly into the
 * frame's own buffer. A client cannot cause a large allocation by sending only a large size.
 */
export class FrameAssembler {
  readonly #maxBytes: number;
  readonly #pool: BufferPool;
  readonly #admits: (sizeBytes: number) => boolean;
  /** Pushed bytes. Those from `#at` on are not processed yet. */
  #chunk: Buffer = nothing;
  #at = 0;
  /** Size of the current frame; -1 until all four bytes of the size have arrived. */
  #sizeBytes = -1;
  /** Whether memory is reserved for the current frame. */
  #isAdmitted = false;
  /** Buffer of a partly received frame, and the number of received bytes. */
  #memory: Buffer | undefined;
  #filled = 0;
  /** A connection that has sent a large frame gets the memory for later ones at once, which saves a copy. */
  #trustedBytes = TRUSTED_BYTES;

  /**
   * @param admits reserves memory for a frame; returns false if there is none, and is then called again by the next `hasNext`. By
   *   default, there is always memory
   */
  constructor(maxBytes: number, pool: BufferPool, admits: (sizeBytes: number) => boolean = () => true) {
    this.#maxBytes = maxBytes;
    this.#pool = pool;
    this.#admits = admits;
  }

  /** Whether the next frame waits for memory. Until it has memory, the socket must not be read. */
  get waitsForMemory(): boolean {
    return this.#sizeBytes >= 0 && !this.#isAdmitted;
  }

  /** Size of the frame that has reserved memory and was not returned yet. */
  get admittedBytes(): number {
    return this.#isAdmitted ? this.#sizeBytes : 0;
  }

  /** Buffer for the next bytes of a large frame. If undefined, pass received bytes to `push`. */
  get target(): Buffer | undefined {
    const memory = this.#memory;
    if (memory === undefined || this.#sizeBytes - this.#filled < DIRECT_BYTES) return undefined;
    return (this.#filled === memory.length ? this.#grow(memory) : memory).subarray(this.#filled);
  }

  /** Must be called after `count` bytes were written to `target`. */
  received(count: number): void {
    this.#filled += count;
  }

  /** Adds received bytes without copying them. Call `keep` before the chunk is overwritten. */
  push(chunk: Buffer): void {
    const rest = this.#chunk.length - this.#at;
    this.#chunk = rest === 0 ? chunk : Buffer.concat([this.#chunk.subarray(this.#at), chunk]);
    this.#at = 0;
  }

  /** Copies the unprocessed bytes of the last pushed chunk, which the caller is about to overwrite. */
  keep(): void {
    const isCut = this.#at === this.#chunk.length;
    this.#chunk = isCut ? nothing : Buffer.from(this.#chunk.subarray(this.#at));
    this.#at = 0;
  }

  /** Whether `next` would return a frame. Throws FrameSizeError for a negative size or one above the limit. */
  hasNext(): boolean {
    const left = this.#chunk.length - this.#at;
    if (this.#sizeBytes < 0) {
      if (left < SIZE_BYTES) return false;
      const sizeBytes = this.#chunk.readInt32BE(this.#at);
      if (sizeBytes < 0 || sizeBytes > this.#maxBytes) throw new FrameSizeError(sizeBytes, this.#maxBytes);
      this.#at += SIZE_BYTES;
      this.#sizeBytes = sizeBytes;
      return this.hasNext();
    }
    if (!this.#isAdmitted && !(this.#isAdmitted = this.#admits(this.#sizeBytes))) return false;
    if (this.#memory === undefined) {
      if (left >= this.#sizeBytes) return true;
      if (left === 0 && this.#sizeBytes < DIRECT_BYTES) return false;
      this.#memory = this.#pool.take(Math.min(this.#sizeBytes, Math.max(this.#trustedBytes, 2 * left)));
    }
    this.#fill();
    return this.#filled === this.#sizeBytes;
  }

  /** Returns the next complete frame without its size field, or undefined if it has not arrived. Throws FrameSizeError. */
  next(): Buffer | undefined {
    if (!this.hasNext()) return undefined;
    let frame = this.#memory;
    if (frame === undefined) {
      frame = this.#pool.take(this.#sizeBytes);
      this.#chunk.copy(frame, 0, this.#at, (this.#at += this.#sizeBytes));
    }
    if (frame.length > TRUSTED_BYTES) this.#trustedBytes = LEAST_GROWTH_BYTES;
    this.#memory = undefined;
    this.#filled = 0;
    this.#sizeBytes = -1;
    this.#isAdmitted = false;
    return frame;
  }

  /** The api key of the frame that `next` would return; -1 if the frame is too short. */
  peekApiKey(): number {
    if (this.#sizeBytes < 2) return -1;
    return this.#memory === undefined ? this.#chunk.readInt16BE(this.#at) : this.#memory.readInt16BE(0);
  }

  /** Copies pushed bytes into the buffer of the current frame. */
  #fill(): void {
    for (;;) {
      const wanted = Math.min(this.#chunk.length - this.#at, this.#sizeBytes - this.#filled);
      if (wanted === 0) return;
      const memory = this.#memory as Buffer;
      const copied = this.#chunk.copy(
        this.#filled === memory.length ? this.#grow(memory) : memory,
        this.#filled,
        this.#at,
        this.#at + wanted,
      );
      this.#at += copied;
      this.#filled += copied;
    }
  }

  #grow(memory: Buffer): Buffer {
    const larger = this.#pool.take(Math.min(this.#sizeBytes, Math.max(2 * memory.length, LEAST_GROWTH_BYTES)));
    memory.copy(larger);
    this.#pool.recycle(memory);
    this.#memory = larger;
    return larger;
  }
}
