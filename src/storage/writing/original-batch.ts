/**
 * Recognizes the retry of a batch that is older than the five remembered ones. Java's producer limits its requests for each
 * connection, so it sends any number of batches to a new leader while a stored batch waits at a frozen one.
 */
import { isFileError, pauseIfDue } from '../../base/index.ts';
import { batchesOf, type RecordBatch } from '../../wire/records/index.ts';
import type { LogState } from '../log-state.ts';
import { sequenceDistance } from '../producers/sequences.ts';
import { floorSegment } from '../reading/read-plan.ts';
import { CorruptSegmentError } from '../segments/corrupt-segment-error.ts';
import type { Appended } from '../segments/log-types.ts';
import { HeaderScan } from '../segments/segment-scan.ts';
import type { Segment } from '../segments/segment.ts';

/** Sequence numbers wrap around: one that is further behind than half of their range counts as ahead. */
const MAX_DISTANCE = 2 ** 30;
/** Limits a search to a few seconds. It reads the headers of other producers between a few batches of its own. */
const MAX_HEADERS = 1_000_000;
/** Headers that are read without a chance to yield to the event loop. */
const HEADERS_PER_STEP = 64;
/** A read from remote storage takes about as long as this many local headers. */
const HEADERS_PER_REMOTE_READ = 2_000;

/** Resolves to whole batches from the one with `offset` on; undefined if remote storage does not deliver them now. */
export type ReadRemote = (offset: number) => Promise<Buffer | undefined>;

/** Implements `PartitionLog.findOriginal`. */
export async function findOriginal(
  log: LogState,
  retry: RecordBatch,
  readRemote: ReadRemote | undefined,
): Promise<Appended | 'unknown' | undefined> {
  const entry = log.producers.entry(retry.producerId);
  const latest = entry?.batches.at(-1);
  if (entry?.producerEpoch !== retry.producerEpoch || latest === undefined || retry.baseSequence < 0) return undefined;
  const distance = sequenceDistance(retry.lastSequence, latest.lastSequence);
  if (distance >= MAX_DISTANCE) return undefined;
  const areSequencesStored = distance + retry.lastOffsetDelta < entry.consecutiveSequences;
  // Each later sequence number of the producer has taken an offset.
  const highestOffset = latest.lastOffset - distance;
  const search = new SequenceSearch(log, retry, readRemote);
  if (log.writer.wouldBlock) await log.writer.untilInFile();
  else log.writer.writeAll();
  for (const { steps } = log.context; steps.released !== undefined;) await steps.released;
  try {
    await search.between(entry.epochStartOffset, highestOffset + 1);
  } catch (error) {
    if (isFileError(error)) log.disk.report(error);
    else if (error instanceof CorruptSegmentError)
      log.context.logger.error('a segment is damaged', { path: error.path, position: error.position, error });
    else throw error;
  }
  const { found } = search;
  if (found === undefined && !areSequencesStored) return search.isComplete ? undefined : 'unknown';
  if (found !== undefined && !isSameBatch(found, retry)) return undefined;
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
  /** False if the search has failed, or has reached its limit or the start of the log, so that the batch may be stored although it was not found. */
  isComplete = false;
  readonly #log: LogState;
  readonly #retry: RecordBatch;
  readonly #readRemote: ReadRemote | undefined;
  #headersLeft = MAX_HEADERS;

  constructor(log: LogState, retry: RecordBatch, readRemote: ReadRemote | undefined) {
    this.#log = log;
    this.#retry = retry;
    this.#readRemote = readRemote;
  }

  /** Searches the offsets from `low` on and below `high`. */
  async between(first: number, high: number): Promise<void> {
    const start = Math.max(
      first,
      this.#readRemote === undefined ? this.#localStart : Math.min(this.#localStart, this.#log.logStartOffset),
    );
    let low = start;
    for (let step = 1; low < high && this.#canContinue; step *= 2) {
      const from = Math.max(high - step, Math.floor((low + high) / 2));
      const batch = await this.#firstOfProducer(from, high);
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
    }
    const mayBeDeleted = low === start && start > first && high > first;
    this.isComplete = this.#canContinue && !mayBeDeleted;
  }

  get #localStart(): number {
    return this.#log.segments.first.baseOffset;
  }

  get #canContinue(): boolean {
    return this.#headersLeft > 0 && !this.#log.isUnavailable;
  }

  /** The producer's first batch of records that has an offset from `from` on, and begins below `to`. */
  async #firstOfProducer(from: number, to: number): Promise<RecordBatch | undefined> {
    const cursor: Cursor = { offset: from, to, batch: undefined };
    while (this.#isOpen(cursor)) {
      if (this.#isRemote(cursor)) await this.#scanRemote(cursor);
      else this.#scanLocal(cursor);
      if (this.#isOpen(cursor)) await pauseIfDue(this.#log.context.clock);
    }
    return cursor.batch;
  }

  #isOpen({ offset, to, batch }: Cursor): boolean {
    return batch === undefined && offset < to && this.#canContinue;
  }

  #isRemote({ offset }: Cursor): boolean {
    return this.#readRemote !== undefined && offset < this.#localStart;
  }

  /** Moves the cursor past the batch. */
  #pass(cursor: Cursor, header: RecordBatch, read: () => RecordBatch | undefined): void {
    if (header.baseOffset < cursor.to && header.producerId === this.#retry.producerId && !header.isControl)
      cursor.batch = read();
    this.#headersLeft--;
    cursor.offset = Math.max(cursor.offset + 1, header.nextOffset);
  }

  async #scanRemote(cursor: Cursor): Promise<void> {
    const records = await this.#readRemote?.(cursor.offset);
    this.#headersLeft = records === undefined || records.length === 0 ? 0 : this.#headersLeft - HEADERS_PER_REMOTE_READ;
    for (const batch of batchesOf(records ?? Buffer.alloc(0)))
      if (this.#isOpen(cursor)) this.#pass(cursor, batch, () => batch);
  }

  #scanLocal(cursor: Cursor): void {
    const segments = this.#log.segments.all;
    const index = floorSegment(segments, cursor.offset);
    const segment = segments[index] as Segment;
    const scan = new HeaderScan(segment.file(), segment.positionOf(cursor.offset, segment.end), segment.end);
    for (let left = HEADERS_PER_STEP; left > 0 && this.#isOpen(cursor); left--) {
      const header = scan.next();
      if (scan.problem !== undefined) throw segment.corrupt(scan.problem.position, scan.problem.message);
      if (header === undefined) {
        cursor.offset = segments[index + 1]?.baseOffset ?? cursor.to;
        return;
      }
      this.#pass(cursor, header, () => segment.scan(scan.position, scan.end).next());
    }
  }
}

/** A scan for the producer's next batch below `to`. */
interface Cursor {
  offset: number;
  readonly to: number;
  batch: RecordBatch | undefined;
}
