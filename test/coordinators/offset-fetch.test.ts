import { expect, test } from '@jest/globals';
import { ErrorCode } from '../../src/wire/index.ts';
import { ConsumerGroupHeartbeat, OffsetFetch } from '../../src/wire/messages/index.ts';
import { broker, client, createTopic, deleteTopic, findCoordinator } from '../support/broker.ts';

test('a member with a stale epoch gets only the error of its group, also if it asks for a deleted topic', async () => {
  const wire = await client(await broker());
  const topicId = await createTopic(wire, 'orders');
  await deleteTopic(wire, 'orders');
  await findCoordinator(wire, 'group', 'billing');
  const member = { groupId: 'billing', memberId: 'first' };
  const { memberEpoch } = await wire.request(ConsumerGroupHeartbeat, 1, {
    ...member,
    memberEpoch: 0,
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: ['orders'],
    topicPartitions: [],
  });
  const fetchWith = async (epoch: number) => {
    const topics = [{ topicId, partitionIndexes: [0] }];
    return (await wire.request(OffsetFetch, 10, { groups: [{ ...member, memberEpoch: epoch, topics }] })).groups[0];
  };

  expect(await fetchWith(memberEpoch + 1)).toMatchObject({ errorCode: ErrorCode.STALE_MEMBER_EPOCH, topics: [] });
  expect(await fetchWith(memberEpoch)).toMatchObject({
    errorCode: ErrorCode.NONE,
    topics: [{ topicId, partitions: [{ errorCode: ErrorCode.UNKNOWN_TOPIC_ID }] }],
  });
});
