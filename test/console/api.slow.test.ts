/** The server of the web console, through HTTP as its page uses it. compat-tests/tools/console has the tests in a browser. */
import { request } from 'node:http';
import { afterEach, describe, expect, test } from '@jest/globals';
import { silentLogger } from '../../src/base/index.ts';
import type { AllCalls, Range, RecordRow } from '../../src/front-ends/console/api.ts';
import { openConsole } from '../../src/front-ends/console/index.ts';
import { startBroker, type TestBroker, type TestBrokerOptions } from '../../src/test-kit/index.ts';
import { callsTo } from '../support/console.ts';
import { fc } from '../support/fast-check.ts';

let broker: TestBroker;
let url: string;
let session = '';

async function start(options: TestBrokerOptions): Promise<void> {
  broker = await startBroker(options);
  url = await broker.openConsole();
}

afterEach(() => broker.stop());

const calls = () => callsTo(url, session);
const call: ReturnType<typeof calls>['call'] = (name, input) => calls().call(name, input);
const change: ReturnType<typeof calls>['change'] = (name, input) => calls().change(name, input);
const post = (path: string, body: string) => calls().post(path, body);
const importInto = (topic: string, file: Buffer) => calls().importFile(topic, file);

async function allPages(input: AllCalls['records']['input']): Promise<RecordRow[]> {
  const rows: RecordRow[] = [];
  for (let rest: readonly Range[] | undefined; rest?.length !== 0;) {
    const step = await call('records', { ...input, rest });
    rows.push(...step.rows);
    rest = step.rest;
  }
  return rows;
}

const found = async (search: string, topic = 'orders'): Promise<number[]> =>
  (await allPages({ topic, search, order: 'oldest', limit: 50 })).map(({ offset }) => offset);

describe('records', () => {
  test('pages have each record once, in the order of time, however the partitions are filled', async () => {
    await start({});
    let topics = 0;
    const partitionLists = fc.array(fc.integer({ min: 0, max: 2 }), { minLength: 1, maxLength: 25 });
    const property = fc.asyncProperty(partitionLists, fc.integer({ min: 1, max: 9 }), async (partitions, limit) => {
      const [topic, now] = [`pages-${++topics}`, broker.clock.now()];
      await broker.createTopics({ name: topic, partitions: 3 });
      const records = partitions.map((partition, n) => ({ partition, value: `${n}`, timestamp: now + n }));
      await broker.produce(topic, records);
      const values = async (order: 'newest' | 'oldest') =>
        (await allPages({ topic, order, limit })).map(({ value }) => value?.text);
      expect(await values('oldest')).toEqual(records.map(({ value }) => value));
      expect(await values('newest')).toEqual(records.map(({ value }) => value).reverse());
    });
    await fc.assert(property, { numRuns: 12 });
  });

  test('a search takes words as text, and compares numbers exactly', async () => {
    const orders = [
      { key: 'a.c', value: '{"id":9007199254740993,"items":[{"sku":"x y"}]}' },
      { key: 'abc', value: '{"id":9007199254740992}', headers: { Trace: 'Üb=1' } },
      { key: '(', value: null },
    ];
    await start({ records: { orders } });
    expect(await found('key:a.c')).toEqual([0]);
    expect(await found('$.id=9007199254740992')).toEqual([1]);
    expect(await found('$.items.sku="x y"')).toEqual([0]);
    expect(await found('header:trace=üB=1 ID')).toEqual([1]);
    expect(await found('( is:tombstone')).toEqual([2]);
    expect(await found('$.constructor.name=Object')).toEqual([]);
    const words = fc.array(
      fc.constantFrom('key:', 'header:', 'is:', '$.', '=', '"', '\\', '[', '.', ' ', 'id', '1e999', '\ud800'),
    );
    const outcome = (parts: string[]) =>
      found(parts.join('')).then(
        () => 'found',
        ({ message }: Error) => message,
      );
    await fc.assert(
      fc.asyncProperty(words, async (parts) => void expect(await outcome(parts)).toMatch(/^(found|invalid)/)),
      { numRuns: 40 },
    );
  });

  test('a list has the start of a large value, and the record all of it', async () => {
    await start({ records: { orders: ['ä'.repeat(400_000)] } });
    const [row] = await allPages({ topic: 'orders', order: 'newest', limit: 50 });
    expect(row).toMatchObject({ bytes: 800_000, value: { text: `${'ä'.repeat(120)}…` } });
    expect((await call('record', { topic: 'orders', partition: 0, offset: 0 })).value?.text).toHaveLength(400_000);
  });

  test('an import takes a file as Windows saves it, and sends nothing of a file with a bad line', async () => {
    await start({ topics: ['orders'] });
    await expect(importInto('orders', Buffer.from('{"value":"a"}\n{"valu":"b"}'))).rejects.toThrow(
      /^invalid: Nothing was sent. Line 2: .*"valu"/,
    );
    await expect(importInto('orders', Buffer.from('{"value":"é"}', 'latin1'))).rejects.toThrow(
      /not UTF-8: name its encoding$/,
    );
    await expect(importInto('orders', Buffer.from('\r\n'))).rejects.toThrow('invalid: the file has no records');
    expect(await importInto('orders', Buffer.from('\ufeff{"value":"é"}\r\n{"value":null}\r\n', 'utf16le'))).toEqual({
      sent: 2,
      isDone: true,
    });
    expect(await found('é')).toEqual([0]);
  });
});

