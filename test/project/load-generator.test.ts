/** Tests the load generator of the benchmarks. */
import { expect, test } from '@jest/globals';
import { advance } from '../../bench/load/consume.ts';

test('a partition that returned records moves to the end of the next Fetch request', () => {
  const offsets = new Map([
    [0, 0],
    [1, 0],
    [2, 0],
  ]);
  advance(offsets, 0, 16);
  advance(offsets, 1, 32);
  expect([...offsets]).toEqual([
    [2, 0],
    [0, 16],
    [1, 32],
  ]);
});
