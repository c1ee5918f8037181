import { expect, test } from '@jest/globals';
import { isDue, type Step } from './pace.ts';

/** The pause before a step of ten, to 10 ms. The application takes the one before at once. */
function pauseOf(changes: Partial<Step>): number {
  for (let ms = 0; ms < 20_000; ms += 10) {
    const since = { sinceStartMs: ms, sinceStepMs: ms, sinceFetchMs: ms, sinceCommitMs: ms };
    const step = {
      index: 3,
      count: 10,
      commitsPromptly: true,
      lateCommitMs: undefined,
      isInOutage: false,
      readyMs: 500,
    };
    if (isDue({ ...since, ...step, begun: 'none', ...changes })) return ms;
  }
  return Infinity;
}

const LAST = { index: 9, begun: 'all' } as const;

test.each<[string, Partial<Step>, number]>([
  ['follows the commit of the one before', {}, 60],
  ['follows the fetch if commits come from a timer', { sinceCommitMs: undefined, commitsPromptly: false }, 150],
  ['does not wait for ever for a commit', { sinceCommitMs: undefined }, 600],
  ['comes at once when all faults have begun', { sinceCommitMs: undefined, begun: 'all' }, 20],
  ['with one record waits longer for its commit', { sinceCommitMs: undefined, awaited: 'commit' }, 5_010],
  ['is slow while a fault waits for a late commit', { lateCommitMs: 5_000 }, 600],
  ['that is the second moves the others around that commit', { index: 1, lateCommitMs: 8_000 }, 4_600],
  ['that is the last waits for the first fault, as long as saved faults may need', { index: 9 }, 6_000],
  ['that is the last waits for the end of an outage', { index: 9, begun: 'all', isInOutage: true }, Infinity],
  ['that is the last follows the commit of all others after a fault', LAST, 60],
  [
    'that is the last comes when the application is idle without a commit',
    { ...LAST, sinceCommitMs: undefined },
    1_000,
  ],
  [
    'that is the last waits for a new instance, but not for ever',
    { ...LAST, sinceCommitMs: undefined, sinceFetchMs: undefined },
    4_000,
  ],
])('a step %s', (_, changes, expected) => {
  expect(pauseOf(changes)).toBe(expected);
});
