import type { LogState } from './log-state.ts';
import { isFileError } from '../base/index.ts';
import { floorSegment, planRead } from './read-plan.ts';
import { warm } from './segments/page-cache.ts';
import type { Segment } from './segments/segment.ts';

/** The segments for whose records the indexes of aborted transactions were checked. */
const checkedForAborts = new WeakSet<Segment>();

/**
 * Undefined if a read can be planned without waiting for the disk. Otherwise a promise to await first, which never rejects: it
 * loads the offset indexes and batch headers that `planRead` needs, and rebuilds damaged indexes.
 */
export function prepareToRead(
  log: LogState,
  from: number,
  maxBytes: number,
  needsAborted: boolean,
): Promise<void> | undefined {
  const { all, active } = log.segments;
  // During a rebuild, a loaded index may be the damaged one.
  const { isRunning } = log.context.scans;
  // Most reads are at the end of the log, so the active segment is checked first.
  if (log.isUnavailable || (!isRunning && from >= active.baseOffset && isPlannable(active))) return undefined;
  if (from < log.localStartOffset || from >= log.writer.writtenEndOffset || maxBytes <= 0) return undefined;
  const missing = firstSegmentToLoad(all, from, maxBytes);
  const isChecked = !needsAborted || checkedForAborts.has(all[floorSegment(all, from)] as Segment);
  if (missing === undefined && isChecked && !isRunning) return undefined;
  const rebuild = (): Promise<void> | undefined =>
    log.context.scans.preparation(() => {
      planRead(log.view(), { from, maxBytes, upTo: Infinity, minOneBatch: true });
      if (needsAborted) checkAborts(log, from);
    });
  return missing === undefined ? rebuild() : load(all, missing).then(rebuild);
}

/** Rebuilds the damaged indexes that a scan of all batches needs to find its start, and to check gaps between segments. */
export function prepareToScan(log: LogState): Promise<void> | undefined {
  return log.context.scans.preparation(() => {
    const segments = log.segments.all.slice(floorSegment(log.segments.all, log.logStartOffset));
    segments[0]?.positionOf(log.logStartOffset, segments[0].end);
    segments.slice(1).forEach((next, index) => segments[index]?.lostFrom(next.baseOffset, log));
  });
}

function checkAborts(log: LogState, from: number): void {
  const { all } = log.segments;
  const index = floorSegment(all, from);
  const segment = all[index] as Segment;
  if (checkedForAborts.has(segment)) return;
  // A read can continue in the next segment. The last offset of a segment needs the same indexes as all of it.
  for (const next of [all[index + 1], all[index + 2]]) {
    const end = next?.baseOffset ?? log.logEndOffset;
    log.aborted(end - 1, end);
  }
  checkedForAborts.add(segment);
}

/** Whether every read of the segment can be planned at once. */
function isPlannable(segment: Segment): boolean {
  return segment.indexes.loadedOffsets !== undefined && segment.isAllWarm;
}

/** A part of a read: at most `bytes` bytes of one segment. */
interface SegmentRange {
  readonly segment: Segment;
  readonly from: number;
  readonly bytes: number;
}

/** The first segment of the read whose index or headers may have to be read from disk. */
function firstSegmentToLoad(segments: readonly Segment[], from: number, maxBytes: number): SegmentRange | undefined {
  let bytes = maxBytes;
  for (let index = floorSegment(segments, from); index < segments.length && bytes > 0; index++) {
    const segment = segments[index] as Segment;
    const start = Math.max(from, segment.baseOffset);
    const plannable = plannableBytes(segment, start, bytes);
    if (plannable === undefined) return { segment, from: start, bytes };
    bytes -= plannable;
  }
  return undefined;
}

/**
 * The number of bytes from `offset` to the end of the segment if a read of at most `bytes` can be planned without waiting for
 * the disk; otherwise undefined.
 */
function plannableBytes(segment: Segment, offset: number, bytes: number): number | undefined {
  const { size } = segment;
  const recent = segment.batches.recent.positionOf(offset, size);
  if (recent >= 0) return size - recent;
  if (size === 0) return 0;
  // Its index was used together with its batches, so it is in the page cache too. 0 is a lower bound.
  if (segment.isAllWarm) return offset === segment.baseOffset ? size : 0;
  const places = headerPositions(segment, offset, bytes);
  return places?.every((place) => segment.isWarm(place, 1)) === true ? size - (places[0] as number) : undefined;
}

/**
 * The positions of the batch headers that are needed to plan a read of `bytes` bytes from `offset` on; undefined if the index is
 * not loaded.
 */
function headerPositions(segment: Segment, offset: number, bytes: number): readonly number[] | undefined {
  const index = segment.indexes.loadedOffsets;
  return index && segment.batches.headerPositions(offset, bytes, index);
}

async function load(segments: readonly Segment[], first: SegmentRange): Promise<void> {
  let missing: SegmentRange | undefined = first;
  try {
    while (missing !== undefined) {
      const { segment, from, bytes }: SegmentRange = missing;
      await loadSegment(missing);
      missing = firstSegmentToLoad(segments, from, bytes);
      // Loading had no effect: the index must be rebuilt, or the segment is no longer part of the log.
      if (missing?.segment === segment) return;
    }
  } catch (error) {
    if (!isFileError(error)) throw error;
  }
}

/** @throws FileError */
async function loadSegment({ segment, from, bytes }: SegmentRange): Promise<void> {
  await segment.indexes.loadOffsetsLater();
  const cold = (headerPositions(segment, from, bytes) ?? []).filter((place) => !segment.isWarm(place, 1));
  await warm(cold, (target, position) => segment.readLater(target, position));
}