test('bad input is refused by the name of its field, and creates no topic', async () => {
  await start({});
  await expect(post('topic', '{')).rejects.toThrow(/^invalid/);
  await expect(post('topic', '{"topic":1}')).rejects.toThrow('invalid: topic must be of type string, not number');
  await expect(post('constructor', '{}')).rejects.toThrow(/^missing/);
  await expect(post('signIn', ' '.repeat(70_000))).rejects.toThrow('at most 64 KiB');
  await expect(call('createTopic', { topic: 'a', partitions: 1.5, configs: {} })).rejects.toThrow(
    'partitions is 1.5: it must be a whole number',
  );
  await expect(call('createTopic', { topic: 'a b', configs: {} })).rejects.toThrow('INVALID_TOPIC_EXCEPTION');
  await expect(call('produce', { topic: 'typo', key: null, value: null, headers: [] })).rejects.toThrow(/^missing/);
  await expect(call('subjects', {})).rejects.toThrow(/^off/);
  expect(await call('topics', {})).toEqual([]);
});

test('an export names the records that were deleted between two of its steps', async () => {
  await start({ records: { orders: ['a', 'b'] } });
  expect(await call('exportRecords', { topic: 'orders' })).toMatchObject({ count: 2, gaps: [] });
  await change('planEmptyTopic', { topic: 'orders' });
  const step = await call('exportRecords', { topic: 'orders', timeMs: 1, rest: [{ partition: 0, offset: 1, end: 2 }] });
  expect(step).toMatchObject({ count: 0, gaps: [expect.stringContaining('before offset 2')] });
});

test('an export has the keys that are compacted between two of its steps', async () => {
  await start({ topics: [{ name: 'prices', config: { 'cleanup.policy': 'compact' } }] });
  await broker.produce(
    'prices',
    ['tea', 'cake', 'tea'].map((key) => ({ key, value: '1' })),
  );
  await broker.clock.advance('30 days');
  const step = await call('exportRecords', { topic: 'prices', timeMs: 1, rest: [{ partition: 0, offset: 0, end: 2 }] });
  expect(step.count).toBe(1);
  const last = await call('exportRecords', { topic: 'prices', rest: step.later });
  expect(last).toMatchObject({ count: 1, text: expect.stringContaining('tea'), rest: [], later: [] });
});

test('a search names where a key can be that was compacted between two of its steps', async () => {
  await start({ topics: [{ name: 'prices', config: { 'cleanup.policy': 'compact' } }] });
  await broker.produce('prices', { key: 'tea', value: '1' }, { key: 'green tea', value: '1' });
  const query = { topic: 'prices', search: 'key:tea', order: 'newest', limit: 1 } as const;
  const { rest } = await call('records', query);
  await broker.produce('prices', { key: 'tea', value: '2' });
  await broker.clock.advance('30 days');
  expect(await call('records', { ...query, rest })).toMatchObject({
    rows: [],
    later: [{ end: 3 }],
  });
  expect(await call('records', { ...query, limit: 9 })).toMatchObject({ rows: [{}, {}], later: [] });
});

