import { describe, expect, test } from '@jest/globals';
import { GROUP, joinedAs, MINUTE, SimulatedGroups } from '../simulated-groups-fixture.ts';

describe('joining a group', () => {
  test('a new member gets its member id first, and joins with it (KIP-394)', () => {
    const groups = new SimulatedGroups();
    const first = groups.join({ version: 4, clientId: 'billing' });
    expect(first.answer).toMatchObject({ errorCode: 79, members: [] });
    expect(first.answer.memberId).toMatch(
      /^billing-[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/,
    );
    const second = groups.join({ version: 4, memberId: first.answer.memberId });
    groups.advance(3000);
    expect(second.answer).toMatchObject({ errorCode: 0, memberId: first.answer.memberId, generationId: 1 });
  });

  test.each([0, 1, 2, 3])('in version %i a new member joins directly', (version) => {
    const groups = new SimulatedGroups();
    const joining = groups.join({ version });
    groups.advance(3000);
    expect(joining.answer).toMatchObject({ errorCode: 0, generationId: 1, leader: joining.answer.memberId });
  });

  test('an assigned member id expires after the session timeout', () => {
    const groups = new SimulatedGroups();
    const { memberId } = groups.join({ sessionTimeoutMs: 10_000 }).answer;
    groups.advance(10_000);
    expect(groups.join({ memberId }).answer).toMatchObject({ errorCode: 25, memberId });
  });

  test("a static member can't join with an id that was assigned to a dynamic one", () => {
    const groups = new SimulatedGroups();
    const { memberId } = groups.join().answer;
    expect(groups.join({ memberId, instance: 'one' }).answer).toMatchObject({ errorCode: -1, memberId: '' });
  });

  test('an unknown member id is rejected, whether or not the group exists', () => {
    const groups = new SimulatedGroups();
    expect(groups.join({ memberId: 'stranger' }).answer).toMatchObject({ errorCode: 25, memberId: 'stranger' });
    groups.stable(1);
    expect(groups.join({ memberId: 'stranger' }).answer).toMatchObject({ errorCode: 25, memberId: 'stranger' });
    expect(groups.state()).toBe('Stable');
  });

  test('an empty group id and session timeouts out of bounds are rejected', () => {
    const groups = new SimulatedGroups();
    expect(groups.join({ group: '' }).answer.errorCode).toBe(24);
    expect(groups.join({ sessionTimeoutMs: 5999 }).answer.errorCode).toBe(26);
    expect(groups.join({ sessionTimeoutMs: 1_800_001 }).answer.errorCode).toBe(26);
    expect(groups.log).toEqual([]);
  });

  test('strings too long for a record are rejected, and nothing is written', () => {
    const groups = new SimulatedGroups();
    const long = 'x'.repeat(32_768);
    for (const options of [
      { group: long },
      { clientId: long },
      { instance: long },
      { protocols: [long] },
      { protocolType: long },
    ])
      expect(groups.join({ ...options, version: 9 }).answer.errorCode).toBe(-1);
    expect(groups.log).toEqual([]);
  });

  test('an error response has a null protocol name from version 7, and an empty one before', () => {
    const groups = new SimulatedGroups();
    expect(groups.join({ version: 6, memberId: 'stranger' }).answer.protocolName).toBe('');
    expect(groups.join({ version: 7, memberId: 'stranger' }).answer.protocolName).toBeNull();
  });

  test('a new group is written before it has members', () => {
    const groups = new SimulatedGroups();
    groups.join();
    expect(groups.log).toEqual([
      {
        type: 'groupMetadata',
        groupId: GROUP,
        value: {
          protocolType: '',
          generation: 0,
          protocol: null,
          leader: null,
          currentStateTimestamp: groups.now,
          members: [],
        },
      },
    ]);
  });
});

describe('protocols', () => {
  test('a member without protocols or protocol type is rejected', () => {
    const groups = new SimulatedGroups();
    expect(groups.join({ protocols: [] }).answer.errorCode).toBe(23);
    expect(groups.join({ protocolType: '' }).answer.errorCode).toBe(23);
  });

  test('a member without a common protocol, or with another protocol type, is rejected', () => {
    const groups = new SimulatedGroups();
    groups.join({ version: 3, protocols: ['range', 'sticky'] });
    groups.join({ version: 3, protocols: ['sticky'] });
    expect(groups.join({ version: 3, protocols: ['range'] }).answer.errorCode).toBe(23);
    expect(groups.join({ version: 3, protocols: ['sticky'], protocolType: 'connect' }).answer.errorCode).toBe(23);
  });

  test('a member can join after the only member has left during the initial rebalance', () => {
    const groups = new SimulatedGroups();
    const { memberId } = groups.join().answer;
    groups.join({ memberId });
    groups.leave([{ memberId }]);
    expect(groups.state()).toBe('PreparingRebalance');
    const next = groups.enter({ protocols: ['sticky'] });
    groups.advance(6000);
    expect(next.answer).toMatchObject({ errorCode: 0, leader: next.answer.memberId });
  });

  test('the group selects the protocol that most members prefer among those that all support', () => {
    const groups = new SimulatedGroups();
    const joining = [
      ['range', 'sticky', 'mine'],
      ['sticky', 'range'],
      ['roundrobin', 'sticky', 'range'],
    ].map((protocols) => groups.join({ version: 7, instance: protocols[0] ?? '', protocols }));
    groups.advance(6000);
    expect(joining.map(({ answer }) => answer.protocolName)).toEqual(['sticky', 'sticky', 'sticky']);
    expect(joining[0]?.answer.protocolType).toBe('consumer');
  });

  // Measured with Apache Kafka 4.3: the iteration order of its HashMap decides a tie.
  test.each([
    [['range', 'roundrobin'], 'range'],
    [['sticky', 'cooperative-sticky'], 'sticky'],
  ])('a tie between %j is resolved as in Kafka', (protocols, chosen) => {
    const groups = new SimulatedGroups();
    const joining = groups.join({ version: 3, protocols });
    groups.join({ version: 3, protocols: [...protocols].reverse() });
    groups.advance(6000);
    expect(joining.answer.protocolName).toBe(chosen);
  });

  test('an empty group can change its protocol type', () => {
    const groups = new SimulatedGroups();
    const [member] = groups.stable(1);
    groups.leave([{ memberId: member?.memberId ?? '' }]);
    const joining = groups.enter({ protocolType: 'connect', version: 7 });
    groups.advance(3000);
    expect(joining.answer).toMatchObject({ errorCode: 0, protocolType: 'connect', generationId: 3 });
  });
});

describe('JoinGroup responses', () => {
  test('the first member is the leader, and only the leader gets all members and their metadata', () => {
    const groups = new SimulatedGroups();
    const one = groups.join({ version: 3, topics: ['orders'] });
    const two = groups.join({ version: 3, topics: ['payments'] });
    groups.advance(6000);
    expect(two.answer).toMatchObject({ leader: one.answer.memberId, members: [] });
    expect(one.answer.members.map(({ memberId }) => memberId)).toEqual([one.answer.memberId, two.answer.memberId]);
    expect(one.answer.members[1]?.metadata.toString('latin1')).toContain('payments');
  });

  test("member metadata does not share memory with the request's buffer", () => {
    const groups = new SimulatedGroups();
    const frame = Buffer.from('metadata');
    const joining = groups.join({ version: 3, metadata: frame });
    frame.fill(0);
    groups.advance(3000);
    expect(joining.answer.members[0]?.metadata.toString()).toBe('metadata');
  });
});

describe('the maximum group size', () => {
  test('limits the members that have joined during a rebalance', () => {
    const groups = new SimulatedGroups({ maxSize: 2 });
    groups.join({ version: 3 });
    groups.join({ version: 3 });
    expect(groups.join({ version: 3 }).answer).toMatchObject({ errorCode: 81, memberId: '' });
  });

  test('a full stable group rejects new members, but its members can rejoin', () => {
    const groups = new SimulatedGroups({ maxSize: 2 });
    const [leader] = groups.stable(2);
    expect(groups.join({ version: 3 }).answer.errorCode).toBe(81);
    expect(groups.state()).toBe('Stable');
    groups.join({ memberId: leader?.memberId ?? '' });
    expect(groups.state()).toBe('PreparingRebalance');
  });

  test('a group too large for its new coordinator is rebalanced, and the last members to rejoin are rejected', () => {
    const groups = new SimulatedGroups();
    const [one, two, three] = groups.stable(3);
    const small = { ...groups.config, maxSize: 2 };
    const moved = new SimulatedGroups(small);
    moved.log.push(...groups.log);
    moved.elapsed = groups.elapsed;
    moved.moveCoordinator();
    expect(moved.state()).toBe('PreparingRebalance');
    const seats = [one, two].map((member) => moved.join({ memberId: member?.memberId ?? '' }));
    expect(moved.join({ memberId: three?.memberId ?? '' }).answer.errorCode).toBe(81);
    moved.advance(MINUTE);
    expect(seats.map((joining) => joinedAs(joining).generationId)).toEqual([2, 2]);
  });
});

describe('rejoining', () => {
  test('a follower with unchanged metadata gets the current generation', () => {
    const groups = new SimulatedGroups();
    const [leader, follower] = groups.stable(2);
    expect(groups.join({ memberId: follower?.memberId ?? '' }).answer).toMatchObject({
      errorCode: 0,
      generationId: 1,
      leader: leader?.memberId,
      members: [],
    });
    expect(groups.state()).toBe('Stable');
  });

  test('a follower with changed metadata triggers a rebalance, and a leader always does', () => {
    const groups = new SimulatedGroups();
    const [, follower] = groups.stable(2);
    groups.join({ memberId: follower?.memberId ?? '', topics: ['payments'] });
    expect(groups.state()).toBe('PreparingRebalance');
    const others = new SimulatedGroups();
    const [leader] = others.stable(2);
    others.join({ memberId: leader?.memberId ?? '' });
    expect(others.state()).toBe('PreparingRebalance');
  });

  test('before SyncGroup, unchanged metadata gets the same response again, which for the leader lists all members', () => {
    const groups = new SimulatedGroups();
    const one = groups.enter();
    groups.enter();
    groups.advance(6000);
    const again = groups.join({ memberId: one.answer.memberId });
    expect(again.answer).toEqual(one.answer);
    expect(groups.state()).toBe('CompletingRebalance');
    const changed = groups.join({ memberId: one.answer.memberId, topics: ['payments'] });
    expect(changed.isAnswered).toBe(false);
    expect(groups.state()).toBe('PreparingRebalance');
  });

  test('after a repeated request, the first one is answered with REBALANCE_IN_PROGRESS', () => {
    const groups = new SimulatedGroups();
    const first = groups.enter();
    groups.advance(1000);
    const { memberId } = groups.soft.classic.get(GROUP)?.members.values().next().value ?? { memberId: '' };
    const second = groups.join({ memberId });
    expect(first.answer).toMatchObject({ errorCode: 27, memberId });
    groups.advance(5000);
    expect(second.answer).toMatchObject({ errorCode: 0, generationId: 1 });
  });
});
