import type { CorruptSegmentError } from './corrupt-segment-error.ts';
import { SUFFIX } from './file-names.ts';
import { endsBatch, lastBoundary, offsetAfter, positionOfOffset, type Boundary } from './header-search.ts';
import type { OffsetIndex } from './offset-index.ts';
import { RecentBatches } from './recent-batches.ts';
import { HeaderScan, type FileReader } from './segment-scan.ts';

/** A segment's log file and its offset index. */
interface IndexedFile {
  readonly baseOffset: number;
  /** Position after the last written batch. */
  readonly end: number;
  file(): FileReader;
  readonly indexes: { offsets(): OffsetIndex };
  path(suffix: string): string;
  rebuildIndexes(path: string, reason: string): void;
  corrupt(position: number, message: string): CorruptSegmentError;
}

/**
 * Finds batches of one segment by offset or by position. Uses data in memory if possible, otherwise scans batch headers in the
 * file.
 */
export class BatchPositions {
  readonly #segment: IndexedFile;
  /** The last batches of a segment that is still growing. */
  readonly recent: RecentBatches;

  constructor(segment: IndexedFile) {
    this.#segment = segment;
    this.recent = new RecentBatches(segment.baseOffset - 1);
  }

  /** See `Segment.positionOf`. */
  positionOf(offset: number, end: number): number {
    const { baseOffset } = this.#segment;
    if (offset <= baseOffset) return 0;
    const recent = this.recent.positionOf(offset, end);
    if (recent >= 0) return Math.min(recent, end);
    if (end === 0) return 0;
    const index = this.#segment.indexes.offsets();
    const scan = this.scanFrom(Math.min(index.floor(offset), index.floorOfPosition(end - 1)), end);
    const position = positionOfOffset(scan, offset, baseOffset);
    if (position === undefined && scan.problem !== undefined)
      throw this.#segment.corrupt(scan.problem.position, scan.problem.message);
    return position ?? end;
  }

  /** See `Segment.lowestOffsetAt`. */
  lowestOffsetAt(position: number, isEnd: boolean): number {
    if (position === 0) return this.#segment.baseOffset;
    if (isEnd || this.recent.boundaryAtMost(position) === position) return this.recent.offsetBefore(position) + 1;
    return this.readOffsetAt(position);
  }

  /** Like `lowestOffsetAt`, always from the headers in the file. */
  readOffsetAt(position: number): number {
    const entries = this.#segment.indexes.offsets().floorOfPosition(position - 1);
    return offsetAfter(this.scanFrom(entries, position), this.#segment.baseOffset);
  }

  /** The last batch boundary after `position` and not after `target`; `position` itself if no whole batch fits. */
  boundaryAtMost(target: number, position: number, end: number): Boundary {
    const recent = this.recent.boundaryAtMost(target);
    if (recent >= position) return { position: recent, offset: this.recent.offsetBefore(recent) + 1 };
    const index = this.#segment.indexes.offsets();
    const entries = index.floorOfPosition(target);
    const isIndexed = entries > 0 && index.positionAt(entries - 1) > position;
    const scan = isIndexed ? this.scanFrom(entries, end) : new HeaderScan(this.#segment.file(), position, end);
    const boundary = lastBoundary(scan, position, target, this.#segment.baseOffset);
    if (scan.problem !== undefined) throw this.#segment.corrupt(scan.problem.position, scan.problem.message);
    return boundary;
  }

  /** The batch boundary after the batch at `position`. */
  boundaryAfter(position: number, end: number): Boundary {
    const segment = this.#segment;
    const scan = new HeaderScan(segment.file(), position, end);
    const header = scan.next();
    if (header === undefined) throw segment.corrupt(position, scan.problem?.message ?? 'there is no batch');
    return { position: scan.end, offset: header.nextOffset };
  }

  /** A scan from the batch that the last of the first `entries` index entries refers to, or from the start of the file. */
  scanFrom(entries: number, end: number): HeaderScan {
    const segment = this.#segment;
    const index = segment.indexes.offsets();
    if (entries === 0) return new HeaderScan(segment.file(), 0, end);
    const [position, offset] = [index.positionAt(entries - 1), index.offsetAt(entries - 1)];
    const scan = new HeaderScan(segment.file(), position, end);
    const isIndexed =
      scan.next()?.lastOffset === offset || endsBatch(new HeaderScan(segment.file(), position, segment.end), offset);
    if (isIndexed) {
      scan.restart();
      return scan;
    }
    segment.rebuildIndexes(segment.path(SUFFIX.offsetIndex), `entry ${entries - 1} does not point to its batch`);
    return new HeaderScan(segment.file(), 0, end);
  }
}
