import { expect, test } from '@jest/globals';
import { atOnce } from '../../base/index.ts';
import { fc } from '../../../test/support/fast-check.ts';
import { NOTHING, type Assignment } from './share-group.ts';
import { assignShared } from './simple-assignor.ts';

const topicsOf = (counts: readonly number[]): Assignment =>
  new Map(counts.map((length, i) => [`t${i}`, new Set(Array.from({ length }, (_, partition) => partition))]));

const names = (assignment: Assignment): string[] =>
  [...assignment].flatMap(([topicId, partitions]) => [...partitions].map((partition) => `${topicId}-${partition}`));

function assign(count: number, topics: Assignment, previous = new Map<string, Assignment>()) {
  const members = Array.from({ length: count }, (_, i) => ({
    memberId: `m${i}`,
    topicIds: [...topics.keys()],
    previous: previous.get(`m${i}`) ?? NOTHING,
  }));
  return atOnce(assignShared(members, topics));
}

const partitionCounts = fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 1, maxLength: 3 });
const memberCount = fc.integer({ min: 1, max: 30 });

test('after any change of the members, every partition has a member and the members have nearly equal shares', async () => {
  await fc.assert(
    fc.property(partitionCounts, memberCount, memberCount, (counts, before, after) => {
      const topics = topicsOf(counts);
      const shares = [...assign(after, topics, assign(before, topics)).values()].map(names);
      expect(new Set(shares.flat())).toEqual(new Set(names(topics)));
      const sizes = shares.map(({ length }) => length);
      expect(Math.min(...sizes)).toBeGreaterThanOrEqual(Math.max(1, Math.max(...sizes) - 1));
    }),
  );
});

test('a new member takes only its share from the others', () => {
  const topics = topicsOf([12]);
  const before = assign(3, topics);
  const after = assign(4, topics, before);
  for (const [memberId, previous] of before)
    expect(names(after.get(memberId) ?? NOTHING).filter((name) => names(previous).includes(name))).toHaveLength(3);
});

test('members with different subscriptions get only their topics', () => {
  const members = [['t0'], ['t0', 't1']].map((topicIds, i) => ({ memberId: `m${i}`, topicIds, previous: NOTHING }));
  expect([...atOnce(assignShared(members, topicsOf([2, 1]))).values()].map(names)).toEqual([
    ['t0-0'],
    ['t0-1', 't1-0'],
  ]);
});

test('with different subscriptions, the work grows with the number of topics and not with its square', () => {
  const reads = (topicCount: number): number => {
    const topics = topicsOf(Array.from({ length: topicCount }, () => 1));
    let count = 0;
    class Counted extends Set<number> {
      override [Symbol.iterator](): SetIterator<number> {
        count++;
        return this.values();
      }
    }
    const previous = new Map([...topics.keys()].map((topicId) => [topicId, new Counted([0])]));
    const members = [0, 1].map((i) => ({ memberId: `m${i}`, topicIds: [...topics.keys()].slice(i), previous }));
    atOnce(assignShared(members, topics));
    return count;
  };
  expect(reads(100)).toBeLessThan(11 * reads(10));
});
