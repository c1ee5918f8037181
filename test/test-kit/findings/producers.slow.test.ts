/** Each kind of finding about producers, with a stock client that shows it and a well-behaved twin. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from '@jest/globals';
import { CompressionTypes, Partitioners, type Producer } from 'kafkajs';
import { startCluster, type TestBroker } from '../../../src/test-kit/index.ts';
import { ApiVersions, Produce } from '../../../src/wire/messages/index.ts';
import { batchOf, client } from '../../support/broker.ts';
import { Clients, PATIENT, send } from '../../support/kafkajs-clients.ts';
import { eventually } from '../../support/until.ts';
import { broker, kindsOf } from './stage.ts';

describe('key-in-several-partitions', () => {
  const topics = [{ name: 'orders', partitions: 7 }];
  // The legacy partitioner of kafkajs differs from Java's for most keys.
  const messages = Array.from({ length: 20 }, (_, at) => ({ key: `customer-${at}-é`, value: 'coffee' }));
  const write = async (
    started: TestBroker,
    clientId: string,
    createPartitioner = Partitioners.DefaultPartitioner,
    acks = -1,
  ) => {
    const producer = await new Clients(started, { clientId }).producer({ createPartitioner });
    await producer.send({ topic: 'orders', messages, acks, compression: CompressionTypes.GZIP });
    return producer;
  };

  test('is found after a growth for a new producer with the id of an earlier one', async () => {
    const started = await broker({ topics: [{ name: 'orders', partitions: 2 }] });
    await (await write(started, 'old-shop')).disconnect();
    const admin = await new Clients(started).admin();
    await admin.createPartitions({ topicPartitions: [{ topic: 'orders', count: 7 }] });
    await started.clear();
    await write(started, 'old-shop', Partitioners.LegacyPartitioner);
    await write(started, 'shop');
    expect(await kindsOf(started)).toEqual(['error key-in-several-partitions']);
  });

  test('names the producer whose partitioner differs from that of Java, and two records', async () => {
    const started = await broker({ topics });
    await write(started, 'old-shop', Partitioners.LegacyPartitioner);
    await write(started, 'shop');
    const [finding, ...others] = await started.findings();
    expect(others).toEqual([]);
    expect(finding).toMatchObject({
      kind: 'key-in-several-partitions',
      severity: 'error',
      client: { id: 'old-shop', library: 'kafkajs' },
      fix: expect.stringContaining('Partitioners.DefaultPartitioner'),
      evidence: { topic: 'orders', requests: [{ api: 'Produce' }, { api: 'Produce' }] },
    });
    const records = await started.records('orders');
    const [one, other] = (finding?.evidence.offsets ?? []).map((at) =>
      records.find(({ partition, offset }) => partition === at.partition && offset === at.offset),
    );
    expect(one?.key).toMatch(/^customer/);
    expect(other?.key).toBe(one?.key);
    expect(other?.partition).not.toBe(one?.partition);
  });

  test('is not found if the partitioners agree', async () => {
    const started = await broker({ topics });
    await write(started, 'other-shop');
    await write(started, 'shop');
    expect(await kindsOf(started)).toEqual([]);
  });

  test('is not found when the topic grows, even if a producer learns it late', async () => {
    const started = await broker({ topics });
    const producer = await write(started, 'shop');
    const admin = await new Clients(started).admin();
    await admin.createPartitions({ topicPartitions: [{ topic: 'orders', count: 11 }] });
    await producer.send({ topic: 'orders', messages });
    await write(started, 'new-shop');
    expect(await kindsOf(started)).toEqual([]);
    await write(started, 'old-shop', Partitioners.LegacyPartitioner);
    expect(await kindsOf(started)).toEqual(['error key-in-several-partitions']);
  });

  test('is found with acks=0', async () => {
    const started = await broker({ topics });
    await write(started, 'shop');
    await write(started, 'old-shop', Partitioners.LegacyPartitioner, 0);
    await eventually(async () =>
      expect(await kindsOf(started)).toEqual(['error key-in-several-partitions', 'warning unsafe-acks']),
    );
  });

  test.each<[string, (started: TestBroker) => Promise<unknown>]>([
    [
      'the topic is deleted',
      async (started) => (await new Clients(started).admin()).deleteTopics({ topics: ['orders'] }),
    ],
    ['retention has deleted the records', (started) => started.clock.advance('30 days')],
  ])('is found after %s', async (_, remove) => {
    const started = await broker({ topics });
    await write(started, 'shop');
    await write(started, 'old-shop', Partitioners.LegacyPartitioner);
    await remove(started);
    expect(await kindsOf(started)).toEqual(['error key-in-several-partitions']);
  });

  test('is incomplete while the records cannot be read, and the check does not trigger the fault', async () => {
    const started = await broker({ topics });
    await write(started, 'shop');
    await write(started, 'old-shop', Partitioners.LegacyPartitioner);
    const fault = started.addFault({ disk: 'read' });
    expect(await started.findings()).toMatchObject([
      { kind: 'incomplete', evidence: { kind: 'key-in-several-partitions' } },
    ]);
    expect(await started.findings({ allow: ['key-in-several-partitions'] })).toEqual([]);
    expect(fault.count).toBe(0);
    fault.remove();
    expect(await kindsOf(started)).toEqual(['error key-in-several-partitions']);
  });

  test('says when there are more keys than it keeps', async () => {
    const started = await broker({ topics });
    const wire = await client(started);
    for (let first = 0; first <= 250_000; first += 25_000) {
      const keyed = Array.from({ length: 25_000 }, (_, at) => [String(first + at), ''] as const);
      const partitionData = [{ index: 0, records: batchOf(keyed) }];
      await wire.request(Produce, 9, { acks: -1, timeoutMs: 1_000, topicData: [{ name: 'orders', partitionData }] });
    }
    expect(await started.findings()).toMatchObject([
      { kind: 'incomplete', message: expect.stringContaining('250000 keys') },
    ]);
  });
});

describe('duplicate-write', () => {
  const LOST = { api: 'Produce', close: 'after', times: 1 } as const;

  test.each([
    { timestamp: undefined, severity: 'warning' },
    { timestamp: String(Date.now()), severity: 'error' },
  ])('follows a lost response, and is proven by an equal timestamp: $severity', async ({ timestamp, severity }) => {
    const started = await broker({ topics: ['orders'] });
    const producer = await new Clients(started).producer();
    await send(producer, 'orders', 'tea');
    started.addFault(LOST);
    await producer.send({ topic: 'orders', messages: [{ value: 'coffee', ...(timestamp && { timestamp }) }] });
    expect(await started.findings()).toMatchObject([
      {
        kind: 'duplicate-write',
        severity,
        fix: expect.stringContaining('idempotent: true'),
        evidence: { offsets: [{ offset: 1 }, { offset: 2 }] },
      },
    ]);
  });

  test('is found if the retry goes to another partition', async () => {
    const started = await broker({ topics: [{ name: 'orders', partitions: 3 }] });
    started.addFault(LOST);
    await send(await new Clients(started).producer(), 'orders', 'coffee');
    expect(await kindsOf(started)).toEqual(['warning duplicate-write']);
  });

  test('is found if the error of one partition makes the client repeat another', async () => {
    const started = await broker({ topics: [{ name: 'orders', partitions: 2 }] });
    started.addFault({ api: 'Produce', partition: 1, topic: 'orders', error: 'NOT_ENOUGH_REPLICAS', times: 1 });
    const messages = [0, 1].map((partition) => ({ partition, value: `coffee ${partition}` }));
    await (await new Clients(started).producer()).send({ topic: 'orders', messages });
    expect(await started.findings()).toMatchObject([
      { kind: 'duplicate-write', count: 1, evidence: { offsets: [{ partition: 0 }, { partition: 0 }] } },
    ]);
  });

  test('is not found with idempotence', async () => {
    const started = await broker({ topics: ['orders'] });
    const fault = started.addFault(LOST);
    await send(await new Clients(started).producer({ idempotent: true, maxInFlightRequests: 1 }), 'orders', 'coffee');
    expect([fault.count, await kindsOf(started)]).toEqual([1, []]);
  });

  test('is not found if the first attempt was not stored, or the application repeats itself', async () => {
    const started = await broker({ topics: ['orders'] });
    const producer = await new Clients(started).producer();
    started.addFault({ ...LOST, close: 'before' });
    for (let times = 0; times < 3; times++) await send(producer, 'orders', 'coffee');
    const once = await new Clients(started).producer({ retry: { retries: 0 } });
    await send(once, 'orders', 'ping');
    started.addFault(LOST);
    await expect(send(once, 'orders', 'ping')).rejects.toThrow();
    await send(producer, 'orders', 'ping');
    expect(await kindsOf(started)).toEqual([]);
  });

  test('is found in a cluster', async () => {
    const cluster = await broker({ topics: ['orders'], config: { 'broker.session.timeout.ms': 60_000 } }, startCluster);
    cluster.addFault(LOST);
    await send(await new Clients(cluster).producer(), 'orders', 'coffee');
    expect(await kindsOf(cluster)).toEqual(['warning duplicate-write']);
  });
});

describe('reordered-write', () => {
  /** Refuses the batch with this value until the fault is removed. */
  const refuse = (started: TestBroker, value: string) =>
    started.addFault({
      api: 'Produce',
      error: 'NOT_ENOUGH_REPLICAS',
      when: ({ body }) => JSON.stringify(body).includes(Buffer.from(value).join()),
    });
  const timestamp = String(Date.now());
  const order = (producer: Producer, value: string) =>
    producer.send({ topic: 'orders', messages: [{ value, timestamp }] });

  test('is found if a later batch is stored before a retry', async () => {
    const started = await broker({ topics: ['orders'] });
    const producer = await new Clients(started).producer();
    await order(producer, 'first');
    const fault = refuse(started, 'second');
    const second = order(producer, 'second');
    await fault.wait(1, PATIENT);
    await order(producer, 'third');
    fault.remove();
    await second;
    expect((await started.records('orders')).map(({ value }) => value)).toEqual(['first', 'third', 'second']);
    expect(await started.findings()).toMatchObject([
      { kind: 'reordered-write', severity: 'error', evidence: { offsets: [{ offset: 1 }, { offset: 2 }] } },
    ]);
  });

  test('is not found if each send is awaited, even if another producer with the same id comes between', async () => {
    const started = await broker({ topics: ['orders'] });
    const [producer, other] = [await new Clients(started).producer(), await new Clients(started).producer()];
    const fault = refuse(started, 'first');
    const first = order(producer, 'first');
    await fault.wait(1, PATIENT);
    await order(other, 'other');
    fault.remove();
    await first;
    await order(producer, 'second');
    expect(await kindsOf(started)).toEqual([]);
  });

  test('is not found if two failed batches are repeated in their order', async () => {
    const started = await broker({ topics: ['orders'] });
    const wire = await client(started);
    started.addFault({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', times: 2 });
    for (const value of ['first', 'second', 'first', 'second']) {
      const partitionData = [{ index: 0, records: batchOf([value]) }];
      await wire.request(Produce, 9, { acks: -1, timeoutMs: 1_000, topicData: [{ name: 'orders', partitionData }] });
    }
    expect(await started.records('orders')).toHaveLength(2);
    expect(await kindsOf(started)).toEqual([]);
  });
});

