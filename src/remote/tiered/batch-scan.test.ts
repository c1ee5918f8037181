import { describe, expect, test } from '@jest/globals';
import { systemClock } from '../../base/index.ts';
import type { RemoteSegment } from '../remote-segments/index.ts';
import { buildBatch } from '../../wire/records/index.ts';
import { BatchScan } from './batch-scan.ts';
import { SegmentFailure } from './failures.ts';

const BYTES = Buffer.concat(
  [10, 12, 14].map((baseOffset) =>
    buildBatch({
      baseOffset,
      partitionLeaderEpoch: 3,
      records: ['one', 'two'].map((value) => ({ timestampMs: 5, key: null, value: Buffer.from(value) })),
    }),
  ),
);
const SEGMENT: RemoteSegment = {
  ...{ topic: 'events', topicId: 'topic', partition: 0, id: 'segment', brokerId: 1, eventTimestampMs: 6 },
  ...{ startOffset: 10, endOffset: 15, maxTimestampMs: 5, sizeInBytes: BYTES.length, isTransactionIndexEmpty: true },
  leaderEpochs: [{ epoch: 3, startOffset: 10 }],
};

async function scanned(bytes: Buffer, maxBytes: number): Promise<{ served: Buffer; isDamaged: boolean }> {
  const scan = new BatchScan(systemClock, SEGMENT, (position, length) =>
    Promise.resolve(bytes.subarray(position, position + length)),
  );
  let served = Buffer.alloc(0);
  try {
    for (let found = await scan.next(maxBytes); found !== undefined; found = await scan.next(maxBytes))
      served = Buffer.concat([served, found.bytes]);
  } catch (error) {
    if (!(error instanceof SegmentFailure)) throw error;
    return { served, isDamaged: true };
  }
  return { served, isDamaged: false };
}

describe.each([1, 100, 1000])('a scan in steps of %i bytes', (maxBytes) => {
  test('returns all batches of an intact segment', async () => {
    expect(await scanned(BYTES, maxBytes)).toEqual({ served: BYTES, isDamaged: false });
  });

  test('finds each changed bit, and returns only unchanged bytes before it', async () => {
    const wrong: number[] = [];
    for (let bit = 0; bit < 8 * BYTES.length; bit++) {
      const changed = Buffer.from(BYTES);
      changed.writeUInt8(changed.readUInt8(bit >> 3) ^ (1 << (bit % 8)), bit >> 3);
      const { served, isDamaged } = await scanned(changed, maxBytes);
      if (!isDamaged || served.length > bit >> 3) wrong.push(bit);
    }
    expect(wrong).toEqual([]);
  });
});

test('a long scan leaves turns to other work', async () => {
  const records = [{ timestampMs: 5, key: null, value: null }];
  const bytes = Buffer.concat(Array.from({ length: 500 }, (_, i) => buildBatch({ baseOffset: 10 + i, records })));
  let elapsedMs = 0;
  const clock = { ...systemClock, elapsed: () => elapsedMs++ };
  const scan = new BatchScan(clock, { ...SEGMENT, endOffset: 509, sizeInBytes: bytes.length }, () =>
    Promise.resolve(bytes),
  );
  let hasPaused = false;
  systemClock.endOfTurn(() => (hasPaused = true));
  expect([(await scan.next(bytes.length))?.batches.length, hasPaused]).toEqual([500, true]);
});
