import { describe, expect, test } from '@jest/globals';
import protobuf from 'protobufjs';
import { fc } from '../../../test/support/fast-check.ts';
import { checkerOf } from './checker.ts';
import type { Checker, SchemaType } from './codec.ts';
import { attempt } from './codecs/objects.ts';

function compile(type: SchemaType, schema: string | object): Promise<Checker> {
  const text = typeof schema === 'string' ? schema : JSON.stringify(schema);
  return checkerOf({ type, text, references: new Map() }, (work) => work());
}

const record = (name: string, ...types: readonly unknown[]): object => ({
  type: 'record',
  name,
  fields: types.map((type, at) => ({ name: `f${at}`, type })),
});
/** Each level has the one below it twice. */
const doubling = (levels: number): object =>
  levels === 0 ? record('R0', 'null') : record(`R${levels}`, doubling(levels - 1), `R${levels - 1}`);

describe('maxSteps', () => {
  test.each<[string, SchemaType, string | object]>([
    ['an Avro record with an array', 'AVRO', record('Order', 'string', { type: 'array', items: ['null', 'long'] })],
    ['a recursive Protobuf message', 'PROTOBUF', 'syntax = "proto3"; message Node { repeated Node nodes = 1; }'],
    ['a JSON Schema with a reference', 'JSON', { items: { $ref: '#/$defs/id' }, $defs: { id: { enum: ['a', 'b'] } } }],
  ])('is small for %s', async (_, type, schema) => {
    expect((await compile(type, schema)).maxSteps(1024)).toBeLessThan(100_000);
  });

  test.each<[string, SchemaType, string | object]>([
    ['Avro records that double at each level', 'AVRO', doubling(40)],
    ['a recursive Avro record', 'AVRO', record('Node', ['null', 'Node'])],
    ['a pattern', 'JSON', { properties: { id: { pattern: '^(a+)+$' } } }],
    ['a pattern behind a reference', 'JSON', { $ref: '#/$defs/id', $defs: { id: { pattern: '^(a+)+$' } } }],
    ['a recursive JSON Schema', 'JSON', { items: { $ref: '#' } }],
    ['a reference without a target', 'JSON', { items: { $ref: '#/$defs/missing' } }],
    ['a constant that is no text', 'JSON', { const: [] }],
    ['unique items', 'JSON', { uniqueItems: true }],
  ])('has no bound for %s', async (_, type, schema) => {
    expect((await compile(type, schema)).maxSteps(1024)).toBe(Infinity);
  });

  test('counts the elements without bytes that an Avro array may have', async () => {
    expect((await compile('AVRO', { type: 'array', items: 'null' })).maxSteps(3)).toBeGreaterThan(10_000);
  });
});

test.each([
  ['is longer than the record', [8, 97]],
  ['has a negative length', [1]],
])('an Avro check refuses text that %s', async (_, bytes) => {
  const checker = await compile('AVRO', record('Order', 'string'));
  expect(() => checker.check(Buffer.from(bytes))).toThrow();
});

test.each([
  'syntax = "proto3"; message M { string a = 1; int64 b = 2; M c = 3; repeated int32 d = 4; map<string, M> e = 5; bool f = 6; }',
  'syntax = "proto2"; message M { optional string a = 1; optional sint32 b = 2; optional N c = 3; } message N { required bool b = 2; }',
])('a Protobuf check passes only what the decoder reads, for %s', async (schema) => {
  const checker = await compile('PROTOBUF', schema);
  const type = protobuf.parse(schema).root.lookupType('M');
  const tags = [0x0a, 0x10, 0x1a, 0x20, 0x22, 0x2a, 0x30];
  const pieces = fc.constantFrom(
    ...[...tags, 0, 1, 2, 3, 0x80, 0xc3].map((byte) => [byte]),
    Array<number>(9).fill(0x80),
  );
  await fc.assert(
    fc.property(fc.constantFrom(...tags), fc.array(pieces, { maxLength: 5 }), (tag, rest) => {
      const bytes = Buffer.from([tag, ...rest.flat()]);
      const passes = attempt(() => [checker.check(Buffer.concat([Buffer.of(0), bytes]))]) !== undefined;
      expect(passes && attempt(() => type.decode(bytes)) === undefined).toBe(false);
    }),
    { numRuns: 5_000 },
  );
});
