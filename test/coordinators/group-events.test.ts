import { expect, test } from '@jest/globals';
import { Kafka, logLevel } from 'kafkajs';
import { RecordingLogger } from '../../src/base/index.ts';
import { broker } from '../support/broker.ts';

test('the log contains the reason of each rebalance', async () => {
  const logger = new RecordingLogger();
  const { port } = await broker({ logger, config: { 'group.initial.rebalance.delay.ms': '0' } });
  const kafka = new Kafka({ brokers: [`127.0.0.1:${port}`], logLevel: logLevel.NOTHING });
  const admin = kafka.admin();
  await admin.createTopics({ topics: [{ topic: 'orders' }] });
  await admin.disconnect();
  const consumer = kafka.consumer({ groupId: 'readers' });
  const joined = new Promise((resolve) => consumer.on(consumer.events.GROUP_JOIN, resolve));
  await consumer.subscribe({ topic: 'orders' });
  await consumer.run({ eachMessage: () => Promise.resolve() });
  await joined;
  await consumer.disconnect();
  const changes = logger.lines.filter(({ message }) => message === 'group changed');
  expect(changes.map(({ fields: { from, to } }) => [from, to])).toEqual([
    ['Empty', 'PreparingRebalance'],
    ['PreparingRebalance', 'CompletingRebalance'],
    ['CompletingRebalance', 'Stable'],
    ['Stable', 'PreparingRebalance'],
    ['PreparingRebalance', 'Empty'],
  ]);
  expect(changes[3]?.fields).toMatchObject({
    groupId: 'readers',
    generation: 1,
    reason: expect.stringContaining('left'),
  });
});
