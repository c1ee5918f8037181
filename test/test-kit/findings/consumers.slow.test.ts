/** Each kind of finding about consumers, with a stock client that shows it and a well-behaved twin. */
import { connect, type Socket } from 'node:net';
import { describe, expect, test } from '@jest/globals';
import { Kafka, logLevel, type ConsumerConfig, type ConsumerRunConfig, type KafkaConfig } from 'kafkajs';
import type { TestBroker } from '../../../src/test-kit/index.ts';
import {
  ConsumerGroupHeartbeat,
  Heartbeat,
  JoinGroup,
  LeaveGroup,
  Metadata,
} from '../../../src/wire/messages/index.ts';
import { batchOf, client, fetchFrom, findCoordinator, produceTo } from '../../support/broker.ts';
import { Clients, PATIENT, send } from '../../support/kafkajs-clients.ts';
import { eventually, until } from '../../support/until.ts';
import { broker, consumers, kindsOf } from './stage.ts';

interface Options {
  readonly topic?: string;
  readonly fromBeginning?: boolean;
  readonly kafka?: Partial<KafkaConfig>;
  readonly config?: Partial<ConsumerConfig>;
  readonly run?: ConsumerRunConfig;
}

/** A member of the group `kitchen`. */
async function cook(
  { addresses }: TestBroker,
  { topic = 'orders', fromBeginning = true, kafka, config, run }: Options = {},
) {
  const retry = { initialRetryTime: 20, maxRetryTime: 200, retries: 100 };
  const consumer = new Kafka({
    brokers: addresses,
    logLevel: logLevel.NOTHING,
    connectionTimeout: 20_000,
    retry,
    ...kafka,
  }).consumer({
    groupId: 'kitchen',
    maxWaitTimeInMs: 30,
    heartbeatInterval: 50,
    ...config,
  });
  consumers.push(consumer);
  const received: string[] = [];
  await consumer.subscribe({ topic, fromBeginning });
  await consumer.run({ eachMessage: async ({ message }) => void received.push(String(message.value)), ...run });
  return { consumer, received };
}

const fetched = (started: TestBroker): Promise<void> =>
  until(() => started.requests().some(({ api, answer }) => api === 'Fetch' && answer !== undefined), 'a fetch');

