import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import avsc from 'avsc';
import {
  checkedTime,
  exactJson,
  httpTransport,
  parseExactJson,
  RegistryClient,
  Serde,
} from '../../src/schemas/serde/index.ts';
import { startBroker, type TestBroker } from '../../src/test-kit/index.ts';
import { fc } from '../support/fast-check.ts';

let broker: TestBroker;
let registry: RegistryClient;
let serde: Serde;
let subjects = 0;

beforeAll(async () => {
  broker = await startBroker({ schemaRegistry: true, security: true });
  const { username = '', password = '', ca } = broker.security ?? {};
  registry = new RegistryClient(
    httpTransport({ url: broker.schemaRegistryUrl ?? '', credentials: `${username}:${password}`, tls: { ca } }),
  );
  serde = new Serde(registry);
});
afterAll(() => broker.stop());

/** Resolves to the new subject. */
async function register(schemaType: string, schema: unknown, referenced: Record<string, string> = {}): Promise<string> {
  const subject = `a/b ${++subjects}`;
  await registry.request('POST', `/subjects/${encodeURIComponent(subject)}/versions`, {
    schemaType,
    schema: schemaType === 'PROTOBUF' ? schema : exactJson(schema),
    references: Object.entries(referenced).map(([name, other]) => ({ name, subject: other, version: 1 })),
  });
  return subject;
}

const encoderOf = async (...schema: Parameters<typeof register>) =>
  serde.encoder({ subject: await register(...schema) });
const valueOf = async (bytes: Buffer): Promise<unknown> => (await serde.decode(bytes, undefined, ''))?.value;
const record = (name: string, fields: Record<string, unknown>) => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
});
const logical = (logicalType: string, type: string, size?: number) => ({
  type,
  logicalType,
  ...(size && { name: 'F', size }),
});
const UUID = '123e4567-e89b-12d3-a456-426614174000';
const color = { type: 'enum', name: 'x.Color', symbols: ['RED'] };
const decimal = { type: 'bytes', logicalType: 'decimal', precision: 24, scale: 2 };

describe('the client of a registry', () => {
  test('reports the status and code of an error', async () => {
    await expect(serde.encoder({ subject: 'none' })).rejects.toMatchObject({ status: 404, code: 40401 });
  });

  test('needs the CA and the password, and does not show the password', async () => {
    const url = (broker.schemaRegistryUrl ?? '').replace('//', '//test:secret@');
    const list = (ca?: string) => new RegistryClient(httpTransport({ url, tls: { ca } })).request('GET', '/subjects');
    await expect(list()).rejects.toThrow(/cannot be reached at https:..127.*certificate/);
    await expect(list(broker.security?.ca)).rejects.toMatchObject({ status: 401 });
  });
});

