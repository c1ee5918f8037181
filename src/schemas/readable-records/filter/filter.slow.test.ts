import { describe, expect, test } from '@jest/globals';
import { fc } from '../../../../test/support/fast-check.ts';
import { buildBatch, openRecords, RecordBatch } from '../../../wire/records/index.ts';
import { csvOf, parseColumns, parseFilter, sieveOf, type ShownRecord } from '../index.ts';
import { FilterError } from './field-path.ts';

const record = (key: string | null, value: string | null, headers: Record<string, string> = {}): ShownRecord => ({
  topic: 'orders',
  partition: 0,
  offset: 7,
  timestampMs: 0,
  timestampType: 'CreateTime',
  leaderEpoch: 0,
  key: key === null ? null : Buffer.from(key),
  value: value === null ? null : Buffer.from(value),
  headers: Object.entries(headers).map(([key, value]) => ({ key, value: Buffer.from(value) })),
});

const RECORDS = [
  record('42', '{"total":250,"status":"paid","items":[{"sku":"B-15"},{"sku":"A-1"}],"day":"2026-03-01"}', {
    tries: '10',
  }),
  record('421', '{"total":99.5,"status":"open","items":[{"sku":"A-1"}],"odd name":"","id":9007199254740993}', {
    tries: '9',
  }),
  record('{"id":3}', '{"total":"100.00","note":"not found (yet)","id":9007199254740992}'),
  record(null, 'error or timeout'),
  record('42', null),
];

const found = (search: string): number[] => {
  const { passes } = parseFilter(search);
  return [...RECORDS.keys()].filter((at) => passes(RECORDS[at]!));
};

test.each<[string, number[]]>([
  ['$.total>100', [0]],
  ['$.total >= 100', [0, 2]],
  ['$.total<100', [1]],
  ['$.total <= 99.5', [1]],
  ['$.id > 9007199254740992', [1]],
  ['$.day >= 2026-02', [0]],
  ['$.status > "open"', [0]],
  ['$.status!=open', [0]],
  ['not $.status == open', [0, 2, 3, 4]],
  ["$.status = 'paid'", [0]],
  ['$.items[0].sku=A-1', [1]],
  ['$.items[-1].sku == A-1', [0, 1]],
  ['$.items[*].sku != B-15', [1]],
  ['$["odd name"] == ""', [1]],
  ['has:$.note', [2]],
  ['$key.id == 3', [2]],
  ['key == 42', [0, 4]],
  ['key != 42', [1, 2]],
  ['header:tries > 9', [0]],
  ['header:tries == 1', []],
  ['$.items.sku =~ /^b-\\d+$/i', [0]],
  ['value =~ "^error (or|and)"', [3]],
  ['$.status !~ ^p', [1]],
  ['$.total > 100 OR $.status == open and key == 1', [0]],
  ['($.total > 100 or $.status == open) and key == 421', [1]],
  ['!($.total<100) && has:$.total || is:tombstone', [0, 2, 4]],
  ['not(key:42 or "timeout")', [2]],
  ['($.total>100)', [0]],
  ['"paid" or "timeout"', [0, 3]],
  ['not found', [2]],
  ['error or timeout', [3]],
  ['(yet)', [2]],
  ['key:42 PAID', [0]],
  ['header:TRIES=1', [0]],
])('%s finds the records %j', (search, expected) => {
  expect(found(search)).toEqual(expected);
});

