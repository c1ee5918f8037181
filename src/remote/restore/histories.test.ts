import { expect, test } from '@jest/globals';
import type { RemoteSegment } from '../remote-segments/index.ts';
import { undoneSegments } from './histories.ts';

/** Uploads in the order of their time, each as `start-end@epoch`, of broker 1 unless `/broker` follows. Returns the undone ones. */
function undoneOf(...uploads: string[]): string[] {
  const segments = uploads.map((id, eventTimestampMs): RemoteSegment => {
    const [startOffset = 0, endOffset = 0, epoch = 0, brokerId = 1] = id.split(/\D/).map(Number);
    return {
      ...{ topic: 't', topicId: 't', partition: 0, id, startOffset, endOffset, brokerId, eventTimestampMs },
      ...{ maxTimestampMs: 0, sizeInBytes: 1, isTransactionIndexEmpty: true, leaderEpochs: [{ epoch, startOffset }] },
    };
  });
  return [...undoneSegments(segments)].map(({ id }) => id).sort();
}

test('uploads before a return to a backup are undone from the offset where the broker has uploaded other records', () => {
  expect(undoneOf('0-4@0', '5-9@2', '10-14@3', '5-7@1')).toEqual(['10-14@3', '5-9@2']);
});

test.each([
  ['a repeated upload', ['0-4@0', '5-9@0', '0-4@0']],
  ['a late upload of a former leader', ['0-6@1/2', '7-9@1/2', '0-4@0']],
])('%s undoes nothing', (_, uploads) => {
  expect(undoneOf(...uploads)).toEqual([]);
});
