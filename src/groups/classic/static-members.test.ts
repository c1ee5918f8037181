import { describe, expect, test } from '@jest/globals';
import { joinedAs, MINUTE, SimulatedGroups } from '../simulated-groups-fixture.ts';

const INSTANCES = ['one', 'two'];

describe('static members (KIP-345)', () => {
  test('join directly, with a member id that starts with their group instance id', () => {
    const groups = new SimulatedGroups();
    const joining = groups.join({ instance: 'one' });
    groups.advance(3000);
    expect(joining.answer.memberId).toMatch(/^one-[0-9a-f-]{36}$/);
    expect(joining.answer.members).toEqual([expect.objectContaining({ groupInstanceId: 'one' })]);
  });

  test('that rejoin keep their assignment, without a rebalance', () => {
    const groups = new SimulatedGroups();
    const [leader, follower] = groups.stable(2, {}, INSTANCES);
    const back = groups.join({ instance: 'two', version: 9 });
    expect(back.answer).toMatchObject({
      errorCode: 0,
      generationId: 1,
      leader: leader?.memberId,
      members: [],
      skipAssignment: false,
    });
    expect(back.answer.memberId).not.toBe(follower?.memberId);
    expect(groups.state()).toBe('Stable');
    expect(groups.sync(joinedAs(back, { instance: 'two' })).answer.assignment.toString()).toBe('part 1');
  });

  test('with a replaced member id are fenced', () => {
    const groups = new SimulatedGroups();
    const [, follower] = groups.stable(2, {}, INSTANCES);
    groups.join({ instance: 'two' });
    expect(groups.heartbeat(follower!)).toBe(82);
    expect(groups.sync(follower!).answer.errorCode).toBe(82);
    expect(groups.commit(5, follower)).toBe(82);
    expect(groups.join({ memberId: follower!.memberId, instance: 'two' }).answer).toMatchObject({ errorCode: 82 });
    expect(groups.leave([{ memberId: follower!.memberId, instance: 'two' }])).toEqual([82]);
  });

  test('with pending requests are fenced as soon as they are replaced', () => {
    const groups = new SimulatedGroups();
    const joining = groups.join({ instance: 'one' });
    const joiningAgain = groups.join({ instance: 'one' });
    expect(joining.answer.errorCode).toBe(82);
    groups.join({ instance: 'two' });
    groups.advance(6000);
    const [follower] = [joinedAs(joiningAgain, { instance: 'one' })];
    expect(follower.generationId).toBe(1);

    const others = new SimulatedGroups();
    const one = others.join({ instance: 'one' });
    const two = others.join({ instance: 'two' });
    others.advance(6000);
    const syncing = others.sync(joinedAs(two, { instance: 'two' }));
    const replaced = others.join({ instance: 'two' });
    expect(syncing.answer.errorCode).toBe(82);
    // The leader's assignment may use the former member id, so the group rebalances.
    expect(replaced.isAnswered).toBe(false);
    expect(others.sync(joinedAs(one, { instance: 'one' })).answer.errorCode).toBe(27);
  });

  test('a rejoining leader gets the members but skips the assignment (KIP-814, version 9)', () => {
    const groups = new SimulatedGroups();
    groups.stable(2, {}, INSTANCES);
    const back = groups.join({ instance: 'one', version: 9 });
    expect(back.answer).toMatchObject({ leader: back.answer.memberId, skipAssignment: true, generationId: 1 });
    expect(back.answer.members).toHaveLength(2);
  });

  test('before version 9 the response of a rejoining leader names its former member id as leader', () => {
    const groups = new SimulatedGroups();
    const [leader] = groups.stable(2, {}, INSTANCES);
    const back = groups.join({ instance: 'one', version: 8 });
    expect(back.answer).toMatchObject({ leader: leader?.memberId, members: [], generationId: 1 });
    expect(groups.state()).toBe('Stable');
  });

  test('that rejoin with other topics do not trigger a rebalance, but a change of protocol does', () => {
    const groups = new SimulatedGroups();
    groups.stable(1, { protocols: ['range', 'sticky'] }, ['one']);
    expect(groups.join({ instance: 'one', topics: ['payments'], protocols: ['range', 'sticky'] }).isAnswered).toBe(
      true,
    );
    expect(groups.state()).toBe('Stable');
    const changed = groups.join({ instance: 'one', protocols: ['sticky', 'range'] });
    expect(changed.answer).toMatchObject({ generationId: 2, protocolName: 'sticky' });
    expect(groups.state()).toBe('CompletingRebalance');
  });

  test('remain members during a rebalance until their session expires', () => {
    const groups = new SimulatedGroups();
    const [leader, away] = groups.stable(2, { sessionTimeoutMs: 10 * MINUTE, rebalanceTimeoutMs: MINUTE }, INSTANCES);
    const joining = groups.join({ memberId: leader!.memberId, instance: 'one', sessionTimeoutMs: 10 * MINUTE });
    groups.advance(MINUTE);
    expect(joining.answer.members.map(({ memberId }) => memberId)).toEqual([leader?.memberId, away?.memberId]);
  });

  test('survive a change of coordinator', () => {
    const groups = new SimulatedGroups();
    groups.stable(2, {}, INSTANCES);
    const back = groups.join({ instance: 'two' });
    groups.moveCoordinator();
    expect(groups.heartbeat(joinedAs(back, { instance: 'two' }))).toBe(0);
    expect(
      groups
        .describe()
        .members.map(({ groupInstanceId }) => groupInstanceId)
        .sort(),
    ).toEqual(INSTANCES);
  });

  test('with an unused group instance id are unknown', () => {
    const groups = new SimulatedGroups();
    const [leader] = groups.stable(1);
    expect(groups.heartbeat({ ...leader!, instance: 'ghost' })).toBe(25);
  });
});