describe('times, decimals and undecoded payloads', () => {
  const value = {
    day: '2026-03-01',
    noon: '2026-03-01T12:00:00.000Z',
    midnight: '2026-03-01T00:00:00.000Z',
    opens: '10:30:00.000',
    due: { year: 2026, month: 3, day: 1 },
    price: '19.90',
    payload: { '@type': 'shop/Invoice', '@base64': 'CAU=' },
  };
  const plain = record(null, JSON.stringify(value));
  const decoded = { ...plain, decodedValue: { schemaId: 1, value, normalize: (each: unknown) => each } } as ShownRecord;
  const resultOf = (search: string, of: ShownRecord): boolean | 'undecided' => {
    const { passes, isUndecided } = parseFilter(search);
    return isUndecided(of) ? 'undecided' : passes(of);
  };

  test.each<[string, boolean | 'undecided']>([
    ['$.noon == 2026-03-01', true],
    ['$.noon != 2026-03-01', false],
    ['$.noon == 2026-03-02', false],
    ['$.noon > 2026-03-01', true],
    ['$.midnight > 2026-03-01', false],
    ['$.midnight <= 2026-03-01', true],
    ['$.day == 2026-03-01T00:00:00Z', true],
    ['$.day >= 2026-03-01T00:00:00Z', true],
    ['$.day >= 2026-03-01T00:00:01Z', false],
    ['$.opens > 09:45', true],
    ['$.opens > 10:30', false],
    ['$.noon > 09:45', 'undecided'],
    ['$.due == 2026-03-01', 'undecided'],
  ])('%s is %s, with and without a schema', (search, expected) => {
    expect([resultOf(search, plain), resultOf(search, decoded)]).toEqual([expected, expected]);
  });

  test.each<[string, boolean | 'undecided']>([
    ['$.price == 19.9', true],
    ['$.price != 19.900', false],
    ['$.price == 19.91', false],
    ['$.price == "19.9"', false],
    ['$.payload.total == 5', 'undecided'],
    ['has:$.payload.total', 'undecided'],
    ['$.payload["@type"] =~ Refund and $.payload.total == 5', false],
    ['$.due.hour == 5', false],
  ])('%s is %s with a schema', (search, expected) => {
    expect(resultOf(search, decoded)).toBe(expected);
  });
});

test.each([
  ['$.total', 'needs a comparison'],
  ['$.total >', 'needs a value'],
  ['$.total > many', 'needs a number'],
  ['$.total=>5', 'is no operator'],
  ['$.total === 5', 'is no operator'],
  ['$.total <> 5', 'is no operator'],
  ['$.items[x].sku=1', 'malformed'],
  ['$.items[0=1', 'malformed'],
  ['$.status == "paid', 'not closed'],
  ['($.total > 1', 'not closed'],
  ['$.total > 1 or key == 1)', 'malformed'],
  ['$.total > 1 and', 'missing after and'],
  ['or $.total > 1', 'missing before or'],
  ['$.a==1&&$.b==2', 'put spaces'],
  ['$.status =~ /(/', 'malformed'],
  ['is:late', 'unknown'],
])('%s is refused', (search, reason) => {
  expect(() => parseFilter(search)).toThrow(reason);
});

test.each(['error or timeout', 'total>100', 'key=42', '$total>1'])('%s is text, and gets a hint', (search) => {
  expect(parseFilter(search).hints).toEqual([expect.stringContaining('searched as text')]);
});

test('a regular expression that would run for years ends', () => {
  const long = record(null, `${'a'.repeat(60)}!`);
  expect(parseFilter('value =~ /^(a+)+$/').passes(long)).toBe(false);
  expect(() => parseFilter('value =~ /^(?=a)(a+)+\\1$/').passes(long)).toThrow('takes too long');
});

test('a search is limited to the partitions of its keys only if it requires one of these keys', () => {
  const keysOf = (search: string) => parseFilter(search).keys;
  expect(keysOf('paid and (key == a or key == "b c")')).toEqual(['a', 'b c']);
  expect(['key == a or "paid"', 'not key == a', 'key:a'].map(keysOf)).toEqual([undefined, undefined, undefined]);
});

test('the parser reads or refuses any search text, and does not crash', async () => {
  const parts = [
    '$.',
    '$key',
    'a',
    '[',
    ']',
    '0',
    '(',
    ')',
    '"',
    "'",
    '/',
    ' ',
    ' or ',
    'not ',
    '&&',
    '!',
    '=',
    '~',
    '<',
    'key',
    'header:',
    'has:',
    '\\',
    '\ud800',
  ];
  const isHandled = (search: string): boolean => {
    try {
      return Array.isArray(found(search));
    } catch (error) {
      return error instanceof FilterError;
    }
  };
  const property = fc.property(
    fc.array(fc.constantFrom(...parts), { maxLength: 14 }),
    (all) => void expect(isHandled(all.join(''))).toBe(true),
  );
  await fc.assert(property, { numRuns: 3_000 });
});

