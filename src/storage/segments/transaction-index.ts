import type { File } from '../../base/index.ts';
import { EntryTable } from './entry-table.ts';
import { getInt64, readInt64, writeInt64 } from '../../wire/index.ts';
import { crc32c } from '../../wire/records/index.ts';

/** Version int16, then producer id, first offset, last offset, last stable offset: int64 each (Kafka's AbortedTxn). */
const ENTRY_BYTES = 34;
const VERSION = 0;

/** A transaction whose abort marker is in the segment; `lastOffset` is the offset of the marker. */
export interface AbortedEntry {
  readonly producerId: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** The last stable offset after this marker: no transaction below it is open. */
  readonly lastStableOffset: number;
}

/** The aborted transactions of one segment, by the offset of their markers. */
export class TransactionIndex {
  readonly #entries: EntryTable;

  constructor(entries: EntryTable = EntryTable.empty(ENTRY_BYTES)) {
    this.#entries = entries;
  }

  /** Parses the content of an index file; undefined if it is not a valid index for the segment with this base offset. */
  static from(bytes: Buffer, baseOffset: number): TransactionIndex | undefined {
    if (bytes.length % ENTRY_BYTES !== 0) return undefined;
    // The method `at` would create an object for each entry, and this loop runs in one turn.
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    let previous = -1;
    for (let at = 0; at < bytes.length; at += ENTRY_BYTES) {
      if (view.getInt16(at) !== VERSION) return undefined;
      const firstOffset = getInt64(view, at + 10);
      const lastOffset = getInt64(view, at + 18);
      const lastStableOffset = getInt64(view, at + 26);
      const isPlausible =
        firstOffset >= 0 &&
        lastStableOffset >= 0 &&
        lastOffset >= baseOffset &&
        lastOffset > previous &&
        firstOffset <= lastOffset;
      if (!isPlausible || lastStableOffset > lastOffset + 1) return undefined;
      previous = lastOffset;
    }
    return new TransactionIndex(EntryTable.of(ENTRY_BYTES, bytes));
  }

  /** Like `from`, without a last entry that a crash has torn. */
  static fromTorn(bytes: Buffer, baseOffset: number): TransactionIndex | undefined {
    return TransactionIndex.from(bytes.subarray(0, bytes.length - (bytes.length % ENTRY_BYTES)), baseOffset);
  }

  get count(): number {
    return this.#entries.count;
  }

  /** Size in memory. */
  get sizeInBytes(): number {
    return this.#entries.sizeInBytes;
  }

  get isWritten(): boolean {
    return this.#entries.isWritten;
  }

  append(entry: AbortedEntry): void {
    const at = this.#entries.add();
    const { bytes } = this.#entries;
    bytes.writeInt16BE(VERSION, at);
    writeInt64(bytes, entry.producerId, at + 2);
    writeInt64(bytes, entry.firstOffset, at + 10);
    writeInt64(bytes, entry.lastOffset, at + 18);
    writeInt64(bytes, entry.lastStableOffset, at + 26);
  }

  at(entry: number): AbortedEntry {
    const at = entry * ENTRY_BYTES;
    const { bytes } = this.#entries;
    return {
      producerId: readInt64(bytes, at + 2),
      firstOffset: readInt64(bytes, at + 10),
      lastOffset: readInt64(bytes, at + 18),
      lastStableOffset: readInt64(bytes, at + 26),
    };
  }

  /** The number of transactions whose markers are before `offset`. */
  countBefore(offset: number): number {
    return this.#entries.partition((at) => readInt64(this.#entries.bytes, at + 18) < offset);
  }

  /** Removes transactions whose markers are at or after `offset`. */
  truncateTo(offset: number): void {
    this.#entries.truncate(this.countBefore(offset));
  }

  /** A 4-byte checksum, stored in a separate file because Kafka's format has none. */
  checksum(): Buffer {
    const checksum = Buffer.alloc(4);
    checksum.writeUInt32BE(crc32c(this.#entries.bytes.subarray(0, this.count * ENTRY_BYTES)));
    return checksum;
  }

  /** Whether `checksum` is that of the first entries, as after a crash, or after Apache Kafka has appended further ones. */
  startsWithChecksum(checksum: Buffer): boolean {
    if (checksum.length !== 4) return false;
    const entry = Buffer.alloc(ENTRY_BYTES);
    for (let at = 0, crc = 0; at < this.count * ENTRY_BYTES; at += ENTRY_BYTES) {
      if (crc === checksum.readUInt32BE()) return true;
      this.#entries.bytes.copy(entry, 0, at, at + ENTRY_BYTES);
      // A CRC continues over further bytes if it is XORed into the first four of them.
      entry.writeInt32LE(entry.readInt32LE() ^ crc);
      crc = crc32c(entry);
    }
    return false;
  }

  toBytes(): Buffer {
    return this.#entries.toBytes();
  }

  writeTo(file: File): void {
    this.#entries.writeTo(file);
  }
}
