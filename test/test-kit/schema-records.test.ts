import { describe, expect, test } from '@jest/globals';
import { startCluster, type RecordMatch, type RecordMethods, type SchemaToRegister } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';

const avro = (fields: Record<string, unknown>, name = 'Order'): SchemaToRegister => ({
  schema: { type: 'record', name, fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })) },
});

const SCHEMAS: Record<string, SchemaToRegister> = {
  Avro: avro({
    orderId: 'long',
    price: ['null', { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 }],
    at: { type: 'long', logicalType: 'timestamp-millis' },
    mark: 'bytes',
    kg: 'float',
    drink: 'string',
  }),
  Protobuf: {
    schemaType: 'PROTOBUF',
    schema: `syntax = "proto3"; import "confluent/type/decimal.proto"; import "google/protobuf/timestamp.proto";
      message Order {
        int64 order_id = 1; confluent.type.Decimal price = 2; google.protobuf.Timestamp at = 3; bytes mark = 4; float kg = 5;
        enum Drink { tea = 0; cola = 1; } Drink drink = 6;
      }`,
  },
  'JSON Schema': { schemaType: 'JSON', schema: { type: 'object', properties: { kg: { type: 'number' } } } },
};

const value = { orderId: 2n ** 53n + 1n, price: 2.5, at: new Date(1), mark: Buffer.of(255), kg: 1 / 3, drink: 'tea' };
const changed = { orderId: 2n ** 53n, price: 2.51, at: new Date(2), mark: Buffer.of(254), kg: 0.33, drink: 'cola' };

const countOf = async (started: RecordMethods, match: RecordMatch): Promise<number> =>
  (await started.waitForRecords('o', match, { count: 0, exact: false })).length;

const MICROS = { type: 'long', logicalType: 'timestamp-micros' };

test.each([
  ['string', '2026-03-01T13:00:00+01:00'],
  [['null', 'string'], '2026-03-01T12:00:00Z'],
  [['string', MICROS], { string: '2026-03-01T12:00:00.000000Z' }],
  [['string', MICROS], { long: 1_772_366_400_000_000 }],
])('a date matches its instant in Avro: %j with %j', async (type, at) => {
  const started = await broker({
    schemas: { 'o-value': avro({ at: type }) },
    records: { o: [{ value: { at }, schema: true }] },
  });
  expect(await countOf(started, { value: { at: new Date('2026-03-01T12:00:00.000Z') } })).toBe(1);
  expect(await countOf(started, { value: { at: Temporal.Instant.from('2026-03-01T13:00+01:00') } })).toBe(1);
  expect(await countOf(started, { value: { at: new Date('2026-03-01T12:00:00.001Z') } })).toBe(0);
});

describe.each(Object.entries(SCHEMAS))('%s', (_, schema) => {
  const record = { key: 7, keySchema: true, value, schema: true } as const;
  const contents = { schemas: { 'o-value': schema, 'o-key': { schema: '"long"' } }, records: { o: [record] } };

  test('a record matches itself and each of its fields, but no changed field', async () => {
    const started = await broker(contents);
    expect(await countOf(started, record)).toBe(1);
    for (const [name, field] of Object.entries(value))
      expect([name, await countOf(started, { value: { [name]: field } })]).toEqual([name, 1]);
    for (const [name, field] of Object.entries(changed))
      expect([name, await countOf(started, { value: { [name]: field } })]).toEqual([name, 0]);
    expect(await countOf(started, { value: { drink: /^t/, kg: expect.any(Number), at: expect.anything() } })).toBe(1);
    expect(await countOf(started, { value: { kg: undefined } })).toBe(0);
    expect(await countOf(started, { schema: 'o-key' })).toBe(0);
    await expect(started.produce('o', { value: { ...value, kg: 'heavy' }, schema: true })).rejects.toThrow(
      /^.?kg.*o-value/,
    );
  });

  test('tombstones and damaged records are read beside decoded ones', async () => {
    const started = await broker(contents);
    await started.produce('o', { value: null, schema: true }, Buffer.of(0, 0, 0, 0, 1, 255));
    expect(await started.records('o')).toMatchObject([
      { decodedKey: 7, keySchemaId: 2, decodedValue: { drink: 'tea' }, schemaId: 1 },
      { value: null },
      { decodeError: expect.stringContaining('do not fit schema 1') },
    ]);
  });
});

test('an undefined field of an Avro record stands for its default', async () => {
  const schema = { type: 'record', name: 'R', fields: [{ name: 'n', type: 'int', default: 5 }] };
  const record = { value: { n: undefined }, schema: true } as const;
  const started = await broker({
    schemas: { 'o-value': { schema } },
    records: { o: [record, { ...record, value: { n: 6 } }] },
  });
  expect(await started.waitForRecords('o', record)).toMatchObject([{ decodedValue: { n: 5 } }]);
});

test('an id is decoded with its new schema after a restore', async () => {
  const withField = (name: string) =>
    broker({ schemas: { 'o-value': avro({ [name]: 'int' }) }, records: { o: [{ value: { [name]: 1 }, schema: 1 }] } });
  const started = await withField('a');
  expect(await countOf(started, { value: { a: 1 } })).toBe(1);
  await started.restore(await (await withField('b')).snapshot());
  expect(await countOf(started, { value: { b: 1 } })).toBe(1);
});

test('a secured cluster with ACLs has schemas with references, also without its first broker', async () => {
  const cluster = await startCluster({
    security: true,
    acls: [{ principal: 'alice', operations: ['Read'], topic: 'o' }],
    schemas: {
      'o-value': { ...avro({ item: 'Item' }), references: [{ name: 'Item', subject: 'item' }] },
      item: avro({ n: 'int' }, 'Item'),
    },
    records: { o: [{ value: { item: { n: 1 } }, schema: true }] },
  });
  try {
    await cluster.brokers[0]?.kill();
    expect(await cluster.records('o')).toMatchObject([{ decodedValue: { item: { n: 1 } } }]);
  } finally {
    await cluster.stop();
  }
});
