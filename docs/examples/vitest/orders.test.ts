import { Kafka, logLevel } from 'kafkajs';
import { startBroker, type TestBroker } from 'ottla/testing';
import { afterAll, beforeAll, expect, onTestFailed, test } from 'vitest';

let broker: TestBroker;
let kafka: Kafka;

beforeAll(async () => {
  broker = await startBroker({ records: { orders: ['coffee', 'tea'] } });
  kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.ERROR });
});

afterAll(() => broker.stop());

test('the kitchen reads all orders', async () => {
  onTestFailed(() => console.log(broker.explain('kitchen'), broker.transcript()));
  const consumer = kafka.consumer({ groupId: 'kitchen' });
  const orders: string[] = [];
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => void orders.push(String(message.value)) });
  await expect.poll(() => orders).toEqual(['coffee', 'tea']);
  await expect(broker).toHaveZeroLag('kitchen');
  await consumer.disconnect();
});
