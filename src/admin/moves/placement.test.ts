import { expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import { byPartition } from '../../client/partitions.ts';
import { planBalance, planDrain, type Move, type Placed } from './placement.ts';

const BROKERS = [1, 2, 3, 4, 5, 6];
const anyPartitions = fc
  .array(
    fc.record({
      topic: fc.constantFrom('a', 'b', 'c'),
      replicas: fc.shuffledSubarray([1, 2, 3, 4], { minLength: 1, maxLength: 3 }),
    }),
    { maxLength: 60, size: 'max' },
  )
  .map((all) => all.map((each, partition) => ({ ...each, partition })));

function applied(partitions: readonly Placed[], moves: readonly Move[]): Placed[] {
  for (const { from, to } of moves) expect(new Set(to).size).toBe(from.length);
  const moveOf = byPartition(moves);
  return partitions.map((each) => ({ ...each, replicas: moveOf(each)?.to ?? each.replicas }));
}

function spread(partitions: readonly Placed[]): number {
  const counts = BROKERS.map((id) => partitions.filter(({ replicas }) => replicas.includes(id)).length);
  return Math.max(...counts) - Math.min(...counts);
}

test('after balancing, brokers differ by at most one replica, and a second plan is empty', async () => {
  const targets = new Map(BROKERS.map((id) => [id, null]));
  await fc.assert(
    fc.property(anyPartitions, (before) => {
      const after = applied(before, planBalance(before, targets));
      expect(spread(after)).toBeLessThanOrEqual(1);
      expect(spread(after.filter(({ topic }) => topic === 'a'))).toBeLessThanOrEqual(1);
      expect(planBalance(after, targets)).toEqual([]);
    }),
  );
});

test('balancing puts the replicas of a partition into different racks, and draining keeps them there', async () => {
  const inRacks = (ids: readonly number[]) => new Map(ids.map((id) => [id, `rack ${id % 3}`]));
  await fc.assert(
    fc.property(anyPartitions, (before) => {
      const balanced = applied(before, planBalance(before, inRacks(BROKERS)));
      const drained = applied(balanced, planDrain(balanced, inRacks([3, 4, 5, 6]), [1, 2]));
      for (const { replicas } of [...balanced, ...drained])
        expect(new Set(inRacks(replicas).values()).size).toBe(replicas.length);
      expect(drained.filter(({ replicas }) => replicas.some((id) => id < 3))).toEqual([]);
    }),
  );
});

test('balancing spreads the preferred leaders', () => {
  const before = [0, 1, 2].map((partition) => ({ topic: 'a', partition, replicas: [1, 2, 3] }));
  const after = applied(before, planBalance(before, new Map([1, 2, 3].map((id) => [id, null]))));
  expect(after.map(({ replicas }) => replicas[0]).sort()).toEqual([1, 2, 3]);
});