test.each([
  { acks: 1, expected: [{ kind: 'unsafe-acks', count: 2, fix: expect.stringContaining('acks: -1') }] },
  { acks: -1, expected: [] },
])('unsafe-acks with acks=$acks', async ({ acks, expected }) => {
  const started = await broker({ topics: ['orders'] });
  const producer = await new Clients(started).producer();
  for (const value of ['coffee', 'tea']) await producer.send({ topic: 'orders', acks, messages: [{ value }] });
  expect(await started.findings()).toMatchObject(expected);
});

test('unsafe-acks names each topic', async () => {
  const started = await broker({ topics: ['metrics', 'payments'] });
  const producer = await new Clients(started).producer();
  for (const topic of ['metrics', 'payments']) await producer.send({ topic, acks: 1, messages: [{ value: '1' }] });
  expect((await started.findings()).map(({ evidence }) => evidence.topic)).toEqual(['metrics', 'payments']);
});

test('accidental-topic outlasts the deletion of the topics', async () => {
  const started = await broker({ topics: ['orders'] });
  await send(await new Clients(started).producer(), 'ordrs', 'coffee');
  await (await new Clients(started).admin()).deleteTopics({ topics: ['orders'] });
  expect(await kindsOf(started)).toEqual(['warning accidental-topic']);
});

