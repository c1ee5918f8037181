/** The REST API of the schema registry, over HTTP. */
import { describe, expect, test } from '@jest/globals';
import { startBroker } from '../../src/test-kit/index.ts';
import { REGISTRY_TYPE, registryOfFile, type Answer } from '../support/registry-client.ts';

const send = registryOfFile();

const order = (...fields: readonly object[]): { schema: string } => ({
  schema: JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }, ...fields] }),
});
const note = { name: 'note', type: 'string', default: '' };
const total = { name: 'total', type: 'double' };

const register = (subject: string, schema: object): Promise<Answer> =>
  send('POST', `/subjects/${subject}/versions`, schema);

describe('registering', () => {
  test('the same schema keeps its id and version, also in another subject', async () => {
    const first = await register('same-a', order());
    expect(first).toMatchObject({ status: 200, body: { version: 1, ...order() } });
    expect(await register('same-a', order())).toEqual(first);
    expect((await register('same-b', order())).body).toMatchObject({
      id: (first.body as { id: number }).id,
      version: 1,
    });
  });

  test('too few brokers for the topic of the schemas are named', async () => {
    const schemas = { 'orders-value': order() };
    await expect(
      startBroker({ config: { 'default.replication.factor': 3, 'offsets.topic.replication.factor': 1 }, schemas }),
    ).rejects.toThrow(/_schemas failed: the topic could not be created: .*3.*only 1 broker/);
  });

  test('a compatible schema is the next version', async () => {
    await register('next', order());
    expect((await register('next', order(note))).body).toMatchObject({ version: 2 });
    expect(await send('GET', '/subjects/next/versions')).toEqual({ status: 200, body: [1, 2] });
  });

  test('an incompatible schema is refused with the reason, unless the level is NONE', async () => {
    await register('strict', order());
    const refused = await register('strict', order(total));
    expect(refused).toMatchObject({ status: 409, body: { error_code: 40901 } });
    expect(JSON.stringify(refused.body)).toContain("The field 'total' at path '/fields/1'");
    await send('PUT', '/config/strict', { compatibility: 'none' });
    expect((await register('strict', order(total))).status).toBe(200);
  });

  test.each([
    ['BACKWARD', 200],
    ['BACKWARD_TRANSITIVE', 409],
    ['FULL', 200],
    ['FULL_TRANSITIVE', 409],
  ])('under %s, a schema that fits all versions but the first gets %d', async (compatibility, status) => {
    await send('PUT', `/config/${compatibility}`, { compatibility });
    await register(compatibility, order());
    await register(compatibility, order(note));
    expect((await register(compatibility, order({ ...note, default: 'none' }))).body).toMatchObject({ version: 3 });
    expect((await register(compatibility, order({ name: 'note', type: 'string' }))).status).toBe(status);
  });

  test('a reference is resolved, and keeps the version that it refers to from being deleted', async () => {
    await register('customer', { schema: '{"type":"record","name":"Customer","fields":[]}' });
    const references = [{ name: 'Customer', subject: 'customer', version: -1 }];
    const invoice = {
      schema: '{"type":"record","name":"Invoice","fields":[{"name":"by","type":"Customer"}]}',
      references,
    };
    const { body } = await register('invoice', invoice);
    expect(body).toMatchObject({ references: [{ name: 'Customer', subject: 'customer', version: 1 }] });
    expect((await send('GET', '/subjects/customer/versions/1/referencedby')).body).toEqual([
      (body as { id: number }).id,
    ]);
    expect(await send('DELETE', '/subjects/customer')).toMatchObject({ status: 422, body: { error_code: 42206 } });
  });

  test.each([
    ['no schema', {}, 422, 42201],
    ['a malformed schema', { schema: '{"type":' }, 422, 42201],
    ['an unknown type', { schema: '"int"', schemaType: 'XML' }, 422, 42201],
    ['an unknown reference', { schema: '"int"', references: [{ name: 'a', subject: 'none', version: 1 }] }, 422, 42201],
    ['a field of a wrong type', { schema: {} }, 400, 400],
    ['text that is not JSON', '{', 400, 400],
    ['no body', '', 422, 422],
    ['an id outside of IMPORT mode', { schema: '"int"', id: 7 }, 422, 42205],
  ])('%s is refused', async (_what, body, status, error_code) => {
    expect(await send('POST', '/subjects/refused/versions', body)).toMatchObject({ status, body: { error_code } });
  });
});

