import { describe, expect, test } from '@jest/globals';
import { RecordingLogger } from '../base/index.ts';
import { logGroupEvent } from './group-events.ts';
import { GROUP, joinedAs, MINUTE, SimulatedGroups, subscription } from './simulated-groups-fixture.ts';

/** The state changes since the last call, one line each. */
function changes(groups: SimulatedGroups): string[] {
  const logger = new RecordingLogger();
  for (const event of groups.events.splice(0)) logGroupEvent(logger, event);
  return logger.lines.map(({ message, fields: { groupId, from, to, generation, reason } }) => {
    expect([message, groupId]).toEqual(['group changed', GROUP]);
    return `${String(from)} -> ${String(to)} (${String(generation)}): ${String(reason)}`;
  });
}

describe('a classic group logs the reason of each state change', () => {
  test('a member joins, with the reason of its client', () => {
    const groups = new SimulatedGroups();
    const sessionTimeoutMs = 10 * MINUTE;
    const { memberId } = groups.join({ sessionTimeoutMs }).answer;
    groups.join({ memberId, sessionTimeoutMs, reason: 'the group is new' });
    groups.advance(2 * MINUTE);
    expect(changes(groups)).toEqual([
      `Empty -> PreparingRebalance (0): member ${memberId} joined; client reason: the group is new`,
      'PreparingRebalance -> CompletingRebalance (1): members that joined: 1',
      `CompletingRebalance -> PreparingRebalance (1): sync timeout of ${memberId}`,
      'PreparingRebalance -> Empty (2): members that joined: 0',
    ]);
  });

  test('the leader assigns', () => {
    const groups = new SimulatedGroups();
    groups.stable(2);
    expect(changes(groups).at(-1)).toBe('CompletingRebalance -> Stable (1): partitions were assigned');
  });

  test('a member leaves, and another does not rejoin', () => {
    const groups = new SimulatedGroups();
    const sessionTimeoutMs = 10 * MINUTE;
    const [leader, follower, silent] = groups.stable(3, { sessionTimeoutMs }).map(({ memberId }) => memberId);
    changes(groups);
    groups.leave([{ memberId: follower ?? '', reason: 'the consumer is being closed' }]);
    groups.join({ memberId: leader ?? '', sessionTimeoutMs });
    groups.advance(MINUTE);
    expect(changes(groups).slice(0, 3)).toEqual([
      `Stable -> PreparingRebalance (1): member ${follower} left; client reason: the consumer is being closed`,
      `PreparingRebalance -> PreparingRebalance (1): member ${leader} joined again; client reason: not provided`,
      `PreparingRebalance -> CompletingRebalance (2): members that joined: 1, removed because they did not: ${silent}`,
    ]);
  });

  test.each<[string, string, (groups: SimulatedGroups, memberId: string) => void]>([
    [
      'a member changes its subscription',
      'member ID changed its subscription; client reason: not provided',
      (groups, memberId) => void groups.join({ memberId, topics: ['payments'] }),
    ],
    [
      'the leader joins again',
      'member ID joined again; client reason: topics changed',
      (groups, memberId) => void groups.join({ memberId, reason: 'topics changed' }),
    ],
    ['a member sends no heartbeat', 'session timeout of ID', (groups) => groups.advance(10_000)],
  ])('%s', (_, reason, change) => {
    const groups = new SimulatedGroups();
    const [member] = groups.stable(1);
    const memberId = member?.memberId ?? '';
    changes(groups);
    change(groups, memberId);
    expect(changes(groups)[0]).toBe(`Stable -> PreparingRebalance (1): ${reason.replace('ID', memberId)}`);
  });

  test('a static member joins again without its member id', () => {
    const groups = new SimulatedGroups();
    const [leader, follower] = groups.stable(2, {}, ['one', 'two']).map(({ memberId }) => memberId);
    changes(groups);
    const { memberId } = groups.join({ instance: 'two', reason: 'the consumer was restarted' }).answer;
    const reason = (id: string | undefined, by: string): string => `member ${by} replaced the static member ${id}`;
    expect(changes(groups)).toEqual([
      `Stable -> Stable (1): ${reason(follower, memberId)}; client reason: the consumer was restarted`,
    ]);
    groups.join({ memberId: leader ?? '', instance: 'one' });
    changes(groups);
    groups.join({ instance: 'two' });
    const replaced = `PreparingRebalance -> PreparingRebalance (1): ${reason(memberId, 'ID')}; client reason: not provided`;
    expect(changes(groups)[0]?.replace(/two-[0-9a-f-]+ replaced/, 'ID replaced')).toBe(replaced);
  });

  test('a member does not rejoin, and neither does a static member, which remains', () => {
    const groups = new SimulatedGroups();
    const [, silent, leaving] = groups.stable(3, { sessionTimeoutMs: 10 * MINUTE }, ['one']);
    groups.leave([{ memberId: leaving?.memberId ?? '' }]);
    changes(groups);
    groups.advance(MINUTE);
    expect(changes(groups)).toEqual([
      `PreparingRebalance -> PreparingRebalance (1): join timeout of ${silent?.memberId}`,
    ]);
  });

  test('the group is larger than allowed when it is loaded', () => {
    const groups = new SimulatedGroups({ maxSize: 2 });
    groups.stable(2);
    changes(groups);
    Object.assign(groups.config, { maxSize: 1 });
    groups.moveCoordinator();
    expect(changes(groups)).toEqual(['Stable -> PreparingRebalance (1): the group has more members than allowed']);
  });
});

