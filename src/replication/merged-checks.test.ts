import { expect, test } from '@jest/globals';
import { SimulatedClock } from '../base/index.ts';
import { mergedChecks } from './merged-checks.ts';

/** Returns the number of checks: after 1,000 changes, 1 ms later and 1 s later. */
function checksFor(planned: number | undefined): number[] {
  const clock: SimulatedClock = new SimulatedClock(0, (then) => clock.after(0, then));
  let checks = 0;
  const listener = mergedChecks(clock, () => {
    checks++;
    return planned;
  });
  for (let i = 0; i < 1_000; i++) listener();
  const counts = [checks];
  for (const ms of [1, 1_000]) {
    clock.advance(ms);
    counts.push(checks);
  }
  return counts;
}

test('the changes of a turn cause one check at once and one at its end', () => expect(checksFor(3)).toEqual([1, 2, 2]));

test('a request with many partitions pauses longer', () => expect(checksFor(4_000)).toEqual([1, 1, 2]));

test('a complete request is not checked again', () => expect(checksFor(undefined)).toEqual([1, 1, 1]));
