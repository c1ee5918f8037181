import { expect, test } from '@jest/globals';
import { ErrorCode } from '../../../src/wire/index.ts';
import { DeleteRecords } from '../../../src/wire/messages/index.ts';
import { SimulatedClient, TOPIC } from './client.ts';
import { simulate } from './cluster.ts';
import { logOf } from './remote-store.ts';

test.each([1, 2, 3])('followers keep a confirmed DeleteRecords through a power loss, seed %i', (seed) =>
  simulate({ seed, hasSlowDisks: true }, async (cluster) => {
    const client = new SimulatedClient(cluster);
    await client.createTopic([[1, 2, 3]]);
    for (const value of 'abc') await client.produce(0, value);
    const request = { topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset: 2 }] }], timeoutMs: 5_000 };
    const response = await client.send(1, DeleteRecords, request, 2, 10_000);
    expect(response?.topics[0]?.partitions).toMatchObject([{ errorCode: ErrorCode.NONE, lowWatermark: 2 }]);
    for (const broker of cluster.brokers) cluster.kill(broker, { powerLoss: true });
    const followers = cluster.brokers.slice(1);
    for (const follower of followers) await cluster.up(follower);
    expect(followers.map((follower) => logOf(follower)?.logStartOffset)).toEqual([2, 2]);
  }),
);
