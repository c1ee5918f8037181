import { expect, test } from '@jest/globals';
import { nextTurn, systemClock } from './index.ts';
import { TurnLimit } from './turn-limit.ts';

test('many jobs start in several turns, and a later one does not overtake them', async () => {
  const limit = new TurnLimit(systemClock, 100);
  let started = 0;
  const run = (): Promise<number> => limit.run(() => Promise.resolve(started++));
  const jobs = Array.from({ length: 1_000 }, run);
  await nextTurn(systemClock);
  expect(started).toBeLessThan(500);
  jobs.push(run());
  expect(await Promise.all(jobs)).toEqual([...jobs.keys()]);
});
