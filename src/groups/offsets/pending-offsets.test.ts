import { describe, expect, test } from '@jest/globals';
import { ZERO_UUID } from '../../base/index.ts';
import { GROUP, HOUR, SimulatedGroups } from '../simulated-groups-fixture.ts';

const UNSTABLE_OFFSET_COMMIT = 88;

interface CommitOptions {
  readonly producerId?: number;
  readonly group?: string;
  readonly partition?: number;
  readonly generationId?: number;
  readonly memberId?: string;
  readonly instance?: string | null;
  readonly metadata?: string;
}

/** Commits an offset in a transaction and returns its error code. */
function commitWithin(groups: SimulatedGroups, offset: number, options: CommitOptions = {}): number | undefined {
  const { producerId = 7, group = GROUP, partition = 0, generationId = -1, memberId = '', instance = null } = options;
  const { answer } = groups.request('txnOffsetCommit', {
    transactionalId: `of ${producerId}`,
    groupId: group,
    producerId,
    producerEpoch: 0,
    generationIdOrMemberEpoch: generationId,
    memberId,
    groupInstanceId: instance,
    topics: [
      {
        name: 'orders',
        topicId: ZERO_UUID,
        partitions: [
          {
            partitionIndex: partition,
            committedOffset: offset,
            committedLeaderEpoch: -1,
            committedMetadata: options.metadata ?? null,
          },
        ],
      },
    ],
  });
  return answer.topics[0]?.partitions[0]?.errorCode;
}

function end(groups: SimulatedGroups, isCommit: boolean, producerId = 7): void {
  groups.request('endTransaction', { producerId, producerEpoch: 0, coordinatorEpoch: 0, isCommit });
}

/** Fetches offsets with `requireStable`; returns offset and error code of each partition. */
function stable(groups: SimulatedGroups, partitions: readonly number[] = [0], all = false): (readonly number[])[] {
  const { answer } = groups.request('offsetFetch', {
    groupId: GROUP,
    memberId: null,
    memberEpoch: -1,
    topics: all ? null : [{ name: 'orders', topicId: ZERO_UUID, partitionIndexes: partitions }],
    requireStable: true,
  });
  return answer.topics.flatMap((topic) =>
    topic.partitions.map(({ committedOffset, errorCode }) => [committedOffset, errorCode]),
  );
}

