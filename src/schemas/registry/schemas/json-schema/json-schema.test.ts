import { describe, expect, test } from '@jest/globals';
import { isProblem, type CompatibilityPolicy, type ParsedSchema } from '../schema-type.ts';
import { jsonSchema } from './index.ts';

function parsed(schema: unknown, references: Readonly<Record<string, string>> = {}): ParsedSchema {
  const text = typeof schema === 'string' ? schema : JSON.stringify(schema);
  const result = jsonSchema.parse(text, new Map(Object.entries(references)), true);
  if (isProblem(result)) throw new Error(result.problem);
  return result;
}

const DRAFT_4 = 'http://json-schema.org/draft-04/schema#';

const incompatibilities = (
  reader: unknown,
  writer: unknown,
  policy: CompatibilityPolicy = 'STRICT',
): readonly string[] => parsed(reader).incompatibilities(parsed(writer), policy);

const [string, number, integer] = [{ type: 'string' }, { type: 'number' }, { type: 'integer' }];
/** An object schema that allows additional properties. */
const open = (properties: object, rest: object = {}): object => ({ type: 'object', properties, ...rest });
const closed = (properties: object, rest: object = {}): object =>
  open(properties, { additionalProperties: false, ...rest });

describe('the stored text of a JSON Schema', () => {
  test('has the keys in their order, without white space and escapes', () => {
    expect(parsed('{ "type": "object",\n "description": "caf\\u00e9" }').text).toBe(
      '{"type":"object","description":"café"}',
    );
  });

  test('has sorted keys after normalization', () => {
    const text = '{"type":"object","properties":{"b":{"type":"string"},"a":{}}}';
    expect(parsed(text).normalized().text).toBe('{"properties":{"a":{},"b":{"type":"string"}},"type":"object"}');
  });

  test('keeps an escaped backslash before "u", and escapes control characters as Jackson does', () => {
    const text = String.raw`{"pattern":"[\\u00e0-\\u00ff]","title":"\u001F"}`;
    expect(parsed(text.replace('001F', '001f')).text).toBe(text);
  });

  test.each([
    ['1.0', '1.0'],
    ['1e3', '1E+3'],
    ['1.50E-2', '0.0150'],
    ['0.00000001', '1E-8'],
    ['-12.5e-9', '-1.25E-8'],
    ['12e-2', '0.12'],
    ['-0.0', '0.0'],
    ['-0', '0'],
    ['123456789012345678901234567890', '123456789012345678901234567890'],
  ])('has the number %s as the BigDecimal %s', (given, stored) => {
    expect(parsed(`{"default":${given}}`).text).toBe(`{"default":${stored}}`);
  });

  test('may repeat the values of an enum', () => {
    expect(parsed('{"enum":["a","a"]}').text).toBe('{"enum":["a","a"]}');
  });

  test.each<[string, object]>([
    ['an empty list of required properties in draft 4', { $schema: DRAFT_4, type: 'object', required: [] }],
    ['empty lists', { type: [], enum: [], allOf: [], anyOf: [], oneOf: [], items: [] }],
    ['a negative limit', { type: 'string', minLength: -1 }],
    ['an exclusive limit without the limit', { $schema: DRAFT_4, exclusiveMinimum: true }],
    ['a pattern that only Java supports', { type: 'string', pattern: '(?i)a++' }],
    ['a default value that would be an invalid schema', { default: { pattern: '[', $ref: 'a b' } }],
    ['an $id with a fragment', { $id: 'http://example.com/a%20b.json#' }],
  ])('may have %s', (_, schema) => {
    expect(parsed(schema).text).toBe(JSON.stringify(schema));
  });

  test.each<[string, object]>([
    ['#: [ is not a regular expression', { type: 'object', properties: { a: { pattern: '[' } } }],
    ['#: (a is not a regular expression', { type: 'object', patternProperties: { '(a': {} } }],
    ['#: My order is not a URI', { $id: 'My order' }],
    ['#: My order is not a URI', { $schema: DRAFT_4, id: 'My order' }],
    ['#: #/definitions/a b is not a URI', { $ref: '#/definitions/a b', definitions: { 'a b': {} } }],
  ])('is refused: %s', (problem, schema) => {
    expect(() => parsed(schema)).toThrow(problem);
  });

  test('can be true or false', () => {
    expect(parsed('true').text).toBe('true');
    expect(parsed(' false ').text).toBe('false');
  });
});

