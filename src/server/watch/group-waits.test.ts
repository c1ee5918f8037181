import { expect, test } from '@jest/globals';
import { GroupWaits } from './group-waits.ts';
import { MemoryBudget } from './memory-budget.ts';
import type { WatchedBroker } from './watched-broker.ts';

const request = { groupId: 'kitchen', memberId: 'first', sessionTimeoutMs: 45_000 };
const sender = { client: 'cook', clientId: 'cook', connection: 1 };

function watched() {
  const time = { nowMs: 0 };
  const waits = new GroupWaits(
    new MemoryBudget(100_000),
    () => ({ clock: { now: () => time.nowMs } }) as WatchedBroker,
  );
  const kindsAt = (nowMs: number): string[] => {
    time.nowMs = nowMs;
    return waits.list(new Set([sender.connection])).map(({ fact }) => fact.kind);
  };
  return { waits, kindsAt };
}

test('a join counts as a wait once it takes longer than an ordinary rebalance, and until its response', () => {
  const { waits, kindsAt } = watched();
  waits.requested(sender, 'JoinGroup', request);
  expect([kindsAt(6_000), kindsAt(11_000)]).toEqual([[], ['rebalance']]);
  waits.replied(sender.connection, request, 'first');
  expect(kindsAt(12_000)).toEqual([]);
});

test('a member without a connection counts only for its session timeout, because its coordinator can have moved', () => {
  const { waits, kindsAt } = watched();
  waits.requested(sender, 'JoinGroup', request);
  waits.replied(sender.connection, request, 'first');
  waits.requested({ ...sender, connection: 2 }, 'JoinGroup', { ...request, memberId: 'second' });
  expect([1_000, 3_000, 46_000].map(kindsAt)).toEqual([[], ['disconnected member'], []]);
});
