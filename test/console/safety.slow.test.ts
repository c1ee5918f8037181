/** What the console refuses, and that it never takes unknown for fine. */
import { expect, test } from '@jest/globals';
import { startCluster, type TestBrokerOptions } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { callsTo, consoleFor, signedIn } from '../support/console.ts';
import { eventually, until } from '../support/until.ts';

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
  const { call, change, post } = await started({
    schemaRegistry: true,
    records: { orders: ['a'] },
    groups: { billing: { orders: 1 } },
  });
  await call('registerSchema', { subject: 'orders-value', ...AVRO });
  for (const topic of ['_schemas', '__consumer_offsets']) {
    const refusals = await Promise.allSettled([
      change('planDeleteTopic', { topic }),
      change('planEmptyTopic', { topic }),
      call('growTopic', { topic, partitions: 99 }),
      change('planConfig', { type: 'topic', name: topic, config: 'cleanup.policy', value: 'delete' }),
      call('produce', { topic, key: { text: 'k' }, value: null, headers: [] }),
      post(`importRecords?topic=${topic}&partitions=keep&timestamps=keep`, '{"key":"k","value":null}'),
    ]);
    expect(refusals).toMatchObject(
      Array(6).fill({ reason: { message: expect.stringContaining('does not change it') } }),
    );
    expect(await call('allowed', { scope: 'topic', name: topic })).toEqual(['planConfig', 'startMoves']);
  }
  const { rows } = await call('records', {
    topic: '__consumer_offsets',
    search: '$key.group == billing and $.offset == 1',
    order: 'oldest',
    limit: 5,
  });
  expect(rows).toMatchObject([{ key: { text: expect.stringContaining('"topic":"orders"') } }]);
});

test('the topics of a registry and of Kafka Connect are protected under any name, also from a pattern', async () => {
  const records = {
    'x-registry': { key: '{"keytype":"NOOP","magic":0}', value: null },
    'x-settings': { key: 'connector-lines', value: '{"properties":{"name":"lines"}}' },
    'x-places': { key: '["lines",{"filename":"a"}]', value: '{"position":11}' },
    'x-states': { key: 'status-task-lines-0', value: '{"state":"RUNNING","trace":null,"worker_id":"w"}' },
    'x-todo': { key: 'task-17', value: '{"title":"an ordinary record"}' },
  };
  const { own, call, change } = await started({});
  for (const [topic, record] of Object.entries(records)) {
    await call('createTopic', { topic, partitions: 3, configs: { 'cleanup.policy': 'compact' } });
    await own.produce(topic, record);
  }
  const kept = Object.keys(records).slice(0, -1).sort();
  for (const topic of kept) {
    await expect(change('planDeleteTopic', { topic })).rejects.toThrow('does not change it');
    expect(await call('allowed', { scope: 'topic', name: topic })).toEqual(['planConfig', 'startMoves']);
    expect(await call('topic', { topic })).toMatchObject({ isInternal: true });
  }
  await commandsFor(own.bootstrapServers).run('topics delete --match x-.* --execute');
  expect((await call('topics', {})).map(({ name }) => name)).toEqual(kept);
});

test('a compacted topic whose records cannot be read keeps them, also from a pattern', async () => {
  const topic = 'x-settings';
  const own = await broker({ topics: [{ name: topic, config: { 'cleanup.policy': 'compact' } }] });
  const { change } = await consoleFor(own.bootstrapServers);
  await own.produce(topic, { key: 'a', value: 'b' });
  const changes = [
    () => change('planDeleteTopic', { topic }),
    () => change('planEmptyTopic', { topic }),
    () => change('planConfig', { type: 'topic', name: topic, config: 'cleanup.policy', value: 'delete' }),
  ];
  own.addFault({ api: 'Fetch', topic, error: 'TOPIC_AUTHORIZATION_FAILED' });
  for (const attempt of changes) await expect(attempt()).rejects.toThrow('may have the state');
  expect(await commandsFor(own.bootstrapServers).run('topics delete --match x-.* --execute')).toMatchObject({
    code: 1,
  });
  own.clearFaults();
  expect(await own.records(topic)).toHaveLength(1);
});

