import { expect, test } from '@jest/globals';
import { historyOf, recordsOf, runOf } from '../../../test/support/hunted-runs.ts';
import { differences, expectedOf } from './comparing.ts';
import { RESULTS } from '../history/history.ts';

type Output = 'topic' | 'compacted topic' | 'table';

/** Each text has the records or lines of one run, separated by commas. */
function compare(output: Output, first: string, second: string, actual: string): string {
  const historyIn = (text: string): ReturnType<typeof historyOf> =>
    output === 'table' ? historyOf([], text.split(',')) : historyOf(text.split(','));
  const compacted = new Set(output === 'compacted topic' ? ['bills'] : []);
  const expected = expectedOf([runOf(historyIn(first), { compacted }), runOf(historyIn(second))]);
  const name = output === 'table' ? RESULTS : 'bills';
  const difference = differences(expected, historyIn(actual)).find(({ topic }) => topic.name === name);
  if (difference === undefined) return 'not compared';
  const { missing, unexpected, duplicated } = difference;
  const parts = [
    ...missing.map(({ content }) => `-${content}`),
    ...unexpected.map(({ content }) => `+${content}`),
    ...(duplicated > 0 ? [`${duplicated} twice`] : []),
  ];
  return parts.join(', ') || 'equal';
}

type Case = [string, string, string, string, string];

test.each<Case>([
  ['the order does not matter', 'a,b,c', 'c,b,a', 'b,a,c', 'equal'],
  ['a missing record is lost', 'a,b,c', 'a,b,c', 'a,c', '-b'],
  ['a copy is a duplicate', 'a,b', 'a,b', 'a,b,b', '1 twice'],
  ['a copy does not make up for a loss', 'a,b,c', 'a,b,c', 'a,a,c', '-b, 1 twice'],
  ['equal records are counted', 'a,a,b', 'a,a,b', 'a,b', '-a'],
  ['values that vary are counted by key', 'x=1,y=2', 'x=3,y=4', 'x=5,x=6', '-y=2, 1 twice'],
  ['keys that vary leave the number', 'p=1,q=2', 'r=3,s=4', 't=5', '-q=2'],
  ['a number of records that varies is not compared', 'a,b', 'a,b,c', 'a', 'not compared'],
  ['a new value does not replace the one of its key', 'x=1,y=2', 'x=1,y=2', 'x=1,y=3', '-y=2, +y=3'],
  ['an event is lost although the last one of its key is there', 'x=1,x=2', 'x=1,x=2', 'x=2', '-x=1'],
  ['a running total goes too far', 'x=1,x=2', 'x=1,x=2', 'x=1,x=2,x=3', '+x=3'],
  ['a further step to the right value is harmless', 'x=2', 'x=2', 'x=1,x=2', 'equal'],
  ['calm runs with different numbers of updates leave the last', 'x=1,x=3', 'x=3', 'x=2,x=3', 'equal'],
  ['calm runs with different updates leave the last', 'x=1,x=3', 'x=2,x=3', 'x=4', '-x=3, +x=4'],
])('in a topic, %s', (_, first, second, actual, expected) => {
  expect(compare('topic', first, second, actual)).toBe(expected);
});

test.each<Case>([
  ['merged updates are no loss', 'x=1,x=2,y=1', 'x=1,x=2,y=1', 'y=1,x=2', 'equal'],
  ['an old update must not come last', 'x=1,x=2', 'x=1,x=2', 'x=2,x=1', '-x=2, +x=1'],
  ['a missing key is lost', 'x=1,y=1', 'x=1,y=1', 'x=1', '-y=1'],
])('in a compacted topic, %s', (_, first, second, actual, expected) => {
  expect(compare('compacted topic', first, second, actual)).toBe(expected);
});

test.each<Case>([
  ['a total must be equal', '20', '20', '22', '-20, +22'],
  ['a further row is wrong', 'a,b', 'a,b', 'a,b,c', '+c'],
  ['a word that varies is ignored', 'a new 17,b paid 19', 'a new 31,b paid 35', 'b paid 7,a new 8', 'equal'],
  ['the words beside it count', 'a new 17,b paid 19', 'a new 31,b paid 35', 'a new 7,b new 8', '-b paid 19, +b new 8'],
  ['a shared minute is ignored', 'a 19:15,b 19:15', 'a 19:15,b 19:15', 'a 19:16,b 19:17', 'equal'],
  ['a shared date is ignored', 'a 2031-01-04', 'a 2031-01-04', 'a 2031-01-05', 'equal'],
  ['a gap in serial numbers is ignored', '1|a,2|b,3|c,4|d', '1|a,2|b,3|c,4|d', '1|a,2|b,5|c,6|d', 'equal'],
  ['a serial number at the end is ignored', 'a|1,b|2,c|3,d|4', 'a|1,b|2,c|3,d|4', 'a|1,b|2,b|3,c|4,d|5', '1 twice'],
  ['numbers that tell the rows apart count', '1|a,2|a,3|a,4|a', '1|a,2|a,3|a,4|a', '1|a,2|a,3|a,5|a', '-4|a, +5|a'],
  ['serial numbers in another order leave the names', '1 a,2 b', '2 a,1 b', '1 a,2 a', '-2 b, 1 twice'],
])('in a table, %s', (_, first, second, actual, expected) => {
  expect(compare('table', first, second, actual)).toBe(expected);
});

test.each([
  ['amounts of the input', ['a 1', 'b 2', 'c 3', 'd 4']],
  ['counts of more records than rows', [...'abbcccdddd']],
])('the numbers from 1 on are compared if they are %s', (_, input) => {
  const baseline = runOf({ ...historyOf([], ['a|1', 'b|2', 'c|3', 'd|4']), stored: recordsOf('orders', input) });
  const actual = { ...baseline.history, lines: recordsOf(RESULTS, ['a|1', 'b|2', 'c|3', 'd|8']) };
  const missing = differences(expectedOf([baseline, baseline]), actual).flatMap((difference) => difference.missing);
  expect(missing.map(({ content }) => content)).toEqual(['d|4']);
});
