/** The schema registry while the partition of `_schemas` gets a new leader. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { startCluster, type ClusterBroker } from '../../src/test-kit/index.ts';
import { CreateTopics, ListOffsets } from '../../src/wire/messages/index.ts';
import { until } from '../support/until.ts';
import { WireClient } from '../support/wire-client.ts';

/** With this replica id, a follower answers ListOffsets too. */
const DEBUGGING_CONSUMER = -2;

async function logEnd(broker: ClusterBroker): Promise<number | undefined> {
  const client = await WireClient.connect(broker.port);
  const topics = [{ name: '_schemas', partitions: [{ partitionIndex: 0, timestamp: -1 }] }];
  const response = await client.request(ListOffsets, 7, { replicaId: DEBUGGING_CONSUMER, topics });
  client.close();
  return response.topics[0]?.partitions[0]?.offset;
}

test('a leader whose high watermark is behind does not deny a registered schema', async () => {
  const cluster = await startCluster({ schemaRegistry: true });
  const register = async (subject: string, schema: string): Promise<unknown> => {
    const response = await fetch(`${cluster.schemaRegistryUrl}/subjects/${subject}/versions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', connection: 'close' },
      body: JSON.stringify({ schema }),
    });
    return response.json();
  };
  try {
    const [first, second, third] = cluster.brokers as [ClusterBroker, ClusterBroker, ClusterBroker];
    const admin = await WireClient.connect(first.port);
    const assignments = [{ partitionIndex: 0, brokerIds: [1, 2, 3] }];
    const topics = [{ name: '_schemas', numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
    await admin.request(CreateTopics, 7, { topics, timeoutMs: 30_000 });
    admin.close();
    await cluster.waitForReplicas('_schemas');
    await register('a', '"int"');
    const before = await logEnd(second);

    // The second broker copies the record while the third holds the commit back, and never learns of the commit.
    third.pause();
    const registered = register('b', '"long"');
    await until(async () => (await logEnd(second)) !== before);
    // The next fetch tells the leader of the copy. Round trips wait for it also on a slow machine.
    for (let trip = 0; trip < 20; trip++) await logEnd(first);
    cluster.cut(second, [first, third]);
    third.resume();
    expect(await registered).toMatchObject({ id: 2 });
    await first.kill();

    const read = fetch(`${cluster.schemaRegistryUrl}/schemas/ids/2`);
    await Promise.race([read, sleep(500)]);
    cluster.heal();
    expect(await (await read).json()).toMatchObject({ schema: '"long"' });
  } finally {
    await cluster.stop();
  }
});
