import { expect, test } from '@jest/globals';
import { historyOf, runOf } from '../../../test/support/hunted-runs.ts';
import { faultOf } from '../faults/kinds.ts';
import type { Verdict } from '../results/verdict.ts';
import { shrink } from './shrinking.ts';

test('a replay in which the application does not begin to fetch is not counted', async () => {
  const found: Verdict = {
    run: runOf(historyOf(['a']), { faults: [faultOf({ api: 'Fetch', call: 1, kill: 'after' })] }),
    problem: { kind: 'failure', headline: 'the command failed', missing: undefined },
    duplicates: 0,
  };
  const verdicts: Verdict[] = [{ run: runOf(historyOf([]), { ending: 'deaf' }), duplicates: 0 }];
  const shrunk = await shrink(found, { run: () => Promise.resolve(verdicts.pop() ?? found), hasTimeFor: () => true });
  expect(shrunk).toMatchObject({ runs: 3, failures: 3 });
});
