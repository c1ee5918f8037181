import { describe, expect, test } from '@jest/globals';
import { broker, client, createTopic, findCoordinator } from '../../../test/support/broker.ts';
import type { WireClient } from '../../../test/support/wire-client.ts';
import { ErrorCode } from '../../wire/index.ts';
import { OffsetCommit, OffsetDelete } from '../../wire/messages/index.ts';

const unknown = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;

/** Connects to a broker whose group coordinator is ready. */
async function coordinated(): Promise<WireClient> {
  const wire = await client(await broker());
  await findCoordinator(wire, 'group', 'g');
  return wire;
}

describe('offsets of unknown partitions', () => {
  test.each([2, 9, 10])('OffsetCommit v%d returns an error for them and stores the others', async (version) => {
    const wire = await coordinated();
    const topicId = await createTopic(wire, 'orders', 2);
    const partitions = [7, 1, -1].map((partitionIndex) => ({
      partitionIndex,
      committedOffset: 5,
      committedMetadata: '',
    }));
    const topics = [version < 10 ? { name: 'orders', partitions } : { topicId, partitions }];
    const answer = await wire.request(OffsetCommit, version, { groupId: 'g', memberId: '', topics });
    expect(answer.topics).toHaveLength(1);
    expect(
      Object.fromEntries(answer.topics[0]?.partitions.map((each) => [each.partitionIndex, each.errorCode]) ?? []),
    ).toEqual({ 7: unknown, 1: ErrorCode.NONE, [-1]: unknown });
  });

  test('OffsetDelete returns an error for them, and for an empty group id', async () => {
    const wire = await coordinated();
    await createTopic(wire, 'orders');
    const partitions = [{ partitionIndex: 0, committedOffset: 5, committedMetadata: '' }];
    await wire.request(OffsetCommit, 9, { groupId: 'g', memberId: '', topics: [{ name: 'orders', partitions }] });
    const topics = [
      { name: 'orders', partitions: [{ partitionIndex: 0 }, { partitionIndex: 3 }] },
      { name: 'missing', partitions: [{ partitionIndex: 0 }] },
    ];
    expect(await wire.request(OffsetDelete, 0, { groupId: 'g', topics })).toMatchObject({
      errorCode: 0,
      topics: [
        {
          name: 'orders',
          partitions: [
            { partitionIndex: 0, errorCode: 0 },
            { partitionIndex: 3, errorCode: unknown },
          ],
        },
        { name: 'missing', partitions: [{ partitionIndex: 0, errorCode: unknown }] },
      ],
    });
    expect(await wire.request(OffsetDelete, 0, { groupId: '', topics })).toMatchObject({
      errorCode: ErrorCode.INVALID_GROUP_ID,
      topics: [],
    });
  });

  test('OffsetCommit returns a repeated topic twice if all its partitions exist, otherwise once', async () => {
    const wire = await coordinated();
    await createTopic(wire, 'orders');
    const of = (partitionIndex: number) => ({
      name: 'orders',
      partitions: [{ partitionIndex, committedOffset: 5, committedMetadata: '' }],
    });
    const commit = (...topics: ReturnType<typeof of>[]) =>
      wire.request(OffsetCommit, 9, { groupId: 'g', memberId: '', topics });
    expect((await commit(of(0), of(0))).topics).toHaveLength(2);
    expect((await commit(of(0), of(0), of(7))).topics).toHaveLength(1);
  });

  test('OffsetDelete validates the group even if all partitions are unknown', async () => {
    const wire = await coordinated();
    const topics = [{ name: 'missing', partitions: [{ partitionIndex: 0 }] }];
    expect(await wire.request(OffsetDelete, 0, { groupId: 'nobody', topics })).toMatchObject({
      errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
      topics: [],
    });
  });
});
