/** A second request for a share group arrives while a change of its offsets waits for other brokers. */
import { expect, test } from '@jest/globals';
import { ErrorCode } from '../../../src/wire/index.ts';
import {
  AlterShareGroupOffsets,
  DeleteGroups,
  DeleteShareGroupOffsets,
  DescribeShareGroupOffsets,
  ListOffsets,
  ShareGroupHeartbeat,
} from '../../../src/wire/messages/index.ts';
import { SimulatedClient, TOPIC } from './client.ts';
import { simulate, type SimulatedCluster } from './cluster.ts';

const groupId = 'workers';
const configs = { 'offsets.topic.num.partitions': '1', 'share.coordinator.state.topic.num.partitions': '1' };
const DELAY_MS = 1_000;

/** Calls `meanwhile` during a reset to offset 1 that waits for the partition's leader. Resolves to the start offset afterwards. */
async function duringReset(
  cluster: SimulatedCluster,
  meanwhile: (client: SimulatedClient, coordinator: number) => Promise<void>,
): Promise<number | undefined> {
  const { time, network } = cluster;
  const admin = new SimulatedClient(cluster);
  let coordinator = -1;
  while (coordinator === -1) coordinator = await admin.coordinatorOf(groupId, 'group');
  await admin.createTopic([[1, 2, 3].filter((id) => id !== coordinator)]);
  await admin.produce(0, 'a');
  const resetTo = (startOffset: number) => {
    const topics = [{ topicName: TOPIC, partitions: [{ partitionIndex: 0, startOffset }] }];
    return admin.retry(() => admin.send(coordinator, AlterShareGroupOffsets, { groupId, topics }));
  };
  await resetTo(0);
  network.delayOf = (apiKey) => (apiKey === ListOffsets.request.apiKey ? DELAY_MS : 0);
  const reset = resetTo(1);
  await time.sleep(DELAY_MS / 2);
  await meanwhile(new SimulatedClient(cluster), coordinator);
  expect((await reset).responses).toMatchObject([{ partitions: [{ errorCode: ErrorCode.NONE }] }]);
  const groups = [{ groupId, topics: [{ topicName: TOPIC, partitions: [0] }] }];
  const described = await admin.send(coordinator, DescribeShareGroupOffsets, { groups });
  return described?.groups[0]?.topics[0]?.partitions[0]?.startOffset;
}

test('a group that is deleted during a reset leaves no offset to the next group with its name', () =>
  simulate({ seed: 1, configs }, async (cluster) => {
    const startOffset = await duringReset(cluster, async (client, coordinator) => {
      const response = await client.send(coordinator, DeleteGroups, { groupsNames: [groupId] });
      expect(response?.results).toMatchObject([{ errorCode: ErrorCode.NONE }]);
    });
    expect(startOffset).toBe(-1);
  }));

test('offsets that are deleted during a reset do not return', () =>
  simulate({ seed: 1, configs }, async (cluster) => {
    const startOffset = await duringReset(cluster, async (client, coordinator) => {
      const response = await client.send(coordinator, DeleteShareGroupOffsets, {
        groupId,
        topics: [{ topicName: TOPIC }],
      });
      expect(response?.responses).toMatchObject([{ errorCode: ErrorCode.NONE }]);
    });
    expect(startOffset).toBe(-1);
  }));

test('a member can join only after a reset', () =>
  simulate({ seed: 1, configs }, async (cluster) => {
    const request = { groupId, memberId: 'member', memberEpoch: 0, subscribedTopicNames: [TOPIC] };
    const startOffset = await duringReset(cluster, async (client, coordinator) => {
      const join = () => client.send(coordinator, ShareGroupHeartbeat, request);
      expect(await join()).toMatchObject({ errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS });
      expect(await client.retry(join)).toMatchObject({ errorCode: ErrorCode.NONE });
    });
    expect(startOffset).toBe(1);
  }));
