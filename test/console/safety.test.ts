/** What the console refuses, and that it never takes unknown for fine. */
import { createServer } from 'node:http';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { expect, test } from '@jest/globals';
import { startCluster, type TestBrokerOptions } from '../../src/testing/index.ts';
import { broker } from '../kit/broker.ts';
import { commandsFor } from '../kit/client-command.ts';
import { callsTo, consoleFor, signedIn } from '../kit/console.ts';
import { eventually, until } from '../kit/until.ts';

async function started(options: TestBrokerOptions) {
  const own = await broker(options);
  return { own, ...callsTo(await own.openConsole()) };
}

const AVRO = {
  type: 'AVRO',
  text: '{"type":"record","name":"P","fields":[{"name":"id","type":"long"}]}',
  references: [],
};

test('no call changes the records of an internal topic, and they can be read', async () => {
  const { call, post } = await started({
    schemaRegistry: true,
    records: { orders: ['a'] },
    groups: { billing: { orders: 1 } },
  });
  await call('registerSchema', { subject: 'orders-value', ...AVRO });
  for (const topic of ['_schemas', '__consumer_offsets']) {
    const refusals = await Promise.allSettled([
      call('deleteTopic', { topic }),
      call('emptyTopic', { topic }),
      call('growTopic', { topic, partitions: 99 }),
      call('setConfig', { type: 'topic', name: topic, config: 'cleanup.policy', value: 'delete' }),
      call('produce', { topic, key: { text: 'k' }, value: null, headers: [] }),
      post(`importRecords?topic=${topic}&partitions=keep&timestamps=keep`, '{"key":"k","value":null}'),
    ]);
    expect(refusals).toMatchObject(
      Array(6).fill({ reason: { message: expect.stringContaining('does not change it') } }),
    );
    expect(await call('allowed', { scope: 'topic', name: topic })).toEqual(['setConfig', 'startMoves']);
  }
  const { rows } = await call('records', {
    topic: '__consumer_offsets',
    search: '$key.group == billing and $.offset == 1',
    order: 'oldest',
    limit: 5,
  });
  expect(rows).toMatchObject([{ key: { text: expect.stringContaining('"topic":"orders"') } }]);
});

test('a read-only console refuses every change before it looks at the input', async () => {
  const own = await broker({ records: { orders: ['a'] } });
  const { call, post } = await consoleFor(own.bootstrapServers, { isReadOnly: true });
  const changes = `createTopic growTopic emptyTopic deleteTopic setConfig produce importRecords resend reset deleteGroup abortTransaction
    registerSchema setCompatibility deleteSubject setUser deleteUser createAcls deleteAcl setQuota startMoves stopMoves checkConnector
    saveConnector controlConnector setConnectorOffsets deleteConnector addFault removeFault advanceClock`;
  for (const name of changes.split(/\s+/))
    await expect(post(name, '{"topic":"orders"}')).rejects.toThrow('denied: this console is read-only');
  expect(await call('allowed', { scope: 'topic', name: 'orders' })).toEqual([]);
  expect(await call('exportRecords', { topic: 'orders' })).toMatchObject({ count: 1 });
});

test('creating a user, quota or subject that exists changes nothing', async () => {
  const { call } = await started({ schemaRegistry: true });
  const creations = [
    () => call('setUser', { name: 'bob', mechanism: 'SCRAM-SHA-256', password: 'a', isNew: true }),
    () =>
      call('setQuota', {
        entity: { user: 'bob', 'client-id': null },
        name: 'producer_byte_rate',
        value: 9,
        isNew: true,
      }),
    () => call('registerSchema', { subject: 'orders-value', ...AVRO, isNew: true }),
  ];
  for (const create of creations) {
    await create();
    await expect(create()).rejects.toThrow('exists already');
  }
});

test('a user learns what the ACLs hide and allow, and the cluster is not called healthy', async () => {
  const own = await broker({
    security: true,
    schemaRegistry: true,
    records: { orders: ['a'], salaries: ['b'] },
    groups: { billing: { orders: 0 } },
    users: { reader: 'word' },
    acls: [
      { principal: 'reader', operations: ['Read'], topic: '*' },
      { principal: 'reader', operations: ['Describe'], group: '*' },
    ],
  });
  const url = await own.openConsole();
  const admin = await signedIn(url, own.security?.username, own.security?.password);
  const acl = { principal: 'User:reader', operation: 'Describe', pattern: 'literal', host: '*' };
  await admin.call('createAcls', {
    acls: [{ ...acl, permission: 'allow', resourceType: 'Cluster', resourceName: 'kafka-cluster' }],
  });
  expect(await (await signedIn(url, 'reader', 'word')).call('overview', {})).toMatchObject({
    isHealthy: true,
    topicsGap: null,
    groupsGap: null,
  });
  await admin.call('createAcls', {
    acls: [{ ...acl, permission: 'deny', resourceType: 'Topic', resourceName: 'sal', pattern: 'prefixed' }],
  });
  const { call } = await signedIn(url, 'reader', 'word');
  expect(await call('overview', {})).toMatchObject({
    isHealthy: false,
    topicsGap: expect.stringContaining('left out'),
    groupsGap: null,
  });
  expect(await call('transactionsGap', {})).toContain('left out');
  expect(await admin.call('transactionsGap', {})).toBeNull();
  const scopes = {
    cluster: '',
    topics: '',
    topic: 'orders',
    group: 'billing',
    transaction: 't',
    subjects: '',
    subject: 'orders-value',
  };
  for (const [scope, name] of Object.entries(scopes) as [keyof typeof scopes, string][]) {
    expect([scope, await call('allowed', { scope, name })]).toEqual([scope, []]);
    expect(await admin.call('allowed', { scope, name })).not.toEqual([]);
  }
  expect(await admin.call('subjects', {})).toEqual([]);
  await expect(call('stopMoves', {})).rejects.toThrow(/^denied/);
});