describe('connection-churn', () => {
  test('is found with a producer for each record', async () => {
    const started = await broker({ topics: ['orders'] });
    const clients = new Clients(started);
    const once = async (): Promise<void> => {
      const producer = await clients.producer();
      await send(producer, 'orders', 'coffee');
      await producer.disconnect();
    };
    await Promise.all(Array.from({ length: 20 }, once));
    await eventually(async () => expect(await kindsOf(started)).toEqual(['warning connection-churn']));
  });

  test('is not found with one producer, even if the broker closes each connection', async () => {
    const started = await broker({ topics: ['orders'] });
    const retry = { initialRetryTime: 1, maxRetryTime: 1, retries: 100 };
    const producer = await new Clients(started, { retry }).producer();
    started.addFault({ api: 'Produce', close: 'before', times: 25 });
    for (let at = 0; at < 25; at++) await send(producer, 'orders', `coffee ${at}`);
    await producer.disconnect();
    expect(await kindsOf(started)).toEqual([]);
  });
});

describe('open-transaction', () => {
  async function begin(started: TestBroker) {
    const producer = await new Clients(started).producer({
      transactionalId: 'till',
      idempotent: true,
      maxInFlightRequests: 1,
    });
    const transaction = await producer.transaction();
    await send(transaction, 'orders', 'coffee');
    return { producer, transaction };
  }

  test('is a warning when the producer has gone, and an error after the timeout', async () => {
    const started = await broker({ records: { orders: ['tea'] } });
    const { producer } = await begin(started);
    expect(await kindsOf(started)).toEqual([]);
    await producer.disconnect();
    await eventually(async () => expect(await kindsOf(started)).toEqual(['warning open-transaction']));
    await started.clock.advance('5 min');
    expect(await started.findings()).toMatchObject([
      {
        kind: 'open-transaction',
        severity: 'error',
        evidence: { transactionalId: 'till', offsets: [{ partition: 0, offset: 1 }] },
      },
    ]);
  });

  test('outlasts the deletion of its topic', async () => {
    const started = await broker({ topics: ['orders'] });
    await (await begin(started)).producer.disconnect();
    await eventually(async () => expect(await kindsOf(started)).toEqual(['warning open-transaction']));
    await (await new Clients(started).admin()).deleteTopics({ topics: ['orders'] });
    expect(await kindsOf(started)).toEqual(['warning open-transaction']);
  });

  test('is incomplete if a failure has closed the connections of the producer', async () => {
    const started = await broker({ topics: ['orders'] });
    const { producer, transaction } = await begin(started);
    started.addFault({ api: 'EndTxn', close: 'before' });
    await expect(transaction.commit()).rejects.toThrow();
    await producer.disconnect();
    expect(await started.findings()).toMatchObject([{ kind: 'incomplete', evidence: { kind: 'open-transaction' } }]);
  });

  test('is incomplete for a producer from before a restore', async () => {
    const started = await broker({ topics: ['orders'] });
    const { transaction } = await begin(started);
    await started.restore(await started.snapshot());
    await send(transaction, 'orders', 'tea');
    expect(await started.findings()).toMatchObject([{ kind: 'incomplete', evidence: { kind: 'open-transaction' } }]);
  });

  test('is found if the producer gives up after a refused commit', async () => {
    const started = await broker({ topics: ['orders'] });
    const { producer, transaction } = await begin(started);
    started.addFault({ api: 'EndTxn', error: 'UNKNOWN_SERVER_ERROR' });
    await expect(transaction.commit()).rejects.toThrow();
    await producer.disconnect();
    await eventually(async () => expect(await kindsOf(started)).toEqual(['warning open-transaction']));
  });

  test.each(['commit', 'abort'] as const)('is not found after %s', async (end) => {
    const started = await broker({ topics: ['orders'] });
    const { producer, transaction } = await begin(started);
    await transaction[end]();
    await producer.disconnect();
    await started.clock.advance('5 min');
    expect(await kindsOf(started)).toEqual([]);
  });

  test('is not found if the next instance has ended the transaction', async () => {
    const started = await broker({ topics: ['orders'] });
    await (await begin(started)).producer.disconnect();
    await (await begin(started)).transaction.commit();
    await started.clock.advance('5 min');
    expect(await kindsOf(started)).toEqual([]);
  });

  test('is not found if only an advance of the clock has made the producer late', async () => {
    const started = await broker({ topics: ['orders'] });
    const { transaction } = await begin(started);
    await started.clock.advance('5 min');
    await expect(transaction.commit()).rejects.toThrow();
    expect(await kindsOf(started)).toEqual([]);
  });
});

