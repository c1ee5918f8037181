/** Loads the offset indexes and batch headers that a plan reads, so that a fetch of old records does not block the event loop. */
import { FileError } from '../../base/index.ts';
import { LogState } from '../log-state.ts';
import { SUFFIX } from '../segments/file-names.ts';
import type { ReadRequest } from '../segments/log-types.ts';
import { Segment } from '../segments/segment.ts';
import { floorSegment, MAX_PARTS } from './read-plan.ts';
import { CorruptSegmentError } from '../segments/corrupt-segment-error.ts';

/** A plan reads about this much after an entry of the offset index, with the default `index.interval.bytes`. */
const HEADER_BYTES = 8 * 1024;

/** The segments that a read from this offset may reach. */
function segmentsFrom(log: LogState, from: number, upTo: number): Segment[] {
  if (log.isUnavailable || from < log.localStartOffset || from >= Math.min(upTo, log.writer.writtenEndOffset))
    return [];
  const first = floorSegment(log.segments.all, from);
  return log.segments.all.slice(first, first + MAX_PARTS).filter(({ baseOffset }) => baseOffset < upTo);
}

/** The approximate size of a read in one segment, and the positions of the headers at both of its ends. */
function extentIn(segment: Segment, from: number, maxBytes: number): { bytes: number; headers: number[] } {
  const index = segment.indexes.loadedOffsets;
  const entries = index?.floor(from - 1) ?? 0;
  const position = Math.min(index === undefined || entries === 0 ? 0 : index.positionAt(entries - 1), segment.end);
  const bytes = Math.min(segment.end - position, maxBytes);
  return { bytes, headers: [position, Math.max(position, position + bytes - HEADER_BYTES / 2)] };
}

/** Implements `PartitionLog.isPlannable`. */
export function isPlannable(log: LogState, from: number, maxBytes: number): boolean {
  const { active } = log.segments;
  // Most reads are at the end of the log, whose positions are in memory.
  const recent = active.batches.recent.positionOf(from, active.size);
  if (from >= log.writer.writtenEndOffset || (recent >= 0 && active.size - recent <= maxBytes)) return true;
  let left = Math.max(maxBytes, 1);
  for (const segment of segmentsFrom(log, from, Infinity)) {
    if (segment.indexes.loadedOffsets === undefined) return false;
    const { bytes, headers } = extentIn(segment, from, left);
    if (!headers.every((position) => segment.isWarm(position, HEADER_BYTES))) return false;
    if ((left -= bytes) === 0) break;
  }
  return true;
}

/** Implements `PartitionLog.prepareRead`. */
export async function prepareRead(
  log: LogState,
  request: Omit<ReadRequest, 'minOneBatch'>,
  untilMs: number,
): Promise<number> {
  const { from, upTo } = request;
  const maxBytes = Math.max(request.maxBytes, 1);
  let prepared = 0;
  try {
    for (const segment of segmentsFrom(log, from, upTo)) {
      const isGone = (): boolean => log.isUnavailable || segment.isMarkedDeleted;
      if (segment.indexes.loadedOffsets === undefined)
        await log.context.pageCache.loadFile(segment.path(SUFFIX.offsetIndex));
      if (isGone()) break;
      log.disk.attempt(() => segment.indexes.offsets());
      const { bytes, headers } = extentIn(segment, from, maxBytes - prepared);
      for (const position of headers) if (!isGone()) await segment.load(position, HEADER_BYTES);
      prepared += bytes;
      if (isGone() || prepared === maxBytes || (prepared > 0 && log.context.clock.elapsed() >= untilMs)) break;
    }
  } catch (error) {
    // The plan reports it.
    if (!(error instanceof FileError || error instanceof CorruptSegmentError)) throw error;
  }
  return prepared;
}
