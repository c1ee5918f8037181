import { expect, test } from '@jest/globals';
import { Kafka, logLevel } from 'kafkajs';
import { startBroker } from '../../src/test-kit/index.ts';

test('a new strict broker denies a group and a transactional id before it says that their coordinator is not available', async () => {
  await using broker = await startBroker({ strict: true, acls: [] });
  const kafka = new Kafka({
    brokers: broker.addresses,
    retry: { retries: 1, initialRetryTime: 1 },
    logLevel: logLevel.NOTHING,
  });
  const admin = kafka.admin();
  const producer = kafka.producer({ transactionalId: 'till', retry: { retries: 1, initialRetryTime: 1 } });
  await Promise.allSettled([
    admin
      .connect()
      .then(() => admin.listTopics())
      .then(() => admin.describeGroups(['kitchen'])),
    producer.connect().then(() => producer.transaction()),
  ]);
  await Promise.all([admin.disconnect(), producer.disconnect()]);
  const errors = broker
    .requests()
    .filter(({ api, clientId }) => api === 'FindCoordinator' && clientId === 'kafkajs')
    .map(({ answer }) => (answer as { errorMessage: string }).errorMessage);
  expect(new Set(errors)).toEqual(new Set(['Group authorization failed.', 'Transactional Id authorization failed.']));
});
