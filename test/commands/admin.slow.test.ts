import { describe, expect, test } from '@jest/globals';
import { Kafka, logLevel } from 'kafkajs';
import type { TestBrokerOptions } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { consoleFor } from '../support/console.ts';

async function started(options: TestBrokerOptions = {}) {
  const kafka = await broker(options);
  const commands = commandsFor(kafka.bootstrapServers, kafka.schemaRegistryUrl);
  await commands.json('topics create orders -p 2 -c retention.ms=-1');
  await kafka.produce(
    'orders',
    ...[1, 2, 3].map((day) => ({ partition: 0, value: 'x', timestamp: Date.UTC(2020, 0, day) })),
  );
  return { ...commands, kafka, stock: new Kafka({ brokers: [kafka.bootstrapServers], logLevel: logLevel.NOTHING }) };
}

const failure = (code: number, message: RegExp) => ({ code, err: expect.stringMatching(message) });

describe('ottla topics', () => {
  test('lists, describes, grows, empties and deletes', async () => {
    const { run, json } = await started();
    expect((await run('topics')).out).toBe('NAME    PARTITIONS  REPLICAS\norders  2           1\n');
    await json('topics grow orders -p 3');
    await json('topics empty orders --execute -p 0 --before 1');
    expect(await json('topics describe orders')).toMatchObject({
      configs: { 'retention.ms': '-1' },
      partitions: [{ start: 1, end: 3 }, { end: 0 }, { end: 0 }],
    });
    expect(await json('topics empty orders --execute')).toMatchObject([{ offset: 3 }, { offset: 0 }, { offset: 0 }]);
    expect(await json('topics delete orders missing --execute --if-exists')).toMatchObject([{ name: 'orders' }]);
    expect(await json('topics')).toEqual([]);
  });

  test('reports each failure, and still handles the other topics', async () => {
    const { run, json } = await started();
    expect(await run('topics create orders new')).toEqual({
      ...failure(1, /orders.*TOPIC_ALREADY_EXISTS/),
      out: 'Created new with 1 partition.\n',
    });
    expect(await json('topics create orders --if-not-exists')).toEqual([]);
    expect(await run('topics describe missing')).toMatchObject(failure(1, /`ottla topics` lists/));
    expect(await run('topics remove orders')).toMatchObject(failure(2, /unknown command 'remove'.*delete/));
    expect(await run('topics create a -p 1.5')).toMatchObject(failure(2, /whole number/));
  });
});

describe('ottla groups', () => {
  test('resets offsets only with --execute, and shows the lag', async () => {
    const { json } = await started();
    await json('groups reset g -t orders --to earliest --execute');
    expect(await json('groups reset g --to latest')).toMatchObject({
      executed: false,
      offsets: [{ old: 0, new: 3 }, { new: 0 }],
    });
    expect(await json('groups')).toEqual([
      {
        group: 'g',
        type: 'classic',
        state: 'Empty',
        members: 0,
        lag: 3,
        lagAtMost: 3,
        isExact: true,
        verdict: 'no members',
      },
    ]);
    await json('groups reset g --to-time 2020-01-02T12:00:00Z --execute');
    expect(await json('groups describe g')).toMatchObject({ lag: 1 });
    await json('groups reset g -t orders:0 --shift-by -1 --execute');
    await json('groups delete-offsets g -t orders:1');
    expect(await json('groups describe g')).toMatchObject({
      partitions: [{ committed: 1, end: 3, lag: 2 }, { committed: null }],
    });
    await json('groups delete g');
    expect(await json('groups')).toEqual([]);
  });

  test('refuses to reset a group with members, or to an ambiguous time', async () => {
    const { run, stock } = await started();
    const consumer = stock.consumer({ groupId: 'g', maxWaitTimeInMs: 50 });
    await consumer.subscribe({ topic: 'orders' });
    await consumer.run({ eachMessage: async () => {} });
    const refused = await run('groups reset g -t orders --to 0 --execute');
    await consumer.disconnect();
    expect(refused).toMatchObject(failure(1, /has 1 member. Stop its consumers/));
    expect(await run('groups reset g --to-time 2020-01-02T12:00')).toMatchObject(failure(2, /time zone/));
  });

  test('aligns wide characters, and escapes control characters', async () => {
    const { run, json } = await started();
    for (const name of ['注文', '\x1b[2J\x9b']) await json(`groups reset ${name} -t orders --to 0 --execute`);
    const names = (await run('groups')).out.split('\n').map((line) => line.split(/TYPE|classic/)[0]);
    expect(names).toEqual(['GROUP            ', '\\u001b[2J\\u009b  ', '注文             ', '']);
    expect((await run('groups --json')).out).toContain('"\\u001b[2J\\u009b"');
  });
});

