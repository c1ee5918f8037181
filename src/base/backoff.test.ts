import { expect, test } from '@jest/globals';
import { Backoff } from './backoff.ts';

test('pauses double up to the limit, and start again after a reset', () => {
  const backoff = new Backoff(10, 50);
  expect(Array.from({ length: 5 }, () => backoff.nextMs())).toEqual([10, 20, 40, 50, 50]);
  backoff.reset();
  expect(backoff.nextMs()).toBe(10);
});

test('a pause of zero stays zero', () => {
  const backoff = new Backoff(0, 0);
  expect(new Set(Array.from({ length: 2_000 }, () => backoff.nextMs()))).toEqual(new Set([0]));
});
