import { afterEach, expect, test } from '@jest/globals';
import { Kafka, logLevel } from 'kafkajs';
import { systemClock } from '../../src/base/index.ts';
import {
  Client,
  commitOffsets,
  deleteTopics,
  describeGroups,
  networkTransport,
  parseBootstrapServers,
  partitionsOf,
  Producer,
} from '../../src/client/index.ts';
import { groupLags } from '../../src/admin/index.ts';
import { connectTcp } from '../../src/adapters/network/index.ts';
import { startCluster, type TestBroker } from '../../src/test-kit/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { broker } from '../support/broker.ts';
import { getPage, parsePage } from '../support/metrics-page.ts';
import { eventually, numbers, sortedValues, Stage, take } from './stage.ts';

let stage: Stage;
afterEach(() => stage.close());

async function open<T extends TestBroker>(starting: Promise<T>): Promise<T> {
  const started = await starting;
  const transport = networkTransport(parseBootstrapServers(started.bootstrapServers), connectTcp, 'client');
  stage = new Stage(new Client({ transport, clock: systemClock, timeoutMs: 10_000 }));
  await stage.createTopic();
  return started;
}

test.each([
  [true, 9],
  [false, 27],
])('with idempotence %s, two lost responses result in %i records', async (isIdempotent, count) => {
  (await open(broker())).addFault({ api: 'Produce', close: 'after', times: 2 });
  await new Producer(stage.client, { isIdempotent }).send(stage.numbered(9));
  expect(await stage.readAll()).toHaveLength(count);
});

test('the batch after one that has timed out is not dropped as its duplicate', async () => {
  const started = await open(broker());
  const producer = new Producer(stage.client, { deliveryTimeoutMs: 300 });
  await producer.send(stage.numbered(3));
  const fault = started.addFault({ api: 'Produce', close: 'after' });
  await expect(producer.send(stage.numbered(3, 3))).rejects.toMatchObject({ code: ErrorCode.NETWORK_EXCEPTION });
  fault.remove();
  await producer.send(stage.numbered(3, 6));
  expect(sortedValues(await stage.readAll())).toEqual(numbers(9));
});

test('a producer whose sequence the broker has lost continues with a new id', async () => {
  (await open(broker())).addFault({ api: 'Produce', error: 'UNKNOWN_PRODUCER_ID', call: 2 });
  const producer = new Producer(stage.client);
  for (const from of [0, 3, 6]) await producer.send(stage.numbered(3, from));
  expect(sortedValues(await stage.readAll())).toEqual(numbers(9));
});

test('a failing partition does not delay the others, and a topic that is created again is read from its start', async () => {
  const fault = (await open(broker())).addFault({
    api: 'Fetch',
    topic: stage.name,
    partition: 1,
    error: 'NOT_LEADER_OR_FOLLOWER',
  });
  const producer = new Producer(stage.client);
  const consumer = stage.consumer({ onUnavailable: () => {} });
  await producer.send(stage.numbered(3));
  expect(sortedValues(await take(consumer, 2))).toEqual([0, 2]);
  await producer.send(stage.numbered(3, 3));
  expect(sortedValues(await take(consumer, 2))).toEqual([3, 5]);
  fault.remove();
  expect(sortedValues(await take(consumer, 2))).toEqual([1, 4]);
  await deleteTopics(stage.client, [stage.name]);
  await stage.createTopic();
  await producer.send(stage.numbered(12, 6));
  expect(sortedValues(await take(consumer, 12))).toEqual(numbers(12, 6));
});

test('the requests fit Apache Kafka 2.8', async () => {
  await open(broker({ as: '2.8' }));
  await new Producer(stage.client).send(stage.numbered(9));
  const consumer = stage.consumer({ group: { groupId: 'a' }, end: { offset: 1 } });
  await take(consumer, Infinity);
  await consumer.poll(0);
  await consumer.close();
  expect(await groupLags(stage.client, ['a', 'b'])).toMatchObject([
    { total: { lag: 6 } },
    { error: { code: ErrorCode.GROUP_ID_NOT_FOUND } },
  ]);
});

test('a member leads a group with a member of kafkajs', async () => {
  const { addresses: brokers } = await open(broker());
  await stage.consumer({ group: { groupId: 'mixed', heartbeatMs: 50 } }).assigned();
  const other = new Kafka({ brokers, logLevel: logLevel.NOTHING }).consumer({ groupId: 'mixed', maxWaitTimeInMs: 50 });
  await other.subscribe({ topic: stage.name });
  await other.run({ eachMessage: async () => {} });
  const [group] = await describeGroups(stage.client, ['mixed']);
  await other.disconnect();
  expect(group?.members.map(({ assignment }) => assignment.length).sort()).toEqual([1, 2]);
});

test('the metrics of three brokers have the whole lag of a group, also after one is killed', async () => {
  const cluster = await open(
    startCluster({ config: { 'log.retention.ms': '-1', 'ottla.metrics.listener': '127.0.0.1:0' } }),
  );
  const lag = async (): Promise<number> => {
    const running = cluster.brokers.filter(({ state }) => state === 'running');
    const pages = await Promise.all(running.map(({ metricsPort }) => getPage(metricsPort, '/metrics')));
    return pages
      .flatMap(({ body }) => [...(parsePage(body).get('ottla_group_lag')?.samples.values() ?? [])])
      .reduce((sum, each) => sum + each, 0);
  };
  try {
    await new Producer(stage.client).send(stage.numbered(630));
    await commitOffsets(
      stage.client,
      'slow',
      (await partitionsOf(stage.client, [stage.name])).map((each) => ({ ...each, offset: 10 })),
    );
    expect(await lag()).toBe(600);
    await cluster.brokers[0]?.kill();
    await eventually(async () => expect(await lag()).toBe(600));
  } finally {
    await cluster.stop();
  }
});
