import { assert, isError, nodeZlib } from '../../../base/index.ts';
import { CorruptRecordError, RecordsTooLargeError, UnsupportedCompressionError } from '../errors.ts';
import { decodingError, MAX_SYNC_BYTES, maxBytesToCompressInATurn, type Codec } from './codec.ts';
import { chunkBytes, isTooLarge } from './gzip.ts';
import { nodeModules, type ModuleLoader } from './module-loader.ts';
import { zstdFrames } from './zstd-frames.ts';
import { ZstdThread } from './zstd-thread.ts';

/** node:zlib has these functions from Node 22.15 on. */
export interface NodeZstd {
  zstdCompressSync(data: Buffer, options: { params: { [parameter: number]: number } }): Buffer;
  zstdCompress(
    data: Buffer,
    options: { params: { [parameter: number]: number } },
    done: (error: Error | null, compressed: Buffer) => void,
  ): void;
  zstdDecompressSync(data: Buffer, options: DecompressOptions): Buffer;
  zstdDecompress(
    data: Buffer,
    options: DecompressOptions,
    done: (error: Error | null, decompressed: Buffer) => void,
  ): void;
}

interface DecompressOptions {
  readonly maxOutputLength: number;
  readonly chunkSize: number;
}

/** The used part of @bokuweb/zstd-wasm. */
interface ZstdWasm {
  init(): Promise<void>;
  compress(data: Buffer, level: number): Uint8Array;
  /** `defaultHeapSize` is the output buffer's size for frames without a content size. */
  decompress(data: Buffer, options: { defaultHeapSize: number }): Uint8Array;
}

const DEFAULT_LEVEL = 3;
const COMPRESSION_LEVEL_PARAMETER = 100;
/** Most data have a lower compression ratio than this. */
const USUAL_RATIO = 8;
/** Matches the library's error message for ZSTD_error_dstSize_tooSmall. */
const TOO_SMALL = /code -70$/;

interface Implementation {
  compress(data: Buffer, level: number): Buffer;
  /** Like `compress`, in another thread. */
  compressInThread(data: Buffer, level: number): Promise<Buffer>;
  /** Decompresses one complete frame; null if the result exceeds `room` bytes. */
  decompressFrame(frame: Buffer, room: number): Uint8Array | null;
  /** Like `decompressFrame`, in another thread. */
  decompressFrameInThread(frame: Buffer, room: number): Promise<Uint8Array | null>;
}

/** Zstandard by node:zlib if it supports it, otherwise by WebAssembly, which needs `prepare`. */
export function zstdCodec(modules: ModuleLoader = nodeModules, node?: Partial<NodeZstd>): Codec {
  let loaded: Implementation | undefined;
  let loading: Promise<Implementation> | undefined;
  const ofNode = (zlib = node ?? (nodeZlib() as Partial<NodeZstd>)): Implementation | undefined =>
    zlib.zstdDecompressSync === undefined ? undefined : nodeZstd(zlib as NodeZstd);
  const isReady = (): boolean => (loaded ??= ofNode()) !== undefined;
  const ready = (): Implementation => {
    loaded ??= ofNode();
    assert(loaded !== undefined, "await prepare('zstd') before using zstd");
    return loaded;
  };
  return {
    isReady,
    prepare: async () => {
      if (isReady()) return;
      loaded = await (loading ??= loadWasm(modules).finally(() => (loading = undefined)));
    },
    compress: (data, level = DEFAULT_LEVEL) => ready().compress(data, level),
    compressLarge: (data, level = DEFAULT_LEVEL) => ready().compressInThread(data, level),
    reusesMemory: false,
    decompress: (data, maxBytes) => {
      const zstd = ready();
      try {
        const frames = frameByFrame(data, maxBytes);
        let next = frames.next();
        while (next.done !== true) next = frames.next(zstd.decompressFrame(next.value.frame, next.value.room));
        return next.value;
      } catch (error) {
        throw decodingError('zstd', error);
      }
    },
    estimatedBytes: (data) =>
      zstdFrames(data).reduce((sum, { contentBytes, maxContentBytes }) => sum + (contentBytes ?? maxContentBytes), 0),
    decompressLarge: async (data, maxBytes) => {
      const zstd = ready();
      try {
        const frames = frameByFrame(data, maxBytes);
        let next = frames.next();
        while (next.done !== true)
          next = frames.next(await zstd.decompressFrameInThread(next.value.frame, next.value.room));
        return next.value;
      } catch (error) {
        throw decodingError('zstd', error);
      }
    },
  };
}

