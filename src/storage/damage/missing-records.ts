import type { Record, RecordHeader } from '../../wire/records/index.ts';

type Content = Pick<Record, 'timestampMs' | 'key' | 'value'> & { readonly headers: readonly RecordHeader[] };

/**
 * Counts the saved records that a log lacks. Records are equal if their timestamps, keys, values and headers are: the retry of a
 * producer keeps these, but gets another offset, and sometimes another sequence.
 */
export class MissingRecords {
  #maxTimestampMs = -Infinity;
  readonly #counts = new Map<string, number>();

  get isEmpty(): boolean {
    return this.#counts.size === 0;
  }

  add(saved: Content): void {
    const digest = digestOf(saved);
    this.#counts.set(digest, (this.#counts.get(digest) ?? 0) + 1);
    this.#maxTimestampMs = Math.max(this.#maxTimestampMs, saved.timestampMs);
  }

  /** False for the timestamps of later records, which need no comparison. */
  mayHave(timestampMs: number): boolean {
    return timestampMs <= this.#maxTimestampMs;
  }

  /** Removes one equal record. Returns whether there was one. */
  take(record: Content): boolean {
    if (!this.mayHave(record.timestampMs)) return false;
    const digest = digestOf(record);
    const count = this.#counts.get(digest) ?? 0;
    if (count > 1) this.#counts.set(digest, count - 1);
    else this.#counts.delete(digest);
    return count > 0;
  }
}

function digestOf({ timestampMs, key, value, headers }: Content): string {
  const hash = process.getBuiltinModule('node:crypto').createHash('sha256').update(String(timestampMs));
  for (const part of [key, value, ...headers.flatMap((header) => [header.key, header.value])])
    hash.update(` ${part?.length ?? -1} `).update(part ?? '');
  return hash.digest('base64');
}
