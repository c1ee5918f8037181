import { isError } from '../../base/index.ts';
import { SUFFIX } from './file-names.ts';
import { offsetAfter } from './header-search.ts';
import { hasLostEnd, missingOffsets, type SegmentContent } from './lost-end.ts';
import { MAX_RELATIVE_OFFSET, type SegmentContext } from './segment-context.ts';
import type { SegmentIndexes } from './segment-indexes.ts';
import type { HeaderScan } from './segment-scan.ts';

interface ClosedFile {
  readonly baseOffset: number;
  readonly size: number;
  readonly indexes: SegmentIndexes;
  path(suffix: string): string;
  scanFrom(entries: number, end: number): HeaderScan;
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
    const { fs, logger } = this.#context;
    if (!hasLostEnd(fs, (suffix) => this.#segment.path(suffix), content)) return false;
    if (this.#lostFrom === undefined)
      logger.error('a segment is shorter than its indexes: stop the broker and run `ottla log repair`', {
        path: this.#segment.path(SUFFIX.log),
        position: content.size,
      });
    this.#lostFrom = content.nextOffset;
    return true;
  }

  /**
   * The first lost offset; undefined if no loss is proven. Logs a gap that may be a loss.
   * @param nextOffset the base offset of the next segment
   * @param gapsEndOffset gaps up to this offset are expected
   * @throws FileError
   */
  lostFrom(nextOffset: number, gapsEndOffset: number): number | undefined {
    // A follower starts a segment after a gap that is too large for one (KAFKA-4451).
    const isExpected = nextOffset <= gapsEndOffset || nextOffset - this.#segment.baseOffset > MAX_RELATIVE_OFFSET;
    if (!this.#isCompared && !isExpected) {
      this.#isCompared = true;
      try {
        this.#compareWithNext(nextOffset);
      } catch (error) {
        // The read that reaches the damaged batch reports it.
        if (!isError(error, 'CorruptSegmentError')) throw error;
      }
    }
    return this.#lostFrom !== undefined && this.#lostFrom < nextOffset ? this.#lostFrom : undefined;
  }

  #compareWithNext(nextOffset: number): void {
    const segment = this.#segment;
    const scan = segment.scanFrom(segment.indexes.offsets().count, segment.size);
    const endOffset = offsetAfter(scan, segment.baseOffset);
    if (endOffset >= nextOffset || scan.problem !== undefined) return;
    // Loading compares the last entry with the log file.
    segment.indexes.times();
    if (this.#lostFrom === undefined)
      this.#context.logger.warn(
        `${missingOffsets(endOffset, nextOffset)} after a segment, and reads skip them: they are lost, unless the topic was compacted`,
        { path: segment.path(SUFFIX.log) },
      );
  }
}
