import { expect, test } from '@jest/globals';
import { readInt32 } from './int32.ts';

const BYTES = Buffer.from('007fffffff80000000ffffffff01020304', 'hex');

test('reads what a Buffer reads at each position', () => {
  for (let at = 0; at <= BYTES.length - 4; at++) expect(readInt32(BYTES, at)).toBe(BYTES.readInt32BE(at));
});

test.each([-1, BYTES.length - 3, BYTES.length, 0.5, NaN])('refuses position %d', (at) => {
  expect(() => readInt32(BYTES, at)).toThrow(/out of range/);
});
