import { isError } from '../../base/index.ts';
import type { BatchPositions } from './batch-positions.ts';
import { SUFFIX } from './file-names.ts';
import { kindOfGap, type GapBounds } from './gaps.ts';
import { hasLostEnd, missingOffsets, type SegmentContent } from './lost-end.ts';
import type { SegmentContext } from './segment-context.ts';
import type { SegmentIndexes } from './segment-indexes.ts';

interface ClosedFile {
  readonly baseOffset: number;
  readonly size: number;
  readonly indexes: SegmentIndexes;
  path(suffix: string): string;
  readonly batches: BatchPositions;
}

/** Detects whole batches that are missing at the end of a segment that an earlier process has closed. */
export class SegmentEnd {
  readonly #segment: ClosedFile;
  readonly #context: Pick<SegmentContext, 'fs' | 'logger'>;
  #isCompared = false;
  #lostFrom: number | undefined;

  constructor(segment: ClosedFile, context: Pick<SegmentContext, 'fs' | 'logger'>) {
    this.#segment = segment;
    this.#context = context;
  }

  /** Must be called before rebuilt indexes replace their files. Returns whether the files show a loss, and must therefore stay. */
  compareWithIndexFiles(content: SegmentContent): boolean {
    if (!hasLostEnd(this.#context.fs, (suffix) => this.#segment.path(suffix), content)) return false;
    this.#lose(content.nextOffset, 'a segment is shorter than its indexes');
    return true;
  }

  #lose(offset: number, problem: string): void {
    const segment = this.#segment;
    if (this.#lostFrom === undefined)
      this.#context.logger.error(`${problem}: stop the broker and run \`ottla log repair\``, {
        path: segment.path(SUFFIX.log),
        position: segment.size,
      });
    this.#lostFrom = offset;
  }

  /**
   * The first lost offset; undefined if no loss is proven. Logs a gap that may be a loss.
   * @param nextOffset the base offset of the next segment
   * @throws FileError
   */
  lostFrom(nextOffset: number, bounds: GapBounds): number | undefined {
    if (!this.#isCompared) {
      try {
        this.#compareWithNext(nextOffset, bounds);
      } catch (error) {
        // The read that reaches the damaged batch reports it.
        if (!isError(error, 'CorruptSegmentError')) throw error;
      }
      this.#isCompared = true;
    }
    return this.#lostFrom !== undefined && this.#lostFrom < nextOffset ? this.#lostFrom : undefined;
  }

  #compareWithNext(nextOffset: number, bounds: GapBounds): void {
    const segment = this.#segment;
    const scan = segment.batches.scanFrom(segment.indexes.offsets().count, segment.size);
    let endOffset = segment.baseOffset;
    // The last header may have a damaged offset.
    for (let header = scan.next(); header !== undefined; header = scan.next())
      endOffset = Math.max(endOffset, header.nextOffset);
    if (endOffset >= nextOffset || scan.problem !== undefined) return;
    // Loading compares the last entry with the log file.
    segment.indexes.times();
    const kind = kindOfGap(segment.baseOffset, nextOffset, bounds);
    if (this.#lostFrom !== undefined || kind === 'expected') return;
    const problem = `${missingOffsets(endOffset, nextOffset)} after a segment`;
    if (kind === 'loss') return this.#lose(endOffset, problem);
    this.#context.logger.warn(`${problem}, and reads skip them: they are lost, unless the topic was compacted`, {
      path: segment.path(SUFFIX.log),
    });
  }
}
