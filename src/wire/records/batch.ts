import { COMPRESSION_TYPES, compressionTypeOf, type CompressionType } from './compression-type.ts';
import { crc32c } from './crc32c.ts';
import { CorruptRecordError } from './errors.ts';
import { readInt64, writeInt64 } from '../int64.ts';

export type TimestampType = 'CreateTime' | 'LogAppendTime';

/** Byte positions of the fields of a batch of magic 2 (Kafka's DefaultRecordBatch). */
export const FIELD = {
  baseOffset: 0,
  batchLength: 8,
  partitionLeaderEpoch: 12,
  magic: 16,
  crc: 17,
  attributes: 21,
  lastOffsetDelta: 23,
  baseTimestamp: 27,
  maxTimestamp: 35,
  producerId: 43,
  producerEpoch: 51,
  baseSequence: 53,
  recordCount: 57,
  records: 61,
} as const;

export const ATTRIBUTE = {
  compressionMask: 0x07,
  logAppendTime: 0x08,
  transactional: 0x10,
  control: 0x20,
  deleteHorizon: 0x40,
} as const;

/**
 * A view of one record batch of magic 2. Fields are read from the buffer on access; nothing is decoded or copied. The buffer
 * may contain only the header, as in a segment scan; methods that need the records throw in that case. The constructor
 * validates nothing: `scanBatches` checks length and magic, `isValid` the crc, `RecordCursor` the records.
 */
export class RecordBatch {
  /** Size of base offset and length field, which `batchLength` does not include. */
  static readonly LOG_OVERHEAD = 12;
  static readonly HEADER_BYTES = FIELD.records;

  readonly buffer: Buffer;
  /** Position of the batch in `buffer`. */
  readonly at: number;

  /** @throws CorruptRecordError if fewer than `headerBytes` bytes follow `at` */
  constructor(buffer: Buffer, at = 0) {
    this.buffer = buffer;
    this.at = at;
    if (at < 0 || buffer.length - at < this.headerBytes) {
      throw new CorruptRecordError(`a batch header needs ${this.headerBytes} bytes, ${buffer.length - at} left`, at);
    }
  }

  /** Minimum size of a batch of this format. */
  get headerBytes(): number {
    return FIELD.records;
  }

  get baseOffset(): number {
    return readInt64(this.buffer, this.at + FIELD.baseOffset);
  }

  /** Number of bytes after the length field. */
  get batchLength(): number {
    return this.buffer.readInt32BE(this.at + FIELD.batchLength);
  }

  get sizeInBytes(): number {
    return RecordBatch.LOG_OVERHEAD + this.batchLength;
  }

  get partitionLeaderEpoch(): number {
    return this.buffer.readInt32BE(this.at + FIELD.partitionLeaderEpoch);
  }

  get magic(): number {
    // Shorter fields are the high bytes of an int32, which ends within the header of every format.
    return this.buffer.readInt8(this.at + FIELD.magic);
  }

  /** The unsigned crc in the header. */
  get crc(): number {
    return this.buffer.readUInt32BE(this.at + FIELD.crc);
  }

  get attributes(): number {
    return this.buffer.readInt16BE(this.at + FIELD.attributes);
  }

  /** @throws UnsupportedCompressionError for an id that Kafka does not define */
  get compressionType(): CompressionType {
    return compressionTypeOf(this.attributes & ATTRIBUTE.compressionMask);
  }

  get isCompressed(): boolean {
    return (this.attributes & ATTRIBUTE.compressionMask) !== 0;
  }

  /** Like `compressionType`, but undefined for an id that Kafka does not define. */
  get knownCompressionType(): CompressionType | undefined {
    return COMPRESSION_TYPES[this.attributes & ATTRIBUTE.compressionMask];
  }

  get timestampType(): TimestampType {
    return this.attributes & ATTRIBUTE.logAppendTime ? 'LogAppendTime' : 'CreateTime';
  }

  get isTransactional(): boolean {
    return (this.attributes & ATTRIBUTE.transactional) !== 0;
  }

  get isControl(): boolean {
    return (this.attributes & ATTRIBUTE.control) !== 0;
  }

  /** Whether compaction has set a delete horizon for tombstones and markers. `baseTimestamp` contains it (KIP-534). */
  get hasDeleteHorizon(): boolean {
    return (this.attributes & ATTRIBUTE.deleteHorizon) !== 0;
  }