test('a comparison gives the same result for the text of a value as for the decoded value', async () => {
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(1, 2.5, -3, 1e21, '1', 'x', 'a', '"a":1', 'ü', true, null),
      fc.array(tie('value'), { maxLength: 2 }),
      fc.dictionary(fc.constantFrom('a', 'b'), tie('value')),
    ),
  }));
  const conditions = fc.constantFrom('== 1', '> 2', '< 0', '== x', '== ü', '== true', '== null', '=~ 1', '>= "b"');
  const property = fc.property(
    value,
    fc.constantFrom('$.a', '$.b.a'),
    conditions,
    fc.nat(1),
    (a, path, condition, indent) => {
      const json = { b: a, a };
      const { passes } = parseFilter(`${path} ${condition}`);
      const plain = record(null, JSON.stringify(json, null, indent));
      expect(passes(plain)).toBe(passes({ ...plain, decodedValue: { value: json } as ShownRecord['decodedValue'] }));
    },
  );
  await fc.assert(property, { numRuns: 2_000 });
});

test('the quick check before decoding keeps every matching record, and drops other records', async () => {
  const texts = [
    'a',
    'Ü',
    'über',
    '1',
    '"a":"',
    '{"a":1}',
    '{"a":"a"}',
    '{"a":"über"}',
    '{"b":{"a":[2]}}',
    '{"\\u0061":1}',
    '',
  ];
  const part = fc.option(fc.constantFrom(...texts));
  const records = fc.array(fc.tuple(part, part, fc.dictionary(fc.constantFrom('h', 'A'), fc.constantFrom(...texts))), {
    minLength: 1,
  });
  const condition = fc.constantFrom(
    ...['"A"', '"ÜBER"', 'key:a', 'value:b', 'header:h', 'header:a=1', 'header:h == über', 'key == 1', 'value == ""'],
    ...['$.a == 1', '$.a == a', '$.a == über', '$.b.a > 1', '$key.a >= 1', '$.a != 2', 'not $.a == 1', 'is:tombstone'],
  );
  let dropped = 0;
  const property = fc.property(
    records,
    condition,
    fc.constantFrom('and', 'or'),
    condition,
    (given, first, operator, second) => {
      const search = [first, operator, second];
      const all = given.map((parts) => record(...parts));
      const { passes, probe = () => true } = parseFilter(search.join(' '));
      const sieve = sieveOf(probe);
      const cursor = openRecords(
        new RecordBatch(
          buildBatch({
            baseOffset: 0,
            records: all.map(({ key, value, headers }) => ({ key, value, headers, timestampMs: 0 })),
          }),
          0,
        ),
        { maxBytes: Infinity },
      );
      const left = all.filter(() => cursor.next() && !sieve(cursor));
      dropped += left.length;
      expect(left.filter(passes)).toEqual([]);
    },
  );
  await fc.assert(property, { numRuns: 2_000 });
  expect(dropped).toBeGreaterThan(1_000);
});

describe('CSV', () => {
  const cellOf = (text: string): string => csvOf([]).line(record(null, text)).split(',,')[1]!.trimEnd();

  test('has the fields of a record', () => {
    const { head, line } = csvOf(parseColumns('$.id, $.items.sku $.none'));
    expect(head).toBe('"topic","partition","offset","time","key","$.id","$.items.sku","$.none"\r\n');
    expect(line(RECORDS[1]!)).toBe('"orders",0,7,"1970-01-01T00:00:00.000Z",421,9007199254740993,"A-1",\r\n');
    expect(() => parseColumns('total')).toThrow('is no field');
  });

  test.each([
    ['=1+1', `"'=1+1"`],
    [' @SUM(A1)', `"' @SUM(A1)"`],
    ['-2+3', `"'-2+3"`],
    ['a;=1\n+2', `"a;'=1\n'+2"`],
    ['-2.5', '-2.5'],
    ['say "a-b"', '"say ""a-b"""'],
  ])('writes %j so that it is no formula', (text, cell) => {
    expect(cellOf(text)).toBe(cell);
  });
});