test.each([
  ['a text that is not JSON', '{"type":', 'Unexpected end-of-input'],
  ['a number', '1', 'expected an object or boolean at the root'],
  ['an unknown type', '{"type":"text"}', '#/type'],
  ['a keyword with a wrong value', '{"maxLength":"1"}', '#/maxLength must be integer'],
  ['an unresolved reference', '{"$ref":"#/definitions/a"}', 'unable to resolve reference #/definitions/a'],
  ['a keyword of another draft', '{"$schema":"http://json-schema.org/draft-04/schema#","exclusiveMinimum":1}', '#'],
])('%s is refused', (_what, text, problem) => {
  expect(jsonSchema.parse(text, new Map(), true)).toEqual({ problem: expect.stringContaining(problem) });
});

describe('a reader with the schema', () => {
  test.each<[what: string, reader: unknown, writer: unknown]>([
    [
      'another title, description and default',
      { ...string, title: 'b', default: 'x' },
      { ...string, description: 'a' },
    ],
    ['a greater maximum length', { ...string, maxLength: 9 }, { ...string, maxLength: 5 }],
    ['a dropped minimum', number, { ...number, minimum: 1 }],
    ['a divisor of multipleOf', { ...number, multipleOf: 5 }, { ...number, multipleOf: 10 }],
    ['a dropped pattern', string, { ...string, pattern: 'a' }],
    ['an integer as a number', number, integer],
    ['a type that becomes one of several', { type: ['string', 'null'] }, string],
    ['a property that is no longer required', open({ a: string }), open({ a: string }, { required: ['a'] })],
    [
      'a required property that has a default',
      open({ a: { ...string, default: '' } }, { required: ['a'] }),
      open({ a: { ...string, default: '' } }),
    ],
    ['an enum with an added value', { enum: ['a', 'b'] }, { enum: ['a'] }],
    ['more members of a oneOf', { oneOf: [string, integer, { type: 'null' }] }, { oneOf: [string, integer] }],
    ['fewer members of an allOf', { allOf: [string] }, { allOf: [string, { ...string, maxLength: 5 }] }],
    ['a property added to a closed model', closed({ a: string, b: string }), closed({ a: string })],
    ['a property without limits added to an open model', open({ a: string, b: {} }), open({ a: string })],
    ['a property removed from an open model', open({ a: string }), open({ a: string, b: string })],
    ['a forbidden property removed from a closed model', closed({ a: string }), closed({ a: string, b: false })],
    ['additional properties that become allowed', open({ a: string }), closed({ a: string })],
    [
      'a new property that the schema for additional properties covers',
      open({ a: string, b: string }, { additionalProperties: string }),
      open({ a: string }, { additionalProperties: string }),
    ],
    [
      'a new property that a pattern covers',
      closed({ a: string }, { patternProperties: { '^x': string } }),
      closed({ a: string, x1: string }, { patternProperties: { '^x': string } }),
    ],
    [
      'an item added to a closed model',
      { type: 'array', items: [string, string], additionalItems: false },
      { type: 'array', items: [string], additionalItems: false },
    ],
    ['a recursive schema', open({ next: { $ref: '#' }, size: number }), open({ next: { $ref: '#' }, size: integer })],
  ])('reads %s', (_what, reader, writer) => {
    expect(incompatibilities(reader, writer)).toEqual([]);
  });

  test.each<[what: string, reader: unknown, writer: unknown, errorType: string, path: string]>([
    ['another type', string, integer, 'TYPE_CHANGED', '#/'],
    ['a number as an integer', integer, number, 'TYPE_NARROWED', '#/'],
    [
      'a smaller maximum length',
      { ...string, maxLength: 5 },
      { ...string, maxLength: 9 },
      'MAX_LENGTH_DECREASED',
      '#/maxLength',
    ],
    ['an added minimum', { ...number, minimum: 1 }, number, 'MINIMUM_ADDED', '#/minimum'],
    [
      'a multiple of multipleOf',
      { ...number, multipleOf: 10 },
      { ...number, multipleOf: 5 },
      'MULTIPLE_OF_EXPANDED',
      '#/multipleOf',
    ],
    ['an added pattern', { ...string, pattern: 'a' }, string, 'PATTERN_ADDED', '#/pattern'],
    ['another pattern', { ...string, pattern: 'a' }, { ...string, pattern: 'b' }, 'PATTERN_CHANGED', '#/pattern'],
    [
      'a property that becomes required',
      open({ a: string }, { required: ['a'] }),
      open({ a: string }),
      'REQUIRED_ATTRIBUTE_ADDED',
      '#/required/a',
    ],
    ['an enum with a removed value', { enum: ['a'] }, { enum: ['a', 'b'] }, 'ENUM_ARRAY_NARROWED', '#/enum'],
    [
      'fewer members of a oneOf',
      { oneOf: [string, integer] },
      { oneOf: [string, integer, { type: 'null' }] },
      'SUM_TYPE_NARROWED',
      '#/',
    ],
    [
      'more members of an allOf',
      {
        allOf: [
          { minLength: 1, ...string },
          { ...string, maxLength: 5 },
        ],
      },
      { allOf: [{ minLength: 1, ...string }] },
      'PRODUCT_TYPE_EXTENDED',
      '#/',
    ],
    [
      'a property added to an open model',
      open({ a: string, b: string }),
      open({ a: string }),
      'OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL',
      '#/properties/b',
    ],
    [
      'a required property added to a closed model',
      closed({ a: string, b: string }, { required: ['b'] }),
      closed({ a: string }),
      'REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL',
      '#/properties/b',
    ],
    [
      'a property removed from a closed model',
      closed({ a: string }),
      closed({ a: string, b: string }),
      'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL',
      '#/properties/b',
    ],
    [
      'additional properties that become forbidden',
      closed({ a: string }),
      open({ a: string }),
      'ADDITIONAL_PROPERTIES_REMOVED',
      '#/additionalProperties',
    ],
    [
      'an item added to an open model',
      { type: 'array', items: [string, string] },
      { type: 'array', items: [string] },
      'ITEM_ADDED_TO_OPEN_CONTENT_MODEL',
      '#/items/1',
    ],
  ])('does not read %s', (_what, reader, writer, errorType, path) => {
    const [message, ...others] = incompatibilities(reader, writer);
    expect(others).toEqual([]);
    expect(message).toContain(`errorType:"${errorType}"`);
    expect(message).toContain(`'${path}'`);
  });

  test('does not read a property that the schema for additional properties does not cover', () => {
    const model = (properties: object): object => open(properties, { additionalProperties: string });
    expect(incompatibilities(model({ a: integer }), model({}))).toContainEqual(
      expect.stringContaining('PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL'),
    );
  });

  test('can change between open and closed content models with the policy LENIENT', () => {
    expect(incompatibilities(open({ a: string, b: string }), open({ a: string }), 'LENIENT')).toEqual([]);
    expect(incompatibilities(closed({ a: string }), open({ a: string }), 'LENIENT')).toEqual([]);
    expect(incompatibilities(closed({ a: string }), closed({ a: string, b: string }), 'LENIENT')).toEqual([]);
    expect(incompatibilities(string, integer, 'LENIENT')).toHaveLength(1);
  });

  test('pairs the members of a oneOf in any order, also with members that changed compatibly', () => {
    const [short, long] = [
      { ...string, maxLength: 5 },
      { ...string, maxLength: 9 },
    ];
    expect(incompatibilities({ oneOf: [integer, string, long] }, { oneOf: [long, short, integer] })).toEqual([]);
    expect(incompatibilities({ oneOf: [integer, short, { type: 'null' }] }, { oneOf: [long, short, integer] })).toEqual(
      [expect.stringContaining('COMBINED_TYPE_SUBSCHEMAS_CHANGED')],
    );
  });

  test('compares a schema with a changed type to which 2⁴⁰ paths lead', () => {
    const nested = (leaf: object): object => {
      const definitions: Record<string, object> = { t40: leaf };
      for (let level = 0; level < 40; level++) {
        const next = { $ref: `#/definitions/t${level + 1}` };
        definitions[`t${level}`] = open({ a: next, b: next });
      }
      return { $ref: '#/definitions/t0', definitions };
    };
    expect(incompatibilities(nested(number), nested(integer))).toEqual([]);
    expect(incompatibilities(nested(string), nested(integer))).toContainEqual(
      expect.stringContaining(`'#/${'properties/a/'.repeat(40).slice(0, -1)}'`),
    );
  });

  test('compares the schemas of references by their content', () => {
    const order = open({ by: { $ref: 'customer.json' } });
    const withCustomer = (customer: object): ParsedSchema =>
      parsed(order, { 'customer.json': JSON.stringify(customer) });
    expect(withCustomer(number).incompatibilities(withCustomer(integer), 'STRICT')).toEqual([]);
    expect(withCustomer(integer).incompatibilities(withCustomer(number), 'STRICT')).toEqual([
      expect.stringContaining("'#/properties/by'"),
    ]);
  });
});