describe('skipped-records', () => {
  test('is found when a group commits past records that it was not sent', async () => {
    const started = await broker({ records: { orders: ['coffee'] } });
    const { consumer } = await cook(started);
    await started.waitForZeroLag('kitchen', PATIENT);
    await started.clear();
    const held = started.addFault({ api: 'Fetch', answer: {} });
    await held.wait(1, PATIENT);
    await started.produce('orders', 'tea', 'cocoa');
    await consumer.commitOffsets([{ topic: 'orders', partition: 0, offset: '3' }]);
    expect(await started.findings()).toMatchObject([
      {
        kind: 'skipped-records',
        severity: 'error',
        evidence: { group: 'kitchen', offsets: [{ offset: 1 }, { offset: 3 }] },
      },
    ]);
  });

  test('is not found for a group that reads everything, in small and large responses, past markers and aborted records', async () => {
    const started = await broker({ records: { orders: Array.from({ length: 40 }, () => 'x'.repeat(10_000)) } });
    const producer = await new Clients(started).producer({
      transactionalId: 'till',
      idempotent: true,
      maxInFlightRequests: 1,
    });
    await cook(started);
    for (const end of ['commit', 'abort', 'commit'] as const) {
      const transaction = await producer.transaction();
      await send(transaction, 'orders', end);
      await transaction[end]();
    }
    await started.waitForZeroLag('kitchen', PATIENT);
    expect(await kindsOf(started)).toEqual([]);
  });

  test('is not found when a tool sets the offsets', async () => {
    const started = await broker({ records: { orders: ['coffee'] } });
    const { consumer } = await cook(started);
    await started.waitForZeroLag('kitchen', PATIENT);
    await consumer.disconnect();
    await started.produce('orders', 'tea', 'cocoa');
    const admin = await new Clients(started).admin();
    await admin.setOffsets({ groupId: 'kitchen', topic: 'orders', partitions: [{ partition: 0, offset: '3' }] });
    await started.produce('orders', 'milk');
    const { received } = await cook(started);
    await started.waitForZeroLag('kitchen', PATIENT);
    expect([received, await kindsOf(started)]).toEqual([['milk'], []]);
  });

  test.each([
    {
      fromBeginning: false,
      records: ['coffee'],
      expected: [{ kind: 'skipped-records', fix: 'Subscribe with fromBeginning: true.' }],
    },
    { fromBeginning: true, records: ['coffee'], expected: [] },
    { fromBeginning: false, records: [], expected: [] },
  ])(
    'for a group with fromBeginning: $fromBeginning after the records $records',
    async ({ fromBeginning, records, expected }) => {
      const started = await broker({ topics: ['orders'] });
      for (const record of records) await started.produce('orders', record);
      await cook(started, { fromBeginning });
      await fetched(started);
      await started.produce('orders', 'tea');
      await started.waitForZeroLag('kitchen', PATIENT);
      expect(await started.findings()).toMatchObject(expected);
    },
  );

  test('is not incomplete after a clear because earlier tests have left records unread', async () => {
    const started = await broker({ topics: ['orders'] });
    const wire = await client(started);
    for (let offset = 1; offset < 220; offset += 2) {
      for (const value of ['unread', 'read']) await produceTo(wire, 'orders', batchOf([value]));
      await fetchFrom(wire, 'orders', offset);
    }
    await started.clear();
    await started.produce('orders', 'coffee');
    await cook(started, { kafka: { clientId: 'test' } });
    await started.waitForZeroLag('kitchen', PATIENT);
    expect(await kindsOf(started)).toEqual([]);
  });

  test('is not found at latest behind the records of a restored snapshot', async () => {
    const started = await broker({ topics: ['orders'] });
    await started.produce('orders', 'coffee');
    await started.restore(await started.snapshot());
    await cook(started, { fromBeginning: false });
    await fetched(started);
    expect(await kindsOf(started)).toEqual([]);
  });

  test('is incomplete for a member from before a restore', async () => {
    const started = await broker({ records: { orders: ['coffee'] } });
    await cook(started);
    await started.waitForZeroLag('kitchen', PATIENT);
    await started.restore(await started.snapshot());
    await started.produce('orders', 'tea');
    await started.waitForZeroLag('kitchen', PATIENT);
    expect((await started.findings()).map(({ evidence }) => evidence.kind)).toContain('skipped-records');
  });

  test('is not found at latest behind the records of an earlier test', async () => {
    const started = await broker({ records: { orders: ['coffee'] } });
    await started.clear();
    await cook(started, { fromBeginning: false });
    await fetched(started);
    expect(await kindsOf(started)).toEqual([]);
  });
});

test.each([
  { readUncommitted: true, end: 'abort', expected: [{ kind: 'read-aborted', evidence: { offsets: [{ offset: 1 }] } }] },
  { readUncommitted: true, end: 'commit', expected: [] },
  { readUncommitted: false, end: 'abort', expected: [] },
] as const)(
  'read-aborted with readUncommitted: $readUncommitted and a later $end',
  async ({ readUncommitted, end, expected }) => {
    const started = await broker({ records: { orders: ['tea'] } });
    const producer = await new Clients(started).producer({
      transactionalId: 'till',
      idempotent: true,
      maxInFlightRequests: 1,
    });
    const transaction = await producer.transaction();
    await send(transaction, 'orders', 'coffee');
    const { received } = await cook(started, { config: { readUncommitted } });
    await until(() => received.length === (readUncommitted ? 2 : 1), 'the records');
    expect(await kindsOf(started)).toEqual([]);
    await transaction[end]();
    if (!readUncommitted) await started.waitForZeroLag('kitchen', PATIENT);
    expect(await started.findings()).toMatchObject([...expected]);
  },
);

describe('read-aborted for a reader of a committed transaction', () => {
  async function readCommitted(): Promise<TestBroker> {
    const started = await broker({ topics: ['orders'] });
    const producer = await new Clients(started).producer({
      transactionalId: 'till',
      idempotent: true,
      maxInFlightRequests: 1,
    });
    const transaction = await producer.transaction();
    await send(transaction, 'orders', 'coffee');
    await transaction.commit();
    await started.waitForRecords('orders', {}, PATIENT);
    await fetchFrom(await client(started), 'orders', 0);
    return started;
  }

  test('is not incomplete after the deletion of the topic', async () => {
    const started = await readCommitted();
    await (await new Clients(started).admin()).deleteTopics({ topics: ['orders'] });
    expect(await kindsOf(started)).toEqual([]);
  });

  test('is incomplete only while the log cannot be read', async () => {
    const started = await readCommitted();
    const fault = started.addFault({ disk: 'read' });
    expect(await kindsOf(started)).toEqual(['warning incomplete']);
    fault.remove();
    expect(await kindsOf(started)).toEqual([]);
  });
});

