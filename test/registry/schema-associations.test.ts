/** Associations of topics with subjects. */
import { describe, expect, test } from '@jest/globals';
import { refusal, registryOfFile } from '../support/registry-client.ts';

const send = registryOfFile();

const schema = (...fields: readonly string[]) => ({
  schema: JSON.stringify({ type: 'record', name: 'Order', fields: fields.map((name) => ({ name, type: 'string' })) }),
});
const resource = (name: string) => ({
  ...{ resourceName: name, resourceNamespace: 'cluster', resourceId: `id-${name}`, resourceType: 'topic' },
});
const request = (topic: string, ...associations: readonly object[]) => ({ ...resource(topic), associations });
const associate = (topic: string, ...associations: readonly object[]) =>
  send('POST', '/associations', request(topic, ...associations));
const update = (topic: string, ...associations: readonly object[]) =>
  send('PUT', `/associations/resources/id-${topic}`, request(topic, ...associations));
const register = (subject: string, body: object = schema()) => send('POST', `/subjects/${subject}/versions`, body);

describe('a WEAK association', () => {
  test('lets topics share a subject, until it is removed', async () => {
    const ofTopic = '/associations/resources/-/orders?resourceType=topic&associationType=value';
    expect(await send('GET', ofTopic)).toEqual({ status: 200, body: [] });
    expect(await associate('orders', { subject: 'shared' })).toMatchObject(refusal(40907));
    await register('shared');
    const association = { subject: 'shared', associationType: 'value', lifecycle: 'WEAK', frozen: false };
    const created = { ...resource('orders'), associations: [association] };
    expect(await associate('orders', { subject: 'shared' })).toEqual({ status: 200, body: created });
    expect(await associate('orders', { subject: 'shared' })).toEqual({ status: 200, body: resource('orders') });
    expect(await associate('returns', { subject: 'shared' })).toMatchObject({ status: 200 });
    const guid = expect.stringMatching(/^[\da-f]{8}(-[\da-f]{4}){4}[\da-f]{8}$/);
    const found = {
      ...resource('orders'),
      ...association,
      guid,
      createTs: expect.any(Number),
      updateTs: expect.any(Number),
    };
    for (const path of [ofTopic, '/associations/resources/cluster/orders', '/associations/resources/id-orders'])
      expect(await send('GET', path)).toEqual({ status: 200, body: [found] });
    expect((await send('GET', '/associations/subjects/shared')).body).toHaveLength(2);
    expect((await send('GET', ofTopic.replace('/-/', '/elsewhere/'))).body).toEqual([]);
    expect(await send('DELETE', '/associations/resources/id-orders?associationType=key')).toMatchObject(refusal(40410));
    expect(await send('DELETE', '/associations/resources/id-orders')).toEqual({ status: 204, body: undefined });
    expect((await send('GET', ofTopic)).body).toEqual([]);
  });

  test('protects the subject and one of its versions from deletion', async () => {
    await register('kept', schema('a'));
    await associate('keeper', { subject: 'kept' });
    expect(await send('DELETE', '/subjects/kept')).toMatchObject(refusal(40904));
    expect(await send('DELETE', '/subjects/kept/versions/1')).toMatchObject(refusal(40907));
    await register('kept');
    expect(await send('DELETE', '/subjects/kept/versions/1')).toEqual({ status: 200, body: 1 });
    expect(await send('DELETE', '/subjects/kept/versions/1?permanent=true')).toMatchObject(refusal(40904));
    await send('DELETE', '/associations/resources/id-keeper');
    expect(await send('DELETE', '/subjects/kept')).toEqual({ status: 200, body: [2] });
  });
});

