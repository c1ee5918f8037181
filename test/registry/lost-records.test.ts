/** Clients keep schema ids in their caches and records, so an id must not get a second schema. */
import { expect, test } from '@jest/globals';
import { MemoryFileSystem, SeededRandom, systemClock } from '../../src/base/index.ts';
import { startCluster } from '../../src/testing/index.ts';
import { CreateTopics } from '../../src/wire/messages/index.ts';
import { startBrokerIn } from '../kit/broker-in.ts';
import { WireClient } from '../kit/wire-client.ts';

async function register(url: string | undefined, type: string): Promise<unknown> {
  const response = await fetch(`${url}/subjects/${type}/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', connection: 'close' },
    body: JSON.stringify({ schema: `"${type}"` }),
  });
  return response.json();
}

test('a schema id survives a power loss', async () => {
  let fs = new MemoryFileSystem({ simulateCrashes: true });
  const configs = { 'ottla.schema.registry.listener': '127.0.0.1:0' };
  for (const [index, type] of ['int', 'long', 'string'].entries()) {
    const { broker } = await startBrokerIn({ clock: systemClock, fs }, configs);
    const answer = await register(`http://127.0.0.1:${broker.schemaRegistryPort}`, type);
    fs = fs.afterPowerLoss(new SeededRandom(index));
    await broker.close();
    expect(answer).toMatchObject({ id: index + 1 });
  }
});

test('a running registry gives out new ids after an unclean election', async () => {
  const config = { 'unclean.leader.election.enable': true, 'min.insync.replicas': 1 };
  const cluster = await startCluster({ schemaRegistry: true, config });
  const url = cluster.schemaRegistryUrl;
  try {
    // The first broker serves the registry.
    const [, leader, follower] = cluster.brokers;
    const admin = await WireClient.connect(cluster.port);
    const assignments = [{ partitionIndex: 0, brokerIds: [2, 3] }];
    const topics = [{ name: '_schemas', numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
    await admin.request(CreateTopics, 7, { topics, timeoutMs: 30_000 });
    admin.close();
    await cluster.waitForReplicas('_schemas');
    await register(url, 'int');
    await follower?.stop();
    await register(url, 'long');
    await leader?.kill();
    await follower?.restart();
    await cluster.leader('_schemas');
    expect([await register(url, 'string'), await register(url, 'bytes')]).toMatchObject([{ id: 3 }, { id: 4 }]);
    expect(await (await fetch(`${url}/subjects`)).json()).toEqual(['bytes', 'int', 'string']);
  } finally {
    await cluster.stop();
  }
});
