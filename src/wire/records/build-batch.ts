import type { Clock } from '../../base/index.ts';
import { ATTRIBUTE, FIELD, RecordBatch, type TimestampType } from './batch.ts';
import { compress, compressLarge } from './compression/index.ts';
import { compressionIdOf, type CompressionType } from './compression-type.ts';
import { crc32c } from './crc32c.ts';
import { writeInt64 } from '../int64.ts';
import { sizeOfVarint, sizeOfVarlong, writeVarint, writeVarlong } from './varint.ts';

export interface RecordHeader {
  key: string;
  value: Buffer | null;
}

export interface RecordInput {
  /** Default: the base offset plus the record's index. Offsets must increase. */
  offset?: number;
  timestampMs: number;
  key: Buffer | null;
  value: Buffer | null;
  headers?: readonly RecordHeader[];
}

export interface BatchInput {
  baseOffset: number;
  records: readonly RecordInput[];
  /** Default: none. */
  compressionType?: CompressionType;
  /** Kafka's compression level for the type; default: Kafka's default. */
  compressionLevel?: number;
  /** Default: CreateTime. */
  timestampType?: TimestampType;
  /** The batch's maxTimestamp if its timestamp type is LogAppendTime. */
  logAppendTimeMs?: number;
  producerId?: number;
  producerEpoch?: number;
  baseSequence?: number;
  isTransactional?: boolean;
  isControl?: boolean;
  partitionLeaderEpoch?: number;
  /** Compaction sets this on a batch with tombstones or markers (KIP-534). */
  deleteHorizonMs?: number;
  /** Last offset of the batch's range if compaction removed its last records. Default: the last record's offset. */
  lastOffset?: number;
}

/** Builds a batch of magic 2 with its crc. For a compressed batch, await `prepareCompression` first. */
export function buildBatch(input: BatchInput): Buffer {
  const { baseOffset, records } = input;
  const compressionType = input.compressionType ?? 'none';
  const timestampType = input.timestampType ?? 'CreateTime';
  const baseTimestamp = input.deleteHorizonMs ?? records[0]?.timestampMs ?? -1;

  let recordBytes = 0;
  let maxTimestampMs = -1;
  let lastOffsetDelta = -1;
  const bodySizes: number[] = [];
  for (const [index, record] of records.entries()) {
    lastOffsetDelta = record.offset === undefined ? index : record.offset - baseOffset;
    const size = sizeOfBody(record, lastOffsetDelta, record.timestampMs - baseTimestamp);
    bodySizes.push(size);
    recordBytes += sizeOfVarint(size) + size;
    maxTimestampMs = Math.max(maxTimestampMs, record.timestampMs);
  }
  if (input.lastOffset !== undefined) lastOffsetDelta = input.lastOffset - baseOffset;

  const batch = Buffer.allocUnsafe(FIELD.records + recordBytes);
  let position: number = FIELD.records;
  for (const [index, record] of records.entries()) {
    const offsetDelta = record.offset === undefined ? index : record.offset - baseOffset;
    position = writeVarint(batch, bodySizes[index]!, position);
    position = writeBody(batch, record, offsetDelta, record.timestampMs - baseTimestamp, position);
  }

  writeInt64(batch, baseOffset, FIELD.baseOffset);
  batch.writeInt32BE(input.partitionLeaderEpoch ?? -1, FIELD.partitionLeaderEpoch);
  batch.writeInt8(2, FIELD.magic);
  batch.writeInt16BE(
    (timestampType === 'LogAppendTime' ? ATTRIBUTE.logAppendTime : 0) |
      (input.isTransactional === true ? ATTRIBUTE.transactional : 0) |
      (input.isControl === true ? ATTRIBUTE.control : 0) |
      (input.deleteHorizonMs === undefined ? 0 : ATTRIBUTE.deleteHorizon),
    FIELD.attributes,
  );
  batch.writeInt32BE(lastOffsetDelta, FIELD.lastOffsetDelta);
  writeInt64(batch, baseTimestamp, FIELD.baseTimestamp);
  writeInt64(
    batch,
    timestampType === 'LogAppendTime' ? (input.logAppendTimeMs ?? maxTimestampMs) : maxTimestampMs,
    FIELD.maxTimestamp,
  );
  writeInt64(batch, input.producerId ?? -1, FIELD.producerId);
  batch.writeInt16BE(input.producerEpoch ?? -1, FIELD.producerEpoch);
  batch.writeInt32BE(input.baseSequence ?? -1, FIELD.baseSequence);
  batch.writeInt32BE(records.length, FIELD.recordCount);
  return withRecords(batch, batch.subarray(FIELD.records), compressionType, input.compressionLevel);
}

