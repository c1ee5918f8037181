import { isError } from '../../base/index.ts';
import type { ProducerSnapshots } from '../producers/producer-snapshots.ts';
import { assertWholeEnd, floorSegment } from './read-plan.ts';
import { producerStateAt } from '../recovery/replay.ts';
import type { GapBounds } from '../segments/gaps.ts';
import type { Segment } from '../segments/segment.ts';
import type { AbortedEntry, TransactionIndex } from '../segments/transaction-index.ts';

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

/** Fewer aborted transactions fit into the default `max.partition.fetch.bytes`, so this shortens only larger fetches. */
const MAX_LISTED = 8_192;

/**
 * Lowers `to` to the end of abort marker number MAX_LISTED of the range, or of the first later one that `mayEndAt` accepts.
 * @param rebuild as for `findAborted`
 */
export function endOfListable(
  segments: readonly Segment[],
  from: number,
  to: number,
  rebuild: (index: number) => void,
  mayEndAt: (entry: AbortedEntry) => boolean = () => true,
): number {
  if (to - from <= MAX_LISTED) return to;
  let left = MAX_LISTED;
  for (let index = floorSegment(segments, from); (segments[index]?.baseOffset ?? to) < to; index++) {
    const segment = segments[index] as Segment;
    if (!segment.indexes.mayHaveTransactions) continue;
    const transactions = transactionsOf(segment, () => rebuild(index));
    const end = transactions.countBefore(from) + left;
    for (let i = end - 1; i < transactions.count; i++) {
      const entry = transactions.at(i);
      if (entry.lastOffset >= to || mayEndAt(entry)) return Math.min(to, entry.lastOffset + 1);
    }
    left = Math.max(1, end - transactions.count);
  }
  return to;
}

const firstOpenOffsets = new WeakMap<Segment, number>();

/** The first offset of the transactions that are open after the last batch of a closed segment from an earlier process; -1 if unknown. */
export function firstOpenAfter(
  segments: readonly Segment[],
  index: number,
  snapshots: ProducerSnapshots,
  bounds: GapBounds,
): number {
  const [segment, { baseOffset }] = [segments[index] as Segment, segments[index + 1] as Segment];
  const lostFrom = segment.lostFrom(baseOffset, bounds);
  let firstOpen = firstOpenOffsets.get(segment);
  if (firstOpen === undefined) {
    const producers =
      lostFrom === undefined ? snapshots.at(baseOffset) : producerStateAt(segments, snapshots, lostFrom);
    firstOpen = producers === undefined ? -1 : (producers.firstOpenOffset() ?? Infinity);
    firstOpenOffsets.set(segment, firstOpen);
  }
  return firstOpen;
}

/**
 * The number of leading segments that contain all markers of the transactions with records between two offsets.
 * @throws FileError, CorruptSegmentError if one of them is open where batches are lost: without its marker it would look committed
 */
export function segmentsWithMarkers(
  segments: readonly Segment[],
  snapshots: ProducerSnapshots,
  bounds: GapBounds,
  from: number,
  to: number,
): number {
  for (let index = floorSegment(segments, from); index < segments.length - 1; index++) {
    const [segment, { baseOffset }] = [segments[index] as Segment, segments[index + 1] as Segment];
    if (segment.isEndKnown) break;
    if (firstOpenAfter(segments, index, snapshots, bounds) < to) assertWholeEnd(segment, baseOffset, bounds);
    else if (baseOffset >= to) return index + 1;
  }
  return segments.length;
}

/** The segment's index of aborted transactions. @param rebuild called first if it is invalid */
export function transactionsOf(segment: Segment, rebuild: () => void): TransactionIndex {
  try {
    return segment.indexes.transactions();
  } catch (error) {
    if (!isError(error, 'CorruptSegmentError')) throw error;
    rebuild();
    return segment.indexes.transactions();
  }
}
