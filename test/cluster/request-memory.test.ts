import { expect, test } from '@jest/globals';
import { startCluster } from '../../src/test-kit/index.ts';
import { Metadata } from '../../src/wire/messages/index.ts';
import { batchOf, client, produceTo } from '../support/broker.ts';

test('Produce requests that wait for followers leave queued.max.request.bytes to the followers', async () => {
  const limit = String(200_000);
  const cluster = await startCluster({
    topics: ['orders'],
    config: { 'queued.max.request.bytes': limit, 'socket.request.max.bytes': limit },
  });
  try {
    await cluster.waitForReplicas();
    const { topics } = await (await client(cluster.brokers[0]!)).request(Metadata, 9, { topics: [{ name: 'orders' }] });
    const leader = cluster.brokers.find(({ nodeId }) => nodeId === topics[0]?.partitions[0]?.leaderId)!;
    const producers = await Promise.all(Array.from({ length: 6 }, () => client(leader)));
    const batch = batchOf(['x'.repeat(90_000)]);
    const responses = await Promise.all(
      producers.flatMap((wire) => Array.from({ length: 5 }, () => produceTo(wire, 'orders', batch))),
    );
    expect(responses.map(({ errorCode }) => errorCode)).toEqual(Array(30).fill(0));
  } finally {
    await cluster.stop();
  }
});
