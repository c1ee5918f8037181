/** What the encoders accept and refuse, and that their work grows with the record. */
import { describe, expect, jest, test } from '@jest/globals';
import { bareSerde, decodedJson, type BareSerde } from '../../src/schemas/serde/index.ts';

const serdeOf = (type: 'AVRO' | 'JSON' | 'PROTOBUF', schema: unknown): Promise<BareSerde> =>
  bareSerde(
    'it',
    { type, text: type === 'PROTOBUF' ? String(schema) : JSON.stringify(schema), references: new Map() },
    undefined,
  );
const record = (name: string, fields: Record<string, unknown>): object => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
});
const nested = (depth: number, wrap: (inner: unknown) => unknown, leaf: unknown): unknown =>
  depth === 0 ? leaf : wrap(nested(depth - 1, wrap, leaf));
const UUID = '123e4567-e89b-12d3-a456-426614174000';

describe('Avro', () => {
  test.each([UUID, 'my-order', 'snake_ca'])('%s is text in a union with bytes', async (text) => {
    const { encode, decode } = await serdeOf('AVRO', ['bytes', 'string']);
    expect([encode(text).subarray(2).toString(), decode(encode(text)).value]).toEqual([text, text]);
  });

  test.each([
    ['bytes', UUID, 'is not bytes or base64'],
    [{ type: 'int', logicalType: 'date' }, '20260201', 'write it like 1970-01-01'],
    [['null', { type: 'int', logicalType: 'time-millis' }], '120000', 'is not a time-millis'],
    [{ type: 'long', logicalType: 'timestamp-millis' }, '20260201120000', 'is not a timestamp-millis'],
  ])('%j refuses %s', async (type, value, reason) => {
    const { encode } = await serdeOf('AVRO', type);
    expect(() => encode(value)).toThrow(reason);
  });

  const events = Array.from({ length: 40 }, (_, at) => record(`E${at}`, { id: 'int', [`field${at}`]: 'int' }));
  const tagged = events.map((_, at) =>
    record(`E${at}`, { kind: { type: 'enum', name: `K${at}`, symbols: [`k${at}`] } }),
  );

  test.each([
    ['fields', events, { id: 1, field39: 2 }],
    ['enums', tagged, { kind: 'k39' }],
  ])('a union tries only the record that the %s of a value select', async (_, union, value) => {
    const { encode, decode } = await serdeOf('AVRO', union);
    const errors = jest.spyOn(globalThis, 'Error');
    const [read, attempts] = [decode(encode(value)).value, errors.mock.calls.length];
    errors.mockRestore();
    expect([read, attempts]).toEqual([value, 0]);
  });

  test('a refusal of a union is that of the closest record', async () => {
    const { encode } = await serdeOf('AVRO', record('R', { event: events }));
    expect(() => encode({ event: { id: 1, field30: 2, note: '' } })).toThrow(
      /^event: E30 has no field note, only id, field30 \(/,
    );
  });
});

const wide = Array.from({ length: 200 }, (_, at) => `measurement_${at}`);
test.each([
  ['AVRO', record('R', { row: record('Row', Object.fromEntries(wide.map((name) => [name, 'int']))) })],
  [
    'PROTOBUF',
    `syntax = "proto3"; message R { Row row = 1; } message Row { ${wide.map((name, at) => `int32 ${name} = ${at + 1};`).join('')} }`,
  ],
] as const)('a refusal of %s begins with the misspelt field of a wide record', async (type, schema) => {
  const { encode } = await serdeOf(type, schema);
  expect(() => encode({ row: { mesurement_77: 1 } })).toThrow(
    /^row: Row has no field mesurement_77, only measurement_77,/,
  );
});

describe('JSON Schema', () => {
  test.each([
    ['date-time', '2026-02-01T12:00:00.5+01:00', '2026-02-01T12:00:00'],
    ['date', '2024-02-29', '2026-02-29'],
    ['time', '12:00:00Z', '12:00Z'],
    ['email', "o'neil+shop@bücher.de", 'ada@localhost'],
    ['hostname', 'db-1', 'db_1'],
    ['ipv4', '10.0.0.1', '10.0.1'],
    ['ipv6', '::1', '10.0.0.1'],
    ['uri', 'urn:shop:1', '/orders'],
    ['uri-reference', '/orders', 'two words'],
    ['uri-template', '/orders/{id}', '/orders/{id'],
    ['json-pointer', '/a~0b', '#/a'],
    ['relative-json-pointer', '1#', '01'],
    ['regex', 'a+', '('],
  ])('the format %s takes %s, and refuses %s', async (format, good, bad) => {
    const { encode } = await serdeOf('JSON', { format });
    expect(encode(good).toString()).toBe(JSON.stringify(good));
    expect(() => encode(bad)).toThrow(`must match format "${format}"`);
  });

  test.each([
    { format: 'uuid' },
    { $schema: 'http://json-schema.org/draft-04/schema#', format: 'date' },
    { $schema: 'https://json-schema.org/draft/2020-12/schema', format: 'email' },
  ])("%j checks nothing, as in Confluent's serializer", async (schema) => {
    expect((await serdeOf('JSON', schema)).encode('tea').toString()).toBe('"tea"');
  });

  const node = (op: string, $ref = '#'): object => ({
    type: 'object',
    properties: { left: { $ref }, op: { const: op } },
  });
  const $schema = 'https://json-schema.org/draft/2020-12/schema';
  test.each([
    { anyOf: [{ type: 'null' }, node('add'), node('mul')] },
    { $schema, oneOf: [{ type: 'null' }, node('add'), node('mul')], unevaluatedProperties: false },
    {
      $schema,
      $id: 'urn:tree',
      anyOf: [{ type: 'null' }, { $ref: 'urn:add' }, { $ref: 'urn:mul' }],
      $defs: Object.fromEntries(['add', 'mul'].map((op) => [op, { $id: `urn:${op}`, ...node(op, 'urn:tree') }])),
    },
  ])('a tree of 100 levels is judged by schema %#', async (schema) => {
    const { encode, decode } = await serdeOf('JSON', schema);
    const tree = (leaf: unknown): unknown => nested(100, (left) => ({ left, op: 'mul' }), leaf);
    expect(decodedJson(decode(encode(tree(null))))).toBe(JSON.stringify(tree(null)));
    expect(() => encode(tree(7))).toThrow('does not fit');
  });
});

test('Protobuf has the limits of limits.md', async () => {
  const declared = (depth: number) =>
    serdeOf('PROTOBUF', `syntax = "proto3"; ${'message A {'.repeat(depth)}${'}'.repeat(depth)}`);
  expect((await declared(32)).encode({})).toHaveLength(0);
  await expect(declared(33)).rejects.toThrow('max depth');
  const { encode, decode } = await serdeOf('PROTOBUF', 'syntax = "proto3"; message A { A a = 1; }');
  const chain = (depth: number): unknown => nested(depth, (a) => ({ a }), { a: null });
  expect(decode(encode(chain(100))).value).toEqual(chain(100));
  expect(() => encode(chain(101))).toThrow('max depth');
});
