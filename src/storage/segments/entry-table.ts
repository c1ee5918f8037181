import type { File } from '../../base/index.ts';

const FIRST_ENTRIES = 16;

/**
 * A table of fixed-size entries in the binary format of an index file. `writeTo` appends the entries that the file does not have
 * yet. The index that owns the table defines the content of the entries.
 */
export class EntryTable {
  readonly #entryBytes: number;
  #bytes: Buffer;
  #count: number;
  /** Number of entries in the file; -1 if the file must be rewritten. */
  #inFile: number;

  private constructor(entryBytes: number, bytes: Buffer, count: number, inFile: number) {
    this.#entryBytes = entryBytes;
    this.#bytes = bytes;
    this.#count = count;
    this.#inFile = inFile;
  }

  /** An empty table, for a new file or to replace an invalid one. */
  static empty(entryBytes: number): EntryTable {
    return new EntryTable(entryBytes, Buffer.alloc(0), 0, -1);
  }

  /** A table with the content of a file; an incomplete last entry is dropped. */
  static of(entryBytes: number, bytes: Buffer): EntryTable {
    const count = Math.floor(bytes.length / entryBytes);
    return new EntryTable(entryBytes, bytes, count, bytes.length % entryBytes === 0 ? count : -1);
  }

  get count(): number {
    return this.#count;
  }

  get sizeInBytes(): number {
    return this.#bytes.length;
  }

  /** The bytes of all entries, read-only. Entry `index` starts at `index * entryBytes`. */
  get bytes(): Buffer {
    return this.#bytes;
  }

  /** A copy of the entries, as in the file. */
  toBytes(): Buffer {
    return Buffer.from(this.#bytes.subarray(0, this.#count * this.#entryBytes));
  }

  /** Adds an entry, to be filled by the caller. Returns its position in `bytes`. */
  add(): number {
    const at = this.#count * this.#entryBytes;
    if (at + this.#entryBytes > this.#bytes.length) {
      const larger = Buffer.alloc(Math.max(FIRST_ENTRIES * this.#entryBytes, this.#bytes.length * 2));
      this.#bytes.copy(larger, 0, 0, at);
      this.#bytes = larger;
    }
    this.#count++;
    return at;
  }

  truncate(count: number): void {
    if (count >= this.#count) return;
    this.#count = count;
    if (count < this.#inFile) this.#inFile = -1;
  }

  get isWritten(): boolean {
    return this.#inFile === this.#count;
  }

  /** Binary search: the number of entries for which `isBefore` is true. They must precede all others. */
  partition(isBefore: (at: number) => boolean): number {
    let low = 0;
    let high = this.#count;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isBefore(middle * this.#entryBytes)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Writes new entries to the file. */
  writeTo(file: File): void {
    if (this.#inFile < 0) {
      file.truncate(0);
      this.#inFile = 0;
    }
    if (this.#inFile === this.#count) return;
    const from = this.#inFile * this.#entryBytes;
    file.write([this.#bytes.subarray(from, this.#count * this.#entryBytes)], from);
    this.#inFile = this.#count;
  }
}
