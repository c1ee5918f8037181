import { ATTRIBUTE, RecordBatch, type TimestampType } from './batch.ts';

/** Byte positions of the fields of a batch of magic 0 or 1 (Kafka's LegacyRecord, after offset and size). */
const FIELD = { crc: 12, magic: 16, attributes: 17, timestamp: 18 } as const;

/** Size of a batch with an empty key and an empty value. */
const MIN_BYTES = { v0: 26, v1: 34 } as const;

/**
 * A view of a batch of magic 0 or 1, the formats before Kafka 0.11. It is a single message; if that is compressed, its value
 * contains the messages of the batch (Kafka's AbstractLegacyRecordBatch). Ottla reads these formats from old segments and old
 * producers, and never stores them.
 *
 * The header contains only the last offset, so `baseOffset` returns the last offset too. `openRecords` returns the real
 * offsets.
 */
export class LegacyBatch extends RecordBatch {
  override get headerBytes(): number {
    return this.magic === 0 ? MIN_BYTES.v0 : MIN_BYTES.v1;
  }

  override get partitionLeaderEpoch(): number {
    return -1;
  }

  /** CRC-32, not CRC-32C as in magic 2. */
  override get crc(): number {
    return this.buffer.readUInt32BE(this.at + FIELD.crc);
  }

  override get attributes(): number {
    const defined = this.magic === 0 ? ATTRIBUTE.compressionMask : ATTRIBUTE.compressionMask | ATTRIBUTE.logAppendTime;
    return this.buffer.readInt8(this.at + FIELD.attributes) & defined;
  }

  override get lastOffsetDelta(): number {
    return 0;
  }

  override get baseTimestamp(): number {
    return this.maxTimestamp;
  }

  /** -1 in magic 0, which has no timestamps. */
  override get maxTimestamp(): number {
    return this.magic === 0 ? -1 : Number(this.buffer.readBigInt64BE(this.at + FIELD.timestamp));
  }

  override get producerId(): number {
    return -1;
  }

  override get producerEpoch(): number {
    return -1;
  }

  override get baseSequence(): number {
    return -1;
  }

  /** Counts the outer message only: the header does not contain the number of inner messages. */
  override get recordCount(): number {
    return 1;
  }

  /** Key and value with their length fields, compressed or not: a view. */
  override get recordBytes(): Buffer {
    return this.bytes.subarray(this.magic === 0 ? FIELD.timestamp : FIELD.timestamp + 8);
  }

  override isValid(): boolean {
    const { crc32 } = process.getBuiltinModule('node:zlib');
    return (
      this.isComplete && this.crc === crc32(this.buffer.subarray(this.at + FIELD.magic, this.at + this.sizeInBytes))
    );
  }

  override setPartitionLeaderEpoch(): never {
    throw new TypeError('a batch of magic 0 or 1 has no leader epoch');
  }

  override setMaxTimestamp(_type: TimestampType, _timestampMs: number): never {
    throw new TypeError('a batch of magic 0 or 1 is read-only');
  }
}

/**
 * Returns a view of the batch at `at`, of any format; undefined if fewer bytes are left than the smallest batch of its format
 * has.
 */
export function batchAt(buffer: Buffer, at = 0): RecordBatch | undefined {
  const left = buffer.length - at;
  if (left <= FIELD.magic) return undefined;
  const magic = buffer[at + FIELD.magic]!;
  if (magic > 1) return left < RecordBatch.HEADER_BYTES ? undefined : new RecordBatch(buffer, at);
  return left < (magic === 0 ? MIN_BYTES.v0 : MIN_BYTES.v1) ? undefined : new LegacyBatch(buffer, at);
}
