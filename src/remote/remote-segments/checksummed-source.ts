import { assert } from '../../base/index.ts';
import type { ByteSource } from '../../adapters/object-store/index.ts';
import { BLOCK_BYTES, checksumOf } from './manifest.ts';

/** Passes a source on, and computes the checksums of its blocks from the same bytes. Reads the source block by block. */
export class ChecksummedSource implements ByteSource {
  readonly size: number;
  readonly checksums: number[] = [];
  readonly #source: ByteSource;
  readonly #buffer: Buffer;

  constructor(source: ByteSource) {
    this.size = source.size;
    this.#source = source;
    this.#buffer = Buffer.allocUnsafe(Math.min(BLOCK_BYTES, source.size));
  }

  async read(target: Buffer, position: number): Promise<void> {
    for (let filled = 0; filled < target.length;) {
      const index = Math.floor((position + filled) / BLOCK_BYTES);
      const start = index * BLOCK_BYTES;
      const block = this.#buffer.subarray(0, this.size - start);
      if (index === this.checksums.length) {
        await this.#source.read(block, start);
        this.checksums.push(checksumOf(block));
      }
      assert(index === this.checksums.length - 1, 'a store reads its source in order');
      filled += block.copy(target, filled, position + filled - start);
    }
  }
}
