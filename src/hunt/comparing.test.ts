import { expect, test } from '@jest/globals';
import { booksOf, calmWith } from '../../test/kit/hunted-runs.ts';
import { differences } from './comparing.ts';

/** The records of `bills` in two calm runs and in a run with faults, separated by commas. */
function compare(first: string, second: string, actual: string): object | undefined {
  const [one, other, books] = [first, second, actual].map((texts) => booksOf(texts.split(',')));
  const all = one && books && differences(calmWith(one, other).expected, books);
  const difference = all?.find(({ topic }) => topic.name === 'bills');
  return difference && { lost: difference.lost, duplicated: difference.duplicated };
}

test.each([
  ['the order does not matter', 'a,b,c', 'c,b,a', 'b,a,c', 0, 0],
  ['a missing record is lost', 'a,b,c', 'a,b,c', 'a,c', 1, 0],
  ['a copy is a duplicate', 'a,b', 'a,b', 'a,b,b', 0, 1],
  ['a copy does not make up for a loss', 'a,b,c', 'a,b,c', 'a,a,c', 1, 1],
  ['equal records are counted', 'a,a,b', 'a,a,b', 'a,b', 1, 0],
  ['values that vary are counted by key', 'x=1,y=2', 'x=3,y=4', 'x=5,x=6', 1, 1],
  ['keys that vary leave the number', 'p=1,q=2', 'r=3,s=4', 't=5', 1, 0],
])('%s', (_, first, second, actual, lost, duplicated) => {
  expect(compare(first, second, actual)).toEqual({ lost, duplicated });
});

test('a topic whose number of records varies is not compared', () => {
  expect(compare('a,b', 'a,b,c', 'a')).toBeUndefined();
});