/**
 * The instance is private, because a second `init` replaces the memory of the first, after which `compress` returns zeros. Each
 * bundle has its own copy of this file, and the application of a test can use the library too.
 */
async function loadWasm(modules: ModuleLoader): Promise<Implementation> {
  const wasm = modules.requirePrivate('@bokuweb/zstd-wasm') as ZstdWasm | null;
  if (wasm === null) throw new UnsupportedCompressionError('zstd', '@bokuweb/zstd-wasm is not installed');
  await wasm.init();
  return wasmZstd(wasm);
}

interface FrameToDecompress {
  readonly frame: Buffer;
  /** Limit for the size of the decompressed frame. */
  readonly room: number;
}

/**
 * Yields one frame after another, receives its content (null if it exceeds the limit) and returns all content. Frames are
 * separated here because neither implementation reads a second frame, Node accepts a truncated frame, and the WebAssembly
 * version allocates whatever size the header contains.
 */
function* frameByFrame(data: Buffer, maxBytes: number): Generator<FrameToDecompress, Buffer, Uint8Array | null> {
  const parts: Uint8Array[] = [];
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
  return parts.length === 1 ? asBuffer(parts[0]!) : Buffer.concat(parts);
}

function nodeZstd(node: NodeZstd): Implementation {
  const options = (room: number, expectedBytes: number): DecompressOptions => ({
    maxOutputLength: Math.max(1, room),
    chunkSize: chunkBytes(expectedBytes),
  });
  return {
    compress: (data, level) => node.zstdCompressSync(data, { params: { [COMPRESSION_LEVEL_PARAMETER]: level } }),
    compressInThread: (data, level) =>
      new Promise((resolve, reject) => {
        const params = { [COMPRESSION_LEVEL_PARAMETER]: level };
        node.zstdCompress(data, { params }, (error, packed) => (error === null ? resolve(packed) : reject(error)));
      }),
    decompressFrame: (frame, room) => {
      try {
        // Java clients omit the content size. `room` is then 128 KiB per block, far more than most data need.
        return node.zstdDecompressSync(frame, options(room, Math.min(room, frame.length * USUAL_RATIO)));
      } catch (error) {
        if (isTooLarge(error)) return null;
        throw error;
      }
    },
    decompressFrameInThread: (frame, room) =>
      new Promise((resolve, reject) => {
        node.zstdDecompress(frame, options(room, room), (error, content) => {
          if (error === null) resolve(content);
          else if (isTooLarge(error)) resolve(null);
          else reject(error);
        });
      }),
  };
}

function wasmZstd(wasm: ZstdWasm): Implementation {
  const thread = new ZstdThread();
  const nullIfTooSmall = (error: unknown): null => {
    if (isError(error) && TOO_SMALL.test(error.message)) return null;
    throw error;
  };
  const decompressFrame = (frame: Buffer, room: number): Uint8Array | null => {
    try {
      return wasm.decompress(frame, { defaultHeapSize: room });
    } catch (error) {
      return nullIfTooSmall(error);
    }
  };
  return {
    compress: (data, level) => asBuffer(wasm.compress(data, level)),
    async compressInThread(data, level) {
      const isLong = data.length > maxBytesToCompressInATurn('zstd', level);
      const packed = isLong ? await thread.call({ method: 'compress', option: level }, data) : undefined;
      return asBuffer(packed ?? wasm.compress(data, level));
    },
    decompressFrame,
    async decompressFrameInThread(frame, room) {
      if (room <= MAX_SYNC_BYTES) return decompressFrame(frame, room);
      const call = thread.call({ method: 'decompress', option: { defaultHeapSize: room } }, frame);
      return call.then((content) => content ?? decompressFrame(frame, room), nullIfTooSmall);
    },
  };
}

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
