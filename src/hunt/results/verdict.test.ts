import { expect, test } from '@jest/globals';
import { historyOf, baselineWith, faultsOf, recordsOf, runOf } from '../../../test/support/hunted-runs.ts';
import type { HuntFlags } from './options.ts';
import type { Run } from './run.ts';
import { judge } from './verdict.ts';

const FLAGS: HuntFlags = { app: 'service', time: 0, wait: 0, seed: 1, save: '' };
const KILL = { api: 'Fetch', call: 1, kill: 'after' } as const;
const WITH_BAD_RECORD = { faults: faultsOf({ topic: 'orders', badRecord: 2 }) };

test.each<[string, string, Partial<Run>, Partial<HuntFlags>, string]>([
  ['passes a complete run', 'a,b,c', {}, {}, 'clean'],
  ['fails for a missing result', 'a,c', {}, {}, 'lost: 1 of 3 records of bills is lost'],
  ['passes a duplicate', 'a,b,b,c', {}, {}, 'clean'],
  ['fails for a duplicate on request', 'a,b,b,c', {}, { failOnDuplicates: true }, 'duplicated: bills has 1 duplicate'],
  ['does not compare after the end of the time', 'a', { ending: 'out of time' }, {}, 'uncompared: the time is over'],
  ['does not compare without results', 'a', { resultsFailure: 'no table' }, {}, 'uncompared: no table'],
  ['passes a service that kept its last results until its stop', 'a,b,c', { ending: 'stuck' }, {}, 'clean'],
  [
    'calls nothing lost that a stuck service can still write',
    'a',
    { ending: 'stuck' },
    {},
    'failure: the application did not finish its input, with 2 of 3 records of bills missing',
  ],
  [
    'does not call a wrong result of a stuck service missing',
    'a,b,d',
    { ending: 'stuck' },
    {},
    'failure: the application did not finish its input, with 1 of 3 records of bills wrong or missing',
  ],
  [
    'fails for a value that no calm run has',
    'a,b,c,d',
    {},
    {},
    'changed: 1 record of bills has a value that no calm run has',
  ],
  ['does not count a fault that has missed', 'a,b,c', { missed: 'no second' }, {}, 'uncompared: no second'],
  ['does not judge a run whose only fault has not begun', 'a', { missed: 'no lookup' }, {}, 'uncompared: no lookup'],
  [
    'fails for a loss beside a tombstone',
    'a,c',
    { faults: faultsOf({ topic: 'orders', tombstone: 2 }) },
    {},
    'lost: 1 of 3 records of bills is lost',
  ],
  ['passes a result of a bad record', 'a,b,c,d', WITH_BAD_RECORD, {}, 'clean'],
  ['fails for a loss beside a bad record', 'a,c', WITH_BAD_RECORD, {}, 'lost: 1 of 3 records of bills is lost'],
  ['passes a stop at a bad record', 'a', { ...WITH_BAD_RECORD, ending: 'stuck' }, {}, 'clean'],
  [
    'fails for that stop on request',
    'a',
    { ...WITH_BAD_RECORD, ending: 'stuck' },
    { failOnStop: true },
    'stopped: the application stops at the bad record, with 2 of 3 records of bills missing',
  ],
  ['fails with the command', 'a,b,c', { exitCode: 1 }, {}, 'failure: the command exited with 1'],
  [
    'lets the command give up after a kill',
    'a,b,c',
    { exitCode: 1, faults: faultsOf(KILL) },
    {},
    'uncompared: the command exited with 1',
  ],
])('%s', (_, bills, changes, flags, expected) => {
  const baseline = baselineWith(historyOf(['a', 'b', 'c']));
  const { problem, uncompared } = judge(runOf(historyOf(bills.split(',')), changes), baseline, { ...FLAGS, ...flags });
  const outcome = problem ? `${problem.kind}: ${problem.headline}` : uncompared && `uncompared: ${uncompared}`;
  expect(outcome ?? 'clean').toBe(expected);
});

test.each([
  ['tea|4', 'changed'],
  ['tea|6', undefined],
  ['tea|16', undefined],
  ['tea|7', 'changed'],
  ['tea|45', 'changed'],
])('with a bad record of 11 bytes, the total %s in place of 5 gives %s', (line, kind) => {
  const baseline = baselineWith(historyOf([], ['tea|5']));
  expect(judge(runOf(historyOf([], [line]), WITH_BAD_RECORD), baseline, FLAGS).problem?.kind).toBe(kind);
});

test('a stop at a bad record is stated also if the repeated records have made a count too high', () => {
  const run = runOf(historyOf([], ['tea|40']), { ...WITH_BAD_RECORD, ending: 'stuck' });
  expect(judge(run, baselineWith(historyOf([], ['tea|5'])), FLAGS).note).toMatch(
    /stops at the bad record, with wrong results/,
  );
});

test.each([
  [['order-2', 'order-3'], undefined],
  [['order-2', 'order-2'], 'lost'],
])('two missing results with the dead letters %j give %s', (letters, kind) => {
  const history = historyOf(['a']);
  const run = runOf({ ...history, stored: [...history.stored, ...recordsOf('orders-dlt', letters)] });
  expect(judge(run, baselineWith(historyOf(['a', 'b', 'c'])), FLAGS).problem?.kind).toBe(kind);
});