describe('Avro', () => {
  test.each<[unknown, unknown, string, unknown]>([
    ['long', 2n ** 63n - 1n, 'feffffffffffffffff01', 2n ** 63n - 1n],
    ['long', '-2', '03', -2],
    ['float', 0.1, 'cdcccc3d', 0.1],
    ['double', -Infinity, '000000000000f0ff', '-Infinity'],
    ['bytes', Buffer.from([255]), '02ff', '/w=='],
    [decimal, 1.28, '040080', '1.28'],
    [decimal, '-1.280', '0280', '-1.28'],
    [decimal, parseExactJson('184467440737095516.16'), '12010000000000000000', '184467440737095516.16'],
    [{ ...decimal, type: 'fixed', name: 'F', size: 3, precision: 5 }, -0.01, 'ffffff', '-0.01'],
    [{ type: 'long', logicalType: 'timestamp-millis' }, new Date(1), '02', '1970-01-01T00:00:00.001Z'],
    [{ type: 'long', logicalType: 'timestamp-micros' }, 2, '04', '1970-01-01T00:00:00.000002Z'],
    [{ type: 'int', logicalType: 'date' }, '1970-01-03', '04', '1970-01-03'],
    [['null', 'long', 'string'], '1', '040231', '1'],
    [['null', 'long', 'string'], 1, '0202', 1],
    [logical('time-millis', 'int'), '00:00:01', 'd00f', '00:00:01.000'],
    [logical('time-micros', 'long'), '00:00:00.000001', '02', '00:00:00.000001'],
    [logical('timestamp-nanos', 'long'), -1, '01', '1969-12-31T23:59:59.999999999Z'],
    [logical('timestamp-millis', 'long'), '1970-01-01T01:00:00+01:00', '00', '1970-01-01T00:00:00.000Z'],
    [logical('timestamp-millis', 'long'), 2n ** 62n, '80808080808080808001', 2n ** 62n],
    [logical('local-timestamp-millis', 'long'), '1970-01-01T00:00:01', 'd00f', '1970-01-01T00:00:01.000'],
    [logical('date', 'long'), 2, '04', 2],
    [logical('uuid', 'fixed', 16), UUID, UUID.replaceAll('-', ''), UUID],
    [logical('uuid', 'fixed', 16), 'Ej5FZ+ibEtOkVkJmFBdAAA==', UUID.replaceAll('-', ''), UUID],
    [logical('duration', 'fixed', 12), 'P1Y2DT1M', '0c0000000200000060ea0000', 'P12M2DT60.000S'],
    [logical('big-decimal', 'bytes'), '19.90', '080407c604', '19.90'],
    [logical('big-decimal', 'bytes'), '\u0002\u000c\u0005', '06020c05', '12e3'],
    [decimal, '\u0007\u00c6', '0407c6', '19.90'],
    [['long', 'double'], 20, '0028', 20],
    [['long', 'double'], 0.5, '02000000000000e03f', 0.5],
    [['long', 'double'], { double: 1e17 }, '0200a0d88557347643', { double: 1e17 }],
    [['string', 'bytes'], 'no Base64', '00126e6f20426173653634', 'no Base64'],
    [['string', 'bytes'], { bytes: '/w==' }, '0202ff', { bytes: '/w==' }],
    [['string', color], { Color: 'RED' }, '0200', { 'x.Color': 'RED' }],
    [['null', 'R'], { f: null }, '0200', { f: null }],
    [[record('A', { n: 'int' }), record('B', { n: 'int' })], { B: { n: 1 } }, '0202', { B: { n: 1 } }],
    [{ type: 'array', items: 'R' }, [{ f: [] }], '020000', [{ f: [] }]],
    [{ type: 'map', values: ['null', 'long'] }, { a: 1n }, '020261020200', { a: 1 }],
  ])('case %#: a field of type %j', async (type, given, hex, read) => {
    const bytes = (await encoderOf('AVRO', record('R', { f: type })))({ f: given });
    expect(bytes.toString('hex', 5)).toBe(hex);
    const decoded = await serde.decode(bytes, undefined, '');
    expect(exactJson(decoded?.value)).toBe(exactJson({ f: read }));
    expect(exactJson(decoded?.normalize({ f: given }))).toBe(exactJson({ f: read }));
  });

  test.each<[unknown, unknown, string]>([
    ['int', { f: 2 ** 31 }, 'f: 2147483648 is not in the range of int'],
    ['long', { f: 2 ** 60 }, 'give it as a bigint'],
    [decimal, { f: 0.001 }, 'f: 0.001 is not a decimal of scale 2'],
    [decimal, { f: '1e999999999' }, 'at most 10000 digits'],
    ['bytes', { f: 'not base64!' }, 'is not bytes or base64'],
    [decimal, { f: '12,50' }, 'is not a number'],
    [decimal, { f: 'd' }, `if it is Avro's JSON form of 1.00, write "1.00"`],
    ['string', { f: 'thanks \ud83d' }, 'half of a surrogate pair'],
    [{ type: 'map', values: 'int' }, { f: { '\ud83d': 1 } }, 'half of a surrogate pair'],
    [logical('uuid', 'string'), { f: 'not-a-uuid' }, 'is not a uuid'],
    [logical('uuid', 'fixed', 16), { f: 'not-a-uuid-at-16' }, 'is not a uuid'],
    [logical('date', 'int'), { f: '2026-02-30' }, 'is not a time'],
    [logical('time-millis', 'int'), { f: '12:00:00.0001' }, 'without rounding'],
    [logical('timestamp-millis', 'long'), { f: '2026-02-01T12:00:00' }, 'no time zone'],
    [logical('local-timestamp-millis', 'long'), { f: '2026-02-01T12:00:00Z' }, 'without a zone'],
    [['string', 'bytes'], { f: 'abcd' }, 'write {"string":"abcd"} or {"bytes":"abcd"}'],
    [[record('A', { n: 'int' }), record('B', { n: 'int' })], { f: { n: 1 } }, 'write {"A":{"n":1}} or {"B":{"n":1}}'],
    [['long', { type: 'map', values: 'long' }], { f: { long: 1 } }, 'write 1 or {"map":{"long":1}}'],
    ['int', { f: 1, g: 2 }, 'R has no field g'],
    ['int', {}, 'the field f is missing'],
  ])('%j refuses %j', async (type, given, message) => {
    const encode = await encoderOf('AVRO', record('R', { f: type }));
    expect(() => encode(given)).toThrow(message);
  });

  test('references are followed, and defaults fill missing fields', async () => {
    const fields = [
      { name: 'b', type: 'bytes', default: '\u00ff' },
      { name: 's', type: ['null', 'string'], default: null },
    ];
    const inner = { type: 'record', name: 'x.Inner', fields };
    const first = { 'x.Inner': await register('AVRO', inner) };
    const middle = await register('AVRO', record('x.Middle', { i: 'Inner' }), first);
    const encode = await encoderOf('AVRO', record('Outer', { m: 'x.Middle' }), { 'x.Middle': middle, ...first });
    const read: unknown = avsc.Type.forSchema(inner as avsc.Schema).fromBuffer(encode({ m: { i: {} } }).subarray(5));
    expect(read).toEqual({ b: Buffer.from([255]), s: null });
  });

  test('a number that is written with a fraction selects the double of a union', async () => {
    const encode = await encoderOf('AVRO', record('R', { f: ['long', 'double'] }));
    expect(await valueOf(encode({ f: 20 }, Buffer.from('{"f": 20.0}')))).toEqual({ f: { double: 20 } });
  });

  test('a double with an exponent is read back from the form in which it is printed', async () => {
    const encode = await encoderOf('AVRO', [record('A', { n: ['long', 'double'] }), { type: 'map', values: decimal }]);
    const bytes = encode({ A: { n: 1e21 } });
    const json = exactJson(await valueOf(bytes));
    expect(encode(parseExactJson(json), Buffer.from(json))).toEqual(bytes);
  });

  test('a default belongs to the first branch that it fits', async () => {
    const fields = [{ name: 'f', type: ['double', 'long'], default: 0 }];
    expect(await valueOf((await encoderOf('AVRO', { type: 'record', name: 'R', fields }))({}))).toEqual({
      f: { double: 0 },
    });
  });

  test('a string that is not UTF-8 is shown, and is not written back with other bytes', async () => {
    const encode = await encoderOf('AVRO', 'string');
    const value = await valueOf(Buffer.concat([encode('').subarray(0, 5), Buffer.of(4, 0x61, 0xe9)]));
    expect(value).toBe('a\udcff');
    expect(() => encode(value)).toThrow('not UTF-8');
  });

  test('the schema "bytes" has no length', async () => {
    expect((await encoderOf('AVRO', 'bytes'))(Buffer.from('a')).toString('hex', 5)).toBe('61');
  });

  test('a damaged count of elements is an error', async () => {
    const prefix = (await encoderOf('AVRO', { type: 'array', items: 'null' }))([]).subarray(0, 5);
    await expect(valueOf(Buffer.concat([prefix, Buffer.from('feffffff0f', 'hex')]))).rejects.toThrow('more elements');
  });
});

