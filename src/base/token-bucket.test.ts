import { expect, test } from '@jest/globals';
import { TokenBucket } from './token-bucket.ts';

test('work beyond the burst waits until its tokens have come back', () => {
  const bucket = new TokenBucket(2_000);
  bucket.take(20, 10, 0);
  expect(bucket.excessMs(10, 0)).toBe(0);
  bucket.take(5, 10, 0);
  expect([0, 200, 500].map((now) => bucket.excessMs(10, now))).toEqual([500, 300, 0]);
});

test('a long idle time saves no more than the burst', () => {
  const bucket = new TokenBucket(1_000);
  bucket.take(1, 10, 0);
  bucket.take(30, 10, 60_000);
  expect(bucket.excessMs(10, 60_000)).toBe(2_000);
});

test('a higher rate shortens the wait, and no limit ends it', () => {
  const bucket = new TokenBucket(0);
  bucket.take(100, 1, 0);
  expect([1, 100, Infinity].map((perSecond) => bucket.excessMs(perSecond, 0))).toEqual([100_000, 1_000, 0]);
});
