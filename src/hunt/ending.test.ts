import { expect, test } from '@jest/globals';
import { booksOf, calmWith, runOf } from '../../test/kit/hunted-runs.ts';
import { endingOf, type Moment, type Standing } from './ending.ts';

const ALL = booksOf(['a', 'b', 'c']);
const SOME = booksOf(['a']);
const NONE = booksOf([]);

/** The ending of a run in which nothing happens after time 0, and the first whole second at which it is known. */
function endOf(moment: Partial<Moment>, standing: Partial<Standing>): string {
  const app: Standing = {
    ...runOf(ALL).application,
    exitCode: undefined,
    isDeploying: false,
    isJoining: false,
    hasFetched: true,
    hasOpenTransaction: false,
    ...standing,
  };
  for (let seconds = 0; ; seconds++) {
    const ending = endingOf({
      nowMs: seconds * 1_000 + 1,
      untilMs: 300_000,
      plan: { name: 'a run', rules: [] },
      calm: calmWith(ALL),
      ledger: ALL,
      hasSent: true,
      launchedMs: 0,
      outageEndMs: -Infinity,
      isRulePending: false,
      hasUnreadResults: false,
      needsResults: true,
      app,
      ...moment,
    });
    if (ending !== undefined) return `${ending} at ${seconds}`;
  }
}

type Case = [string, Partial<Moment>, Partial<Standing>, string];

test.each<Case>([
  ['with all results', {}, {}, 'ended at 3'],
  ['with all results and no commit', {}, { hasCommitted: false }, 'ended at 6'],
  ['with fewer results than inputs', { ledger: SOME }, {}, 'ended at 12'],
  ['without a result or a commit', { ledger: NONE }, { hasCommitted: false }, 'ended at 35'],
  ['during a rebalance', {}, { isJoining: true }, 'ended at 20'],
  ['with the results of the first', { plan: { name: '', rules: [], first: runOf(ALL) } }, {}, 'ended at 1'],
  ['whose command does not end', { hasSent: false }, {}, 'late at 300'],
])('a calm run %s', (_, moment, standing, expected) => {
  expect(endOf({ calm: undefined, ...moment }, standing)).toBe(expected);
});

test.each<Case>([
  ['without an application', { app: undefined }, {}, 'ended at 0'],
  ['with all results', {}, {}, 'ended at 1'],
  ['with all results, during an outage', { outageEndMs: 8_000 }, {}, 'ended at 9'],
  ['whose rule waits for a commit', { isRulePending: true }, { hasCommitted: false }, 'ended at 6'],
  ['that lacks results of committed input', { ledger: SOME }, {}, 'ended at 5'],
  ['that lacks results of uncommitted input', { ledger: SOME }, { hasCommitted: false }, 'stuck at 70'],
  ['that lacks results in an open transaction', { ledger: SOME }, { hasOpenTransaction: true }, 'stuck at 70'],
  ['whose command waits for lost results', { ledger: SOME, hasSent: false }, {}, 'waiting at 19'],
  ['during a deployment', {}, { isDeploying: true }, 'late at 300'],
])('a run with faults %s', (_, moment, standing, expected) => {
  expect(endOf(moment, standing)).toBe(expected);
});
