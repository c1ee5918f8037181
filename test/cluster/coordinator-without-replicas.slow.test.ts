/** A group coordinator without enough in-sync replicas returns retriable errors, and loses no offsets. */
import { afterEach, expect, test } from '@jest/globals';
import { ErrorCode } from '../../src/wire/index.ts';
import {
  ConsumerGroupHeartbeat,
  FindCoordinator,
  ListGroups,
  OffsetCommit,
  OffsetFetch,
} from '../../src/wire/messages/index.ts';
import { startCluster, type ClusterBroker, type TestCluster } from '../../src/test-kit/index.ts';
import { client } from '../support/broker.ts';

let cluster: TestCluster | undefined;
afterEach(() => cluster?.stop());

test('offsets are committed only with enough replicas; reads and stable groups go on without them', async () => {
  cluster = await startCluster({
    topics: ['orders'],
    config: { 'offsets.commit.timeout.ms': '2000', 'offsets.topic.num.partitions': '1' },
  });
  const { brokers } = cluster;
  const any = await client(brokers[0]!);
  let coordinator: ClusterBroker | undefined;
  // The topic is created by the first request.
  while (coordinator === undefined) {
    const { coordinators } = await any.request(FindCoordinator, 4, { keyType: 0, coordinatorKeys: ['g'] });
    coordinator = brokers.find(({ nodeId }) => nodeId === coordinators[0]?.nodeId);
  }
  const wire = await client(coordinator);
  const others = brokers.filter((each) => each !== coordinator);
  const commit = async (committedOffset: number) => {
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] }];
    const answer = await wire.request(OffsetCommit, 9, { groupId: 'g', memberId: '', topics });
    return answer.topics[0]?.partitions[0]?.errorCode;
  };
  const committed = async () => {
    const groups = [{ groupId: 'g', topics: [{ name: 'orders', partitionIndexes: [0] }] }];
    const answer = await wire.request(OffsetFetch, 9, { groups });
    return answer.groups[0]?.errorCode || answer.groups[0]?.topics[0]?.partitions[0]?.committedOffset;
  };
  await cluster.waitForReplicas();
  while ((await commit(1)) === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  expect(await committed()).toBe(1);

  // The paused brokers are still in the ISR.
  for (const other of others) other.pause();
  expect(await commit(2)).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  expect(await committed()).toBe(ErrorCode.NOT_COORDINATOR);
  expect(await wire.request(ListGroups, 3, {})).toMatchObject({ errorCode: 0, groups: [{ groupId: 'g' }] });
  for (const other of others) other.resume();
  await cluster.waitForReplicas();
  expect(await commit(3)).toBe(ErrorCode.NONE);

  const join = (groupId: string) =>
    wire.request(ConsumerGroupHeartbeat, 1, {
      groupId,
      memberId: 'm',
      memberEpoch: 0,
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: ['orders'],
      topicPartitions: [],
    });
  const { memberEpoch } = await join('stable');

  for (const other of others) await other.kill();
  expect(await join('new')).toMatchObject({ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE });
  expect(await committed()).toBe(3);
  expect(await wire.request(ListGroups, 3, {})).toMatchObject({ errorCode: 0 });
  expect(
    await wire.request(ConsumerGroupHeartbeat, 1, { groupId: 'stable', memberId: 'm', memberEpoch }),
  ).toMatchObject({ errorCode: 0 });
  expect(await commit(4)).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  for (const other of others) await other.restart();
  await cluster.waitForReplicas();
  expect(await commit(5)).toBe(ErrorCode.NONE);
  expect(await committed()).toBe(5);
});
