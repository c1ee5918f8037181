import { expect, test } from '@jest/globals';
import { SeededRandom } from '../base/index.ts';
import { errorCounter } from '../server/error-counts.ts';
import { arbitraryMessage, versionsOf } from './arbitrary-message-fixture.ts';
import { decodeMessage, encodeMessage, entryErrors, ErrorCode, errorResponse } from './index.ts';
import { apis, ListOffsets, OffsetFetch } from './messages/index.ts';

const errorCode = ErrorCode.REQUEST_TIMED_OUT;

test.each([...apis.values()])('$name gets a response with the error in every version', (api) => {
  const random = new SeededRandom(1);
  for (const version of versionsOf(api.request)) {
    const counts = new Map<number, number>();
    for (let draw = 0; draw < 20; draw++) {
      const request = arbitraryMessage(api.request, version, random);
      encodeMessage(api.response, version, entryErrors(api, version, request, errorCode));
      const sent = encodeMessage(api.response, version, errorResponse(api, version, request, errorCode));
      errorCounter(api.response)(decodeMessage(api.response, version, sent), counts);
    }
    expect([...counts.keys()]).toEqual([errorCode]);
  }
});

test('the entries get the error only in versions without a top-level error code', () => {
  const request = { topics: [{ name: 'orders', partitionIndexes: [7] }] };
  const partitions = [{ partitionIndex: 7, committedOffset: -1, metadata: '', errorCode }];
  expect(errorResponse(OffsetFetch, 1, request, errorCode)).toEqual({ topics: [{ name: 'orders', partitions }] });
  expect(errorResponse(OffsetFetch, 2, request, errorCode)).toEqual({ errorCode, topics: [] });
});

test('an entry repeats only the fields that identify it', () => {
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 7, currentLeaderEpoch: 3, timestamp: 1000 }] }];
  expect(entryErrors(ListOffsets, 4, { topics }, errorCode).topics[0]?.partitions).toEqual([
    { partitionIndex: 7, errorCode, timestamp: -1, offset: -1, leaderEpoch: -1 },
  ]);
});
