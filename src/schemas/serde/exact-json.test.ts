import { expect, jest, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import { parseExactJson, tryExactJson } from './exact-json.ts';

function parsedOrUndefined(text: string): unknown {
  try {
    return parseExactJson(text);
  } catch {
    return undefined;
  }
}

test('tryExactJson agrees with the parser on JSON and on other text', async () => {
  const space = fc.constantFrom('', ' ', '\t\r\n');
  const pieces = fc.array(fc.constantFrom(...'{ } [ ] " \\ , : - 1 . e E + a null true'.split(' '), ' '));
  const content = fc.oneof(
    fc.json(),
    pieces.map((all) => all.join('')),
    pieces.map((all) => JSON.stringify(all.join(''))),
  );
  await fc.assert(
    fc.property(fc.tuple(space, content, space), (parts) => {
      expect(tryExactJson(parts.join(''))).toEqual(parsedOrUndefined(parts.join('')));
    }),
  );
});

test.each(['coffee', '[INFO] served in 7 ms', '2026-01-01 12:00:00 started', '7,tea', '"7","tea"', ''])(
  'the line %j does not reach the parser, whose exception is slow',
  (line) => {
    const parse = jest.spyOn(JSON, 'parse');
    const [result, calls] = [tryExactJson(line), parse.mock.calls.length];
    parse.mockRestore();
    expect([result, calls]).toEqual([undefined, 0]);
  },
);

test('a long number keeps its digits beside any other JSON', async () => {
  const quoted = fc.constantFrom(
    '"\\\\"',
    '"\\"1234567890123456789"',
    '{"__proto__":[],"a":1e400,"a":"b"}',
    '{"a":[1],"b":1,"a":[2,3],"b":2}',
  );
  await fc.assert(
    fc.property(fc.oneof(fc.json(), quoted), (json) => {
      const [other, long] = parseExactJson(`[${json}, {"__proto__": -1234567890123456789}]`) as [unknown, object];
      // A double can be printed as an integer beyond 2^53.
      const rounded = JSON.stringify(other, (_, each: unknown) => (typeof each === 'bigint' ? Number(each) : each));
      expect([rounded, Object.values(long)]).toEqual([JSON.stringify(JSON.parse(json)), [-1234567890123456789n]]);
    }),
  );
});