describe('a STRONG association', () => {
  test('that is created with a schema has its own subject, and both can be deleted together', async () => {
    const subject = ':.cluster:own-value';
    expect(await associate('own', { schema: schema('a') })).toMatchObject({
      status: 200,
      body: { associations: [{ subject, lifecycle: 'STRONG', frozen: true, schema: { version: 1, ...schema('a') } }] },
    });
    expect(await associate('own', { schema: schema('a') })).toEqual({ status: 200, body: resource('own') });
    expect(await associate('own', { schema: schema('b') })).toMatchObject(refusal(40903));
    expect(await send('DELETE', `/subjects/${subject}`)).toMatchObject(refusal(40904));
    expect(await send('DELETE', '/associations/resources/id-own')).toMatchObject(refusal(40908));
    expect((await send('DELETE', '/associations/resources/id-own?cascadeLifecycle=true')).status).toBe(204);
    expect((await send('GET', '/subjects?subjectPrefix=:.cluster:own&deleted=true')).body).toEqual([]);
  });

  test('excludes other associations of its subject, and can become WEAK', async () => {
    await register('single');
    expect((await associate('single', { subject: 'single', lifecycle: 'STRONG' })).status).toBe(200);
    expect(await associate('second', { subject: 'single' })).toMatchObject(refusal(40905));
    expect(await associate('second', { subject: 'single', lifecycle: 'STRONG' })).toMatchObject(refusal(40904));
    expect(await update('single', { lifecycle: 'WEAK' })).toMatchObject({
      body: { associations: [{ subject: 'single', lifecycle: 'WEAK' }] },
    });
    expect((await associate('second', { subject: 'single' })).status).toBe(200);
  });

  test('can be updated with a schema, which becomes a new version if it is compatible', async () => {
    expect((await update('grown', { schema: schema('a') })).body).toMatchObject({
      associations: [{ subject: ':.cluster:grown-value', lifecycle: 'STRONG', frozen: false }],
    });
    expect(await update('grown', { schema: schema('a', 'b') })).toMatchObject(refusal(40901));
    expect((await update('grown', { schema: schema() })).status).toBe(200);
    expect((await send('GET', '/subjects/:.cluster:grown-value/versions')).body).toEqual([1, 2]);
  });
});

test('a dry run changes nothing', async () => {
  const trial = await send('POST', '/associations?dryRun=true', request('trial', { schema: schema() }));
  expect(trial).toEqual({ status: 200, body: resource('trial') });
  expect((await send('GET', '/associations/resources/id-trial')).body).toEqual([]);
  expect((await send('GET', '/subjects?subjectPrefix=:.cluster:trial')).body).toEqual([]);
});

test('a batch has a result for each request', async () => {
  await register('batched');
  const requests = [
    request(
      'one',
      { opType: 'CREATE', subject: 'batched' },
      { opType: 'UPSERT', associationType: 'key', schema: schema() },
    ),
    request('two', { opType: 'CREATE', subject: 'none' }),
    request('one', { opType: 'DELETE', associationType: 'value' }),
  ];
  const results = (...names: readonly object[]) => ({ status: 207, body: { results: names } });
  expect(await send('POST', '/associations:batchMutate', { requests })).toMatchObject(
    results(
      { result: { associations: [{ associationType: 'key' }, { associationType: 'value', subject: 'batched' }] } },
      { error: { error_code: 40907 } },
      { result: { associations: [{ associationType: 'key' }] } },
    ),
  );
  const queries = [{ resourceId: 'id-one' }, { resourceName: 'two', resourceNamespace: 'cluster' }, {}];
  expect(await send('POST', '/associations:batchGet?includeSchemas=true', { requests: queries })).toMatchObject(
    results(
      { result: { ...resource('one'), associations: [{ associationType: 'key', schema: schema() }] } },
      { result: { resourceName: 'two' } },
      { error: { error_code: 500 } },
    ),
  );
});

test('schemas can be listed by the associations of their subjects', async () => {
  await register('listed');
  await register('listed-alone');
  await associate('listed', { subject: 'listed' });
  const listed = async (query: string) =>
    (await send('GET', `/schemas?subjectPrefix=listed&${query}`)).body as {
      subject: string;
      associations?: object[];
    }[];
  expect((await listed('lifecycle=WEAK')).map(({ associations }) => associations)).toMatchObject([
    [{ resourceName: 'listed' }],
  ]);
  expect((await listed('lifecycle=NONE')).map(({ subject }) => subject)).toEqual(['listed-alone']);
  expect(await listed('lifecycle=STRONG')).toEqual([]);
});

test.each([
  ['no topic', { resourceName: '' }, {}, 42212],
  ['a name with a colon', { resourceNamespace: 'a:b' }, {}, 42212],
  ['another type of resource', { resourceType: 'queue' }, {}, 42212],
  ['no subject', {}, { subject: undefined }, 42212],
  ['an unknown type', {}, { associationType: 'header' }, 42212],
  ['a frozen WEAK association', {}, { frozen: true }, 42212],
  ['an unknown lifecycle', {}, { lifecycle: 'SOFT' }, 400],
])('%s is refused', async (_what, changedResource, changedAssociation, code) => {
  const body = { ...request('refused', { subject: 'any', ...changedAssociation }), ...changedResource };
  expect(await send('POST', '/associations', body)).toMatchObject(refusal(code));
});
