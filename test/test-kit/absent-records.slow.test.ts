import { describe, expect, test } from '@jest/globals';
import { RecordingLogger } from '../../src/base/index.ts';
import { controlApp } from '../../src/test-kit/control/control-app.ts';
import {
  matchers,
  startCluster,
  type BrokerMatchers,
  type ReceivedRecord,
  type RecordMatch,
  type RecordPredicate,
  type RecordToProduce,
  type TestBroker,
} from '../../src/test-kit/index.ts';
import { JoinGroup, Metadata } from '../../src/wire/messages/index.ts';
import { batchOf, broker, client, deleteTopic, fetchFrom, produceTo } from '../support/broker.ts';
import { Clients, send } from '../support/kafkajs-clients.ts';

expect.extend(matchers);
const expectNot = (subject: unknown) => expect(subject).not as unknown as BrokerMatchers;
const none = { count: 0 };
const hex = (digits: string): Buffer => Buffer.from(digits, 'hex');

test('a topic with a typing error is refused at once, unless a client has asked for it', async () => {
  const started = await broker({ topics: ['orders', 'orders-dlq'] });
  const slips = { odrers: 'orders', Orders: 'orders', 'orders.dql': 'orders-dlq' };
  for (const [topic, meant] of Object.entries(slips)) {
    const text = `but ${meant} does`;
    await expect(started.records(topic)).rejects.toThrow(text);
    await expect(started.waitForRecords(topic, {}, none)).rejects.toThrow(text);
    await expect(expectNot(started).toHaveRecord(topic)).rejects.toThrow(text);
    await expect(expectNot(started).toHaveTopic(topic)).rejects.toThrow(text);
    await expect(expectNot(started).toHaveZeroLag('kitchen', { topics: [topic] })).rejects.toThrow(text);
    expect(() => started.addFault({ topic, delay: 1 })).toThrow(text);
  }
  await expect(started.records('dead letters')).rejects.toThrow('cannot exist');
  await (await client(started)).request(Metadata, 9, { topics: [{ name: 'odrers' }], allowAutoTopicCreation: false });
  await expectNot(started).toHaveTopic('odrers');
  expect(await started.records('odrers')).toEqual([]);
});

test('a group with a typing error is refused, and one that can be meant gets a warning', async () => {
  const logger = new RecordingLogger();
  const started = await broker({ logger, topics: ['orders'], groups: { kitchen: { orders: 0 } } });
  await expect(expectNot(started).toHaveGroup('kitchn')).rejects.toThrow('but kitchen does');
  await expect(expectNot(started).toHaveZeroLag('kitchn')).rejects.toThrow('but kitchen does');
  const wire = await client(started);
  const protocols = [{ name: 'range', metadata: Buffer.alloc(0) }];
  const join = { groupId: 'billing', memberId: '', sessionTimeoutMs: 10_000, protocolType: 'consumer', protocols };
  await wire.request(JoinGroup, 4, join);
  expect(() => started.explain('biling')).toThrow('but billing does');
  expect(() => started.addFault({ group: 'Billing', delay: 1 })).toThrow('but billing does');
  for (const group of ['kitchen', 'kitchens', 'bar']) await expectNot(started).toHaveGroup(group);
  expect(JSON.stringify(logger).match(/The group \w+/g)).toEqual(['The group kitchens']);
});

test.each(['clear', 'restore'])('a test fails if a transaction from before a %s hides records', async (way) => {
  const logger = new RecordingLogger();
  const warnings = (): unknown => JSON.stringify(logger).match(/(?<=hides later records of )[\w-]+/g);
  const started = await broker({ logger, topics: ['orders', 'bills'] });
  const producer = await new Clients(started).producer({ transactionalId: 'till' });
  await send(await producer.transaction(), 'orders', 'tea');
  await started.waitForRecords('orders', {}, none);
  await (way === 'clear' ? started.clear() : started.restore(await started.snapshot()));
  await started.produce('bills', 'coffee');
  for (const topic of ['orders', 'bills']) await started.records(topic);
  expect(warnings()).toBeNull();
  await started.produce('orders', 'coffee');
  await started.waitForRecords('orders', {}, none);
  await started.records('orders');
  expect(warnings()).toEqual(['orders-0']);
  await started.clear();
  await expect(started.stop()).rejects.toThrow('a read of orders could not see all records');
});