test.each([
  ['a version', '/subjects/kept-version', '/versions/1', 40407],
  ['a subject', '/subjects/kept-subject', '', 40405],
])('%s is deleted permanently only after a soft deletion', async (_, subject, version, error_code) => {
  await send('POST', `${subject}/versions`, order());
  const deletePermanently = (): Promise<Answer> => send('DELETE', `${subject}${version}?permanent=true`);
  expect(await deletePermanently()).toMatchObject({ status: 404, body: { error_code } });
  expect((await send('GET', `${subject}/versions`)).body).toEqual([1]);
  await send('DELETE', subject + version);
  expect((await deletePermanently()).status).toBe(200);
});

test('registering a schema again succeeds in any mode', async () => {
  const first = await register('again', order());
  await send('PUT', '/mode/again', { mode: 'READONLY' });
  expect(await register('again', order())).toEqual(first);
  expect(await register('again', order(note))).toMatchObject({ status: 422, body: { error_code: 42205 } });
});

test('an imported schema with an invalid default can be registered again, but not in another subject', async () => {
  const schema = '{"type":"record","name":"Old","fields":[{"name":"count","type":"int","default":"none"}]}';
  await send('PUT', '/mode/old', { mode: 'IMPORT' });
  await register('old', { schema, id: 1001, version: 1 });
  await send('DELETE', '/mode/old');
  expect((await register('old', { schema })).body).toMatchObject({ id: 1001, version: 1 });
  expect(await register('new', { schema })).toMatchObject({ status: 422, body: { error_code: 42201 } });
});

test('the version -1 stands for the latest one if it has the same schema, otherwise for the next one', async () => {
  const versioned = { ...order(), version: -1 };
  const first = await register('next-version', versioned);
  expect(first.body).toMatchObject({ version: 1, metadata: { properties: { 'confluent:version': '1' } } });
  expect(await register('next-version', versioned)).toEqual(first);
  expect((await register('next-version', { ...order(note), version: -1 })).body).toMatchObject({ version: 2 });
  expect((await register('next-version', versioned)).body).toMatchObject({ version: 3 });
});

test('requests for an alias apply to the subject that it refers to', async () => {
  await register('orders-v2', order());
  await send('PUT', '/config/orders-alias', { alias: 'orders-v2' });
  expect((await register('orders-alias', order(note))).body).toMatchObject({ version: 2 });
  expect((await send('GET', '/subjects/orders-alias/versions')).body).toEqual([1, 2]);
  expect((await send('POST', '/subjects/orders-alias', order())).body).toMatchObject({ subject: 'orders-v2' });
  expect((await send('GET', '/config/orders-alias')).body).toMatchObject({ alias: 'orders-v2' });
});

test('JSON Schemas are validated, stored and checked for compatibility', async () => {
  const closed = (properties: object): object => ({
    schemaType: 'JSON',
    schema: JSON.stringify({ type: 'object', properties, additionalProperties: false }),
  });
  const [id, text] = [{ type: 'integer' }, { type: 'string' }];
  const { body } = await register('json', closed({ id }));
  expect(body).toMatchObject({ version: 1, ...closed({ id }) });
  expect((await register('json', closed({ id, text }))).body).toMatchObject({ version: 2 });
  const refused = await register('json', closed({ id: text, text }));
  expect(refused).toMatchObject({ status: 409, body: { error_code: 40901 } });
  expect(JSON.stringify(refused.body)).toContain("A type at path '#/properties/id' is different");
  expect(await register('json', { schemaType: 'JSON', schema: '{"type":"text"}' })).toMatchObject({
    status: 422,
    body: { error_code: 42201 },
  });
});

test('a schema with a very long chain of references between its definitions is refused', async () => {
  const last = 10_000;
  const chain = (title: string): object => {
    const next = (index: number): object =>
      index === last ? { type: 'string' } : { properties: { next: { $ref: `#/definitions/d${index + 1}` } } };
    const definitions = Object.fromEntries(Array.from({ length: last }, (_, i) => [`d${i + 1}`, next(i + 1)]));
    return { schemaType: 'JSON', schema: JSON.stringify({ title, ...next(0), definitions }) };
  };
  await register('chain', chain('one'));
  expect(await register('chain', chain('two'))).toMatchObject({ status: 422, body: { error_code: 42201 } });
  expect(await send('GET', '/subjects')).toMatchObject({ status: 200 });
});

