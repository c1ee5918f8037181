import { expect, test } from '@jest/globals';
import { historyOf, recordsOf, runOf } from '../../../test/support/hunted-runs.ts';
import { mayVary, showsLastInput, standsForAllInput } from './totals.ts';

const stored = recordsOf('orders', ['o-1 tea 10', 'o-2 cake 20', 'o-3 tea 31', 'o-4 cake 45']);

test.each([
  ['sums', 'tea|41,cake|65', { isAll: true, isComplete: true, varies: false }],
  ['sums that lack the last record', 'tea|41,cake|20', { isAll: true, isComplete: false, varies: false }],
  ['last values', 'tea|31,cake|45', { isAll: true, isComplete: true, varies: false }],
  ['one count', '4', { isAll: true, isComplete: true, varies: false }],
  ['rows for some records', 'o-1,o-2', { isAll: false, isComplete: false, varies: false }],
  ['sums with a time', 'tea|41|12:00:01,cake|65|12:00:02', { isAll: true, isComplete: true, varies: true }],
])('reads %s', (_, lines, expected) => {
  const { history, application } = runOf({ ...historyOf([], lines.split(',')), stored });
  const [isAll, isComplete, varies] = [standsForAllInput, showsLastInput, mayVary].map((each) =>
    each(history, application),
  );
  expect({ isAll, isComplete, varies }).toEqual(expected);
});
