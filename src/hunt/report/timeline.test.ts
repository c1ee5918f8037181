import { expect, test } from '@jest/globals';
import { booksOf, calmWith, recordsOf, runOf } from '../../../test/kit/hunted-runs.ts';
import type { Commit } from '../../observing/index.ts';
import type { Books, Move } from '../history/history.ts';
import type { Run } from '../results/run.ts';
import { tell } from './timeline.ts';
import { judge, type Problem } from '../results/verdict.ts';

const request = { arrivedMs: 1, client: { name: 'shop', library: 'librdkafka' } };
const place = { topic: { name: 'orders', id: 'orders' }, partition: 0, request };
const COMMITTED = { commits: [{ ...place, groupId: 'shop', offset: 2 } as Commit] };
const fetch = { ...place, atMs: 1, from: 0, to: 2 } as Move;
const FETCHED_TWICE = { deliveries: [fetch, fetch] };
const EXITED = { ...COMMITTED, interruptions: [{ how: 'exit', atMs: 2 } as const] };
const STARTS = [{ atMs: 3, text: 'the application starts again' }];
const KILL = { rules: [{ api: 'Fetch', call: 1, kill: 'after' } as const], events: STARTS };
const OUTAGE = { rules: [{ dependency: 'DB', call: 1, fail: 'refuse', for: '6 s' } as const] };
const DEPOSITS = ['ann 50', 'ann 7', 'ann 3'];
const WITHDRAWALS = ['ann 50', 'ann -7', 'ann -3'];

/** The results are separated by commas. Those with a key are records of a topic, and the others are lines. */
function reportOf(input: string[], calm: string, actual: string, faults: Partial<Run>, seen: Partial<Books>): string {
  const booksWith = (results: string): Books => {
    const [bills, lines] = results.includes('=') ? [results.split(','), []] : [[], results.split(',')];
    return { ...booksOf([], lines), stored: [...recordsOf('orders', input), ...recordsOf('bills', bills)] };
  };
  const learnt = calmWith(booksWith(calm));
  const run = runOf({ ...booksWith(actual), ...seen }, faults);
  const { problem } = judge(run, learnt, { app: 'service', time: 0, wait: 0, seed: 1, save: '' });
  return tell(problem as Problem, run, learnt).join('\n');
}

test.each<[string, ...Parameters<typeof reportOf>, RegExp]>([
  ['a service that goes on in an outage', DEPOSITS, 'ann 60', 'ann 53', OUTAGE, COMMITTED, /was lost[^]*went on/],
  [
    'a service that commits when it exits in an outage',
    DEPOSITS,
    'ann 60',
    'ann 53',
    { ...OUTAGE, events: STARTS },
    EXITED,
    /Cause: The application exited[^]*enable.auto.offset.store/,
  ],
  [
    'a balance that may lack a withdrawal or have a deposit twice',
    WITHDRAWALS,
    'ann 40',
    'ann 47',
    OUTAGE,
    COMMITTED,
    /does not show whether a record was lost or applied twice[^]*went on.* Or the application repeated/,
  ],
  ['a balance with a count beside it', WITHDRAWALS, 'ann 40 3', 'ann 47 2', OUTAGE, COMMITTED, /was lost[^]*went on/],
  ['a balance with a withdrawal twice', WITHDRAWALS, 'ann 40', 'ann 33', KILL, FETCHED_TWICE, /was applied twice/],
  ['a balance without a withdrawal', WITHDRAWALS, 'ann 40', 'ann 47', KILL, COMMITTED, /was lost/],
  [
    'running totals that have a record twice',
    DEPOSITS,
    'ann=50,ann=57,ann=60',
    'ann=50,ann=57,ann=64,ann=67',
    KILL,
    FETCHED_TWICE,
    /Expected: .*"60"\nActual: .*"67"\nA record was applied twice/,
  ],
  [
    'running totals that begin again after a restart',
    DEPOSITS,
    'ann=50,ann=57,ann=60',
    'ann=50,ann=7,ann=10',
    KILL,
    COMMITTED,
    /Expected: .*"60"\nActual: .*"10"[^]*state in memory/,
  ],
])('the report explains %s', (_, input, calm, actual, faults, seen, expected) => {
  expect(reportOf(input, calm, actual, faults, seen)).toMatch(expected);
});