describe('poll-interval-exceeded', () => {
  const config = { 'group.min.session.timeout.ms': 100 };
  const removed = (started: TestBroker): Promise<void> =>
    until(() => /session timeout/.test(started.explain('kitchen')), 'a timeout');

  /** A member that sends nothing after its JoinGroup request. */
  async function join(started: TestBroker, timeouts = {}) {
    const wire = await client(started);
    await findCoordinator(wire, 'group', 'kitchen');
    const { memberId, generationId } = await wire.request(JoinGroup, 3, {
      groupId: 'kitchen',
      sessionTimeoutMs: 60_000,
      rebalanceTimeoutMs: 60_000,
      memberId: '',
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: Buffer.alloc(0) }],
      ...timeouts,
    });
    return { wire, memberId, generationId };
  }

  test('is found when a handler outlasts the session', async () => {
    const started = await broker({ config, records: { orders: ['coffee'] } });
    let found: string[] = [];
    const eachMessage = (): Promise<void> =>
      until(async () => (found = await kindsOf(started)).length > 0, 'a finding');
    await cook(started, { config: { sessionTimeout: 500 }, run: { eachMessage } });
    await until(() => found.length > 0, 'a finding');
    expect(found).toEqual(['warning poll-interval-exceeded']);
  });

  test('is found when a handler sends heartbeats, but outlasts a rebalance', async () => {
    const started = await broker({ records: { orders: ['coffee'] } });
    const isRemoved = (): boolean => /removed because/.test(started.explain('kitchen'));
    let isBusy = false;
    let release = (): void => {};
    const released = new Promise<void>((done) => (release = done));
    const eachMessage: ConsumerRunConfig['eachMessage'] = async (payload) => {
      isBusy = true;
      await until(() => payload.heartbeat().then(isRemoved, isRemoved), 'the removal');
      await released;
    };
    await cook(started, { config: { rebalanceTimeout: 500 }, run: { eachMessage } });
    await until(() => isBusy, 'the handler');
    await cook(started, { config: { rebalanceTimeout: 500 } });
    const findings = await started.findings();
    release();
    expect(findings).toMatchObject([
      { kind: 'poll-interval-exceeded', message: expect.stringContaining('rebalance within 500 ms') },
    ]);
  });

  test('is found when the removal comes while a heartbeat waits for its response', async () => {
    const started = await broker();
    const { wire, memberId, generationId } = await join(started, { rebalanceTimeoutMs: 100 });
    // The process stands still between the arrival of the heartbeat and its handler.
    const standStill = (): boolean => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 150) === 'ok';
    started.addFault({ api: 'Heartbeat', answer: false, when: standStill });
    await wire.request(Heartbeat, 4, { groupId: 'kitchen', memberId, generationId });
    await eventually(async () => expect(await kindsOf(started)).toEqual(['warning poll-interval-exceeded']));
  });

  test.each([
    { clientId: 'test', expected: [] },
    { clientId: 'other', expected: ['warning poll-interval-exceeded'] },
  ])('for a silent member while a fault holds a request of the client $clientId', async ({ clientId, expected }) => {
    const started = await broker({ config });
    const held = started.addFault({ api: 'Metadata', answer: false });
    const closed = (await client(started)).request(Metadata, 9, { topics: [] }, clientId).catch(() => {});
    await held.wait(1, PATIENT);
    await join(started, { sessionTimeoutMs: 100 });
    await removed(started);
    expect(await kindsOf(started)).toEqual(expected);
    await Promise.all([started.clear(), closed]);
  });

  test('is not found when an advance of the clock ends the session', async () => {
    const started = await broker({ topics: ['orders'] });
    await cook(started, { config: { heartbeatInterval: 20_000 } });
    await started.clock.advance('1 min', { expire: true });
    await removed(started);
    expect(await kindsOf(started)).toEqual([]);
  });

  test.each([
    { reason: 'consumer poll timeout has expired.', expected: ['error poll-interval-exceeded'] },
    { reason: 'the consumer is being closed', expected: [] },
  ])("for a member that leaves with Java's reason: $reason", async ({ reason, expected }) => {
    const started = await broker();
    const { wire, memberId } = await join(started);
    await wire.request(LeaveGroup, 5, { groupId: 'kitchen', members: [{ memberId, reason }] });
    expect(await kindsOf(started)).toEqual(expected);
  });
});