describe('Protobuf', () => {
  const ORDER = `syntax = "proto3"; package shop;
    import "item.proto"; import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto";
    import "confluent/type/decimal.proto"; import "google/type/money.proto"; import "google/protobuf/descriptor.proto";
    enum State { NEW = 0; PAID = 1; }
    message Order {
      uint64 order_id = 1; repeated Item items = 2; State state = 3; google.protobuf.Timestamp at = 4;
      confluent.type.Decimal price = 5; map<int64, bytes> marks = 6; optional string note = 7;
      google.protobuf.Int64Value count = 8; google.type.Money tip = 9;
    }
    message Other { message Inner { int32 n = 1; } }`;
  let subject: string;
  beforeAll(async () => {
    const item = await register('PROTOBUF', 'syntax = "proto3"; package shop; message Item { float kg = 1; }');
    subject = await register('PROTOBUF', ORDER, { 'item.proto': item });
  });

  test('values are exact, and fields have the names of the schema', async () => {
    const encode = await serde.encoder({ subject });
    const same = { items: [{ kg: 0.1 }], price: '-1.50', count: 0 };
    const bytes = encode({
      ...same,
      orderId: 2n ** 64n - 1n,
      at: new Date(0),
      marks: { '-12345678': Buffer.from([255]) },
    });
    expect(bytes.toString('hex', 5)).toMatch(/^0008ffffffffffffffffff01/);
    const value = await valueOf(bytes);
    const unset = { state: 'NEW', note: null, tip: null };
    expect(value).toEqual({
      ...same,
      ...unset,
      order_id: 2n ** 64n - 1n,
      at: '1970-01-01T00:00:00Z',
      marks: { '-12345678': '/w==' },
    });
    expect(encode(parseExactJson(exactJson(value)))).toEqual(bytes);
  });

  test('a record without indexes, as kafkajs writes it, has the first message', async () => {
    const prefix = (await serde.encoder({ subject }))({}).subarray(0, 5);
    expect(await valueOf(Buffer.concat([prefix, Buffer.of(8, 7)]))).toMatchObject({ order_id: 7 });
  });

  test('a decimal keeps a precision that is not its number of digits', async () => {
    const bytes = (await serde.encoder({ subject }))({ price: { value: 'B8Y=', precision: 9, scale: 2 } });
    const value = await valueOf(bytes);
    expect(value).toMatchObject({ price: { decimal: '19.90', precision: 9 } });
    expect((await serde.encoder({ subject }))(value)).toEqual(bytes);
  });

  test('an Any has the payloads that the schema knows as JSON, and others as bytes', async () => {
    const schema =
      'syntax = "proto3"; import "google/protobuf/any.proto"; message M { repeated google.protobuf.Any all = 1; int64 n = 2; }';
    const encode = await encoderOf('PROTOBUF', schema);
    const foreign = { '@type': 'a/billing.Invoice', '@base64': 'CgFh' };
    const all = [
      foreign,
      { '@type': 'a/google.protobuf.Duration', value: '1s' },
      { '@type': 'a/M', all: [foreign], n: '1234567890123456789' },
    ];
    expect(await valueOf(encode({ all }))).toEqual({ all, n: 0 });
    expect(() => encode({ all: [{ '@type': 'a/billing.Invoice', n: 1 }] })).toThrow(
      'does not import a/billing.Invoice',
    );
    expect(() => encode({ all: [{ '@type': 'a/google.protobuf.Value', value: 2n ** 60n + 1n }] })).toThrow(
      'exact as a double',
    );
  });

  test('a nested message has its indexes', async () => {
    const bytes = (await serde.encoder({ subject, message: 'Inner' }))({ n: 1 });
    expect(bytes.toString('hex', 5)).toBe('0402000801');
    expect(await valueOf(bytes)).toEqual({ n: 1 });
    await expect(serde.encoder({ subject, message: 'Item' })).rejects.toThrow('one of shop.Order, shop.Other');
  });

  test.each([{ nope: 1 }, { state: 'LOST' }, { order_id: -1 }, { note: 1 }, { marks: new Map() }, 'text'])(
    '%j is refused',
    async (value) => {
      const encode = await serde.encoder({ subject });
      expect(() => encode(value)).toThrow('does not fit');
    },
  );
});

