import { expect, test } from '@jest/globals';
import { historyOf, baselineWith, faultsOf, runOf } from '../../../test/support/hunted-runs.ts';
import type { Commit } from '../../observing/index.ts';
import { areResultsDue, endingOf, type RunState, type AppState } from './ending.ts';
import type { Caller, History, FetchedRange } from '../history/history.ts';

const ALL = historyOf(['a', 'b', 'c']);
const SOME = historyOf(['a']);
const NONE = historyOf([]);
const UNCOMMITTED = { hasCommitted: false, canCommit: true };
const SILENT = { hasFetched: false, hasCommitted: false };
const MEMBER = runOf(ALL, { application: { ...runOf(ALL).application, callers: [{ api: 'JoinGroup' } as Caller] } });
const IN_GROUP = { history: SOME, baseline: { ...baselineWith(ALL), second: MEMBER } };
const OUTAGE = { name: '', faults: faultsOf({ dependency: 'DB', call: 1, fail: 'refuse', for: '40 s' }) };
const BAD_RECORD = { name: 'a bad record', faults: faultsOf({ topic: 'orders', badRecord: 2 }) };

/** A service that fetches from these offsets, one in each second, and writes results for a minute. */
const fetching = (...offsets: number[]): History => ({
  ...SOME,
  deliveries: offsets.map(
    (from, at) => ({ topic: { name: 'orders', id: '' }, partition: 0, from, to: 3, atMs: at * 1_000 }) as FetchedRange,
  ),
  progressMs: 60_000,
});

/** A service that gets a record of each of two partitions at these times, and commits only the second. */
function goneOn(...times: number[]): History {
  const topic = { name: 'orders', id: '' };
  const deliveries = times.map((atMs, partition) => ({ topic, partition, from: 0, to: 1, atMs }) as FetchedRange);
  return { ...SOME, deliveries, commits: [{ topic, partition: 1, offset: 1, request: { arrivedMs: 0 } } as Commit] };
}

/** The ending of a run in which nothing happens after time 0, and the first whole second at which it is known. */
function endOf(
  state: Partial<RunState>,
  appState: Partial<AppState>,
  decide: (state: RunState) => string | undefined = endingOf,
): string {
  const app: AppState = {
    ...runOf(ALL).application,
    exitCode: undefined,
    isDeploying: false,
    isJoining: false,
    memberMs: Infinity,
    canCommit: false,
    hasOpenTransaction: false,
    ...appState,
  };
  for (let seconds = 0; ; seconds++) {
    const ending = decide({
      nowMs: seconds * 1_000 + 1,
      flags: { wait: 20_000 },
      untilMs: 300_000,
      plan: { name: 'a run', faults: [] },
      baseline: baselineWith(ALL),
      history: ALL,
      hasSent: true,
      launchedMs: 0,
      outageEndMs: -Infinity,
      awaitsCommit: false,
      hasUnreadResults: false,
      needsResults: true,
      app,
      ...state,
    });
    if (ending !== undefined) return `${ending} at ${seconds}`;
  }
}

type Case = [string, Partial<RunState>, Partial<AppState>, string];

test.each<Case>([
  ['with all results', {}, {}, 'ended at 3'],
  ['with all results and no commit', {}, { hasCommitted: false }, 'ended at 6'],
  ['with all results of a group that has not committed', {}, UNCOMMITTED, 'ended at 20'],
  ['of that group with a short --wait', { flags: { wait: 1_000 } }, UNCOMMITTED, 'ended at 12'],
  [
    'of a group that commits seldom',
    { plan: { name: '', faults: [], commitsSeldom: true } },
    UNCOMMITTED,
    'ended at 65',
  ],
  ['whose last results may come with its first commit', { history: SOME }, UNCOMMITTED, 'ended at 65'],
  ['with fewer results than inputs', { history: SOME }, {}, 'ended at 12'],
  ['with a count of all inputs', { history: historyOf([], ['3']) }, {}, 'ended at 3'],
  ['with a count that lacks an input', { history: historyOf([], ['2']) }, {}, 'ended at 12'],
  ['without a result or a commit', { history: NONE }, { hasCommitted: false }, 'ended at 35'],
  ['during a rebalance', {}, { isJoining: true }, 'ended at 20'],
  ['with the results of the first', { plan: { name: '', faults: [], first: runOf(ALL) } }, {}, 'ended at 1'],
  ['whose command does not end', { hasSent: false }, {}, 'out of time at 300'],
])('a calm run %s', (_, state, appState, expected) => {
  expect(endOf({ baseline: undefined, ...state }, appState)).toBe(expected);
});

