/** Converts between batches and the messages of magic 0 and 1, which clients from before Kafka 0.11 write and read. */
import { forEachInSlices, type Clock } from '../../../base/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import {
  batchesOf,
  buildBatch,
  CorruptRecordError,
  legacyBytes,
  legacyRecordsOf,
  MAX_DECOMPRESSED_BYTES,
  prepareCompression,
  recordsOf,
  RecordsTooLargeError,
  UnsupportedCompressionError,
  type RecordBatch,
  type RecordInput,
} from '../../../wire/records/index.ts';

const CURRENT_MAGIC = 2;

async function loadCodecs(batches: readonly RecordBatch[]): Promise<void> {
  for (const type of new Set(batches.map(({ compressionType }) => compressionType))) await prepareCompression(type);
}

function errorCodeOf(error: unknown): number {
  if (error instanceof RecordsTooLargeError) return ErrorCode.MESSAGE_TOO_LARGE;
  if (error instanceof UnsupportedCompressionError) return ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
  if (error instanceof CorruptRecordError) return ErrorCode.CORRUPT_MESSAGE;
  throw error;
}

/** Resolves to one batch with all messages and their compression, or to an error code (Kafka's LogValidator). */
export async function toBatch(bytes: Buffer, clock: Clock): Promise<Buffer | number> {
  try {
    const batches = [...batchesOf(bytes)];
    if (batches.length === 0 || batches.some(({ magic }) => magic >= CURRENT_MAGIC)) return bytes;
    if (!batches.every((batch) => batch.isValid())) return ErrorCode.CORRUPT_MESSAGE;
    await loadCodecs(batches);
    const records: RecordInput[] = [];
    let room = MAX_DECOMPRESSED_BYTES;
    await forEachInSlices(clock, batches, (batch) => {
      // The offsets of a producer mean nothing.
      for (const { timestampMs, key, value } of legacyRecordsOf(batch, Math.max(room, 0))) {
        records.push({ timestampMs, key, value });
        room -= batch.headerBytes + (key?.length ?? 0) + (value?.length ?? 0);
      }
    });
    const { compressionType = 'none' } = batches.findLast((batch) => batch.compressionType !== 'none') ?? {};
    return buildBatch({ baseOffset: 0, records, compressionType });
  } catch (error) {
    return errorCodeOf(error);
  }
}

/**
 * Resolves to the messages from an offset on, or to an error code. Headers and the markers of transactions are left out (Kafka's
 * RecordsUtil.downConvert).
 */
export async function toMessages(
  bytes: Buffer,
  magic: 0 | 1,
  fromOffset: number,
  clock: Clock,
): Promise<Buffer | number> {
  try {
    const batches = [...batchesOf(bytes)].filter(({ isControl }) => !isControl);
    const firstZstd = batches.findIndex(({ compressionType }) => compressionType === 'zstd');
    if (firstZstd === 0) return ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
    await loadCodecs(batches);
    const parts: Buffer[] = [];
    await forEachInSlices(clock, firstZstd < 0 ? batches : batches.slice(0, firstZstd), (batch) => {
      if (batch.magic <= magic) return void parts.push(batch.bytes);
      const { compressionType, timestampType, maxTimestamp } = batch;
      const records = recordsOf(batch, { maxBytes: MAX_DECOMPRESSED_BYTES, offsets: 'any offsets' }).filter(
        ({ offset }) => compressionType !== 'none' || offset >= fromOffset,
      );
      const appendTimeMs = timestampType === 'LogAppendTime' ? maxTimestamp : undefined;
      if (records.length > 0) parts.push(legacyBytes(magic, records, compressionType, appendTimeMs));
    });
    return Buffer.concat(parts);
  } catch (error) {
    return errorCodeOf(error);
  }
}
