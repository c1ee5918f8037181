import { describe, expect, test } from '@jest/globals';
import { SimulatedClock } from './simulated-clock.ts';
import { Writeback } from './writeback.ts';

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
    expect(new Writeback(new SimulatedClock(), () => vmstat(dirty, writeback)).isActive()).toBe(isActive);
  });

  test('checked at most ten times a second', () => {
    const clock = new SimulatedClock();
    let reads = 0;
    const writeback = new Writeback(clock, () => vmstat(0, reads++ === 0 ? 5_000 : 0));
    expect([writeback.isActive(), writeback.isActive(), reads]).toEqual([true, true, 1]);
    clock.advance(100);
    expect([writeback.isActive(), reads]).toEqual([false, 2]);
  });

  test('unknown if the system does not report it', () => {
    const clock = new SimulatedClock();
    let reads = 0;
    const writeback = new Writeback(clock, () => {
      reads++;
      throw new Error('ENOENT');
    });
    expect(writeback.isActive()).toBeUndefined();
    clock.advance(1_000);
    expect([writeback.isActive(), reads]).toEqual([undefined, 1]);
    expect(new Writeback(clock, () => 'nr_free_pages 1000\n').isActive()).toBeUndefined();
  });
});
