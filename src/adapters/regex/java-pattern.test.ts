import { expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import { compileJavaPattern, PatternTimeoutError, type JavaPattern } from './index.ts';

function compiled(text: string): JavaPattern {
  const pattern = compileJavaPattern(text);
  if (typeof pattern === 'string') throw new Error(pattern);
  return pattern;
}

test.each([
  ['(?i)cn=(?-i)a', 'CN=a', 'CN=A'],
  ['(a(?i)b)c', 'aBc', 'aBC'],
  ['(?i)[^a]é', 'bé', 'bÉ'],
  ['(?iu)é', 'É', 'e'],
  ['\\p{Alnum}+', 'aZ9', 'é'],
  ['(?U)\\w\\b', 'é', '-'],
  ['\\p{IsLatin}\\pL\\P{Lu}', 'éяя', 'яяя'],
  ['\\p{InGreek}\\p{javaLowerCase}', 'Ωa', 'ΩA'],
  ['a\\-\\_\\=', 'a-_=', 'a'],
  ['[\\w-.]+', 'a-.', ','],
  ['[a-z&&[^aeiou]][]0[1-2]]', 'b]', 'a]'],
  ['\\Qa.b\\E+', 'a.bb', 'axb'],
  ['(?x) a \\  b # comment', 'a b', 'ab'],
  ['\\x41\\0102\\u0043\\x{1F600}\\uD83D\\uDE00', 'ABC😀😀', 'ABC'],
  ['\\h\\s\\R', '\u00a0\v\r\n', '\u00a0\u00a0\n'],
  ['.(?s).', '😀\n', '\u0085\n'],
  ['\\Aa$\\s*', 'a\r\n', 'a\n\n'],
  ['(?!admin).*(?<!x)', 'alice', 'admin'],
  ['(?<q>[ab])\\k<q>\\11', 'aaa1', 'aba1'],
  ['a*+[ab]', 'aab', 'aaa'],
  ['(?>a|ab)c', 'ac', 'abc'],
  ['a{2,2000}', 'aa', 'a'],
])('%s matches %j and not %j', (text, match, other) => {
  expect([match, other].map((each) => compiled(text).matches(each))).toEqual([true, false]);
});

test.each([
  ['(a', 'not closed'],
  ['a)', "no '('"],
  ['[]', 'not closed'],
  ['*a', 'repetition'],
  ['a{2,1}', 'empty'],
  ['[b-a]', 'range'],
  ['\\p{Letters}', 'unknown'],
  ['\\X', '\\X is not supported'],
  ['(?i)(a)\\1', 'not supported'],
])('%s is refused: %s', (text, reason) => {
  expect(compileJavaPattern(text)).toContain(reason);
});

test.each(['(?<user>\\w+)@(x)?(\\w+)', '(?<user>\\w++)@(x)?(\\w+)'])('%s has the group numbers of Java', (text) => {
  expect(compiled(text).replaceAll('a@b, c@d', '$31${user}$2\\$$9')).toBe('b1a$$9, d1c$$9');
});

test('nested repetitions get their result, or an error if they need backtracking', () => {
  const name = 'customer_shipping_address_additional_line_of_the_order2';
  expect(compiled('^([a-z]+_?)+$').find(name)).toBe(false);
  expect(() => compiled('^(?!_)([a-z]+_?)+$').find(name)).toThrow(PatternTimeoutError);
});

test('any text is refused, or matches the same texts on both engines', async () => {
  const tokens = 'a b A . ( ) (?: (?i) (?m) [ [^ ] - && | * + ? {2} { ^ $ \\b \\w \\S \\ \\Q \\E'.split(' ');
  const patterns = fc.string({ unit: fc.constantFrom(...tokens), maxLength: 7 });
  const texts = fc.string({ unit: fc.constantFrom('a', 'b', 'A', '-', '\n'), maxLength: 3 });
  const agree = fc.property(patterns, texts, (source, text) => {
    const pattern = compileJavaPattern(source);
    if (typeof pattern === 'string') return;
    const backtracking = compiled(`(?!)|${source}`);
    expect([pattern.matches(text), pattern.find(text)]).toEqual([backtracking.matches(text), backtracking.find(text)]);
  });
  await fc.assert(agree, { numRuns: 500 });
});
