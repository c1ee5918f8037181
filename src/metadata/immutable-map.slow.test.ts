import { expect, test } from '@jest/globals';
import { fc } from '../../test/support/fast-check.ts';
import { bytesKept } from '../base/collected-heap-fixture.ts';
import { ImmutableMap } from './immutable-map.ts';

test('behaves like a Map, and earlier states do not change', async () => {
  const change = fc.record({
    key: fc.nat(150).map(String),
    value: fc.option(fc.integer()),
    next: fc.constantFrom('go on', 'keep', 'new draft'),
  });
  await fc.assert(
    fc.property(fc.array(change, { minLength: 100 }), (changes) => {
      const plain = new Map<string, number>();
      const states: [ImmutableMap<number>, [string, number][]][] = [];
      let draft = ImmutableMap.empty<number>().draft();
      for (const { key, value, next } of changes) {
        if (value === null) plain.delete(key);
        else plain.set(key, value);
        draft.set(key, value ?? undefined);
        if (next === 'go on') continue;
        const map = draft.toMap();
        if (next === 'new draft') draft = map.draft();
        states.push([map, [...plain].sort()]);
      }
      for (const [each, expected] of states) {
        expect([...each.entries()].sort()).toEqual(expected);
        expect(each.size).toBe(expected.length);
      }
    }),
  );
});

test('deleted entries do not occupy memory', () => {
  const maps: ImmutableMap<number>[] = [];
  const kept = bytesKept(() => {
    for (let each = 0; each < 10; each++) {
      const draft = ImmutableMap.empty<number>().draft();
      for (let i = 0; i < 10_000; i++) for (const value of [i, undefined]) draft.set(`topic-${i}`, value);
      maps.push(draft.toMap());
    }
  });
  expect(maps.every(({ size }) => size === 0)).toBe(true);
  expect(kept).toBeLessThan(500_000);
});
