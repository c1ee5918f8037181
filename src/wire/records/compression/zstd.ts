import type { ZstdOptions } from 'node:zlib';
import { CorruptRecordError, RecordsTooLargeError } from '../errors.ts';
import { decodingError, type Codec } from './codec.ts';
import { chunkBytes, isTooLarge, zlib } from './gzip.ts';
import { decompressInSharedContext } from './zstd-context.ts';
import { zstdFrames } from './zstd-frames.ts';

const DEFAULT_LEVEL = 3;
/** Most data have a lower compression ratio than this. */
const USUAL_RATIO = 8;

const withLevel = (level: number): ZstdOptions => ({ params: { [zlib().constants.ZSTD_c_compressionLevel]: level } });

export function zstdCodec(): Codec {
  return {
    isReady: () => true,
    prepare: async () => {},
    compress: (data, level = DEFAULT_LEVEL) => zlib().zstdCompressSync(data, withLevel(level)),
    compressLarge: (data, level = DEFAULT_LEVEL) =>
      new Promise((resolve, reject) => {
        zlib().zstdCompress(data, withLevel(level), (error, packed) =>
          error === null ? resolve(packed) : reject(error),
        );
      }),
    reusesMemory: true,
    decompress: (data, maxBytes) => {
      try {
        const frames = frameByFrame(data, maxBytes);
        let next = frames.next();
        while (next.done !== true) {
          const { frame, room } = next.value;
          // A second frame would overwrite the first.
          const shared = frame.length === data.length ? decompressInSharedContext(frame, room) : undefined;
          next = frames.next(shared ?? decompressFrame(next.value));
        }
        return next.value;
      } catch (error) {
        throw decodingError('zstd', error);
      }
    },
    estimatedBytes: (data) =>
      zstdFrames(data).reduce((sum, { contentBytes, maxContentBytes }) => sum + (contentBytes ?? maxContentBytes), 0),
    decompressLarge: async (data, maxBytes) => {
      try {
        const frames = frameByFrame(data, maxBytes);
        let next = frames.next();
        while (next.done !== true) next = frames.next(await decompressFrameInThread(next.value));
        return next.value;
      } catch (error) {
        throw decodingError('zstd', error);
      }
    },
  };
}

interface FrameToDecompress {
  readonly frame: Buffer;
  /** Limit for the size of the decompressed frame. */
  readonly room: number;
}

/**
 * Yields one frame after another, receives its content (null if it exceeds the limit) and returns all content. Frames are
 * separated here so that the size of each is checked before memory is allocated for it.
 */
function* frameByFrame(data: Buffer, maxBytes: number): Generator<FrameToDecompress, Buffer, Buffer | null> {
  const parts: Buffer[] = [];
  let left = maxBytes;
  for (const { from, to, contentBytes, maxContentBytes } of zstdFrames(data)) {
    if (contentBytes !== null && contentBytes > maxContentBytes) {
      throw new CorruptRecordError(
        `zstd: the content size is ${contentBytes} bytes, but the blocks have at most ${maxContentBytes}`,
        from,
      );
    }
    const wanted = contentBytes ?? maxContentBytes;
    if (contentBytes !== null && wanted > left) throw new RecordsTooLargeError(maxBytes, 'zstd');
    const part = yield { frame: data.subarray(from, to), room: Math.min(wanted, left) };
    if (part === null && wanted > left) throw new RecordsTooLargeError(maxBytes, 'zstd');
    if (part === null || (contentBytes !== null && part.length !== contentBytes)) {
      throw new CorruptRecordError(`zstd: the content does not have the expected ${wanted} bytes`, from);
    }
    left -= part.length;
    parts.push(part);
  }
  return parts.length === 1 ? parts[0]! : Buffer.concat(parts);
}

const limits = (room: number, expectedBytes: number): ZstdOptions => ({
  maxOutputLength: Math.max(1, room),
  chunkSize: chunkBytes(expectedBytes),
});

/** Null if the result exceeds the room. */
function decompressFrame({ frame, room }: FrameToDecompress): Buffer | null {
  try {
    // Java clients omit the content size. `room` is then 128 KiB per block, far more than most data need.
    return zlib().zstdDecompressSync(frame, limits(room, Math.min(room, frame.length * USUAL_RATIO)));
  } catch (error) {
    if (isTooLarge(error)) return null;
    throw error;
  }
}

function decompressFrameInThread({ frame, room }: FrameToDecompress): Promise<Buffer | null> {
  return new Promise((resolve, reject) => {
    zlib().zstdDecompress(frame, limits(room, room), (error, content) => {
      if (error === null) resolve(content);
      else if (isTooLarge(error)) resolve(null);
      else reject(error);
    });
  });
}
