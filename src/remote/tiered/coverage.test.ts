import { expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import type { RemoteSegment } from '../remote-segments/index.ts';
import { Coverage } from './coverage.ts';
import { ReadableSegments } from './metadata/readable-segments.ts';
import { expiredSpans } from './remote-retention.ts';

const EPOCHS = [
  { epoch: 0, startOffset: 0 },
  { epoch: 2, startOffset: 40 },
];

/** From offset 40 on, a segment of epoch 0 is of another history. */
const segmentOf = (startOffset: number, length: number, isCurrent = true): RemoteSegment => ({
  ...{ topic: 't', topicId: 't', partition: 0, id: '', startOffset, endOffset: startOffset + length - 1 },
  ...{ maxTimestampMs: 0, brokerId: 1, eventTimestampMs: 0, sizeInBytes: 1, isTransactionIndexEmpty: true },
  leaderEpochs: isCurrent ? EPOCHS : EPOCHS.slice(0, 1),
});

test('a coverage that follows the changes equals one that is computed anew', async () => {
  const step = fc.tuple(
    fc.constantFrom('add', 'add', 'remove', 'raise'),
    fc.nat(80),
    fc.integer({ min: 1, max: 20 }),
    fc.boolean(),
  );
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      const readable = new ReadableSegments();
      const coverage = new Coverage(readable.sorted, EPOCHS, 0);
      let start = 0;
      for (const [action, offset, length, isCurrent] of steps) {
        const { version, sorted } = readable;
        if (action === 'add') readable.add(segmentOf(offset, length, isCurrent));
        else if (action === 'raise') start += length;
        else readable.remove(sorted[offset % sorted.length] ?? segmentOf(0, 1));
        expect(coverage.update(readable.changedSince(version) ?? [], EPOCHS, start)).toBe(true);
        const fresh = new Coverage(readable.sorted, EPOCHS, start);
        expect([coverage.spans, coverage.gapsBefore(100)]).toEqual([fresh.spans, fresh.gapsBefore(100)]);
      }
    }),
  );
});

test('an upload does not look at each earlier segment', () => {
  const readable = new ReadableSegments();
  const seen = new Set<RemoteSegment>();
  const watched = (segment: RemoteSegment): RemoteSegment =>
    new Proxy(segment, { get: (target, name: keyof RemoteSegment) => (seen.add(target), target[name]) });
  for (let offset = 0; offset < 2_000; offset++) readable.add(watched(segmentOf(offset, 1)));
  const coverage = new Coverage(readable.sorted, EPOCHS, 0);
  const { version } = readable;
  seen.clear();
  readable.add(segmentOf(2_000, 1));
  coverage.update(readable.changedSince(version) ?? [], EPOCHS, 1);
  expect([coverage.endFrom(1_999), seen.size < 50]).toEqual([2_001, true]);
});

test.each([
  [[0, 10, 20], 200, 1],
  [[0, 10, 20], 201, 0],
  [[0, 10, 20], 0, 3],
  // One large record at offset 19 can make up both of the later segments.
  [[0, 10, 19], 100, 1],
  [[0, 10, 19], 110, 0],
  [[0, 5, 10, 15, 20, 25], 200, 2],
])(
  'of segments with 10 records and 100 bytes at %j, retention.bytes=%d expires %d',
  (starts, retentionBytes, count) => {
    const segments = starts.map((start) => ({ ...segmentOf(start, 10), sizeInBytes: 100 }));
    const { spans } = new Coverage(segments, EPOCHS, 0);
    expect([...expiredSpans(spans, { retentionMs: -1, retentionBytes }, 0, 0)]).toHaveLength(count);
  },
);
