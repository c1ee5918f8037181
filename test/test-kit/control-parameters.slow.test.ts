import { afterEach, describe, expect, test } from '@jest/globals';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { controlApp } from '../../src/test-kit/control/control-app.ts';
import type { TestBrokerOptions } from '../../src/test-kit/index.ts';
import { broker, client, produceTo, batchOf } from '../support/broker.ts';
import { endAll, ottla, printed } from '../support/command.ts';
import { fc } from '../support/fast-check.ts';

const json = { 'content-type': 'application/json' };
const headers = { ...json, host: 'localhost' };
const ajv = new Ajv2020({ strict: false, validateFormats: false });

/** Returns a function that sends a request, and checks the response against the OpenAPI description. */
async function api(options: TestBrokerOptions = { records: { o: ['coffee'] } }) {
  const started = await broker(options);
  const app = controlApp(started);
  if (ajv.getSchema('api') === undefined)
    ajv.addSchema((await (await app.request('/openapi.json', { headers })).json()) as object, 'api');
  const post = async (path: string, body: unknown = {}): Promise<Record<string, unknown>> => {
    const response = await app.request(path, {
      method: 'POST',
      headers,
      body: typeof body === 'string' ? body : JSON.stringify(body),
    });
    const text = await response.text();
    const operation = path.replace(/\?.*/, '').replaceAll('/', '~1');
    ajv.validate(
      `api#/paths/${operation}/post/responses/${response.status}/content/application~1json/schema`,
      JSON.parse(text),
    );
    expect(ajv.errors).toBeNull();
    return { status: response.status, raw: text, ...(JSON.parse(text) as object) };
  };
  return { started, post };
}

describe('a parameter in the body or the query is obeyed', () => {
  test.each<[string, object, object]>([
    ['/waitForRecords?count=2&timeout=0', {}, { code: 'timeout' }],
    ['/waitForRecords', { match: [] }, { code: 'tooManyRecords' }],
  ])('%s with %j', async (path, body, response) => {
    expect(await (await api()).post(path, { topic: 'o', ...body })).toMatchObject(response);
  });

  test('a reset with the id of a fork in its body resets only the fork', async () => {
    const { post } = await api({});
    const { broker: id } = await post('/fork');
    for (const each of ['0', id]) await post('/produce', { broker: each, topic: 'o', records: ['tea'] });
    await post('/reset', { broker: id });
    const counts = [await post('/records?topic=o'), await post('/records?topic=o', { broker: id })];
    await post('/stop', { broker: Number(id) });
    expect(counts).toMatchObject([{ records: [{}] }, { records: [] }]);
  });
});

test.each<[string, unknown, string]>([
  ['/reset', { fork: '1' }, 'reset has no fork'],
  ['/reset?brokre=1', {}, 'reset has no brokre'],
  ['/reset', { topic: 'o' }, 'reset has no topic'],
  ['/reset', { broker: null }, 'broker must be of type string or number, not null'],
  ['/reset?broker=0', { broker: '1' }, 'broker is given twice'],
  ['/reset', '[]', 'the body must be of type object'],
  ['/createTopics', { topics: ['a'], config: {} }, 'createTopics has no config'],
  ['/createTopics', { topics: [{}] }, 'topics.0.name is missing'],
  ['/waitForRecords', { topic: 'o', drink: 'cola' }, 'waitForRecords has no drink'],
  ['/waitForRecords', { topic: 'o', match: { drink: 'cola' } }, 'match has no drink'],
  ['/waitForRecords', { topic: 'o', match: 'a', value: 'b' }, 'waitForRecords has no value'],
  ['/waitForRecords', { topic: 'o', count: -1 }, 'count is -1: it must be at least 0'],
  ['/addFault', { close: 'now' }, 'close must be before or after'],
])('%s refuses %j', async (path, body, message) => {
  expect(await (await api()).post(path, body)).toMatchObject({
    status: 400,
    code: 'invalid',
    error: expect.stringContaining(message),
  });
});

test('an unknown property of a record gets a warning, as in JavaScript', async () => {
  const { post } = await api();
  expect(await post('/produce', { topic: 'o', records: [{ value: 1, attributes: 0 }] })).toMatchObject({
    warnings: ['produce ignores attributes in records'],
  });
});

test('the overview tells whether warnings wait, and the next operation carries them', async () => {
  const app = controlApp(await broker({}), { pendingWarnings: new Set(['a note']) });
  const overview = async (): Promise<unknown> => (await app.request('/', { headers })).json();
  expect(await overview()).toMatchObject({ hasWarnings: true });
  const response = await app.request('/snapshot', { method: 'POST', headers, body: '{}' });
  expect(await response.json()).toMatchObject({ warnings: ['a note'] });
  expect(await overview()).toMatchObject({ hasWarnings: false });
});