describe('tags', () => {
  const tagged = (schema: object, ...tags: readonly string[]) => ({ ...schema, 'confluent:tags': tags });
  const schema = parsed({
    ...open({
      name: tagged(string, 'PII'),
      lines: { type: 'array', items: tagged(open({ price: tagged(number, 'MONEY') }), 'LINE') },
      paid: { oneOf: [string, open({ card: tagged(string, 'PCI') }), { type: 'null' }] },
    }),
    definitions: { by: open({ email: tagged(string, 'PII') }) },
  });
  const tag = (path: string, ...tags: readonly string[]) => ({ path, type: 'sr_field' as const, tags });

  test('are attributes of objects and properties; members of a oneOf are sorted by their kind', () => {
    expect(schema.tags()).toEqual([
      tag('object.name', 'PII'),
      { path: 'object.lines.array.object', type: 'sr_record', tags: ['LINE'] },
      tag('object.lines.array.object.price', 'MONEY'),
      tag('object.paid.oneof.1.object.card', 'PCI'),
      tag('object.definitions.by.object.email', 'PII'),
    ]);
  });

  test('are added and removed', () => {
    const changed = schema.withTags({
      added: [tag('object.paid.oneof.1.object.card', 'NEW')],
      removed: [tag('object.name', 'PII'), tag('object.definitions.by.object.email', 'PII')],
    });
    expect(
      parsed(changed)
        .tags()
        .flatMap(({ tags }) => tags),
    ).toEqual(['LINE', 'MONEY', 'PCI', 'NEW']);
    expect(schema.withTags({ added: [tag('name', 'X')], removed: [] })).toHaveProperty('problem');
  });
});

