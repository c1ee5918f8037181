import type { SegmentContext } from '../segments/segment-context.ts';
import { syncing, type DiskSteps, type FileSystem } from '../../base/index.ts';
import type { RecordBatch } from '../../wire/records/index.ts';
import type { LeaderEpochs } from '../leader-epochs.ts';
import type { ProducerSnapshots } from '../producers/producer-snapshots.ts';
import { ProducerStates, type CompletedTransaction } from '../producers/producer-state.ts';
import { hasLostEnd } from '../segments/lost-end.ts';
import type { Segment } from '../segments/segment.ts';

/** Calls `visit` for each whole batch between the two offsets. */
export function replay(
  segments: readonly Segment[],
  from: number,
  to: number,
  visit: (batch: RecordBatch) => void,
): void {
  for (const [index, segment] of segments.entries()) {
    const next = segments[index + 1]?.baseOffset ?? Infinity;
    if (next <= from || segment.baseOffset >= to) continue;
    const scan = segment.scan(segment.positionOf(from, segment.size), segment.size);
    for (let batch = scan.next(); batch !== undefined; batch = scan.next()) {
      if (batch.nextOffset <= to) visit(batch);
      if (batch.nextOffset >= to) break;
    }
    if (scan.problem !== undefined) throw segment.corrupt(scan.problem.position, scan.problem.message);
  }
}

/** The producer state as it was when the log ended at `offset`. */
export function producerStateAt(
  segments: readonly Segment[],
  snapshots: ProducerSnapshots,
  offset: number,
): ProducerStates {
  const start = (segments[0] as Segment).baseOffset;
  const producers = snapshots.latestAtMost(offset) ?? new ProducerStates(start);
  replay(segments, Math.max(producers.endOffset, start), offset, (batch) => producers.update(batch));
  producers.endOffset = offset;
  return producers;
}

/**
 * Checks the crc of each batch of a segment, and then calls `visit` for it.
 * @throws FileError, CorruptSegmentError
 */
export function verifyBatches(segment: Segment, visit?: (batch: RecordBatch) => void): void {
  const scan = segment.scan(0, segment.size);
  for (let batch = scan.next(); batch !== undefined; batch = scan.next()) {
    if (!batch.isValid())
      throw segment.corrupt(scan.position, `the crc of the batch at offset ${batch.baseOffset} does not match`);
    visit?.(batch);
  }
  if (scan.problem !== undefined) throw segment.corrupt(scan.problem.position, scan.problem.message);
}

/**
 * The transactions whose abort markers are in segment number `index`. Advances `producers` from its start to its end.
 * @throws FileError, CorruptSegmentError
 */
export function abortedIn(
  fs: FileSystem,
  segments: readonly Segment[],
  index: number,
  producers: ProducerStates,
): CompletedTransaction[] {
  const segment = segments[index] as Segment;
  const { baseOffset, size } = segment;
  const content = { baseOffset, size, nextOffset: baseOffset, maxTimestampMs: -1 };
  const aborted: CompletedTransaction[] = [];
  verifyBatches(segment, (batch) => {
    const completed = producers.update(batch);
    producers.forgetCompletedBefore(batch.nextOffset);
    if (completed?.isAborted === true) aborted.push(completed);
    content.nextOffset = batch.nextOffset;
    content.maxTimestampMs = Math.max(content.maxTimestampMs, batch.maxTimestamp);
  });
  // A rebuilt index would lack the lost abort markers, and a repair would then commit their transactions.
  const endsEarly = content.nextOffset < (segments[index + 1]?.baseOffset ?? 0);
  if (endsEarly && hasLostEnd(fs, (suffix) => segment.path(suffix), content))
    throw segment.corrupt(size, 'the segment is shorter than its indexes');
  return aborted;
}

/**
 * Rebuilds a segment's index of aborted transactions from the batches after the latest producer snapshot before the segment. Returns
 * the steps that sync it.
 */
export function rebuildTransactions(
  { fs, entries }: SegmentContext,
  segments: readonly Segment[],
  index: number,
  snapshots: ProducerSnapshots,
): DiskSteps {
  const segment = segments[index] as Segment;
  const producers = producerStateAt(segments, snapshots, segment.baseOffset);
  const aborted = abortedIn(fs, segments, index, producers);
  // Only now, because a damaged batch would leave an index that lacks the later transactions.
  const transactions = segment.indexes.restartTransactions();
  for (const each of aborted) transactions.append(each);
  segment.writeIndexes();
  // Recovery does not rebuild missing entries below the recovery point.
  return syncing(segment.indexes, entries);
}

/** Records the leader epoch of a batch, if it is a new one. */
export function addLeaderEpoch(epochs: LeaderEpochs, batch: RecordBatch): void {
  const epoch = batch.partitionLeaderEpoch;
  if (epoch > epochs.latest) epochs.assign(epoch, batch.baseOffset);
}
