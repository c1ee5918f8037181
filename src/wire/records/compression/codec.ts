import { messageOf, type Clock } from '../../../base/index.ts';
import type { CompressionType } from '../compression-type.ts';
import { CorruptRecordError, RecordsTooLargeError } from '../errors.ts';

/** Implementation of one compression type. It loads packages on first use, never at import. */
export interface Codec {
  /** Whether `compress` and `decompress` may be called now. Loads packages that can be loaded synchronously. */
  isReady(): boolean;
  /** Loads the packages of the codec. @throws UnsupportedCompressionError if they are not installed */
  prepare(): Promise<void>;
  compress(data: Buffer, level: number | undefined): Buffer;
  /** Like `compress`, but in another thread or in slices. */
  compressLarge(data: Buffer, level: number | undefined, clock: Clock): Promise<Buffer>;
  /** Whether the next call of `decompress` overwrites the result of the previous one. */
  readonly reusesMemory: boolean;
  /**
   * The result may be a part of `data`.
   * @throws CorruptRecordError, RecordsTooLargeError before more than `maxBytes` are allocated
   */
  decompress(data: Buffer, maxBytes: number): Buffer;
  /** Estimates the decompressed size from the sizes that `data` contain. @throws CorruptRecordError */
  estimatedBytes(data: Buffer): number;
  /** Like `decompress`, but in another thread or in slices. */
  decompressLarge(data: Buffer, maxBytes: number, clock: Clock): Promise<Buffer>;
}

/** Up to this many bytes are decompressed synchronously, which takes at most 10 ms. */
export const MAX_SYNC_BYTES = 4 * 1024 * 1024;

/** Converts an error of a decompression library. All of them are caused by invalid data. */
export function decodingError(compression: string, error: unknown): Error {
  if (error instanceof CorruptRecordError || error instanceof RecordsTooLargeError) return error;
  return new CorruptRecordError(`${compression}: ${messageOf(error)}`, 0);
}

/** Compression takes ten times as long as decompression. Above level 5, zstd takes up to 1 ms for each KiB. */
export const maxBytesToCompressInATurn = (type: CompressionType, level = 0): number =>
  type === 'zstd' && level > 5 ? 8 * 1024 : MAX_SYNC_BYTES / 16;
