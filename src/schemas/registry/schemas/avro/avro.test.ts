import { describe, expect, test } from '@jest/globals';
import { isProblem, type ParsedSchema } from '../schema-type.ts';
import { avro } from './index.ts';

function parsed(schema: unknown, references: Readonly<Record<string, string>> = {}): ParsedSchema {
  const text = typeof schema === 'string' ? schema : JSON.stringify(schema);
  const result = avro.parse(text, new Map(Object.entries(references)), true);
  if (isProblem(result)) throw new Error(result.problem);
  return result;
}

const record = (fields: readonly object[], rest: object = {}): object => ({
  type: 'record',
  name: 'Order',
  fields,
  ...rest,
});
const id = { name: 'id', type: 'long' };

describe('the stored text of an Avro schema', () => {
  test.each([
    ['a primitive without attributes', '{"type": "string"}', '"string"'],
    [
      'a primitive with attributes',
      '{"type":"string","avro.java.string":"String"}',
      '{"type":"string","avro.java.string":"String"}',
    ],
    ['an empty union', '[ ]', '[]'],
    [
      'a record in the order of Apache Avro',
      '{"aliases":["Old"],"x":{"2":1.0,"1":2},"fields":[{"type":"double","default":1e3,"name":"price"}],"doc":"d","name":"shop.Order","type":"record"}',
      '{"type":"record","name":"Order","namespace":"shop","doc":"d","fields":[{"name":"price","type":"double","default":1000.0}],"x":{"2":1.0,"1":2},"aliases":["Old"]}',
    ],
    [
      'a named type where it occurs first, and its name after that',
      '{"type":"record","name":"a.List","fields":[{"name":"next","type":["null","a.List"],"default":null},{"name":"kind","type":{"type":"enum","name":"Kind","symbols":["A"]}},{"name":"other","type":"a.Kind"}]}',
      '{"type":"record","name":"List","namespace":"a","fields":[{"name":"next","type":["null","List"],"default":null},{"name":"kind","type":{"type":"enum","name":"Kind","symbols":["A"]}},{"name":"other","type":"Kind"}]}',
    ],
    [
      'a number as text for a double',
      '{"type":"record","name":"R","fields":[{"name":"x","type":"double","default":"1"}]}',
      '{"type":"record","name":"R","fields":[{"name":"x","type":"double","default":1.0}]}',
    ],
    ...['NaN', 'Infinity', '-Infinity'].map((value): [string, string, string] => {
      const text = `{"type":"record","name":"R","fields":[{"name":"x","type":"double","default":"${value}"}]}`;
      return [`${value} as text`, text, text];
    }),
  ])('has %s', (_what, given, stored) => {
    expect(parsed(given).text).toBe(stored);
  });

  test('has the names of referenced types, or their definitions in the format "resolved"', () => {
    const customer = '{"type":"record","name":"Customer","namespace":"shop","fields":[]}';
    const order = parsed(record([{ name: 'by', type: 'shop.Customer' }]), { customer });
    expect(order.text).toBe('{"type":"record","name":"Order","fields":[{"name":"by","type":"shop.Customer"}]}');
    expect(order.formatted('resolved')).toBe(
      `{"type":"record","name":"Order","fields":[{"name":"by","type":${customer}}]}`,
    );
  });

  test.each([
    [
      'an unknown logical type among the other attributes, with their keys sorted',
      '{"type":"string","logicalType":"money","a":{"z":1,"b":2}}',
      '{"type":"string","a":{"b":2,"z":1},"logicalType":"money"}',
    ],
    [
      'a default only if it is one of the first type of a union',
      '{"type":"record","name":"R","fields":[{"name":"a","type":["null","string"],"default":"x"},{"name":"b","type":["string","null"],"default":"x"}]}',
      '{"type":"record","name":"R","fields":[{"name":"a","type":["null","string"]},{"name":"b","type":["string","null"],"default":"x"}]}',
    ],
    [
      'numbers in the format of their type',
      '{"type":"record","name":"R","fields":[{"name":"a","type":"float","default":3.14159265358979},{"name":"b","type":"double","default":10000000}]}',
      '{"type":"record","name":"R","fields":[{"name":"a","type":"float","default":3.1415927},{"name":"b","type":"double","default":1.0E7}]}',
    ],
  ])('has after normalization %s', (_what, given, normalized) => {
    expect(parsed(given).normalized().text).toBe(normalized);
  });

  test('is equal after normalization if only the order of attributes differs', () => {
    const [a, b] = [
      '{"type":"bytes","scale":2,"logicalType":"decimal","precision":4}',
      '{"precision":4,"logicalType":"decimal","scale":2,"type":"bytes"}',
    ];
    expect(parsed(a).text).not.toBe(parsed(b).text);
    expect(parsed(a).normalized().text).toBe(parsed(b).normalized().text);
    expect(parsed(a).normalized().text).toBe('{"type":"bytes","logicalType":"decimal","precision":4,"scale":2}');
  });
});

