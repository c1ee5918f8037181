import type { Clock } from '../../../base/index.ts';
import type { CompressionType } from '../compression-type.ts';
import { CorruptCompressionError, CorruptRecordError } from '../errors.ts';
import type { Codec } from './codec.ts';

export { MAX_SYNC_BYTES, maxBytesToCompressInATurn } from './codec.ts';
import { gzipCodec } from './gzip.ts';
import { hasDependentLz4Blocks } from './lz4-frame.ts';
import { lz4Codec } from './lz4.ts';
import { snappyCodec } from './snappy.ts';
import { zstdCodec } from './zstd.ts';

/** Limit for the decompressed records of a batch in a log. Readers of internal topics have their own limits. */
export const MAX_DECOMPRESSED_BYTES = 128 * 1024 * 1024;

const none: Codec = {
  isReady: () => true,
  prepare: async () => {},
  compress: (data) => data,
  compressLarge: async (data) => data,
  reusesMemory: false,
  decompress: (data) => data,
  estimatedBytes: (data) => data.length,
  decompressLarge: async (data) => data,
};

// Creating a codec loads no package.
const codecs: { readonly [type in CompressionType]: Codec } = {
  none,
  gzip: gzipCodec(),
  snappy: snappyCodec(),
  lz4: lz4Codec(),
  zstd: zstdCodec(),
};

/** Whether the codec is loaded, so that `compress` and `decompress` may be called without `prepare`. */
export function isReady(type: CompressionType): boolean {
  return codecs[type].isReady();
}

/** Loads the packages of the codec. Await it before `compress` and `decompress`. @throws UnsupportedCompressionError */
export async function prepare(type: CompressionType): Promise<void> {
  await codecs[type].prepare();
}

/**
 * Compresses `data` in the format of Kafka's clients. `level` is Kafka's: gzip -1 or 1 to 9, lz4 1 to 17 (no effect), zstd
 * -131072 to 22.
 */
export function compress(type: CompressionType, data: Buffer, level?: number): Buffer {
  return codecs[type].compress(data, level);
}

/** Like `compress`, but large data do not block the event loop. */
export async function compressLarge(
  type: CompressionType,
  data: Buffer,
  level: number | undefined,
  clock: Clock,
): Promise<Buffer> {
  return codecs[type].compressLarge(data, level, clock);
}

/** @throws CorruptCompressionError, RecordsTooLargeError before more than `maxBytes` are allocated */
export function decompress(type: CompressionType, data: Buffer, maxBytes: number): Buffer {
  const decompressed = decompressToSharedMemory(type, data, maxBytes);
  return codecs[type].reusesMemory ? Buffer.from(decompressed) : decompressed;
}

/** Like `decompress`, but the result may be overwritten by the next decompression. */
export function decompressToSharedMemory(type: CompressionType, data: Buffer, maxBytes: number): Buffer {
  try {
    return codecs[type].decompress(data, maxBytes);
  } catch (error) {
    throw ofType(type, error);
  }
}

/**
 * Frees a result of `decompressToSharedMemory` that is not used any more. Only gzip has new memory for each result, which causes a
 * full garbage collection for every few dozen MiB.
 */
export function freeDecompressed(type: CompressionType, records: Buffer): void {
  // Smaller results can lie in Node's own pool.
  if (type === 'gzip' && records.length > Buffer.poolSize / 2) (records.buffer as ArrayBuffer).transfer(0);
}

/** Estimates the decompressed size from the sizes that the data contain; 0 for invalid data. */
export function estimatedBytes(type: CompressionType, data: Buffer): number {
  try {
    return codecs[type].estimatedBytes(data);
  } catch {
    return 0; // `decompress` reports the error
  }
}

/** Like `decompress`, but large data do not block the event loop. */
export async function decompressLarge(
  type: CompressionType,
  data: Buffer,
  maxBytes: number,
  clock: Clock,
): Promise<Buffer> {
  try {
    return await codecs[type].decompressLarge(data, maxBytes, clock);
  } catch (error) {
    throw ofType(type, error);
  }
}

function ofType(type: CompressionType, error: unknown): unknown {
  return error instanceof CorruptRecordError ? new CorruptCompressionError(type, error) : error;
}

/** Whether these are LZ4 data with dependent blocks. Kafka's Java clients cannot read them, and brokers reject them. */
export function hasDependentBlocks(type: CompressionType, data: Buffer): boolean {
  return type === 'lz4' && hasDependentLz4Blocks(data);
}
