/** `OTTLA_CRASH_SEEDS=1-2000` sets the range of seeds. */
import { expect, test } from '@jest/globals';
import { simulate } from './simulation-fixture.ts';

const [first = 1, last = first] = (process.env['OTTLA_CRASH_SEEDS'] ?? '1-20').split('-').map(Number);

test('a log keeps its records, producers and epochs through a series of kills and power failures', async () => {
  let crashes = 0;
  for (let seed = first; seed <= last; seed++)
    crashes += await simulate(seed, (cause, { name }, shape) => {
      throw new Error(`${name}, ${JSON.stringify(shape)}: ${String(cause)}`, { cause });
    });
  expect(crashes).toBeGreaterThan((last - first + 1) * 10);
}, 3_600_000);