test('the throttle of an interrupted move is shown and can be removed, and a lasting one stays', async () => {
  const { own, call, change } = await started({ topics: ['orders', 'bulk'] });
  const { run } = commandsFor(own.bootstrapServers);
  const node = { type: 'broker', name: String((await call('overview', {})).brokers[0]?.id) } as const;
  const list = (name: string, value: string | null) =>
    change('planConfig', { type: 'topic', name, config: 'follower.replication.throttled.replicas', value });
  const rates = async () =>
    (await call('configs', node)).filter(({ name, isOwn }) => isOwn && name.includes('throttled'));
  await change('planConfig', { ...node, config: 'follower.replication.throttled.rate', value: '1024' });
  await list('orders', '0:1');
  await list('bulk', '*');
  expect(await call('leftThrottle', {})).toEqual(['orders']);
  await call('removeThrottle', {});
  expect(await call('leftThrottle', {})).toEqual([]);
  expect(await rates()).toHaveLength(1);
  await list('bulk', '0:1');
  expect((await run('cluster reassignments')).err).toContain('has left its throttle on bulk');
  expect((await run('cluster reassignments --cancel')).err).toContain('Removed the throttle of bulk');
  expect(await rates()).toEqual([]);
});

test('a search finds each record by its bytes or its decoded value, among many that it does not decode', async () => {
  const filler = Array.from({ length: 1_200 }, (_, id) => ({ key: `k${id}`, value: `{"id":${id},"city":"Bonn"}` }));
  const { own, call } = await started({ schemaRegistry: true, topics: ['orders'] });
  await call('registerSchema', { subject: 'orders-value', ...AVRO });
  await own.produce('orders', filler);
  await call('produce', {
    topic: 'orders',
    key: null,
    value: { json: '{"id":777}', schema: 'orders-value' },
    headers: [],
  });
  await own.produce('orders', filler);
  for (const search of ['777', '$.id == 777', 'value:777 not key:x']) {
    for (const order of ['newest', 'oldest'] as const) {
      const { rows } = await call('records', { topic: 'orders', search, order, limit: 500 });
      expect(rows.map(({ offset }) => offset).sort((one, other) => one - other)).toEqual([777, 1_200, 1_978]);
    }
    expect(await call('exportRecords', { topic: 'orders', search })).toMatchObject({ count: 3 });
  }
});

test('a read-only console refuses every change before it looks at the input', async () => {
  const own = await broker({ records: { orders: ['a'] } });
  const { call, post } = await consoleFor(own.bootstrapServers, { isReadOnly: true });
  const changes = `createTopic growTopic confirm produce importRecords importStep sendBack
    registerSchema setCompatibility setUser deleteUser createAcls deleteAcl setQuota startMoves stopMoves removeThrottle checkConnector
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
  await expect(call('stopMoves', { id: '' })).rejects.toThrow(/^denied/);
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
    await eventually(async () => expect(await call('topicFigures', {})).toMatchObject([{ offsets: null, rate: null }]));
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
  const reset = { group: 'billing', to: 'latest', topic: 'orders', partitions: [0] } as const;
  const [first, second] = [await call('planReset', reset), await call('planReset', reset)];
  expect(await call('confirm', first)).toHaveProperty('done');
  expect(await call('confirm', second)).toMatchObject({ plan: { offsets: [{ current: 100 }] } });
  expect(await call('confirm', first)).toEqual({ done: 'Reset 1 offset.' });
  await expect(call('confirm', second)).rejects.toThrow('the preview has expired');
  await until(async () => (await points()).length > 1);
  expect(await points()).toEqual([null, 0]);
});

test('an import follows the schema of its topic', async () => {
  const { call, importFile } = await started({ schemaRegistry: true, topics: ['orders'] });
  await call('registerSchema', { subject: 'orders-value', ...AVRO });
  const send = (file: string) => importFile('orders', file, '&schemas=follow');
  await expect(send('{"value":{"id":1}}\n{"value":"text"}')).rejects.toThrow('Nothing was sent. Line 2');
  await send('{"value":{"id":1}}');
  await send((await call('exportRecords', { topic: 'orders' })).text);
  const { rows } = await call('records', { topic: 'orders', order: 'oldest', limit: 5 });
  expect(rows.map(({ value }) => value)).toEqual(Array(2).fill({ format: 'avro', text: '{"id":1}' }));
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
