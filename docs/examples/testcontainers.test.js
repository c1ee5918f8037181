// Testcontainers' Kafka module for Node.js, with the image that `docker build -t ottla:8.0.0 .` makes in a checkout of Ottla.
// The module needs a tag that is a version of Confluent's image.
import { after, before, test } from 'node:test';
import { KafkaContainer } from '@testcontainers/kafka';
import { Kafka } from 'kafkajs';

let container;

before(async () => {
  container = await new KafkaContainer('ottla:8.0.0').start();
});
after(() => container.stop());

test('an order is published', async () => {
  const producer = new Kafka({ brokers: [`${container.getHost()}:${container.getMappedPort(9093)}`] }).producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'coffee' }] });
  await producer.disconnect();
});
