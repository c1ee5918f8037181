import type { Work } from '../../../base/index.ts';
import { CorruptRecordError } from '../errors.ts';

/** Stream header of snappy-java: magic, version 1, minimum compatible version 1. */
const HEADER = Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0, 0, 0, 0, 1, 0, 0, 0, 1]);
const MAGIC_BYTES = 8;
/** Uncompressed size of a block in snappy-java. */
const BLOCK_BYTES = 32 * 1024;

/** Whether the data use xerial framing, as Kafka's Java clients do. Other clients write a single block without framing. */
export function isXerial(data: Buffer, at = 0): boolean {
  return data.length - at >= HEADER.length && data.compare(HEADER, 0, MAGIC_BYTES, at, at + MAGIC_BYTES) === 0;
}

/**
 * Returns the positions of the blocks in one or more consecutive xerial streams. Ignores a truncated block length at the end,
 * as snappy-java does.
 * @throws CorruptRecordError
 */
export function xerialBlocks(data: Buffer): { readonly from: number; readonly end: number }[] {
  const blocks: { from: number; end: number }[] = [];
  for (let at = 0; data.length - at >= 4;) {
    if (isXerial(data, at)) {
      if (data.readInt32BE(at + MAGIC_BYTES) < 1)
        throw new CorruptRecordError('snappy: the stream version is below 1', at);
      at += HEADER.length;
      continue;
    }
    const from = at + 4;
    const end = from + data.readInt32BE(at);
    if (end < from || end > data.length) {
      throw new CorruptRecordError('snappy: a block exceeds the end of the stream', at);
    }
    blocks.push({ from, end });
    at = end;
  }
  return blocks;
}

/** Returns a xerial stream of `data` with blocks compressed by `compressBlock`. */
export function* writingXerial(data: Buffer, compressBlock: (block: Buffer) => Uint8Array): Work<Buffer> {
  const parts: Uint8Array[] = [HEADER];
  for (let at = 0; at < data.length; at += BLOCK_BYTES) {
    const block = compressBlock(data.subarray(at, at + BLOCK_BYTES));
    const length = Buffer.allocUnsafe(4);
    length.writeInt32BE(block.length);
    parts.push(length, block);
    yield;
  }
  return Buffer.concat(parts);
}
