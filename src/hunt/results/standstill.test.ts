import { expect, test } from '@jest/globals';
import { historyOf, runOf } from '../../../test/support/hunted-runs.ts';
import type { FetchedRange } from '../history/history.ts';
import { standstillIn } from './standstill.ts';

test.each([
  [[0, 1, 1, 1, 1], 1],
  [[0, 1, 1, 2], undefined],
])('an application with a result for each input, and fetches from %j, stands still at %s', (offsets, expected) => {
  const place = { topic: { name: 'orders', id: 'orders' }, partition: 0 };
  const deliveries = offsets.map((from, atMs) => ({ ...place, from, to: 3, atMs }) as FetchedRange);
  const history = { ...historyOf(['a', 'b', 'b', 'b']), deliveries };
  expect(standstillIn(history, { ...runOf(history).application, hasFetched: false })?.[0].offset).toBe(expected);
});