test('a test passes if it ends an earlier transaction, or if that hides only uncommitted records', async () => {
  const started = await broker({ topics: ['orders'] });
  const clients = new Clients(started);
  const open = await (await clients.producer({ transactionalId: 'till' })).transaction();
  await send(open, 'orders', 'tea');
  await started.clear();
  await send(open, 'orders', 'milk');
  const aborted = await (await clients.producer({ transactionalId: 'bar' })).transaction();
  await send(aborted, 'orders', 'cola');
  await aborted.abort();
  await started.waitForRecords('orders', {}, none);
  expect(() => started.checkReads()).not.toThrow();
  await started.produce('orders', 'coffee');
  await started.waitForRecords('orders', {}, none);
  await open.abort();
  await started.waitForRecords('orders', 'coffee');
  expect(() => started.checkReads()).not.toThrow();
});

/** Partition 1 of orders has tea, and an earlier transaction hides the cola of partition 0. */
async function withHiddenCola(): Promise<TestBroker> {
  const started = await broker({ logger: new RecordingLogger(), topics: [{ name: 'orders', partitions: 2 }] });
  const open = await (await new Clients(started).producer({ transactionalId: 'till' })).transaction();
  await open.send({ topic: 'orders', messages: [{ value: 'milk', partition: 0 }] });
  await started.clear();
  await started.produce('orders', 'cola', { value: 'tea', partition: 1 });
  return started;
}

test('hidden records fail each read that must see all records, also if it finds others', async () => {
  const started = await withHiddenCola();
  for (const read of [
    () => started.records('orders'),
    () => started.waitForRecords('orders', ['tea'], { exact: true }),
    () => started.waitForRecords('orders', {}, { during: 1 }),
    () => started.waitForRecords('orders', {}, { count: 0, exact: false }),
  ]) {
    expect(await read()).toMatchObject([{ value: 'tea' }]);
    await started.waitForRecords('orders', 'tea');
    expect(() => started.checkReads()).toThrow('could not see all records');
  }
  await started.waitForRecords('orders', 'tea');
  await started.waitForRecords('orders', ['tea']);
  expect(() => started.checkReads()).not.toThrow();
});

test('a test of a cluster passes if it aborts the earlier transaction as its last step', async () => {
  const cluster = await startCluster({ logger: new RecordingLogger(), topics: ['orders'] });
  const open = await (await new Clients(cluster).producer({ transactionalId: 'till' })).transaction();
  await open.send({ topic: 'orders', messages: [{ value: 'milk' }] });
  await cluster.clear();
  await cluster.produce('orders', 'cola');
  expect(await cluster.records('orders')).toEqual([]);
  await open.abort();
  await expect(cluster.stop()).resolves.toBeUndefined();
}, 30_000);

test('a test passes if it lets the earlier transaction time out', async () => {
  const started = await withHiddenCola();
  await expectNot(started).toHaveRecord('orders', 'cola');
  await started.clock.advance('2 min');
  await started.waitForRecords('orders', 'cola');
  expect(() => started.checkReads()).not.toThrow();
});

/** A broker whose application has written a record. */
async function afterOrder(topic = 'orders', logger = new RecordingLogger()): Promise<TestBroker> {
  const started = await broker({ logger, topics: [topic] });
  await produceTo(await client(started), topic, batchOf(['tea']));
  return started;
}

