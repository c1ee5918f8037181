import type { Work } from '../../../base/index.ts';
import { CorruptRecordError } from '../errors.ts';
import type { Block } from './block-decoder.ts';
import { compressBlock, maxCompressedBytes } from './lz4-block.ts';
import { xxh32 } from './xxh32.ts';

const LZ4_MAGIC = 0x184d2204;
/** Kafka's client writes independent blocks of 64 KiB. */
const BLOCK_BYTES = 64 * 1024;
const BLOCK_SIZE_64_KIB = 4;
const HEADER_BYTES = 7;
const RAW = 0x80000000;

const FLAG = {
  version: 0x40,
  versionMask: 0xc0,
  independentBlocks: 0x20,
  blockChecksums: 0x10,
  contentSize: 0x08,
  contentChecksum: 0x04,
  /** Newer versions of the format use one of these bits for a dictionary id. */
  reserved: 0x03,
} as const;

/** Returns one frame with no checksum except that of the header, as Kafka's clients write it. */
export function* compressingFrame(data: Buffer): Work<Buffer> {
  const blocks = Math.ceil(data.length / BLOCK_BYTES);
  const out = Buffer.allocUnsafe(HEADER_BYTES + maxCompressedBytes(data.length) + blocks * (4 + 16) + 4);
  out.writeUInt32LE(LZ4_MAGIC, 0);
  out[4] = FLAG.version | FLAG.independentBlocks;
  out[5] = BLOCK_SIZE_64_KIB << 4;
  out[6] = headerChecksum(out, 4, 6);
  let at = HEADER_BYTES;
  for (let from = 0; from < data.length; from += BLOCK_BYTES) {
    const to = Math.min(data.length, from + BLOCK_BYTES);
    const end = compressBlock(data, from, to, out, at + 4);
    if (end - at - 4 < to - from) {
      out.writeUInt32LE(end - at - 4, at);
      at = end;
    } else {
      out.writeUInt32LE(RAW + (to - from), at);
      at += 4 + data.copy(out, at + 4, from, to);
    }
    yield;
  }
  return out.subarray(0, out.writeUInt32LE(0, at));
}

/** Whether blocks refer to data of earlier blocks. Apache Kafka cannot read such frames (Lz4BlockInputStream). */
export function hasDependentLz4Blocks(data: Buffer): boolean {
  return data.length > 4 && (data[4]! & FLAG.independentBlocks) === 0;
}

/**
 * Returns the blocks of the first frame in `data`. Like Apache Kafka, it verifies the checksums of header and blocks, and
 * ignores checksum and size of the content and any data after the frame.
 * @throws CorruptRecordError
 */
export function lz4Blocks(data: Buffer): Block[] {
  want(data, 0, HEADER_BYTES);
  const magic = data.readUInt32LE(0);
  if (magic !== LZ4_MAGIC) throw new CorruptRecordError(`lz4: magic 0x${magic.toString(16)}`, 0);
  const flags = data[4]!;
  const descriptor = data[5]!;
  if ((flags & FLAG.versionMask) !== FLAG.version) throw new CorruptRecordError('lz4: the version is not 1', 4);
  if ((flags & FLAG.reserved) !== 0 || (descriptor & 0x8f) !== 0) {
    throw new CorruptRecordError('lz4: a reserved bit is set', 4);
  }
  const blockSize = descriptor >>> 4;
  if (blockSize < BLOCK_SIZE_64_KIB) throw new CorruptRecordError(`lz4: invalid block size ${blockSize}`, 5);
  let at = (flags & FLAG.contentSize) === 0 ? 6 : 14;
  want(data, at, 1);
  if (headerChecksum(data, 4, at) !== data[at]) throw new CorruptRecordError('lz4: the header checksum is wrong', at);
  at++;

  const isDependent = (flags & FLAG.independentBlocks) === 0;
  const checksumBytes = (flags & FLAG.blockChecksums) === 0 ? 0 : 4;
  const maxBlockBytes = 1 << (8 + 2 * blockSize);
  const blocks: Block[] = [];
  for (;;) {
    want(data, at, 4);
    const stated = data.readUInt32LE(at);
    const bytes = stated & ~RAW;
    const from = at + 4;
    const end = from + bytes;
    if (bytes === 0) {
      if ((flags & FLAG.contentChecksum) !== 0) want(data, from, 4);
      return blocks;
    }
    if (bytes > maxBlockBytes)
      throw new CorruptRecordError(`lz4: a block of ${bytes} bytes exceeds the block size`, at);
    want(data, from, bytes + checksumBytes);
    if (checksumBytes > 0 && data.readUInt32LE(end) !== xxh32(data, from, end)) {
      throw new CorruptRecordError('lz4: a block checksum is wrong', from);
    }
    const isCompressed = stated < RAW;
    // One compressed byte produces at most 255 bytes.
    const maxContentBytes = isCompressed ? Math.min(maxBlockBytes, bytes * 255) : bytes;
    blocks.push({ from, end, isCompressed, isDependent, maxContentBytes });
    at = end + checksumBytes;
  }
}

function headerChecksum(bytes: Buffer, from: number, to: number): number {
  return (xxh32(bytes, from, to) >>> 8) & 0xff;
}

function want(data: Buffer, at: number, bytes: number): void {
  if (bytes > data.length - at) {
    throw new CorruptRecordError(`lz4: ${bytes} bytes needed, ${data.length - at} left`, at);
  }
}
