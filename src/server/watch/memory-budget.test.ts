import { expect, test } from '@jest/globals';
import { MemoryBudget } from './memory-budget.ts';

const LARGE = { bytes: 10_000 };

test('maps share one limit, and lose the entries that were unused for longest', () => {
  const budget = new MemoryBudget(50_000);
  let drops = 0;
  const first = budget.map<number>(() => LARGE);
  const second = budget.map<number>(
    () => LARGE,
    () => drops++,
  );
  first.set('used', 0);
  for (let at = 1; at <= 100; at++) {
    second.set(`key-${at}`, at);
    first.get('used');
    expect(first.size + second.size).toBeLessThan(5);
  }
  expect([first.values(), second.values().at(-1)]).toEqual([[0], 100]);
  expect(drops).toBeGreaterThan(0);
});

test('an entry that is set again or deleted frees its part of the budget', () => {
  const map = new MemoryBudget(50_000).map<number>(() => LARGE);
  map.set('kept', 0);
  for (let at = 0; at < 100; at++) {
    map.set('changed', at);
    map.set(`key-${at}`, at);
    map.delete(`key-${at}`);
  }
  expect(map.entries()).toEqual([
    ['kept', 0],
    ['changed', 99],
  ]);
});
