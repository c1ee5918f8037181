/** What a test needs whose application has the default settings of its client. compat-tests/test-kit/first-test has the other clients. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { describe, expect, test } from '@jest/globals';
import {
  AssignerProtocol,
  Kafka,
  logLevel,
  PartitionAssigners,
  type Consumer,
  type ConsumerConfig,
  type PartitionAssigner,
} from 'kafkajs';
import {
  attachBroker,
  startCluster,
  type TestBroker,
  type TestBrokerOptions,
  type TestCluster,
} from '../../src/test-kit/index.ts';
import { ConsumerGroupHeartbeat, Fetch, Metadata } from '../../src/wire/messages/index.ts';
import { PATIENT } from '../support/kafkajs-clients.ts';
import { until } from '../support/until.ts';
import { WireClient } from '../support/wire-client.ts';
import { broker, consumers } from './findings/stage.ts';

const ONE_LOOK = { timeout: 0 };
const topics = [{ name: 'orders', partitions: 2 }];
/** A committed offset creates the topic of the coordinator. */
const withGroup = { topics, groups: { other: { orders: 0 } } };

async function consume({ addresses }: TestBroker, config: Partial<ConsumerConfig> = {}): Promise<Consumer> {
  const kafka = new Kafka({ brokers: addresses, logLevel: logLevel.NOTHING, connectionTimeout: 20_000 });
  const consumer = kafka.consumer({ groupId: 'billing', ...config });
  consumers.push(consumer);
  await consumer.subscribe({ topic: 'orders' });
  await consumer.run({ eachMessage: async () => {} });
  return consumer;
}

const assigning =
  (assignment: Record<string, number[]>): PartitionAssigner =>
  () => ({
    name: 'some',
    version: 0,
    protocol: ({ topics: names }) => ({
      name: 'some',
      metadata: AssignerProtocol.MemberMetadata.encode({ version: 0, topics: names, userData: Buffer.alloc(0) }),
    }),
    assign: async ({ members }) =>
      members.map(({ memberId }) => ({
        memberId,
        memberAssignment: AssignerProtocol.MemberAssignment.encode({
          version: 0,
          assignment,
          userData: Buffer.alloc(0),
        }),
      })),
  });

/** Joins with the protocol of KIP-848, and resolves to the interval of its heartbeats. */
async function join({ port }: TestBroker, subscribedTopicNames: string[], given?: WireClient): Promise<number> {
  const client = given ?? (await WireClient.connect(port));
  const request = {
    groupId: 'billing',
    memberId: 'a',
    memberEpoch: 0,
    rebalanceTimeoutMs: 60_000,
    topicPartitions: [],
  };
  return (await client.request(ConsumerGroupHeartbeat, 1, { ...request, subscribedTopicNames })).heartbeatIntervalMs;
}

describe('a group is not ready', () => {
  test.each([
    { assignment: {}, text: /no member has a partition\nNobody owns orders-0, orders-1/ },
    { assignment: { orders: [0] }, text: /not each partition has an owner\nNobody owns orders-1,/ },
  ])('with the assignment $assignment', async ({ assignment, text }) => {
    const started = await broker({ topics });
    await consume(started, { partitionAssigners: [assigning(assignment)] });
    await expect(started.waitForGroup('billing', ONE_LOOK)).rejects.toThrow(text);
  });

  test('while its only topic is missing, which the broker does not create', async () => {
    const started = await broker(withGroup);
    await join(started, ['payments']);
    await expect(started.waitForGroup('billing', ONE_LOOK)).rejects.toThrow(
      'subscribes to the topic payments, which does not exist. Create it when the broker starts: startBroker({ topics: ["payments"] })',
    );
    await expect(started.waitForTopic('payments', ONE_LOOK)).rejects.toThrow('does not exist');
  });
});

test('a member that has paused its partitions is not ready until it resumes them', async () => {
  const started = await broker({ topics });
  const kafka = new Kafka({ brokers: started.addresses, logLevel: logLevel.NOTHING, connectionTimeout: 20_000 });
  const consumer = kafka.consumer({ groupId: 'billing' });
  consumers.push(consumer);
  await consumer.subscribe({ topic: 'orders' });
  const running = consumer.run({ eachMessage: async () => {} });
  consumer.pause([{ topic: 'orders' }]);
  await running;
  await expect(started.waitForGroup('billing', { timeout: 200 })).rejects.toThrow(
    'group billing would miss the next records: no member has fetched orders-0, orders-1',
  );
  consumer.resume([{ topic: 'orders' }]);
  await started.waitForGroup('billing', PATIENT);
});

