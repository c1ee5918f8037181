import type { RecordBatch } from '../../wire/records/index.ts';
import { assertWholeEnd, endOfReadable, floorSegment, type ReadView } from './read-plan.ts';
import type { Segment } from '../segments/segment.ts';
import type { Trial } from '../segments/trials.ts';

/**
 * The batches from the one that contains `from` to the last one below `upTo`. The consumer of the generator may wait between
 * batches: if segments are replaced or deleted in the meantime, it continues in the current ones.
 * @throws FileError, CorruptSegmentError
 */
export function* batchesBetween(
  viewNow: () => ReadView,
  from: number,
  upTo: number,
): Generator<RecordBatch, void, undefined> {
  for (const step of scanningBatches(viewNow, from, upTo)) if (typeof step !== 'function') yield step;
}

interface ScannedLog {
  readonly logEndOffset: number;
  readonly compaction: { readonly truncations: number };
  viewOfAll(): ReadView;
  preparationSince(truncations: number, trial: Trial): Promise<void> | undefined;
  assertUnchanged(truncations: number): void;
}

/** Implements `PartitionLog.loadingBatches`. */
export function* loadingBatches(
  log: ScannedLog,
  from: number,
): Generator<RecordBatch | Promise<void>, void, undefined> {
  const { truncations } = log.compaction;
  for (const step of scanningBatches(() => log.viewOfAll(), from, log.logEndOffset)) {
    const next = typeof step === 'function' ? log.preparationSince(truncations, step) : step;
    if (next !== undefined) yield next;
    log.assertUnchanged(truncations);
  }
}

/** Like `batchesBetween`, with a trial before each read. */
export function* scanningBatches(
  viewNow: () => ReadView,
  from: number,
  upTo: number,
): Generator<RecordBatch | Trial, void, undefined> {
  let next = from;
  while (next < upTo) {
    yield () => rangeAt(viewNow(), next, upTo);
    const view = viewNow();
    const range = rangeAt(view, next, upTo);
    if (range === undefined) return;
    const { segment, position, end, nextOffset } = range;
    const scan = segment.scan(position, end);
    for (;;) {
      if (scan.mustRead) yield () => segment.isMarkedDeleted || scan.peek();
      const batch = segment.isMarkedDeleted ? undefined : scan.next();
      if (batch === undefined) break;
      if (!batch.isValid())
        throw segment.corrupt(scan.position, `the crc of the batch at offset ${batch.baseOffset} does not match`);
      next = batch.nextOffset;
      yield batch;
    }
    if (scan.problem !== undefined) throw segment.corrupt(scan.problem.position, scan.problem.message);
    const endsEarly = nextOffset !== undefined && next < Math.min(nextOffset, upTo) && end === segment.size;
    if (endsEarly) yield () => segment.isMarkedDeleted || segment.lostFrom(nextOffset, view);
    if (segment.isMarkedDeleted) continue;
    if (endsEarly) assertWholeEnd(segment, nextOffset, view);
    next = Math.max(next, nextOffset ?? upTo);
  }
}

interface SegmentRange {
  readonly segment: Segment;
  readonly position: number;
  readonly end: number;
  /** The base offset of the next segment. */
  readonly nextOffset: number | undefined;
}

/** The batches between the two offsets in the segment that contains `from`. */
function rangeAt(view: ReadView, from: number, upTo: number): SegmentRange | undefined {
  const index = floorSegment(view.segments, from);
  const segment = view.segments[index] as Segment;
  if (segment.baseOffset >= upTo) return undefined;
  const end = endOfReadable(view, index, upTo);
  return { segment, position: segment.positionOf(from, end), end, nextOffset: view.segments[index + 1]?.baseOffset };
}
