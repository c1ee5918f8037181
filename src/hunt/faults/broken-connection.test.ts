import { expect, test } from '@jest/globals';
import { historyOf, runOf } from '../../../test/support/hunted-runs.ts';
import { positionsTried } from './broken-connection.ts';

const REST = 'Not tried: the rest of the 3 in a calm run. A longer --input has more room.';
const UNANSWERED = 'A request without a response has no break after it.';

test.each([
  [[true, true, true], [1, 2, 3], [1, 2, 3], 'before and after requests 1 to 3 of a record.'],
  [[true, true, true], [1, 2], [1], `before requests 1 to 2, and after request 1 of a record. ${REST}`],
  [[true, true, true], [1], [], `before request 1 of a record. ${REST}`],
  [
    [true, true, false],
    [1, 2, 3],
    [1, 2],
    `before requests 1 to 3, and after requests 1 to 2 of a record. ${UNANSWERED}`,
  ],
  [
    [true, false, true],
    [1, 2, 3],
    [1, 3],
    `before requests 1 to 3, and after requests 1, 3 of a record. ${UNANSWERED}`,
  ],
])(
  'with the responses %j, a pass names only the breaks before %j and after %j',
  (responses, before, after, expected) => {
    const requests = responses.map((isAnswered) => ({ atMs: 0, text: '', isAnswered }));
    const calm = runOf(historyOf(['a']), {
      input: [['orders', [{ timestampMs: 0, key: null, value: null }]]],
      dependencies: [{ name: 'DB', requests, isUsed: true, namesItself: false, failure: undefined }],
    });
    const rules = [
      ...before.map((position) => ({ dependency: 'DB', position, break: 'before' as const })),
      ...after.map((position) => ({ dependency: 'DB', position, break: 'after' as const })),
    ];
    expect(positionsTried(rules, 'DB', calm)).toBe(`Broken: the connection to DB, ${expected}`);
  },
);
