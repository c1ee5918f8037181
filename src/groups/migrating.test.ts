import { describe, expect, test } from '@jest/globals';
import { decodeMessage, encodeMessage } from '../wire/index.ts';
import { ConsumerProtocolAssignment, ConsumerProtocolSubscription } from '../wire/messages/index.ts';
import { GROUP, SimulatedGroups, type Joined } from './simulated-groups-fixture.ts';

const versioned = (message: Buffer): Buffer => Buffer.concat([Buffer.from([0, 1]), message]);
const assignment = (partitions: number[]): Buffer =>
  versioned(encodeMessage(ConsumerProtocolAssignment, 1, { assignedPartitions: [{ topic: 'orders', partitions }] }));
const subscription = (partitions: number[]): Buffer =>
  versioned(
    encodeMessage(ConsumerProtocolSubscription, 1, {
      topics: ['orders'],
      ownedPartitions: partitions.length === 0 ? [] : [{ topic: 'orders', partitions }],
    }),
  );

/** A stable classic group with one member that owns all partitions of the topic. */
function classicGroup(config: ConstructorParameters<typeof SimulatedGroups>[0] = {}): [SimulatedGroups, Joined] {
  const groups = new SimulatedGroups(config);
  groups.topics.set('orders', 2);
  const joining = groups.enter({ metadata: subscription([]) });
  groups.advance(3000);
  const { memberId, generationId = -1 } = joining.answer;
  const member = { memberId, generationId, instance: null, group: GROUP };
  const assignments = [{ memberId, assignment: assignment([0, 1]) }];
  const request = {
    groupId: GROUP,
    generationId,
    memberId,
    groupInstanceId: null,
    protocolType: 'consumer',
    protocolName: 'range',
    assignments,
  };
  groups.request('syncGroup', request);
  return [groups, member];
}

/** The partitions in the member's SyncGroup response. */
function synced(groups: SimulatedGroups, member: Joined): readonly number[] {
  const { errorCode, assignment: encoded } = groups.sync(member).answer;
  expect(errorCode).toBe(0);
  return decodeMessage(ConsumerProtocolAssignment, 1, encoded, 2).assignedPartitions.flatMap(
    ({ partitions }) => partitions,
  );
}

describe('a member of the consumer protocol joins a classic group', () => {
  test('the group is converted without interruption', () => {
    const [groups, classic] = classicGroup();
    groups.commit(5, { ...classic });
    const joined = groups.beat();
    expect(joined).toMatchObject({ errorCode: 0, memberEpoch: 2 });
    expect(groups.assigned(joined)).toEqual({});
    expect(groups.list()).toMatchObject([{ groupType: 'consumer', groupState: 'Reconciling' }]);
    expect(groups.offsets()).toEqual({ 'orders-0': 5 });
    expect(groups.hard).toEqual(groups.replayed());

    // Classic members revoke partitions in one rebalance and get new ones in the next.
    expect(groups.heartbeat(classic)).toBe(27);
    const again = groups.join({ memberId: classic.memberId, metadata: subscription([0, 1]) }).answer;
    expect(again).toMatchObject({ errorCode: 0, generationId: 1, members: [], leader: '' });
    const kept = synced(groups, classic);
    expect(kept).toHaveLength(1);
    expect(groups.heartbeat(classic)).toBe(27);
    const revoked = groups.join({ memberId: classic.memberId, metadata: subscription([...kept]) }).answer;
    expect(revoked.generationId).toBe(2);
    const member = { ...classic, generationId: 2 };
    expect(synced(groups, member)).toEqual(kept);
    expect(groups.heartbeat(member)).toBe(0);
    expect(groups.assigned(groups.beat({ epoch: 2 }))).toEqual({
      orders: [0, 1].filter((each) => !kept.includes(each)),
    });
    expect(groups.consumerGroup()).toMatchObject({
      groupState: 'Stable',
      members: [{ memberType: 0 }, { memberType: 1 }],
    });
  });

  test('pending requests of a rebalance are answered with REBALANCE_IN_PROGRESS', () => {
    const [groups, classic] = classicGroup();
    const second = groups.enter({ metadata: subscription([]) });
    expect(second.isAnswered).toBe(false);
    groups.beat();
    expect(second.answer.errorCode).toBe(27);
    expect(groups.heartbeat(classic)).toBe(27);
  });

  test('the group can be new and wait for its first members', () => {
    const groups = new SimulatedGroups({ initialRebalanceDelayMs: 3000 });
    groups.topics.set('orders', 2);
    const first = groups.enter({ metadata: subscription([]) });
    expect(first.isAnswered).toBe(false);
    expect(groups.beat()).toMatchObject({ errorCode: 0, memberEpoch: 1 });
    const { errorCode, memberId } = first.answer;
    expect(errorCode).toBe(27);
    expect(groups.hard).toEqual(groups.replayed());
    const { generationId = -1 } = groups.join({ memberId, metadata: subscription([]) }).answer;
    const classic = { memberId, generationId, instance: null, group: GROUP };
    expect(synced(groups, classic)).toHaveLength(1);
    groups.advance(5000);
    expect(groups.heartbeat(classic)).toBe(0);
    groups.beat({ epoch: 1 });
    expect(groups.consumerGroup()).toMatchObject({ groupState: 'Stable', members: [{}, {}] });
  });

  test('a classic member that does not rejoin in time is removed', () => {
    const [groups, classic] = classicGroup();
    groups.beat();
    groups.heartbeat(classic);
    for (let i = 0; i < 12; i++) {
      groups.advance(5000);
      groups.heartbeat(classic);
      groups.beat({ epoch: 2 });
    }
    expect(groups.heartbeat(classic)).toBe(25);
    expect(groups.consumerGroup().members).toHaveLength(1);
  });

  test('rejects the member if upgrades are disabled, or if the group does not use the consumer protocol type', () => {
    const { consumer } = new SimulatedGroups().config;
    const [groups] = classicGroup({ consumer: { ...consumer, migration: { upgrade: false, downgrade: true } } });
    expect(groups.beat()).toMatchObject({
      errorCode: 69,
      errorMessage: `Cannot upgrade classic group ${GROUP} to consumer group because online upgrade is disabled.`,
    });
    const other = new SimulatedGroups();
    other.stable(1, { protocolType: 'connect' });
    expect(other.beat().errorCode).toBe(69);
    const malformed = new SimulatedGroups();
    malformed.stable(1, { metadata: Buffer.from('x') });
    expect(malformed.beat()).toMatchObject({ errorCode: 69 });
    expect(malformed.list()).toMatchObject([{ groupType: 'classic', groupState: 'Stable' }]);
  });
});

