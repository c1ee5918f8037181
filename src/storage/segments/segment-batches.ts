import type { WaitingWork } from '../../base/index.ts';
import { batchAt, isCompressionReady, prepareCompression, RecordBatch } from '../../wire/records/index.ts';
import type { CleaningPace } from './cleaning-pace.ts';
import { frameProblem } from './segment-scan.ts';
import type { Segment } from './segment.ts';

/** Callbacks for the batches of a segment. */
export interface BatchVisitor {
  /** Called after each wait; throws to stop. */
  readonly check: (segment: Segment) => void;
  /** The batch is valid until the next piece is read. Return false to stop. */
  readonly visit: (batch: RecordBatch) => WaitingWork<boolean>;
  /** Called after all batches of a piece were visited; its memory is reused afterwards. */
  readonly pieceDone?: (() => Promise<void>) | undefined;
}

/**
 * Reads all batches of a segment with limited memory: two buffers are used alternately, so that one piece is processed while the
 * next one is read.
 */
export class SegmentBatches {
  readonly #pace: CleaningPace;
  readonly #pieceBytes: number;
  /** The piece being processed, and the one being read. */
  #piece: Buffer;
  #spare: Buffer;
  /** Settles when no read into the spare buffer is in progress. */
  #spareIsFree: Promise<unknown> = Promise.resolve();

  /** @param pieceBytes size of each of the two buffers; larger batches get a larger buffer */
  constructor(pace: CleaningPace, pieceBytes: number) {
    this.#pace = pace;
    this.#pieceBytes = Math.max(pieceBytes, RecordBatch.HEADER_BYTES);
    this.#piece = Buffer.allocUnsafeSlow(this.#pieceBytes);
    this.#spare = Buffer.allocUnsafeSlow(this.#pieceBytes);
  }

  /**
   * Passes the batches from `position` on to `visitor`. Returns whether it reached the end.
   * @throws FileError, CorruptSegmentError, errors of the visitor
   */
  async visit(segment: Segment, position: number, visitor: BatchVisitor): Promise<boolean> {
    const end = segment.size;
    const check = (): void => visitor.check(segment);
    let next = this.#read(segment, position, end, check);
    for (let at = position; at < end;) {
      const bytes = await next;
      check();
      [this.#piece, this.#spare] = [this.#spare, this.#piece];
      await this.#pace.moved(bytes);
      const whole = bytesOfWholeBatches(this.#piece.subarray(0, bytes));
      if (whole > 0 && at + whole < end) next = this.#read(segment, at + whole, end, check);
      const { used, isStopped } = await this.#pace.run(this.#visitingPiece(segment, at, bytes, end, visitor), check);
      await visitor.pieceDone?.();
      if (isStopped) return false;
      at += used;
      if (used > 0) continue;
      if (bytes < Math.min(this.#piece.length, end - at))
        throw segment.corrupt(at, 'the file was truncated during the read');
      // The batch's size was checked against the segment's.
      next = this.#read(segment, at, end, check, new RecordBatch(this.#piece).sizeInBytes);
    }
    check();
    return true;
  }

  /** Reads into the spare buffer, from position `at` on. */
  #read(segment: Segment, at: number, end: number, check: () => void, pieceBytes = this.#pieceBytes): Promise<number> {
    const reading = this.#spareIsFree.then(() => {
      check();
      if (this.#spare.length !== pieceBytes) this.#spare = Buffer.allocUnsafeSlow(pieceBytes);
      return segment.readLater(this.#spare.subarray(0, Math.min(this.#spare.length, end - at)), at);
    });
    this.#spareIsFree = reading.catch(() => undefined);
    return reading;
  }

  /** Visits the complete batches in the first `bytes` bytes of the piece, which starts at file position `at`. */
  *#visitingPiece(
    segment: Segment,
    at: number,
    bytes: number,
    end: number,
    { visit }: BatchVisitor,
  ): WaitingWork<{ used: number; isStopped: boolean }> {
    const piece = this.#piece.subarray(0, bytes);
    let used = 0;
    for (let batch = batchAt(piece); batch !== undefined; batch = batchAt(piece, used)) {
      const problem = frameProblem(batch, end - at - used);
      if (problem !== undefined) throw segment.corrupt(at + used, problem);
      if (batch.sizeInBytes > bytes - used) break;
      if (!batch.isValid()) {
        throw segment.corrupt(at + used, `the crc of the batch at offset ${batch.baseOffset} does not match`);
      }
      const type = batch.compressionType;
      if (!isCompressionReady(type)) yield prepareCompression(type);
      if (!(yield* visit(batch))) return { used, isStopped: true };
      used += batch.sizeInBytes;
      yield;
    }
    if (batchAt(piece) === undefined) throw segment.corrupt(at, `${bytes} bytes are too few for a batch`);
    return { used, isStopped: false };
  }
}

/** End of the complete batches in the piece, according to their headers. */
function bytesOfWholeBatches(piece: Buffer): number {
  let end = 0;
  for (let header = batchAt(piece); header !== undefined; header = batchAt(piece, end)) {
    if (frameProblem(header, piece.length - end) !== undefined) break;
    end += header.sizeInBytes;
  }
  return end;
}