test('Protobuf schemas are stored in a standard format, resolve references and are checked for compatibility', async () => {
  const proto = (schema: string): object => ({ schemaType: 'PROTOBUF', schema: `syntax = "proto3"; ${schema}` });
  await register('item.proto', proto('message Item { string name = 1; }'));
  const order = (field: string): object => ({
    ...proto(`import "item.proto"; message Order { Item item = 1; ${field} }`),
    references: [{ name: 'item.proto', subject: 'item.proto', version: 1 }],
  });
  const { body } = await register('proto', order('int32 count = 2;'));
  expect(body).toMatchObject({
    version: 1,
    schemaType: 'PROTOBUF',
    schema: 'syntax = "proto3";\n\nimport "item.proto";\n\nmessage Order {\n  Item item = 1;\n  int32 count = 2;\n}\n',
  });
  const serialized = await send('GET', '/subjects/proto/versions/1?format=serialized');
  const { schema } = serialized.body as { schema: string };
  const again = await send('POST', '/subjects/proto/versions?format=serialized', order('int32 count = 2;'));
  expect(again.body).toMatchObject({ version: 1, schema });
  expect(await register('proto-descriptor', { ...order(''), schema })).toMatchObject({ status: 200 });
  expect((await register('proto', order('int64 count = 2;'))).body).toMatchObject({ version: 2 });
  const refused = await register('proto', order('string count = 2;'));
  expect(refused).toMatchObject({ status: 409, body: { error_code: 40901 } });
  expect(JSON.stringify(refused.body)).toContain("The kind of a SCALAR field at path '#/Order/2' in the new schema");
  expect(await register('proto', proto('message Order { Unknown item = 1; }'))).toMatchObject({
    status: 422,
    body: { error_code: 42201 },
  });
});

test('a look-up finds the version of a schema', async () => {
  await register('looked', order());
  await register('looked', order(note));
  expect((await send('POST', '/subjects/looked', order())).body).toMatchObject({
    subject: 'looked',
    version: 1,
    ...order(),
  });
  expect(await send('POST', '/subjects/looked', order(total))).toMatchObject({
    status: 404,
    body: { error_code: 40403 },
  });
  expect(await send('POST', '/subjects/none', order())).toMatchObject({ status: 404, body: { error_code: 40401 } });
  expect(await send('POST', '/subjects/none', { schema: '{' })).toMatchObject({
    status: 422,
    body: { error_code: 42201 },
  });
});

test('a subject must be soft-deleted before it can be deleted permanently', async () => {
  const { id } = (await register('gone', { schema: '{"type":"fixed","name":"Gone","size":3}' })).body as { id: number };
  expect(await send('DELETE', '/subjects/gone?permanent=true')).toMatchObject({
    status: 404,
    body: { error_code: 40405 },
  });
  expect((await send('DELETE', '/subjects/gone')).body).toEqual([1]);
  expect((await send('GET', `/schemas/ids/${id}`)).body).toMatchObject({ deleted: true });
  expect(await send('DELETE', '/subjects/gone')).toMatchObject({ status: 404, body: { error_code: 40404 } });
  expect((await send('DELETE', '/subjects/gone?permanent=true')).body).toEqual([1]);
  expect(await send('GET', `/schemas/ids/${id}`)).toMatchObject({ status: 404, body: { error_code: 40403 } });
  const again = await register('gone', { schema: '{"type":"fixed","name":"Gone","size":3}' });
  expect(again.body).toMatchObject({ version: 1 });
  expect((again.body as { id: number }).id).toBeGreaterThan(id);
});

test('a mode applies to a subject and its changes', async () => {
  await register('frozen', order());
  await send('PUT', '/mode/frozen', { mode: 'READONLY' });
  expect(await register('frozen', order(note))).toMatchObject({ status: 422, body: { error_code: 42205 } });
  expect((await send('GET', '/subjects/frozen/versions/latest')).body).toMatchObject({ version: 1 });
  expect((await send('DELETE', '/mode/frozen')).body).toEqual({ mode: 'READONLY' });
  expect((await register('frozen', order(note))).status).toBe(200);
});