test('a compacted topic that cannot be emptied names the config', async () => {
  await start({});
  await call('createTopic', { topic: 'prices', configs: { 'cleanup.policy': 'compact' } });
  await expect(change('planEmptyTopic', { topic: 'prices' })).rejects.toThrow(/^obstacle: .*cleanup\.policy/);
});

test('a live tail can tell that its topic was created again or reset', async () => {
  await start({ records: { orders: ['a'] } });
  const incarnation = async () => (await call('records', { topic: 'orders', order: 'newest', limit: 1 })).incarnation;
  const before = await incarnation();
  expect(await incarnation()).toBe(before);
  await change('planDeleteTopic', { topic: 'orders' });
  await expect(incarnation()).rejects.toThrow(/^missing/);
  await broker.createTopics('orders');
  expect(await incarnation()).not.toBe(before);
  await broker.reset();
  expect(await incarnation()).not.toBe(before);
});

test('a coordinator that is loading does not look like a group without offsets', async () => {
  broker = await startBroker({ records: { orders: ['a'] }, groups: { billing: { orders: 0 } } });
  const properties = new Map([['bootstrap.servers', broker.bootstrapServers]]);
  const target = () => ({ properties, mechanisms: undefined, registry: undefined });
  const overSockets = await openConsole({ host: '127.0.0.1', port: 0, target, logger: silentLogger });
  url = overSockets.url;
  broker.addFault({ api: 'OffsetFetch', error: 'COORDINATOR_LOAD_IN_PROGRESS' });
  await Promise.all([
    expect(call('group', { group: 'billing' })).rejects.toThrow(/^gone: /),
    expect(call('groups', {})).resolves.toMatchObject([{ id: 'billing', state: 'Unavailable', lag: null }]),
  ]).finally(() => overSockets.close());
});

test('only its own page may call the console', async () => {
  await start({});
  const statusOf = (headers: Record<string, string>) =>
    new Promise((done) =>
      request(`${url}/api/topics`, { method: 'POST', headers, agent: false }, (answer) =>
        done(answer.resume().statusCode),
      ).end(),
    );
  expect(await statusOf({ origin: url })).toBe(200);
  expect(await statusOf({ origin: 'http://localhost:1' })).toBe(403);
  expect(await statusOf({ origin: 'http://rebound.example', host: 'rebound.example' })).toBe(403);
});

test('faults do not concern the console, its requests are not recorded, and it outlasts a reset', async () => {
  await start({ records: { orders: ['a'] } });
  broker.addFault({ close: 'before' });
  expect(await found('')).toEqual([0]);
  expect(await call('control', {})).toMatchObject({ requests: [], faults: [{ count: 0 }] });
  await broker.reset();
  expect(await found('')).toEqual([0]);
  await broker.stop();
  await expect(call('ping', {})).rejects.toThrow('fetch failed');
});

test('a user has the rights of the ACLs, also for what no API of Kafka tells', async () => {
  await start({
    security: true,
    records: { orders: ['a'], salaries: ['b'] },
    groups: { payroll: { salaries: 0 } },
    users: { reader: 'word' },
    acls: [{ principal: 'reader', operations: ['Read'], topic: 'orders' }],
  });
  await expect(call('topics', {})).rejects.toThrow(/^signIn/);
  await expect(call('signIn', { user: 'reader', password: 'wrong' })).rejects.toThrow(/^signIn/);
  session = (await call('signIn', { user: 'reader', password: 'word' })).token;
  expect(await call('topicFigures', {})).toMatchObject([{ name: 'orders', offsets: 1, bytes: null }]);
  expect(await call('groups', {})).toEqual([]);
  await expect(found('', 'salaries')).rejects.toThrow(/^denied/);
  await expect(call('rebalances', { group: 'payroll' })).rejects.toThrow(/^denied/);
  await expect(call('clients', {})).rejects.toThrow(/^denied/);
  await expect(change('planEmptyTopic', { topic: 'orders' })).rejects.toThrow(/^denied/);
  await call('signOut', {});
  await expect(call('topics', {})).rejects.toThrow(/^signIn/);
});
