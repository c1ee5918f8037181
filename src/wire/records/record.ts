import type { RecordBatch } from './batch.ts';
import { decompress } from './compression/index.ts';
import type { RecordHeader } from './build-batch.ts';
import { CorruptRecordError } from './errors.ts';
import { inCurrentFormat } from './legacy-records.ts';
import { shortVarint, signed } from './varint.ts';

/** Key, value and header values are views of the batch or of its decompressed records. Copy them to keep them longer. */
export interface Record {
  offset: number;
  timestampMs: number;
  key: Buffer | null;
  value: Buffer | null;
  headers: RecordHeader[];
}

export interface ReadOptions {
  /** Limit for the size of the decompressed records. */
  maxBytes: number;
  /** Default: 'rising offsets'. */
  offsets?: OffsetOrder;
}

/**
 * In a valid batch, offsets increase up to the last offset in the header. Batches of some clients violate this rule.
 * Validation must read them too, and Apache Kafka stores them unchanged if they are uncompressed.
 */
export type OffsetOrder = 'rising offsets' | 'any offsets';

/** Length, attributes, timestamp delta, offset delta, key length, value length and header count: at least one byte each. */
const MIN_RECORD_BYTES = 7;

const SHORT_VARINT_BYTES = 3;
/** Maximum size of length, attributes, timestamp delta, offset delta and key length if all of them are short varints. */
const PLAIN_HEAD_BYTES = 4 * SHORT_VARINT_BYTES + 1;

/**
 * Iterates over the records of a batch without creating an object for each. `next()` checks one record and sets the fields of
 * this class; `key`, `value` and `headers()` are created on access. Used by compaction, timestamp look-ups and validation.
 */
export class RecordCursor {
  /** Offset of the record last read by `next()`. */
  offset = -1;
  timestampMs = -1;
  keyBytes = -1;
  valueBytes = -1;
  /** Size of the record without its length field. */
  bodyBytes = -1;

  readonly #batch: RecordBatch;
  readonly #records: Buffer;
  readonly #baseOffset: number;
  readonly #baseTimestamp: number;
  readonly #appendTimeMs: number | null;
  readonly #lastOffsetDelta: number;
  readonly #takesAnyOffset: boolean;
  readonly #count: number;
  #read = 0;
  #position = 0;
  #offsetDelta = -1;
  #fieldsAt = 0;
  #keyAt = 0;
  #valueAt = 0;
  #headersAt = 0;

  /**
   * @param records the batch's decompressed record bytes @throws CorruptRecordError if the batch's record count is impossible
   */
  constructor(batch: RecordBatch, records: Buffer, offsets: OffsetOrder = 'rising offsets') {
    this.#batch = batch;
    this.#records = records;
    this.#baseOffset = batch.baseOffset;
    this.#baseTimestamp = batch.baseTimestamp;
    this.#appendTimeMs = batch.timestampType === 'LogAppendTime' ? batch.maxTimestamp : null;
    this.#lastOffsetDelta = batch.lastOffsetDelta;
    this.#takesAnyOffset = offsets === 'any offsets';
    this.#count = batch.recordCount;
    if (this.#count < 0 || this.#count * MIN_RECORD_BYTES > records.length) {
      throw this.#corrupt(`${this.#count} records do not fit into ${records.length} bytes`);
    }
  }

  /** Reads the next record; returns false after the last. @throws CorruptRecordError */
  next(): boolean {
    return this.#nextPlain() || this.#nextAny();
  }

