import { beforeAll, describe, expect, test } from '@jest/globals';
import { SeededRandom } from '../../base/index.ts';
import { COMPRESSION_TYPES, prepareCompression, recordsOf } from './index.ts';
import { batchAt } from './legacy-batch.ts';
import { legacyBytes, type LegacyMessage } from './build-legacy.ts';

const random = new SeededRandom(5);
const maxBytes = 1 << 20;

/** Messages with gaps between their offsets, as after compaction. */
function messages(count: number): LegacyMessage[] {
  let offset = random.below(1000) + 2 ** 33;
  return Array.from({ length: count }, () => ({
    offset: (offset += 1 + random.below(3)),
    timestampMs: 1_400_000_000_000 + random.below(1e6),
    key: random.chance(30) ? null : Buffer.from(`key ${random.below(100)}`),
    value: random.chance(30) ? null : Buffer.alloc(random.below(300), 'v'),
  }));
}

function read(bytes: Buffer): unknown[] {
  const batch = batchAt(bytes);
  if (batch?.isValid() !== true) throw new Error('not a valid batch');
  return recordsOf(batch, { maxBytes });
}

beforeAll(async () => {
  for (const type of COMPRESSION_TYPES) await prepareCompression(type);
});

describe.each([0, 1] as const)('a batch of magic %i', (magic) => {
  test.each(['none', 'gzip', 'snappy', 'lz4'] as const)('returns the written records, %s', (type) => {
    for (let round = 0; round < 20; round++) {
      const written = messages(type === 'none' ? 1 : 1 + random.below(20));
      const expected = written.map((each) => ({ ...each, headers: [], ...(magic === 0 && { timestampMs: -1 }) }));
      const bytes = legacyBytes(magic, written, type);
      expect(read(bytes)).toEqual(expected);
      expect(batchAt(bytes)).toMatchObject({ lastOffset: written.at(-1)?.offset, producerId: -1, isControl: false });
    }
  });

  test('is invalid after a bit has changed', () => {
    const bytes = legacyBytes(magic, messages(5), 'gzip');
    for (let at = 12; at < bytes.length; at++) {
      const changed = Buffer.from(bytes);
      changed[at]! ^= 1 << random.below(8);
      expect(batchAt(changed)?.isValid()).not.toBe(true);
    }
  });

  test('is not returned if it is truncated', () => {
    const bytes = legacyBytes(magic, messages(1));
    for (let end = 0; end < bytes.length; end++)
      expect(batchAt(bytes.subarray(0, end))?.isComplete ?? false).toBe(false);
  });
});

test('applies the append time of a compressed message to all inner messages', () => {
  const [first, second] = messages(2) as [LegacyMessage, LegacyMessage];
  const bytes = legacyBytes(1, [first, second], 'gzip', 77);
  expect(read(bytes)).toMatchObject([{ timestampMs: 77 }, { timestampMs: 77 }]);
});
