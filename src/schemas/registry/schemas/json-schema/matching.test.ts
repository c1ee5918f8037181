import { expect, test } from '@jest/globals';
import { fc } from '../../../../../test/support/fast-check.ts';
import { canPairAll, type Member } from './matching.ts';

const SIZE = 5;
const members = (count: number): Member[] => Array.from({ length: count }, (_, index) => [`${index}`, { kind: 'any' }]);

const byTryingAll = ([first, ...rest]: number[][], taken: readonly number[]): boolean =>
  first?.some((column) => !taken.includes(column) && byTryingAll(rest, [...taken, column])) ?? true;

test('members are paired whenever that is possible', async () => {
  const tables = fc.array(fc.array(fc.nat(SIZE - 1), { minLength: 1, maxLength: 3 }), {
    minLength: 3,
    maxLength: SIZE,
  });
  await fc.assert(
    fc.property(tables, (table) => {
      const fits = ([row]: Member, [column]: Member): boolean => table[Number(row)]?.includes(Number(column)) === true;
      expect(canPairAll(members(table.length), members(SIZE), fits)).toBe(byTryingAll(table, []));
    }),
  );
});
