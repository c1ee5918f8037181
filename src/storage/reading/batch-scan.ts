import { RecordBatch } from '../../wire/records/index.ts';
import { LogState } from '../log-state.ts';
import { Segment } from '../segments/segment.ts';
import { endOfReadable, floorSegment, type ReadView } from './read-plan.ts';

/**
 * The batches from the one that contains `from` to the last one below `upTo`. Before it reads bytes that may not be in the page cache,
 * it yields a function that loads them. Its consumer may wait between two values: if segments are replaced or deleted in the meantime,
 * it continues in the current ones.
 * @throws FileError, CorruptSegmentError
 */
export function* scanningBatches(
  viewNow: () => ReadView,
  from: number,
  upTo: number,
): Generator<RecordBatch | (() => Promise<void> | undefined), void, undefined> {
  for (let next = from; next < upTo;) {
    const view = viewNow();
    const index = floorSegment(view.segments, next);
    const [segment, nextOffset] = [view.segments[index] as Segment, view.segments[index + 1]?.baseOffset];
    if (segment.baseOffset >= upTo) return;
    const end = endOfReadable(view, index, upTo);
    const scan = segment.scan(segment.positionOf(next, end), end);
    while (!segment.isMarkedDeleted) {
      if (scan.bytesToRead > 0) yield () => segment.load(scan.end, scan.bytesToRead);
      const batch = segment.isMarkedDeleted ? undefined : scan.next();
      if (batch === undefined) break;
      if (!batch.isValid())
        throw segment.corrupt(scan.position, `the crc of the batch at offset ${batch.baseOffset} does not match`);
      next = batch.nextOffset;
      yield batch;
    }
    if (scan.problem !== undefined) throw segment.corrupt(scan.problem.position, scan.problem.message);
    if (segment.isMarkedDeleted) continue;
    next = Math.max(next, nextOffset ?? upTo);
  }
}

/** Implements `PartitionLog.loadingBatches`. */
export function* loadingBatches(
  log: LogState,
  from: number,
  upTo: number,
): Generator<RecordBatch | Promise<void>, void, undefined> {
  const { truncations } = log;
  const writing = log.writer.wouldBlock ? log.writer.untilInFile() : undefined;
  if (writing !== undefined) {
    yield writing;
    log.assertUnchanged(truncations);
  }
  // Later batches can stay in the queue.
  const viewNow = (): ReadView =>
    log.writer.fileEnd.writtenEndOffset >= upTo ? { ...log.view(), ...log.writer.fileEnd } : log.viewOfAll();
  for (const step of scanningBatches(viewNow, from, upTo)) {
    const next = typeof step === 'function' ? step() : step;
    if (next !== undefined) yield next;
    log.assertUnchanged(truncations);
  }
}
