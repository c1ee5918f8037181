import { writeInt64 } from '../int64.ts';
import { FIELD } from './batch.ts';
import { buildBatch, sizeOfBody, withRecords, writeBody, type BatchInput, type RecordInput } from './build-batch.ts';
import { sizeOfVarint, writeVarint } from './varint.ts';

type Header = Pick<BatchInput, 'compressionType' | 'producerId' | 'producerEpoch' | 'baseSequence' | 'isTransactional'>;

/** Encodes each record of a producer's batch at once, so that it keeps no object of the caller (MemoryRecordsBuilder). */
export class BatchBuilder {
  #buffer = Buffer.alloc(0);
  #end: number = FIELD.records;
  #count = 0;
  #baseTimestamp = -1;
  #maxTimestamp = -1;

  /** The uncompressed size. */
  get bytes(): number {
    return this.#end;
  }

  /** Returns false if the batch would exceed `maxBytes`. The first record always fits. */
  add(record: RecordInput, maxBytes: number): boolean {
    if (this.#count === 0) this.#baseTimestamp = record.timestampMs;
    const timestampDelta = record.timestampMs - this.#baseTimestamp;
    const size = sizeOfBody(record, this.#count, timestampDelta);
    const end = this.#end + sizeOfVarint(size) + size;
    if (end > maxBytes && this.#count > 0) return false;
    this.#reserve(end, maxBytes);
    this.#end = writeBody(
      this.#buffer,
      record,
      this.#count++,
      timestampDelta,
      writeVarint(this.#buffer, size, this.#end),
    );
    this.#maxTimestamp = Math.max(this.#maxTimestamp, record.timestampMs);
    return true;
  }

  #reserve(end: number, maxBytes: number): void {
    if (end <= this.#buffer.length) return;
    const larger = Buffer.allocUnsafe(Math.max(end, Math.min(4 * end, maxBytes)));
    this.#buffer.copy(larger, 0, 0, this.#end);
    this.#buffer = larger;
  }

  /** Needs at least one record. The result is valid until the next call. */
  build({ compressionType = 'none', ...producer }: Header): Buffer {
    const batch = this.#buffer.subarray(0, this.#end);
    buildBatch({ ...producer, baseOffset: 0, lastOffset: this.#count - 1, records: [] }).copy(batch);
    writeInt64(batch, this.#baseTimestamp, FIELD.baseTimestamp);
    writeInt64(batch, this.#maxTimestamp, FIELD.maxTimestamp);
    batch.writeInt32BE(this.#count, FIELD.recordCount);
    return withRecords(batch, batch.subarray(FIELD.records), compressionType, undefined);
  }
}