test.each([
  ['a default of a wrong type', record([{ name: 'id', type: 'int', default: '1' }]), 'Invalid default for field id'],
  ['an invalid name', record([{ name: 'a b', type: 'int' }]), 'Illegal character in: a b'],
  ['a field that occurs twice', record([id, id]), 'Duplicate field id'],
  ['a symbol that occurs twice', { type: 'enum', name: 'E', symbols: ['A', 'A'] }, 'Duplicate enum symbol: A'],
  ['a branch that occurs twice', ['int', 'int'], 'Duplicate in union:int'],
  ['an unknown type', record([{ name: 'x', type: 'Unknown' }]), 'Undefined schema: Unknown'],
  [
    'two definitions of a name',
    [
      { type: 'fixed', name: 'F', size: 1 },
      { type: 'array', items: { type: 'fixed', name: 'F', size: 2 } },
    ],
    "Can't redefine: F",
  ],
])('%s is refused', (_what, schema, problem) => {
  expect(avro.parse(JSON.stringify(schema), new Map(), true)).toEqual({ problem: expect.stringContaining(problem) });
});

describe('a reader with the schema', () => {
  const enumOf = (symbols: readonly string[], rest: object = {}): object => ({
    type: 'enum',
    name: 'E',
    symbols,
    ...rest,
  });

  test.each<[what: string, reader: unknown, writer: unknown]>([
    ['an added field with a default', record([id, { name: 'x', type: 'int', default: 0 }]), record([id])],
    ['a removed field', record([id]), record([id, { name: 'x', type: 'int' }])],
    ['a field renamed with an alias', record([{ name: 'key', type: 'long', aliases: ['id'] }]), record([id])],
    ['another namespace', record([id], { namespace: 'a' }), record([id], { namespace: 'b' })],
    ['a record renamed with an alias', { ...record([id]), name: 'New', aliases: ['Order'] }, record([id])],
    ['int to long', '"long"', '"int"'],
    ['long to double', '"double"', '"long"'],
    ['bytes to string', '"string"', '"bytes"'],
    ['more symbols', enumOf(['A', 'B']), enumOf(['A'])],
    ['fewer symbols and a default', enumOf(['A'], { default: 'A' }), enumOf(['A', 'B'])],
    ['a type that becomes a branch of a union', ['null', 'long'], '"int"'],
    ['a union of readable branches', '"double"', ['int', 'float']],
    [
      'a recursive record',
      record([{ name: 'next', type: ['null', 'Order'] }]),
      record([{ name: 'next', type: ['null', 'Order'] }]),
    ],
  ])('reads %s', (_what, reader, writer) => {
    expect(parsed(reader).incompatibilities(parsed(writer), 'STRICT')).toEqual([]);
  });

  test.each<[what: string, reader: unknown, writer: unknown, errorType: string, path: string]>([
    [
      'an added field without a default',
      record([id, { name: 'x', type: 'int' }]),
      record([id]),
      'READER_FIELD_MISSING_DEFAULT_VALUE',
      '/fields/1',
    ],
    ['another name', { ...record([id]), name: 'New' }, record([id]), 'NAME_MISMATCH', '/name'],
    ['long to int', record([{ name: 'id', type: 'int' }]), record([id]), 'TYPE_MISMATCH', '/fields/0/type'],
    ['fewer symbols', enumOf(['A']), enumOf(['A', 'B']), 'MISSING_ENUM_SYMBOLS', '/symbols'],
    ['a missing branch', ['null', 'int'], ['null', 'string'], 'MISSING_UNION_BRANCH', '/1'],
    [
      'another size',
      { type: 'fixed', name: 'F', size: 2 },
      { type: 'fixed', name: 'F', size: 4 },
      'FIXED_SIZE_MISMATCH',
      '/size',
    ],
  ])('does not read %s', (_what, reader, writer, errorType, path) => {
    const [message, ...others] = parsed(reader).incompatibilities(parsed(writer), 'STRICT');
    expect(others).toEqual([]);
    expect(message).toContain(`errorType:'${errorType}'`);
    expect(message).toContain(`path '${path}'`);
  });
});

describe('tags', () => {
  const tagged = (...tags: readonly string[]) => ({ 'confluent:tags': tags });
  const customer = { type: 'record', name: 'Customer', fields: [{ name: 'email', type: 'string', ...tagged('PII') }] };
  const schema = parsed(
    record(
      [
        { name: 'by', type: ['null', customer] },
        { name: 'notes', type: { type: 'array', items: 'string' } },
      ],
      { namespace: 'shop', ...tagged('SALES') },
    ),
  );

  test('are attributes of records and fields', () => {
    expect(schema.tags()).toEqual([
      { path: 'shop.Order', type: 'sr_record', tags: ['SALES'] },
      { path: 'shop.Customer.email', type: 'sr_field', tags: ['PII'] },
    ]);
  });

  test('are added and removed, also by names without a namespace', () => {
    const changed = schema.withTags({
      added: [{ path: 'shop.Order.notes', type: 'sr_field', tags: ['TEXT'] }],
      removed: [
        { path: 'Customer.email', type: 'sr_field', tags: ['PII'] },
        { path: 'Order', type: 'sr_record', tags: ['OTHER'] },
      ],
    });
    expect(parsed(changed).tags()).toEqual([
      { path: 'shop.Order', type: 'sr_record', tags: ['SALES'] },
      { path: 'shop.Order.notes', type: 'sr_field', tags: ['TEXT'] },
    ]);
    expect(changed).not.toContain('PII');
    expect(schema.withTags({ added: [{ path: 'shop.None', type: 'sr_record', tags: ['X'] }], removed: [] })).toEqual({
      problem: "No matching path 'shop.None' found in the schema",
    });
  });
});
