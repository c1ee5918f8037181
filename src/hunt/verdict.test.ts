import { expect, test } from '@jest/globals';
import { booksOf, calmWith, runOf } from '../../test/kit/hunted-runs.ts';
import type { HuntFlags } from './options.ts';
import type { Run } from './run.ts';
import { judge } from './verdict.ts';

const FLAGS: HuntFlags = { app: 'service', time: 0, seed: 1, save: '' };
const KILL = { api: 'Fetch', call: 1, kill: 'after' } as const;

test.each<[string, string, Partial<Run>, Partial<HuntFlags>, string]>([
  ['passes a complete run', 'a,b,c', {}, {}, 'clean'],
  ['fails for a missing result', 'a,c', {}, {}, 'lost: 1 of 3 records of bills is lost'],
  ['passes a duplicate', 'a,b,b,c', {}, {}, 'clean'],
  ['fails for a duplicate on request', 'a,b,b,c', {}, { failOnDuplicates: true }, 'duplicated: bills has 1 duplicate'],
  ['does not compare after the end of the time', 'a', { ending: 'late' }, {}, 'uncompared: the time is over'],
  ['does not compare without results', 'a', { resultsFailure: 'no table' }, {}, 'uncompared: no table'],
  ['passes a service that kept its last results until its stop', 'a,b,c', { ending: 'stuck' }, {}, 'clean'],
  [
    'calls nothing lost that a stuck service can still write',
    'a',
    { ending: 'stuck' },
    {},
    'failure: the application did not finish its input, with 2 of 3 records of bills missing',
  ],
  ['fails with the command', 'a,b,c', { exitCode: 1 }, {}, 'failure: the command exited with 1'],
  [
    'lets the command give up after a kill',
    'a,b,c',
    { exitCode: 1, rules: [KILL] },
    {},
    'uncompared: the command exited with 1',
  ],
])('%s', (_, bills, changes, flags, expected) => {
  const calm = calmWith(booksOf(['a', 'b', 'c']));
  const { problem, uncompared } = judge(runOf(booksOf(bills.split(',')), changes), calm, { ...FLAGS, ...flags });
  const outcome = problem ? `${problem.kind}: ${problem.headline}` : uncompared && `uncompared: ${uncompared}`;
  expect(outcome ?? 'clean').toBe(expected);
});
