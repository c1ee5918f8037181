/**
 * Recognizes the retry of a batch that is older than the five remembered ones. Java's producer limits its requests for each
 * connection, so it sends any number of batches to a new leader while a stored batch waits at a frozen one.
 */
import { inSlices, isError, isFileError } from '../base/index.ts';
import type { RecordBatch } from '../wire/records/index.ts';
import type { LogState } from './log-state.ts';
import { sequenceDistance } from './producers/sequences.ts';
import { floorSegment } from './read-plan.ts';
import type { CorruptSegmentError } from './segments/corrupt-segment-error.ts';
import type { Appended } from './segments/log-types.ts';
import { HeaderScan } from './segments/segment-scan.ts';
import type { Segment } from './segments/segment.ts';

/** Sequence numbers wrap around: one that is further behind than half of their range counts as ahead. */
const MAX_DISTANCE = 2 ** 30;
/** Limits a search to a few seconds. It reads the headers of other producers between a few batches of its own. */
const MAX_HEADERS = 1_000_000;
/** Headers that are read without a chance to yield to the event loop. */
const HEADERS_PER_STEP = 64;

/** Implements `PartitionLog.findOriginal`. */
export async function findOriginal(log: LogState, retry: RecordBatch): Promise<Appended | undefined> {
  const entry = log.producers.entry(retry.producerId);
  const latest = entry?.batches.at(-1);
  if (entry?.producerEpoch !== retry.producerEpoch || latest === undefined || retry.baseSequence < 0) return undefined;
  const distance = sequenceDistance(retry.lastSequence, latest.lastSequence);
  if (distance >= MAX_DISTANCE) return undefined;
  const areSequencesStored = distance + retry.lastOffsetDelta < entry.consecutiveSequences;
  // Each later sequence number of the producer has taken an offset.
  const highestOffset = latest.lastOffset - distance;
  const search = new SequenceSearch(log, retry);
  try {
    log.writer.writeAll(false);
    await inSlices(log.context.clock, search.between(entry.epochStartOffset, highestOffset + 1));
  } catch (error) {
    if (isFileError(error)) log.disk.report(error);
    else if (isError<CorruptSegmentError>(error, 'CorruptSegmentError'))
      log.context.logger.error('a segment is damaged', { path: error.path, position: error.position, error });
    else throw error;
  }
  const { found } = search;
  if (found === undefined ? !areSequencesStored : !isSameBatch(found, retry)) return undefined;
  return {
    kind: 'appended',
    baseOffset: found?.baseOffset ?? -1,
    lastOffset: found?.lastOffset ?? highestOffset,
    logAppendTimeMs: found?.maxTimestamp ?? -1,
    logStartOffset: log.logStartOffset,
    isDuplicate: true,
  };
}

/** Compares the records too: a producer that wrongly starts again with used sequence numbers must get an error. */
function isSameBatch(stored: RecordBatch, retry: RecordBatch): boolean {
  if (stored.baseSequence !== retry.baseSequence || stored.lastSequence !== retry.lastSequence) return false;
  const isCompacted = stored.recordCount < retry.recordCount || stored.hasDeleteHorizon;
  return isCompacted || stored.recordBytes.equals(retry.recordBytes);
}

/**
 * Finds the stored batch that has the last sequence number of a retry. The sequence numbers of a producer rise with their
 * offsets, so it goes back in growing steps and then bisects. Each step looks up its segment again, because retention and
 * compaction continue meanwhile.
 */
class SequenceSearch {
  found: RecordBatch | undefined;
  readonly #log: LogState;
  readonly #retry: RecordBatch;
  #headersLeft = MAX_HEADERS;

  constructor(log: LogState, retry: RecordBatch) {
    this.#log = log;
    this.#retry = retry;
  }

  /** Searches the offsets from `low` on and below `high`. */
  *between(low: number, high: number): Generator<void, void, undefined> {
    low = Math.max(low, this.#log.segments.first.baseOffset);
    for (let step = 1; low < high && this.#canContinue; step *= 2) {
      const from = Math.max(high - step, Math.floor((low + high) / 2));
      const batch = yield* this.#firstOfProducer(from, high);
      if (batch === undefined) {
        high = from;
        continue;
      }
      const distance = sequenceDistance(this.#retry.lastSequence, batch.lastSequence);
      if (batch.producerEpoch !== this.#retry.producerEpoch || distance >= MAX_DISTANCE) low = batch.nextOffset;
      else if (distance > batch.lastOffsetDelta) high = Math.min(from, batch.lastOffset - distance + 1);
      else {
        this.found = batch;
        return;
      }
      yield;
    }
  }

  get #canContinue(): boolean {
    return this.#headersLeft > 0 && !this.#log.isUnavailable;
  }

  /** The producer's first batch of records that has an offset from `from` on, and begins below `to`. */
  *#firstOfProducer(from: number, to: number): Generator<void, RecordBatch | undefined, undefined> {
    for (let offset = from; offset < to && this.#canContinue;) {
      const segments = this.#log.segments.all;
      const index = floorSegment(segments, offset);
      const segment = segments[index] as Segment;
      const scan = new HeaderScan(segment.file(), segment.positionOf(offset, segment.end), segment.end);
      for (let left = HEADERS_PER_STEP; left > 0; left--) {
        const header = scan.next();
        if (scan.problem !== undefined) throw segment.corrupt(scan.problem.position, scan.problem.message);
        if (header === undefined) {
          offset = segments[index + 1]?.baseOffset ?? to;
          break;
        }
        this.#headersLeft--;
        if (header.baseOffset >= to) return undefined;
        if (header.producerId === this.#retry.producerId && !header.isControl)
          return segment.scan(scan.position, scan.end).next();
        offset = Math.max(offset + 1, header.nextOffset);
      }
      yield;
    }
    return undefined;
  }
}
