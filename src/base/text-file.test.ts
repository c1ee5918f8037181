import { expect, test } from '@jest/globals';
import { decodeTextFile } from './text-file.ts';

const TEXT = 'price=5 € für\r\n';
const WESTERN = Buffer.from('price=5 \x80 f\xfcr\r\n', 'latin1');

test.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16LE with a mark', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
  ['UTF-16BE with a mark', Buffer.from(`\ufeff${TEXT}`, 'utf16le').swap16()],
])('a file in %s gives the same text', (_, content) => {
  expect(decodeTextFile(content, 'a.txt')).toBe(TEXT);
});

test.each([
  ['Windows-1252', WESTERN],
  ['UTF-8 that was continued in Windows-1252', Buffer.concat([Buffer.from('\ufeffprice=5 €'), WESTERN.subarray(9)])],
  ['UTF-16 without a mark', Buffer.from('price=5', 'utf16le')],
  ['UTF-16 that is cut short', Buffer.from(`\ufeff${TEXT}`, 'utf16le').subarray(0, -1)],
  ['UTF-32', Buffer.from('fffe000061000000', 'hex')],
])('a file in %s is refused with its name and the remedy', (_, content) => {
  expect(() => decodeTextFile(content, 'a.txt')).toThrow(/a\.txt: its encoding .* save it as UTF-8/);
});
