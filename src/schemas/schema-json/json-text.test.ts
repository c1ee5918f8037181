import { expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import { parseJson, printJson } from './json-text.ts';

test('keys keep their order, and numbers their text', () => {
  const text = '{"b":1.50,"2":[true,false,null,-1E+3,1e999],"1":"n7 \\" 8","__proto__":{}}';
  expect(printJson(parseJson(text))).toBe(text);
});

test('comments are skipped only on request, and not in strings', () => {
  const text = '/* a " */ {"url": "http://a/*b*/"} // c';
  expect(printJson(parseJson(text, { comments: true }))).toBe('{"url":"http://a/*b*/"}');
  expect(() => parseJson(text)).toThrow("Unexpected character ('/'): invalid comment token at [line: 1, column: 1]");
});

test.each([
  '01',
  '1 2',
  '',
  '[1,]',
  '1.',
  '"\t"',
  '"\\x"',
  '\ufeff1',
  '{1:2}',
  '"a',
  '1 /* open',
  '1/**/2',
  '['.repeat(100_000) + ']'.repeat(100_000),
  '1'.repeat(1001),
])('the invalid text %# is refused', (text) => {
  expect(() => parseJson(text, { comments: true })).toThrow(expect.objectContaining({ name: 'JsonSyntaxError' }));
});

test('any JSON means the same after parsing and printing', async () => {
  await fc.assert(
    fc.property(fc.json(), (text) => {
      expect(JSON.parse(printJson(parseJson(text, { comments: true })))).toEqual(JSON.parse(text));
    }),
  );
});
