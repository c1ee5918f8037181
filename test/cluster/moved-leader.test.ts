/** Fetch requests that wait for records while another broker becomes the leader. */
import { afterEach, expect, test } from '@jest/globals';
import { AlterPartitionReassignments, CreateTopics, ElectLeaders, Fetch } from '../../src/wire/messages/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { startCluster, type TestCluster } from '../../src/test-kit/index.ts';
import { client } from '../support/broker.ts';
import type { WireClient } from '../support/wire-client.ts';

let cluster: TestCluster | undefined;
afterEach(() => cluster?.stop());

const changes: Readonly<Record<string, (admin: WireClient) => Promise<unknown>>> = {
  'another replica is elected': (admin) =>
    admin.request(ElectLeaders, 2, {
      electionType: 0,
      topicPartitions: [{ topic: 'orders', partitions: [0] }],
      timeoutMs: 10_000,
    }),
  'its replica moves to another broker': (admin) =>
    admin.request(AlterPartitionReassignments, 1, {
      timeoutMs: 10_000,
      topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas: [2, 3] }] }],
    }),
};

test.each(Object.entries(changes))('a fetch that waits at the leader ends at once when %s', async (_, change) => {
  cluster = await startCluster({ config: { 'ottla.test.pace': false } });
  const [first, second] = cluster.brokers;
  if (first === undefined || second === undefined) throw new Error('there are three brokers');
  const assignments = [{ partitionIndex: 0, brokerIds: [second.nodeId, first.nodeId] }];
  const topic = { name: 'orders', numPartitions: -1, replicationFactor: -1, assignments, configs: [] };
  const { topics } = await (await client(first)).request(CreateTopics, 7, { topics: [topic], timeoutMs: 10_000 });
  await cluster.produce('orders', 'a');
  await second.restart();
  await cluster.waitForReplicas();
  expect((await cluster.leader('orders')).nodeId).toBe(first.nodeId);

  const consumer = await client(first);
  const partitions = [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 1000 }];
  const { sessionId, responses } = await consumer.request(Fetch, 17, {
    maxWaitMs: 0,
    minBytes: 1,
    sessionEpoch: 0,
    topics: [{ topicId: topics[0]?.topicId ?? '', partitions }],
  });
  expect(responses[0]?.partitions).toMatchObject([{ errorCode: 0 }]);
  const fetch = { sessionId, sessionEpoch: 1, maxWaitMs: 50_000, minBytes: 1, topics: [] };
  const waiting = consumer.request(Fetch, 17, fetch);
  await change(await client(second));
  const { errorCode } = (await waiting).responses[0]?.partitions[0] ?? {};
  expect(errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
});
