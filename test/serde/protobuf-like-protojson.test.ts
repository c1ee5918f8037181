import { expect, test } from '@jest/globals';
import protobuf from 'protobufjs';
import protojson from 'protobufjs/ext/protojson.js';
import { attempt } from '../../src/schemas/serde/codecs/objects.ts';
import { toMessage } from '../../src/schemas/serde/codecs/protobuf-writing.ts';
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

test.each(SCALARS)('a field of type %s has the same bytes as with the ProtoJSON of protobufjs', async (name) => {
  const fields = `${name} plain = 1; optional ${name} chosen = 2; repeated ${name} list = 3; map<string, ${name}> table = 4;`;
  const text = `syntax = "proto3"; enum Kind { A = 0; B = 1; } message Inner { int32 a = 1; } message Outer { ${fields} }`;
  const type = protobuf.parse(text).root.resolveAll().lookup('Outer') as protobuf.Type;
  let compared = 0;
  await fc.assert(
    fc.property(fc.constantFrom('plain', 'chosen', 'list', 'table'), value, (field, given) => {
      const bytesBy = (convert: typeof toMessage): unknown =>
        attempt(() => type.encode(convert(type, { [field]: given })).finish());
      const own = bytesBy(toMessage);
      // protobufjs drops -0.0, takes numbers that are not exact, and refuses NaN as a number.
      if (
        [given, ...Object.values((given ?? {}) as Record<string, unknown>)].some(
          (each) => typeof each === 'number' && (Object.is(each, -0) || !(Math.abs(each) < 2 ** 53)),
        )
      )
        return;
      if (own !== undefined) compared++;
      expect(own).toEqual(bytesBy(protojson.fromJson));
    }),
    { numRuns: 600 },
  );
  expect(compared).toBeGreaterThan(10);
});
