/** On a cluster, a wait covers the records that were acknowledged before their followers had them. */
import { afterEach, beforeEach, expect, test } from '@jest/globals';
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
