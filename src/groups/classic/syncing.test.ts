import { describe, expect, test } from '@jest/globals';
import { joinedAs, MINUTE, SimulatedGroups, type Joined } from '../simulated-groups-fixture.ts';

function twoJoinedMembers(config = {}, rebalanceTimeoutMs = MINUTE): [SimulatedGroups, Joined, Joined] {
  const groups = new SimulatedGroups(config);
  const options = { rebalanceTimeoutMs, sessionTimeoutMs: 10 * MINUTE };
  const one = groups.enter(options);
  const two = groups.enter(options);
  groups.advance(6000);
  return [groups, joinedAs(one), joinedAs(two)];
}

describe('distributing assignments', () => {
  test('followers wait for the leader, and each member gets its assignment', () => {
    const [groups, leader, follower] = twoJoinedMembers();
    const waiting = groups.sync(follower);
    expect(waiting.isAnswered).toBe(false);
    const own = groups.sync(leader, { [leader.memberId]: 'mine', [follower.memberId]: 'yours' });
    expect(own.answer).toMatchObject({ errorCode: 0, protocolType: 'consumer', protocolName: 'range' });
    expect(own.answer.assignment.toString()).toBe('mine');
    expect(waiting.answer.assignment.toString()).toBe('yours');
    expect(groups.state()).toBe('Stable');
  });

  test('a late SyncGroup is answered immediately, and a member without partitions gets an empty assignment', () => {
    const [groups, leader, follower] = twoJoinedMembers();
    groups.sync(leader, { stranger: 'nobody' });
    const late = groups.sync(follower);
    expect(late.answer).toMatchObject({ errorCode: 0 });
    expect(late.answer.assignment).toHaveLength(0);
  });

  test('the generation is written with the assignments', () => {
    const [groups, leader, follower] = twoJoinedMembers();
    const before = groups.log.length;
    groups.sync(leader, { [leader.memberId]: 'mine' });
    expect(groups.log.slice(before)).toMatchObject([
      {
        type: 'groupMetadata',
        value: {
          generation: 1,
          protocol: 'range',
          leader: leader.memberId,
          members: [
            { memberId: leader.memberId, assignment: Buffer.from('mine') },
            { memberId: follower.memberId, assignment: Buffer.alloc(0) },
          ],
        },
      },
    ]);
  });

  test('a generation too large for a record is rejected, and the group rebalances', () => {
    const [groups, leader, follower] = twoJoinedMembers({ maxRecordBytes: 5000 });
    const waiting = groups.sync(follower);
    const own = groups.sync(leader, { [follower.memberId]: 'x'.repeat(5000) });
    expect([own.answer.errorCode, waiting.answer.errorCode]).toEqual([-1, -1]);
    expect(groups.state()).toBe('PreparingRebalance');
    expect(groups.log).toHaveLength(1);
  });

  test('after a repeated request, the first one is answered with REBALANCE_IN_PROGRESS', () => {
    const [groups, leader, follower] = twoJoinedMembers();
    const first = groups.sync(follower);
    const second = groups.sync(follower);
    expect(first.answer.errorCode).toBe(27);
    groups.sync(leader, { [follower.memberId]: 'yours' });
    expect(second.answer.assignment.toString()).toBe('yours');
  });
});

describe('SyncGroup is rejected', () => {
  test('with an unknown group or member, or another generation', () => {
    const [groups, leader] = twoJoinedMembers();
    expect(groups.sync({ ...leader, group: 'none' }).answer.errorCode).toBe(25);
    expect(groups.sync({ ...leader, group: '' }).answer.errorCode).toBe(24);
    expect(groups.sync({ ...leader, memberId: 'stranger' }).answer.errorCode).toBe(25);
    expect(groups.sync({ ...leader, generationId: 2 }).answer.errorCode).toBe(22);
  });

  test('with another protocol, and from version 5 without a protocol', () => {
    const [groups, leader] = twoJoinedMembers();
    const request = {
      groupId: leader.group,
      generationId: 1,
      memberId: leader.memberId,
      groupInstanceId: null,
      protocolType: 'consumer',
      protocolName: 'sticky',
      assignments: [],
    };
    expect(groups.request('syncGroup', request).answer.errorCode).toBe(23);
    const unnamed = { ...request, protocolName: null };
    expect(groups.request('syncGroup', unnamed, { version: 5 }).answer.errorCode).toBe(23);
    expect(groups.request('syncGroup', { ...unnamed, protocolType: null }, { version: 4 }).answer.errorCode).toBe(0);
  });

  test('while members join', () => {
    const groups = new SimulatedGroups();
    const [leader] = groups.stable(1);
    groups.enter();
    expect(groups.sync(leader!).answer.errorCode).toBe(27);
  });
});

describe('a member without SyncGroup within the rebalance timeout', () => {
  test('is removed, and the group rebalances', () => {
    const [groups, leader, follower] = twoJoinedMembers({}, 20_000);
    const waiting = groups.sync(leader);
    expect(waiting.answer.errorCode).toBe(0);
    groups.advance(19_999);
    expect(groups.state()).toBe('Stable');
    groups.advance(1);
    expect(groups.state()).toBe('PreparingRebalance');
    expect(groups.heartbeat(follower)).toBe(25);
  });

  test('can be the leader: pending SyncGroup requests of followers get REBALANCE_IN_PROGRESS', () => {
    const [groups, leader, follower] = twoJoinedMembers({}, 20_000);
    const waiting = groups.sync(follower);
    groups.advance(20_000);
    expect(waiting.answer.errorCode).toBe(27);
    expect(groups.heartbeat(leader)).toBe(25);
    const joining = groups.join({ memberId: follower.memberId });
    expect(joining.answer).toMatchObject({ generationId: 2, leader: follower.memberId });
  });

  test('leaves an empty group if no other member sent SyncGroup either', () => {
    const [groups] = twoJoinedMembers({}, 20_000);
    groups.advance(20_000);
    expect(groups.state()).toBe('Empty');
  });
});
