/** The dialog that produces a record offers a sample that the schema of the topic accepts. */
import { expect, test } from '@jest/globals';
import type { SchemaToRegister } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';
import { callsTo } from '../support/console.ts';

const field = (name: string, type: unknown): object => ({ name, type });
const AVRO = {
  type: 'record',
  name: 'shop.Order',
  fields: [
    field('drink', 'string'),
    field('size', { type: 'enum', name: 'Size', symbols: ['S', 'M'] }),
    field('sizes', { type: 'array', items: 'Size' }),
    field('price', ['null', { type: 'bytes', logicalType: 'decimal', precision: 5, scale: 2 }]),
    field('at', { type: 'long', logicalType: 'timestamp-millis' }),
    field('note', ['string', 'bytes']),
    field('next', ['null', 'shop.Order']),
  ],
};
const JSON_SCHEMA = {
  type: 'object',
  required: ['count', 'customer'],
  properties: {
    count: { type: 'integer', minimum: 1 },
    customer: { $ref: '#/definitions/mail' },
    code: { type: 'string', pattern: '^\\d+$' },
  },
  definitions: { mail: { type: 'string', format: 'email' } },
};

test.each<[string, SchemaToRegister, object]>([
  ['Avro', { schema: AVRO }, { drink: 'text', size: 'S', sizes: ['S'], price: '0.00', next: null }],
  ['JSON Schema', { schema: JSON_SCHEMA, schemaType: 'JSON' }, { count: 1, customer: 'name@example.com' }],
  [
    'Protobuf',
    { schema: 'syntax = "proto3"; message Order { string drink = 1; int32 count = 2; }', schemaType: 'PROTOBUF' },
    { drink: '', count: 0 },
  ],
])('the sample for %s can be sent as it is', async (_, schema, fields) => {
  const own = await broker({ topics: ['orders'], schemas: { 'orders-value': schema } });
  const { call } = callsTo(await own.openConsole());
  const { key, value } = await call('samples', { topic: 'orders' });
  expect(key).toBeNull();
  await call('produce', {
    topic: 'orders',
    key: null,
    value: { json: value ?? '', schema: 'orders-value' },
    headers: [],
  });
  expect(await own.records('orders')).toMatchObject([{ decodedValue: fields }]);
});
