import { expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import { recordsOf } from '../../../test/support/hunted-runs.ts';
import { accountFor } from './amounts.ts';
import type { Trace } from './trace.ts';

function amountsFor(all: number[], excess: number, effect: Parameters<typeof accountFor>[2]): number[] | undefined {
  const inputs = recordsOf('orders', all.map(String));
  const amounts = new Map(inputs.map((input) => [input, Number(input.content)]));
  const traces = inputs.map((input) => ({ input }) as Trace);
  return accountFor({ right: 0, excess, amounts, isCount: false }, traces, effect)?.map(({ input }) => +input.content);
}

const sumOf = (amounts: readonly number[]): number => amounts.reduce((sum, each) => sum + each, 0);

test('records account for a difference exactly if some of them add up to it', async () => {
  const amounts = fc.array(fc.integer({ min: -20, max: 60 }), { maxLength: 7 });
  await fc.assert(
    fc.property(amounts, fc.integer({ min: 1, max: 90 }), (all, lack) => {
      const subsets = all.reduce<number[][]>((sets, each) => [...sets, ...sets.map((set) => [...set, each])], [[]]);
      const found = amountsFor(all, -lack, 'left out');
      expect(found && sumOf(found)).toBe(subsets.some((set) => sumOf(set) === lack) ? lack : undefined);
    }),
  );
});

test.each([
  [[10, 7], 21, 'once more', undefined],
  [[10, 7], 21, 'several times', [7]],
  [[10, 7], 13, 'several times', undefined],
  [[10, 7], -7, 'several times', undefined],
  [[0.1, 0.2, 5], 0.3, 'once more', [0.1, 0.2]],
] as const)('of the amounts %j, an excess of %d by applying them %s comes from %j', (all, excess, effect, expected) => {
  expect(amountsFor([...all], excess, effect)).toEqual(expected);
});
