import { expect, test } from '@jest/globals';
import { historyOf, baselineWith, faultsOf } from '../../../test/support/hunted-runs.ts';
import { fitsInto } from './coverage.ts';

const FLAGS = { time: 300_000, wait: 20_000, seed: 1, save: '' };
const OF_DEPENDENCY = { dependency: 'DB', call: 1, fail: 'refuse', for: '40 s' } as const;
const OF_BROKERS = { api: 'Fetch', call: 1, outage: '40 s' };

test.each<[string, object, number, boolean]>([
  ['of the brokers must end within the search', OF_BROKERS, 120, false],
  ['of the brokers runs if it does', OF_BROKERS, 150, true],
  ['of a dependency may take the time of the replays', OF_DEPENDENCY, 120, true],
  ['of a dependency leaves the time to check a loss', OF_DEPENDENCY, 80, false],
])('a long outage %s', (_, rule, secondsLeft, expected) => {
  expect(
    fitsInto(secondsLeft * 1_000, { name: '', faults: faultsOf(rule) }, baselineWith(historyOf(['a'])), FLAGS),
  ).toBe(expected);
});
