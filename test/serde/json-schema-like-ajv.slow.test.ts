/** Compares the check of JSON records with ajv, which Confluent's serializer for JavaScript uses. */
import { expect, test } from '@jest/globals';
import { Ajv } from 'ajv';
import { Ajv2019 } from 'ajv/dist/2019.js';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { checkerOf } from '../../src/schemas/serde/index.ts';
import { fc } from '../support/fast-check.ts';

const name = fc.constantFrom('a', 'b', 'ab', '1');
const names = fc.uniqueArray(name, { maxLength: 2 });
const number = fc.constantFrom(-1, 0, 0.5, 1, 2, 3, 4.5);
const size = fc.nat(3);
const pattern = fc.constantFrom('^a', 'b$', String.raw`^\d+$`, '^[a-z]{2}$', '^.$');
const type = fc.constantFrom('null', 'boolean', 'string', 'number', 'integer', 'array', 'object');
const listOf = <T>(item: fc.Arbitrary<T>): fc.Arbitrary<T[]> => fc.array(item, { minLength: 1, maxLength: 3 });
const mapOf = <T>(key: fc.Arbitrary<string>, item: fc.Arbitrary<T>): fc.Arbitrary<object> =>
  fc.dictionary(key, item, { maxKeys: 3, noNullPrototype: true });

const scalar = fc.oneof(name, number, fc.constantFrom(null, true, false, '', 'é😀'));
const around = (inner: fc.Arbitrary<unknown>): fc.Arbitrary<unknown> =>
  fc.oneof(scalar, fc.array(inner, { maxLength: 3 }), mapOf(name, inner));
const value = around(around(scalar));

type Keywords = Readonly<Record<string, fc.Arbitrary<unknown>>>;
type KeywordsOf = (inner: fc.Arbitrary<unknown>) => readonly Keywords[];

const each = (keywords: string, given: fc.Arbitrary<unknown>): Keywords[] =>
  keywords.split(' ').map((keyword) => ({ [keyword]: given }));

const common: KeywordsOf = (inner) => [
  { type: fc.oneof(type, fc.uniqueArray(type, { minLength: 1, maxLength: 3 })) },
  { const: value },
  { enum: listOf(value) },
  { multipleOf: fc.constantFrom(0.5, 1.5, 2) },
  { pattern },
  { uniqueItems: fc.boolean() },
  { required: names },
  ...each('minimum maximum exclusiveMinimum exclusiveMaximum', number),
  ...each('minLength maxLength minItems maxItems minProperties maxProperties', size),
  ...each('items additionalProperties propertyNames not', inner),
  ...each('allOf anyOf oneOf', listOf(inner)),
  { properties: mapOf(name, inner) },
  { patternProperties: mapOf(pattern, inner) },
  { dependencies: mapOf(name, fc.oneof(names, inner)) },
  { if: inner, then: inner, else: inner },
];
const tuples: KeywordsOf = (inner) => [{ items: listOf(inner), additionalItems: inner }];
const since2019: KeywordsOf = (inner) => [
  { dependentRequired: mapOf(name, names) },
  { dependentSchemas: mapOf(name, inner) },
];
const since2020: KeywordsOf = (inner) => [{ prefixItems: listOf(inner) }];

function schemaOf(groups: readonly KeywordsOf[], leaf: fc.Arbitrary<unknown>, depth: number): fc.Arbitrary<object> {
  const inner = depth === 0 ? leaf : fc.oneof(leaf, schemaOf(groups, leaf, depth - 1));
  const keyword = fc.oneof(...groups.flatMap((group) => group(inner)).map((keywords) => fc.record(keywords)));
  return listOf(keyword).map((parts) => Object.fromEntries(parts.flatMap((part) => Object.entries(part))));
}

test.each([
  ['http://json-schema.org/draft-07/schema#', Ajv, [common, tuples]],
  ['https://json-schema.org/draft/2019-09/schema', Ajv2019, [common, tuples, since2019]],
  ['https://json-schema.org/draft/2020-12/schema', Ajv2020, [common, since2019, since2020]],
])('a schema of %s accepts and refuses the same values as in ajv', async ($schema, Validator, groups) => {
  const ajv = new Validator({ strict: false, validateSchema: false });
  // ajv's record of evaluated properties throws for some schemas with patternProperties.
  ajv.opts.unevaluated = false;
  const leaf = fc.oneof(fc.boolean(), fc.record({ type }));
  const root = schemaOf(groups, fc.oneof(leaf, fc.constant({ $ref: '#/definitions/shared' })), 2);
  const values = fc.array(value, { minLength: 20, maxLength: 20 });
  const property = fc.asyncProperty(root, schemaOf(groups, leaf, 0), values, async (keywords, shared, samples) => {
    const text = JSON.stringify({ $schema, ...keywords, definitions: { shared } });
    const checker = await checkerOf({ type: 'JSON', text, references: new Map() }, (work) => work());
    const fits = ajv.compile(JSON.parse(text) as object);
    for (const sample of samples.map((it) => JSON.stringify(it))) {
      const check = (): void => checker.check(Buffer.from(sample));
      if (fits(JSON.parse(sample))) check();
      else expect(check).toThrow(/must|not allowed|invalid/);
    }
  });
  await fc.assert(property, { numRuns: 150 });
});
