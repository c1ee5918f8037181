/** Schema files with imports, in `--value-schema-file`, `schemas register` and contents. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { apply } from '../support/apply.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';

const proto = (text: string): string => `syntax = "proto3"; ${text}`;
const record = (name: string, fields: Record<string, unknown>): string =>
  JSON.stringify({
    type: 'record',
    name,
    fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
  });

const FILES = {
  'shop/customer.proto': proto(`import "common/address.proto"; import "google/protobuf/any.proto";
    option (owner) = < name: "shop" >; message Customer { common.Address home = 1; }`),
  'lib/common/address.proto': proto('package common; import "common/city.proto"; message Address { City city = 1; }'),
  'lib/common/city.proto': proto('package common; message City { string name = 1; }'),
  'shop/customer.avsc': `/* A licence. */ ${record('shop.Customer', { home: 'common.Address' })}`,
  'lib/common/a.avsc': `// An address.\n${record('common.Address', { city: 'City' })}`,
  'lib/common/c.avsc': record('common.City', { name: 'string' }),
  'shop/customer.json': '{"type": "object", "properties": {"home": {"$ref": "../lib/address.json"}}}',
  'lib/address.json': '{"type": "object", "properties": {"city": {"$ref": "city.json#/definitions/city"}}}',
  'lib/city.json': '{"definitions": {"city": {"type": "object", "required": ["name"]}}}',
  'other/city.avsc': record('common.City', { code: 'int' }),
  'options.proto': proto('import "validate/validate.proto"; message M { int32 n = 1; }'),
  'one.proto': proto('import "two.proto";'),
  'two.proto': proto('import "one.proto";'),
};
const folder = mkdtempSync(join(tmpdir(), 'ottla-schemas-'));
afterAll(() => rmSync(folder, { recursive: true }));
function write(name: string, text: string): string {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}
for (const [name, text] of Object.entries(FILES)) write(name, text);

const input = '{"home":{"city":{"name":"Oslo"}}}\n';

async function started() {
  const own = await broker({ topics: ['customers'], schemaRegistry: true });
  const { run } = commandsFor(own.bootstrapServers, own.schemaRegistryUrl);
  return { own, run: (line: string) => run(line, { input, cwd: () => folder }) };
}

describe.each([
  ['shop/customer.proto', 'PROTOBUF', ['common/city.proto', 'common/address.proto']],
  ['shop/customer.avsc', 'AVRO', ['common.City', 'common.Address']],
  ['shop/customer.json', 'JSON', ['customers-value/../lib/city.json', 'customers-value/../lib/address.json']],
])('%s with its imports', (file, schemaType, [first, second]) => {
  test('encodes and decodes without a registry', async () => {
    const { run } = await started();
    expect(await run(`produce customers --value-schema-file ${file} -I lib`)).toMatchObject({ code: 0, err: '' });
    expect(await run(`consume customers --value-schema-file ${file} --proto_path=lib`)).toEqual({
      code: 0,
      out: input,
      err: '',
    });
  });

  test.each(['', ':.team:'])('is registered in order, and only once, in the context "%s"', async (context) => {
    const { run } = await started();
    await run(`schemas register :.other:customers-value ${file} -I lib`);
    const line = `${context}customers-value ${file} -I lib`;
    expect(await run(`schemas check ${line}`)).toMatchObject({
      code: 1,
      err: expect.stringContaining('not registered'),
    });
    const err = `Registered the import ${context}${first} with id 1.\nRegistered the import ${context}${second} with id 2.\n`;
    expect(await run(`schemas register ${line}`)).toMatchObject({ code: 0, err });
    expect(await run(`schemas register ${line}`)).toMatchObject({ out: expect.stringContaining('id 3'), err: '' });
    expect(await run(`schemas check ${line}`)).toMatchObject({ code: 0 });
  });

  test('is a schema of contents', async () => {
    const contents = {
      schemas: { 'customers-value': { file, schemaType, importPaths: ['lib'] } },
      records: { customers: [{ value: JSON.parse(input) as unknown, schema: true }] },
    };
    const path = write('contents.json', JSON.stringify(contents));
    const own = await broker({ files: [path] });
    expect(await own.records('customers')).toMatchObject([{ schemaId: 3, decodedValue: JSON.parse(input) as unknown }]);
    expect(await apply(own, [path])).toMatchObject({ code: 0 });
  });
});

test.each([
  [
    'shop/customer.proto',
    'shop/customer.proto needs common/address.proto, which cannot be found: name its folder with -I',
  ],
  ['shop/customer.avsc', 'needs common.Address, which cannot be found'],
  ['shop/customer.avsc -I lib/common/a.avsc -I lb', 'the import path lb does not exist'],
  ['shop/customer.avsc -I .', 'define common.City'],
  ['one.proto', 'import each other'],
])('schemas register refuses %s', async (args, reason) => {
  const { run } = await started();
  expect(await run(`schemas register customers-value ${args}`)).toMatchObject({
    code: 2,
    err: expect.stringContaining(reason),
  });
});

test('a missing import that gives only options is named in a warning', async () => {
  const { run } = await started();
  const err = expect.stringMatching(/^Warning: options.proto needs validate.validate.proto/);
  expect(await run('schemas register m options.proto')).toMatchObject({ code: 0, err });
});

test('contents refuse two files that would get the same subject', async () => {
  const file = join(folder, 'lib/common/a.avsc');
  const schemas = { one: { file }, two: { file, importPaths: [join(folder, 'other')] } };
  await expect(broker({ schemas })).rejects.toThrow('are imported as common.City');
});
