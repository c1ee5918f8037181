import { floorSegment } from './read-plan.ts';
import type { Segment } from '../segments/segment.ts';
import type { AbortedEntry, TransactionIndex } from '../segments/transaction-index.ts';
import { CorruptSegmentError } from '../segments/corrupt-segment-error.ts';

/**
 * The aborted transactions with records between two offsets, by first offset. A segment's index lists the transactions whose
 * markers are in that segment, so the search continues through later segments until no transaction of the range is open.
 * @param rebuild rebuilds the index of segment number `index` if it is invalid
 */
export function findAborted(
  segments: readonly Segment[],
  from: number,
  to: number,
  rebuild: (index: number) => void,
): AbortedEntry[] {
  const found: AbortedEntry[] = [];
  search: for (let index = floorSegment(segments, from); index < segments.length; index++) {
    const segment = segments[index] as Segment;
    if (!segment.indexes.mayHaveTransactions) continue;
    const transactions = transactionsOf(segment, () => rebuild(index));
    for (let i = transactions.countBefore(from); i < transactions.count; i++) {
      const entry = transactions.at(i);
      if (entry.firstOffset < to) found.push(entry);
      if (entry.lastStableOffset >= to) break search;
    }
  }
  return found.sort((a, b) => a.firstOffset - b.firstOffset);
}

/** The segment's index of aborted transactions. @param rebuild called first if it is invalid */
export function transactionsOf(segment: Segment, rebuild: () => void): TransactionIndex {
  try {
    return segment.indexes.transactions();
  } catch (error) {
    if (!(error instanceof CorruptSegmentError)) throw error;
    rebuild();
    return segment.indexes.transactions();
  }
}