export interface Packing {
  compressionType: CompressionType;
  /** Kafka's compression level for the type; default: Kafka's default. */
  level?: number | undefined;
}

/** Returns the batch with its records replaced by `records`, which are uncompressed. */
export function packBatch(batch: RecordBatch, records: Buffer, { compressionType, level }: Packing): Buffer {
  return withRecords(batch.bytes, records, compressionType, level);
}

/** Like `withRecords`, but compresses in another thread or in slices. */
export async function packLargeBatch(
  header: Buffer,
  records: Buffer,
  { compressionType, level }: Packing,
  clock: Clock,
): Promise<Buffer> {
  if (compressionType === 'none') return withRecords(header, records, compressionType, level);
  return withPacked(header, await compressLarge(compressionType, records, level, clock), compressionType);
}

/**
 * Returns the header of a batch without records. Compaction keeps it to preserve the producer's last sequence and the offset
 * range.
 */
export function emptyBatch(batch: RecordBatch): Buffer {
  const empty = Buffer.from(batch.buffer.subarray(batch.at, batch.at + FIELD.records));
  const attributes = batch.attributes & ~(ATTRIBUTE.compressionMask | ATTRIBUTE.deleteHorizon);
  empty.writeInt16BE(attributes, FIELD.attributes);
  writeInt64(empty, -1, FIELD.baseTimestamp);
  empty.writeInt32BE(0, FIELD.recordCount);
  return sealed(empty);
}

/**
 * Joins the 61 header bytes with `records`, which are uncompressed. Copies nothing if the records already follow the header.
 */
export function withRecords(header: Buffer, records: Buffer, type: CompressionType, level: number | undefined): Buffer {
  const follow = records.buffer === header.buffer && records.byteOffset === header.byteOffset + FIELD.records;
  if (type === 'none' && follow) return sealed(header);
  return withPacked(header, type === 'none' ? records : compress(type, records, level), type);
}

function withPacked(header: Buffer, packed: Buffer, type: CompressionType): Buffer {
  const batch = Buffer.allocUnsafe(FIELD.records + packed.length);
  header.copy(batch, 0, 0, FIELD.records);
  batch.set(packed, FIELD.records);
  const others = batch.readInt16BE(FIELD.attributes) & ~ATTRIBUTE.compressionMask;
  batch.writeInt16BE(others | compressionIdOf(type), FIELD.attributes);
  return sealed(batch);
}

/** Sets length and crc, which depend on all other fields. */
function sealed(batch: Buffer): Buffer {
  batch.writeInt32BE(batch.length - RecordBatch.LOG_OVERHEAD, FIELD.batchLength);
  batch.writeUInt32BE(crc32c(batch, FIELD.attributes), FIELD.crc);
  return batch;
}

export function sizeOfBody(record: RecordInput, offsetDelta: number, timestampDelta: number): number {
  const headers = record.headers ?? [];
  let size = 1 + sizeOfVarlong(timestampDelta) + sizeOfVarint(offsetDelta);
  size += sizeOfBytes(record.key) + sizeOfBytes(record.value) + sizeOfVarint(headers.length);
  for (const { key, value } of headers) {
    const keyBytes = Buffer.byteLength(key);
    size += sizeOfVarint(keyBytes) + keyBytes + sizeOfBytes(value);
  }
  return size;
}

export function writeBody(
  out: Buffer,
  record: RecordInput,
  offsetDelta: number,
  timestampDelta: number,
  at: number,
): number {
  const headers = record.headers ?? [];
  let position = out.writeInt8(0, at);
  position = writeVarlong(out, timestampDelta, position);
  position = writeVarint(out, offsetDelta, position);
  position = writeBytes(out, record.key, position);
  position = writeBytes(out, record.value, position);
  position = writeVarint(out, headers.length, position);
  for (const { key, value } of headers) {
    position = writeVarint(out, Buffer.byteLength(key), position);
    position += out.write(key, position);
    position = writeBytes(out, value, position);
  }
  return position;
}

function sizeOfBytes(bytes: Buffer | null): number {
  return bytes === null ? 1 : sizeOfVarint(bytes.length) + bytes.length;
}

function writeBytes(out: Buffer, bytes: Buffer | null, at: number): number {
  if (bytes === null) return writeVarint(out, -1, at);
  const position = writeVarint(out, bytes.length, at);
  out.set(bytes, position);
  return position + bytes.length;
}