test('the field check reports names that begin with $$', () => {
  expect(parsed(open({ $$id: string })).fieldProblem()).toContain('$$');
  expect(parsed(open({ id: string })).fieldProblem()).toBeUndefined();
});

describe('a $ref in a subschema with an $id', () => {
  const bundle = ($ref: string, inner: object, outer: object): object => ({
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    $id: 'https://shop.example/order',
    properties: { to: { $ref: 'parts/address' } },
    $defs: {
      state: { $anchor: 'state', ...outer },
      country: outer,
      address: {
        $id: 'parts/address',
        properties: { state: { $ref } },
        $defs: { state: { $anchor: 'state', ...inner }, zip: { $id: 'zip', ...inner } },
      },
    },
  });

  test.each([
    ['#/$defs/state', 'inner'],
    ['#state', 'inner'],
    ['https://shop.example/parts/zip', 'inner'],
    ['../order#state', 'outer'],
    ['#/$defs/country', 'outer'],
  ])('%s refers to the %s definition', (reference, expected) => {
    const breaks = (inner: object, outer: object): boolean =>
      incompatibilities(bundle(reference, inner, outer), bundle(reference, string, string)).length > 0;
    expect([breaks(number, string), breaks(string, number)]).toEqual([expected === 'inner', expected === 'outer']);
  });
});
