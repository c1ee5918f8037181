import { describe, expect, test } from '@jest/globals';
import { broker, client, createTopic, findCoordinator } from '../../../test/support/broker.ts';
import type { WireClient } from '../../../test/support/wire-client.ts';
import { ErrorCode } from '../../wire/index.ts';
import {
  DescribeTopicPartitions,
  DescribeTopicPartitionsResponse,
  type DescribeTopicPartitionsRequest,
} from '../../wire/messages/index.ts';

type Cursor = DescribeTopicPartitionsRequest['cursor'];

const describePartitions = (wire: WireClient, names: readonly string[], limit = 2000, cursor: Cursor = null) =>
  wire.request(DescribeTopicPartitions, 0, {
    topics: names.map((name) => ({ name })),
    responsePartitionLimit: limit,
    cursor,
  });

/** The partitions of a page by topic, and the cursor of the next page. */
function summary({ topics, nextCursor }: DescribeTopicPartitionsResponse) {
  return {
    topics: topics.map(({ name, partitions }) => [name, ...partitions.map(({ partitionIndex }) => partitionIndex)]),
    next: nextCursor === null ? null : [nextCursor.topicName, nextCursor.partitionIndex],
  };
}

describe('DescribeTopicPartitions', () => {
  test('describes each partition, with lists of eligible replicas that are never null', async () => {
    const wire = await client(await broker());
    const topicId = await createTopic(wire, 'orders', 2);
    const { topics, nextCursor } = await describePartitions(wire, ['orders']);
    expect(nextCursor).toBeNull();
    expect(topics).toMatchObject([{ errorCode: 0, name: 'orders', topicId, isInternal: false }]);
    expect(topics[0]?.partitions[1]).toEqual({
      errorCode: 0,
      partitionIndex: 1,
      leaderId: 1,
      leaderEpoch: 0,
      replicaNodes: [1],
      isrNodes: [1],
      eligibleLeaderReplicas: [],
      lastKnownElr: [],
      offlineReplicas: [],
    });
  });

  test('returns pages in the order of topic names; the last has no cursor', async () => {
    const wire = await client(await broker());
    await createTopic(wire, 'b', 3);
    await createTopic(wire, 'a', 2);
    const names = ['b', 'none', 'a'];
    const pages = [summary(await describePartitions(wire, names, 2))];
    for (let next = pages[0]?.next; next !== null && next !== undefined; next = pages.at(-1)?.next) {
      const [topicName = '', partitionIndex = 0] = next as [string, number];
      pages.push(summary(await describePartitions(wire, names, 2, { topicName, partitionIndex })));
    }
    expect(pages).toEqual([
      { topics: [['a', 0, 1]], next: ['b', 0] },
      { topics: [['b', 0, 1]], next: ['b', 2] },
      { topics: [['b', 2], ['none']], next: null },
    ]);
  });

  test('describes all topics, internal ones too, if the request names none', async () => {
    const wire = await client(await broker());
    await createTopic(wire, 'orders');
    await findCoordinator(wire, 'group', 'billing');
    const { topics } = await describePartitions(wire, []);
    expect(topics.map(({ name, isInternal, partitions }) => [name, isInternal, partitions.length])).toEqual([
      ['__consumer_offsets', true, 1],
      ['orders', false, 1],
    ]);
  });

  test('a page has at most max.request.partition.size.limit partitions', async () => {
    const wire = await client(await broker({ config: { 'max.request.partition.size.limit': '3' } }));
    await createTopic(wire, 'orders', 5);
    expect(summary(await describePartitions(wire, ['orders'])).next).toEqual(['orders', 3]);
  });

  test.each([
    ['of a topic that the request does not name', { topicName: 'other', partitionIndex: 0 }],
    ['of a negative partition', { topicName: 'orders', partitionIndex: -1 }],
  ])('refuses a cursor %s', async (_what, cursor) => {
    const wire = await client(await broker());
    await createTopic(wire, 'orders');
    const { topics } = await describePartitions(wire, ['orders'], 10, cursor);
    expect(topics).toMatchObject([{ errorCode: ErrorCode.INVALID_REQUEST, name: 'orders', partitions: [] }]);
  });

  test.each([
    ['unknown', 'none', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    ['invalid', 'a/b', ErrorCode.INVALID_TOPIC_EXCEPTION],
  ])('returns an error for a topic name that is %s', async (_what, name, errorCode) => {
    const wire = await client(await broker());
    expect((await describePartitions(wire, [name])).topics).toMatchObject([{ errorCode, name, partitions: [] }]);
  });
});