test('ottla configs changes the configs of topics and of the cluster', async () => {
  const { run, json } = await started();
  await json('configs set -t orders cleanup.policy=compact,delete --execute');
  await json('configs set --cluster log.retention.ms=5000 --execute');
  await json('configs unset -t orders retention.ms --execute');
  expect(await json('configs get -t orders cleanup.policy retention.ms')).toMatchObject([
    { value: 'compact,delete', source: 'topic' },
    { value: '5000', source: 'cluster' },
  ]);
  expect((await run('configs -t orders')).out).not.toContain('default');
  expect(await run('configs set -t orders retention.ms=soon')).toMatchObject(failure(1, /INVALID_CONFIG/));
  expect(await run('configs -t orders --cluster')).toMatchObject(failure(2, /give one of/));
});

test('ottla acls lists what applies to a resource, and deletes only exact patterns', async () => {
  const { run, json } = await started({
    config: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
  });
  await json('acls create -u alice -o read,describe-configs -t orders');
  await json('acls create -u User:bob -o write -t ord --prefixed --deny');
  expect(await json('acls delete -t orders')).toMatchObject({
    acls: [{ operation: 'DescribeConfigs' }, { operation: 'Read' }],
  });
  expect(await json('acls -t orders')).toHaveLength(3);
  expect(await run('acls delete --execute')).toMatchObject(failure(2, /name the ACLs/));
  await json('acls delete -t orders --execute');
  expect(await json('acls')).toEqual([
    {
      principal: 'User:bob',
      resource: 'Topic',
      name: 'ord',
      pattern: 'prefixed',
      operation: 'Write',
      permission: 'deny',
      host: '*',
    },
  ]);
});

test('ottla quotas sets and removes quotas', async () => {
  const { json } = await started();
  await json('quotas set -u alice --default client-id producer_byte_rate=1024 request-percentage=50');
  await json('quotas unset -u alice --default client-id request_percentage');
  expect(await json('quotas')).toEqual([
    { entity: { user: 'alice', 'client-id': null }, quota: 'producer_byte_rate', value: 1024 },
  ]);
  expect(await json('quotas -u bob')).toEqual([]);
});

test('ottla schemas registers, checks and deletes schemas', async () => {
  const { run, json } = await started({ schemaRegistry: true });
  const avro = (type: string): string =>
    JSON.stringify({ type: 'record', name: 'A', doc: 'é', fields: [{ name: 'a', type }] });
  await json('schemas register a/b -', { input: Buffer.from(`\ufeff${avro('int')}`, 'utf16le') });
  await json('schemas register p -', { input: 'syntax = "proto3"; message P {}' });
  expect(await json('schemas')).toEqual([
    { subject: 'a/b', version: 1, id: 1, type: 'AVRO' },
    { subject: 'p', version: 1, id: 2, type: 'PROTOBUF' },
  ]);
  expect((await run('schemas get a/b')).out).toBe(`${avro('int')}\n`);
  expect(await run('schemas check a/b -', { input: avro('string') })).toMatchObject({
    code: 1,
    out: expect.stringContaining('not compatible'),
  });
  await json('schemas compatibility a/b --set none');
  expect(await json('schemas compatibility p')).toEqual({ level: 'BACKWARD' });
  await json('schemas register a/b -', { input: avro('string') });
  await json('schemas delete a/b 1');
  expect(await json('schemas versions a/b')).toMatchObject([{ version: 2 }]);
  expect((await run('schemas get --id 1')).code).toBe(0);
  await json('schemas delete a/b 1 --permanent');
  expect((await run('schemas get --id 1')).code).toBe(1);
});