test.each([
  ['order', 'orders'],
  ['prizes', 'prices'],
  ['locked', 'blocked'],
  ['contacts', 'contracts'],
  ['orders.DLQ', 'orders-dlq'],
])('%s beside %s gets a warning, and fails at the end if nobody has read the other', async (topic, other) => {
  const logger = new RecordingLogger();
  const started = await afterOrder(other, logger);
  await expectNot(started).toHaveRecord(topic);
  expect(JSON.stringify(logger)).toContain(`but ${other} does`);
  expect(() => started.checkReads()).toThrow(`nobody has read the records of ${other}`);
  expect(await started.waitForRecords(topic, {}, none)).toEqual([]);
  await started.waitForRecords(other, 'tea');
  await expect(started.stop()).resolves.toBeUndefined();
});

test.each<(started: TestBroker) => unknown>([
  (started) => started.records('traders'),
  (started) => expectNot(started).toHaveTopic('traders'),
  (started) => started.addFault({ topic: 'traders', delay: 1 }),
])('a name with an added letter fails at the end, unless the other topic is read: %#', async (use) => {
  const started = await broker({ logger: new RecordingLogger(), topics: ['trades'] });
  await use(started);
  expect(() => started.checkReads()).toThrow('but trades does');
  await use(started);
  await fetchFrom(await client(started), 'trades', 0);
  await expect(started.stop()).resolves.toBeUndefined();
});

test('a read is judged by the topics at the end of its test', async () => {
  const started = await broker();
  await started.records('odrers');
  await started.produce('orders', 'tea');
  await expect(started.stop()).rejects.toThrow('a read of odrers found nothing');
});

test('the next test does not excuse a read in another encoding', async () => {
  const started = await broker({ logger: new RecordingLogger(), records: { o: ['"tea"'] } });
  await started.waitForRecords('o', 'tea', { count: 0, exact: false });
  await started.clear();
  await started.waitForRecords('o', 'tea', { count: 0, exact: false });
  await expect(started.stop()).rejects.toThrow('another encoding');
});

test('NaN and private fields are not lost silently', async () => {
  class Price {
    readonly currency = 'EUR';
    readonly #cents = 250;
    get cents(): number {
      return this.#cents;
    }
  }
  const started = await broker({ records: { o: ['{"total":null}'] } });
  await expectNot(started).toHaveRecord('o', { value: { total: NaN } });
  await expect(started.produce('o', { value: { total: NaN } })).rejects.toThrow('NaN cannot be written');
  await expect(started.produce('o', { value: new Price() })).rejects.toThrow('private fields');
  await expect(started.waitForRecords('o', { value: new Price() })).rejects.toThrow('private fields');
});

test('the similar topic can be the input of a consumer', async () => {
  const started = await afterOrder();
  await fetchFrom(await client(started), 'orders', 0);
  await started.records('order');
  await expect(started.stop()).resolves.toBeUndefined();
});

test('other topics that do not exist have no records', async () => {
  const logger = new RecordingLogger();
  const started = await broker({ logger, topics: ['orders', 'orders-dlq', 'retry-1', 'topicA', 'sold'] });
  for (const topic of ['orders-dlt', 'orders-retry', 'retry-2', 'retry-10', 'topicB', 'hold', 'bills'])
    expect(await started.waitForRecords(topic, {}, none)).toEqual([]);
  expect(JSON.stringify(logger)).not.toContain('does not exist');
});

test.each<[RecordMatch, RecordToProduce[]]>([
  [{ key: 7 }, [{ key: hex('00000008'), value: 'tea' }]],
  [{ key: '7' }, ['x', hex('0000000000000007')].map((key) => ({ key, value: 'tea' }))],
  [{ keyBytes: hex('00000007') }, [{ key: 7, value: 'tea' }]],
  [{ key: hex('00000007') }, [{ key: hex('0000000000000007'), value: 'tea' }]],
  [{ headers: { attempt: 2 } }, [{ headers: { attempt: hex('00000001') }, value: 'tea' }]],
  [{ value: { drink: 'tea', count: expect.any(Number), size: /L/ } }, [hex('0a03746561')]],
  [{ value: 7 }, ['"7"']],
  [{ value: { id: 7 } }, ['{"id":"7"}']],
  ['{"count":1}', ['{"count": 1}']],
])('the match %j is refused for records with another encoding', async (match, records) => {
  const started = await broker({ records: { o: records } });
  await expect(started.waitForRecords('o', match, none)).rejects.toThrow('another encoding');
  await expect(expectNot(started).toHaveRecord('o', match)).rejects.toThrow('another encoding');
  await expect(expectNot(started).toHaveRecords('o', [match], { exact: false })).rejects.toThrow('another encoding');
});

