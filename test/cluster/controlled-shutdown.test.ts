import { afterEach, expect, test } from '@jest/globals';
import { startCluster, type TestCluster } from '../../src/test-kit/index.ts';
import { Metadata } from '../../src/wire/messages/index.ts';
import { client } from '../support/broker.ts';

let cluster: TestCluster | undefined;
afterEach(() => cluster?.stop());

test.each([
  ['true', 'has another leader when the broker has stopped'],
  ['false', 'keeps its leader until the session of the broker expires'],
])('with controlled.shutdown.enable=%s, a partition %s', async (enabled) => {
  cluster = await startCluster({ config: { 'controlled.shutdown.enable': enabled } });
  await cluster.produce('orders', 'a');
  await cluster.waitForReplicas();
  const leader = await cluster.leader('orders');
  const other = cluster.brokers.find(({ nodeId }) => nodeId !== leader.nodeId);
  if (other === undefined) throw new Error('there are three brokers');
  await leader.stop();
  const { topics } = await (await client(other)).request(Metadata, 12, { topics: [{ name: 'orders' }] });
  const isMoved = topics?.[0]?.partitions[0]?.leaderId !== leader.nodeId;
  expect(isMoved).toBe(enabled === 'true');
});
