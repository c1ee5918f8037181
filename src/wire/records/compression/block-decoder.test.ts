import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { fc } from '../../../../test/support/fast-check.ts';
import { blockDecoderModuleSource } from '../../../../scripts/block-decoder-module.ts';
import { SimulatedClock } from '../../../base/index.ts';
import { RecordsTooLargeError } from '../errors.ts';
import { javaScriptDecoder, webAssemblyDecoders, type BlockDecoder } from './block-decoder.ts';
import { compressBlock, maxCompressedBytes } from './lz4-block.ts';
import { lz4Codec } from './lz4.ts';
import { nodeModules } from './module-loader.ts';

const OUT_AT = 20_000;
const ROOM = 40_000;

const makeWebAssembly = webAssemblyDecoders() as () => BlockDecoder;

/** Text with short and long repetitions at small and large distances. */
const text = fc
  .array(
    fc.tuple(fc.constantFrom('a', 'ab', 'the log ', '0123456789abcdef', '\0\u0001'), fc.integer({ min: 1, max: 400 })),
    {
      minLength: 1,
      maxLength: 8,
    },
  )
  .map((runs) => Buffer.from(runs.map(([word, times], i) => word.repeat(times) + i).join('')).subarray(0, 15_000));

const changes = fc.array(fc.tuple(fc.nat(), fc.integer({ min: 1, max: 255 })), { maxLength: 3 });

const packers = {
  lz4: (data: Buffer): Buffer => {
    const out = Buffer.alloc(maxCompressedBytes(data.length) + 16);
    return out.subarray(0, compressBlock(data, 0, data.length, out, 0));
  },
  /** Without the length at the start of the block. */
  snappy: (data: Buffer): Buffer => {
    const snappy = nodeModules.require('snappy') as { compressSync(data: Buffer): Buffer };
    const block = snappy.compressSync(data);
    return block.subarray(block.findIndex((byte) => byte < 0x80) + 1);
  },
} as const;

describe.each(['lz4', 'snappy'] as const)('%s blocks', (type) => {
  function decoded(decoder: BlockDecoder, block: Buffer, room: number): { end: number; data: Buffer } {
    const memory = decoder.reserve(OUT_AT + ROOM + 32);
    memory.fill(0);
    block.copy(memory);
    const end = decoder[type](0, block.length, OUT_AT, OUT_AT + room, OUT_AT);
    return { end, data: Buffer.from(memory.subarray(OUT_AT, Math.max(OUT_AT, end))) };
  }

  test('WebAssembly and JavaScript give the same result for valid and corrupt blocks', async () => {
    const decoders = [makeWebAssembly(), javaScriptDecoder()] as const;
    await fc.assert(
      fc.property(text, changes, fc.boolean(), (data, damages, isCut) => {
        const block = Buffer.from(packers[type](data));
        for (const [at, flip] of damages) block[at % block.length]! ^= flip;
        const [fast, plain] = decoders.map((decoder) => decoded(decoder, block, isCut ? data.length - 1 : ROOM));
        expect(fast?.end).toBe(plain?.end);
        expect(fast?.data.equals(plain!.data)).toBe(true);
        if (damages.length === 0 && !isCut) expect(fast?.data.equals(data)).toBe(true);
      }),
      { numRuns: 400 },
    );
  });
});

test('large data are decompressed in slices, up to the same limit', async () => {
  const codec = lz4Codec();
  const data = Buffer.alloc(6 << 20, 'a line of a log; ');
  const packed = codec.compress(data, undefined);
  const clock = new SimulatedClock();
  expect(codec.estimatedBytes(packed)).toBeGreaterThanOrEqual(data.length);
  expect((await codec.decompressLarge(packed, data.length, clock)).equals(data)).toBe(true);
  await expect(codec.decompressLarge(packed, data.length - 1, clock)).rejects.toThrow(RecordsTooLargeError);
});

test("the committed WebAssembly module equals the generator's output", async () => {
  const committed = readFileSync(new URL('./block-decoder-module.ts', import.meta.url), 'utf8');
  expect(await blockDecoderModuleSource()).toBe(committed);
});
