import { beforeAll, describe, expect, test } from '@jest/globals';
import { fc } from '../../../../test/support/fast-check.ts';
import { atOnce, systemClock, type Clock } from '../../../base/index.ts';
import { CorruptRecordError, RecordsTooLargeError, UnsupportedCompressionError } from '../errors.ts';
import type { Codec } from './codec.ts';
import { gzipCodec } from './gzip.ts';
import { compressingFrame } from './lz4-frame.ts';
import { lz4Codec } from './lz4.ts';
import { nodeModules, type ModuleLoader } from './module-loader.ts';
import { snappyCodec } from './snappy.ts';
import { writingXerial } from './xerial.ts';
import { zstdCodec } from './zstd.ts';

/** Simulates a machine without these packages. */
function without(...names: string[]): ModuleLoader {
  return {
    require: (name) => (names.includes(name) ? null : nodeModules.require(name)),
    import: async (name) => (names.includes(name) ? null : nodeModules.import(name)),
  };
}

/** Log lines, which compress well but not trivially. */
const text = Buffer.from(Array.from({ length: 9_000 }, (_, i) => `{"id":${i * 7},"at":${i % 13}}\n`).join(''));

const codecs: [string, Codec][] = [
  ['gzip', gzipCodec()],
  ['snappy, native', snappyCodec()],
  ['snappy, WebAssembly', snappyCodec(without('snappy'))],
  ['lz4, native', lz4Codec()],
  ['lz4, TypeScript', lz4Codec(without('lz4-napi'))],
  ['zstd', zstdCodec()],
];

beforeAll(() => Promise.all(codecs.map(([, codec]) => codec.prepare())));

const payload = fc.oneof(
  fc.uint8Array({ maxLength: 400 }).map((bytes) => Buffer.from(bytes)),
  fc
    .array(fc.tuple(fc.constantFrom('a', 'ab', 'topic', '0123456789', '\0'), fc.integer({ min: 1, max: 9_000 })), {
      maxLength: 6,
    })
    .map((runs) => Buffer.from(runs.map(([word, times]) => word.repeat(times)).join(''))),
);

describe.each(codecs)('%s', (_name, codec) => {
  test('decompresses to the original data', () => {
    expect(codec.isReady()).toBe(true);
    for (const data of [Buffer.alloc(0), Buffer.from('x'), text, text.subarray(3, 65_539)]) {
      const packed = codec.compress(data, undefined);
      expect(codec.decompress(packed, data.length).equals(data)).toBe(true);
    }
    expect(codec.compress(text, undefined).length).toBeLessThan(text.length / 2);
  });

  test('decompresses arbitrary data', async () => {
    await fc.assert(
      fc.property(payload, (data) => {
        expect(codec.decompress(codec.compress(data, undefined), data.length).equals(data)).toBe(true);
      }),
      { numRuns: 60 },
    );
  });

  test('rejects data that would exceed the limit', () => {
    const bomb = codec.compress(Buffer.alloc(3 << 20), undefined);
    for (const data of [codec.compress(text, undefined), bomb]) {
      expect(() => codec.decompress(data, 100_000)).toThrow(RecordsTooLargeError);
    }
    expect(codec.decompress(bomb, 3 << 20).length).toBe(3 << 20);
  });

  test('returns a value or throws a typed error for corrupt data, and works afterwards', async () => {
    const packed = codec.compress(text.subarray(0, 900), undefined);
    const maxBytes = 1 << 20;
    const outcome = (data: Buffer): void => {
      try {
        expect(codec.decompress(data, maxBytes).length).toBeLessThanOrEqual(maxBytes);
      } catch (error) {
        if (!(error instanceof CorruptRecordError || error instanceof RecordsTooLargeError)) throw error;
      }
    };
    for (let bytes = 0; bytes < packed.length; bytes++) outcome(Buffer.from(packed.subarray(0, bytes)));
    for (let at = 0; at < packed.length; at++) {
      for (const flip of [0x01, 0x80, 0xff]) {
        const damaged = Buffer.from(packed);
        damaged[at]! ^= flip;
        outcome(damaged);
      }
    }
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (noise) => outcome(Buffer.from(noise))),
      { numRuns: 200 },
    );
    expect(codec.decompress(codec.compress(text, undefined), text.length).equals(text)).toBe(true);
  });
});

