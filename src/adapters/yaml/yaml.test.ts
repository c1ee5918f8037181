import { expect, test } from '@jest/globals';
import { isNode, isScalar, LineCounter, parse, parseDocument, stringify, visit } from 'yaml';
import { fc } from '../../../test/support/fast-check.ts';
import { parseYaml, yamlText } from './index.ts';

const valuesOf = (text: string, tags?: string[]): unknown[] =>
  parseYaml('a.yaml', text, tags).map((each) =>
    each.value((written, type) => (type === 'number' ? Number(written) : written.toLowerCase() === 'true')),
  );

const documents = fc
  .dictionary(fc.string(), fc.jsonValue({ maxDepth: 3 }), { minKeys: 1 })
  .map((each) => JSON.parse(JSON.stringify(each)) as object);
const styles = fc.constantFrom('block' as const, 'flow' as const);

test('reads what the library yaml writes, and finds the same lines', async () => {
  await fc.assert(
    fc.property(documents, styles, (value, collectionStyle) => {
      const text = stringify(value, { collectionStyle });
      expect(valuesOf(text)).toEqual([parse(text)]);
      const lineCounter = new LineCounter();
      const [own] = parseYaml('a.yaml', text);
      const other = parseDocument(text, { lineCounter });
      visit(other, {
        Pair(_, { key }, [, root, ...inner]) {
          if (root !== other.contents || inner.length > 0 || !isScalar(key) || !isNode(key)) return;
          expect(own?.lineOf([String(key.value)])).toBe(lineCounter.linePos(key.range?.[0] ?? 0).line);
        },
      });
    }),
  );
});

test('writes what a reader of YAML 1.1 takes for the same value', async () => {
  const texts = fc.oneof(
    fc.string(),
    fc.constantFrom('yes', 'off', '22:22', '0755', '1_000', '1e3', '~', '2001-01-01'),
  );
  await fc.assert(
    fc.property(fc.array(texts), (list) => {
      expect(parse(yamlText({ list }), { version: '1.1' })).toEqual({ list });
    }),
  );
});

test.each([
  ['a: [\n  1,\n]\nb: {\n  c: 2\n}', { a: [1], b: { c: 2 } }],
  ['1.10: 007\nTrue: 0x1F\nc: 2001-01-01\nd: no', { '1.10': '007', True: '0x1F', c: '2001-01-01', d: 'no' }],
  ['a: &x { b: 1, c: 2 }\nd: { <<: *x, c: 3 }', { a: { b: 1, c: 2 }, d: { b: 1, c: 3 } }],
  ['a: !!str 1\nb: !!binary dGVh', { a: '1', b: Buffer.from('tea') }],
  ['a: !reset\nb: !reset [1]\nc: !reset null', { a: { '!reset': '' }, b: { '!reset': [1] }, c: { '!reset': 'null' } }],
])('reads %j', (text, value) => {
  expect(valuesOf(text, ['!reset'])).toEqual([value]);
});

test('finds the lines of items and keys in each document', () => {
  const [, second] = parseYaml(
    'a.yaml',
    'x: 1\n---\n# note\na:\n  - b: c\n\n    c: [1,\n      2]\n  - &d\n    e: 1\n  - *d\n',
  );
  const paths = [['a'], ['a', 0, 'c'], ['a', 0, 'c', 1], ['a', 1, 'e'], ['a', 2], ['a', 1, 'missing']];
  expect(paths.map((path) => second?.lineOf(path))).toEqual([4, 7, 8, 10, 11, 9]);
});

const doubling = Array.from({ length: 40 }, (_, at) => `a${at + 1}: &a${at + 1} [*a${at}, *a${at}]`).join('\n');

test.each([
  ['brackets', '['.repeat(2_000_000), 'more than 500 levels at line 1'],
  ['dashes', '- '.repeat(1_000_000), 'more than 500 levels at line 1'],
  ['an alias inside its anchor', 'a: &a [*a]', 'more than 500 levels'],
  ['aliases that double', `a0: &a0 ${'x'.repeat(1_000)}\n${doubling}`, 'aliases expand to more than 64 MiB'],
  ['a control character', 'a: "\u001b"', 'a control character that is not escaped at line 1'],
  ['a template', 'a: 1\nb: {{ name }}', 'a key is a map'],
])('refuses %s', (_, text, reason) => {
  expect(() => valuesOf(text)).toThrow(reason);
});

test.each(['a: *secret', 'a: !secret', 'a: !secret!x y', 'a: "secret\\q"', 'a: !!int secret', 'a: secret: b'])(
  'the error for %j does not show the text',
  (text) => {
    expect(() => valuesOf(text)).toThrow(/^(?!.*secret).* at line 1$/s);
  },
);
