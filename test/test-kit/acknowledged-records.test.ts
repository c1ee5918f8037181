/** On a cluster, a wait covers the records that were acknowledged before their followers had them. */
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { Kafka, logLevel, type Producer } from 'kafkajs';
import { RecordingLogger } from '../../src/base/index.ts';
import { startCluster, type TestCluster } from '../../src/test-kit/index.ts';

let cluster: TestCluster;
let producer: Producer;

beforeEach(async () => {
  const contents = { topics: ['orders', 'bills'], groups: { kitchen: { orders: 0 }, billing: { bills: 0 } } };
  cluster = await startCluster({ brokers: 3, ...contents, logger: new RecordingLogger() });
  producer = new Kafka({ brokers: cluster.addresses, logLevel: logLevel.NOTHING }).producer();
  await producer.connect();
});

afterEach(async () => {
  await producer.disconnect();
  await cluster.stop();
});

const send = (): Promise<unknown> => producer.send({ topic: 'orders', acks: 1, messages: [{ value: 'tea' }] });

test('records and exact waits have such a record', async () => {
  for (let sent = 1; sent < 20; sent += 2) {
    await send();
    expect(await cluster.records('orders')).toHaveLength(sent);
    await send();
    await expect(cluster.waitForRecords('orders', {}, { count: sent, exact: true })).rejects.toThrow(`${sent + 1}`);
  }
});

test('a group has lag while such a record of its topics is not replicated', async () => {
  const leader = await cluster.leader('orders');
  await send();
  await expect(cluster.waitForZeroLag('kitchen', { timeout: 0 })).rejects.toThrow('orders-0');
  cluster.cut(leader, cluster.brokers.filter((each) => each !== leader).slice(0, 1));
  await send();
  await expect(cluster.waitForZeroLag('kitchen', { timeout: 0 })).rejects.toThrow('orders-0 are not replicated');
  await cluster.waitForZeroLag('billing', { timeout: 0 });
});

describe('while a follower is cut off', () => {
  beforeEach(async () => {
    await cluster.produce('orders', 'coffee');
    const leader = await cluster.leader('orders');
    cluster.cut(leader, cluster.brokers.filter((each) => each !== leader).slice(0, 1));
  });

  test('no wait has a verdict that such a record could change', async () => {
    await send();
    const all = cluster.records('orders');
    const waits = [
      cluster.waitForRecords('orders', {}, { count: 1, exact: true, timeout: 0 }),
      cluster.waitForRecords('orders', { value: 'tea' }, { count: 0, timeout: 0 }),
      cluster.waitForRecords('orders', { value: 'tea' }, { timeout: 0 }),
    ].map((wait) => wait.catch((error: unknown) => error));
    expect(await cluster.waitForRecords('orders', { value: 'coffee' })).toHaveLength(1);
    for (const error of await Promise.all(waits))
      expect(error).toMatchObject({ name: 'Error', message: expect.stringContaining('orders-0 are not replicated') });
    cluster.heal();
    expect(await all).toHaveLength(2);
  });

  test('a record whose producer still waits for all replicas does not count', async () => {
    const sent = producer.send({ topic: 'orders', messages: [{ value: 'tea' }] });
    await cluster.waitForRecords('orders', {}, { count: 1, during: 200 });
    expect(await cluster.records('orders')).toHaveLength(1);
    cluster.heal();
    await sent;
  });
});
