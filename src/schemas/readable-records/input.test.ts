import { Readable } from 'node:stream';
import { expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import { compactJson } from '../serde/index.ts';
import { JsonSplitter, type Item } from './json-splitter.ts';
import { readLines } from './lines.ts';

const chunked = (bytes: Buffer, size: number): Buffer[] =>
  Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) => bytes.subarray(at * size, (at + 1) * size));

const sizes = fc.integer({ min: 1, max: 40 });

function split(text: string, size: number): Item[] {
  const splitter = new JsonSplitter();
  return [...chunked(Buffer.from(text), size).flatMap((chunk) => splitter.add(chunk)), ...splitter.end()];
}

test('lines do not depend on encoding, line ends or chunks', async () => {
  const encodings = fc.constantFrom<(text: string) => Buffer>(
    (text) => Buffer.from(text),
    (text) => Buffer.from(`\ufeff${text}`),
    (text) => Buffer.from(`\ufeff${text}`, 'utf16le'),
    (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
  );
  const texts = fc.array(fc.string({ unit: fc.constantFrom('a', ' ', 'é', '\u0a0d', '😀') }));
  await fc.assert(
    fc.asyncProperty(texts, fc.constantFrom('\n', '\r\n', '\r'), encodings, sizes, async (lines, end, encode, size) => {
      const read: string[] = [];
      for await (const some of readLines(
        Readable.from(chunked(encode(lines.map((line) => line + end).join('')), size)),
      ))
        read.push(...some.map(String));
      expect(read).toEqual(lines);
    }),
  );
});

test('an endless line is refused', async () => {
  const chunk = Buffer.alloc(1024 * 1024, 'a');
  const endless = new Readable({ read: () => void endless.push(chunk) });
  await expect(readLines(endless).next()).rejects.toThrow('larger than 32 MiB');
});

test('JSON values are found in a list and one after another, indented or not', async () => {
  await fc.assert(
    fc.property(fc.array(fc.jsonValue()), fc.constantFrom(0, 2), sizes, (values, indent, size) => {
      const found = (text: string): string[] => split(text, size).map(({ bytes }) => compactJson(bytes).toString());
      expect(found(`\ufeff ${JSON.stringify(values, null, indent)}`)).toEqual(
        values.map((each) => JSON.stringify(each)),
      );
      expect(found(values.map((each) => JSON.stringify(each, null, indent)).join('\n'))).toEqual(
        values.flat().map((each) => JSON.stringify(each)),
      );
    }),
  );
});

test('of malformed JSON, only separators are left out', async () => {
  const content = (text: string): string => text.replace(/[\s,[\]]/g, '');
  await fc.assert(
    fc.property(fc.string({ unit: fc.constantFrom(...'{}[]",:\\\n a1'.split('')) }), sizes, (text, size) => {
      try {
        expect(
          content(
            split(text, size)
              .map(({ bytes }) => bytes)
              .join(''),
          ),
        ).toBe(content(text));
      } catch (error) {
        expect(error).toMatchObject({ name: 'InputError' });
      }
    }),
    { numRuns: 1_000 },
  );
});