test('the global mode also applies to changes of the global config', async () => {
  await send('PUT', '/mode', { mode: 'READONLY' });
  const refused = await send('PUT', '/config', { compatibility: 'FULL' });
  await send('DELETE', '/mode');
  expect(refused).toMatchObject({ status: 422, body: { error_code: 42205 } });
  expect((await send('GET', '/config')).body).toEqual({ compatibilityLevel: 'BACKWARD' });
  expect((await send('GET', '/config/:.__GLOBAL:')).body).toEqual({ compatibilityLevel: 'BACKWARD' });
  expect((await send('GET', '/mode/:.__GLOBAL:')).body).toEqual({ mode: 'READWRITE' });
});

test('in mode IMPORT, the client chooses ids and versions', async () => {
  await send('PUT', '/mode/imported', { mode: 'IMPORT' });
  expect((await register('imported', { ...order(total), id: 4711, version: 3 })).body).toMatchObject({
    id: 4711,
    version: 3,
  });
  await send('DELETE', '/mode/imported');
  expect((await register('imported', order(total, note))).body).toMatchObject({ id: 4712, version: 4 });
});

test('a context has its own subjects and ids', async () => {
  expect((await send('POST', '/contexts/.staging/subjects/orders/versions', order())).body).toMatchObject({
    id: 1,
    version: 1,
  });
  expect((await send('GET', '/contexts/.staging/subjects')).body).toEqual([':.staging:orders']);
  expect((await send('GET', '/contexts')).body).toEqual(['.', '.staging']);
  expect((await send('GET', '/subjects?subjectPrefix=in-')).body).toEqual([]);
  await register(':.staging:in-staging', order());
  expect((await send('GET', '/subjects/in-staging/versions/1')).body).toMatchObject({
    subject: ':.staging:in-staging',
  });
  expect((await send('POST', '/subjects/in-staging', order())).body).toMatchObject({ subject: ':.staging:in-staging' });
});

test('a schema exists after a restart', async () => {
  const { mkdtempSync, rmSync } = await import('node:fs');
  const { tmpdir } = await import('node:os');
  const dataDir = mkdtempSync(`${tmpdir()}/ottla-registry-`);
  const answers: unknown[] = [];
  try {
    for (const isFirst of [true, false]) {
      await using other = await startBroker({ schemaRegistry: true, dataDir });
      const url = String(other.schemaRegistryUrl);
      const body = JSON.stringify(order());
      if (isFirst)
        await fetch(`${url}/subjects/kept/versions`, {
          method: 'POST',
          body,
          headers: { 'content-type': REGISTRY_TYPE },
        });
      answers.push(await (await fetch(`${url}/subjects/kept/versions/1`)).json());
    }
  } finally {
    rmSync(dataDir, { recursive: true });
  }
  expect(answers[1]).toEqual(answers[0]);
  expect(answers[0]).toMatchObject({ subject: 'kept', version: 1 });
});

test.each([
  ['an unknown path', 'GET', '/nothing', {}, 404],
  ['a method that a path does not have', 'PUT', '/subjects', {}, 405],
  ['a body of another type', 'POST', '/subjects/a/versions', { 'content-type': 'text/plain' }, 415],
  ['a client that accepts no JSON', 'GET', '/subjects', { accept: 'text/html' }, 406],
])('%s is refused with status', async (_what, method, path, headers, status) => {
  const body = method === 'GET' ? undefined : {};
  expect(await send(method, path, body, headers)).toMatchObject({ status, body: { error_code: status } });
});

test.each([
  ['large', 413, 11 * 1024 * 1024],
  ['small', 200, 0],
])('a %s body in chunks gets the status %i', async (_what, status, spaces) => {
  await using other = await startBroker({ schemaRegistry: true });
  const body = new Blob([JSON.stringify(order()), ' '.repeat(spaces)]).stream();
  const request = { method: 'POST', body, duplex: 'half', headers: { 'content-type': REGISTRY_TYPE } } as const;
  expect((await fetch(`${other.schemaRegistryUrl}/subjects/chunks/versions`, request)).status).toBe(status);
});

test('the subject in a request for the versions of an id selects the context, and does not filter', async () => {
  const subjects = [':.shared:a', ':.shared:b'];
  for (const subject of subjects) await send('POST', `/subjects/${subject}/versions`, { schema: '"int"' });
  expect((await send('GET', '/schemas/ids/1/versions?subject=:.shared:a')).body).toEqual(
    subjects.map((subject) => ({ subject, version: 1 })),
  );
  expect((await send('GET', '/schemas/ids/1/subjects?subject=:.shared:other')).body).toEqual(subjects);
});