test.each([undefined, 'http://json-schema.org/draft-04/schema#', 'https://json-schema.org/draft/2020-12/schema'])(
  'JSON Schema %s validates with references, and keeps long numbers',
  async ($schema) => {
    const id = await register('JSON', { $schema, type: 'integer' });
    const properties = { id: { $ref: 'id.json' }, price: { type: 'number', multipleOf: 0.01 } };
    const encode = await encoderOf('JSON', { $schema, type: 'object', properties }, { 'id.json': id });
    expect(exactJson(await valueOf(encode({ id: 2n ** 63n, price: 19.99 })))).toBe(
      '{"id":9223372036854775808,"price":19.99}',
    );
    expect(() => encode({ id: 'a' })).toThrow('/id must be integer');
  },
);

test('bytes without a registered id are not decoded', async () => {
  for (const hex of ['', '61', '0000000000000001', '007fffffff00'])
    expect(await valueOf(Buffer.from(hex, 'hex'))).toBeUndefined();
});

test('random bytes give a value or a DecodeError', async () => {
  const avro = await encoderOf('AVRO', { type: 'map', values: ['string', decimal, { type: 'array', items: 'long' }] });
  const proto = await encoderOf(
    'PROTOBUF',
    'syntax = "proto3"; message M { map<int64, M> m = 1; repeated sint64 n = 2; }',
  );
  const prefixes = fc.constantFrom(avro({}).subarray(0, 5), proto({}));
  const isHandled = (prefix: Buffer, bytes: Uint8Array): Promise<boolean> =>
    valueOf(Buffer.concat([prefix, bytes])).then(
      (value) => exactJson(value) !== '',
      (error: unknown) => (error as Error).name === 'DecodeError',
    );
  await fc.assert(fc.asyncProperty(prefixes, fc.uint8Array(), isHandled), { numRuns: 200 });
});

test.each([
  '9007199254740993',
  '0.12345678901234567890',
  '1e400',
  '{"__proto__":12345678901234567890}',
  '{"isLosslessNumber":true}',
])('the JSON %s stays as it is', (text) => expect(exactJson(parseExactJson(text))).toBe(text));

describe('times', () => {
  test.each(['2026-01-31', '2026-01-31T00:00Z', '2026-01-31 01:00:00.000+01:00', 'Sat, 31 Jan 2026 00:00:00 GMT'])(
    '%s is read',
    (text) => expect(checkedTime(text)).toBe(Date.UTC(2026, 0, 31)),
  );

  test.each(['01/02/2026', '1.2.26', '2026-01-31T12:00:00', 'Jan 31 2026', '2026-02-30', 'order 1', '12'])(
    '%s is refused by name',
    (text) => expect(() => checkedTime(text)).toThrow(text),
  );
});
