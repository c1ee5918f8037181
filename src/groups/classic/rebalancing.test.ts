import { describe, expect, test } from '@jest/globals';
import { joinedAs, MINUTE, SimulatedGroups } from '../simulated-groups-fixture.ts';

describe('the first rebalance of an empty group', () => {
  test('waits for the initial delay only, if no other member joins', () => {
    const groups = new SimulatedGroups({ initialRebalanceDelayMs: 3000 });
    const joining = groups.enter();
    groups.advance(2999);
    expect(joining.isAnswered).toBe(false);
    groups.advance(1);
    expect(joinedAs(joining).generationId).toBe(1);
  });

  test('is delayed again while members join, up to their rebalance timeout', () => {
    const groups = new SimulatedGroups({ initialRebalanceDelayMs: 3000 });
    const first = groups.enter({ rebalanceTimeoutMs: 10_000 });
    for (let seconds = 1; seconds < 10; seconds++) {
      groups.advance(1000);
      groups.enter({ rebalanceTimeoutMs: 10_000 });
    }
    groups.advance(999);
    expect(first.isAnswered).toBe(false);
    groups.advance(1);
    expect(first.answer.members).toHaveLength(10);
  });

  test('completes immediately without a delay', () => {
    const groups = new SimulatedGroups({ initialRebalanceDelayMs: 0 });
    const joining = groups.enter();
    groups.advance(0);
    expect(joining.isAnswered).toBe(true);
  });

  test('is delayed as well if the group had members before', () => {
    const groups = new SimulatedGroups();
    const [member] = groups.stable(1);
    groups.leave([{ memberId: member?.memberId ?? '' }]);
    const joining = groups.enter();
    groups.advance(2999);
    expect(joining.isAnswered).toBe(false);
    groups.advance(1);
    expect(joinedAs(joining).generationId).toBe(3);
  });

  test('in version 0 the session timeout is the rebalance timeout too', () => {
    const groups = new SimulatedGroups({ initialRebalanceDelayMs: 3000 });
    const joining = groups.join({ version: 0, sessionTimeoutMs: 6000, rebalanceTimeoutMs: 0 });
    groups.advance(2000);
    groups.join({ version: 0, sessionTimeoutMs: 6000, rebalanceTimeoutMs: 0 });
    groups.advance(3999);
    expect(joining.isAnswered).toBe(false);
    groups.advance(1);
    expect(joining.isAnswered).toBe(true);
  });
});

describe('a rebalance of members', () => {
  test('completes when all members have rejoined', () => {
    const groups = new SimulatedGroups();
    const [leader, follower] = groups.stable(2);
    const one = groups.join({ memberId: leader?.memberId ?? '' });
    groups.advance(5000);
    expect(one.isAnswered).toBe(false);
    const two = groups.join({ memberId: follower?.memberId ?? '' });
    expect([joinedAs(one).generationId, joinedAs(two).generationId]).toEqual([2, 2]);
  });

  test('ends after the longest rebalance timeout, without the members that did not rejoin', () => {
    const groups = new SimulatedGroups();
    const [leader, follower] = groups.stable(2, { rebalanceTimeoutMs: 30_000, sessionTimeoutMs: MINUTE });
    const one = groups.join({ memberId: follower?.memberId ?? '', topics: ['payments'], rebalanceTimeoutMs: 20_000 });
    groups.advance(29_999);
    expect(one.isAnswered).toBe(false);
    groups.advance(1);
    expect(one.answer).toMatchObject({ generationId: 2, leader: follower?.memberId });
    expect(one.answer.members).toHaveLength(1);
    expect(groups.heartbeat({ ...leader!, generationId: 2 })).toBe(25);
  });

  test('waits for assigned member ids that have not joined yet', () => {
    const groups = new SimulatedGroups();
    const [leader] = groups.stable(1);
    groups.join({ sessionTimeoutMs: 10_000 });
    const joining = groups.join({ memberId: leader?.memberId ?? '' });
    expect(joining.isAnswered).toBe(false);
    groups.advance(10_000);
    expect(joinedAs(joining).generationId).toBe(2);
  });

  test('starts when a new member joins a stable group', () => {
    const groups = new SimulatedGroups();
    const [leader] = groups.stable(1);
    const newMember = groups.enter();
    expect(groups.heartbeat(leader!)).toBe(27);
    const joining = groups.join({ memberId: leader!.memberId });
    expect(newMember.answer).toMatchObject({ generationId: 2, leader: leader?.memberId, members: [] });
    expect(joining.answer.members).toHaveLength(2);
  });

  test('answers pending SyncGroup requests with REBALANCE_IN_PROGRESS', () => {
    const groups = new SimulatedGroups();
    const one = groups.enter();
    const two = groups.enter();
    groups.advance(6000);
    const sync = groups.sync(joinedAs(two));
    groups.enter();
    expect(sync.answer.errorCode).toBe(27);
    expect(groups.sync(joinedAs(one)).answer.errorCode).toBe(27);
  });

  test('with absent static members only continues until one rejoins', () => {
    const groups = new SimulatedGroups();
    const [one] = groups.stable(2, { rebalanceTimeoutMs: 10_000, sessionTimeoutMs: 30 * MINUTE }, ['a', 'b']);
    groups.leave([{ instance: 'a' }]);
    groups.advance(25_000);
    expect(groups.state()).toBe('PreparingRebalance');
    const joining = groups.join({ instance: 'b', rebalanceTimeoutMs: 10_000 });
    expect(joining.answer).toMatchObject({ errorCode: 0, generationId: 2 });
    expect(joining.answer.memberId).not.toBe(one?.memberId);
  });

  test('without remaining members writes an empty group', () => {
    const groups = new SimulatedGroups();
    groups.stable(2, { sessionTimeoutMs: 10_000 });
    groups.advance(10_000 + MINUTE);
    expect(groups.state()).toBe('Empty');
    expect(groups.log.at(-1)).toMatchObject({
      value: { protocolType: 'consumer', generation: 2, protocol: null, leader: null, members: [] },
    });
  });
});

describe('a new coordinator', () => {
  test('restores the last written group, and restarts the sessions of its members', () => {
    const groups = new SimulatedGroups();
    const [leader, follower] = groups.stable(2, { sessionTimeoutMs: 10_000 });
    groups.advance(9000);
    groups.moveCoordinator();
    groups.advance(9999);
    expect(groups.heartbeat(leader!)).toBe(0);
    groups.advance(1);
    expect(groups.heartbeat(follower!)).toBe(25);
  });

  test('restores the previous generation during a rebalance', () => {
    const groups = new SimulatedGroups();
    const [leader] = groups.stable(1);
    groups.enter();
    const joining = groups.join({ memberId: leader!.memberId });
    expect(joinedAs(joining).generationId).toBe(2);
    groups.moveCoordinator();
    expect(groups.state()).toBe('Stable');
    expect(groups.heartbeat(joinedAs(joining))).toBe(22);
    expect(groups.join({ memberId: leader!.memberId }).answer).toMatchObject({ errorCode: 0, generationId: 2 });
  });

  test('does not know assigned member ids that have not joined', () => {
    const groups = new SimulatedGroups();
    const { memberId } = groups.join().answer;
    groups.moveCoordinator();
    expect(groups.join({ memberId }).answer.errorCode).toBe(25);
  });
});
