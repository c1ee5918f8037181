/** Tags of records and fields, and reserved fields of a schema. */
import { expect, test } from '@jest/globals';
import { refusal, registryOfFile } from '../support/registry-client.ts';

const send = registryOfFile();

const order = (...fields: readonly object[]) => ({
  schema: JSON.stringify({ type: 'record', name: 'Order', fields }),
});
const email = { name: 'email', type: 'string' };
const tagged = (...tags: readonly string[]) => ({ ...email, 'confluent:tags': tags });
const tag = (path: string, ...tags: readonly string[]) => ({
  schemaEntity: { entityPath: path, entityType: 'sr_field' },
  tags,
});
const register = (subject: string, body: object) => send('POST', `/subjects/${subject}/versions`, body);

test('a change of tags creates a new version, whose metadata contains its number', async () => {
  await register('changed', order(tagged('PII')));
  const changes = { tagsToAdd: [tag('Order.email', 'GDPR')], tagsToRemove: [tag('Order.email', 'PII')] };
  const { body } = await send('POST', '/subjects/changed/versions/1/tags', changes);
  expect(body).toMatchObject({
    version: 2,
    metadata: { properties: { 'confluent:version': '2' } },
    ...order(tagged('GDPR')),
  });
  expect((await send('GET', '/subjects/changed/versions/latest')).body).toMatchObject(body as object);
});

test('a change of tags can include metadata and rules', async () => {
  const rule = (name: string) => ({ name, kind: 'CONDITION', mode: 'WRITE', type: 'CEL', disabled: false });
  await register('ruled', { ...order(email), ruleSet: { domainRules: [rule('a'), rule('b')] } });
  const { body } = await send('POST', '/subjects/ruled/versions/latest/tags', {
    metadata: { properties: { owner: 'sales' } },
    rulesToMerge: { domainRules: [rule('c')] },
    rulesToRemove: ['a'],
  });
  expect(body).toMatchObject({
    metadata: { properties: { 'confluent:version': '2', owner: 'sales' } },
    ruleSet: { domainRules: [rule('b'), rule('c')] },
  });
});

test('findTags returns the records and fields that have a tag', async () => {
  const { id } = (await register('found', order(tagged('PII'), { name: 'note', type: 'string' }))).body as {
    id: number;
  };
  const schemaTags = [tag('Order.email', 'PII')];
  for (const path of ['/subjects/found/versions/1', `/schemas/ids/${id}`]) {
    expect((await send('GET', `${path}?findTags=*`)).body).toMatchObject({ schemaTags });
    expect((await send('GET', `${path}?findTags=OTHER&findTags=PII`)).body).toMatchObject({ schemaTags });
    expect((await send('GET', `${path}?findTags=OTHER`)).body).not.toHaveProperty('schemaTags');
  }
});

test('a registration can add tags, or copy those of the latest version', async () => {
  await register('registered', { ...order(email), schemaTagsToAdd: [tag('Order.email', 'PII')] });
  expect((await send('GET', '/subjects/registered/versions/1')).body).toMatchObject(order(tagged('PII')));
  const next = { ...order(email, { name: 'note', type: 'string', default: '' }), propagateSchemaTags: true };
  expect((await register('registered', next)).body).toMatchObject({
    version: 2,
    ...order(tagged('PII'), { name: 'note', type: 'string', default: '' }),
  });
});

test.each([
  ['an unknown field', '1', { tagsToAdd: [tag('Order.none', 'PII')] }, 42201],
  ['a version that is not the next', '1', { newVersion: 9 }, 42201],
  ['an unknown version', '9', {}, 40402],
  [
    'an unknown type of entity',
    '1',
    { tagsToAdd: [{ schemaEntity: { entityPath: 'a', entityType: 'x' }, tags: [] }] },
    400,
  ],
])('tags for %s are refused', async (_what, version, body, code) => {
  await register('refused', order(email));
  expect(await send('POST', `/subjects/refused/versions/${version}/tags`, body)).toMatchObject(refusal(code));
});

test('with validateFields, new versions must keep fields reserved, and cannot define them', async () => {
  await send('PUT', '/config/reserved', { validateFields: true });
  const reserved = (names: string) => ({ metadata: { properties: { 'confluent:reserved': names } } });
  expect((await register('reserved', { ...order(email), ...reserved('phone, fax') })).status).toBe(200);
  const phone = { name: 'phone', type: 'string', default: '' };
  expect(await register('reserved', order(email, phone))).toMatchObject(refusal(40901));
  expect(await register('reserved', { ...order(), ...reserved('phone') })).toMatchObject(refusal(40901));
  expect((await register('reserved', { ...order(), ...reserved('phone, fax, name') })).status).toBe(200);
});

test('with validateFields, the names and numbers of Protobuf fields must be unique', async () => {
  const proto = { schemaType: 'PROTOBUF', schema: 'syntax = "proto3"; message A { string a = 1; string b = 1; }' };
  expect((await register('loose', proto)).status).toBe(200);
  await send('PUT', '/config/strict-fields', { validateFields: true });
  expect(await register('strict-fields', proto)).toMatchObject(refusal(42201));
});

test('with validateNewSchemas=false, a default can have another type than its field', async () => {
  const invalid = order({ name: 'count', type: 'int', default: 'none' });
  expect(await register('defaults', invalid)).toMatchObject(refusal(42201));
  await send('PUT', '/config/defaults', { validateNewSchemas: false });
  expect((await register('defaults', invalid)).status).toBe(200);
});

test('schemas are listed with the aliases of their subjects', async () => {
  await register('original', order(email));
  await send('PUT', '/config/nickname', { alias: 'original' });
  const listed = async (query: string) => (await send('GET', `/schemas?subjectPrefix=nick${query}`)).body;
  expect(await listed('')).toEqual([]);
  expect(await listed('&aliases=true')).toMatchObject([{ subject: 'original', aliases: ['nickname'] }]);
});
