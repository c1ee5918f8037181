import { test } from 'node:test';
import { Kafka } from 'kafkajs';
import { startBroker } from 'ottla/testing';

test('an order is published', async (t) => {
  const broker = await startBroker({ topics: ['orders'] });
  t.after(() => broker.stop());

  const producer = new Kafka({ brokers: broker.addresses }).producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ key: '1', value: 'coffee' }] });
  await producer.disconnect();

  await broker.waitForRecords('orders', { key: '1', value: 'coffee' });
});
