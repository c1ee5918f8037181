import { afterEach, expect, test } from '@jest/globals';
import { sleep, systemClock } from '../../src/base/index.ts';
import { startCluster, type TestCluster } from '../../src/test-kit/index.ts';
import { ElectLeaders } from '../../src/wire/messages/index.ts';
import { client } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';

const CHECKPOINT_MS = 20;

let cluster: TestCluster;
afterEach(() => cluster.stop());

test('a test cluster is healthy again after an unclean election', async () => {
  const config = { 'replica.high.watermark.checkpoint.interval.ms': CHECKPOINT_MS };
  cluster = await startCluster({ brokers: 2, topics: ['orders'], config });
  const [shorter, longer] = [cluster.brokers[0]!, cluster.brokers[1]!];
  await shorter.stop();
  await cluster.produce('orders', 'lost');
  await longer.stop();
  await shorter.restart();
  const wire = await client(shorter);
  const topicPartitions = [{ topic: 'orders', partitions: [0] }];
  await wire.request(ElectLeaders, 2, { electionType: 1, topicPartitions, timeoutMs: 30_000 });
  await longer.restart();
  await cluster.waitForReplicas();
  await sleep(systemClock, 10 * CHECKPOINT_MS);
  await cluster.clear();
  expect(await commandsFor(shorter.address).run('cluster health')).toMatchObject({ code: 0 });
});