describe('left-without-leaving', () => {
  const timedOut = (started: TestBroker): Promise<void> =>
    eventually(async () => {
      await started.clock.advance('1 min');
      expect(started.explain('kitchen')).toMatch(/session timeout/);
    });

  test('is found when the process of a consumer ends', async () => {
    const started = await broker({ records: { orders: ['coffee'] } });
    const sockets: Socket[] = [];
    const socketFactory: KafkaConfig['socketFactory'] = ({ host, port, onConnect }) => {
      const socket = connect({ host, port }, onConnect);
      sockets.push(socket);
      return socket;
    };
    let release = (): void => {};
    const released = new Promise<void>((done) => (release = done));
    // Until the handler returns, the consumer does nothing more, like one whose process was killed.
    const eachMessage = (): Promise<void> => {
      for (const socket of sockets) socket.end();
      return released;
    };
    await cook(started, { kafka: { socketFactory }, run: { eachMessage } });
    await timedOut(started);
    const findings = await started.findings();
    release();
    expect(findings).toMatchObject([
      {
        kind: 'left-without-leaving',
        fix: expect.stringContaining('consumer.disconnect()'),
        evidence: { group: 'kitchen' },
      },
    ]);
  });

  test('is not found after a disconnect', async () => {
    const started = await broker({ topics: ['orders'] });
    await (await cook(started)).consumer.disconnect();
    await started.clock.advance('1 min');
    expect(await kindsOf(started)).toEqual([]);
  });

  test.each([
    { instanceId: null, expected: ['warning left-without-leaving'] },
    { instanceId: 'cook-1', expected: [] },
  ])('with the consumer protocol and the instance id $instanceId', async ({ instanceId, expected }) => {
    const started = await broker({ topics: ['orders'] });
    const wire = await client(started);
    await findCoordinator(wire, 'group', 'kitchen');
    const member = { groupId: 'kitchen', memberId: 'cook', memberEpoch: 0, instanceId, rebalanceTimeoutMs: 30_000 };
    await wire.request(ConsumerGroupHeartbeat, 1, { ...member, subscribedTopicNames: ['orders'], topicPartitions: [] });
    wire.close();
    await timedOut(started);
    expect(await kindsOf(started)).toEqual(expected);
  });
});

describe('accidental-topic', () => {
  test.each([
    {
      written: 'orders',
      read: 'oders',
      topics: ['orders'],
      expected: [
        { evidence: { topic: 'oders' }, message: expect.stringMatching(/may be a mistake for orders.*never written/) },
      ],
    },
    {
      written: 'order',
      read: 'orders',
      topics: ['orders'],
      expected: [{ evidence: { topic: 'order' }, message: expect.stringContaining('never read') }],
    },
    { written: 'Orders', read: 'orders', topics: [], expected: [{ kind: 'accidental-topic' }] },
    { written: 'orders', read: 'orders', topics: ['order'], expected: [] },
    { written: 'orders', read: 'oders', topics: ['orders', 'oders'], expected: [] },
    { written: 'orders-1', read: 'orders-2', topics: [], expected: [] },
  ])(
    'for a producer of $written, a consumer of $read and the topics $topics',
    async ({ written, read, topics, expected }) => {
      const started = await broker({ topics });
      await send(await new Clients(started).producer(), written, 'coffee');
      await cook(started, { topic: read });
      await fetched(started);
      expect(await started.findings({ allow: ['fails-on-kafka'] })).toMatchObject(expected);
    },
  );

  test('is not found for a topic that the test reads', async () => {
    const started = await broker({ topics: ['orders'] });
    await send(await new Clients(started).producer(), 'order', 'coffee');
    expect(await kindsOf(started)).toEqual(['warning accidental-topic']);
    await started.records('order');
    expect(await kindsOf(started)).toEqual([]);
  });
});
