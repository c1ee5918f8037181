import type { File, WaitingWork } from '../../base/index.ts';
import { visitingRecords, type RecordCursor } from '../../wire/records/index.ts';
import { Bits } from './bits.ts';
import type { CleaningPace } from '../segments/cleaning-pace.ts';
import { md5 } from './md5.ts';
import { OffsetMap } from './offset-map.ts';

/** Keys are partitioned by the first byte of their hash. Each part is processed with its own map. */
const PARTS = 256;
/** Four words of hash and the record number. */
const ENTRY_WORDS = 5;
const ENTRY_BYTES = ENTRY_WORDS * 4;
/** Number of entries in 64 KiB. */
const MOST_BLOCK_ENTRIES = 3276;
const ENTRIES_BETWEEN_RESTS = 512;

/** The entries of one part: blocks in the file, then entries of a block that is not full yet. */
interface Part {
  readonly blocks: number[];
  waiting: Int32Array;
  words: number;
}

/**
 * Finds the records that a newer record with the same key replaces, for logs with more distinct keys than fit into one offset
 * map. Its time grows linearly with the number of records, whereas repeated passes with a full map would compare all earlier
 * records each time. The hashes of the keys are stored in a temporary file, 20 bytes per record.
 *
 * Records are identified by their number, counted from 0 in log order.
 */
export class KeySorter {
  readonly #file: File;
  readonly #blockWords: number;
  readonly #parts: Part[];
  readonly #hash = new Int32Array(4);
  #full: { readonly part: Part; readonly block: Int32Array }[] = [];
  #fileBytes = 0;
  #records = 0;
  /** Maximum number of records: half of the memory holds one bit per record, the other half the map for one part. */
  readonly mostRecords: number;

  /** @param maxBytes approximate memory limit */
  constructor(file: File, maxBytes: number) {
    this.#file = file;
    const entries = Math.floor(maxBytes / 4 / PARTS / ENTRY_BYTES);
    this.#blockWords = Math.min(Math.max(entries, 1), MOST_BLOCK_ENTRIES) * ENTRY_WORDS;
    this.#parts = Array.from({ length: PARTS }, () => ({ blocks: [], waiting: new Int32Array(0), words: 0 }));
    this.mostRecords = Math.min(maxBytes * 2, 2 ** 32);
  }

  /** Number of records processed. */
  get records(): number {
    return this.#records;
  }

  /** Adds the records of a batch. */
  *adding(cursor: RecordCursor): WaitingWork {
    const { bytes } = cursor;
    yield* visitingRecords(cursor, () => {
      if (cursor.keyBytes < 0) this.#records++;
      else this.#add(bytes, cursor.keyAt, cursor.keyAt + cursor.keyBytes);
      return true;
    });
  }

  #add(bytes: Uint8Array, from: number, to: number): void {
    const hash = this.#hash;
    md5(bytes, from, to, hash);
    const part = this.#parts[(hash[0] as number) >>> 24] as Part;
    if (part.words === part.waiting.length) {
      if (part.words > 0) this.#full.push({ part, block: part.waiting });
      part.waiting = new Int32Array(this.#blockWords);
      part.words = 0;
    }
    part.waiting.set(hash, part.words);
    part.waiting[part.words + 4] = this.#records++;
    part.words += ENTRY_WORDS;
  }

  /** Counts records that replace no others, without adding their keys. */
  pass(records: number): void {
    this.#records += records;
  }

  /** Writes full blocks. Returns the number of bytes written. @throws FileError */
  async write(): Promise<number> {
    const full = this.#full;
    this.#full = [];
    for (const { part, block } of full) {
      await this.#file.writeLater(bytesOf(block), this.#fileBytes);
      part.blocks.push(this.#fileBytes);
      this.#fileBytes += block.byteLength;
    }
    return full.length * this.#blockWords * 4;
  }

  /**
   * The numbers of all records that a newer record replaces.
   * @param afterPause called after each pause; throws to stop the search
   * @throws FileError
   */
  async replaced(pace: CleaningPace, afterPause: () => void): Promise<Bits> {
    await this.write();
    const replaced = new Bits();
    const block = new Int32Array(this.#blockWords);
    for (const { blocks, waiting, words } of this.#parts) {
      const entries = (blocks.length * this.#blockWords + words) / ENTRY_WORDS;
      const map = new OffsetMap(Infinity, entries, 0.75);
      for (const position of [...blocks, undefined]) {
        if (position !== undefined) {
          await this.#file.readLater(bytesOf(block), position);
          await pace.moved(block.byteLength);
          afterPause();
        }
        const [from, end] = position === undefined ? [waiting, words] : [block, block.length];
        for (let at = 0; at < end; at += ENTRY_WORDS) {
          const before = map.putHash(from, at, (from[at + 4] as number) >>> 0);
          if (before >= 0) replaced.set(before, true);
          if (at % (ENTRIES_BETWEEN_RESTS * ENTRY_WORDS) === 0 && pace.isSliceOver) {
            await pace.rest();
            afterPause();
          }
        }
      }
    }
    return replaced;
  }
}

function bytesOf(words: Int32Array): Uint8Array {
  return new Uint8Array(words.buffer, words.byteOffset, words.byteLength);
}
