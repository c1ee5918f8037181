import type { Client } from '../client.ts';
import { partitionName, type PartitionOffset } from '../partitions.ts';
import type { ConsumedRecord, OffsetRange } from './fetched-records.ts';
import { readRanges, type ReaderOptions } from './reader.ts';

/**
 * During a read, compaction can remove a record because its key has a new one after the end of the range. The reader then gets
 * neither. This class collects where such replacements can be: the cleaner reads only up to the last stable offset.
 */
export class Replacements {
  readonly #ends = new Map<string, number>();

  /** The option of a reader. */
  readonly onGap = (stableEnd: PartitionOffset): void => {
    this.#ends.set(partitionName(stableEnd), stableEnd.offset);
  };

  /** Returns what remains to be read after these ranges, and forgets their gaps. */
  takeAfter<R extends OffsetRange>(ranges: readonly R[]): R[] {
    const rest = ranges.map((each) => ({ ...each, offset: each.end, end: this.#ends.get(partitionName(each)) ?? 0 }));
    this.#ends.clear();
    return rest.filter(({ offset, end }) => offset < end);
  }
}

/** Like `readRanges`, but continues after a range until no key can be missing. Its caller must be faster than the producers. */
export async function* readAllKeys(
  client: Client,
  ranges: readonly OffsetRange[],
  options?: ReaderOptions,
): AsyncGenerator<ConsumedRecord[], void> {
  const replacements = new Replacements();
  for (let rest = ranges; rest.length > 0; rest = replacements.takeAfter(rest))
    yield* readRanges(client, rest, { ...options, onGap: replacements.onGap });
}