test.each<[RecordMatch, RecordToProduce[]]>([
  [{ value: { drink: 'tea' } }, [hex('ff'), '{"drink":"cola"}']],
  [{ key: 7, value: 'cola' }, [{ key: hex('00000007'), value: 'tea' }]],
  [{ key: hex('00000007') }, [{ key: hex('00000008'), value: 'tea' }]],
  [hex('ff'), ['tea']],
  [/tea/, [hex('ff')]],
  [{ value: { id: /x/ } }, ['{"id":7}', '{"id":"a"}']],
  [{ key: 7 }, ['tea']],
])('the match %j can tell that there is no record', async (match, records) => {
  const started = await broker({ records: { o: records } });
  expect(await started.waitForRecords('o', match, none)).toEqual([]);
});

test.each(['clear', 'reset'] as const)('the test after %s does not excuse a read, and stop stops', async (method) => {
  const started = await afterOrder();
  await started.records('order');
  await started[method]();
  await started.records('orders');
  await expect(started.stop()).rejects.toThrow('a read of order found nothing');
  await expect(started.records('orders')).rejects.toThrow('stopped');
});

test('a read is right if its topic or its records come later, even if they are gone at the end', async () => {
  const started = await afterOrder();
  await started.produce('bills', hex('ff'));
  for (const topic of ['order', 'borders']) await started.records(topic);
  await started.waitForRecords('bills', 'tea', { count: 0, exact: false });
  await started.produce('bills', 'tea');
  await started.waitForRecords('bills', 'tea');
  await started.createTopics('order');
  await deleteTopic(await client(started), 'order');
  await started.createTopics('borders');
  await started.reset();
  await expect(started.stop()).resolves.toBeUndefined();
});

test('a function without a verdict is refused, but one can return undefined for what a record lacks', async () => {
  const logger = new RecordingLogger();
  const started = await broker({ logger, records: { o: ['{"drink":"tea"}'] } });
  type Loose = (record: ReceivedRecord & { readonly vaule?: string }) => unknown;
  const forgetful: Loose = (record) => {
    record.value?.includes('tea');
  };
  for (const match of [forgetful, { where: forgetful }] as unknown as RecordMatch[])
    await expect(expectNot(started).toHaveRecord('o', match)).rejects.toThrow('has no return');
  const wrong: Loose[] = [
    (record) => record.vaule,
    async (record) => record.vaule,
    (record) => (record.value as unknown as { drink: string }).drink,
    (record) => expect(record.value).not.toBe('cola'),
  ];
  for (const where of wrong as RecordPredicate[]) {
    await expect(expectNot(started).toHaveRecord('o', where)).rejects.toThrow('returned undefined');
    await expect(expectNot(started).toHaveRecords('o', [where])).rejects.toThrow('returned undefined');
    await expect(started.waitForRecords('o', { where }, none)).rejects.toThrow('returned undefined');
  }
  const hasKey: Loose = ({ key }) => key?.includes('tea');
  const right: Loose[] = [
    hasKey,
    (record) => hasKey(record),
    ({ headers: { retry } }) => retry,
    (record) => (JSON.parse(record.value ?? '') as { isLate?: boolean }).isLate,
    (record) => ['cola'].find((drink) => drink === record.value),
  ];
  for (const match of right as RecordPredicate[]) await expectNot(started).toHaveRecord('o', match);
  expect(JSON.stringify(logger)).not.toContain('returned undefined');
  // The source of the helper is unknown: it can be forgetful, or read a field that the record lacks.
  await expectNot(started).toHaveRecord('o', ((record) => forgetful(record)) as RecordPredicate);
  expect(JSON.stringify(logger)).toContain('returned undefined');
});

