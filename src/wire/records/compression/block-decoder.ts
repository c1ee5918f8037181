import { mapInSlices, type Clock } from '../../../base/index.ts';
import { CorruptRecordError, RecordsTooLargeError } from '../errors.ts';
import { TOO_LONG } from './block-copies.ts';
import { BLOCK_DECODER_MODULE } from './block-decoder-module.ts';
import { MAX_SYNC_BYTES } from './codec.ts';
import { decompressLz4Block } from './lz4-block.ts';
import { decompressSnappyBlock } from './snappy-block.ts';

/**
 * Decompresses bytes [from, end) of the decoder's memory to position `to`, up to `limit` at most. Matches may refer to data
 * from `start` on. Returns the end position, MALFORMED or TOO_LONG.
 */
export type DecompressBlock = (from: number, end: number, to: number, limit: number, start: number) => number;

export interface BlockDecoder {
  /** Returns memory of at least `bytes` bytes. Buffers from earlier calls and their content become invalid. */
  reserve(bytes: number): Buffer;
  readonly lz4: DecompressBlock;
  readonly snappy: DecompressBlock;
}

/** The decoder may read and write this many bytes after the end of a block. */
const SLACK_BYTES = 32;
const PAGE_BYTES = 64 * 1024;

interface WasmDecoder {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): number };
  readonly lz4: DecompressBlock;
  readonly snappy: DecompressBlock;
}

/** The used part of the WebAssembly interface. TypeScript declares it only for browsers. */
interface WebAssemblyInterface {
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object) => { exports: unknown };
}

/** Returns a factory for decoders in WebAssembly with SIMD; null if it is not available. */
export function webAssemblyDecoders(): (() => BlockDecoder) | null {
  const api = (globalThis as { WebAssembly?: WebAssemblyInterface }).WebAssembly;
  if (api === undefined) return null;
  try {
    const module = new api.Module(Buffer.from(BLOCK_DECODER_MODULE, 'base64'));
    return () => wasmDecoder(new api.Instance(module).exports as WasmDecoder);
  } catch {
    return null; // the processor has no SIMD, or executable memory is forbidden
  }
}

function wasmDecoder({ memory, lz4, snappy }: WasmDecoder): BlockDecoder {
  let buffer = Buffer.from(memory.buffer);
  return {
    reserve: (bytes) => {
      if (bytes > buffer.length) {
        memory.grow(Math.ceil((bytes - buffer.length) / PAGE_BYTES));
        buffer = Buffer.from(memory.buffer);
      }
      return buffer;
    },
    lz4,
    snappy,
  };
}

/** The same decoder in plain JavaScript, for processes without WebAssembly. */
export function javaScriptDecoder(): BlockDecoder {
  let buffer = Buffer.alloc(0);
  return {
    reserve: (bytes) => {
      if (bytes > buffer.length) buffer = Buffer.allocUnsafeSlow(bytes);
      return buffer;
    },
    lz4: (from, end, to, limit, start) => decompressLz4Block(buffer, from, end, to, limit, start),
    snappy: (from, end, to, limit, start) => decompressSnappyBlock(buffer, from, end, to, limit, start),
  };
}

/** A block of compressed or uncompressed data. */
export interface Block {
  readonly from: number;
  readonly end: number;
  readonly isCompressed: boolean;
  /** Whether the block refers to data of earlier blocks. */
  readonly isDependent: boolean;
  /** Maximum size of the decompressed block. */
  readonly maxContentBytes: number;
}

let makeDecoder: (() => BlockDecoder) | undefined;
let sharedDecoder: BlockDecoder | undefined;

/** Maximum size of all decompressed blocks. */
export const bytesOf = (blocks: readonly Block[]): number =>
  blocks.reduce((sum, { maxContentBytes }) => sum + maxContentBytes, 0);

/**
 * Decompresses the blocks of `data` into one buffer. The result is valid until the next call, or is a part of `data`.
 * @throws CorruptRecordError, RecordsTooLargeError
 */
export function decompressBlocks(
  type: 'lz4' | 'snappy',
  data: Buffer,
  blocks: readonly Block[],
  maxBytes: number,
): Buffer {
  const [first] = blocks;
  if (blocks.length === 1 && first?.isCompressed === false && first.maxContentBytes <= maxBytes) {
    return data.subarray(first.from, first.end);
  }
  makeDecoder ??= webAssemblyDecoders() ?? javaScriptDecoder;
  // WebAssembly memory never shrinks, so large data get a decoder of their own.
  const decoder = bytesOf(blocks) > MAX_SYNC_BYTES ? makeDecoder() : (sharedDecoder ??= makeDecoder());
  const job = new Decompression(decoder, type, data, blocks, maxBytes);
  for (const block of blocks) job.add(block);
  return job.result;
}

/** Like `decompressBlocks`, but yields to the event loop between slices. The result stays valid. */
export async function decompressInSlices(
  type: 'lz4' | 'snappy',
  data: Buffer,
  blocks: readonly Block[],
  maxBytes: number,
  clock: Clock,
): Promise<Buffer> {
  makeDecoder ??= webAssemblyDecoders() ?? javaScriptDecoder;
  const job = new Decompression(makeDecoder(), type, data, blocks, maxBytes);
  await mapInSlices(clock, blocks, (block) => job.add(block));
  return job.result;
}

/** Decompresses blocks into one buffer. */
class Decompression {
  readonly #type: 'lz4' | 'snappy';
  readonly #data: Buffer;
  readonly #maxBytes: number;
  readonly #decompress: DecompressBlock;
  readonly #memory: Buffer;
  readonly #outAt: number;
  readonly #limit: number;
  #at: number;

  constructor(decoder: BlockDecoder, type: 'lz4' | 'snappy', data: Buffer, blocks: readonly Block[], maxBytes: number) {
    const packedBytes = blocks.reduce((most, { from, end }) => Math.max(most, end - from), 0);
    this.#type = type;
    this.#data = data;
    this.#maxBytes = maxBytes;
    this.#outAt = packedBytes + SLACK_BYTES;
    this.#at = this.#outAt;
    const bytes = bytesOf(blocks);
    // Snappy blocks contain their exact decompressed size.
    if (type === 'snappy' && bytes > maxBytes) throw new RecordsTooLargeError(maxBytes, type);
    this.#limit = this.#outAt + Math.min(bytes, maxBytes);
    this.#memory = decoder.reserve(this.#limit + SLACK_BYTES);
    this.#decompress = decoder[type];
  }

  add({ from, end, isCompressed, isDependent, maxContentBytes }: Block): void {
    const at = this.#at;
    const limit = Math.min(this.#limit, at + maxContentBytes);
    if (!isCompressed) {
      if (end - from > limit - at) throw new RecordsTooLargeError(this.#maxBytes, this.#type);
      this.#at += this.#data.copy(this.#memory, at, from, end);
      return;
    }
    this.#data.copy(this.#memory, 0, from, end);
    const made = this.#decompress(0, end - from, at, limit, isDependent ? this.#outAt : at);
    if (made === TOO_LONG && at + maxContentBytes > this.#limit)
      throw new RecordsTooLargeError(this.#maxBytes, this.#type);
    if (made < 0 || (this.#type === 'snappy' && made !== at + maxContentBytes)) {
      throw new CorruptRecordError(`${this.#type}: a malformed block of ${end - from} bytes`, from);
    }
    this.#at = made;
  }

  get result(): Buffer {
    return this.#memory.subarray(this.#outAt, this.#at);
  }
}
