import { afterEach, expect, jest, test } from '@jest/globals';
import { systemClock } from '../../base/index.ts';
import { Activity } from './waiting.ts';

afterEach(() => void jest.restoreAllMocks());

/** Each check takes 5 s. Resolves to the number of checks. */
async function waitForWork(neededChecks: number, isImpaired: boolean): Promise<number> {
  let checks = 0;
  jest.spyOn(systemClock, 'elapsed').mockImplementation(() => checks * 5_000);
  const activity = new Activity({
    ready: async () => {},
    outage: () => undefined,
    isImpaired: () => isImpaired,
    turbulenceSeed: () => undefined,
    warn: () => {},
  });
  await activity.untilDone(async () => (++checks < neededChecks ? 'markers are missing' : undefined));
  return checks;
}

test('slow work of healthy brokers is awaited', async () => {
  expect(await waitForWork(5, false)).toBe(5);
});

test('work that healthy brokers never finish is an error', async () => {
  await expect(waitForWork(Infinity, false)).rejects.toThrow('markers are missing');
});

test('work that a fault of the test may block gets only a short time', async () => {
  expect(await waitForWork(Infinity, true)).toBe(2);
});
