import { assert } from '../base/index.ts';
import { setInt64 } from './int64.ts';
import { isInMemory, type Chunk } from './later-bytes.ts';
import { WireError } from './wire-error.ts';

const LONGEST_STRING = 0x7fff;
/**
 * Text of up to this many characters takes at most 126 bytes of UTF-8, so its length plus 1 fits into a varint of one
 * byte.
 */
const ONE_BYTE_LENGTH = 42;
/** Byte fields longer than this are passed by reference. Measured: up to this size copying is cheaper. */
const COPIED_AT_MOST = 512;
/** A scratch buffer larger than this is released after its message. */
const SCRATCH_KEPT = 1 << 20;

/**
 * An append-only buffer. Values are written to a scratch buffer that the next message reuses. Byte fields over 512 bytes
 * are kept by reference, so record batches of a Fetch response are not copied; they must not change until the chunks of
 * `finish` were sent.
 */
export class Writer {
  buffer: Buffer;
  view: DataView;
  position = 0;
  private splices: { at: number; chunk: Chunk }[] = [];
  private splicedBytes = 0;
  private openSections = 0;
  private readonly initialCapacity: number;

  constructor(initialCapacity = 64 * 1024) {
    this.initialCapacity = initialCapacity;
    this.buffer = Buffer.allocUnsafeSlow(initialCapacity);
    this.view = new DataView(this.buffer.buffer, this.buffer.byteOffset, this.buffer.byteLength);
  }

  /** Bytes written since the last `finish` or `reset`, including those passed by reference. */
  get length(): number {
    return this.position + this.splicedBytes;
  }

  /** Reserves `size` bytes and returns the view to write them to. */
  room(size: number): DataView {
    if (this.position + size > this.buffer.length) {
      this.resize(Math.max(this.buffer.length * 2, this.position + size));
    }
    return this.view;
  }

  private resize(capacity: number): void {
    const next = Buffer.allocUnsafeSlow(capacity);
    this.buffer.copy(next, 0, 0, this.position);
    this.buffer = next;
    this.view = new DataView(next.buffer, next.byteOffset, next.byteLength);
  }

  bool(value: boolean): void {
    this.room(1).setUint8(this.position++, value ? 1 : 0);
  }

  int8(value: number): void {
    this.room(1).setInt8(this.position++, value);
  }

  int16(value: number): void {
    this.room(2).setInt16(this.position, value);
    this.position += 2;
  }

  uint16(value: number): void {
    this.room(2).setUint16(this.position, value);
    this.position += 2;
  }

  int32(value: number): void {
    this.room(4).setInt32(this.position, value);
    this.position += 4;
  }

  uint32(value: number): void {
    this.room(4).setUint32(this.position, value);
    this.position += 4;
  }

  int64(value: number): void {
    setInt64(this.room(8), this.position, value);
    this.position += 8;
  }

  bigint64(value: bigint): void {
    this.room(8).setBigInt64(this.position, value);
    this.position += 8;
  }

  float64(value: number): void {
    this.room(8).setFloat64(this.position, value);
    this.position += 8;
  }

  uvarint(value: number): void {
    this.room(5);
    let rest = value;
    while (rest > 0x7f) {
      this.buffer[this.position++] = (rest & 0x7f) | 0x80;
      rest >>>= 7;
    }
    this.buffer[this.position++] = rest;
  }

  uuid(value: string): void {
    this.room(16);
    const written = value.length === 22 ? this.buffer.write(value, this.position, 16, 'base64url') : 0;
    if (written !== 16) throw new WireError(`'${value}' is no uuid in base64url`);
    this.position += 16;
  }

  string(value: string): void {
    const at = this.position;
    this.room(2 + value.length * 3);
    this.position += 2;
    this.text(value);
    this.view.setInt16(at, this.position - at - 2);
  }

  compactString(value: string): void {
    if (value.length > ONE_BYTE_LENGTH) {
      this.uvarint(Buffer.byteLength(value) + 1);
      this.room(value.length * 3);
      this.text(value);
      return;
    }
    const at = this.position;
    this.room(1 + value.length * 3);
    this.position += 1;
    this.text(value);
    this.buffer[at] = this.position - at;
  }

  /** Writes UTF-8 into reserved space. Short ASCII text is encoded in JavaScript, which is faster than a native call. */
  private text(value: string): void {
    const start = this.position;
    if (value.length <= 32) {
      let at = start;
      let i = 0;
      for (; i < value.length; i++) {
        const code = value.charCodeAt(i);
        if (code > 0x7f) break;
        this.buffer[at++] = code;
      }
      if (i === value.length) {
        this.position = at;
        return;
      }
    }
    const size = this.buffer.write(value, start, 'utf8');
    if (size > LONGEST_STRING) throw new WireError(`string of ${size} bytes, ${LONGEST_STRING} are allowed`);
    this.position = start + size;
  }

  raw(value: Chunk): void {
    // Within a section everything is copied: closeSection measures the body in the scratch buffer, and may move it.
    if (value.length > COPIED_AT_MOST && this.openSections === 0) {
      this.splices.push({ at: this.position, chunk: value });
      this.splicedBytes += value.length;
      return;
    }
    assert(isInMemory(value), 'streamed bytes are passed by reference');
    this.room(value.length);
    this.buffer.set(value, this.position);
    this.position += value.length;
  }

  /** Opens a length-prefixed section and reserves one byte for the length. */
  openSection(): number {
    this.room(1);
    this.openSections++;
    return this.position++;
  }

  /** Writes the section's length, and moves its body if the length takes more than one byte. */
  closeSection(at: number): void {
    const size = this.position - at - 1;
    let extra = 0;
    for (let rest = size >>> 7; rest > 0; rest >>>= 7) extra++;
    if (extra > 0) {
      this.room(extra);
      this.buffer.copyWithin(at + 1 + extra, at + 1, this.position);
    }
    this.position = at;
    this.uvarint(size);
    this.position = at + 1 + extra + size;
    this.openSections--;
  }

  /**
   * Returns everything written as chunks for one `writev`, and resets the writer. Must not be called after writing
   * streamed bytes.
   */
  finish(): Buffer[] {
    const chunks = this.finishChunks();
    assert(chunks.every(isInMemory), 'a message without streamed bytes');
    return chunks;
  }

  /** Returns everything written as one buffer, and resets the writer. */
  finishWhole(): Buffer {
    const chunks = this.finish();
    return chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks);
  }

  /** Returns everything written, which may include streamed bytes, and resets the writer. */
  finishChunks(): Chunk[] {
    const scratch = Buffer.allocUnsafe(this.position);
    this.buffer.copy(scratch, 0, 0, this.position);
    const chunks: Chunk[] = [];
    let from = 0;
    for (const { at, chunk } of this.splices) {
      if (at > from) chunks.push(scratch.subarray(from, at));
      chunks.push(chunk);
      from = at;
    }
    if (from < scratch.length || chunks.length === 0) chunks.push(from === 0 ? scratch : scratch.subarray(from));
    this.reset();
    return chunks;
  }

  /** Discards everything written. Required after an encoder threw. */
  reset(): void {
    this.position = 0;
    this.openSections = 0;
    this.splicedBytes = 0;
    if (this.splices.length > 0) this.splices = [];
    if (this.buffer.length > SCRATCH_KEPT) this.resize(this.initialCapacity);
  }
}
