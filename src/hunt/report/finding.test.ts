import { expect, test } from '@jest/globals';
import { unknownLinesOf } from '../../../compat-tests/test-kit/hunt/report-checker.ts';
import { baselineWith, historyOf, recordsOf, requestOf, runOf } from '../../../test/support/hunted-runs.ts';
import type { Commit, SeenRequest } from '../../observing/index.ts';
import type { FaultEvent } from '../faults/active-faults.ts';
import { faultOf } from '../faults/kinds.ts';
import type { History, FetchedRange } from '../history/history.ts';
import type { Run } from '../results/run.ts';
import { judge, type Problem } from '../results/verdict.ts';
import type { RelayedRequest } from '../service/relay.ts';
import { describeProblem } from './finding.ts';
import { describeReplays } from './replays.ts';

const client = { id: 'shop', name: '"shop"' };
const by = (atMs: number): object => ({
  topic: { name: 'orders', id: 'orders' },
  partition: 0,
  atMs,
  request: { arrivedMs: atMs, client, link: { openedMs: atMs } },
});
const delivery = (atMs: number, from: number, to: number): FetchedRange => ({ ...by(atMs), from, to }) as FetchedRange;
const commit = (atMs: number, offset: number): Commit => ({ ...by(atMs), offset }) as Commit;

const ONCE = { deliveries: [delivery(1_000, 0, 3)], commits: [commit(1_500, 3)] };
const TWICE = {
  deliveries: [delivery(1_000, 0, 2), delivery(3_000, 1, 3)],
  commits: [commit(3_500, 3)],
  linesBeforeRestart: [],
};
const RESTART = {
  instances: [
    { startMs: 0, endMs: 2_000, exitCode: 1, output: [{ atMs: 1_200, text: 'cannot store o-2' }] },
    { startMs: 2_500, endMs: Infinity, exitCode: undefined, output: [] },
  ],
};
const DEPOSITS = ['o-1 ann 50', 'o-2 ann 7', 'o-3 ann 3'];

/** The results are separated by commas. Those with a key are records of a topic, and the others are lines. */
function reportOf(
  input: string[],
  calm: string,
  actual: string,
  changes: Partial<Run>,
  seen: Partial<History>,
): string {
  const historyWith = (results: string): History => {
    const [bills, lines] = results.includes('=') ? [results.split(','), []] : [[], results.split(',')];
    return { ...historyOf([], lines), stored: [...recordsOf('orders', input), ...recordsOf('bills', bills)] };
  };
  const baseline = baselineWith(historyWith(calm));
  const run = runOf({ ...historyWith(actual), ...seen }, { startMs: 0, ...changes });
  const { problem } = judge(run, baseline, { app: 'service', time: 0, wait: 0, seed: 1, save: '' });
  const report = describeProblem(problem as Problem, run, baseline).join('\n');
  expect(unknownLinesOf(report)).toEqual([]);
  return report;
}

const lossOf = (changes: Partial<Run>, seen: Partial<History>): string =>
  reportOf(DEPOSITS, 'o-1,o-2,o-3', 'o-1,o-3', changes, seen);

const timelineIn = (report: string): string[] => report.match(/(?<=^ +)[\d.]+ s .*/gm) ?? [];

const withRequests = (...requests: RelayedRequest[]): Partial<Run> => ({
  dependencies: [{ name: 'DB', requests, isUsed: true, namesItself: false, failure: undefined }],
});

const printing = (...lines: [atMs: number, text: string][]): Partial<Run> => ({
  instances: [
    { startMs: 0, endMs: Infinity, exitCode: undefined, output: lines.map(([atMs, text]) => ({ atMs, text })) },
  ],
});

const BREAK = 'the response is lost: the connection to DB breaks after it has handled the request';
const breakAt = (atMs: number, text: string): FaultEvent => ({
  atMs,
  fault: faultOf({ dependency: 'DB', position: 1, break: 'after' }),
  text: BREAK,
  request: requestOf(text, { atMs }),
});

/** Each record comes alone, one in each second, and is committed 100 ms later. */
const ONE_BY_ONE = {
  deliveries: [0, 1, 2].map((offset) => delivery(1_000 * (offset + 1), offset, offset + 1)),
  commits: [1, 2, 3].map((offset) => commit(1_000 * offset + 100, offset)),
};

