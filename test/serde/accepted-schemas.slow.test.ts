/** What the registry accepts, the check of a topic and the encoders of commands, console and proxy can read. */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { checkerOf, httpTransport, RegistryClient, Serde, type SchemaType } from '../../src/schemas/serde/index.ts';
import { startBroker, type TestBroker } from '../../src/test-kit/index.ts';

let broker: TestBroker;
let registry: RegistryClient;
let subjects = 0;

beforeAll(async () => {
  broker = await startBroker({ schemaRegistry: true });
  registry = new RegistryClient(httpTransport({ url: broker.schemaRegistryUrl ?? '' }));
  await registry.request('PUT', '/config', { validateNewSchemas: false });
});
afterAll(() => broker.stop());

/** Registers a schema with its references. */
async function registered(type: SchemaType, schema: unknown, referenced: Record<string, unknown> = {}) {
  const register = async (given: unknown, references: object[]) => {
    const subject = `s${++subjects}`;
    const text = typeof given === 'string' ? given : JSON.stringify(given);
    await registry.request('POST', `/subjects/${subject}/versions`, { schemaType: type, schema: text, references });
    return registry.request<{ subject: string; id: number; schema: string }>('GET', `/subjects/${subject}/versions/1`);
  };
  const texts = new Map<string, string>();
  const references: object[] = [];
  for (const [name, other] of Object.entries(referenced)) {
    const { subject, schema: text } = await register(other, []);
    references.push({ name, subject, version: 1 });
    texts.set(name, text);
  }
  const { id, schema: text } = await register(schema, references);
  const serde = new Serde(registry);
  const checker = await checkerOf({ type, text, references: texts }, (work) => work());
  const decode = async (payload: Buffer) =>
    (await serde.decode(Buffer.concat([Buffer.of(0, 0, 0, 0, id), payload]), undefined, ''))?.value;
  return { checker, decode, encode: await serde.encoder({ id }) };
}

