/** A schema id means something only in its registry and its context. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-contexts-'));
afterAll(() => rmSync(folder, { recursive: true }));

const schemaWith = (name: string): object => ({ type: 'record', name: 'R', fields: [{ name, type: 'string' }] });
const OSLO = { input: '{"city":"Oslo"}' };

/** Both schemas have the id 1. */
async function withContext() {
  const started = await broker({ schemaRegistry: true });
  for (const [subject, field] of Object.entries({ 'people-value': 'name', ':.team:places-value': 'city' }))
    await fetch(`${started.schemaRegistryUrl}/subjects/${subject}/versions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ schema: JSON.stringify(schemaWith(field)) }),
    });
  const { run } = commandsFor(started.bootstrapServers);
  return {
    started,
    run: (line: string, options = {}) => run(`${line} --schema-registry ${started.schemaRegistryUrl}`, options),
  };
}

test('a topic whose subject is in a context takes its schema, and no plain text', async () => {
  const { run } = await withContext();
  expect(await run('produce places', OSLO)).toMatchObject({ code: 1, err: expect.stringContaining('has a schema') });
  expect(await run('produce places --value-schema', OSLO)).toMatchObject({ code: 0 });
  expect((await run('consume places')).out).toBe('{"city":"Oslo"}\n');
});

test('a schema of a context is refused for a topic whose consumers would find another', async () => {
  const { run } = await withContext();
  expect(await run('produce trips --value-schema :.team:places-value', OSLO)).toMatchObject({
    code: 1,
    err: expect.stringContaining('register the schema as :.team:trips-value too'),
  });
});

test('a dead letter is read with the schema of the topic that it came from', async () => {
  const { started, run } = await withContext();
  await run('produce places --value-schema', OSLO);
  const [{ valueBytes } = { valueBytes: null }] = await started.records('places');
  await started.produce('places.DLT', { valueBytes, headers: { 'kafka_dlt-original-topic': 'places' } });
  expect((await run('consume places.DLT')).out).toBe('{"city":"Oslo"}\n');
  expect(await started.records('places.DLT')).toMatchObject([{ decodedValue: { city: 'Oslo' } }]);
});

test('a copy to a cluster without a registry needs --without-schema', async () => {
  const { run } = await withContext();
  await run('produce places --value-schema', OSLO);
  const input = (await run('consume places --json')).out;
  const other = commandsFor((await broker()).bootstrapServers);
  const line = 'produce places --json --schema-registry http://127.0.0.1:1';
  expect(await other.run(line, { input })).toMatchObject({
    code: 1,
    err: expect.stringContaining('it is unknown what'),
  });
  expect(await other.run(`${line} --without-schema`, { input })).toMatchObject({ code: 0 });
});

test.each([
  ['cut.jsonl', 1, 1],
  ['cut.txt', 0, 3],
])('produce ends %s, which has a cut line, with %d after %d records', async (name, code, count) => {
  const started = await broker();
  writeFileSync(join(folder, name), '{"a":1}\n{"a":\n{"a":3}\n');
  expect(await commandsFor(started.bootstrapServers).run(`produce cut ${join(folder, name)}`)).toMatchObject({ code });
  expect(await started.records('cut')).toHaveLength(count);
});
