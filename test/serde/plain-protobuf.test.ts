import { expect, test } from '@jest/globals';
import protobuf from 'protobufjs';
import { plainMessage } from '../../src/services/serde/codecs/protobuf-plain.ts';
import { viaProtoJson } from '../../src/services/serde/codecs/protobuf-values.ts';
import { fc } from '../support/fast-check.ts';

const SCALARS =
  'double float int32 int64 uint32 uint64 sint32 sint64 fixed32 fixed64 sfixed32 sfixed64 bool string Kind Inner'.split(
    ' ',
  );
const edge = fc.constantFrom<unknown>(
  0,
  -0,
  -1,
  2 ** 31,
  -(2 ** 31),
  2 ** 32,
  2 ** 53 - 1,
  1 - 2 ** 53,
  2 ** 53,
  1e-50,
  1e39,
  '',
  'A',
  'B',
  '7',
  '\ud800',
  true,
  false,
  null,
  {},
  { a: 0 },
  { a: 5 },
  { b: 1 },
);
const single = fc.oneof(edge, fc.integer(), fc.maxSafeInteger(), fc.double(), fc.string());
const value = fc.oneof(
  single,
  fc.array(single, { maxLength: 2 }),
  fc.dictionary(fc.constantFrom('', '1', 'k'), single),
);

test.each(SCALARS)('a field of type %s has the same bytes in one pass as through ProtoJSON', (name) => {
  const fields = `${name} plain = 1; optional ${name} chosen = 2; repeated ${name} list = 3; map<string, ${name}> table = 4;`;
  const text = `syntax = "proto3"; enum Kind { A = 0; B = 1; } message Inner { int32 a = 1; } message Outer { ${fields} }`;
  const type = protobuf.parse(text).root.resolveAll().lookup('Outer') as protobuf.Type;
  let compared = 0;
  fc.assert(
    fc.property(fc.constantFrom('plain', 'chosen', 'list', 'table'), value, (field, given) => {
      const message = plainMessage(type, { [field]: given });
      if (message === undefined) return;
      compared++;
      expect(type.encode(message).finish()).toEqual(type.encode(viaProtoJson(type, { [field]: given })).finish());
    }),
    { numRuns: 1_500 },
  );
  expect(compared).toBeGreaterThan(10);
});