test('without a leader, records, rates and exports are unknown or incomplete', async () => {
  const cluster = await startCluster();
  try {
    const { call } = callsTo(await cluster.openConsole());
    await call('createTopic', { topic: 'orders', partitions: 3, replicas: 1, configs: {} });
    await call('topicFigures', {});
    const last = cluster.brokers[2]!;
    const { partition } = (await call('topic', { topic: 'orders' })).partitions.find(
      ({ leader }) => leader === last.nodeId,
    )!;
    await last.kill();
    await until(async () => (await call('topics', {})).some(({ offline }) => offline > 0));
    await eventually(async () => expect(await call('topicFigures', {})).toMatchObject([{ records: null, rate: null }]));
    expect((await call('exportRecords', { topic: 'orders' })).gaps).toEqual([
      expect.stringContaining('without a leader'),
    ]);
    await expect(call('record', { topic: 'orders', partition, offset: 0 })).rejects.toThrow(/^gone/);
    expect(await call('clientsGap', {})).toContain(String(last.nodeId));
  } finally {
    await cluster.stop();
  }
});

test('a reset is no traffic, and is refused if the offset has moved since its preview', async () => {
  const { call } = await started({ records: { orders: Array(100).fill('a') }, groups: { billing: { orders: 0 } } });
  const points = async () => (await call('overview', {})).consumed.values;
  await points();
  const offsets = await call('planReset', { group: 'billing', to: 'latest', topic: 'orders', partitions: [0] });
  await call('reset', { group: 'billing', offsets });
  await expect(call('reset', { group: 'billing', offsets })).rejects.toThrow('has changed since the preview');
  await until(async () => (await points()).length > 1);
  expect(await points()).toEqual([null, 0]);
});

test('an import follows the schema of its topic', async () => {
  const { call, post } = await started({ schemaRegistry: true, topics: ['orders'] });
  await call('registerSchema', { subject: 'orders-value', ...AVRO });
  const send = (file: string) =>
    post('importRecords?topic=orders&partitions=keep&timestamps=keep&schemas=follow', file);
  await expect(send('{"value":{"id":1}}\n{"value":"text"}')).rejects.toThrow('Nothing was sent. Line 2');
  await send('{"value":{"id":1}}');
  await send((await call('exportRecords', { topic: 'orders' })).text);
  const { rows } = await call('records', { topic: 'orders', order: 'oldest', limit: 5 });
  expect(rows.map(({ value }) => value)).toEqual(Array(2).fill({ format: 'avro', text: '{"id":1}' }));
});

test('dead letters go back to their partitions without the headers of the failure, and never as a tombstone', async () => {
  const { own, call } = await started({ topics: [{ name: 'orders', partitions: 2 }, 'dead'] });
  await own.produce('orders', { partition: 0, key: 'k', value: 'shared', headers: { trace: '1' } });
  const ofShareGroup = (offset: string) => ({
    value: null,
    headers: { '__dlq.errors.topic': 'orders', '__dlq.errors.partition': '0', '__dlq.errors.offset': offset },
  });
  await own.produce('dead', [
    {
      value: 'spring',
      headers: {
        'kafka_dlt-original-topic': 'orders',
        'kafka_dlt-original-partition': Buffer.from([0, 0, 0, 1]),
        trace: '2',
      },
    },
    { value: 'connect', headers: { '__connect.errors.topic': 'orders', '__connect.errors.partition': '1' } },
    ofShareGroup('0'),
    ofShareGroup('99'),
    { value: 'a', headers: { '__connect.errors.topic': 'typo' } },
    { value: 'b' },
  ]);
  const plan = await call('planResend', { topic: 'dead' });
  expect(plan.sent).toEqual([['orders', 3]]);
  expect(plan.skipped.map(([reason]) => reason).join()).toMatch(/original is deleted.*typo.*no header names/);
  expect(await own.records('orders')).toHaveLength(1);
  await own.produce('dead', { value: 'later', headers: { '__connect.errors.topic': 'orders' } });
  expect(await call('resend', { topic: 'dead', rest: plan.ranges })).toMatchObject({ sent: plan.sent });
  const { out } = await commandsFor(own.bootstrapServers).run('consume orders --format %p,%v,%h\\n');
  expect(out.trim().split('\n').sort()).toEqual([
    '0,shared,trace=1',
    '0,shared,trace=1',
    '1,connect,',
    '1,spring,trace=2',
  ]);
  expect(await call('planResend', { topic: 'dead', places: [{ partition: 0, offset: 1 }] })).toMatchObject({
    sent: [['orders', 1]],
    skipped: [],
  });
});

