import { expect, test } from '@jest/globals';
import { baselineWith, faultsOf, historyOf, recordsOf, runOf } from '../../../test/support/hunted-runs.ts';
import type { Commit, SeenRequest } from '../../observing/index.ts';
import type { History, Move } from '../history/history.ts';
import type { Run } from '../results/run.ts';
import { judge, type Problem } from '../results/verdict.ts';
import { describeProblem } from './finding.ts';

const client = { id: 'shop', name: '"shop"' };
const by = (atMs: number): object => ({
  topic: { name: 'orders', id: 'orders' },
  partition: 0,
  atMs,
  request: { arrivedMs: atMs, client, link: { openedMs: atMs } },
});
const delivery = (atMs: number, from: number, to: number): Move => ({ ...by(atMs), from, to }) as Move;
const commit = (atMs: number, offset: number): Commit => ({ ...by(atMs), offset }) as Commit;

const ONCE = { deliveries: [delivery(1_000, 0, 3)], commits: [commit(1_500, 3)] };
const TWICE = {
  deliveries: [delivery(1_000, 0, 2), delivery(3_000, 1, 3)],
  commits: [commit(3_500, 3)],
  linesBeforeRestart: [],
};
const OUTAGE = { faults: faultsOf({ dependency: 'DB', call: 1, fail: 'refuse', for: '6 s' }) };
const RESTART = {
  instances: [
    { startMs: 0, endMs: 2_000, exitCode: 1, output: [{ atMs: 1_200, text: 'cannot store o-2' }] },
    { startMs: 2_500, endMs: Infinity, exitCode: undefined, output: [] },
  ],
};
const DEPOSITS = ['o-1 ann 50', 'o-2 ann 7', 'o-3 ann 3'];
const WITHDRAWALS = ['o-1 ann 50', 'o-2 ann -7', 'o-3 ann -3'];

/** The results are separated by commas. Those with a key are records of a topic, and the others are lines. */
function reportOf(
  input: string[],
  calm: string,
  actual: string,
  changes: Partial<Run>,
  seen: Partial<History>,
  ofCalmRun: Partial<Run> = {},
): string {
  const historyWith = (results: string): History => {
    const [bills, lines] = results.includes('=') ? [results.split(','), []] : [[], results.split(',')];
    return { ...historyOf([], lines), stored: [...recordsOf('orders', input), ...recordsOf('bills', bills)] };
  };
  const baseline = { ...baselineWith(historyWith(calm)), second: runOf(historyWith(calm), ofCalmRun) };
  const run = runOf({ ...historyWith(actual), ...seen }, { startMs: 0, ...changes });
  const { problem } = judge(run, baseline, { app: 'service', time: 0, wait: 0, seed: 1, save: '' });
  return describeProblem(problem as Problem, run, baseline).join('\n');
}

test('tells each delivery with its instance, the batch, the output and the commit', () => {
  expect(
    reportOf(DEPOSITS, 'o-1,o-2,o-3', 'o-1,o-3', { ...OUTAGE, ...RESTART }, TWICE)
      .split('\n')
      .slice(0, -1),
  ).toEqual([
    'Expected: the text "o-2"',
    'Actual:   nothing',
    'Input:    offset 1 of orders-0, which has value "o-2 ann 7"',
    'Batch:    it came with offset 0, which has value "o-1 ann 50"',
    '    1.00 s  instance 1 gets offsets 0 to 1 of orders-0',
    '    1.20 s  instance 1 prints: cannot store o-2',
    '    2.00 s  instance 1 exits with 1',
    '    2.50 s  instance 2 starts',
    '    3.00 s  instance 2 gets offsets 1 to 2 of orders-0',
    '    3.50 s  instance 2 commits orders-0 up to and including offset 2',
    'The input was delivered twice, and committed after the second delivery; --results does not print the result.',
    expect.stringMatching(/^Cause: The application got the input again/),
  ]);
});