describe('compression levels', () => {
  test('higher levels compress more', () => {
    for (const [codec, low, high] of [
      [gzipCodec(), 1, 9],
      [zstdCodec(), -131_072, 22],
    ] as const) {
      const data = text.subarray(0, 40_000);
      expect(codec.compress(data, high).length).toBeLessThan(codec.compress(data, low).length);
      expect(codec.decompress(codec.compress(data, low), data.length).equals(data)).toBe(true);
    }
  });
});

describe('packages that are not installed', () => {
  test('snappy needs prepare() for its WebAssembly, which fails if no package is installed', async () => {
    const codec = snappyCodec(without('snappy'));
    expect(codec.isReady()).toBe(false);
    expect(() => codec.compress(text, undefined)).toThrow("prepare('snappy')");
    await codec.prepare();
    expect(codec.isReady()).toBe(true);
    await expect(snappyCodec(without('snappy', 'hysnappy')).prepare()).rejects.toThrow(UnsupportedCompressionError);
  });
});

describe('two implementations of a type', () => {
  test.each([
    ['snappy', codecs[1]![1], codecs[2]![1]],
    ['lz4', codecs[3]![1], codecs[4]![1]],
  ])('%s: each reads the output of the other', async (_type, one, other) => {
    await fc.assert(
      fc.property(payload, (data) => {
        expect(one.decompress(other.compress(data, undefined), data.length).equals(data)).toBe(true);
        expect(other.decompress(one.compress(data, undefined), data.length).equals(data)).toBe(true);
      }),
      { numRuns: 60 },
    );
  });

  test('lz4: if both decompress a corrupt frame, the results are equal', () => {
    const packed = atOnce(compressingFrame(text.subarray(0, 2_000)));
    const read = (codec: Codec, data: Buffer): Buffer | null => {
      try {
        return codec.decompress(data, 1 << 20);
      } catch {
        return null;
      }
    };
    for (let at = 7; at < packed.length; at++) {
      const damaged = Buffer.from(packed);
      damaged[at]! ^= 0x11;
      const [native, ours] = [read(codecs[3]![1], damaged), read(codecs[4]![1], damaged)];
      if (native !== null && ours !== null) expect(native.equals(ours)).toBe(true);
    }
  });
});

describe('snappy without framing', () => {
  test('is decompressed, as librdkafka and others write it', () => {
    const block = Buffer.from([5, (5 - 1) << 2, ...Buffer.from('plain')]);
    for (const codec of [codecs[1]![1], codecs[2]![1]]) expect(codec.decompress(block, 5).toString()).toBe('plain');
  });

  test('a copy from before the start of the data is rejected', () => {
    const block = Buffer.from([8, (4 - 1) << 2, ...Buffer.from('abcd'), 0x01, 5]);
    for (const codec of [codecs[1]![1], codecs[2]![1]]) {
      expect(() => codec.decompress(block, 100)).toThrow(CorruptRecordError);
    }
  });

  test('a length that is too large for the block is rejected', () => {
    const block = Buffer.from([0xff, 0xff, 0xff, 0x7f, 0x00]);
    for (const codec of [codecs[1]![1], codecs[2]![1]]) {
      expect(() => codec.decompress(block, 1 << 30)).toThrow(CorruptRecordError);
      expect(() => codec.decompress(atOnce(writingXerial(Buffer.from('x'), () => block)), 1 << 30)).toThrow(
        CorruptRecordError,
      );
    }
  });
});