test.each<Case>([
  ['without an application', { app: undefined }, {}, 'ended at 0'],
  ['with all results', {}, {}, 'ended at 1'],
  ['with all results, during an outage', { outageEndMs: 8_000 }, {}, 'ended at 9'],
  ['whose rule waits for a commit', { awaitsCommit: true }, { hasCommitted: false }, 'ended at 6'],
  ['that lacks results of committed input', { history: SOME }, {}, 'ended at 20'],
  ['that lacks results, with a longer --wait', { history: SOME, flags: { wait: 90_000 } }, {}, 'ended at 90'],
  ['that lacks results after a long outage of a dependency', { history: SOME, plan: OUTAGE }, {}, 'ended at 40'],
  [
    'with a wrong total of a service that never commits',
    { history: historyOf([], ['4']), baseline: { ...baselineWith(historyOf([], ['3'])), hasCommitted: false } },
    { hasCommitted: false },
    'ended at 20',
  ],
  [
    'that lacks results of a timer',
    { history: SOME, baseline: baselineWith({ ...ALL, workMs: 24_000 }) },
    {},
    'ended at 32',
  ],
  ['with a wrong value', { history: historyOf(['a', 'b', 'c', 'd']) }, {}, 'ended at 20'],
  ['that stops at a bad record', { history: SOME, plan: BAD_RECORD }, { hasFetched: false }, 'stuck at 12'],
  [
    'that repeats the records before a bad one',
    { history: fetching(0, 0, 0, 0), plan: BAD_RECORD },
    { hasFetched: false },
    'stuck at 12',
  ],
  [
    'that is slow beside a bad record',
    { history: fetching(0, 0, 1, 2), plan: BAD_RECORD },
    { hasFetched: false },
    'stuck at 72',
  ],
  [
    'that must not stop at a bad record',
    { history: SOME, plan: BAD_RECORD, flags: { wait: 0, failOnStop: true } },
    { hasFetched: false },
    'stuck at 70',
  ],
  ['that lacks results of uncommitted input', { history: SOME }, { hasCommitted: false }, 'stuck at 70'],
  ['that has gone on in another partition', { history: goneOn(-2, -1) }, { hasCommitted: false }, 'stuck at 20'],
  ['that has finished another partition before', { history: goneOn(-1, -2) }, { hasCommitted: false }, 'stuck at 70'],
  [
    'that has gone on only during an outage',
    { history: goneOn(-2, -1), outageEndMs: 0 },
    { hasCommitted: false },
    'stuck at 70',
  ],
  ['whose instance has left its group', IN_GROUP, { ...SILENT, memberMs: 3_000 }, 'stuck at 23'],
  [
    'whose instance has left its group in a long outage',
    { ...IN_GROUP, plan: OUTAGE },
    { ...SILENT, memberMs: 0 },
    'stuck at 40',
  ],
  ['in which only a test has left its group', { history: SOME }, { ...SILENT, memberMs: 0 }, 'stuck at 70'],
  ['whose instance has not joined its group yet', IN_GROUP, SILENT, 'stuck at 70'],
  ['that lacks results in an open transaction', { history: SOME }, { hasOpenTransaction: true }, 'stuck at 70'],
  ['whose command waits for lost results', { history: SOME, hasSent: false }, {}, 'waiting at 20'],
  ['during a deployment', {}, { isDeploying: true }, 'out of time at 300'],
])('a run with faults %s', (_, state, appState, expected) => {
  expect(endOf(state, appState)).toBe(expected);
});

test.each<Case>([
  ['soon after the last progress', {}, {}, 'due at 2'],
  ['only after an outage', { outageEndMs: 8_000 }, {}, 'due at 10'],
  ['later if the calm runs were slow', { baseline: baselineWith({ ...ALL, workMs: 24_000 }) }, {}, 'due at 26'],
  ['later if an instance may still be starting', {}, { hasFetched: false }, 'due at 3'],
])('a missing result is named %s', (_, state, appState, expected) => {
  expect(endOf(state, appState, (each) => (areResultsDue(each) ? 'due' : undefined))).toBe(expected);
});
