import { expect, test } from '@jest/globals';
import { booksOf, runOf } from '../../../test/kit/hunted-runs.ts';
import { calmOf } from '../results/baseline.ts';
import { plansFrom } from './plans.ts';

test.each([
  [1, [1]],
  [21, [expect.any(Number), 21]],
])('a bad record precedes the last of %i records, so that no update hides a loss', (length, numbers) => {
  const records = Array.from({ length }, () => ({ timestampMs: 0, key: null, value: Buffer.from('order') }));
  const run = runOf(booksOf(['a']), { input: [['orders', records]] });
  const { rules } = plansFrom(1, calmOf(run, run, 0)).next().value;
  expect(rules.map(({ badRecord }) => badRecord)).toEqual(numbers);
});
