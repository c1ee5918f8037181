import type { LogState } from './log-state.ts';
import { FileError, nextTurn } from '../base/index.ts';
import {
  MAX_DECOMPRESSED_BYTES,
  isCompressionReady,
  openRecords,
  prepareCompression,
  type RecordBatch,
} from '../wire/records/index.ts';
import type { TimestampOffset } from './segments/log-types.ts';
import { assertWholeEnd, endOfReadable, type ReadView } from './read-plan.ts';
import { SUFFIX } from './segments/file-names.ts';
import { HeaderScan } from './segments/segment-scan.ts';
import type { Segment } from './segments/segment.ts';

/** The time index has no entries for batches whose timestamps do not rise, so a search may pass a whole segment. */
const HEADERS_PER_TURN = 512;

/** @throws FileError if the log was closed or truncated during a search */
function assertUnchanged(log: LogState, view: ReadView): void {
  if (log.isUnavailable || log.compaction.truncations !== view.truncations)
    throw new FileError('EBADF', 'read', log.directory);
}

/** The first record from the log start offset on with a timestamp of at least `timestampMs`. */
export async function findTimestamp(log: LogState, timestampMs: number): Promise<TimestampOffset | undefined> {
  const { clock, scans } = log.context;
  const view = log.viewOfAll([...log.segments.all]);
  for (const [index, segment] of view.segments.entries()) {
    // Loading the indexes of many segments may block for long.
    if (index > 0) await nextTurn(clock);
    // Retention may have deleted the segment in the meantime.
    const mayHaveRecord = (): boolean => !segment.isRemoved && segment.largestTimestamp().timestampMs >= timestampMs;
    await scans.preparation(() => mayHaveRecord() && startOfSearch(segment, timestampMs, view, segment.end));
    assertUnchanged(log, view);
    if (!mayHaveRecord()) continue;
    const end = endOfReadable(view, index, view.writtenEndOffset);
    let position = startOfSearch(segment, timestampMs, view, end);
    for (let isDone = false; !isDone && !segment.isRemoved;) {
      ({ position, isDone } = skipOlder(segment, timestampMs, position, end));
      if (!isDone) await nextTurn(clock);
      assertUnchanged(log, view);
    }
    if (segment.isRemoved) continue;
    if (position === 0) assertNoLossBefore(view, index);
    const scan = segment.scan(position, end);
    for (let batch = scan.next(); batch !== undefined; batch = scan.next()) {
      if (batch.maxTimestamp < timestampMs) continue;
      const found = await firstRecord(batch, view.logStartOffset, timestampMs);
      if (found !== undefined) return found;
    }
  }
  if (view.writtenEnd === 0) assertNoLossBefore(view, view.segments.length - 1);
  return undefined;
}

/** The wanted record may be among lost ones right before segment number `index`. @throws FileError, CorruptSegmentError */
function assertNoLossBefore(view: ReadView, index: number): void {
  const [previous, { baseOffset }] = [view.segments[index - 1], view.segments[index] as Segment];
  if (previous?.isMarkedDeleted === false && baseOffset > view.logStartOffset)
    assertWholeEnd(previous, baseOffset, view);
}

/** A position before which the time index rules out a timestamp of at least `timestampMs`. */
function startOfSearch(segment: Segment, timestampMs: number, view: ReadView, end: number): number {
  const times = segment.indexes.times();
  const below = times.countBelow(timestampMs, view.writtenEndOffset);
  let offset = view.localStartOffset;
  if (below > 0) {
    if (!times.matchesLog(below - 1, segment)) {
      segment.rebuildIndexes(segment.path(SUFFIX.timeIndex), `entry ${below - 1} does not match the log`);
      return startOfSearch(segment, timestampMs, view, end);
    }
    offset = Math.max(offset, times.offsetAt(below - 1) + 1);
  }
  return segment.positionOf(offset, end);
}

/** Skips older batches for one turn. It is done at the first batch with a timestamp of at least `timestampMs`, or at `end`. */
function skipOlder(
  segment: Segment,
  timestampMs: number,
  from: number,
  end: number,
): { position: number; isDone: boolean } {
  const scan = new HeaderScan(segment.file(), from, end);
  for (let left = HEADERS_PER_TURN; left > 0 && scan.end < end; left--) {
    const header = scan.next();
    if (scan.problem !== undefined) throw segment.corrupt(scan.problem.position, scan.problem.message);
    if (header !== undefined && header.maxTimestamp >= timestampMs) return { position: scan.position, isDone: true };
  }
  return { position: scan.end, isDone: scan.end >= end };
}

/** The first record with the maximum timestamp of the log. */
export async function findMaxTimestamp(log: LogState): Promise<TimestampOffset | undefined> {
  const { clock, scans } = log.context;
  const view = log.viewOfAll([...log.segments.all]);
  let best: Segment | undefined;
  let greatest = { timestampMs: -1, offset: -1 };
  // Starts with the active segment, which may get batches during the search that are not written yet.
  for (const segment of view.segments.toReversed()) {
    if (segment !== view.segments.at(-1)) {
      await nextTurn(clock);
      await scans.preparation(() => segment.isRemoved || segment.largestTimestamp());
      assertUnchanged(log, view);
    }
    if (segment.isRemoved) continue;
    const largest = segment.largestTimestamp();
    if (largest.timestampMs < Math.max(greatest.timestampMs, 0)) continue;
    best = segment;
    greatest = largest;
  }
  if (best === undefined || best.isRemoved) return undefined;
  const scan = best.scan(best.positionOf(greatest.offset, best.size), best.size);
  const batch = scan.next();
  return batch && firstRecord(batch, 0, batch.maxTimestamp);
}

/** The first record of the batch from offset `from` on with a timestamp of at least `timestampMs`. */
export async function firstRecord(
  batch: RecordBatch,
  from: number,
  timestampMs: number,
): Promise<TimestampOffset | undefined> {
  const type = batch.compressionType;
  if (type !== 'none' && !isCompressionReady(type)) await prepareCompression(type);
  const cursor = openRecords(batch, { maxBytes: MAX_DECOMPRESSED_BYTES, offsets: 'any offsets' });
  while (cursor.next()) {
    if (cursor.offset < from || cursor.timestampMs < timestampMs) continue;
    return { offset: cursor.offset, timestampMs: cursor.timestampMs, leaderEpoch: batch.partitionLeaderEpoch };
  }
  return undefined;
}
