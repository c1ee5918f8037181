import { expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import { combineBatches, type StateBatch } from './state-batches.ts';

const batch = fc
  .tuple(fc.nat(40), fc.integer({ min: -2, max: 15 }), fc.constantFrom(0, 2, 3, 4), fc.nat(3))
  .map(([firstOffset, more, deliveryState, deliveryCount]) => ({
    ...{ firstOffset, lastOffset: firstOffset + more, deliveryState, deliveryCount },
  }));

const rankOf = ({ deliveryCount, deliveryState }: StateBatch): number => 10 * deliveryCount + deliveryState;

const ranksAt = (batches: readonly StateBatch[], offset: number): number[] =>
  batches.filter(({ firstOffset, lastOffset }) => firstOffset <= offset && offset <= lastOffset).map(rankOf);

test('each offset from the start on keeps its highest delivery count and state, in as few batches as possible', async () => {
  await fc.assert(
    fc.property(fc.array(batch, { maxLength: 12 }), fc.nat(20), (batches, startOffset) => {
      const combined = combineBatches(batches, startOffset);
      for (let offset = 0; offset < 60; offset++) {
        const given = offset < startOffset ? [] : ranksAt(batches, offset);
        expect(ranksAt(combined, offset)).toEqual(given.length === 0 ? [] : [Math.max(...given)]);
      }
      for (const [i, next] of combined.slice(1).entries()) {
        const before = combined[i] as StateBatch;
        expect(next.firstOffset - before.lastOffset).toBeGreaterThan(rankOf(before) === rankOf(next) ? 1 : 0);
      }
    }),
  );
});
