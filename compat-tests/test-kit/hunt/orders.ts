/** The input of the services, in each format that formats.py reads. */
import { writeFileSync } from 'node:fs';

const ACCOUNTS = ['tea', 'cake', 'soup'];
const ORDERS = 20;
const FIELDS = Object.entries({ id: 'string', account: 'string', amount: 'int', at: 'long' });
const PROTOBUF_TYPES: Record<string, string> = { string: 'string', int: 'int32', long: 'int64' };

const SCHEMAS = {
  JSON: undefined,
  AVRO: { schema: { type: 'record', name: 'Order', fields: FIELDS.map(([name, type]) => ({ name, type })) } },
  PROTOBUF: {
    schemaType: 'PROTOBUF',
    schema: `syntax = "proto3"; message Order { ${FIELDS.map(([name, type], at) => `${PROTOBUF_TYPES[type]} ${name} = ${at + 1};`).join(' ')} }`,
  },
  JSON_SCHEMA: {
    schemaType: 'JSON',
    schema: { title: 'Order', type: 'object', required: FIELDS.map(([name]) => name) },
  },
};

export type Format = keyof typeof SCHEMAS;
export const FORMATS = Object.keys(SCHEMAS) as Format[];

/** Writes a contents file into the current folder, and returns the flag that sends it. */
export function inputIn(format: Format, name: string): string[] {
  const schema = SCHEMAS[format];
  const orders = Array.from({ length: ORDERS }, (_, at) => {
    const account = ACCOUNTS[at % ACCOUNTS.length];
    const value = { id: `order-${at + 1}`, account, amount: 10 + ((at * 7) % ORDERS), at: 1_000 };
    return { key: account, value, ...(schema && { schema: true }) };
  });
  const path = `${name}.input.json`;
  writeFileSync(path, JSON.stringify({ ...(schema && { schemas: { 'orders-value': schema } }), records: { orders } }));
  return ['--input', path];
}
