import type { LogState } from '../log-state.ts';
import { pauseIfDue, resultInSlices, Slots, type Clock, type WaitingWork } from '../../base/index.ts';
import { MAX_DECOMPRESSED_BYTES, openingRecords, visitingRecords, type RecordBatch } from '../../wire/records/index.ts';
import type { TimestampOffset } from '../segments/log-types.ts';
import { SegmentScan } from '../segments/segment-scan.ts';
import { endOfReadable, type ReadView } from './read-plan.ts';
import { SUFFIX } from '../segments/file-names.ts';
import type { Segment } from '../segments/segment.ts';

/** Limits the memory for decompressed records. Each broker has its own slots, because a test can pause it. */
const BATCHES_AT_ONCE = 2;
const searchedBatches = new WeakMap<Clock, Slots>();

/** Whether compaction has moved the records of a segment into one that a running search does not know. */
const isReplaced = (log: LogState, segment: Segment): boolean =>
  segment.isRemoved && segment.baseOffset >= (log.segments.all[0] as Segment).baseOffset;

/**
 * Lets other work run, and loads the next bytes of the scan. Returns false if retention or compaction has removed the segment.
 * @throws FileError if the log was closed or truncated since the view
 */
async function pause(log: LogState, view: ReadView, segment: Segment, scan?: SegmentScan): Promise<boolean> {
  await ((scan && segment.load(scan.end, scan.bytesToRead)) ?? pauseIfDue(log.context.clock));
  log.assertUnchanged(view.truncations);
  return !segment.isRemoved;
}

/** The first record from the log start offset on with a timestamp of at least `timestampMs`. */
export async function findTimestamp(log: LogState, timestampMs: number): Promise<TimestampOffset | undefined> {
  const view = log.viewForSearch();
  for (const [index, segment] of view.segments.entries()) {
    // An empty active segment may still wait for its file.
    if (view.writtenEnd === 0 && segment === view.segments.at(-1)) break;
    const found = (await pause(log, view, segment)) ? await findInSegment(log, view, index, timestampMs) : undefined;
    if (found !== undefined) return found;
    if (isReplaced(log, segment)) return findTimestamp(log, timestampMs);
  }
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
  if (segment.largestTimestamp().timestampMs < timestampMs) return undefined;
  const end = endOfReadable(view, index, view.writtenEndOffset);
  // The time index has no entries for batches whose timestamps do not rise, so the scan may pass the whole segment.
  const scan = segment.scan(startOfSearch(segment, timestampMs, view, end), end);
  for (;;) {
    if (scan.bytesToRead > 0 && !(await pause(log, view, segment, scan))) return undefined;
    const batch = scan.next();
    if (scan.problem !== undefined) throw segment.corrupt(scan.problem.position, scan.problem.message);
    if (batch === undefined) return undefined;
    if (batch.maxTimestamp < timestampMs) continue;
    const found = await firstRecord(batch, view.logStartOffset, timestampMs, clock);
    log.assertUnchanged(view.truncations);
    if (found !== undefined) return found;
  }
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

/** The first record with the maximum timestamp of the log. */
export async function findMaxTimestamp(log: LogState): Promise<TimestampOffset | undefined> {
  const { clock } = log.context;
  const view = log.viewForSearch();
  let best: Segment | undefined;
  let greatest = { timestampMs: -1, offset: -1 };
  // Starts with the active segment, which may get batches during the search that are not written yet.
  for (const segment of view.segments.toReversed()) {
    if (segment !== view.segments.at(-1)) await pause(log, view, segment);
    if (isReplaced(log, segment)) return findMaxTimestamp(log);
    if (segment.isRemoved) continue;
    const largest = segment.largestTimestamp();
    if (largest.timestampMs < Math.max(greatest.timestampMs, 0)) continue;
    best = segment;
    greatest = largest;
  }
  if (best === undefined) return undefined;
  if (greatest.offset >= log.writer.fileEnd.writtenEndOffset) await log.writer.untilInFile();
  if (!(await pause(log, view, best))) return findMaxTimestamp(log);
  const batch = best.scan(best.positionOf(greatest.offset, best.end), best.end).next();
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
