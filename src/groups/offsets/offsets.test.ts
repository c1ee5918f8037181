import { describe, expect, test } from '@jest/globals';
import { ZERO_UUID } from '../../base/index.ts';
import { GROUP, joinedAs, SimulatedGroups } from '../simulated-groups-fixture.ts';

const FIRST = 'Q4bYpg-uRrSeOaX9kpTiAQ';
const SECOND = 'cAbYpg-uRrSeOaX9kpTiAQ';

describe('committing offsets', () => {
  test('without a member creates a simple group, even with an empty group id', () => {
    const groups = new SimulatedGroups();
    expect(groups.commit(7)).toBe(0);
    expect(groups.commit(8, { group: '' })).toBe(0);
    expect(groups.offsets()).toEqual({ 'orders-0': 7 });
    expect(groups.list()).toEqual([
      { groupId: GROUP, protocolType: '', groupState: 'Empty', groupType: 'classic' },
      { groupId: '', protocolType: '', groupState: 'Empty', groupType: 'classic' },
    ]);
  });

  test('with a generation requires a group: the error is GROUP_ID_NOT_FOUND from version 9, ILLEGAL_GENERATION before', () => {
    const groups = new SimulatedGroups();
    expect(groups.commit(7, { generationId: 3, memberId: 'm', version: 8 })).toBe(22);
    expect(groups.commit(7, { generationId: 3, memberId: 'm', version: 9 })).toBe(69);
    expect(groups.list()).toEqual([]);
  });

  test('requires a member of the current generation, unless the group is empty', () => {
    const groups = new SimulatedGroups();
    const [member] = groups.stable(1);
    expect(groups.commit(1, member)).toBe(0);
    expect(groups.commit(2)).toBe(25);
    expect(groups.commit(2, { ...member, memberId: 'stranger' })).toBe(25);
    expect(groups.commit(2, { ...member, generationId: 9 })).toBe(22);
    expect(groups.commit(2, { ...member, generationId: -1 })).toBe(22);
    expect(groups.commit(2, { ...member, instance: 'ghost' })).toBe(25);
    expect(groups.offsets()).toEqual({ 'orders-0': 1 });
  });

  test('a simple group rejects member ids', () => {
    const groups = new SimulatedGroups();
    groups.commit(1);
    expect(groups.commit(2, { generationId: 3, memberId: 'm' })).toBe(25);
    expect(groups.commit(2, { generationId: 0, memberId: '' })).toBe(25);
  });

  test("is allowed while members join, but not before the leader's SyncGroup", () => {
    const groups = new SimulatedGroups();
    const [member] = groups.stable(1);
    groups.enter();
    expect(groups.state()).toBe('PreparingRebalance');
    expect(groups.commit(5, member)).toBe(0);
    const joining = groups.join({ memberId: member!.memberId });
    expect(groups.commit(6, joinedAs(joining))).toBe(27);
    expect(groups.offsets()).toEqual({ 'orders-0': 5 });
  });

  test('limits the metadata size of each partition', () => {
    const groups = new SimulatedGroups({ offsetMetadataMaxBytes: 10 });
    expect(groups.commit(1, { metadata: 'x'.repeat(10) })).toBe(0);
    expect(groups.commit(2, { metadata: 'x'.repeat(11) })).toBe(12);
    expect(groups.offsets()).toEqual({ 'orders-0': 1 });
  });

  test('rejects a group id that is too long for a record', () => {
    const groups = new SimulatedGroups();
    expect(groups.commit(1, { group: 'x'.repeat(32_768) })).toBe(24);
    expect(groups.log).toEqual([]);
  });

  test('writes all fields of the request', () => {
    const groups = new SimulatedGroups();
    groups.commit(7, { partition: 3, metadata: null, leaderEpoch: 4, topicId: FIRST });
    groups.commit(8, { partition: 3, metadata: 'note', retentionTimeMs: 1000 });
    expect(groups.log).toEqual([
      {
        type: 'offsetCommit',
        groupId: GROUP,
        topic: 'orders',
        partition: 3,
        value: {
          offset: 7,
          leaderEpoch: 4,
          metadata: '',
          commitTimestamp: groups.now,
          expireTimestamp: -1,
          topicId: FIRST,
        },
      },
      expect.objectContaining({
        value: expect.objectContaining({ metadata: 'note', expireTimestamp: groups.now + 1000 }) as unknown,
      }),
    ]);
  });

  test('responses contain topic names and ids', () => {
    const groups = new SimulatedGroups();
    const partitions = [
      { partitionIndex: 4, committedOffset: 1, committedLeaderEpoch: -1, committedMetadata: null },
      { partitionIndex: 5, committedOffset: 1, committedLeaderEpoch: -1, committedMetadata: 'x'.repeat(5000) },
    ];
    const request = {
      groupId: GROUP,
      generationIdOrMemberEpoch: -1,
      memberId: '',
      groupInstanceId: null,
      retentionTimeMs: -1,
      topics: [{ name: 'orders', topicId: FIRST, partitions }],
    };
    expect(groups.request('offsetCommit', request, { version: 10 }).answer.topics).toEqual([
      {
        name: 'orders',
        topicId: FIRST,
        partitions: [
          { partitionIndex: 4, errorCode: 0 },
          { partitionIndex: 5, errorCode: 12 },
        ],
      },
    ]);
  });
});