test('an omitted field is zero, or has the default of its schema', async () => {
  const schema =
    'syntax = "proto3"; message Order { enum Size { SMALL = 0; LARGE = 1; } Size size = 1; int64 total = 2; repeated string extras = 3; Order next = 4; map<string, string> tags = 5; }';
  const values = [{ size: 'LARGE' }, { total: 5 }, { extras: ['milk'] }, { next: {} }, { tags: { a: 'b' } }, {}];
  const started = await broker({
    schemas: { 'o-value': { schemaType: 'PROTOBUF', schema } },
    records: { o: values.map((value) => ({ value, schema: true })) },
  });
  const response = await controlApp(started).request('/records', {
    method: 'POST',
    headers: { host: 'localhost', 'content-type': 'application/json' },
    body: JSON.stringify({
      topic: 'o',
      match: { value: { size: 'z', total: 'z', extras: 'z', tags: 'z', next: 'u', unknown: 'z' } },
      predicates: { z: { kind: 'zero', description: '' }, u: { kind: 'unset', description: '' } },
    }),
  });
  expect(await response.json()).toMatchObject({ records: [{ offset: 5 }] });
});

test('an unknown property of a record or topic gets a warning', async () => {
  const logger = new RecordingLogger();
  const record = { value: 'tea', drink: 'tea' };
  const topic = { name: 'p', replicationFactor: 3 };
  const started = await broker({ logger });
  await started.produce('o', record);
  await started.createTopics(topic);
  for (const text of ['produce ignores drink', 'ignores replicationFactor'])
    expect(JSON.stringify(logger)).toContain(text);
});

describe.each(['clear', 'reset'] as const)('a wait that outlasts %s', (method) => {
  const timeout = 300;

  test('does not excuse a wrong name in the next test', async () => {
    const started = await broker({ topics: ['orders'] });
    const earlier = started.waitForRecords('orders', 'tea');
    await started[method]();
    await produceTo(await client(started), 'orders', batchOf(['tea']));
    await started.records('order');
    await earlier;
    expect(() => started.checkReads()).toThrow('nobody has read');
  });

  test('does not fail the next test by its own names', async () => {
    const started = await broker({ topics: ['orders'] });
    const waits = [started.waitForRecords('order', 'tea', { timeout }), started.waitForTopic('order', { timeout })];
    const earlier = Promise.allSettled(waits);
    await started[method]();
    await produceTo(await client(started), 'orders', batchOf(['tea']));
    await earlier;
    expect(() => started.checkReads()).not.toThrow();
  });

  test('still refuses a typing error, and warns if it watches for no records', async () => {
    const logger = new RecordingLogger();
    const started = await broker({ logger, topics: ['orders'] });
    const waits = Promise.allSettled(
      ['orders', 'Orders'].map((topic) => started.waitForRecords(topic, {}, { count: 0, timeout: 2_000 })),
    );
    await started.waitForRecords('orders', {}, { count: 0, timeout: 20 });
    await started[method]();
    expect(await waits).toMatchObject([
      { value: [] },
      { reason: { message: expect.stringContaining('but orders does') } },
    ]);
    expect(JSON.stringify(logger)).toContain('a wait for records in orders began before');
  });

  test('passes with a warning, unlike one that begins during that call', async () => {
    const logger = new RecordingLogger();
    const started = await broker({ logger });
    const calls = [started.waitForRecords('orders'), started[method](), started.waitForTopic('orders')];
    await started.produce('orders', 'tea');
    await Promise.all(calls);
    expect(JSON.stringify(logger).match(/a wait for .*? began/g)).toEqual(['a wait for records in orders began']);
  });
});