describe('JSON Schema', () => {
  const draft4 = { $schema: 'http://json-schema.org/draft-04/schema#' };
  const draft2019 = { $schema: 'https://json-schema.org/draft/2019-09/schema' };
  const draft2020 = { $schema: 'https://json-schema.org/draft/2020-12/schema' };
  const sized = (type: string) => ({ $id: '#/properties/size', type });
  const branch = (kind: string) => ({ $ref: '#/definitions/any', required: [kind] });
  const strictTree = (anchor: object, reference: object) => ({
    ...anchor,
    $id: 'urn:strict',
    $ref: 'urn:tree',
    unevaluatedProperties: false,
    $defs: { tree: { ...anchor, $id: 'urn:tree', properties: { child: reference } } },
  });

  test.each<[string, unknown, string, string]>([
    ['a class of Java', { pattern: String.raw`^\p{Upper}\-\p{L}+$` }, '"A-é"', '"a-é"'],
    ['a flag of Java', { patternProperties: { '(?i)^id$': { type: 'integer' } } }, '{"ID":1}', '{"ID":"1"}'],
    ['a pattern of only JavaScript', { pattern: '^[^[]+$' }, '"a"', '"["'],
    ['a no-break space', { pattern: String.raw`^\w+\s\w+$` }, String.raw`"a\u00a0b"`, '"ab"'],
    ['a control character of JavaScript', { pattern: String.raw`^a\cj$` }, String.raw`"a\n"`, '"aj"'],
    ['two ampersands in a class', { pattern: '^[a-z&&!]+$' }, '"a&b"', '"A"'],
    ['a class that is wider in JavaScript', { pattern: String.raw`^\p{Lower}+$` }, '"é"', '"É"'],
    ['nullable without a type', { nullable: true, allOf: [{ type: 'string' }] }, '"a"', '1'],
    ['nullable around a subschema', { nullable: true, allOf: [{ type: 'string' }] }, 'null', '1'],
    ['nullable with a type', { nullable: true, type: 'string' }, 'null', '1'],
    ['other keywords of OpenAPI', { discriminator: 'a', id: 5, $async: true, type: 'string' }, '"a"', '1'],
    ['a boolean exclusiveMinimum', { ...draft4, minimum: 1, exclusiveMinimum: true }, '2', '1'],
    ['a repeated $id', { properties: { a: sized('string'), b: sized('integer') } }, '{"a":"","b":1}', '{"b":""}'],
    ['a small multipleOf', { multipleOf: 1e-8 }, '20999999.97690001', '1.5e-8'],
    ['an empty enum', { properties: { a: { enum: [] } } }, '{}', '{"a":1}'],
    ['objects in an enum', { enum: [{ a: 1, b: [2] }] }, '{"b":[2.0],"a":1}', '{"a":1,"b":["2"]}'],
    ['unique ids of 64 bits', { uniqueItems: true }, '[9007199254740992,9007199254740993]', '[1,1.0]'],
    ['a limit of 64 bits', '{"exclusiveMaximum":9223372036854775808}', '9223372036854775807', '9223372036854775808'],
    ['characters of two units', { minLength: 2, maxLength: 2 }, '"😀😀"', '"😀"'],
    ['a property named as a method', { required: ['toString'] }, '{"toString":1}', '{}'],
    ['a keyword of a later draft', { ...draft4, const: 1, maximum: 2 }, '2', '3'],
    ['keywords beside $ref', { definitions: { any: { type: 'object' } }, ...branch('a') }, '{}', '1'],
    ['keywords beside $ref in oneOf', { definitions: { any: {} }, oneOf: ['a', 'b'].map(branch) }, '{"a":1}', '{}'],
    ['the meta-schema', { $ref: 'http://json-schema.org/draft-07/schema#' }, '{"type":"null"}', '{"type":1}'],
    ['a tuple', { items: [{ type: 'string' }], additionalItems: false }, '["a"]', '["a",1]'],
    ['a condition', { if: { minimum: 5 }, then: { const: 7 }, else: false }, '7', '1'],
    ['dependencies', { dependencies: { a: ['b'], b: { maxProperties: 2 } } }, '{"a":1,"b":1}', '{"a":1}'],
    ['names', { propertyNames: { not: { const: 'a' } }, additionalProperties: { const: 1 } }, '{"b":1}', '{"a":1}'],
    ['a count of items', { ...draft2019, contains: { const: 1 }, maxContains: 1 }, '[1,2]', '[1,1]'],
    ['unevaluated items', { ...draft2020, anyOf: [{ prefixItems: [{}] }], unevaluatedItems: false }, '[1]', '[1,2]'],
    [
      '$recursiveRef',
      { ...draft2019, ...strictTree({ $recursiveAnchor: true }, { $recursiveRef: '#' }) },
      '{"child":{}}',
      '{"child":{"a":1}}',
    ],
    [
      '$dynamicRef',
      { ...draft2020, ...strictTree({ $dynamicAnchor: 'node' }, { $dynamicRef: '#node' }) },
      '{"child":{}}',
      '{"child":{"a":1}}',
    ],
  ])('with %s tells a good value from a bad one', async (_, schema, good, bad) => {
    const { checker, encode } = await registered('JSON', schema);
    expect(() => checker.check(Buffer.from(good))).not.toThrow();
    expect(encode(undefined, Buffer.from(good)).toString('utf8', 5)).toBe(good);
    expect(() => checker.check(Buffer.from(bad))).toThrow(/must|not allowed|invalid/);
    expect(() => encode(undefined, Buffer.from(bad))).toThrow(/does not fit/);
  });

  test('reads two references that contain the same type', async () => {
    const holder = (name: string) => ({ properties: { [name]: { $id: 'urn:money', type: 'number' } } });
    const references = { 'a.json': holder('a'), 'b.json': holder('b') };
    const { encode } = await registered('JSON', { allOf: [{ $ref: 'a.json' }, { $ref: 'b.json' }] }, references);
    expect(() => encode({ a: 1, b: 2 })).not.toThrow();
    expect(() => encode({ b: '2' })).toThrow('/b must be number');
  });
});