describe('fetching offsets', () => {
  const fetch = (groups: SimulatedGroups, groupId: string, topicId = ZERO_UUID, partitionIndexes = [0]) =>
    groups.request('offsetFetch', {
      groupId,
      memberId: 'anybody',
      memberEpoch: 5,
      topics: [{ name: 'orders', topicId, partitionIndexes }],
      requireStable: true,
    }).answer;
  const nothing = { committedOffset: -1, committedLeaderEpoch: -1, metadata: '', errorCode: 0 };

  test('returns the committed offset, or -1 without a commit', () => {
    const groups = new SimulatedGroups();
    groups.commit(7, { leaderEpoch: 4, metadata: 'note' });
    expect(fetch(groups, GROUP, ZERO_UUID, [0, 1])).toEqual({
      groupId: GROUP,
      errorCode: 0,
      topics: [
        {
          name: 'orders',
          topicId: ZERO_UUID,
          partitions: [
            { partitionIndex: 0, committedOffset: 7, committedLeaderEpoch: 4, metadata: 'note', errorCode: 0 },
            { partitionIndex: 1, ...nothing },
          ],
        },
      ],
    });
  });

  test('of an unknown group is no error', () => {
    const groups = new SimulatedGroups();
    expect(fetch(groups, 'none')).toMatchObject({ errorCode: 0, topics: [{ partitions: [nothing] }] });
    expect(groups.offsets('none')).toEqual({});
  });

  test('ignores offsets that were committed for a deleted topic of the same name', () => {
    const groups = new SimulatedGroups();
    const topicId = groups.topics.set('orders', 1);
    groups.commit(7, { topicId });
    expect(fetch(groups, GROUP, SECOND)).toMatchObject({ topics: [{ topicId: SECOND, partitions: [nothing] }] });
    expect(fetch(groups, GROUP, topicId)).toMatchObject({ topics: [{ partitions: [{ committedOffset: 7 }] }] });
    expect(fetch(groups, GROUP)).toMatchObject({ topics: [{ partitions: [{ committedOffset: 7 }] }] });
  });

  test('survives a change of coordinator', () => {
    const groups = new SimulatedGroups();
    groups.commit(7, { leaderEpoch: 4, metadata: 'note', topicId: FIRST });
    groups.commit(9, { partition: 2, metadata: 'ä', retentionTimeMs: 1000 });
    const before = [fetch(groups, GROUP, FIRST, [0]), groups.offsets()];
    groups.moveCoordinator();
    expect([fetch(groups, GROUP, FIRST, [0]), groups.offsets()]).toEqual(before);
  });
});

