import { expect, test } from '@jest/globals';
import { historyOf, runOf } from '../../../test/support/hunted-runs.ts';
import type { Commit } from '../../observing/index.ts';
import { calmFailureOf, baselineOf } from './baseline.ts';
import type { Caller } from '../history/history.ts';
import type { HuntOptions } from './options.ts';
import type { Run } from './run.ts';

/** A run from time 0 on, with one commit. */
const committingAt = (arrivedMs: number, durationMs: number): Run =>
  runOf(
    { ...historyOf(['a']), commits: [{ request: { arrivedMs } } as Commit] },
    { startMs: 0, commandStartMs: 0, durationMs },
  );

test.each([
  ['the second run, whose start is not slowed by a compiler', 5_000, 5_000],
  ['the first run, if the second has committed only at its stop', 7_100, 60_000],
])('the time of the first commit is that of %s', (_, secondMs, expected) => {
  expect(baselineOf(committingAt(60_000, 63_000), committingAt(secondMs, 7_000), 0).commitMs).toBe(expected);
});

test('results that only the first calm run has point to --reset', () => {
  const history = { ...historyOf([]), callers: new Map([['Fetch', {} as Caller]]) };
  const second = runOf(history, { plan: { name: 'calm', faults: [], first: runOf(historyOf([], ['a'])) } });
  const options = { app: 'service', results: 'query', words: [] as readonly string[] } as HuntOptions;
  expect(calmFailureOf(second, options, false)?.join(' ')).toMatch(/after the first calm run.*--reset must delete/);
});

test('an application that has fetched in the first calm run gets no advice about its topics', () => {
  const plan = { name: 'calm', faults: [], first: runOf(historyOf(['a'])) };
  expect(calmFailureOf(runOf(historyOf([]), { ending: 'never fetched', plan }), {} as HuntOptions, false)).toEqual([
    'the application has fetched in the first calm run, but not in the second',
  ]);
});