test('bytes, repeated headers and long numbers are exact in both directions', async () => {
  const { post } = await api({ schemas: { 'n-value': { schema: '"long"' } } });
  const headerList = [
    { key: 'h', valueBytes: '/g==' },
    { key: 'h', valueBytes: null },
  ];
  await post('/produce', { topic: 'o', records: [{ valueBytes: '/wAB', headers: headerList }] });
  const { records } = await post('/records', { topic: 'o' });
  await post('/produce', { topic: 'copy', records });
  expect(await post('/waitForRecords', { topic: 'copy', match: records })).toMatchObject({
    records: [{ valueBytes: '/wAB', headerList }],
  });
  await post('/produce', '\ufeff{"topic": "n", "records": [{"schema": true, "value": 9007199254740993}]}');
  expect((await post('/records', '{"topic": "n", "match": {"value": 9007199254740993}}'))['raw']).toContain(
    '"decodedValue":9007199254740993',
  );
});

test('recorded requests, snapshots and the clock have the described form', async () => {
  const { started, post } = await api();
  await produceTo(await client(started), 'o', batchOf(['tea']));
  expect(await post('/requests')).toMatchObject({ requests: [{ api: 'Produce' }] });
  for (const path of [
    '/transcript',
    '/snapshot',
    '/clock/advance?duration=1h',
    '/explain?group=g',
    '/addFault?delay=1',
  ])
    expect(await post(path)).toMatchObject({ status: 200 });
});

test('random records and matches get a result or a reason', async () => {
  const { post } = await api();
  const name = fc.constantFrom(
    'key',
    'value',
    'valueBytes',
    'headers',
    'headerList',
    'schema',
    'timestamp',
    'topic',
    '__proto__',
  );
  const property = fc.asyncProperty(
    fc.dictionary(name, fc.jsonValue({ maxDepth: 2 }), { maxKeys: 2 }),
    async (given) => {
      for (const { error = '' } of [
        await post('/produce?topic=o', { records: [{ value: 1, ...(given as object) }] }),
        await post('/records?topic=o', { match: given }),
      ])
        expect(error).not.toMatch(/Cannot (read|convert)|is not (a function|iterable)/);
    },
  );
  await fc.assert(property);
});

afterEach(endAll);
const start = 'start --memory --host 127.0.0.1 --port 0 --no-metrics --no-schema-registry'.split(' ');

test('on a fixed port, the snapshot of an earlier process is refused, and 1 is the first snapshot', async () => {
  const stopped = await broker();
  await stopped.stop();
  const address = `127.0.0.1:${stopped.port}`;
  const post = (path: string, body: unknown = {}): Promise<Response> =>
    fetch(`http://${address}/${path}`, {
      method: 'POST',
      headers: { ...json, connection: 'close' },
      body: JSON.stringify(body),
    });
  const snapshotOfNewProcess = async (): Promise<unknown> => {
    await endAll();
    await printed(ottla([...start, '--control', address]), /Control API/);
    return (await post('snapshot')).json();
  };
  const snapshots = [await snapshotOfNewProcess(), await snapshotOfNewProcess(), { snapshot: '1' }];
  const statuses: number[] = [];
  for (const snapshot of snapshots) statuses.push((await post('restore', snapshot)).status);
  expect(statuses).toEqual([404, 200, 200]);
});

describe('beyond loopback', () => {
  const token = 'a-token-of-this-test';

  test.each([
    [['--control', '0.0.0.0:0'], 'needs --control-token'],
    [['--control', '0.0.0.0:0', '--brokers', '3'], 'needs --control-token'],
    [['--control', '0.0.0.0:0', '--control-token', ''], '--control-token must'],
    [['--control-token', token], '--control-token needs --control'],
  ])('%j is refused', async (flags, message) => {
    const run = ottla([...start, ...flags]);
    expect(await run.ended).toBe(2);
    expect(run.output()).toContain(message);
  });

  test.each([[[]], [['--brokers', '2']]])('every request needs the token, with %j', async (flags) => {
    const run = ottla([...start, ...flags, '--control', '0.0.0.0:0'], { env: { OTTLA_CONTROL_TOKEN: token } });
    const address = `127.0.0.1:${(await printed(run, /Control API: \S+:(\d+)/))[1] ?? ''}`;
    const statusWith = async (more: object) =>
      (await fetch(`http://${address}/clearFaults`, { method: 'POST', headers: { ...json, ...more } })).status;
    const authorization = `Bearer ${token}`;
    expect(await statusWith({})).toBe(401);
    expect(await statusWith({ authorization: `${authorization}x` })).toBe(401);
    expect(await statusWith({ authorization, origin: 'http://pages.example' })).toBe(403);
    expect(await statusWith({ authorization })).toBe(200);
    expect(await ottla(['explain', 'group', 'g', '--control', address, '--control-token', token]).ended).toBe(0);
    expect(run.output()).not.toContain(token);
  });
});
