import type * as Zlib from 'node:zlib';
import { RecordsTooLargeError } from '../errors.ts';
import { decodingError, type Codec } from './codec.ts';

/** A start does not need this module. */
export const zlib = (): typeof Zlib => process.getBuiltinModule('node:zlib');

/** Z_DEFAULT_COMPRESSION */
const DEFAULT_LEVEL = -1;

export function gzipCodec(): Codec {
  const failure = (error: unknown, maxBytes: number): Error =>
    isTooLarge(error) ? new RecordsTooLargeError(maxBytes, 'gzip') : decodingError('gzip', error);
  const options = (data: Buffer, maxBytes: number): Zlib.ZlibOptions => ({
    maxOutputLength: Math.max(1, maxBytes),
    chunkSize: chunkBytes(Math.min(estimatedBytes(data), maxBytes)),
  });
  return {
    isReady: () => true,
    prepare: async () => {},
    compress: (data, level = DEFAULT_LEVEL) => zlib().gzipSync(data, { level }),
    compressLarge: (data, level = DEFAULT_LEVEL) =>
      new Promise((resolve, reject) => {
        zlib().gzip(data, { level }, (error, packed) => (error === null ? resolve(packed) : reject(error)));
      }),
    reusesMemory: false,
    decompress: (data, maxBytes) => {
      try {
        return zlib().gunzipSync(data, options(data, maxBytes));
      } catch (error) {
        throw failure(error, maxBytes);
      }
    },
    estimatedBytes,
    decompressLarge: (data, maxBytes) =>
      new Promise((resolve, reject) => {
        zlib().gunzip(data, options(data, maxBytes), (error, records) => {
          if (error === null) resolve(records);
          else reject(failure(error, maxBytes));
        });
      }),
  };
}

/**
 * The last four bytes contain the decompressed size modulo 2^32. With several gzip members, this is the size of the
 * last one only.
 */
function estimatedBytes(data: Buffer): number {
  return data.length < 4 ? 0 : data.readUInt32LE(data.length - 4);
}

const MIN_CHUNK_BYTES = 64;

/** Returns a `chunkSize` for node:zlib that fits the whole result. With a second chunk, node:zlib would copy all of it. */
export function chunkBytes(expectedBytes: number): number {
  return Math.max(MIN_CHUNK_BYTES, expectedBytes + 1);
}

/** Whether node:zlib stopped because the result exceeded `maxOutputLength`. */
export function isTooLarge(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE';
}