test.each<[string, string[], string, string, Partial<Run>, Partial<History>, RegExp, RegExp]>([
  [
    'a lower sum',
    DEPOSITS,
    'ann 60',
    'ann 53',
    OUTAGE,
    ONCE,
    /offset 1 of[^]*sum is 60, and the result is 7 lower/,
    /again, or repeats/,
  ],
  [
    'a higher price of one record',
    DEPOSITS,
    'o-1 40,o-2 6,o-3 2',
    'o-1 50,o-2 6,o-3 2',
    OUTAGE,
    ONCE,
    /delivered once[^]*default value/,
    /twice|again/,
  ],
  [
    'a sum of amounts with both signs',
    WITHDRAWALS,
    'ann 40',
    'ann 47',
    OUTAGE,
    ONCE,
    /failed write is logged[^]*applies a record again/,
    /^Cause/m,
  ],
  [
    'a count beside that sum',
    WITHDRAWALS,
    'ann 40 3',
    'ann 47 2',
    OUTAGE,
    ONCE,
    /number is 3, and the result is 1 lower/,
    /applies a record again/,
  ],
  [
    'a lower sum that its repeated record cannot account for',
    DEPOSITS,
    'ann 60',
    'ann 57',
    RESTART,
    TWICE,
    /follows:\n +offset 2 of .* delivered once[^]*\nThe cause is unsure\.$/,
    /offset 1 of orders-0, which/,
  ],
  [
    'a higher sum that no repeats add up to',
    DEPOSITS,
    'ann 60',
    'ann 62',
    { ...OUTAGE, ...RESTART },
    TWICE,
    /unsure\.$/,
    /^ {2}- /m,
  ],
  [
    'running totals that go too far',
    DEPOSITS,
    'ann=50,ann=57,ann=60',
    'ann=50,ann=57,ann=64,ann=67',
    RESTART,
    TWICE,
    /Expected: .*"60"\nActual: .*"67"[^]*1 was delivered more than once[^]*is applied again/,
    /^Cause/m,
  ],
  [
    'running totals that begin again',
    DEPOSITS,
    'ann=50,ann=57,ann=60',
    'ann=50,ann=7,ann=10',
    RESTART,
    ONCE,
    /Actual: .*"10"[^]*state in memory/,
    /applied again/,
  ],
])('says of %s only what fits', (_, input, calm, actual, changes, seen, said, unsaid) => {
  const report = reportOf(input, calm, actual, changes, seen);
  expect(report).toMatch(said);
  expect(report).not.toMatch(unsaid);
});

test('does not blame a commit of a later instance that never got the input', () => {
  const seen = {
    deliveries: [delivery(1_000, 0, 2), delivery(3_000, 2, 3)],
    commits: [commit(3_500, 3)],
    linesBeforeRestart: [],
  };
  const report = reportOf(DEPOSITS, 'o-1,o-2,o-3', 'o-1,o-3', RESTART, seen);
  expect(report).toMatch(
    /instance 2 gets offset 2 of[^]*a new instance began behind it[^]*does not begin at the committed offset/,
  );
  expect(report).not.toMatch(/^Cause/m);
});

test.each([
  [0, 'instance 1 exits with 0'],
  [143, 'instance 1 ends'],
])('tells the exit code %i of a shell as "%s"', (exitCode, text) => {
  const instances = RESTART.instances.with(0, { startMs: 0, endMs: 2_000, exitCode, output: [] });
  expect(reportOf(DEPOSITS, 'o-1,o-2,o-3', 'o-1,o-3', { instances }, TWICE)).toContain(`2.00 s  ${text}\n`);
});

/** One request each 100 ms from 1.1 s on. The connection breaks at those with `!`. */
function asking(list: string): Partial<Run> {
  const requests = list.split(',').map((text, at) => ({
    atMs: 1_100 + 100 * at,
    text: text.replace('!', ''),
    isAnswered: !text.includes('!'),
    ...(text.includes('!') && { isCut: true as const }),
  }));
  return { dependencies: [{ name: 'DB', requests, isUsed: true, namesItself: false, failure: undefined }] };
}

/** The report on `o-2`, whose delivery at 1 s is followed by another one at 1.85 s. */
function reportOfBreak(requests: string): string {
  const run = { ...asking(requests), faults: faultsOf({ dependency: 'DB', position: 1, break: 'before' }) };
  const seen = { ...ONCE, deliveries: [delivery(1_000, 1, 2), delivery(1_850, 2, 3)] };
  return reportOf(DEPOSITS, 'o-1,o-2,o-3', 'o-1,o-3', run, seen, asking('MARK o-2,BEGIN,PUT o-2,COMMIT'));
}