  get deleteHorizonMs(): number | null {
    return this.hasDeleteHorizon ? this.baseTimestamp : null;
  }

  get lastOffsetDelta(): number {
    return this.buffer.readInt32BE(this.at + FIELD.lastOffsetDelta);
  }

  get lastOffset(): number {
    return this.baseOffset + this.lastOffsetDelta;
  }

  get nextOffset(): number {
    return this.lastOffset + 1;
  }

  /** Base of the records' timestamp deltas: the first record's timestamp or the delete horizon. */
  get baseTimestamp(): number {
    return readInt64(this.buffer, this.at + FIELD.baseTimestamp);
  }

  /** The greatest timestamp of the records, or the append time of the batch. */
  get maxTimestamp(): number {
    return readInt64(this.buffer, this.at + FIELD.maxTimestamp);
  }

  /** -1 without a producer id. */
  get producerId(): number {
    return readInt64(this.buffer, this.at + FIELD.producerId);
  }

  get producerEpoch(): number {
    return this.buffer.readInt16BE(this.at + FIELD.producerEpoch);
  }

  /** -1 without a sequence. */
  get baseSequence(): number {
    return this.buffer.readInt32BE(this.at + FIELD.baseSequence);
  }

  get lastSequence(): number {
    const baseSequence = this.baseSequence;
    return baseSequence === -1 ? -1 : incrementSequence(baseSequence, this.lastOffsetDelta);
  }

  get recordCount(): number {
    return this.buffer.readInt32BE(this.at + FIELD.recordCount);
  }

  /** Whether the buffer contains the complete batch. */
  get isComplete(): boolean {
    const end = this.at + this.sizeInBytes;
    return end >= this.at + this.headerBytes && end <= this.buffer.length;
  }

  /** The complete batch as a view. @throws CorruptRecordError if the buffer does not contain it */
  get bytes(): Buffer {
    return this.buffer.subarray(this.at, this.#end());
  }

  /**
   * The bytes after the header, compressed or not, as a view. @throws CorruptRecordError if the buffer does not contain them
   */
  get recordBytes(): Buffer {
    return this.buffer.subarray(this.at + FIELD.records, this.#end());
  }

  /** Whether the batch is complete, has magic 2 and a matching crc. */
  isValid(): boolean {
    return this.isComplete && this.magic === 2 && this.crc === this.#computedCrc();
  }

  // The crc does not cover base offset and leader epoch, so these can change in place.

  setBaseOffset(offset: number): void {
    writeInt64(this.buffer, offset, this.at + FIELD.baseOffset);
  }

  setPartitionLeaderEpoch(leaderEpoch: number): void {
    this.buffer.writeInt32BE(leaderEpoch, this.at + FIELD.partitionLeaderEpoch);
  }

  /** Updates the crc too. Needs the complete batch. */
  setProducerId(producerId: number): void {
    writeInt64(this.buffer, producerId, this.at + FIELD.producerId);
    this.buffer.writeUInt32BE(this.#computedCrc(), this.at + FIELD.crc);
  }

  /** Sets timestamp type and greatest timestamp, and updates the crc if they changed. Needs the complete batch. */
  setMaxTimestamp(timestampType: TimestampType, timestampMs: number): void {
    if (this.timestampType === timestampType && this.maxTimestamp === timestampMs) return;
    const others = this.attributes & ~ATTRIBUTE.logAppendTime;
    const attributes = timestampType === 'LogAppendTime' ? others | ATTRIBUTE.logAppendTime : others;
    this.buffer.writeInt16BE(attributes, this.at + FIELD.attributes);
    writeInt64(this.buffer, timestampMs, this.at + FIELD.maxTimestamp);
    this.buffer.writeUInt32BE(this.#computedCrc(), this.at + FIELD.crc);
  }

  #computedCrc(): number {
    return crc32c(this.buffer, this.at + FIELD.attributes, this.#end());
  }

  #end(): number {
    if (!this.isComplete) {
      throw new CorruptRecordError(
        `a batch of ${this.sizeInBytes} bytes is truncated after ${this.buffer.length - this.at}`,
        this.at,
      );
    }
    return this.at + this.sizeInBytes;
  }
}

/** Returns the sequence that is `by` after `sequence`. After 2^31-1 follows 0. */
export function incrementSequence(sequence: number, by: number): number {
  return (sequence + by) % 2 ** 31;
}
