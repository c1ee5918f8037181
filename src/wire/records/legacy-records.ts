import { RecordBatch } from './batch.ts';
import { buildBatch, type RecordInput } from './build-batch.ts';
import type { CompressionType } from './compression-type.ts';
import { decompress } from './compression/index.ts';
import { xxh32 } from './compression/xxh32.ts';
import { CorruptRecordError } from './errors.ts';
import { batchAt } from './legacy-batch.ts';

/** LZ4 frame header: position of the flags, the flag for a content size field, and the size of the longest header. */
const LZ4_HEADER = { flags: 4, contentSize: 0x08, maxBytes: 15 } as const;

/** Converts the batch to an uncompressed batch of magic 2. @throws the errors of `openRecords` */
export function inCurrentFormat(batch: RecordBatch, maxBytes: number): RecordBatch {
  const records = legacyRecordsOf(batch, maxBytes);
  const { timestampType, maxTimestamp } = batch;
  const baseOffset = records[0]?.offset ?? 0;
  return new RecordBatch(buildBatch({ baseOffset, records, timestampType, logAppendTimeMs: maxTimestamp }));
}

/** The messages of a batch of magic 0 or 1. @throws the errors of `openRecords` */
export const legacyRecordsOf = (batch: RecordBatch, maxBytes: number): Message[] =>
  batch.compressionType === 'none' ? [messageOf(batch)] : messagesWithin(batch, maxBytes);

interface Message extends RecordInput {
  readonly offset: number;
}

/** Returns the messages inside a compressed message (Kafka's AbstractLegacyRecordBatch.DeepRecordsIterator). */
function messagesWithin(batch: RecordBatch, maxBytes: number): Message[] {
  const { compressionType, lastOffset, magic, timestampType, maxTimestamp } = batch;
  const { value } = messageOf(batch);
  if (value === null || compressionType === 'zstd') throw corrupt(batch, `no ${compressionType} messages`);
  const bytes = decompress(compressionType, magic === 0 ? withLz4Checksum(compressionType, value) : value, maxBytes);
  const messages: Message[] = [];
  // Ignores a truncated last message, as Kafka does.
  for (let inner = batchAt(bytes); inner?.isComplete === true; inner = batchAt(bytes, inner.at + inner.sizeInBytes)) {
    if (inner.magic > 1 || inner.compressionType !== 'none') throw corrupt(batch, 'a compressed or newer batch');
    const message = messageOf(inner);
    messages.push(timestampType === 'LogAppendTime' ? { ...message, timestampMs: maxTimestamp } : message);
  }
  const lastWithin = messages.at(-1)?.offset;
  if (lastWithin === undefined) throw corrupt(batch, 'nothing');
  // In magic 1, offsets are relative to the first message. Some versions of librdkafka set the outer offset to 0.
  if (magic === 0 || lastOffset === 0) return messages;
  if (lastWithin > lastOffset) throw corrupt(batch, `offset ${lastWithin}`);
  return messages.map((message) => ({ ...message, offset: message.offset + lastOffset - lastWithin }));
}

function corrupt({ lastOffset, at }: RecordBatch, what: string): CorruptRecordError {
  return new CorruptRecordError(`the compressed message at offset ${lastOffset} holds ${what}`, at);
}

function messageOf(batch: RecordBatch): Message {
  const bytes = batch.recordBytes;
  const key = sizeDelimited(bytes, 0);
  const value = sizeDelimited(bytes, 4 + (key?.length ?? 0));
  return { offset: batch.lastOffset, timestampMs: batch.maxTimestamp, key, value };
}

function sizeDelimited(bytes: Buffer, at: number): Buffer | null {
  const from = at + 4;
  const length = from > bytes.length ? Infinity : bytes.readInt32BE(at);
  if (length > bytes.length - from)
    throw new CorruptRecordError(`${length} bytes needed, ${bytes.length - from} left`, at);
  return length < 0 ? null : bytes.subarray(from, from + length);
}

/**
 * Corrects the header checksum of LZ4 data in magic 0. Kafka's clients calculated it over the frame's magic number too, and did
 * not verify it (KAFKA-3160).
 */
function withLz4Checksum(type: CompressionType, data: Buffer): Buffer {
  if (type !== 'lz4' || data.length < LZ4_HEADER.maxBytes) return data;
  const mended = Buffer.from(data);
  const hasContentSize = (data[LZ4_HEADER.flags]! & LZ4_HEADER.contentSize) !== 0;
  const end = LZ4_HEADER.flags + 2 + (hasContentSize ? 8 : 0);
  mended[end] = xxh32(data, LZ4_HEADER.flags, end) >>> 8;
  return mended;
}
