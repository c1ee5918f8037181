import { expect, test } from '@jest/globals';
import { booksOf, calmWith, recordsOf } from '../../../test/kit/hunted-runs.ts';
import { changesOf } from './changes.ts';
import { differences } from './comparing.ts';
import { RESULTS } from '../history/history.ts';

const INPUT = recordsOf('prices', ['milk 9', 'milk 4']);

test.each([
  ['a count that is too high', '20', '22', '', '20 > 22: more'],
  ['a sum that is too low', 'tea|5,cake|5', 'tea|5,cake|3', '', 'cake|5 > cake|3: less'],
  ['a debt that is too deep', 'tea|-5', 'tea|-7', '', 'tea|-5 > tea|-7: more'],
  ['a stock that has fallen too far', 'tea|80', 'tea|78', 'tea|100', 'tea|80 > tea|78: more'],
  ['a stock that has not fallen enough', 'tea|80', 'tea|81', 'tea|100', 'tea|80 > tea|81: less'],
  ['a state that is no number', '1 paid,2 paid', '1 paid,2 new', '', '2 paid > 2 new: less'],
  ['an earlier value of the input', 'milk 4', 'milk 9', '', 'milk 4 > milk 9: older'],
])('%s', (_, calm, actual, start, expected) => {
  const booksWith = (lines: string): ReturnType<typeof booksOf> => ({
    ...booksOf([], lines.split(',')),
    stored: INPUT,
    linesAtStart: recordsOf(RESULTS, start.split(',').filter(Boolean)),
  });
  const books = booksWith(actual);
  const changes = differences(calmWith(booksWith(calm)).expected, books).flatMap((each) => changesOf(each, books));
  expect(
    changes.map(
      (each) =>
        `${each.expected.content} > ${each.actual.content}: ${each.isOlder ? 'older' : each.isBeyond ? 'more' : 'less'}`,
    ),
  ).toEqual([expected]);
});
