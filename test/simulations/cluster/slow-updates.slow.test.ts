/** A broker gets several changes of the metadata in one update, and serves requests while a slow disk prolongs it. */
import { expect, test } from '@jest/globals';
import { UNASSIGNED } from '../../../src/metadata/index.ts';
import {
  AlterPartitionReassignments,
  AlterReplicaLogDirs,
  AssignReplicasToDirs,
  CreateTopics,
  DeleteTopics,
  ElectLeaders,
  InitializeShareGroupState,
  OffsetCommit,
  OffsetFetch,
  ReadShareGroupStateSummary,
} from '../../../src/wire/messages/index.ts';
import { SimulatedClient, TOPIC } from './client.ts';
import { simulate, type SimulatedCluster } from './cluster.ts';
import { logOf } from './remote-store.ts';

/** The lagging broker is not fenced. */
const configs = { 'broker.session.timeout.ms': '30000' };

test('followers of a recreated topic get no records of the deleted one', () =>
  simulate({ seed: 1, configs }, async (cluster) => {
    const { brokers, controller, network, time } = cluster;
    const [client, [leader]] = [new SimulatedClient(cluster), brokers];
    await client.createTopic([[1, 2]], { 'segment.index.bytes': '12', 'flush.messages': '1' });
    await client.produce(0, 'deleted');
    const synced = time.sleep(15_000);
    leader.fs.slowSync = (path) => (path.includes(TOPIC) ? synced : undefined);
    await client.produceAttempt(0, 'rolls', {})(1);
    network.separate(leader.host, [controller.host]);
    client.anyBroker = () => 2;
    await client.send(2, DeleteTopics, { topicNames: [TOPIC], timeoutMs: 1_000 }, 5);
    await client.createTopic([[1, 2]]);
    network.heal();
    await synced;
    await time.until('the leader has the new topic', () => logOf(leader)?.logEndOffset === 0);
    await client.produce(0, 'new');
    await time.sleep(2_000);
    expect(await client.read(2, 0)).toEqual([{ offset: 0, value: 'new' }]);
  }));

/** Broker 1 learns in one slow update of the topic, and that it leads the coordinator's log. Broker 2 handles `store` before. */
async function electLate(
  cluster: SimulatedCluster,
  coordinatorTopic: string,
  store: () => Promise<unknown>,
): Promise<void> {
  const { brokers, controller, network, time } = cluster;
  const [client, [lagging], timeoutMs] = [new SimulatedClient(cluster), brokers, 1_000];
  const create = (name: string) => {
    const assignments = [{ partitionIndex: 0, brokerIds: [2, 1] }];
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
    return client.send(2, CreateTopics, { topics, timeoutMs, validateOnly: false });
  };
  const reassign = (name: string, replicas: number[]) =>
    client.send(2, AlterPartitionReassignments, {
      timeoutMs,
      topics: [{ name, partitions: [{ partitionIndex: 0, replicas }] }],
    });
  for (const name of [coordinatorTopic, 'moved']) await create(name);
  await time.sleep(2_000);
  network.separate(lagging.host, [controller.host]);
  await create(TOPIC);
  await store();
  await reassign(coordinatorTopic, [1, 2]);
  await client.send(2, ElectLeaders, { electionType: 0, topicPartitions: null, timeoutMs });
  await reassign('moved', [2]);
  const synced = time.sleep(3_000);
  lagging.fs.slowSync = (path) => (path.includes('__cluster_metadata') ? undefined : synced);
  network.heal();
}

test('a new group coordinator does not hide the offsets of a topic that was created before its election', () =>
  simulate({ seed: 1, configs }, async (cluster) => {
    const client = new SimulatedClient(cluster);
    const partitions = [{ partitionIndex: 0, committedOffset: 7, committedMetadata: '' }];
    const commit = { groupId: 'group', memberId: '', topics: [{ name: TOPIC, partitions }] };
    await electLate(cluster, '__consumer_offsets', () =>
      client.retry(async () => (await client.send(2, OffsetCommit, commit, 8))?.topics[0]?.partitions[0]),
    );
    const request = { groupId: 'group', topics: [{ name: TOPIC, partitionIndexes: [0] }] };
    const { topics } = await client.retry(() => client.send(1, OffsetFetch, request, 7));
    expect(topics[0]?.partitions).toMatchObject([{ committedOffset: 7 }]);
  }));

test('a new share coordinator does not delete the state of a topic that was created before its election', () =>
  simulate(
    { seed: 1, configs: { ...configs, 'share.coordinator.cold.partition.snapshot.interval.ms': '200' } },
    async (cluster) => {
      const client = new SimulatedClient(cluster);
      const partitions = [{ partition: 0, stateEpoch: 1, leaderEpoch: 0, startOffset: 7 }];
      const request = () => ({
        groupId: 'group',
        topics: [{ topicId: cluster.image.topics.byName(TOPIC)?.id ?? '', partitions }],
      });
      await electLate(cluster, '__share_group_state', () =>
        client.retry(
          async () => (await client.send(2, InitializeShareGroupState, request()))?.results[0]?.partitions[0],
        ),
      );
      const state = await client.retry(
        async () => (await client.send(1, ReadShareGroupStateSummary, request()))?.results[0]?.partitions[0],
      );
      expect(state).toMatchObject({ errorCode: 0, startOffset: 7 });
    },
  ));

const slowMoves = { ...configs, 'replica.alter.log.dirs.io.max.bytes.per.second': '5' };

test.each([
  ['follower', '/a', [2, 1]],
  ['follower', '/b', [2, 1]],
  ['leader', '/b', [1, 2]],
])('a %s that is removed and added in one update reports its log directory %s', (_, path, original) =>
  simulate({ seed: 1, configs: slowMoves }, async (cluster) => {
    const { brokers, controller, network, time } = cluster;
    const [client, [lagging]] = [new SimulatedClient(cluster), brokers];
    const assigned = () => cluster.image.topics.partition(TOPIC, 0)?.directories[1];
    await client.createTopic([original]);
    await time.sleep(2_000);
    // A move to /b reports its target, and then takes seconds to copy the record.
    network.delayOf = (apiKey) => (apiKey === AssignReplicasToDirs.request.apiKey ? 600 : 0);
    await client.send(1, AlterReplicaLogDirs, { dirs: [{ path, topics: [{ name: TOPIC, partitions: [0] }] }] });
    await time.sleep(300);
    await client.produce(0, 'record');
    await time.sleep(2_000);
    network.separate(lagging.host, [controller.host]);
    for (const replicas of [[2], [2, 1]]) {
      const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, replicas }] }];
      await client.send(2, AlterPartitionReassignments, { timeoutMs: 1_000, topics });
    }
    expect(assigned()).toBe(UNASSIGNED);
    network.heal();
    await time.sleep(20_000);
    expect(lagging.fs.list(path)).toContain(`${TOPIC}-0`);
    expect(lagging.fs.readFile(`${path}/meta.properties`).toString()).toContain(assigned());
  }),
);
