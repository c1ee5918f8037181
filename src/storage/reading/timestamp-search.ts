import type { LogState } from '../log-state.ts';
import { pauseIfDue, resultInSlices, Slots, type Clock, type WaitingWork } from '../../base/index.ts';
import { MAX_DECOMPRESSED_BYTES, openingRecords, visitingRecords, type RecordBatch } from '../../wire/records/index.ts';
import type { TimestampOffset } from '../segments/log-types.ts';
import { assertWholeEnd, endOfReadable, type ReadView } from './read-plan.ts';
import { SUFFIX } from '../segments/file-names.ts';
import { HeaderScan } from '../segments/segment-scan.ts';
import type { Segment } from '../segments/segment.ts';

/** The time index has no entries for batches whose timestamps do not rise, so a search may pass a whole segment. */
const HEADERS_PER_STEP = 512;

/** Limits the memory for decompressed records. Each broker has its own slots, because a test can pause it. */
const BATCHES_AT_ONCE = 2;
const searchedBatches = new WeakMap<Clock, Slots>();

/** Whether compaction has moved the records of a segment into one that a running search does not know. */
const isReplaced = (log: LogState, segment: Segment): boolean =>
  segment.isRemoved && segment.baseOffset >= (log.segments.all[0] as Segment).baseOffset;

/**
 * Calls `read` after its preparation. Undefined if retention or compaction has removed the segment.
 * @throws FileError if the log was closed or truncated since the view
 */
async function prepared<T>(log: LogState, view: ReadView, segment: Segment, read: () => T): Promise<T | undefined> {
  let result: { readonly value: T | undefined } | undefined;
  const trial = (): { readonly value: T | undefined } => (result = { value: segment.isRemoved ? undefined : read() });
  await log.preparationSince(view.truncations, trial);
  log.assertUnchanged(view.truncations);
  return (result ?? trial()).value;
}

/** The first record from the log start offset on with a timestamp of at least `timestampMs`. */
export async function findTimestamp(log: LogState, timestampMs: number): Promise<TimestampOffset | undefined> {
  const view = log.viewForSearch();
  for (const [index, segment] of view.segments.entries()) {
    // An empty active segment may still wait for its file.
    if (view.writtenEnd === 0 && segment === view.segments.at(-1)) break;
    // Loading the indexes of many segments may block for long.
    if (index > 0) await pauseIfDue(log.context.clock);
    const found = await findInSegment(log, view, index, timestampMs);
    if (found !== undefined) return found;
    if (isReplaced(log, segment)) return findTimestamp(log, timestampMs);
  }
  if (view.writtenEnd === 0) await assertNoLossBefore(log, view, view.segments.length - 1);
  return undefined;
}

/** Undefined if segment number `index` has no such record, or if retention or compaction removes it meanwhile. */
async function findInSegment(
  log: LogState,
  view: ReadView,
  index: number,
  timestampMs: number,
): Promise<TimestampOffset | undefined> {
  const { clock } = log.context;
  const segment = view.segments[index] as Segment;
  const range = await prepared(log, view, segment, () => {
    if (segment.largestTimestamp().timestampMs < timestampMs) return undefined;
    const end = endOfReadable(view, index, view.writtenEndOffset);
    return { position: startOfSearch(segment, timestampMs, view, end), end };
  });
  if (range === undefined) return undefined;
  for (;;) {
    const from = range.position;
    // A step also ends after a load, because `Trials` limits the loads of one preparation.
    const step = (): boolean => range.position === from && skipOlder(segment, timestampMs, range);
    if ((await prepared(log, view, segment, step)) !== false) break;
    await pauseIfDue(clock);
  }
  if (segment.isRemoved) return undefined;
  if (range.position === 0) await assertNoLossBefore(log, view, index);
  const scan = segment.scan(range.position, range.end);
  for (;;) {
    const batch = await prepared(log, view, segment, () => scan.next());
    if (batch === undefined) return undefined;
    if (batch.maxTimestamp < timestampMs) continue;
    const found = await firstRecord(batch, view.logStartOffset, timestampMs, clock);
    log.assertUnchanged(view.truncations);
    if (found !== undefined) return found;
  }
}

/** The wanted record may be among lost ones right before segment number `index`. @throws FileError, CorruptSegmentError */
async function assertNoLossBefore(log: LogState, view: ReadView, index: number): Promise<void> {
  const [previous, { baseOffset }] = [view.segments[index - 1], view.segments[index] as Segment];
  if (previous === undefined || baseOffset <= view.logStartOffset) return;
  await prepared(log, view, previous, () => previous.isMarkedDeleted || assertWholeEnd(previous, baseOffset, view));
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

/** Advances the range by one step. Returns whether it is empty, or starts at a batch with a timestamp of at least `timestampMs`. */
function skipOlder(segment: Segment, timestampMs: number, range: { position: number; readonly end: number }): boolean {
  const scan = new HeaderScan(segment.reader(), range.position, range.end);
  for (let left = HEADERS_PER_STEP; left > 0 && scan.end < range.end; left--) {
    const header = scan.next();
    if (scan.problem !== undefined) throw segment.corrupt(scan.problem.position, scan.problem.message);
    if (header !== undefined && header.maxTimestamp >= timestampMs) return true;
    range.position = scan.end;
  }
  return scan.end >= range.end;
}

/** The first record with the maximum timestamp of the log. */
export async function findMaxTimestamp(log: LogState): Promise<TimestampOffset | undefined> {
  const { clock } = log.context;
  const view = log.viewForSearch();
  let best: Segment | undefined;
  let greatest = { timestampMs: -1, offset: -1 };
  // Starts with the active segment, which may get batches during the search that are not written yet.
  for (const segment of view.segments.toReversed()) {
    if (segment !== view.segments.at(-1)) {
      await pauseIfDue(clock);
      await prepared(log, view, segment, () => segment.largestTimestamp());
    }
    if (isReplaced(log, segment)) return findMaxTimestamp(log);
    if (segment.isRemoved) continue;
    const largest = segment.largestTimestamp();
    if (largest.timestampMs < Math.max(greatest.timestampMs, 0)) continue;
    best = segment;
    greatest = largest;
  }
  if (best === undefined) return undefined;
  if (greatest.offset >= log.writer.fileEnd.writtenEndOffset) await log.writer.untilInFile();
  const batch = await prepared(log, view, best, () =>
    best.scan(best.positionOf(greatest.offset, best.end), best.end).next(),
  );
  if (best.isRemoved) return findMaxTimestamp(log);
  const found = batch && (await firstRecord(batch, 0, batch.maxTimestamp, clock));
  log.assertUnchanged(view.truncations);
  return found;
}

/** The first record of the batch from offset `from` on with a timestamp of at least `timestampMs`. */
export async function firstRecord(
  batch: RecordBatch,
  from: number,
  timestampMs: number,
  clock: Clock,
): Promise<TimestampOffset | undefined> {
  function* searching(): WaitingWork<TimestampOffset | undefined> {
    const cursor = yield* openingRecords(batch, { maxBytes: MAX_DECOMPRESSED_BYTES, offsets: 'any offsets' }, clock);
    if (yield* visitingRecords(cursor, () => cursor.offset < from || cursor.timestampMs < timestampMs))
      return undefined;
    return { offset: cursor.offset, timestampMs: cursor.timestampMs, leaderEpoch: batch.partitionLeaderEpoch };
  }
  let slots = searchedBatches.get(clock);
  if (slots === undefined) searchedBatches.set(clock, (slots = new Slots(BATCHES_AT_ONCE)));
  return slots.run(async () => resultInSlices(clock, searching()));
}
