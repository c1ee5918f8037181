import { join } from 'node:path';
import type { FileSystem } from '../../base/index.ts';
import { MAX_DECOMPRESSED_BYTES, recordsOf, type RecordBatch } from '../../wire/records/index.ts';
import { fileName, SUFFIX } from '../segments/file-names.ts';
import { hasLostEnd, missingOffsets } from '../segments/lost-end.ts';
import { OffsetIndex } from '../segments/offset-index.ts';
import { TimeIndex } from '../segments/time-index.ts';
import type { Report } from './finding.ts';
import { hasDestroyedRecords } from './unreadable-batches.ts';
import { survivingBatches } from '../segments/surviving-batches.ts';

export interface SegmentToVerify {
  readonly fs: FileSystem;
  readonly directory: string;
  readonly baseOffset: number;
  /** Base offset of the next segment; Infinity for the last one, whose indexes may not be written yet. */
  readonly endOffset: number;
  /** Whether the next start recovers the segment. */
  readonly awaitsRecovery: boolean;
}

/**
 * Verifies one segment: frame, CRC and records of each batch, and the offset and time index. Calls `visit` for each valid batch,
 * and yields the number of bytes processed since the last yield. Returns the start of a gap before the next segment, unless it
 * has reported the cause.
 */
export function* verifySegment(
  { fs, directory, baseOffset, endOffset, awaitsRecovery }: SegmentToVerify,
  report: Report,
  visit: (batch: RecordBatch) => void,
): Generator<number, number | undefined, undefined> {
  const pathOf = (suffix: string): string => join(directory, fileName(baseOffset, suffix));
  const path = pathOf(SUFFIX.log);
  const file = fs.open(path);
  try {
    const bytes = file.size();
    const isWanted = endOffset < Infinity && bytes > 0;
    const indexPath = pathOf(SUFFIX.offsetIndex);
    const offsets = load(fs, indexPath, isWanted, report, (stored) => OffsetIndex.from(baseOffset, stored, bytes));
    const timesPath = pathOf(SUFFIX.timeIndex);
    const times = load(fs, timesPath, isWanted, report, (stored) => TimeIndex.from(baseOffset, stored));
    const offsetEntries = offsets && new OffsetEntries(offsets);
    const timeEntries = times && new TimeEntries(times);
    let at = 0;
    const content = { baseOffset, nextOffset: baseOffset, maxTimestampMs: -1 };
    let endsDamaged = false;
    for (const stretch of survivingBatches(file, baseOffset, endOffset)) {
      if (stretch.kind === 'zeros') {
        // Without recovery, a broker takes the zeros for damage when it rebuilds an index.
        for (const each of awaitsRecovery ? [] : [indexPath, timesPath])
          if (fs.info(each) === undefined)
            report({ path: each, problem: 'is missing, and its segment ends in zeros', remedy: 'rebuild' });
        continue;
      }
      endsDamaged = stretch.kind === 'damage';
      if (stretch.kind === 'damage') {
        const { position, problem } = stretch;
        at = position + stretch.bytes;
        report({
          path,
          position,
          problem: `${problem} (${stretch.bytes} bytes)`,
          remedy: 'cut out',
          ...(at === bytes && { isAtEnd: true }),
        });
        yield stretch.bytes;
        continue;
      }
      const { batch, position } = stretch;
      const problem = recordsProblem(batch);
      if (problem !== undefined)
        report({ path, position, problem, remedy: hasDestroyedRecords(batch) ? 'empty' : 'none' });
      offsetEntries?.pass(batch, position);
      timeEntries?.pass(batch);
      visit(batch);
      content.nextOffset = batch.nextOffset;
      content.maxTimestampMs = Math.max(content.maxTimestampMs, batch.maxTimestamp);
      at = position + batch.sizeInBytes;
      yield batch.sizeInBytes;
    }
    const offsetsProblem = offsetEntries?.finish(at);
    if (offsetsProblem !== undefined) report({ path: indexPath, problem: offsetsProblem, remedy: 'rebuild' });
    const timesProblem = timeEntries?.finish();
    if (timesProblem !== undefined) report({ path: timesPath, problem: timesProblem, remedy: 'rebuild' });
    if (endsDamaged || endOffset === Infinity || content.nextOffset >= endOffset) return undefined;
    if (!hasLostEnd(fs, pathOf, { ...content, size: at })) return content.nextOffset;
    const problem = `is shorter than its indexes: ${missingOffsets(content.nextOffset, endOffset)}`;
    report({ path, position: at, problem, remedy: 'cut out', isAtEnd: true });
    return undefined;
  } finally {
    file.close();
  }
}