test('an exact key reads only its partition, in the console and in consume', async () => {
  const { own, call } = await started({ topics: [{ name: 'orders', partitions: 6 }] });
  await own.produce(
    'orders',
    ['41', '42', '421'].map((key) => ({ key, value: `{"total":${key}}` })),
  );
  const query = { topic: 'orders', keyHash: 'murmur2', columns: '$.total', order: 'newest', limit: 9 } as const;
  expect(await call('records', { ...query, search: 'key == 42' })).toMatchObject({
    rows: [{ fields: ['42'] }],
    ranges: [{}],
  });
  await expect(call('records', { ...query, search: 'key:42' })).rejects.toThrow(/^invalid: .*exact key/);
  const { run } = commandsFor(own.bootstrapServers);
  expect((await run('consume orders --filter key==42 --key-partition --columns $.total')).out).toMatch(
    /^"topic".*"\$\.total"\r\n"orders".*,42,42\r\n$/,
  );
  expect((await run('consume orders --filter $.total>100')).out).toBe('{"total":421}\n');
  expect(await run('consume orders --filter $.total>')).toMatchObject({
    code: 2,
    err: expect.stringContaining('needs a value'),
  });
  expect(await run('consume orders --key-partition')).toMatchObject({ code: 2 });
});

test('an ACL that will not match gets a warning, in the console and from the command', async () => {
  const { own, call } = await started({});
  const acl = {
    principal: 'user:bob',
    permission: 'allow',
    operation: 'Read',
    resourceType: 'Topic',
    resourceName: 'orders-*',
    pattern: 'literal',
    host: '*',
  };
  const warnings = await call('aclWarnings', { acls: [acl] });
  expect(warnings).toEqual([
    expect.stringContaining('write User:bob'),
    expect.stringContaining('use the prefix orders-'),
  ]);
  expect(await call('aclWarnings', { acls: [{ ...acl, principal: 'User:*', resourceName: '*' }] })).toEqual([]);
  expect((await commandsFor(own.bootstrapServers).run('acls create -u user:bob -o Read -t orders-*')).err).toContain(
    warnings[1],
  );
});

test('no secret of a connector reaches the page, and a mask keeps its secret', async () => {
  const config = {
    'connector.class': 'Sink',
    pin: 'declared-1',
    'db.password': 'named-2',
    url: 'jdbc:x://u:inside-3@db/a',
    topics: 'orders',
  };
  const trace = 'failed for declared-1, named-2 and inside-3';
  const status = { connector: { state: 'RUNNING' }, tasks: [{ id: 0, state: 'FAILED', trace }] };
  const answers: Record<string, unknown> = {
    'GET /connectors': ['sink'],
    'GET /connectors?expand=status&expand=info': { sink: { status, info: { config } } },
    'GET /connectors/sink/config': config,
    'GET /connectors/sink/status': status,
    'GET /connector-plugins/Sink/config': [{ name: 'pin', type: 'PASSWORD' }],
    'PUT /connector-plugins/Sink/config/validate': { configs: [] },
  };
  let saved = '';
  const worker = createServer((request, response) => {
    const line = `${request.method} ${request.url}`;
    request.on('data', (body: Buffer) => line === 'PUT /connectors/sink/config' && (saved += body.toString()));
    request.on('end', () => response.end(JSON.stringify(answers[line] ?? {})));
  }).listen(0, '127.0.0.1');
  await once(worker, 'listening');
  try {
    const connectUrl = `http://127.0.0.1:${(worker.address() as AddressInfo).port}`;
    const { call } = await consoleFor((await broker({})).bootstrapServers, { connectUrl });
    const shown = await call('connector', { name: 'sink' });
    expect(JSON.stringify([shown, await call('connectors', {})])).not.toMatch(/declared-1|named-2|inside-3/);
    await call('saveConnector', { name: 'sink', config: { ...shown.config, topics: 'other' } });
    expect(JSON.parse(saved)).toEqual({ ...config, topics: 'other', name: 'sink' });
    const moved = { ...shown.config, topics: shown.config['pin'] ?? '' };
    await expect(call('saveConnector', { name: 'sink', config: moved })).rejects.toThrow(
      'enter the whole value of topics',
    );
    await expect(call('connector', { name: '..' })).rejects.toThrow(/^invalid/);
  } finally {
    worker.closeAllConnections();
    worker.close();
  }
});