test('a group is not ready while one of its topics does not exist', async () => {
  const started = await broker({ topics });
  const assigner: PartitionAssigner = (given) => {
    const usual = PartitionAssigners.roundRobin(given);
    return { ...usual, protocol: ({ topics: names }) => usual.protocol({ topics: [...names, 'refunds'] }) };
  };
  const kafka = new Kafka({ brokers: started.addresses, logLevel: logLevel.NOTHING, connectionTimeout: 20_000 });
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100, partitionAssigners: [assigner] });
  consumers.push(consumer);
  await consumer.subscribe({ topic: 'orders' });
  await consumer.run({ eachMessage: async () => {} });
  await expect(started.waitForGroup('billing', { timeout: 200 })).rejects.toThrow(
    'subscribes to the topic refunds, which does not exist',
  );
});

test('a member with committed offsets is ready when it fetches, because it may ignore them', async () => {
  const started = await broker({ topics, groups: { billing: { orders: 0 } } });
  const kafka = new Kafka({ brokers: started.addresses, logLevel: logLevel.NOTHING, connectionTimeout: 20_000 });
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
  consumers.push(consumer);
  await consumer.subscribe({ topic: 'orders' });
  const running = consumer.run({ eachMessage: async () => {} });
  consumer.pause([{ topic: 'orders' }]);
  await running;
  setTimeout(() => consumer.resume([{ topic: 'orders' }]), 200);
  await started.waitForGroup('billing', PATIENT);
  expect(consumer.paused()).toEqual([]);
});

test('a group is not ready while a cluster still replicates its new assignment', async () => {
  const cluster = (await broker({ topics }, startCluster)) as TestCluster;
  let isHealed = false;
  const cutting: PartitionAssigner = (given) => {
    const assigner = PartitionAssigners.roundRobin(given);
    const assign: typeof assigner.assign = async (group) => {
      if (group.members.length === 2) {
        for (const nodeId of [1, 2, 3]) cluster.cut(nodeId, (nodeId % 3) + 1);
        setTimeout(() => void ((isHealed = true), cluster.heal()), 300);
      }
      return assigner.assign(group);
    };
    return { ...assigner, assign };
  };
  const config = { partitionAssigners: [cutting], maxWaitTimeInMs: 100, heartbeatInterval: 100 };
  await consume(cluster, config);
  await cluster.waitForGroup('billing', PATIENT);
  const second = consume(cluster, config);
  await cluster.waitForGroup('billing', { members: 2, ...PATIENT });
  const wasHealed = isHealed;
  await second;
  expect(wasHealed).toBe(true);
});

test('each failed wait names the topic for which a client keeps asking', async () => {
  const started = await broker({ topics: ['bills'] });
  const client = await WireClient.connect(started.port);
  for (const clientId of ['shop', 'shop'])
    await client.request(Metadata, 12, { topics: [{ name: 'orders' }], allowAutoTopicCreation: false }, clientId);
  const text = 'The client "shop" has asked 2 times for the topic orders, which does not exist';
  await expect(started.waitForGroup('billing', ONE_LOOK)).rejects.toThrow(text);
  await expect(started.waitForZeroLag('billing', ONE_LOOK)).rejects.toThrow(text);
  await expect(started.waitForRecords('bills', 'tea', ONE_LOOK)).rejects.toThrow(text);
});

describe('a failed wait', () => {
  test('names the topic that a missing one resembles', async () => {
    const started = await broker(withGroup);
    await join(started, ['ordres']);
    await expect(started.waitForGroup('billing', ONE_LOOK)).rejects.toThrow('ordres may be a mistake for orders');
  });

  test('names a misspelt topic that its consumer has created', async () => {
    const started = await broker({ topics: ['order', 'bills'] });
    await consume(started);
    await started.waitForGroup('billing', PATIENT);
    await started.produce('order', 'tea');
    await expect(started.waitForRecords('bills', 'tea', ONE_LOOK)).rejects.toThrow(
      'orders may be a mistake for order:',
    );
  });

  test('names the records that were produced before a group began at the end', async () => {
    const started = await broker({ topics: ['orders', 'bills'] });
    await started.produce('orders', 'tea');
    await consume(started);
    await started.waitForGroup('billing', PATIENT);
    const text = /no offset for orders-0 and began at its end.*Wait for the group before the test produces/;
    await expect(started.waitForRecords('bills', 'tea', ONE_LOOK)).rejects.toThrow(text);
    await expect(started.waitForZeroLag('billing', ONE_LOOK)).rejects.toThrow(text);
  });
});

