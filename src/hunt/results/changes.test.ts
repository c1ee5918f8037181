import { expect, test } from '@jest/globals';
import { baselineWith, historyOf, recordsOf } from '../../../test/support/hunted-runs.ts';
import type { History } from '../history/history.ts';
import { changesOf } from './changes.ts';
import { differences } from './comparing.ts';

/** The results are separated by commas. Those with a key are records of a topic, and the others are lines. */
function historyWith(results: string): History {
  const [bills, lines] = results.includes('=') ? [results.split(','), []] : [[], results.split(',')];
  return { ...historyOf([], lines), stored: [...recordsOf('orders', ['7 a', '8 b']), ...recordsOf('bills', bills)] };
}

test.each([
  ['a count', '20', '22', ['20 > 22']],
  ['the sum with the same name', 'tea|5,cake|5', 'tea|5,cake|3', ['cake|5 > cake|3']],
  ['a name and a number in one word', 'tea:5,cake:5', 'tea:5,cake:3', ['cake:5 > cake:3']],
  ['a state with the same id', '7 paid,8 paid', '7 paid,8 new', ['8 paid > 8 new']],
  ['an id of the input behind the total', '50|7,60|8', '60|7,70|8', ['50|7 > 60|7', '60|8 > 70|8']],
  ['names, not equal totals', '5|c-1,9|c-2', '9|c-1,12|c-2', ['5|c-1 > 9|c-1', '9|c-2 > 12|c-2']],
  ['no missing line with the total of another', 'c-1|5,c-2|9', 'c-1|9', ['c-1|5 > c-1|9']],
  [
    'the last running totals of a key, not equal ones',
    'a=1,a=5,b=2,b=9',
    'a=1,a=9,b=2,b=11',
    ['a=5 > a=9', 'b=9 > b=11'],
  ],
])('pairs %s', (_, calm, actual, expected) => {
  const history = historyWith(actual);
  const changes = differences(baselineWith(historyWith(calm)).expected, history).flatMap((each) =>
    changesOf(each, history),
  );
  expect(changes.map((each) => `${each.expected.content} > ${each.actual.content}`)).toEqual(expected);
});
