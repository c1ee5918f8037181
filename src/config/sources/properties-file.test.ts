import { describe, expect, test } from '@jest/globals';
import { readPropertiesFile } from './properties-file.ts';

const text = '# années\nnum.partitions=3\r\nlog.dirs=/data/\\u00e9t\\u00e9\n';
const clean = { 'num.partitions': '3', 'log.dirs': '/data/été' };

const swapped = (bytes: Buffer): Buffer => Buffer.from(bytes).swap16();

describe('a properties file', () => {
  test.each([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a byte-order mark', Buffer.from(`\ufeff${text}`)],
    ['Latin-1', Buffer.from(text, 'latin1')],
    ['UTF-16, little-endian, with a mark', Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['UTF-16, big-endian, with a mark', swapped(Buffer.from(`\ufeff${text}`, 'utf16le'))],
  ])('has the same content in %s', (_, content) => {
    const file = readPropertiesFile(content);
    expect(Object.fromEntries(file?.properties ?? [])).toEqual(clean);
    expect(file?.ambiguous).toEqual([]);
  });

  test('is read as Latin-1 in lines that are not valid UTF-8, whatever the encoding of its comments', () => {
    const content = Buffer.concat([Buffer.from('# été in UTF-8\n'), Buffer.from('log.dirs=/été', 'latin1')]);
    expect(readPropertiesFile(content)).toEqual({ properties: new Map([['log.dirs', '/été']]), ambiguous: [] });
  });

  test('reports lines that are valid UTF-8, which Java reads as Latin-1', () => {
    const content = Buffer.from('a=1\nbroker.rack=d\\\n  été\nlog.dirs=/é\nlog.dirs=/\\u00e9\n');
    const file = readPropertiesFile(content);
    expect(Object.fromEntries(file?.properties ?? [])).toEqual({ a: '1', 'broker.rack': 'dété', 'log.dirs': '/é' });
    expect(file?.ambiguous).toEqual([{ number: 2, name: 'broker.rack', latin1: 'dÃ©tÃ©' }]);
  });

  test('may contain invisible characters, as text copied from a web page does', () => {
    const file = readPropertiesFile(Buffer.from('\u200bnum.partitions\u00a0=\u00a03'));
    expect(file?.properties.get('num.partitions')?.trim()).toBe('3');
    expect(file?.ambiguous).toEqual([]);
  });

  test.each([
    ['an archive', Buffer.from([0x50, 0x4b, 3, 4, 0, 0, 0, 0, 8, 0, 0, 0])],
    ['binary data with a single zero byte', Buffer.from('\x89PNG\r\n\x1a\n\0\x1f\x8b\x08', 'latin1')],
    ['text in UTF-32', Buffer.from([...'a=1'].flatMap((each) => [each.charCodeAt(0), 0, 0, 0]))],
    ['text in UTF-32 with a mark', Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0])],
  ])('is not %s', (_, content) => {
    expect(readPropertiesFile(content)).toBeUndefined();
  });
});