describe('a consumer group logs the reason of each state change', () => {
  test('members join, leave and time out; topics and subscriptions change', () => {
    const groups = new SimulatedGroups();
    groups.topics.set('orders', 2);
    groups.beat({ memberId: 'a' });
    expect(changes(groups)).toEqual(['Empty -> Stable (2): member a joined; client reason: not provided']);
    groups.beat({ memberId: 'b' });
    expect(changes(groups)).toEqual(['Stable -> Reconciling (3): member b joined; client reason: not provided']);
    groups.beat({ memberId: 'a', epoch: 2 });
    groups.beat({ memberId: 'a', epoch: 2, owns: { orders: [0] } });
    expect(changes(groups)).toEqual([]);
    groups.beat({ memberId: 'b', epoch: 3 });
    expect(changes(groups)).toEqual(['Reconciling -> Stable (3): all members have their partitions']);
    groups.topics.set('orders', 3);
    groups.beat({ memberId: 'a', epoch: 3 });
    expect(changes(groups)[0]).toMatch(/^Stable -> \w+ \(4\): subscribed topics changed$/);
    groups.beat({ memberId: 'a', epoch: 4, topics: ['payments'] });
    expect(changes(groups)[0]).toMatch(/ \(5\): member a changed its subscription; client reason: not provided$/);
    groups.beat({ memberId: 'b', epoch: -1 });
    expect(changes(groups)[0]).toMatch(/ \(6\): member b left; client reason: not provided$/);
    groups.advance(MINUTE);
    expect(changes(groups)[0]).toMatch(/ -> Empty \(7\): session timeout of a$/);
  });

  test('a static member leaves temporarily, and another member replaces it', () => {
    const groups = new SimulatedGroups();
    groups.topics.set('orders', 2);
    groups.beat({ memberId: 'a', instance: 'one' });
    changes(groups);
    groups.beat({ memberId: 'a', instance: 'one', epoch: -2 });
    expect(changes(groups)).toEqual(['Stable -> Reconciling (2): static member a left temporarily']);
    groups.beat({ memberId: 'b', instance: 'one' });
    const replaced = 'member b replaced the static member a; client reason: not provided';
    expect(changes(groups)).toEqual([`Reconciling -> Stable (2): ${replaced}`]);
  });

  test('a member with the classic protocol does not send SyncGroup in time', () => {
    const groups = new SimulatedGroups();
    groups.beat({ memberId: 'a' });
    const { memberId } = groups.enter({ rebalanceTimeoutMs: 5000 }).answer;
    changes(groups);
    groups.advance(5000);
    expect(changes(groups)[0]).toMatch(new RegExp(`: sync timeout of ${memberId}$`));
  });

  test('a member with the classic protocol does not join again in time', () => {
    const groups = new SimulatedGroups();
    groups.topics.set('orders', 2);
    groups.beat({ memberId: 'a' });
    const member = joinedAs(groups.enter({ rebalanceTimeoutMs: 5000 }));
    groups.sync(member);
    groups.beat({ memberId: 'b' });
    groups.heartbeat(member);
    changes(groups);
    groups.advance(5000);
    expect(changes(groups)[0]).toMatch(new RegExp(`: join timeout of ${member.memberId}$`));
  });
});

describe('the log reports the conversion of a group', () => {
  const toConsumer = 'the classic group was converted to a consumer group';
  const toClassic = 'the consumer group was converted to a classic group';

  test('with members, when one with the consumer protocol joins, and when the last of these leaves', () => {
    const groups = new SimulatedGroups();
    const metadata = subscription(['orders']);
    groups.enter({ metadata });
    changes(groups);
    groups.beat({ memberId: 'a' });
    expect(changes(groups)).toEqual([
      `PreparingRebalance -> PreparingRebalance (0): ${toConsumer}`,
      expect.stringMatching(/\(1\): member a joined; client reason: not provided$/),
    ]);
    groups.beat({ memberId: 'a', epoch: -1 });
    expect(changes(groups)).toEqual([
      `Stable -> Stable (1): ${toClassic}`,
      'Stable -> PreparingRebalance (1): member a left; client reason: not provided',
    ]);
  });

  test('without members, when one with the other protocol joins', () => {
    const groups = new SimulatedGroups();
    groups.beat({ memberId: 'a' });
    groups.beat({ memberId: 'a', epoch: -1 });
    changes(groups);
    const joining = groups.enter();
    expect(changes(groups)[0]).toBe(`Empty -> Empty (0): ${toClassic}`);
    groups.advance(3000);
    groups.leave([{ memberId: joining.answer.memberId }]);
    changes(groups);
    groups.beat({ memberId: 'a' });
    expect(changes(groups)[0]).toMatch(new RegExp(`^Empty -> Empty \\(\\d\\): ${toConsumer}$`));
  });
});
