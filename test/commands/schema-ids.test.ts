/** A schema id means something only in its registry and context. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import type { TestBroker } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-ids-'));
afterAll(() => rmSync(folder, { recursive: true }));

const withField = (name: string) => ({ schema: { type: 'record', name: 'Row', fields: [{ name, type: 'int' }] } });
const commands = (started: TestBroker) => commandsFor(started.bootstrapServers, started.schemaRegistryUrl).run;

test('the id of a subject in a context is read, edited and validated with the schema of that context', async () => {
  const started = await broker({
    topics: [{ name: 'cities', config: { 'confluent.value.schema.validation': true } }],
    schemas: { 'users-value': withField('age'), ':.team:cities-value': withField('zip') },
  });
  const run = commands(started);
  await started.produce('cities', { value: { zip: 7 }, schema: 1 });
  expect(await run('produce cities --json', { input: '{"value": {"zip": 8}, "valueSchemaId": 1}' })).toMatchObject({
    code: 0,
  });
  expect((await run('consume cities')).out).toBe('{"zip":7}\n{"zip":8}\n');
  expect(await started.waitForRecords('cities', { value: { zip: 8 }, schema: ':.team:cities-value' })).toHaveLength(1);
});

describe('a copy', () => {
  const copy = '{"offset": 0, "value": {"cups": 2}, "valueSchemaId": 2, "valueBase64": "AAAAAAIE"}';
  const bytes = '{"valueBase64": "AAAAAAIE"}';
  const orders = { 'orders-value': withField('cups') };

  test.each([
    ['has no such id', orders, copy, 'has no schema 2'],
    ['has no subject either', {}, copy, 'has no schema 2'],
    ['lacks the id in its bytes', orders, bytes, 'is not registered'],
    ['has that id for another topic', { ...orders, 'pay-value': withField('cents') }, bytes, 'belongs to pay-value'],
  ])('is refused if the target %s, unless it is sent on purpose', async (_, schemas, input, reason) => {
    const started = await broker({ topics: ['orders'], schemaRegistry: true, schemas });
    const run = commands(started);
    expect(await run('produce orders --json', { input })).toMatchObject({
      code: 1,
      err: expect.stringContaining(reason),
    });
    expect(await run('produce orders --json --without-schema', { input })).toMatchObject({ code: 0 });
    expect(await started.records('orders')).toHaveLength(1);
  });

  test('is refused in the file of contents too', async () => {
    const file = join(folder, 'orders.jsonl');
    writeFileSync(file, copy);
    await expect(broker({ schemas: orders, records: { orders: { file } } })).rejects.toThrow(
      /no schema 2.*schema: true/,
    );
  });

  test('passes with a schema that is named after its record, and as binary data in a topic without a subject', async () => {
    const run = commands(await broker({ topics: ['orders', 'images'], schemas: { ...orders, Row: withField('n') } }));
    expect(await run('produce orders --json', { input: bytes })).toMatchObject({ code: 0 });
    expect(await run('produce images --json', { input: '{"valueBase64": "AAAAAQkJ"}' })).toMatchObject({ code: 0 });
  });

  test.each([
    [withField('cups'), '{"cups":2}', '{"cups":2}'],
    [{ schemaType: 'JSON', schema: {} } as const, '{"cups":2}', '{"cups":2}'],
    [{ schema: '"string"' }, '{"cups":2}', '"{\\"cups\\":2}"'],
    [{ schema: '"string"' }, '12', '"12"'],
  ])('of text is encoded by %j: %s', async (schema, text, read) => {
    const run = commands(await broker({ records: { plain: [text] }, schemas: { 'orders-value': schema } }));
    await run('produce orders --json --value-schema', { input: (await run('consume plain --json')).out });
    expect((await run('consume orders')).out).toBe(`${read}\n`);
  });
});
