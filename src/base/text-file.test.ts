import { expect, test } from '@jest/globals';
import { decodeTextFile, detectEncoding } from './text-file.ts';

const TEXT = 'price=5 € für\r\n';
const WESTERN = Buffer.from('price=5 \x80 f\xfcr\r\n', 'latin1');

test.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-8 with two marks', Buffer.from(`\ufeff\ufeff${TEXT}`)],
  ['UTF-16LE with a mark', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
  ['UTF-16BE with a mark', Buffer.from(`\ufeff${TEXT}`, 'utf16le').swap16()],
  ['UTF-16LE', Buffer.from(TEXT, 'utf16le')],
  ['UTF-16BE', Buffer.from(TEXT, 'utf16le').swap16()],
  ['Windows-1252', WESTERN],
  ['UTF-8 that was continued in Windows-1252', Buffer.concat([Buffer.from('\ufeffprice=5 €'), WESTERN.subarray(9)])],
])('a file in %s gives the same text', (_, content) => {
  expect(decodeTextFile(content)).toBe(TEXT);
});

test.each([
  ['', 'utf-8'],
  ['61006263', 'utf-8'],
  ['00000000', 'utf-8'],
  ['6100', 'utf-16le'],
  ['61006200', 'utf-16le'],
  ['00610062', 'utf-16be'],
  ['fffe0000', 'utf-32'],
])('a stream that starts with "%s" is %s', (start, encoding) => {
  expect(detectEncoding(Buffer.from(start, 'hex'))).toBe(encoding);
});
