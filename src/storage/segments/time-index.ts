import type { File } from '../../base/index.ts';
import { EntryTable } from './entry-table.ts';
import { readInt64, writeInt64 } from '../../wire/index.ts';
import type { RecordBatch } from '../../wire/records/index.ts';

/** Timestamp int64, relative offset int32 (Kafka's TimeIndex). */
const ENTRY_BYTES = 12;

/** The maximum timestamp of a segment; -1 without timestamps. */
export interface LargestTimestamp {
  readonly timestampMs: number;
  /**
   * The last offset of the batch with this timestamp. In an index that Apache Kafka 3 wrote, it may be an earlier offset of the
   * batch.
   */
  readonly offset: number;
}

/** The maximum timestamp up to certain points of a segment, each with the last offset of its batch. Both are ascending. */
export class TimeIndex {
  readonly #baseOffset: number;
  readonly #entries: EntryTable;

  constructor(baseOffset: number, entries: EntryTable = EntryTable.empty(ENTRY_BYTES)) {
    this.#baseOffset = baseOffset;
    this.#entries = entries;
  }

  /** Parses the content of an index file; undefined if it is not a valid index. */
  static from(baseOffset: number, bytes: Buffer): TimeIndex | undefined {
    const entries = EntryTable.of(ENTRY_BYTES, bytes);
    // After a crash, the preallocated file of Apache Kafka has zeros after the last entry.
    let count = entries.count;
    while (count > 0 && isZero(bytes, count - 1)) count--;
    entries.truncate(count);
    let timestamp = -1;
    let offset = -1;
    for (let at = 0; at < count * ENTRY_BYTES; at += ENTRY_BYTES) {
      const nextTimestamp = readInt64(bytes, at);
      const nextOffset = bytes.readInt32BE(at + 8);
      if (nextTimestamp <= timestamp || nextOffset <= offset) return undefined;
      timestamp = nextTimestamp;
      offset = nextOffset;
    }
    return new TimeIndex(baseOffset, entries);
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

  /** Adds the entry only if both its timestamp and its offset are higher than those of the last one. */
  append(timestampMs: number, offset: number): void {
    const last = this.count - 1;
    if (last >= 0 && (timestampMs <= this.timestampAt(last) || offset <= this.offsetAt(last))) return;
    if (timestampMs < 0) return;
    const at = this.#entries.add();
    writeInt64(this.#entries.bytes, timestampMs, at);
    this.#entries.bytes.writeInt32BE(offset - this.#baseOffset, at + 8);
  }

  /** Number of entries with a timestamp below `timestampMs` and an offset below `endOffset`. */
  countBelow(timestampMs: number, endOffset: number): number {
    const { bytes } = this.#entries;
    const end = endOffset - this.#baseOffset;
    return this.#entries.partition((at) => readInt64(bytes, at) < timestampMs && bytes.readInt32BE(at + 8) < end);
  }

  /** The last entry; -1 for both fields if there is none. */
  largest(): LargestTimestamp {
    const last = this.count - 1;
    return last < 0
      ? { timestampMs: -1, offset: -1 }
      : { timestampMs: this.timestampAt(last), offset: this.offsetAt(last) };
  }

  timestampAt(entry: number): number {
    return readInt64(this.#entries.bytes, entry * ENTRY_BYTES);
  }

  offsetAt(entry: number): number {
    return this.#baseOffset + this.#entries.bytes.readInt32BE(entry * ENTRY_BYTES + 8);
  }

  /**
   * Whether the log has a batch with the timestamp and the offset of this entry. Apache Kafka 3 wrote the offset of a record within
   * the batch instead of its last offset.
   */
  matchesLog(entry: number, log: { headerAt(offset: number): RecordBatch | undefined }): boolean {
    const offset = this.offsetAt(entry);
    const header = log.headerAt(offset);
    return header !== undefined && header.baseOffset <= offset && header.maxTimestamp === this.timestampAt(entry);
  }

  /** Removes entries at or after `offset`. */
  truncateTo(offset: number): void {
    const relative = offset - this.#baseOffset;
    this.#entries.truncate(this.#entries.partition((at) => this.#entries.bytes.readInt32BE(at + 8) < relative));
  }

  toBytes(): Buffer {
    return this.#entries.toBytes();
  }

  writeTo(file: File): void {
    this.#entries.writeTo(file);
  }
}

function isZero(bytes: Buffer, entry: number): boolean {
  return readInt64(bytes, entry * ENTRY_BYTES) === 0 && bytes.readInt32BE(entry * ENTRY_BYTES + 8) === 0;
}