describe('data compressed by other libraries', () => {
  const line = 'the log keeps records; ';
  const base64 = (text: string): Buffer => Buffer.from(text, 'base64');
  /** From python-lz4, with linked blocks, block checksums, content checksum and content size. */
  const lz4Frame = base64('BCJNGHxAuAAAAAAAAADoIgAAAP8IdGhlIGxvZyBrZWVwcyByZWNvcmRzOyAXAIlQcmRzOyDE15v2AAAAAHodc+Y=');
  /** From python-zstandard, with a checksum and without content size. */
  const zstdFrame = base64('KLUv/QRY9QAAuHRoZSBsb2cga2VlcHMgcmVjb3JkczsgAQA9Ss0mERBmTA==');

  test.each([codecs[3]!, codecs[4]!])('%s decompresses a frame with all optional fields', (_name, codec) => {
    expect(codec.decompress(lz4Frame, 1_000).toString()).toBe(line.repeat(8));
    expect(() => codec.decompress(lz4Frame, line.length * 8 - 1)).toThrow(RecordsTooLargeError);
  });

  // The last four bytes are the content checksum, which Apache Kafka does not verify either.
  test.each(Array.from({ length: lz4Frame.length - 8 }, (_, i) => i + 4))(
    'lz4: the checksums detect a flipped bit in byte %i',
    (at) => {
      const damaged = Buffer.from(lz4Frame);
      damaged[at]! ^= 4;
      for (const [, codec] of [codecs[3]!, codecs[4]!]) {
        expect(() => codec.decompress(damaged, 1_000)).toThrow(CorruptRecordError);
      }
    },
  );

  test.each([codecs[5]!])('%s decompresses several frames of unknown size', (_name, codec) => {
    const twice = Buffer.concat([zstdFrame, zstdFrame]);
    expect(codec.decompress(twice, 1_000).toString()).toBe(line.repeat(16));
    expect(() => codec.decompress(twice, line.length * 15)).toThrow(RecordsTooLargeError);
    expect(() => codec.decompress(twice.subarray(0, -1), 1_000)).toThrow(CorruptRecordError);
  });
});

/** Ends a slice after each step, and counts the pauses. */
function slowClock(): Clock & { pauses: number } {
  let nowMs = 0;
  const clock = {
    ...systemClock,
    pauses: 0,
    elapsed: () => (nowMs += 10),
    endOfTurn(then: () => void): void {
      clock.pauses++;
      systemClock.endOfTurn(then);
    },
  };
  return clock;
}

test.each([codecs[1]!, codecs[2]!, codecs[4]!])(
  '%s needs the event loop for large data, and uses it in slices',
  async (_name, codec) => {
    const [data, clock] = [Buffer.alloc(5_000_000, text), slowClock()];
    const packed = await codec.compressLarge(data, undefined, clock);
    expect(clock.pauses).toBeGreaterThanOrEqual(5);
    expect(packed.equals(codec.compress(data, undefined))).toBe(true);
  },
);

test('native lz4 compresses large data in another thread, to the same frame', async () => {
  const { compressFrame } = nodeModules.require('lz4-napi') as { compressFrame: unknown };
  const onlyInThread = lz4Codec({ ...nodeModules, require: () => ({ compressFrame }) });
  const data = Buffer.alloc(5_000_000, text);
  const packed = await onlyInThread.compressLarge(data, undefined, systemClock);
  expect(packed.equals(lz4Codec().compress(data, undefined))).toBe(true);
});

test('zstd decompresses small frames in one context, which a refused frame does not disturb', () => {
  const codec = zstdCodec();
  const [first, second] = [text.subarray(0, 9_000), text.subarray(9_000, 20_000)];
  const [one, other] = [codec.compress(first, undefined), codec.compress(second, undefined)];
  expect(codec.decompress(one, 1 << 20).buffer).toBe(codec.decompress(other, 1 << 20).buffer);
  expect(() => codec.decompress(Buffer.from(one).fill(0xff, 20, 60), 1 << 20)).toThrow(CorruptRecordError);
  expect(codec.decompress(other, 1 << 20).equals(second)).toBe(true);
  expect(codec.decompress(Buffer.concat([one, other]), 1 << 20).equals(text.subarray(0, 20_000))).toBe(true);
});

test('zstd compresses and decompresses large data in the thread pool, and reports damage', async () => {
  const [codec, large] = [zstdCodec(), Buffer.alloc(5 * 2 ** 20, 'large')];
  const packed = await codec.compressLarge(large, 3, systemClock);
  expect((await codec.decompressLarge(packed, large.length, systemClock)).equals(large)).toBe(true);
  packed.fill(0xff, 13, 20);
  await expect(codec.decompressLarge(packed, large.length, systemClock)).rejects.toThrow(CorruptRecordError);
});
