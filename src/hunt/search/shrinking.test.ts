import { expect, test } from '@jest/globals';
import { historyOf, runOf } from '../../../test/support/hunted-runs.ts';
import { faultOf } from '../faults/kinds.ts';
import type { Shrunk } from '../report/replays.ts';
import type { Run } from '../results/run.ts';
import type { Verdict } from '../results/verdict.ts';
import { shrink } from './shrinking.ts';

const KILL = faultOf({ api: 'Fetch', call: 1, kill: 'after' });
const ERROR = faultOf({ api: 'Produce', call: 1, error: 'NOT_ENOUGH_REPLICAS' });

const verdictOf = (kind: 'stopped' | 'failure' | undefined, changes: Partial<Run> = {}): Verdict => ({
  run: runOf(historyOf(['a']), { faults: [KILL], ...changes }),
  problem: kind && { kind, headline: '' },
  duplicates: 0,
});

const shrinkWith = (found: Verdict, verdicts: Verdict[]): Promise<Shrunk> =>
  shrink(found, { run: () => Promise.resolve(verdicts.shift() ?? found), hasTimeFor: () => true });

test('a replay in which the application does not begin to fetch is not counted', async () => {
  const shrunk = await shrinkWith(verdictOf('failure'), [verdictOf(undefined, { ending: 'never fetched' })]);
  expect(shrunk).toMatchObject({ runs: 3, failures: 3 });
});

test('a replay has failed if the search would fail for it, whatever its problem', async () => {
  const shrunk = await shrinkWith(verdictOf('stopped'), [
    verdictOf('failure'),
    verdictOf('stopped'),
    verdictOf('failure'),
  ]);
  expect(shrunk).toMatchObject({ runs: 3, failures: 3 });
});

test('a replay that was not compared is no pass', async () => {
  const shrunk = await shrinkWith(verdictOf('stopped'), [{ ...verdictOf(undefined), uncompared: 'no table' }]);
  expect(shrunk).toMatchObject({ runs: 3, failures: 2, uncompared: 1 });
});

test('a fault stays if the command merely fails without it', async () => {
  const replays = Array<Verdict>(4).fill(verdictOf('failure', { exitCode: 1 }));
  expect((await shrinkWith(verdictOf('stopped', { faults: [KILL, ERROR] }), replays)).faults).toEqual([KILL, ERROR]);
});
