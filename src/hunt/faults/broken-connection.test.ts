import { expect, test } from '@jest/globals';
import { historyOf, requestOf, runOf } from '../../../test/support/hunted-runs.ts';
import { positionsTried } from './broken-connection.ts';

const REST =
  'Not tried: the others of the 3 requests that a record causes. Each break needs a record, so send more with --input.';
const UNANSWERED = 'A request without a response has no break after it.';

test.each([
  [[true, true, true], [1, 2, 3], [1, 2, 3], 'before and after requests 1 to 3 of those that follow a record.'],
  [
    [true, true, true],
    [1, 2],
    [1],
    `before requests 1 to 2, and after request 1 of those that follow a record. ${REST}`,
  ],
  [[true, true, true], [1], [], `before request 1 of those that follow a record. ${REST}`],
  [
    [true, true, false],
    [1, 2, 3],
    [1, 2],
    `before requests 1 to 3, and after requests 1 to 2 of those that follow a record. ${UNANSWERED}`,
  ],
  [
    [true, false, true],
    [1, 2, 3],
    [1, 3],
    `before requests 1 to 3, and after requests 1, 3 of those that follow a record. ${UNANSWERED}`,
  ],
])(
  'with the responses %j, a pass names only the breaks before %j and after %j',
  (responses, before, after, expected) => {
    const requests = responses.map((isAnswered) => requestOf('', { isAnswered }));
    const calm = runOf(historyOf(['a']), {
      input: [['orders', [{ timestampMs: 0, key: null, value: null }]]],
      dependencies: [{ name: 'DB', requests, isUsed: true, namesItself: false, failure: undefined }],
    });
    const rules = [
      ...before.map((position) => ({ dependency: 'DB', position, break: 'before' as const })),
      ...after.map((position) => ({ dependency: 'DB', position, break: 'after' as const })),
    ];
    expect(positionsTried(rules, 'DB', calm)).toBe(`The connection to DB broke ${expected}`);
  },
);