describe('wrong-encoding', () => {
  const AVRO = {
    schema: JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'drink', type: 'string' }] }),
  };
  const JSON_SCHEMA = { schemaType: 'JSON', schema: JSON.stringify({ type: 'object', required: ['drink'] }) };
  const framed = (id: number, payload: string): Buffer =>
    Buffer.concat([Buffer.of(0, 0, 0, 0, id), Buffer.from(payload)]);

  test('is found for each record that does not fit the subject of its topic', async () => {
    const started = await broker({ schemaRegistry: true });
    for (const [subject, schema] of [
      ['orders-value', AVRO],
      ['bills-value', JSON_SCHEMA],
    ] as const)
      await fetch(`${started.schemaRegistryUrl}/subjects/${subject}/versions`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(schema),
      });
    const producer = await new Clients(started).producer();
    const messagesAfter = async (topic: string, value: Buffer | string | null): Promise<string> => {
      await started.clear();
      await producer.send({ topic, messages: [{ key: 'plain', value }] });
      return (await started.findings()).map(({ kind, message }) => `${kind}: ${message}`).join();
    };
    expect(await messagesAfter('orders', framed(1, '\x06tea'))).toBe('');
    expect(await messagesAfter('orders', null)).toBe('');
    expect(await messagesAfter('bills', framed(2, '{"drink":"tea"}'))).toBe('');
    expect(await messagesAfter('notes', 'tea')).toBe('');
    expect(await messagesAfter('orders', '{"drink":"tea"}')).toMatch(/^wrong-encoding.* does not fit .*no schema id/);
    expect(await messagesAfter('orders', framed(1, '\x60tea'))).toMatch(/does not fit .*do not fit schema 1/);
    expect(await messagesAfter('bills', framed(2, '{}'))).toMatch(/does not fit .*drink/);
    expect(await messagesAfter('orders', framed(9, '\x06tea'))).toMatch(/may not fit .*not registered/);
    expect(await messagesAfter('orders', framed(2, '{"drink":"tea"}'))).toMatch(/may not fit .*belongs to bills-value/);
    await fetch(`${started.schemaRegistryUrl}/subjects/:.eu:trips-value/versions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(JSON_SCHEMA),
    });
    expect(await messagesAfter('trips', framed(1, '{"drink":"tea"}'))).toBe('');
    expect(await messagesAfter('trips', 'tea')).toBe('');
    expect(await messagesAfter('trips', framed(1, '{}'))).toMatch(/does not fit the subject :.eu:trips-value.*drink/);
    await started.clear();
    await started.produce('orders', 'a poison pill of the test');
    expect(await kindsOf(started)).toEqual([]);
  });

  test.each([
    { steps: ['plain', 'register'], expected: ['warning wrong-encoding'] },
    { steps: ['register', 'plain', 'delete', 'purge'], expected: ['error wrong-encoding'] },
    { steps: ['register', 'framed', 'delete', 'purge'], expected: [] },
    { steps: ['register', 'delete', 'plain'], expected: [] },
    { steps: ['register', 'framed', 'delete', 'plain'], expected: [] },
    { steps: ['plain', 'register', 'plain'], expected: ['error wrong-encoding', 'warning wrong-encoding'] },
  ] as const)('after $steps there is $expected', async ({ steps, expected }) => {
    const started = await broker({ schemaRegistry: true, topics: ['orders'] });
    const producer = await new Clients(started).producer();
    const subject = `${started.schemaRegistryUrl}/subjects/orders-value`;
    const headers = { 'content-type': 'application/json' };
    const actions = {
      register: () => fetch(`${subject}/versions`, { method: 'POST', headers, body: JSON.stringify(AVRO) }),
      delete: () => fetch(subject, { method: 'DELETE' }),
      purge: () => fetch(`${subject}?permanent=true`, { method: 'DELETE' }),
      plain: () => send(producer, 'orders', 'tea'),
      framed: () => producer.send({ topic: 'orders', messages: [{ value: framed(1, '\x06tea') }] }),
    };
    for (const step of steps) {
      await actions[step]();
      await sleep(2);
    }
    expect(await kindsOf(started)).toEqual(expected);
  });
});

test.each([
  { highest: 2, expected: [{ kind: 'needs-older-kafka', message: expect.stringContaining('Produce version 2') }] },
  { highest: 3, expected: [] },
])('needs-older-kafka for a client whose highest version of Produce is $highest', async ({ highest, expected }) => {
  const started = await broker({ as: '2.8', topics: ['orders'] });
  // kafkajs then behaves like a client with a fixed version.
  const { apiKeys: all } = await (await client(started)).request(ApiVersions, 2, {});
  const apiKeys = all.map((each) => (each.apiKey === Produce.request.apiKey ? { ...each, maxVersion: highest } : each));
  started.addFault({ api: 'ApiVersions', answer: { apiKeys } });
  await Promise.allSettled([send(await new Clients(started).producer({ retry: { retries: 0 } }), 'orders', 'coffee')]);
  expect(await started.findings()).toMatchObject(expected);
});