describe('a member of the classic protocol joins a consumer group', () => {
  test('in version 0, which has no rebalance timeout, it has the session timeout to send SyncGroup', () => {
    const groups = new SimulatedGroups();
    groups.topics.set('orders', 2);
    groups.beat();
    groups.join({ version: 0, sessionTimeoutMs: 10_000, rebalanceTimeoutMs: -1 });
    groups.advance(9000);
    expect(groups.consumerGroup().members).toHaveLength(2);
  });

  test('before version 5, which has no group instance ids, a static member keeps its own', () => {
    const groups = new SimulatedGroups();
    groups.beat();
    groups.beat({ memberId: 'b', instance: 'one' });
    expect(groups.join({ version: 4, memberId: 'b' }).answer.errorCode).toBe(0);
    expect(groups.consumerGroup().members[1]).toMatchObject({ memberId: 'b', memberType: 0, instanceId: 'one' });
  });

  test('a member id too long for a record is rejected, and nothing is written', () => {
    const groups = new SimulatedGroups();
    groups.beat();
    const { length } = groups.log;
    expect(groups.join({ version: 9, memberId: 'x'.repeat(32_768) }).answer.errorCode).toBe(-1);
    expect(groups.log).toHaveLength(length);
  });
});

describe('the last member of the consumer protocol leaves', () => {
  test('the group is converted to a classic group, and rebalances', () => {
    const [groups, classic] = classicGroup();
    groups.beat();
    groups.join({ memberId: classic.memberId, metadata: subscription([0, 1]) });
    groups.beat({ epoch: -1 });
    expect(groups.list()).toMatchObject([{ groupType: 'classic', groupState: 'PreparingRebalance' }]);
    expect(groups.heartbeat({ ...classic, generationId: 2 })).toBe(27);
    const joined = groups.join({ memberId: classic.memberId, metadata: subscription([0]) }).answer;
    expect(joined).toMatchObject({ errorCode: 0, generationId: 3, leader: classic.memberId });
    expect(groups.hard).toEqual(groups.replayed());
  });

  test('the group is converted although a member repeats a protocol, and another has no metadata for the selected one', () => {
    const groups = new SimulatedGroups();
    groups.beat();
    const join = (protocols: readonly (readonly [name: string, metadata: Buffer])[]): number => {
      const members = { groupId: GROUP, memberId: '', groupInstanceId: null, protocolType: 'consumer', reason: null };
      const timeouts = { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 60_000 };
      const request = { ...members, ...timeouts, protocols: protocols.map(([name, metadata]) => ({ name, metadata })) };
      return groups.request('joinGroup', request, { version: 3 }).answer.errorCode;
    };
    const metadata = subscription([]);
    const inTurn = [
      [
        ['sticky', metadata],
        ['range', Buffer.alloc(0)],
      ] as const,
      [
        ['range', metadata],
        ['range', metadata],
      ] as const,
    ].map(join);
    expect(inTurn).toEqual([0, 0]);
    groups.beat({ epoch: -1 });
    expect(groups.describe()).toMatchObject({ groupState: 'PreparingRebalance', members: [{}, {}] });
  });

  test('the group remains a consumer group if downgrades are disabled', () => {
    const { consumer } = new SimulatedGroups().config;
    const [groups] = classicGroup({ consumer: { ...consumer, migration: { upgrade: true, downgrade: false } } });
    groups.beat();
    groups.beat({ epoch: -1 });
    expect(groups.list()).toMatchObject([{ groupType: 'consumer' }]);
  });

  test('a static member can rejoin with the classic protocol and keeps its assignment', () => {
    const groups = new SimulatedGroups();
    groups.topics.set('orders', 2);
    groups.beat({ instance: 'one' });
    const joined = groups.join({ instance: 'one', metadata: subscription([]) }).answer;
    expect(joined).toMatchObject({ errorCode: 0, generationId: 2 });
    expect(groups.list()).toMatchObject([{ groupType: 'classic', groupState: 'Stable' }]);
    const member = { memberId: joined.memberId, generationId: 2, instance: 'one', group: GROUP };
    expect(synced(groups, member)).toEqual([0, 1]);
    expect(groups.hard).toEqual(groups.replayed());
  });
});

test('requests of one protocol reject members of the other', () => {
  const [groups, classic] = classicGroup();
  groups.beat();
  expect(groups.heartbeat({ ...classic, memberId: 'a', generationId: 2 })).toBe(25);
  expect(groups.join({ protocolType: 'connect', memberId: classic.memberId }).answer.errorCode).toBe(23);
  expect(groups.leave([{ memberId: classic.memberId }, { memberId: 'nobody' }])).toEqual([0, 25]);
});
