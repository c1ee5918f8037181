/** What a clone has. compat-tests/tools/clone does the same with Apache Kafka as the source. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { startCluster } from '../../src/test-kit/index.ts';
import { broker, client } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { until } from '../support/until.ts';
import { cloneOf, contentOf, difference, EQUAL, failure, filesIn, numbered } from './stage.ts';

const AUTHORIZER = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': true,
};
const schemaOf = (name: string): object => ({ type: 'record', name, fields: [{ name: 'drink', type: 'string' }] });

test('a preview shows sizes and what will be missing, writes nothing, and only reads the source', async () => {
  const source = await broker({
    records: { orders: numbered(0, 5) },
    users: { alice: 'secret' },
    groups: { kitchen: { orders: 2 } },
  });
  const clone = cloneOf(source);
  const { code, out } = await clone.run();
  expect(code).toBe(0);
  expect(out).toMatch(/orders +1 +5 +5 +\d+ B\n[^]*1 group[^]*create these users again: alice[^]*Nothing was changed/);
  expect(existsSync(clone.folder)).toBe(false);
  await clone.execute();
  const others = source
    .requests()
    .filter(({ api }) => !/^(Describe|List|ApiVersions|Metadata|Fetch|OffsetFetch|FindCoordinator)/.test(api));
  expect(others).toEqual([]);
});

test('a clone has the records at their offsets, the log start offset, configs, groups, schemas, ACLs and quotas', async () => {
  const source = await broker({
    config: { ...AUTHORIZER, 'log.retention.hours': 1000 },
    topics: [
      { name: 'orders', config: { 'max.message.bytes': 5000 } },
      { name: 'empty', partitions: 3 },
    ],
    records: { orders: numbered(0, 10) },
    groups: { kitchen: { orders: 6 } },
    schemas: { 'orders-value': { schema: schemaOf('Order') } },
    acls: [{ principal: 'alice', operations: ['Read'], topic: 'other' }],
  });
  const before = commandsFor(source.bootstrapServers, source.schemaRegistryUrl);
  await before.json('topics empty orders --execute --before 4');
  await before.json('quotas set -u alice producer_byte_rate=1000');
  const clone = cloneOf(source);
  await clone.execute();
  expect(await clone.run('--verify')).toMatchObject(EQUAL);
  const copy = await broker({ dataDir: clone.folder, config: AUTHORIZER, schemaRegistry: true });
  const after = commandsFor(copy.bootstrapServers, copy.schemaRegistryUrl);
  expect(await copy.records('orders')).toEqual(await source.records('orders'));
  for (const line of ['topics', 'acls', 'quotas', 'schemas'])
    expect(await after.json(line)).toEqual(await before.json(line));
  // Both also say that the ACL hides a topic.
  expect(await after.run('groups --json')).toEqual(await before.run('groups --json'));
  expect((await after.run('groups describe kitchen')).out).toMatch(/orders +0 +6 +10 +4/);
  expect((await after.run('topics describe orders')).out).toMatch(
    /max.message.bytes +5000[^]*retention.ms +3600000000/,
  );
  expect(await copy.produce('orders', { value: 'new' })).toMatchObject([{ offset: 10 }]);
});

test('a cluster of three has every replica, also if a leader of the source fails', async () => {
  const source = await startCluster({ topics: [{ name: 'orders', partitions: 4 }] });
  const clone = cloneOf(source);
  await source.produce(
    'orders',
    numbered(0, 40).map((each) => ({ ...each, key: each.value })),
  );
  const records = await source.records('orders');
  try {
    const leader = await source.leader('orders');
    const fault = leader.addFault({
      api: 'Fetch',
      clientId: 'ottla',
      when: ({ body }) => body['isolationLevel'] === 1,
      close: 'before',
    });
    const copying = clone.execute('--brokers 3');
    await until(() => fault.count > 0);
    await leader.kill();
    expect(await copying).toContain('--brokers 3');
    expect(await clone.run('--verify')).toMatchObject(EQUAL);
  } finally {
    await source.stop();
  }
  const copy = await startCluster({ from: clone.folder });
  try {
    await copy.waitForReplicas();
    await (await copy.leader('orders')).kill();
    expect(await copy.records('orders')).toEqual(records);
  } finally {
    await copy.stop();
  }
});

test('a topic of one broker gets three replicas in three, and outlives one of them', async () => {
  const clone = cloneOf(await broker({ records: { orders: numbered(0, 5) } }));
  const said = await clone.execute('--brokers 3');
  expect(said).toContain('Topics with one replica in the source get 3: orders');
  expect(said).not.toMatch(/(factor|replicas)=1/);
  await clone.execute();
  expect(await clone.run('--verify')).toMatchObject(EQUAL);
  const copy = await startCluster({ from: clone.folder });
  try {
    await copy.waitForReplicas();
    const { out } = await commandsFor(copy.bootstrapServers).run('topics describe orders');
    expect(out).toMatch(/^0 +\d+ +\d+,\d+,\d+ /m);
    expect(out).not.toMatch(/min\.insync\.replicas\W+1/);
    await (await copy.leader('orders')).kill();
    await copy.produce('orders', { value: 'later' });
    expect(await copy.records('orders')).toHaveLength(6);
  } finally {
    await copy.stop();
  }
});

describe('transactions', () => {
  async function transactions(count: number) {
    const source = await broker({ topics: [{ name: 'orders', config: { 'retention.ms': -1 } }] });
    const producers: TransactionalClient[] = [];
    for (let index = 0; index < count; index++) {
      producers.push(new TransactionalClient(await client(source), `producer-${index}`));
      await producers.at(-1)?.init();
    }
    const end = async (producer: TransactionalClient, isCommit: boolean): Promise<void> => {
      await producer.end(isCommit);
      await source.waitForTransaction(producer.transactionalId);
    };
    return { source, end, producers: producers as [TransactionalClient, TransactionalClient, TransactionalClient] };
  }

  test('those that end after the last stable offset keep their outcome, and a later run gets their real markers', async () => {
    const {
      source,
      end,
      producers: [committed, aborted, open],
    } = await transactions(3);
    await committed.send('orders', ['kept']);
    await aborted.send('orders', ['dropped']);
    await open.send('orders', ['late']);
    await end(committed, true);
    await end(aborted, false);
    await commandsFor(source.bootstrapServers).json('groups reset eager --topic orders --to 5 --execute');
    const clone = cloneOf(source);
    expect(await clone.execute()).toMatch(/open transaction on: orders-0 from offset 2\n[^]*moved back: eager/);
    expect(await clone.run('--verify')).toMatchObject(
      difference(/Different:\n {2}orders-0: .* open transaction from offset 2 on\n$/),
    );
    const early = await broker({ from: clone.folder });
    await early.produce('orders', { value: 'new' });
    expect(await contentOf(early, 'orders')).toEqual(['0:kept', '4:new']);

    await end(open, true);
    await clone.execute();
    expect(await clone.run('--verify')).toMatchObject(EQUAL);
    expect(await contentOf(await broker({ from: clone.folder }), 'orders')).toEqual(['0:kept', '2:late']);
  });

  test('new producers get ids above the copied ones', async () => {
    const {
      source,
      end,
      producers: [producer],
    } = await transactions(1);
    await producer.send('orders', ['a']);
    await end(producer, true);
    const clone = cloneOf(source);
    await clone.execute();
    const next = new TransactionalClient(await client(await broker({ from: clone.folder })), 'next');
    await next.init();
    expect(next.producerId).toBeGreaterThan(producer.producerId);
  });

  test('--last counts records, not markers or aborted ones', async () => {
    const {
      source,
      end,
      producers: [producer],
    } = await transactions(1);
    for (const [values, isCommit] of [
      [['a', 'b', 'c'], true],
      [['x', 'y'], false],
      [['d'], true],
    ] as const) {
      await producer.send('orders', values);
      await end(producer, isCommit);
    }
    const clone = cloneOf(source);
    await clone.execute('--last 2');
    expect(await contentOf(await broker({ from: clone.folder }), 'orders')).toEqual(['2:c', '7:d']);
  });
});

test('the records of a tiered topic are all in the folder', async () => {
  const config = { 'remote.storage.enable': true, 'local.retention.ms': 1000, 'segment.ms': 1000 };
  const source = await broker({
    remoteStorage: true,
    topics: [{ name: 'orders', config }],
    records: { orders: numbered(0, 5) },
  });
  await source.clock.advance('1h');
  await source.produce('orders', numbered(5, 7));
  const clone = cloneOf(source);
  expect(await clone.execute()).toMatch(/tiered storage is off.*: orders/);
  expect(await (await broker({ from: clone.folder })).records('orders')).toEqual(await source.records('orders'));
});

test('no record expires earlier than at the source, whose first segment begins before the log start offset', async () => {
  const HOUR = 3_600_000;
  const config = { 'segment.ms': 2.5 * HOUR, 'retention.ms': 10 * HOUR };
  const source = await broker({ topics: [{ name: 'orders', config }] });
  const first = Date.now() - 6 * HOUR;
  for (const [index, record] of numbered(0, 6).entries())
    await source.produce('orders', { ...record, timestamp: first + index * HOUR });
  await commandsFor(source.bootstrapServers).json('topics empty orders --execute --before 1');
  const clone = cloneOf(source);
  await clone.execute();
  const copy = await broker({ from: clone.folder });
  for (const each of [source, copy]) await each.clock.advance(7.5 * HOUR);
  expect(await contentOf(source, 'orders')).toEqual(['3:v3', '4:v4', '5:v5']);
  expect(await contentOf(copy, 'orders')).toContain('3:v3');
});

test('a registry is a source, with its ids, deleted versions, contexts and configs', async () => {
  const registry = (await broker({ schemaRegistry: true })).schemaRegistryUrl;
  const call = async (url: string | undefined, path: string, method = 'GET', body?: object): Promise<unknown> =>
    (
      await fetch(`${url}${path}`, {
        method,
        headers: { 'content-type': 'application/json' },
        body: body ? JSON.stringify(body) : null,
      })
    ).json();
  const register = (url: string | undefined, subject: string, name: string): Promise<unknown> =>
    call(url, `/subjects/${encodeURIComponent(subject)}/versions`, 'POST', { schema: JSON.stringify(schemaOf(name)) });
  for (const [subject, name] of [
    ['gone', 'Gone'],
    ['a/b', 'Order'],
    [':.test:orders', 'Other'],
    ['erased', 'Erased'],
  ] as const)
    await register(registry, subject, name);
  for (const path of ['gone', 'erased', 'erased?permanent=true']) await call(registry, `/subjects/${path}`, 'DELETE');
  await call(registry, '/config/a%2Fb', 'PUT', { compatibility: 'FULL' });
  await call(registry, '/config/:.__GLOBAL:', 'PUT', { compatibility: 'FORWARD' });
  const clone = cloneOf(await broker());
  expect(await clone.execute(`--schema-registry ${registry}`)).toContain('3 schema versions');
  expect(await clone.run(`--verify --schema-registry ${registry}`)).toMatchObject(EQUAL);
  expect(await clone.run('--execute')).toMatchObject(failure(/name it again with --schema-registry/));
  const copy = (await broker({ from: clone.folder, schemaRegistry: true })).schemaRegistryUrl;
  for (const path of [
    '/subjects',
    '/subjects?deleted=true',
    '/contexts',
    '/config/a%2Fb',
    '/config/:.__GLOBAL:',
    '/schemas/ids/1',
    '/schemas/ids/2',
    '/schemas/ids/1?subject=:.test:',
  ])
    expect([path, await call(copy, path)]).toEqual([path, await call(registry, path)]);
  expect(await register(copy, 'new', 'New')).toMatchObject({ id: 4 });
  await register(registry, 'later', 'Later');
  expect(await clone.run(`--verify --schema-registry ${registry}`)).toMatchObject(
    difference(/only the source has the schema .*later/),
  );
});

describe('a part', () => {
  test('patterns select topics and groups, and the schemas come along', async () => {
    const source = await broker({
      topics: ['shop-a', 'shop-b', 'other'],
      groups: { kitchen: { 'shop-a': 0, other: 0 }, billing: { 'shop-a': 0 } },
      schemas: { 'a-value': { schema: schemaOf('A') } },
    });
    const clone = cloneOf(source);
    const summary: unknown = JSON.parse(
      await clone.execute('--json --topic shop-.* --exclude-topic shop-b --group kit.*'),
    );
    expect(summary).toMatchObject({ topics: [{ name: 'shop-a' }, { name: '_schemas' }], groups: ['kitchen'] });
    expect(await clone.run('--verify')).toMatchObject({ code: 0, out: expect.stringContaining('for --topic shop-.*') });
    expect(await clone.run('--verify --topic other')).toMatchObject(failure(/compares what was cloned/, 2));
    expect(await clone.run('--group billing')).toMatchObject(failure(/was cloned with --group kit/));
    expect(await clone.run('--group billing --group kit.*')).toMatchObject({ code: 0 });
    expect(await clone.run('--topic shop')).toMatchObject(failure(/--topic shop matches no topic/));
  });

  test.each([
    ['--last 2', ['3:v3', '4:v4'], 3],
    ['--since 1d', ['2:v2', '3:v3', '4:v4'], 2],
    ['--no-records', [], 5],
  ])('%s keeps the offsets, and moves groups to the start', async (flags, content, start) => {
    const records = numbered(0, 5).map((each, index) => ({
      ...each,
      timestamp: Date.now() - (index < 2 ? 2 * 86_400_000 : 0),
    }));
    const clone = cloneOf(await broker({ records: { orders: records }, groups: { kitchen: { orders: 1 } } }));
    expect(await clone.execute(flags)).toContain('moved forward: kitchen');
    expect(await clone.run('--verify')).toMatchObject(EQUAL);
    const copy = await broker({ from: clone.folder });
    expect(await contentOf(copy, 'orders')).toEqual(content);
    expect((await commandsFor(copy.bootstrapServers).run('groups describe kitchen')).out).toMatch(
      new RegExp(`orders +0 +${start} +5 `),
    );
  });

  test('with --keep-records neither records nor committed offsets expire, also if a later run lacks the flag', async () => {
    const clone = cloneOf(await broker({ records: { orders: numbered(0, 2) }, groups: { kitchen: { orders: 1 } } }));
    await clone.execute('--keep-records');
    await clone.execute();
    const copy = await broker({ from: clone.folder });
    await copy.clock.advance('400d');
    expect(await contentOf(copy, 'orders')).toEqual(['0:v0', '1:v1']);
    expect((await commandsFor(copy.bootstrapServers).run('groups describe kitchen')).out).toMatch(/orders +0 +1 /);
  });

  test('committed offsets are kept as long as at the source', async () => {
    const config = { 'offsets.retention.minutes': 30 * 24 * 60 };
    const clone = cloneOf(await broker({ config, topics: ['orders'], groups: { kitchen: { orders: 0 } } }));
    await clone.execute();
    const copy = await broker({ from: clone.folder });
    await copy.clock.advance('29d');
    expect(await commandsFor(copy.bootstrapServers).json('groups')).toMatchObject([{ group: 'kitchen' }]);
  });

  test('a test broker starts from the folder without changing it, and a reset returns to it', async () => {
    const clone = cloneOf(await broker({ records: { orders: numbered(0, 1) } }));
    await clone.execute();
    const files = filesIn(clone.folder);
    const copy = await broker({ from: clone.folder });
    await copy.produce('orders', { value: 'new' });
    await copy.reset();
    expect(await contentOf(copy, 'orders')).toEqual(['0:v0']);
    await copy.stop();
    expect(filesIn(clone.folder)).toEqual(files);
    await expect(startCluster({ from: clone.folder })).rejects.toThrow(
      /data of a single node, and cannot start a cluster/,
    );
    await expect(broker({ from: `${clone.folder}-misspelt` })).rejects.toThrow(/has no data to start from/);
  });

  test('a test cluster refuses a folder in which a broker has an unfinished repair', async () => {
    const { folder } = cloneOf(await broker());
    mkdirSync(join(folder, 'broker1'), { recursive: true });
    for (const name of ['meta.properties', 'ottla-repair.unfinished']) writeFileSync(join(folder, 'broker1', name), '');
    await expect(startCluster({ from: folder })).rejects.toThrow(/broker1 has an unfinished repair/);
  });
});

test('what the user may not read is named, and is left out only with --skip-denied', async () => {
  const source = await broker({
    config: AUTHORIZER,
    records: { open: numbered(0, 1) },
    topics: ['hidden', 'locked', 'vague'],
    groups: { theirs: { open: 1 } },
  });
  const { json } = commandsFor(source.bootstrapServers);
  for (const rule of [
    'other -o read -t hidden',
    'ANONYMOUS -o describe -t locked',
    'ANONYMOUS -o read -t vague',
    'other -o read -g theirs',
  ])
    await json(`acls create -u ${rule}`);
  const clone = cloneOf(source);
  const refused = await clone.run('--execute');
  expect(refused).toMatchObject(failure(/nothing was written.*--skip-denied/));
  expect(refused.out).toMatch(/may not read them:\n.*groups: theirs\n.*topics: hidden, locked\n.*configs.*: vague/);
  expect(existsSync(clone.folder)).toBe(false);
  await clone.execute('--skip-denied');
  const { run } = commandsFor(
    (await broker({ from: clone.folder, config: { 'ottla.unguarded': true } })).bootstrapServers,
  );
  expect((await run('topics describe vague')).out).toMatch(/retention.ms +-1/);
});

test('the clone signs in with TLS and a password', async () => {
  const source = await broker({ security: true, records: { orders: numbered(0, 1) } });
  const { username, password, ca } = source.security ?? {};
  const env = {
    OTTLA_CLIENT_SECURITY_PROTOCOL: 'SASL_SSL',
    OTTLA_CLIENT_SSL_CA_PEM: ca,
    OTTLA_CLIENT_SASL_MECHANISM: 'SCRAM-SHA-512',
    OTTLA_CLIENT_SASL_USERNAME: username,
  };
  const clone = cloneOf(source);
  expect(await clone.run('--execute -X sasl.password=wrong', { env })).toMatchObject(
    failure(/SASL_AUTHENTICATION_FAILED/),
  );
  expect(await clone.run(`--execute -X sasl.password=${password}`, { env })).toMatchObject({ code: 0 });
  await expect(broker({ from: clone.folder })).rejects.toThrow('is a copy of a cluster with sign-in');
  const copy = await broker({ from: clone.folder, config: { 'ottla.unguarded': true } });
  expect(JSON.stringify(await contentOf(copy, 'orders'))).toBe('["0:v0"]');
});