test('ottla transactions shows what a transaction blocks, and aborts it', async () => {
  const { json, stock } = await started();
  const producer = stock.producer({ transactionalId: 't' });
  await producer.connect();
  try {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'orders', messages: [{ partition: 0, value: 'open' }] });
    await json('transactions abort t');
    expect(await json('transactions --open')).toMatchObject([{ transactionalId: 't', state: 'Ongoing' }]);
    expect(await json('transactions describe t')).toMatchObject({ partitions: [{ topic: 'orders', blockedFrom: 3 }] });
    expect(await json('transactions producers orders')).toContainEqual(
      expect.objectContaining({ currentTxnStartOffset: 3 }),
    );
    await json('transactions abort t --execute');
    expect(await json('transactions --open')).toEqual([]);
    await expect(transaction.commit()).rejects.toThrow(/epoch/);
  } finally {
    await producer.disconnect();
  }
});

test('an abort fails if the producer commits before it is fenced', async () => {
  const { run, kafka, stock } = await started();
  const producer = stock.producer({ transactionalId: 't' });
  await producer.connect();
  try {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'orders', messages: [{ partition: 0, value: 'open' }] });
    const fault = kafka.addFault({ api: 'InitProducerId', error: 'COORDINATOR_LOAD_IN_PROGRESS' });
    const aborting = run('transactions abort t --execute');
    await fault.wait();
    await transaction.commit();
    fault.remove();
    expect(await aborting).toMatchObject(failure(1, /transaction of t .* committed/));
  } finally {
    await producer.disconnect();
  }
});

test('completion offers commands, flags and the names in the cluster', async () => {
  const { run } = await started();
  const offered = async (words: string): Promise<string> => (await run(`__complete -- ${words}`)).out;
  expect(await offered('topics de')).toBe('describe\ndelete\n');
  expect(await offered('groups reset g --to')).toBe('--to\n--to-time\n--topic\n');
  expect(await offered('topics describe or')).toBe('orders\n');
  expect(await offered('configs -t or')).toBe('orders\n');
  expect(await offered('topics describe orders or')).toBe('');
});

test.each(['', '.', '..'])('the subject "%s" does not stand for the whole registry', async (subject) => {
  const { run, json } = await started({ schemaRegistry: true });
  for (const line of [`compatibility ${subject} --set NONE`, `delete ${subject} 1`])
    expect(await run(`schemas ${line}`)).toMatchObject(failure(2, /a subject cannot be named/));
  expect(await json('schemas compatibility')).toEqual({ level: 'BACKWARD' });
});

test('a new password for one mechanism names the password that stays', async () => {
  const { run, json } = await started();
  await json('users set bob --mechanism scram-sha-512');
  expect(await run('users set bob --mechanism scram-sha-256')).toMatchObject(failure(0, /SCRAM-SHA-512 is unchanged/));
  await json('users set bob');
});

test('an ACL for a host that no client has gets a warning', async () => {
  const { run, json } = await started({
    config: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
  });
  const create = 'acls create -u bob -o read -t orders --host';
  for (const host of ['localhost', '127.0.0.*', '::1', '10.0.0.256', '10.0.0'])
    expect(await run(`${create} ${host}`)).toMatchObject(failure(0, /matches no client/));
  for (const host of ['*', '192.168.0.255', '2001:db8:0:0:0:0:0:1']) await json(`${create} ${host}`);
  expect((await run(`${create} 10.0.0.0/8`)).err).not.toContain('Warning');
});

test('a quota for a name that looks like a principal or the default gets a warning', async () => {
  const { bootstrapServers } = await broker();
  const { run, json } = commandsFor(bootstrapServers);
  for (const entity of ['-u User:bob', '-u <default>', '--client-id *']) {
    expect(await run(`quotas set ${entity} producer_byte_rate=1`)).toMatchObject(failure(0, /taken literally/));
    await json(`quotas unset ${entity} producer_byte_rate`);
  }
  const { call } = await consoleFor(bootstrapServers);
  const quota = { entity: { user: 'User:bob' }, name: 'producer_byte_rate', value: 1 };
  expect(await call('setQuota', quota)).toEqual({ warnings: [expect.stringContaining('taken literally')] });
});
