import { controlRecordTypeOf, type Record, type RecordBatch } from '../../wire/records/index.ts';
import { decoded } from './decoded.ts';

/** More offsets than this are checked at once, which bounds the memory. */
const MAX_OFFSETS = 200_000;

const hashOf = (key: Buffer): string =>
  process.getBuiltinModule('node:crypto').createHash('sha256').update(key).digest('base64').slice(0, 22);

/**
 * The records of a copy that the source has compacted away since. They make no difference to a consumer, unless one is the last value
 * of its key: then the copy lacks a tombstone.
 */
export class CompactedAway {
  /** The offsets that may be the last value, by the hash of their key. */
  readonly #offsets = new Map<string, number[]>();
  readonly #batchesFrom: (offset: number) => Iterable<RecordBatch>;
  #count = 0;
  #from = Infinity;
  #outdated: number | undefined;

  /** @param batchesFrom reads the copy */
  constructor(batchesFrom: (offset: number) => Iterable<RecordBatch>) {
    this.#batchesFrom = batchesFrom;
  }

  add(batch: RecordBatch, records: readonly Record[]): void {
    if (batch.isControl) return;
    for (const { key, value, offset } of records) {
      if (key === null || value === null) continue;
      const hash = hashOf(key);
      const earlier = this.#offsets.get(hash) ?? [];
      // A record of a transaction may be aborted, and then replaces nothing.
      if (!batch.isTransactional) this.#count -= earlier.splice(0).length;
      earlier.push(offset);
      this.#offsets.set(hash, earlier);
      this.#count++;
      this.#from = Math.min(this.#from, offset);
    }
    if (this.#count > MAX_OFFSETS) this.outdatedOffset();
  }

  /** The offset of a record that is the last value of its key in the copy, but is absent at the source. */
  outdatedOffset(): number | undefined {
    if (this.#count === 0) return this.#outdated;
    const lastOffsets = new Map<string, number>();
    const uncommitted = new Map<number, Map<string, number>>();
    for (const batch of this.#batchesFrom(this.#from)) {
      const { producerId } = batch;
      const open = uncommitted.get(producerId) ?? new Map<string, number>();
      if (batch.isTransactional) uncommitted.set(producerId, open);
      for (const { key, offset } of decoded(batch))
        if (batch.isControl) {
          uncommitted.delete(producerId);
          if (controlRecordTypeOf(key) !== 'COMMIT') continue;
          for (const [hash, last] of open) lastOffsets.set(hash, Math.max(last, lastOffsets.get(hash) ?? -1));
        } else if (key !== null && this.#offsets.has(hashOf(key)))
          (batch.isTransactional ? open : lastOffsets).set(hashOf(key), offset);
    }
    for (const [hash, last] of lastOffsets)
      if (this.#offsets.get(hash)?.includes(last) === true) this.#outdated ??= last;
    this.#offsets.clear();
    this.#count = 0;
    this.#from = Infinity;
    return this.#outdated;
  }
}
