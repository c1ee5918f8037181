import { expect, jest, test } from '@jest/globals';
import { SimulatedClock } from '../base/index.ts';
import { mergedChecks } from './merged-checks.ts';

test('the changes of a turn cause one check at once and one at its end', () => {
  const clock: SimulatedClock = new SimulatedClock(0, (then) => clock.after(0, then));
  const check = jest.fn();
  const listener = mergedChecks(clock, check);
  for (let i = 0; i < 1_000; i++) listener();
  expect(check).toHaveBeenCalledTimes(1);
  clock.advance(1_000);
  expect(check).toHaveBeenCalledTimes(2);
});
