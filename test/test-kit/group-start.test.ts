/** A record that is produced after `waitForGroup` reaches consumers that begin at the end. */
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Kafka, logLevel, type Consumer } from 'kafkajs';
import { startBroker, type TestBroker } from '../../src/test-kit/index.ts';
import { PATIENT } from '../support/kafkajs-clients.ts';
import { until } from '../support/until.ts';

let broker: TestBroker;
const consumers: Consumer[] = [];

beforeEach(async () => {
  broker = await startBroker({ topics: [{ name: 'orders', partitions: 2 }], records: { orders: ['old'] } });
});

afterEach(async () => {
  await Promise.all(consumers.splice(0).map((each) => each.disconnect()));
  await broker.stop();
});

async function consume(groupId: string, { isPaused = false } = {}): Promise<string[]> {
  const kafka = new Kafka({ brokers: broker.addresses, logLevel: logLevel.NOTHING, connectionTimeout: 20_000 });
  const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 50 });
  consumers.push(consumer);
  const values: string[] = [];
  await consumer.subscribe({ topic: 'orders' });
  const running = consumer.run({ eachMessage: async ({ message }) => void values.push(String(message.value)) });
  if (isPaused) consumer.pause([{ topic: 'orders' }]);
  await running;
  return values;
}

async function expectFirstRecords(values: readonly string[]): Promise<void> {
  await broker.produce('orders', { value: 'a', partition: 0 }, { value: 'b', partition: 1 });
  await until(() => values.length >= 2, 'both records have arrived');
  expect([...values].sort()).toEqual(['a', 'b']);
}

test('the wait lasts until a slow consumer has found the end of its partitions', async () => {
  // Longer than the time after which a member without requests counts as paused.
  broker.addFault({ api: 'ListOffsets', delay: 2_500, times: 1 });
  const values = await consume('kitchen');
  await broker.waitForGroup('kitchen', PATIENT);
  await expectFirstRecords(values);
});

test('the wait fails if a consumer has not found that end in the time of the test', async () => {
  broker.addFault({ api: 'ListOffsets', delay: 6_000, times: 1 });
  await consume('kitchen');
  await expect(broker.waitForGroup('kitchen')).rejects.toThrow('no member has fetched orders-0, orders-1');
}, 6_000);

test('the fetches of another group with the same client id do not end the wait', async () => {
  await consume('billing');
  await broker.waitForGroup('billing', PATIENT);
  broker.addFault({ api: 'ListOffsets', delay: 300 });
  const values = await consume('kitchen');
  await broker.waitForGroup('kitchen', PATIENT);
  await expectFirstRecords(values);
});

test('a member with paused partitions passes a wait with the timeout 0', async () => {
  await consume('kitchen', { isPaused: true });
  expect(await broker.waitForGroup('kitchen', { timeout: 0 })).toHaveLength(1);
});