describe('deleting', () => {
  test('an empty group deletes its offsets too', () => {
    const groups = new SimulatedGroups();
    const [member] = groups.stable(1);
    groups.commit(5, member);
    const remove = (groupId = GROUP): number => groups.request('deleteGroup', { groupId }).answer.errorCode;
    expect(remove()).toBe(68);
    groups.leave([member!]);
    expect(remove()).toBe(0);
    expect(groups.log.slice(-2)).toEqual([
      { type: 'offsetCommit', groupId: GROUP, topic: 'orders', partition: 0, value: null },
      { type: 'groupMetadata', groupId: GROUP, value: null },
    ]);
    expect(remove()).toBe(69);
    expect(groups.list()).toEqual([]);
    expect(groups.offsets()).toEqual({});
  });

  test('a group removes its assigned member ids too', () => {
    const groups = new SimulatedGroups();
    const { memberId } = groups.join().answer;
    groups.request('deleteGroup', { groupId: GROUP });
    expect(groups.join({ memberId }).answer.errorCode).toBe(25);
    groups.advance(60_000);
    expect(groups.list()).toEqual([]);
  });

  test('offsets is possible only for topics that the group does not subscribe to', () => {
    const groups = new SimulatedGroups();
    const [member] = groups.stable(1, { topics: ['orders'] });
    groups.commit(1, member);
    groups.commit(2, { ...member, topic: 'payments' });
    const topics = ['orders', 'payments'].map((name) => ({
      name,
      partitions: [{ partitionIndex: 0 }, { partitionIndex: 1 }],
    }));
    const { answer } = groups.request('offsetDelete', { groupId: GROUP, topics });
    expect(answer).toMatchObject({
      errorCode: 0,
      topics: [
        { name: 'orders', partitions: [{ errorCode: 86 }, { errorCode: 86 }] },
        { name: 'payments', partitions: [{ errorCode: 0 }, { errorCode: 0 }] },
      ],
    });
    expect(groups.offsets()).toEqual({ 'orders-0': 1 });
  });

  test('offsets of an unknown group, or of one with another protocol type, is an error', () => {
    const groups = new SimulatedGroups();
    expect(groups.request('offsetDelete', { groupId: GROUP, topics: [] }).answer).toMatchObject({
      errorCode: 69,
      topics: [],
    });
    groups.enter({ protocolType: 'connect' });
    expect(groups.request('offsetDelete', { groupId: GROUP, topics: [] }).answer).toMatchObject({ errorCode: 68 });
  });

  test('a topic removes its committed offsets in all groups', () => {
    const groups = new SimulatedGroups();
    groups.commit(1);
    groups.commit(2, { partition: 1 });
    groups.commit(3, { topic: 'payments' });
    groups.commit(4, { group: 'others' });
    groups.deleteTopic('orders');
    expect([groups.offsets(), groups.offsets('others')]).toEqual([{ 'payments-0': 3 }, {}]);
    expect(groups.log.filter((record) => 'value' in record && record.value === null)).toHaveLength(3);
  });

  test('many topics does not look each of them up in each group or shard', () => {
    const groups = new SimulatedGroups();
    let reads = 0;
    const topics = Array.from({ length: 50 }, (_, i) => ({
      id: ZERO_UUID,
      get name() {
        reads++;
        return `orders-${i}`;
      },
    }));
    for (const { name } of topics) for (const topic of [name, 'payments']) groups.commit(1, { group: name, topic });
    groups.request('topicsDeleted', { topics, isLate: false });
    expect(reads).toBeLessThan(5 * topics.length);
    for (const { name } of topics) expect(groups.offsets(name)).toEqual({ 'payments-0': 1 });
    const otherShard = new SimulatedGroups();
    otherShard.commit(1, { topic: 'orders-7' });
    reads = 0;
    otherShard.request('topicsDeleted', { topics, isLate: false });
    expect(reads).toBeLessThan(topics.length);
    expect(otherShard.offsets()).toEqual({});
  });

  test('a topic keeps the offsets of a new topic with the same name', () => {
    const groups = new SimulatedGroups();
    groups.commit(1, { topicId: FIRST });
    groups.commit(2, { partition: 1, topicId: groups.topics.set('orders', 3) });
    groups.commit(3, { partition: 2 });
    groups.deleteTopic('orders', { id: FIRST, isLate: true });
    expect(groups.offsets()).toEqual({ 'orders-1': 2, 'orders-2': 3 });
    groups.deleteTopic('orders', { id: FIRST });
    expect(groups.offsets()).toEqual({ 'orders-1': 2 });
  });
});
