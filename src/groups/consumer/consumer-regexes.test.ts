import { expect, test } from '@jest/globals';
import { MINUTE, SimulatedGroups } from '../simulated-groups-fixture.ts';

function withTopics(...names: string[]): SimulatedGroups {
  const groups = new SimulatedGroups();
  for (const name of names) groups.topics.set(name, 1);
  return groups;
}

test('matching topics are resolved after the heartbeat, and assigned with the next one', () => {
  const groups = withTopics('orders-eu', 'orders-us', 'payments', 'my-orders-eu');
  expect(groups.assigned(groups.beat({ regex: 'orders-.*' }))).toEqual({});
  groups.advance(0);
  expect(groups.assigned(groups.beat({ epoch: 1 }))).toEqual({ 'orders-eu': [0], 'orders-us': [0] });
  expect(groups.consumerGroup().members).toMatchObject([
    { subscribedTopicRegex: 'orders-.*', subscribedTopicNames: [] },
  ]);
});

test('an invalid expression is rejected with its syntax error', () => {
  const groups = withTopics();
  expect(groups.beat({ regex: '(' })).toMatchObject({
    errorCode: 128,
    errorMessage: 'SubscribedTopicRegex `(` is not a valid regular expression: missing closing ).',
  });
  expect(groups.log).toEqual([]);
});

test('a heartbeat resolves new topics, at most once in ten seconds', () => {
  const groups = withTopics('orders-eu');
  groups.beat({ regex: 'orders-.*' });
  groups.advance(0);
  groups.beat({ epoch: 1 });
  groups.topics.set('orders-us', 1);
  groups.beat({ epoch: 2 });
  groups.advance(0);
  expect(groups.assigned(groups.beat({ epoch: 2 }))).toBeUndefined();
  groups.advance(10_001);
  groups.beat({ epoch: 2 });
  groups.advance(0);
  expect(groups.assigned(groups.beat({ epoch: 2 }))).toEqual({ 'orders-eu': [0], 'orders-us': [0] });
});

test('expressions are resolved again after the refresh interval', () => {
  const groups = withTopics('orders-eu');
  groups.beat({ regex: 'orders-.*' });
  groups.advance(0);
  groups.beat({ epoch: 1 });
  const written = groups.log.length;
  for (let i = 0; i < 21; i++) {
    groups.advance(MINUTE / 2);
    groups.beat({ epoch: 2 });
  }
  groups.advance(0);
  expect(groups.log.slice(written)).toMatchObject([{ type: 'consumerGroupRegex', value: { topics: ['orders-eu'] } }]);
});

test('an expression is removed with its last subscriber', () => {
  const groups = withTopics('orders-eu');
  groups.beat({ regex: 'orders-.*' });
  groups.advance(0);
  groups.beat({ memberId: 'b', topics: ['orders-eu'] });
  groups.beat({ epoch: -1 });
  expect([...(groups.storedConsumerGroup()?.regexes.keys() ?? [])]).toEqual([]);
  expect(groups.hard).toEqual(groups.replayed());
});

test('matching takes linear time for every expression', () => {
  const groups = withTopics('a'.repeat(200));
  groups.beat({ regex: '(a*)*b' });
  groups.advance(0);
  expect(groups.assigned(groups.beat({ epoch: 1 }))).toEqual(undefined);
});

test('expressions and their matches survive a restart', () => {
  const groups = withTopics('orders-eu');
  groups.beat({ regex: 'orders-.*' });
  groups.advance(0);
  groups.beat({ epoch: 1 });
  groups.moveCoordinator();
  expect(groups.beat({ epoch: 2 })).toMatchObject({ errorCode: 0, memberEpoch: 2, assignment: null });
});
