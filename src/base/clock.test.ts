import { describe, expect, test } from '@jest/globals';
import { bytesKept } from './collected-heap-fixture.ts';
import { every, SimulatedClock, systemClock } from './index.ts';
import { oncePerTurn, withAnyDelay } from './clock.ts';

describe('a delay above the maximum of a timer', () => {
  test('ends at its time', () => {
    const clock = new SimulatedClock();
    const after = withAnyDelay((delayMs, then) => {
      expect(delayMs).toBeLessThanOrEqual(100);
      return clock.after(delayMs, then);
    }, 100);
    const fired: number[] = [];
    for (const delayMs of [100, 250, 300]) after(delayMs, () => fired.push(clock.elapsed()));
    clock.advance(1_000);
    expect(fired).toEqual([100, 250, 300]);
  });

  test('can be cancelled after the first of its timers', () => {
    const clock = new SimulatedClock();
    let fired = 0;
    const timer = withAnyDelay((delayMs, then) => clock.after(delayMs, then), 100)(250, () => fired++);
    clock.advance(150);
    timer.cancel();
    clock.advance(1_000);
    expect(fired).toBe(0);
  });
});

describe('the simulated clock', () => {
  test('fires due timers in the order of their time, then of their creation, including those created meanwhile', () => {
    const clock = new SimulatedClock(1_000);
    const fired: string[] = [];
    clock.after(20, () => fired.push(`b at ${clock.now()}`));
    clock.after(10, () => {
      fired.push(`a at ${clock.now()}`);
      clock.after(5, () => fired.push(`c at ${clock.now()}`));
    });
    clock.after(20, () => fired.push(`d at ${clock.now()}`));
    clock.advance(20);
    expect(fired).toEqual(['a at 1010', 'c at 1015', 'b at 1020', 'd at 1020']);
  });

  test('a cancelled timer does not fire, and nothing fires before its time', () => {
    const clock = new SimulatedClock();
    let fired = 0;
    clock.after(10, () => fired++).cancel();
    clock.after(11, () => fired++);
    clock.advance(10);
    expect(fired).toBe(0);
    expect(clock.untilNext()).toBe(1);
    clock.advance(1);
    expect(fired).toBe(1);
    expect(clock.untilNext()).toBeUndefined();
  });

  test('setting the wall clock moves no timer', () => {
    const clock = new SimulatedClock(1_000_000);
    let fired = 0;
    clock.after(10, () => fired++);
    clock.setWallClock(40_000);
    expect([clock.now(), clock.elapsed(), fired]).toEqual([1_040_000, 0, 0]);
    clock.setWallClock(-500_000);
    clock.advance(10);
    expect([clock.now(), clock.elapsed(), fired]).toEqual([540_010, 10, 1]);
  });

  test('a periodic job runs until it is stopped', () => {
    const clock = new SimulatedClock();
    let done = 0;
    const stop = every(clock, 10, () => done++);
    clock.advance(35);
    expect(done).toBe(3);
    stop();
    clock.advance(100);
    expect(done).toBe(3);
  });

  test('a job that stops itself does not run again', () => {
    const clock = new SimulatedClock();
    let done = 0;
    const stop = every(clock, 10, () => {
      done++;
      stop();
    });
    clock.advance(100);
    expect(done).toBe(1);
  });
});

describe('the system clock', () => {
  test('runs end-of-turn callbacks after promises, fires timers, and elapsed time never goes back', async () => {
    const order: string[] = [];
    const before = systemClock.elapsed();
    await new Promise<void>((done) => {
      systemClock.endOfTurn(() => {
        order.push('end of turn');
        systemClock.after(1, done);
      });
      void Promise.resolve().then(() => order.push('promise'));
    });
    expect(order).toEqual(['promise', 'end of turn']);
    expect(systemClock.elapsed()).toBeGreaterThanOrEqual(before);
  });

  test('runs all end-of-turn callbacks before the promises that they resolve', async () => {
    const order: string[] = [];
    await new Promise<void>((done) => {
      systemClock.endOfTurn(() => {
        order.push('first');
        void Promise.resolve().then(() => order.push('promise of the first'));
        systemClock.endOfTurn(() => {
          order.push('the next turn');
          done();
        });
      });
      systemClock.endOfTurn(() => order.push('second'));
    });
    expect(order).toEqual(['first', 'second', 'promise of the first', 'the next turn']);
  });

  test('an end-of-turn callback that throws does not stop the others', () => {
    const turns: (() => void)[] = [];
    const endOfTurn = oncePerTurn((run) => turns.push(run));
    const order: string[] = [];
    endOfTurn(() => order.push('first'));
    endOfTurn(() => {
      throw new Error('second');
    });
    endOfTurn(() => order.push('third'));
    expect(turns).toHaveLength(1);
    expect(turns[0]).toThrow('second');
    expect(order).toEqual(['first']);
    expect(turns).toHaveLength(2);
    turns[1]?.();
    expect(order).toEqual(['first', 'third']);
  });

  test('a cancelled timer is freed, whatever its delay', () => {
    const kept = bytesKept(() => {
      for (let i = 0; i < 50_000; i++) systemClock.after(86_400_000 - i, () => undefined).cancel();
    });
    expect(kept).toBeLessThan(2_000_000);
  });
});
