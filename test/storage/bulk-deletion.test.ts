import { expect, test } from '@jest/globals';
import { MemoryFileSystem, systemClock } from '../../src/base/index.ts';
import { CreateTopics, DeleteTopics } from '../../src/wire/messages/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { client } from '../support/broker.ts';

test('one request that deletes many topics writes the recovery points once', async () => {
  const fs = new MemoryFileSystem();
  const running = await startBrokerIn({ fs, clock: systemClock });
  const admin = await client(running);
  const topicNames = Array.from({ length: 30 }, (_, i) => `orders-${i}`);
  const topics = topicNames.map((name) => ({
    name,
    numPartitions: 1,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  }));
  await admin.request(CreateTopics, 5, { topics, timeoutMs: 30_000 });
  let writes = 0;
  fs.fault = (operation, path) => void (operation === 'rename' && path.includes('recovery-point') && writes++);
  const { responses } = await admin.request(DeleteTopics, 5, { topicNames, timeoutMs: 30_000 });
  fs.fault = undefined;
  await running.broker.close();
  expect([responses.filter(({ errorCode }) => errorCode === 0).length, writes]).toEqual([30, 1]);
});
