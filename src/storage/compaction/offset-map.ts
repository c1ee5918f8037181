import { assert } from '../../base/index.ts';
import { md5 } from './md5.ts';

/** Four words of hash and two of offset. */
const ENTRY_WORDS = 6;
const ENTRY_BYTES = ENTRY_WORDS * 4;
/** Number of slots tried at positions taken from the hash, before linear probing starts. */
const SCATTERED_PROBES = 16;

/**
 * The last offset of each key in a section of a log, with limited memory (Kafka's SkimpyOffsetMap). An entry has a 16-byte hash
 * of the key and takes 24 bytes. Entries are never removed.
 */
export class OffsetMap {
  readonly slots: number;
  /** Entries follow each other. Offsets are stored plus one, so that a free slot contains zeros. */
  readonly #words: Int32Array;
  readonly #hash = new Int32Array(4);
  #size = 0;
  #latestOffset = -1;

  /**
   * @param maxBytes memory limit
   * @param entries maximum number of entries; no more memory is allocated than they need
   * @param loadFactor maximum fill ratio
   */
  constructor(maxBytes: number, entries: number, loadFactor: number) {
    const wanted = Math.ceil(entries / loadFactor) + 1;
    this.slots = Math.max(1, Math.min(Math.floor(maxBytes / ENTRY_BYTES), wanted));
    this.#words = new Int32Array(this.slots * ENTRY_WORDS);
  }

  /** Number of keys. */
  get size(): number {
    return this.#size;
  }

  /** All keys up to this offset are in the map; -1 if it is empty. */
  get latestOffset(): number {
    return this.#latestOffset;
  }

  /** Sets the offset of the key `bytes[from, to)`. It must be higher than all previous offsets. */
  put(bytes: Uint8Array, from: number, to: number, offset: number): void {
    md5(bytes, from, to, this.#hash);
    this.#replace(offset);
  }

  /** Like `put`, for a key with the hash `hashes[from, from + 4)`. Returns the previous offset, or -1. */
  putHash(hashes: Int32Array, from: number, offset: number): number {
    const hash = this.#hash;
    for (let word = 0; word < hash.length; word++) hash[word] = hashes[from + word] as number;
    return this.#replace(offset);
  }

  #replace(offset: number): number {
    const words = this.#words;
    const at = this.#find();
    assert(at >= 0, 'the offset map is not full');
    const before = this.#offsetAt(at);
    if (before < 0) {
      this.#size++;
      words.set(this.#hash, at);
    }
    words[at + 4] = Math.floor((offset + 1) / 2 ** 32);
    words[at + 5] = (offset + 1) | 0;
    this.#latestOffset = offset;
    return before;
  }

  /** -1 if the slot is free. */
  #offsetAt(at: number): number {
    return (this.#words[at + 4] as number) * 2 ** 32 + ((this.#words[at + 5] as number) >>> 0) - 1;
  }

  /** The last offset of the key `bytes[from, to)`, or -1. */
  get(bytes: Uint8Array, from: number, to: number): number {
    if (this.#size === 0) return -1;
    md5(bytes, from, to, this.#hash);
    const at = this.#find();
    return at < 0 ? -1 : this.#offsetAt(at);
  }

  /** The position of the entry with `#hash`, or of a free slot for it; -1 if all slots are taken by other keys. */
  #find(): number {
    const [words, hash, slots] = [this.#words, this.#hash, this.slots];
    const h0 = hash[0] as number;
    const h1 = hash[1] as number;
    const h2 = hash[2] as number;
    const h3 = hash[3] as number;
    // Scaling the hash to the number of slots is ten times as fast as a remainder.
    const perWord = slots / 2 ** 32;
    let slot = 0;
    for (let probe = 0; probe < slots + SCATTERED_PROBES; probe++) {
      if (probe < SCATTERED_PROBES) slot = Math.floor(((h0 + Math.imul(probe, h1)) >>> 0) * perWord);
      else if (++slot === slots) slot = 0;
      const at = slot * ENTRY_WORDS;
      if (words[at + 4] === 0 && words[at + 5] === 0) return at;
      if (words[at] === h0 && words[at + 1] === h1 && words[at + 2] === h2 && words[at + 3] === h3) return at;
    }
    return -1;
  }
}
