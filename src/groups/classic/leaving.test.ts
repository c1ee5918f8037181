import { describe, expect, test } from '@jest/globals';
import { GROUP, joinedAs, SimulatedGroups } from '../simulated-groups-fixture.ts';

describe('leaving a group', () => {
  test('triggers a rebalance', () => {
    const groups = new SimulatedGroups();
    const [leader, follower] = groups.stable(2);
    expect(groups.leave([leader!])).toEqual([0]);
    expect(groups.heartbeat(follower!)).toBe(27);
    expect(groups.join({ memberId: follower!.memberId }).answer).toMatchObject({
      generationId: 2,
      leader: follower?.memberId,
    });
  });

  test('the last member leaves an empty group in its next generation', () => {
    const groups = new SimulatedGroups();
    const [member] = groups.stable(1);
    groups.leave([member!]);
    expect(groups.describe()).toMatchObject({ groupState: 'Empty', protocolType: 'consumer', members: [] });
    expect(groups.log.at(-1)).toMatchObject({ value: { generation: 2, members: [] } });
  });

  test('several members can leave at once, by member id or group instance id, each with its own error', () => {
    const groups = new SimulatedGroups();
    const [one, two, three] = groups.stable(3, {}, ['a', 'b']);
    expect(
      groups.leave([
        { instance: 'a' },
        { instance: 'nobody' },
        { memberId: 'stranger' },
        { memberId: three!.memberId, instance: 'b' },
        { memberId: two!.memberId, instance: 'b' },
        { memberId: one!.memberId },
      ]),
    ).toEqual([0, 25, 25, 82, 0, 25]);
    expect(groups.describe().members.map(({ memberId }) => memberId)).toEqual([three?.memberId]);
  });

  test('responses repeat member id and group instance id', () => {
    const groups = new SimulatedGroups();
    groups.stable(1, {}, ['a']);
    const members = [{ memberId: '', groupInstanceId: 'a', reason: 'restart' }];
    expect(groups.request('leaveGroup', { groupId: GROUP, memberId: '', members }, { version: 5 }).answer).toEqual({
      errorCode: 0,
      members: [{ memberId: '', groupInstanceId: 'a', errorCode: 0 }],
    });
  });

  test('versions 0 to 2 have one member and one error', () => {
    const groups = new SimulatedGroups();
    const [member] = groups.stable(1);
    const leave = (memberId: string, groupId = GROUP): unknown =>
      groups.request('leaveGroup', { groupId, memberId, members: [] }, { version: 2 }).answer;
    expect(leave('stranger')).toEqual({ errorCode: 25 });
    expect(leave('stranger', 'none')).toEqual({ errorCode: 25 });
    expect(leave(member!.memberId)).toEqual({ errorCode: 0 });
    expect(groups.state()).toBe('Empty');
  });

  test('an empty group id is an error of the request, an unknown group an error of each member', () => {
    const groups = new SimulatedGroups();
    const members = [{ memberId: 'm', groupInstanceId: null, reason: null }];
    expect(groups.request('leaveGroup', { groupId: '', memberId: '', members }).answer).toEqual({
      errorCode: 24,
      members: [],
    });
    expect(groups.leave([{ memberId: 'm' }], 'none')).toEqual([25]);
  });

  test('pending JoinGroup and SyncGroup requests of a removed member get UNKNOWN_MEMBER_ID', () => {
    const groups = new SimulatedGroups();
    const [one, two] = groups.stable(2);
    const joining = groups.join({ memberId: one!.memberId });
    groups.leave([one!]);
    expect(joining.answer).toMatchObject({ errorCode: 25, memberId: '' });
    const again = groups.join({ memberId: two!.memberId });
    expect(joinedAs(again).generationId).toBe(2);

    const others = new SimulatedGroups();
    others.enter();
    const follower = others.enter();
    others.advance(6000);
    const syncing = others.sync(joinedAs(follower));
    others.leave([joinedAs(follower)]);
    expect(syncing.answer.errorCode).toBe(25);
  });

  test('an assigned member id can leave before it joins, and the rebalance no longer waits for it', () => {
    const groups = new SimulatedGroups();
    const [member] = groups.stable(1);
    const { memberId } = groups.join().answer;
    const joining = groups.join({ memberId: member!.memberId });
    expect(joining.isAnswered).toBe(false);
    expect(groups.leave([{ memberId }])).toEqual([0]);
    expect(joinedAs(joining).generationId).toBe(2);
  });

  test('a request without members changes nothing', () => {
    const groups = new SimulatedGroups();
    groups.stable(1);
    expect(groups.leave([])).toEqual([]);
    expect(groups.state()).toBe('Stable');
  });
});