function load<T>(
  fs: FileSystem,
  path: string,
  isWanted: boolean,
  report: Report,
  from: (content: Buffer) => T | undefined,
): T | undefined {
  if (fs.info(path) === undefined) {
    if (isWanted) report({ path, problem: 'is missing', remedy: 'rebuild' });
    return undefined;
  }
  const index = from(fs.readFile(path));
  if (index === undefined) report({ path, problem: 'the index entries are invalid', remedy: 'rebuild' });
  return index;
}

function recordsProblem(batch: RecordBatch): string | undefined {
  if (batch.isControl) return undefined;
  try {
    let count = 0;
    for (const { offset } of recordsOf(batch, { maxBytes: MAX_DECOMPRESSED_BYTES })) {
      if ((offset < batch.baseOffset && batch.magic === 2) || offset > batch.lastOffset)
        return `the record at offset ${offset} is outside of its batch`;
      count++;
    }
    // Batches before magic 2 have no record count in their header.
    if (batch.magic < 2) return undefined;
    return count === batch.recordCount
      ? undefined
      : `the header states ${batch.recordCount} records, but the batch has ${count}`;
  } catch (error) {
    return `the records of the batch at offset ${batch.baseOffset} cannot be read: ${(error as Error).message}`;
  }
}

/** Compares the entries of an offset index with the batches, in file order. */
class OffsetEntries {
  readonly #index: OffsetIndex;
  #next = 0;
  #problem: string | undefined;

  constructor(index: OffsetIndex) {
    this.#index = index;
  }

  pass(batch: RecordBatch, position: number): void {
    if (this.#next === this.#index.count || this.#index.positionAt(this.#next) > position) return;
    const offset = this.#index.offsetAt(this.#next);
    if (this.#index.positionAt(this.#next) !== position) {
      this.#problem ??= `entry ${this.#next} points into the middle of a batch, to position ${this.#index.positionAt(this.#next)}`;
    } else if (offset < batch.baseOffset) {
      this.#problem ??= `entry ${this.#next} has offset ${offset} for the batch at offset ${batch.baseOffset}`;
    }
    this.#next++;
  }

  finish(end: number): string | undefined {
    if (this.#next < this.#index.count) {
      this.#problem ??= `entry ${this.#next} points to position ${this.#index.positionAt(this.#next)} of ${end}`;
    }
    return this.#problem;
  }
}

/** Compares the entries of a time index with the batches, in file order. */
class TimeEntries {
  readonly #index: TimeIndex;
  #next = 0;
  #problem: string | undefined;

  constructor(index: TimeIndex) {
    this.#index = index;
  }

  pass(batch: RecordBatch): void {
    if (this.#next === this.#index.count || this.#index.offsetAt(this.#next) > batch.lastOffset) return;
    const timestampMs = this.#index.timestampAt(this.#next);
    if (this.#index.offsetAt(this.#next) < batch.baseOffset) {
      this.#problem ??= `entry ${this.#next} has offset ${this.#index.offsetAt(this.#next)}, which is not the last offset of any batch`;
    } else if (timestampMs !== batch.maxTimestamp) {
      this.#problem ??= `entry ${this.#next} has timestamp ${timestampMs} for a batch with maximum timestamp ${batch.maxTimestamp}`;
    }
    this.#next++;
  }

  finish(): string | undefined {
    if (this.#next < this.#index.count) {
      this.#problem ??= `entry ${this.#next} has offset ${this.#index.offsetAt(this.#next)}, which is not the last offset of any batch`;
    }
    return this.#problem;
  }
}
