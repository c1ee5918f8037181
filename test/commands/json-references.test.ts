/** The files to which a JSON Schema refers. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, test } from '@jest/globals';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-references-'));
afterAll(() => rmSync(folder, { recursive: true }));

function saved(name: string, schema: object): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, JSON.stringify(schema));
  return path;
}

const referring = (references: Record<string, string>, more = {}): object => ({
  ...more,
  type: 'object',
  properties: Object.fromEntries(Object.entries(references).map(([name, $ref]) => [name, { $ref }])),
});

test('each reference reaches its own file, in commands and in contents', async () => {
  saved('types.json', { type: 'boolean' });
  saved('orders/types.json', { type: 'integer' });
  saved('pay/types.json', { type: 'string' });
  saved('orders/tag.json', { $id: 'urn:shop:tag', type: 'array' });
  saved('common/cash.json', { $id: 'https://shop.example/common/money', type: 'number' });
  const url = pathToFileURL(saved('far/away.json', { type: 'null' })).href;
  const schemas = {
    orders: [saved('orders/event.json', referring({ id: './types.json', up: '../types.json' })), { id: 1, up: true }],
    pay: [saved('pay/event.json', referring({ id: './types.json' })), { id: 'p' }],
    both: [
      saved('both.json', referring({ a: 'orders/event.json', b: 'pay/event.json' })),
      { a: { id: 1 }, b: { id: 'p' } },
    ],
    ids: [
      saved(
        'orders/ids.json',
        referring({ tag: 'urn:shop:tag', sum: '../common/money', url }, { $id: 'https://shop.example/orders/ids' }),
      ),
      { tag: [], sum: 0.5, url: null },
    ],
  } as const;
  const entries = Object.entries(schemas);
  const ofContents = await broker({
    schemas: Object.fromEntries(entries.map(([topic, [file]]) => [`${topic}-value`, { file, schemaType: 'JSON' }])),
  });
  const ofCommands = await broker({ schemaRegistry: true });
  const { run } = commandsFor(ofCommands.bootstrapServers, ofCommands.schemaRegistryUrl);
  for (const [topic, [file]] of entries)
    expect(await run(`schemas register ${topic}-value ${file}`)).toMatchObject({ code: 0 });
  for (const started of [ofContents, ofCommands])
    for (const [topic, [, value]] of entries) {
      await started.produce(topic, { value, schema: true });
      for (const name of Object.keys(value))
        await expect(started.produce(topic, { value: { [name]: { id: {} } }, schema: true })).rejects.toThrow(
          `/${name}`,
        );
    }
});

test('the versions of a subject in contents can have their own files of one name', async () => {
  const versions = ['integer', 'number'].map((type) => {
    saved(`${type}/types.json`, { type });
    return { file: saved(`${type}/event.json`, referring({ sum: './types.json' })), schemaType: 'JSON' } as const;
  });
  const started = await broker({ schemas: { 'sums-value': versions } });
  await started.produce('sums', { value: { sum: 0.5 }, schema: true });
  await expect(started.produce('sums', { value: { sum: 0.5 }, schema: { version: 1 } })).rejects.toThrow('/sum');
});
