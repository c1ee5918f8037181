import type { File } from '../../base/index.ts';
import { EntryTable } from './entry-table.ts';

/** Relative offset int32, position int32 (Kafka's OffsetIndex). */
const ENTRY_BYTES = 8;

/**
 * Positions of some of a segment's batches. An entry has a batch's last offset, relative to the segment's base offset, and its
 * position in the file. The index is sparse, with one entry per `index.interval.bytes` of log.
 */
export class OffsetIndex {
  readonly #baseOffset: number;
  readonly #entries: EntryTable;

  constructor(baseOffset: number, entries?: EntryTable) {
    this.#baseOffset = baseOffset;
    this.#entries = entries ?? EntryTable.empty(ENTRY_BYTES);
  }

  /** Parses the content of an index file; undefined if it is not a valid index for a log of `logBytes` bytes. */
  static from(baseOffset: number, bytes: Buffer, logBytes: number): OffsetIndex | undefined {
    const entries = EntryTable.of(ENTRY_BYTES, bytes);
    // After a crash, the preallocated file of Apache Kafka has zeros after the last entry.
    let count = entries.count;
    while (count > 0 && isZero(bytes, count - 1)) count--;
    entries.truncate(count);
    let offset = -1;
    let position = -1;
    for (let at = 0; at < count * ENTRY_BYTES; at += ENTRY_BYTES) {
      const nextOffset = bytes.readInt32BE(at);
      const nextPosition = bytes.readInt32BE(at + 4);
      if (nextOffset <= offset || nextPosition <= position) return undefined;
      offset = nextOffset;
      position = nextPosition;
    }
    return position >= logBytes && count > 0 ? undefined : new OffsetIndex(baseOffset, entries);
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

  append(lastOffset: number, position: number): void {
    const at = this.#entries.add();
    this.#entries.bytes.writeInt32BE(lastOffset - this.#baseOffset, at);
    this.#entries.bytes.writeInt32BE(position, at + 4);
  }

  /** Number of entries with an offset of at most `offset`. */
  floor(offset: number): number {
    const relative = offset - this.#baseOffset;
    return this.#entries.partition((at) => this.#entries.bytes.readInt32BE(at) <= relative);
  }

  /** Number of entries with a position of at most `position`. */
  floorOfPosition(position: number): number {
    return this.#entries.partition((at) => this.#entries.bytes.readInt32BE(at + 4) <= position);
  }

  offsetAt(entry: number): number {
    return this.#baseOffset + this.#entries.bytes.readInt32BE(entry * ENTRY_BYTES);
  }

  positionAt(entry: number): number {
    return this.#entries.bytes.readInt32BE(entry * ENTRY_BYTES + 4);
  }

  /** Removes entries at or after `offset`. */
  truncateTo(offset: number): void {
    this.#entries.truncate(this.floor(offset - 1));
  }

  toBytes(): Buffer {
    return this.#entries.toBytes();
  }

  writeTo(file: File): void {
    this.#entries.writeTo(file);
  }
}

function isZero(bytes: Buffer, entry: number): boolean {
  return bytes.readInt32BE(entry * ENTRY_BYTES) === 0 && bytes.readInt32BE(entry * ENTRY_BYTES + 4) === 0;
}