test('a report has what was expected, what is there and the timeline, and points to the manual', () => {
  expect(lossOf(RESTART, TWICE).split('\n')).toEqual([
    'Expected: the text "o-2"',
    'Actual:   nothing',
    'Input:    offset 1 of orders-0, which has value "o-2 ann 7"',
    'Batch:    it came with offset 0, which has value "o-1 ann 50"',
    'Timeline:',
    '    1.00 s  instance 1 gets offsets 0 to 1 of orders-0',
    '    1.20 s  instance 1 prints: cannot store o-2',
    '    2.00 s  instance 1 exits with 1',
    '    2.50 s  instance 2 starts',
    '    3.00 s  instance 2 gets offsets 1 to 2 of orders-0',
    '    3.50 s  instance 2 commits orders-0 up to and including offset 2',
    'The input was delivered twice, and committed after delivery 2.',
    '--results does not print the expected line at the end.',
    expect.stringMatching(/^The usual mistakes .* docs.testing.hunt.md#/),
  ]);
});

test('the timeline has each fault and each line of the log from the delivery on, also after the commit', () => {
  const report = lossOf(
    {
      ...printing(
        [1_500, 'retrying'],
        [2_300, 'retrying'],
        [2_400, 'retrying'],
        [2_401, '  at relay'],
        [6_000, 'done'],
      ),
      ...withRequests(
        requestOf('PUT o-1', { atMs: 1_050 }),
        requestOf('PUT o-2', { atMs: 2_050 }),
        requestOf('CLAIM', { atMs: 2_200, isAnswered: false }),
        requestOf('PUT o-3', { atMs: 3_050 }),
      ),
      faultEvents: [breakAt(1_060, 'PUT o-1'), breakAt(2_210, 'CLAIM'), breakAt(5_000, 'FLUSH')],
    },
    ONE_BY_ONE,
  );
  expect(report).toContain('Timeline, without 1 earlier fault:');
  expect(timelineIn(report)).toEqual([
    '2.00 s  instance 1 gets offset 1 of orders-0',
    '2.05 s  the application sends "PUT o-2" to DB, and gets a response',
    '2.10 s  instance 1 commits orders-0 up to and including offset 1',
    '2.20 s  the application sends "CLAIM" to DB, and gets no response',
    `2.21 s  FAULT: at "CLAIM", ${BREAK}`,
    '2.30 s  instance 1 prints: retrying',
    '2.40 s  instance 1 prints: retrying',
    '2.40 s  instance 1 prints:   at relay',
    '3.00 s  instance 1 gets offset 2 of orders-0',
    '3.00 s  not shown: later deliveries, commits and requests',
    `5.00 s  FAULT: at "FLUSH", ${BREAK}`,
    '6.00 s  instance 1 prints: done',
  ]);
});

test.each([
  ['an outage that still lasts', { dependency: 'DB', call: 1, fail: 'stall', for: '6 s' }, [breakAt(2_500, 'PUT')]],
  ['a kill', { api: 'Fetch', call: 1, kill: 'after' }, [breakAt(2_500, 'PUT')]],
  ['a bad record', { topic: 'orders', badRecord: 1 }, [breakAt(2_500, 'PUT')]],
  ['the last fault, if none follows', { dependency: 'DB', call: 1, fail: 'cut' }, []],
])('the timeline begins before the delivery with %s', (_, rule, later) => {
  const faultEvents = [{ ...breakAt(1_500, 'PUT'), fault: faultOf(rule) }, ...later];
  expect(timelineIn(lossOf({ faultEvents }, ONE_BY_ONE))[0]).toMatch(/^1\.50 s {2}FAULT/);
});

test('the requests go on until the last one that names the record', () => {
  const flush = requestOf('PUT o-1 o-2 o-3', { atMs: 5_000, tookMs: 1_500 });
  expect(timelineIn(lossOf(withRequests(flush), ONE_BY_ONE)).at(-1)).toBe(
    '5.00 s  the application sends "PUT o-1 o-2 o-3" to DB, and gets a response after 1.5 s',
  );
});

test('a long timeline leaves out requests and says so, but keeps the whole log', () => {
  const times = Array.from({ length: 300 }, (_, at) => 1_001 + at);
  const run = {
    ...withRequests(...times.map((atMs) => requestOf('PUT o-2', { atMs }))),
    ...printing(...times.map((atMs): [number, string] => [atMs, 'retrying'])),
  };
  const report = lossOf(run, ONCE);
  expect(report).toContain('not shown: the next 202 requests');
  expect(report.match(/prints: retrying/g)).toHaveLength(300);
});

test.each([
  ['ann 60', 'ann 53', 'The expected 60 is the sum of all 3 records with "ann". The actual 53 is 7 lower.'],
  ['ann|3', 'ann|4', 'The expected 3 is the count of all 3 records with "ann". The actual 4 is 1 higher.'],
  ['ann=50,ann=57,ann=60', 'ann=50,ann=57,ann=64,ann=67', 'The actual 67 is 7 higher.'],
])('a total of %s that is %s is told apart from its repeated records', (calm, actual, sentence) => {
  const report = reportOf([...DEPOSITS, 'o-4 bob 1'], calm, actual, RESTART, TWICE);
  expect(report).toContain('\nOf the 3 records with "ann", 1 was delivered more than once.\n');
  expect(report).toContain(sentence);
});

test('the timeline follows the missing line with the earliest input', () => {
  expect(reportOf(DEPOSITS, 'o-3,o-2,o-1', 'o-1', {}, ONCE)).toMatch(/^Expected: the text "o-2"/);
});

test('says that a result was there before a restart', () => {
  const seen = { ...ONCE, linesBeforeRestart: historyOf([], ['o-2']).lines };
  expect(lossOf(RESTART, seen)).toContain('--results printed the expected line before the restart.');
});

test.each([
  [0, 'instance 1 exits with 0'],
  [143, 'instance 1 ends'],
])('describes the exit code %i of a shell as "%s"', (exitCode, text) => {
  const instances = RESTART.instances.with(0, { startMs: 0, endMs: 2_000, exitCode, output: [] });
  expect(lossOf({ instances }, TWICE)).toContain(`2.00 s  ${text}\n`);
});

const STANDSTILL = { ending: 'stuck', durationMs: 72_000 } as const;

test('says which request a client repeats in a standstill', () => {
  const link = { openedMs: 0 };
  const repeated = (api: string, outcome: string, times: number[]) =>
    [api, { outcome, requests: times.map((arrivedMs) => ({ api, client, link, arrivedMs }) as SeenRequest) }] as const;
  const responses = new Map([
    repeated('Heartbeat', 'no error', [1_000, 2_000, 3_000, 4_000]),
    repeated('ListOffsets', 'NOT_LEADER_OR_FOLLOWER', [-1, 2_000, 30_000, 71_000]),
  ]);
  const report = lossOf(STANDSTILL, { responses });
  expect(report).toMatch(
    /2\.00 s {2}"shop" sends ListOffsets 3 times until 71\.00 s, and gets NOT_LEADER_OR_FOLLOWER\n/,
  );
  expect(report).not.toMatch(/Heartbeat/);
});

test.each([
  [
    'LeaveGroup',
    3_000,
    '3.00 s  instance 1 sends its last request to the brokers, LeaveGroup, and gets no error. It still runs at 72.00 s',
  ],
  ['Heartbeat', 71_000, '2.00 s  instance 1 sends its last Fetch request, and gets no error. It still runs at 72.00 s'],
  ['Fetch', 71_000, undefined],
])('shows when an instance went silent, if its last request is %s at %i ms', (lastApi, lastMs, expected) => {
  const link = { openedMs: 0 };
  const requests = [
    ['Fetch', 2_000],
    [lastApi, lastMs],
  ].map(([api, arrivedMs], order) => ({ api, arrivedMs, order, client, link }) as SeenRequest);
  const report = lossOf(
    { ...STANDSTILL, ...printing() },
    { responses: new Map([['', { outcome: 'no error', requests }]]) },
  );
  expect(timelineIn(report).find((line) => line.includes('its last'))).toBe(expected);
});

test.each([
  ['o-1,o-4', ['All 2 of these results have their input in one partition, orders-1.']],
  ['o-1,o-2', null],
])('says whether the losses are in one partition if only %s are there', (actual, expected) => {
  const stored = recordsOf('orders', ['o-1', 'o-2', 'o-3', 'o-4']).map((each, at) => ({
    ...each,
    partition: [0, 1, 1, 2][at] ?? 0,
  }));
  const report = reportOf(['o-1', 'o-2', 'o-3', 'o-4'], 'o-1,o-2,o-3,o-4', actual, {}, { stored });
  expect(report.match(/^All .*/gm)).toEqual(expected);
});

test('reports a wrong total as wrong, also if the service stands still', () => {
  expect(reportOf(DEPOSITS, 'ann 60', 'ann 57', STANDSTILL, {})).toContain('Actual:   the text "ann 57"');
});

test.each([
  [{ runs: 3, failures: 3 }, /^Smallest set of faults \(1 of 4\):\n.*"kill".*\nWith them, 3 of 3 replays failed\.$/],
  [{ runs: 3, failures: 0, uncompared: 1 }, /0 of 3 replays failed, and 1 could not be compared\.\nSo a pass/],
  [{ isSmallest: false }, /so far[^]*Fewer may be enough.*\nNo time was left/],
])('describes the replay results %j', (counts, expected) => {
  const faults = [faultOf({ api: 'Fetch', call: 1, kill: 'after' })];
  const text = describeReplays({ faults, isSmallest: true, runs: 0, failures: 0, uncompared: 0, ...counts }, 4).join(
    '\n',
  );
  expect(text).toMatch(expected);
  expect(unknownLinesOf(text)).toEqual([]);
});
