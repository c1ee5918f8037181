import type { File } from '../../base/index.ts';
import { readInt32 } from '../../wire/index.ts';
import { Bits } from './bits.ts';
import { EntryTable } from './entry-table.ts';
import type { Boundary } from './header-search.ts';

/** Relative offset int32, position int32 (Kafka's OffsetIndex). */
const ENTRY_BYTES = 8;

/**
 * Positions of some of a segment's batches. An entry has a batch's last offset, relative to the segment's base offset, and its
 * position in the file. The index is sparse, with one entry per `index.interval.bytes` of log.
 */
export class OffsetIndex {
  readonly #baseOffset: number;
  readonly #entries: EntryTable;
  /** For each entry, whether its batch directly follows that of the previous entry, so that the log has no batch between them. */
  readonly #isNext = new Bits();
  /** Whether the log may have batches after the batch of the last entry. */
  #hasSkippedBatch: boolean;

  constructor(baseOffset: number, entries?: EntryTable) {
    this.#baseOffset = baseOffset;
    this.#entries = entries ?? EntryTable.empty(ENTRY_BYTES);
    this.#hasSkippedBatch = entries !== undefined;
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
      const nextOffset = readInt32(bytes, at);
      const nextPosition = readInt32(bytes, at + 4);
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
    return this.#entries.sizeInBytes + this.#isNext.sizeInBytes;
  }

  get isWritten(): boolean {
    return this.#entries.isWritten;
  }

  append(lastOffset: number, position: number): void {
    this.#isNext.set(this.count, !this.#hasSkippedBatch);
    this.#hasSkippedBatch = false;
    const at = this.#entries.add();
    this.#entries.bytes.writeInt32BE(lastOffset - this.#baseOffset, at);
    this.#entries.bytes.writeInt32BE(position, at + 4);
  }

  /** Called for a batch that gets no entry. */
  skipBatch(): void {
    this.#hasSkippedBatch = true;
  }

  /** Position of the first batch whose last offset is at least `offset`; undefined if the log must be scanned. */
  positionOf(offset: number): number | undefined {
    const entry = this.floor(offset - 1);
    return entry > 0 && entry < this.count && this.#isNext.has(entry) ? this.positionAt(entry) : undefined;
  }

  /** The last batch boundary at or before `position`; undefined if the log must be scanned. */
  boundaryAtMost(position: number): Boundary | undefined {
    const entry = this.floorOfPosition(position) - 1;
    if (entry <= 0 || !this.#isNext.has(entry)) return undefined;
    const isLast = entry + 1 === this.count;
    if (isLast ? this.#hasSkippedBatch : !this.#isNext.has(entry + 1)) return undefined;
    return { position: this.positionAt(entry), offset: this.offsetAt(entry - 1) + 1 };
  }

  /** Number of entries with an offset of at most `offset`. */
  floor(offset: number): number {
    const relative = offset - this.#baseOffset;
    return this.#entries.partition((at) => readInt32(this.#entries.bytes, at) <= relative);
  }

  /** Number of entries with a position of at most `position`. */
  floorOfPosition(position: number): number {
    return this.#entries.partition((at) => readInt32(this.#entries.bytes, at + 4) <= position);
  }

  offsetAt(entry: number): number {
    return this.#baseOffset + readInt32(this.#entries.bytes, entry * ENTRY_BYTES);
  }

  positionAt(entry: number): number {
    return readInt32(this.#entries.bytes, entry * ENTRY_BYTES + 4);
  }

  /** Removes entries at or after `offset`. */
  truncateTo(offset: number): void {
    const count = this.floor(offset - 1);
    if (count === this.count) return;
    this.#entries.truncate(count);
    this.#hasSkippedBatch = true;
  }

  toBytes(): Buffer {
    return this.#entries.toBytes();
  }

  writeTo(file: File): void {
    this.#entries.writeTo(file);
  }
}

function isZero(bytes: Buffer, entry: number): boolean {
  return readInt32(bytes, entry * ENTRY_BYTES) === 0 && readInt32(bytes, entry * ENTRY_BYTES + 4) === 0;
}
