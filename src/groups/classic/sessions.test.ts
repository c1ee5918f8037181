import { describe, expect, test } from '@jest/globals';
import { HOUR, joinedAs, MINUTE, SimulatedGroups } from '../simulated-groups-fixture.ts';

describe('a session', () => {
  test('continues while heartbeats arrive within its timeout', () => {
    const groups = new SimulatedGroups();
    const [member] = groups.stable(1, { sessionTimeoutMs: 10_000 });
    for (let i = 0; i < 5; i++) {
      groups.advance(9999);
      expect(groups.heartbeat(member!)).toBe(0);
    }
    groups.advance(10_000);
    expect(groups.heartbeat(member!)).toBe(25);
    expect(groups.state()).toBe('Empty');
  });

  test('starts again when its heartbeat is handled, however long that was queued', () => {
    const groups = new SimulatedGroups();
    const [member] = groups.stable(1, { sessionTimeoutMs: 10_000 });
    groups.queuedMs = 15_000;
    expect(groups.heartbeat(member!)).toBe(0);
    groups.queuedMs = 0;
    groups.advance(24_999);
    expect(groups.state()).toBe('Stable');
    groups.advance(1);
    expect(groups.state()).toBe('Empty');
  });

  test('that expires triggers a rebalance', () => {
    const groups = new SimulatedGroups();
    const [one, two] = groups.stable(2, { sessionTimeoutMs: 10_000 });
    groups.advance(5000);
    expect(groups.heartbeat(one!)).toBe(0);
    groups.advance(5000);
    expect(groups.heartbeat(two!)).toBe(25);
    expect(groups.heartbeat(one!)).toBe(27);
  });

  test('is extended by offset commits too', () => {
    const groups = new SimulatedGroups();
    const [member] = groups.stable(1, { sessionTimeoutMs: 10_000 });
    groups.advance(9000);
    expect(groups.commit(1, member)).toBe(0);
    groups.advance(9000);
    expect(groups.heartbeat(member!)).toBe(0);
  });

  test('does not expire while a JoinGroup is pending, and restarts with its response', () => {
    const groups = new SimulatedGroups();
    const [one, two] = groups.stable(2, { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: MINUTE });
    const joining = groups.join({ memberId: one!.memberId, sessionTimeoutMs: 10_000 });
    for (let i = 0; i < 4; i++) {
      groups.advance(9000);
      expect(groups.heartbeat(two!)).toBe(27);
    }
    expect(joining.isAnswered).toBe(false);
    groups.join({ memberId: two!.memberId });
    groups.advance(9999);
    expect(groups.heartbeat(joinedAs(joining))).toBe(0);
  });

  test('does not expire while a SyncGroup is pending', () => {
    const groups = new SimulatedGroups();
    const options = { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: MINUTE };
    const leader = groups.enter(options);
    const follower = groups.enter(options);
    groups.advance(6000);
    const waiting = groups.sync(joinedAs(follower));
    for (let i = 0; i < 4; i++) {
      groups.advance(9000);
      expect(groups.heartbeat(joinedAs(leader))).toBe(0);
    }
    groups.sync(joinedAs(leader));
    expect(waiting.answer.errorCode).toBe(0);
    groups.advance(9999);
    expect(groups.heartbeat(joinedAs(follower))).toBe(0);
  });

  test('of a new member starts with its first response; until then it has five minutes', () => {
    const groups = new SimulatedGroups();
    groups.stable(1, { rebalanceTimeoutMs: 60 * MINUTE, sessionTimeoutMs: 30 * MINUTE });
    const newMember = groups.enter({ sessionTimeoutMs: 10_000 });
    groups.advance(5 * MINUTE - 1);
    expect(newMember.isAnswered).toBe(false);
    groups.advance(1);
    expect(newMember.answer).toMatchObject({ errorCode: 25, memberId: '' });
  });
});

describe('a heartbeat is rejected', () => {
  test('with an unknown group or member, another generation, or an empty group id', () => {
    const groups = new SimulatedGroups();
    const [member] = groups.stable(1);
    expect(groups.heartbeat({ ...member!, group: 'none' })).toBe(25);
    expect(groups.heartbeat({ ...member!, group: '' })).toBe(24);
    expect(groups.heartbeat({ ...member!, memberId: 'stranger' })).toBe(25);
    expect(groups.heartbeat({ ...member!, generationId: 2 })).toBe(22);
  });

  test('by an empty group', () => {
    const groups = new SimulatedGroups();
    groups.commit(1);
    expect(groups.heartbeat({ memberId: 'm', generationId: 0, instance: null, group: 'orders-readers' })).toBe(25);
  });

  test("but not before the leader's SyncGroup", () => {
    const groups = new SimulatedGroups();
    const joining = groups.enter();
    groups.advance(3000);
    expect(groups.state()).toBe('CompletingRebalance');
    expect(groups.heartbeat(joinedAs(joining))).toBe(0);
  });
});

describe('the next wake-up time of the coordinator', () => {
  test('is the earliest deadline, which heartbeats move', () => {
    const groups = new SimulatedGroups();
    const [member] = groups.stable(1, { sessionTimeoutMs: 10_000 });
    expect(groups.wakeAt).toBe(groups.elapsed + 10_000);
    groups.advance(4000);
    groups.heartbeat(member!);
    expect(groups.wakeAt).toBe(groups.elapsed + 10_000);
  });

  test('is the next check for expired offsets if there are no members', () => {
    const groups = new SimulatedGroups({ offsetsRetentionCheckIntervalMs: 600_000 });
    expect(groups.wakeAt).toBe(groups.elapsed + 600_000);
  });

  test('can pass before a request arrives: the deadline is handled first', () => {
    const groups = new SimulatedGroups();
    const [member] = groups.stable(1, { sessionTimeoutMs: 10_000 });
    groups.elapsed += 10_001;
    expect(groups.heartbeat(member!)).toBe(25);
  });
});

describe('when the wall clock is set', () => {
  test('forward, members remain in the group', () => {
    const groups = new SimulatedGroups();
    const [member] = groups.stable(1, { sessionTimeoutMs: 10_000 });
    groups.setWallClock(40_000);
    groups.advance(9000);
    expect(groups.heartbeat(member!)).toBe(0);
  });

  test('back, a member without heartbeats is removed after its session timeout', () => {
    const groups = new SimulatedGroups();
    const [member] = groups.stable(1, { sessionTimeoutMs: 10_000 });
    groups.setWallClock(-HOUR);
    groups.advance(10_000);
    expect(groups.heartbeat(member!)).toBe(25);
  });
});
