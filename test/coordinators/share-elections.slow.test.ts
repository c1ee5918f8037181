/** A share group gets the new records at offsets that an election has lost, and no others again. */
import { afterEach, expect, jest, test } from '@jest/globals';
import { startCluster, type TestCluster } from '../../src/test-kit/index.ts';
import {
  AlterPartitionReassignments,
  AlterShareGroupOffsets,
  CreateTopics,
  Metadata,
} from '../../src/wire/messages/index.ts';
import { client, findCoordinator } from '../support/broker.ts';
import { ACCEPT, ShareSession } from '../support/share-member.ts';
import { until } from '../support/until.ts';

jest.setTimeout(128_000);

let cluster: TestCluster;
afterEach(() => cluster.stop());

/** Broker 1 is the coordinator, so all requests for the state cross the network. Brokers 2 and 3 have `jobs`, with one record. */
async function start(config = {}) {
  cluster = await startCluster({
    config: { 'unclean.leader.election.enable': true, 'min.insync.replicas': 1, ...config },
  });
  const wire = await client(cluster.brokers[0]!);
  const topics = Object.entries({ jobs: [2, 3], __consumer_offsets: [1, 2, 3], __share_group_state: [1, 2, 3] }).map(
    ([name, brokerIds]) => ({
      name,
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [{ partitionIndex: 0, brokerIds }],
      configs: [],
    }),
  );
  const created = await wire.request(CreateTopics, 7, { topics, timeoutMs: 30_000 });
  expect(created.topics.map(({ errorCode }) => errorCode)).toEqual([0, 0, 0]);
  await cluster.produce('jobs', 'a');
  await findCoordinator(wire, 'group', 'workers');
  const resetTo = (startOffset: number) =>
    until(async () => {
      const topics = [{ topicName: 'jobs', partitions: [{ partitionIndex: 0, startOffset }] }];
      const { responses } = await wire.request(AlterShareGroupOffsets, 0, { groupId: 'workers', topics });
      return responses[0]?.partitions[0]?.errorCode === 0;
    }, 'the reset');
  await resetTo(0);
  const atLeader = async () =>
    new ShareSession(
      await client(await cluster.leader('jobs', 0, { timeout: '1 min' })),
      'workers',
      'first',
      created.topics[0]!.topicId,
    );
  return { wire, resetTo, atLeader, leader: cluster.brokers[1]!, follower: cluster.brokers[2]! };
}

async function accepted(session: ShareSession): Promise<string[]> {
  const records = await session.fetch();
  for (const { offset } of records) expect(await session.acknowledge(ACCEPT, offset)).toBe(0);
  return records.map(({ value }) => value);
}

test.each(['acknowledged', 'was reset past'])(
  'a group that %s lost records gets the new ones after two elections',
  async (how) => {
    const { resetTo, atLeader, leader, follower } = await start();
    await follower.stop();
    await cluster.produce('jobs', 'lost');
    await (how === 'acknowledged' ? accepted(await atLeader()) : resetTo(2));
    await leader.stop();
    await follower.restart();
    await cluster.produce('jobs', 'b', 'c');
    await follower.restart();
    expect(await accepted(await atLeader())).toEqual(['b', 'c']);
  },
);

test('a group gets no record again that it acknowledged in a later epoch of the same leader', async () => {
  const { wire, atLeader, leader } = await start();
  const session = await atLeader();
  await accepted(session);
  const topics = [{ name: 'jobs', partitions: [{ partitionIndex: 0, replicas: [2, 1] }] }];
  await wire.request(AlterPartitionReassignments, 0, { topics, timeoutMs: 30_000 });
  await until(async () => {
    const metadata = await session.wire.request(Metadata, 9, { topics: [{ name: 'jobs' }] });
    return metadata.topics[0]?.partitions[0]?.leaderEpoch === 1;
  }, 'the next leader epoch');
  await cluster.produce('jobs', 'b');
  expect(await accepted(session)).toEqual(['b']);
  await leader.stop();
  await cluster.produce('jobs', 'c');
  expect(await accepted(await atLeader())).toEqual(['c']);
});

test('a reset does not wait for the request to a silent leader', async () => {
  const { resetTo, atLeader, leader } = await start({
    'request.timeout.ms': 3_600_000,
    'replica.lag.time.max.ms': 2_000,
  });
  cluster.cut(cluster.brokers[0]!, leader);
  await resetTo(1);
  cluster.heal();
  await cluster.produce('jobs', 'b');
  expect(await accepted(await atLeader())).toEqual(['b']);
});
