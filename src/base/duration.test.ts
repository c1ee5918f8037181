import { expect, test } from '@jest/globals';
import { milliseconds } from './duration.ts';

test.each([
  ['7 days', 604_800_000],
  ['90 s', 90_000],
  ['90s', 90_000],
  ['1h 30m', 5_400_000],
  ['1 hour, 30 minutes', 5_400_000],
  ['1.5 min', 90_000],
  ['250ms', 250],
  [250, 250],
])('%s', (text, ms) => {
  expect(milliseconds(text)).toBe(ms);
});

test.each(['', 'soon', '5', '5 parsecs', '-5 s', '5 s later', -1, NaN, undefined])('%s is refused', (text) => {
  expect(() => milliseconds(text as string)).toThrow(/is (not a duration|no unit of time)/);
});
