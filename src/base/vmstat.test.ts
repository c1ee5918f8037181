import { describe, expect, test } from '@jest/globals';
import { SimulatedClock } from './simulated-clock.ts';
import { Vmstat } from './vmstat.ts';

const vmstat = (dirty: number, writeback: number): string =>
  `nr_free_pages 1000\nnr_dirty ${dirty}\nnr_writeback ${writeback}\nnr_writeback_temp 5000\nnr_dirtied 99999\n` +
  'nr_dirty_threshold 100000\nnr_dirty_background_threshold 50000\n';

describe('writeback of the page cache is', () => {
  test.each([
    ['not active below the threshold of dirty pages', 30_000, 0, false],
    ['not active while only a few pages are written', 30_000, 200, false],
    ['active while many pages are written', 10_000, 5_000, true],
    ['active if it is about to start', 45_000, 0, true],
  ])('%s', (_, dirty, writeback, isActive) => {
    expect(new Vmstat(new SimulatedClock(), () => vmstat(dirty, writeback)).isWritingBack()).toBe(isActive);
  });

  test('checked at most ten times a second', () => {
    const clock = new SimulatedClock();
    let reads = 0;
    const state = new Vmstat(clock, () => vmstat(0, reads++ === 0 ? 5_000 : 0));
    expect([state.isWritingBack(), state.isWritingBack(), reads]).toEqual([true, true, 1]);
    clock.advance(100);
    expect([state.isWritingBack(), reads]).toEqual([false, 2]);
  });

  test('unknown if the system does not report it', () => {
    const clock = new SimulatedClock();
    let reads = 0;
    const state = new Vmstat(clock, () => {
      reads++;
      throw new Error('ENOENT');
    });
    expect(state.isWritingBack()).toBeUndefined();
    clock.advance(1_000);
    expect([state.isWritingBack(), reads]).toEqual([undefined, 1]);
    expect(new Vmstat(clock, () => 'nr_free_pages 1000\n').isWritingBack()).toBeUndefined();
  });
});

describe('evictions from the page cache are', () => {
  test.each([
    ['ten times a second during writeback', 5_000, 100],
    ['once a second otherwise', 0, 1_000],
  ])('checked %s', (_, writeback, intervalMs) => {
    const clock = new SimulatedClock();
    let pages = 1;
    const state = new Vmstat(clock, () => `${vmstat(0, writeback)}nr_inactive_file 10\npgsteal_file ${pages++}\n`);
    expect(state.eviction()).toEqual({ evictedBytes: 4_096, inactiveBytes: 40_960 });
    clock.advance(intervalMs - 1);
    expect(state.eviction()?.evictedBytes).toBe(4_096);
    clock.advance(1);
    expect(state.eviction()?.evictedBytes).toBe(8_192);
  });

  test('unknown on an older Linux', () => {
    expect(new Vmstat(new SimulatedClock(), () => vmstat(0, 0)).eviction()).toBeUndefined();
  });
});