describe('an offset committed in a transaction', () => {
  test('takes effect when the transaction commits', () => {
    const groups = new SimulatedGroups();
    groups.commit(1);
    expect(commitWithin(groups, 5)).toBe(0);
    expect(groups.offsets()).toEqual({ 'orders-0': 1 });
    end(groups, true);
    expect(groups.offsets()).toEqual({ 'orders-0': 5 });
    expect(groups.replayed()).toEqual(groups.hard);
  });

  test('is discarded when the transaction aborts', () => {
    const groups = new SimulatedGroups();
    groups.commit(1);
    commitWithin(groups, 5);
    end(groups, false);
    end(groups, true);
    expect(groups.offsets()).toEqual({ 'orders-0': 1 });
    expect(groups.hard.transactions.size).toBe(0);
  });

  test('is not affected by the transactions of other producers', () => {
    const groups = new SimulatedGroups();
    commitWithin(groups, 5, { producerId: 7 });
    commitWithin(groups, 6, { producerId: 8, partition: 1 });
    end(groups, true, 8);
    expect(groups.offsets()).toEqual({ 'orders-1': 6 });
    end(groups, true, 7);
    expect(groups.offsets()).toEqual({ 'orders-0': 5, 'orders-1': 6 });
  });

  test('does not replace an offset that was committed later', () => {
    const groups = new SimulatedGroups();
    commitWithin(groups, 5);
    groups.commit(9);
    end(groups, true);
    expect(groups.offsets()).toEqual({ 'orders-0': 9 });
    commitWithin(groups, 12);
    end(groups, true);
    expect(groups.offsets()).toEqual({ 'orders-0': 12 });
  });

  test('gives UNSTABLE_OFFSET_COMMIT with requireStable, and the committed offset otherwise', () => {
    const groups = new SimulatedGroups();
    groups.commit(1);
    groups.commit(2, { partition: 1 });
    commitWithin(groups, 5);
    commitWithin(groups, 6, { partition: 2 });
    expect(stable(groups, [0, 1, 2, 3])).toEqual([
      [-1, UNSTABLE_OFFSET_COMMIT],
      [2, 0],
      [-1, UNSTABLE_OFFSET_COMMIT],
      [-1, 0],
    ]);
    expect(stable(groups, [], true)).toEqual([
      [-1, UNSTABLE_OFFSET_COMMIT],
      [2, 0],
    ]);
    expect(groups.offsets()).toEqual({ 'orders-0': 1, 'orders-1': 2 });
    end(groups, true);
    expect(stable(groups, [0, 2])).toEqual([
      [5, 0],
      [6, 0],
    ]);
  });

  test('survives a change of coordinator', () => {
    const groups = new SimulatedGroups();
    commitWithin(groups, 5);
    groups.moveCoordinator();
    expect(stable(groups)).toEqual([[-1, UNSTABLE_OFFSET_COMMIT]]);
    end(groups, true);
    groups.moveCoordinator();
    expect(stable(groups)).toEqual([[5, 0]]);
  });

  test('requires a member of the current generation if the request names a member', () => {
    const groups = new SimulatedGroups();
    expect(commitWithin(groups, 1, { generationId: 3, memberId: 'm' })).toBe(22);
    const [member] = groups.stable(1);
    expect(commitWithin(groups, 1)).toBe(0);
    expect(commitWithin(groups, 1, { ...member })).toBe(0);
    expect(commitWithin(groups, 1, { ...member, memberId: 'stranger' })).toBe(25);
    expect(commitWithin(groups, 1, { ...member, generationId: 9 })).toBe(22);
    expect(commitWithin(groups, 1, { ...member, instance: 'ghost' })).toBe(25);
  });

  test("is accepted before the leader's SyncGroup", () => {
    const groups = new SimulatedGroups();
    const entered = groups.enter();
    groups.advance(3_000);
    const { memberId, generationId = -1 } = entered.answer;
    expect(groups.state()).toBe('CompletingRebalance');
    expect(commitWithin(groups, 1, { memberId, generationId })).toBe(0);
  });

  test('has a limited metadata size', () => {
    const groups = new SimulatedGroups({ offsetMetadataMaxBytes: 10 });
    expect(commitWithin(groups, 1, { metadata: 'x'.repeat(11) })).toBe(12);
    expect(groups.list()).toEqual([]);
  });

  test('prevents the expiry of its group, and is deleted with the group', () => {
    const groups = new SimulatedGroups();
    commitWithin(groups, 5);
    groups.advance(24 * 30 * HOUR);
    expect(groups.list()).toHaveLength(1);
    expect(groups.request('deleteGroup', { groupId: GROUP }).answer.errorCode).toBe(0);
    end(groups, true);
    expect(groups.list()).toEqual([]);
    expect(groups.hard).toEqual(groups.replayed());
    expect(groups.hard.transactions.size).toBe(0);
  });

  test('prevents the expiry of the offset committed before it', () => {
    const groups = new SimulatedGroups({ offsetsRetentionMs: HOUR });
    groups.commit(5);
    groups.commit(6, { partition: 1 });
    groups.advance(HOUR / 2);
    commitWithin(groups, 10);
    groups.advance(HOUR);
    expect(groups.offsets()).toEqual({ 'orders-0': 5 });
    end(groups, true);
    expect(groups.offsets()).toEqual({ 'orders-0': 10 });
    groups.advance(HOUR);
    expect(groups.list()).toEqual([]);
  });

  test('no longer prevents that expiry after an abort', () => {
    const groups = new SimulatedGroups({ offsetsRetentionMs: HOUR });
    groups.commit(5);
    commitWithin(groups, 10);
    groups.advance(2 * HOUR);
    end(groups, false);
    expect(groups.offsets()).toEqual({ 'orders-0': 5 });
    groups.advance(HOUR);
    expect(groups.list()).toEqual([]);
  });

  test('is removed by OffsetDelete before the transaction commits', () => {
    const groups = new SimulatedGroups();
    commitWithin(groups, 5);
    commitWithin(groups, 6, { partition: 1 });
    const { answer } = groups.request('offsetDelete', {
      groupId: GROUP,
      topics: [{ name: 'orders', partitions: [{ partitionIndex: 0 }] }],
    });
    expect(answer.topics?.[0]?.partitions).toEqual([{ partitionIndex: 0, errorCode: 0 }]);
    expect(stable(groups, [0, 1])).toEqual([
      [-1, 0],
      [-1, UNSTABLE_OFFSET_COMMIT],
    ]);
    end(groups, true);
    expect(groups.offsets()).toEqual({ 'orders-1': 6 });
    expect(groups.replayed()).toEqual(groups.hard);
  });

  test('is removed with its topic', () => {
    const groups = new SimulatedGroups();
    commitWithin(groups, 5);
    groups.deleteTopic('orders');
    end(groups, true);
    expect(groups.offsets()).toEqual({});
    expect(groups.hard.transactions.size).toBe(0);
  });
});
