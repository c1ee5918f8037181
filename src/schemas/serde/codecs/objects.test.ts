import { expect, test } from '@jest/globals';
import { fc } from '../../../../test/support/fast-check.ts';
import { avroCodec } from './avro.ts';
import { fieldConverter } from './objects.ts';

const names = fc.oneof(
  fc.string({ unit: 'binary' }),
  fc.string({ unit: fc.constantFrom(...'"\'`\\[]{}$;,\n\u2028a'.split('')) }),
  fc.constantFrom('__proto__', 'constructor', 'toString', 'source', 'option'),
);

test('a field of any name is converted', async () => {
  await fc.assert(
    fc.property(fc.uniqueArray(names), (all) => {
      const convert = fieldConverter<number>(
        all.map((name) => ({ from: name, to: name, convert: (value, more) => Number(value) + more })),
      );
      const converted = convert(Object.fromEntries(all.map((name, at) => [name, at])), 1);
      expect(Object.entries(converted)).toEqual(
        Object.entries(Object.fromEntries(all.map((name, at) => [name, at + 1]))),
      );
    }),
  );
});

test.each(['toString', 'constructor', '__proto__'])('a missing field of the name %s gets its default', (name) => {
  const text = JSON.stringify({ type: 'record', name: 'Order', fields: [{ name, type: 'int', default: 7 }] });
  const codec = avroCodec({ type: 'AVRO', text, references: new Map() });
  const { value } = codec.decode(Buffer.from(codec.encoder(undefined)({})));
  expect(Object.entries(value as object)).toEqual([[name, 7]]);
});

test('an Avro value of a megabyte is encoded whole', () => {
  const codec = avroCodec({ type: 'AVRO', text: '"string"', references: new Map() });
  const value = 'coffee'.repeat(200_000);
  expect(codec.decode(Buffer.from(codec.encoder(undefined)(value))).value).toBe(value);
});
