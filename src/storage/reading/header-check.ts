import { getInt64 } from '../../wire/index.ts';
import { batchAt, FIELD, RecordBatch } from '../../wire/records/index.ts';
import type { LeaderEpochs } from '../leader-epochs.ts';
import { frameProblem } from '../segments/segment-scan.ts';
import type { Segment } from '../segments/segment.ts';
import { epochProblem } from '../segments/verified-ranges.ts';

/** A range of one segment file. It starts at a batch boundary; only the last part of a plan may end within a batch. */
export interface ReadPart {
  readonly segment: Segment;
  readonly position: number;
  readonly bytes: number;
  /** The first batch contains this offset or follows it. */
  readonly fromOffset: number;
  /** The whole batches end before this offset. */
  readonly endOffset: number;
}

/**
 * Checks the batch headers of a part while it is read. The crc does not cover offset, length, leader epoch and magic, so a
 * consumer cannot detect that they are damaged.
 */
export class HeaderCheck {
  readonly #part: ReadPart;
  readonly #epochs: Pick<LeaderEpochs, 'epochOf'>;
  /** File position of the next header. */
  #position: number;
  #nextOffset: number;
  #epoch = -1;
  /** The start of a header that continues in the next piece. */
  #begun: Buffer | undefined;
  #problem: string | undefined;

  constructor(part: ReadPart, epochs: Pick<LeaderEpochs, 'epochOf'>) {
    this.#part = part;
    this.#epochs = epochs;
    this.#position = part.position;
    this.#nextOffset = part.fromOffset;
  }

  /** Checks the next piece of the part, read at `position`. Returns the first header that is wrong or contradicts the one before. */
  damageIn(piece: Buffer, position: number): { readonly position: number; readonly problem: string } | undefined {
    if (this.#begun !== undefined)
      this.#walk(Buffer.concat([this.#begun, piece.subarray(0, RecordBatch.HEADER_BYTES)]), this.#position);
    if (this.#problem === undefined && this.#position >= position) this.#walk(piece, position);
    return this.#problem === undefined ? undefined : { position: this.#position, problem: this.#problem };
  }

  #walk(bytes: Buffer, position: number): void {
    this.#begun = undefined;
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    while (this.#skipUsual(view, position) < position + bytes.length) {
      const batch = batchAt(bytes, this.#position - position);
      if (batch === undefined) {
        if (position + bytes.length >= this.#part.segment.size) this.#problem = 'the file ends within a batch header';
        this.#begun = Buffer.from(bytes.subarray(this.#position - position));
        return;
      }
      this.#problem = frameProblem(batch, this.#part.segment.size - this.#position) ?? this.#contradiction(batch);
      if (this.#problem !== undefined) return;
      this.#position += batch.sizeInBytes;
      this.#nextOffset = batch.nextOffset;
      this.#epoch = batch.partitionLeaderEpoch;
    }
  }

  /**
   * Passes the batches that continue the one before in the same epoch, which are nearly all, without an object
   * for each. Returns the position after them.
   */
  #skipUsual(view: DataView, position: number): number {
    const { position: start, bytes, endOffset } = this.#part;
    for (let at = this.#position - position; at + RecordBatch.HEADER_BYTES <= view.byteLength;) {
      const size = RecordBatch.LOG_OVERHEAD + view.getInt32(at + FIELD.batchLength);
      const delta = view.getInt32(at + FIELD.lastOffsetDelta);
      const isUsual =
        view.getInt8(at + FIELD.magic) === 2 &&
        getInt64(view, at + FIELD.baseOffset) === this.#nextOffset &&
        view.getInt32(at + FIELD.partitionLeaderEpoch) === this.#epoch &&
        delta >= 0 &&
        this.#nextOffset + delta < endOffset &&
        size >= RecordBatch.HEADER_BYTES &&
        this.#position + size <= start + bytes;
      if (!isUsual) break;
      at += size;
      this.#position += size;
      this.#nextOffset += delta + 1;
    }
    return this.#position;
  }

  #contradiction(batch: RecordBatch): string | undefined {
    const { segment, position, bytes, endOffset } = this.#part;
    const { baseOffset, nextOffset, sizeInBytes, partitionLeaderEpoch } = batch;
    if (this.#position + sizeInBytes > position + bytes)
      return baseOffset < endOffset ? `the batch at offset ${baseOffset} cannot have ${sizeInBytes} bytes` : undefined;
    // With an older magic, the other fields have another meaning. Its crc covers the magic.
    if (batch.magic < 2 && batch.at + sizeInBytes <= batch.buffer.length && !batch.isValid())
      return `the crc of the batch at offset ${baseOffset} does not match`;
    if (nextOffset > endOffset) return `offset ${nextOffset - 1} precedes ${endOffset}`;
    if (baseOffset < this.#nextOffset) {
      // A read may start within its first batch.
      const lowest = this.#position === position ? segment.lowestOffsetAt(position) : this.#nextOffset;
      if (baseOffset < lowest) return `offset ${baseOffset} follows ${lowest - 1}`;
    }
    if (partitionLeaderEpoch === this.#epoch) return undefined;
    return epochProblem(batch, this.#epochs.epochOf(baseOffset));
  }
}