test.each([
  ['before COMMIT', 'MARK o-2,BEGIN,PUT o-2,COMMIT!,LOGIN,COMMIT'],
  ['within a transaction', 'MARK o-2,BEGIN,PUT o-2!,PUT o-2,COMMIT'],
])('lists no possibility if the application goes on with the request that broke %s', (_, requests) => {
  expect(reportOfBreak(requests)).toMatch(
    /request to DB is sent again, and gets a response\n[^]*The cause is unsure\.$/,
  );
});

test.each([
  [
    'gives up, and sends COMMIT for the next record',
    'MARK o-2,BEGIN,PUT o-2,COMMIT!,LOGIN,MARK o-3,BEGIN,PUT o-3,COMMIT',
  ],
  ['finds its own mark, and skips the write', 'MARK o-2!,MARK o-2'],
  ['begins again, and skips the write', 'MARK o-2,BEGIN,PUT o-2,COMMIT!,MARK o-2,COMMIT'],
  ['gets no response to its repeat', 'MARK o-2,BEGIN,PUT o-2,COMMIT!,COMMIT!'],
])('lists a failed and a skipped write if the application %s', (_, requests) => {
  expect(reportOfBreak(requests)).toMatch(/A failed write is logged.*\n.*marked as seen/);
});

test.each([
  [4, /^(.*contains "o-2".*\n){4}The input/m],
  [
    7,
    /^(.*contains "o-2".*\n){2} +1\.30 s {2}not shown: 3 further requests to DB with "o-2"\n(.*contains.*\n){2}The input/m,
  ],
])('accounts for each of %i requests that name the record', (count, lines) => {
  const run = asking(Array(count).fill('PUT o-2').join());
  expect(reportOf(DEPOSITS, 'o-1,o-2,o-3', 'o-1,o-3', run, { deliveries: ONCE.deliveries })).toMatch(lines);
});

const STANDSTILL = { ...OUTAGE, ending: 'stuck', durationMs: 72_000 } as const;

test('says which request a client repeats in a standstill, and blames no consumer that has ended', () => {
  const link = { openedMs: 0 };
  const repeated = (api: string, outcome: string, times: number[]) =>
    [api, { outcome, requests: times.map((arrivedMs) => ({ api, client, link, arrivedMs }) as SeenRequest) }] as const;
  const responses = new Map([
    repeated('Heartbeat', 'no error', [1_000, 2_000, 3_000, 4_000]),
    repeated('ListOffsets', 'NOT_LEADER_OR_FOLLOWER', [-1, 2_000, 30_000, 71_000]),
  ]);
  const report = reportOf(DEPOSITS, 'o-1,o-2,o-3', 'o-1', STANDSTILL, { responses });
  expect(report).toMatch(
    /2\.00 s {2}"shop" sends ListOffsets 3 times until 71\.00 s, and gets NOT_LEADER_OR_FOLLOWER\n/,
  );
  expect(report).not.toMatch(/Heartbeat|ends the consumer/);
});

test('takes a record without a commit for a skipped one if later records are committed', () => {
  const faults = faultsOf({ registryOutage: '1 s' });
  const faultEvents = faults.map((fault) => ({ fault, atMs: 1_100, text: 'the registry is away' }));
  const later = {
    deliveries: [{ ...delivery(2_000, 0, 5), partition: 1 }],
    commits: [{ ...commit(2_500, 5), partition: 1 }],
  };
  const reportWith = (seen: Partial<History>): string =>
    reportOf(DEPOSITS, 'o-1,o-2,o-3', 'o-1,o-2', { ...STANDSTILL, faults, faultEvents }, seen);
  const first = delivery(1_000, 0, 3);
  expect(reportWith({ deliveries: [first] })).toMatch(/events:\n.*ends the consumer.*$/);
  expect(reportWith({ ...later, deliveries: [first, ...later.deliveries] })).toMatch(
    /events:\n.*the record is skipped/,
  );
});