  /**
   * Fast path for records without headers and with short varints, which are the most common. Returns false for all others,
   * invalid ones included: `#nextAny` reads those.
   */
  #nextPlain(): boolean {
    const records = this.#records;
    let at = this.#position;
    if (this.#read === this.#count || records.length - at < PLAIN_HEAD_BYTES) return false;
    const size = shortVarint(records, at);
    at += size & 3;
    const end = at + (size >>> 3);
    at++; // attributes
    const timestampDelta = shortVarint(records, at);
    at += timestampDelta & 3;
    const offsetDelta = shortVarint(records, at);
    at += offsetDelta & 3;
    const fieldsAt = at;
    const keyLength = shortVarint(records, at);
    at += keyLength & 3;
    const keyAt = at;
    const keyBytes = signed(keyLength);
    if (keyBytes > 0) at += keyBytes;
    if (end > records.length || end - at < SHORT_VARINT_BYTES) return false;
    const valueLength = shortVarint(records, at);
    at += valueLength & 3;
    const valueBytes = signed(valueLength);
    const headersAt = valueBytes > 0 ? at + valueBytes : at;
    const delta = signed(offsetDelta);
    const areShort = size !== 0 && timestampDelta !== 0 && offsetDelta !== 0 && keyLength !== 0 && valueLength !== 0;
    const isTaken = this.#takesAnyOffset || (delta > this.#offsetDelta && delta <= this.#lastOffsetDelta);
    if (!areShort || (size & 4) !== 0 || !isTaken || headersAt !== end - 1 || records[headersAt] !== 0) return false;
    this.timestampMs = this.#appendTimeMs ?? this.#baseTimestamp + signed(timestampDelta);
    this.#offsetDelta = delta;
    this.offset = this.#baseOffset + delta;
    this.#fieldsAt = fieldsAt;
    this.keyBytes = keyBytes;
    this.#keyAt = keyAt;
    this.valueBytes = valueBytes;
    this.#valueAt = at;
    this.#headersAt = headersAt;
    this.bodyBytes = size >>> 3;
    this.#position = end;
    this.#read++;
    return true;
  }

  #nextAny(): boolean {
    if (this.#read === this.#count) {
      if (this.#position !== this.#records.length) {
        throw this.#corrupt(`${this.#records.length - this.#position} bytes after the last record`);
      }
      return false;
    }
    const size = this.#varint(this.#records.length);
    const end = this.#position + size;
    if (size < MIN_RECORD_BYTES - 1 || end > this.#records.length) {
      throw this.#corrupt(`a record of ${size} bytes, ${this.#records.length - this.#position} left`);
    }
    this.bodyBytes = size;
    this.#position++; // attributes: none are defined
    const timestampDelta = this.#varlong(end);
    this.timestampMs = this.#appendTimeMs ?? this.#baseTimestamp + timestampDelta;
    const offsetDelta = this.#varint(end);
    if (!this.#takesAnyOffset && (offsetDelta <= this.#offsetDelta || offsetDelta > this.#lastOffsetDelta)) {
      throw this.#corrupt(`offset delta ${offsetDelta} after ${this.#offsetDelta}, last ${this.#lastOffsetDelta}`);
    }
    this.#offsetDelta = offsetDelta;
    this.offset = this.#baseOffset + offsetDelta;
    this.#fieldsAt = this.#position;
    this.keyBytes = this.#length(end);
    this.#keyAt = this.#position;
    if (this.keyBytes > 0) this.#position += this.keyBytes;
    this.valueBytes = this.#length(end);
    this.#valueAt = this.#position;
    if (this.valueBytes > 0) this.#position += this.valueBytes;
    this.#headersAt = this.#position;
    this.#skipHeaders(end);
    if (this.#position !== end)
      throw this.#corrupt(`a record is ${end - this.#position} bytes shorter than its length field`);
    this.#read++;
    return true;
  }

  /** The batch's decompressed record bytes. `fieldsAt`, `keyAt` and `end` are positions in this buffer. */
  get bytes(): Buffer {
    return this.#records;
  }

  /** Position of the key length. The bytes from here to `end` do not depend on the batch. */
  get fieldsAt(): number {
    return this.#fieldsAt;
  }

  /** Position of the key, which has `keyBytes` bytes. */
  get keyAt(): number {
    return this.#keyAt;
  }

  /** Position of the value, which has `valueBytes` bytes. */
  get valueAt(): number {
    return this.#valueAt;
  }

  /** End position of the record. */
  get end(): number {
    return this.#position;
  }

  get key(): Buffer | null {
    return this.keyBytes < 0 ? null : this.#records.subarray(this.#keyAt, this.#keyAt + this.keyBytes);
  }

  get value(): Buffer | null {
    return this.valueBytes < 0 ? null : this.#records.subarray(this.#valueAt, this.#valueAt + this.valueBytes);
  }

  /** Whether the value is null. In a compacted topic, this deletes the key. */
  get isTombstone(): boolean {
    return this.valueBytes < 0;
  }

