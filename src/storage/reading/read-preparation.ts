import type { ReadPart } from './header-check.ts';
import type { LogState } from '../log-state.ts';
import { floorSegment, MAX_PARTS, planRead } from './read-plan.ts';
import type { ReadRequest } from '../segments/log-types.ts';
import { HeaderScan } from '../segments/segment-scan.ts';
import type { Segment } from '../segments/segment.ts';

/** Implements `PartitionLog.isPlannable`. */
export function isPlannable(log: LogState, from: number, maxBytes: number, needsAborted: boolean): boolean {
  if (log.isUnavailable || from < log.localStartOffset || from >= log.writer.writtenEndOffset) return true;
  // During a rebuild, a loaded index may be the damaged one.
  if (log.context.trials.isScanning) return false;
  const { all, active } = log.segments;
  // Most reads are at the end of the log, whose positions are in memory.
  const recent = active.batches.recent.positionOf(from, active.size);
  if (recent >= 0 && active.size - recent <= maxBytes) return true;
  if (needsAborted && from < active.baseOffset) return false;
  let left = Math.max(maxBytes, 1);
  const first = floorSegment(all, from);
  for (let index = first; index < all.length && left > 0; index++) {
    if (index - first > MAX_PARTS) return false;
    const segment = all[index] as Segment;
    if (segment.indexes.loadedOffsets === undefined || !segment.isAllWarm) return false;
    if (from <= segment.baseOffset) left -= segment.size;
  }
  return true;
}

/** Implements `PartitionLog.preparePlan`. */
export function preparePlan(
  log: LogState,
  request: ReadRequest,
  needsAborted: boolean,
  untilMs: number,
): number | Promise<number> {
  let [from, bytes, parts, isPlanned] = [request.from, 0, 0, false];
  const preparation = log.context.trials.preparation(() => {
    const view = log.view();
    // Plans one segment at a time, so that a repeated trial continues where it has ended.
    while (!isPlanned) {
      const nextOffset = view.segments[floorSegment(view.segments, from) + 1]?.baseOffset ?? Infinity;
      const upTo = Math.min(request.upTo, nextOffset);
      const minOneBatch = request.minOneBatch && bytes === 0;
      const plan = planRead(view, { from, upTo, maxBytes: request.maxBytes - bytes, minOneBatch });
      if (plan.kind === 'refused') return;
      plan.parts.forEach(readNeighbours);
      from = plan.endOffset;
      bytes += plan.sizeInBytes;
      parts += plan.parts.length;
      const isEnough = bytes > 0 && (bytes >= request.maxBytes || log.context.clock.elapsed() >= untilMs);
      isPlanned = from < nextOffset || parts === MAX_PARTS || isEnough;
    }
    if (needsAborted && bytes > 0) log.aborted(request.from, log.endOfListable(request.from, from));
  }, 'fetch');
  return preparation?.then(() => bytes) ?? bytes;
}

/** The checks of a read compare its offsets with the headers before and after it. */
function readNeighbours({ segment, position, bytes }: ReadPart): void {
  if (segment.isAllWarm) return;
  segment.lowestOffsetAt(position);
  new HeaderScan(segment.reader(), position + bytes, segment.end).next();
}