describe('a killed consumer', () => {
  const APPLICATION = `
    const consumer = new (require('kafkajs').Kafka)({ brokers: [process.argv[1]], logLevel: 0 }).consumer({ groupId: 'billing' });
    consumer.subscribe({ topic: 'orders' }).then(() => consumer.run({ eachMessage: async () => {} }));`;

  async function kill(started: TestBroker): Promise<void> {
    const child = spawn(process.execPath, ['-e', APPLICATION, started.bootstrapServers], { stdio: 'ignore' });
    await started.waitForGroup('billing', PATIENT).finally(() => child.kill('SIGKILL'));
    // A busy process sees the exit and the ends of the sockets in one turn.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    await once(child, 'exit');
  }

  test('is named by a failed wait, with the partitions that it holds', async () => {
    const started = await broker({ topics });
    await kill(started);
    await started.produce('orders', 'tea');
    await expect(started.waitForZeroLag('billing', { timeout: 200 })).rejects.toThrow(
      /closed its connection without leaving, and holds orders-0, orders-1 .*clock\.advance\('1 minute'\)/,
    );
  });

  test('does not make its group ready, but counts as a member', async () => {
    const started = await broker({ topics });
    await kill(started);
    await expect(started.waitForGroup('billing', { timeout: 200 })).rejects.toThrow(/a member has gone\nThe member/);
    expect(await started.waitForGroup('billing', { members: 1, ...ONE_LOOK })).toHaveLength(1);
  });

  test('is gone after an advance that comes before its connection closes', async () => {
    const started = await broker({ ...withGroup, config: { 'group.consumer.session.timeout.ms': 60_000 } });
    const client = await WireClient.connect(started.port);
    await join(started, ['orders'], client);
    await started.clock.advance('2 minutes');
    client.close();
    expect(await started.waitForGroup('billing', { members: 0, timeout: '10 s' })).toEqual([]);
  });

  test('is gone after an advance of the clock', async () => {
    const started = await broker({ topics });
    for (let round = 0; round < 3; round++) {
      await kill(started);
      await started.clock.advance('1 minute');
      expect(await started.waitForGroup('billing', { members: 0, ...ONE_LOOK })).toEqual([]);
    }
  });
});

describe('a wait ends before Jest ends its test', () => {
  const EARLY = /orders has 0 of 1[^]*Jest ends a test after 2000 ms, so the wait has ended early.*testTimeout/;

  test('with the default timeout', async () => {
    await expect((await broker({ topics })).waitForRecords('orders', 'tea')).rejects.toThrow(EARLY);
  }, 2_000);

  test('also on an attached broker, and then gives no verdict', async () => {
    const attached = await attachBroker({ url: (await broker({ topics, control: true })).controlUrl ?? '' });
    const error = await attached.waitForRecords('orders', 'tea', PATIENT).catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ name: 'Error', message: expect.stringMatching(EARLY) });
  }, 2_000);
});

describe('the pace', () => {
  const intervalMs = 'group.consumer.heartbeat.interval.ms';

  test.each<[TestBrokerOptions, number]>([
    [{}, 100],
    [{ strict: true }, 5_000],
    [{ config: { 'ottla.test.pace': false } }, 5_000],
    [{ config: { [intervalMs]: 5_000 } }, 5_000],
  ])('of heartbeats with the options %j is %i ms', async (options, expected) => {
    expect(await join(await broker({ ...withGroup, ...options }), ['orders'])).toBe(expected);
  });

  async function fetch({ port }: TestBroker, minBytes: number): Promise<'answered' | 'closed'> {
    const client = await WireClient.connect(port);
    const wanted = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000 }] }];
    const request = { maxWaitMs: 3_600_000, minBytes, maxBytes: 1_000, topics: wanted };
    return client.request(Fetch, 12, request).then(
      () => 'answered',
      () => 'closed',
    );
  }

  test('ends an empty fetch of an hour, unless it asks for a minimum of bytes or the broker is strict', async () => {
    const [paced, strict] = [await broker({ topics }), await broker({ topics, strict: true })];
    const waiting = [fetch(paced, 100), fetch(strict, 1)];
    for (let round = 0; round < 3; round++) expect(await fetch(paced, 1)).toBe('answered');
    await Promise.all([paced.stop(), strict.stop()]);
    expect(await Promise.all(waiting)).toEqual(['closed', 'closed']);
  });

  test('holds in a cluster, whose transcript has only the last empty fetch of a connection', async () => {
    const cluster = await broker({ topics: ['orders'] }, startCluster);
    await consume(cluster, { maxWaitTimeInMs: 20_000 });
    await until(
      () => cluster.requests().filter(({ api }) => api === 'Fetch').length > 10,
      'the consumer fetches often',
    );
    const text = cluster.transcript();
    expect(text.match(/→ Fetch/g)?.length).toBeLessThanOrEqual(2);
    expect(text).toContain('→ SyncGroup');
  });
});