  headers(): RecordHeader[] {
    const after = this.#position;
    this.#position = this.#headersAt;
    const headers: RecordHeader[] = [];
    for (let left = this.#varint(after); left > 0; left--) {
      const keyEnd = this.#length(after) + this.#position;
      const key = this.#records.toString('utf8', this.#position, keyEnd);
      this.#position = keyEnd;
      const valueBytes = this.#length(after);
      const value = valueBytes < 0 ? null : this.#records.subarray(this.#position, this.#position + valueBytes);
      if (valueBytes > 0) this.#position += valueBytes;
      headers.push({ key, value });
    }
    this.#position = after;
    return headers;
  }

  #skipHeaders(end: number): void {
    const count = this.#varint(end);
    // A header has at least two bytes.
    if (count < 0 || count * 2 > end - this.#position) throw this.#corrupt(`${count} headers`);
    for (let i = 0; i < count; i++) {
      const keyBytes = this.#length(end);
      if (keyBytes < 0) throw this.#corrupt('a header key has a negative length');
      this.#position += keyBytes;
      const valueBytes = this.#length(end);
      if (valueBytes > 0) this.#position += valueBytes;
    }
  }

  /** Reads the length of a field that must end at or before `end`; negative for null. */
  #length(end: number): number {
    const length = this.#varint(end);
    if (length > end - this.#position) throw this.#corrupt(`${length} bytes needed, ${end - this.#position} left`);
    return length;
  }

  #varint(end: number): number {
    const position = this.#position;
    if (position < end) {
      // Most varints have one byte.
      const byte = this.#records[position]!;
      if (byte < 0x80) {
        this.#position = position + 1;
        return (byte >>> 1) ^ -(byte & 1);
      }
    }
    return this.#longVarint(end);
  }

  #longVarint(end: number): number {
    const records = this.#records;
    let position = this.#position;
    let value = 0;
    for (let shift = 0; shift < 35; shift += 7) {
      if (position >= end) throw this.#corrupt('a varint exceeds the end of the record');
      const byte = records[position++]!;
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) {
        this.#position = position;
        return (value >>> 1) ^ -(value & 1);
      }
    }
    throw this.#corrupt('a varint has more than 5 bytes');
  }

  #varlong(end: number): number {
    const records = this.#records;
    let position = this.#position;
    let value = 0;
    let unit = 1;
    for (let bytes = 1; bytes <= 10; bytes++) {
      if (position >= end) throw this.#corrupt('a varlong exceeds the end of the record');
      const byte = records[position++]!;
      value += (byte & 0x7f) * unit;
      if (byte < 0x80) {
        // The sign is the lowest bit of the first byte. A sum above 2^53 has lost that bit.
        const isNegative = (records[this.#position]! & 1) === 1;
        this.#position = position;
        return isNegative ? -Math.floor(value / 2) - 1 : Math.floor(value / 2);
      }
      unit *= 128;
    }
    throw this.#corrupt('a varlong has more than 10 bytes');
  }

  #corrupt(what: string): CorruptRecordError {
    return new CorruptRecordError(
      `${what}: record ${this.#read} of the batch with base offset ${this.#batch.baseOffset}`,
      this.#position,
    );
  }
}

/**
 * Returns a cursor over the batch's records and decompresses them if necessary. If the codec may not be loaded, await
 * `prepareCompression` first.
 * @throws CorruptRecordError, UnsupportedCompressionError, RecordsTooLargeError
 */
export function openRecords(batch: RecordBatch, { maxBytes, offsets }: ReadOptions): RecordCursor {
  if (batch.magic < 2) return openRecords(inCurrentFormat(batch, maxBytes), { maxBytes });
  return new RecordCursor(batch, decompress(batch.compressionType, batch.recordBytes, maxBytes), offsets);
}

/** Returns all records of the batch. @throws the errors of `openRecords` */
export function recordsOf(batch: RecordBatch, options: ReadOptions): Record[] {
  const cursor = openRecords(batch, options);
  const records: Record[] = [];
  while (cursor.next()) {
    records.push({
      offset: cursor.offset,
      timestampMs: cursor.timestampMs,
      key: cursor.key,
      value: cursor.value,
      headers: cursor.headers(),
    });
  }
  return records;
}