describe('Avro', () => {
  const record = (name: string, fields: Record<string, unknown>) => ({
    type: 'record',
    name,
    fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
  });

  test('keeps the names of older registries', async () => {
    const size = { type: 'enum', name: 'größe', symbols: ['x-small', '2 large'] };
    const fields = { 'order-id': 'int', size: ['null', size], next: ['null', 'my-db.1st.Value'] };
    const { checker, encode, decode } = await registered('AVRO', record('my-db.1st.Value', fields));
    const next = { 'order-id': 2, size: null, next: null };
    const payload = encode({ 'order-id': 1, size: { 'my-db.1st.größe': '2 large' }, next }).subarray(5);
    expect(payload.toString('hex')).toBe('02020202040000');
    expect(await decode(payload)).toEqual({ 'order-id': 1, size: '2 large', next });
    expect(checker.recordName(payload)).toBe('my-db.1st.Value');
    expect(() => checker.check(Buffer.alloc(0))).toThrow('order-id: the bytes end too early');
  });

  test('reads two references that contain the same type, and an empty union', async () => {
    const money = record('Money', { cents: 'int' });
    const references = { Bill: record('Bill', { sum: money }), Tip: record('Tip', { sum: money }) };
    const schema = record('Order', { bill: 'Bill', tip: 'Tip', none: { type: 'array', items: [] } });
    const { decode } = await registered('AVRO', schema, references);
    expect(await decode(Buffer.of(2, 4, 0))).toEqual({
      bill: { sum: { cents: 1 } },
      tip: { sum: { cents: 2 } },
      none: [],
    });
  });
});

describe('Protobuf', () => {
  const GROUP = '000b1201610c';
  const URL = 'required string url = 2;';

  test.each<[string, string, string, unknown]>([
    ['a group', `message A { repeated group Hit = 1 { ${URL} } }`, GROUP, { hit: [{ url: 'a' }] }],
    [
      'a group in a oneof',
      `message A { oneof o { group Hit = 1 { ${URL} } int32 n = 3; group None = 4 {} } }`,
      GROUP,
      { hit: { url: 'a' }, n: null, none: null },
    ],
    [
      'a group that was registered as a descriptor',
      `message A { required Hit hit = 1; message Hit { ${URL} } }`,
      GROUP,
      { hit: { url: 'a' } },
    ],
    [
      'a message after a group',
      `message A { optional group Hit = 1 { ${URL} } message B { optional int32 n = 1; } }`,
      '0400000807',
      { n: 7 },
    ],
    ['text in Latin-1', 'message A { optional string s = 1; }', '000a01e9', { s: expect.any(String) }],
    [
      'a weak import and an option of its own',
      `import weak "google/protobuf/empty.proto"; message A { optional google.protobuf.Empty e = 1; }
       extend google.protobuf.FieldOptions { optional string unit = 5000; }`,
      '000a00',
      { e: {} },
    ],
  ])('reads %s of proto2', async (_, schema, hex, value) => {
    const { checker, decode } = await registered('PROTOBUF', `syntax = "proto2"; ${schema}`);
    const payload = Buffer.from(hex, 'hex');
    expect(() => checker.check(payload)).not.toThrow();
    expect(await decode(payload)).toEqual(value);
    expect(() => checker.check(payload.subarray(0, -1))).toThrow(/out of range/);
  });

  test('reads two references that contain the same type', async () => {
    const file = (rest: string): string => `syntax = "proto3"; package shop; ${rest}`;
    const holder = (name: string): string =>
      file(`message Money { int32 cents = 1; } message ${name} { Money sum = 1; }`);
    const schema = file('import "bill.proto"; import "tip.proto"; message Order { Bill bill = 1; Tip tip = 2; }');
    const { encode, decode } = await registered('PROTOBUF', schema, {
      'bill.proto': holder('Bill'),
      'tip.proto': holder('Tip'),
    });
    const order = { bill: { sum: { cents: 0 } }, tip: { sum: { cents: 2 } } };
    expect(await decode(encode(order).subarray(5))).toEqual(order);
  });
});
