import { describe, expect, test } from '@jest/globals';
import { systemClock } from './clock.ts';
import { SimulatedClock } from './simulated-clock.ts';
import { awaitInSlices, inSlices, mapInSlices, pauseIfDue } from './in-slices.ts';

describe('inSlices', () => {
  const seen: string[] = [];
  const turns: (() => void)[] = [];
  const clock = new SimulatedClock(undefined, (then) => void turns.push(then));

  function* steps(count: number, ms: number): Generator<void, void, undefined> {
    for (let i = 0; i < count; i++) {
      seen.push(`step ${i}`);
      clock.advance(ms);
      yield;
    }
  }

  test('completes short work synchronously', () => {
    expect(inSlices(clock, steps(100, 0))).toBeUndefined();
    expect(seen.splice(0)).toHaveLength(100);
    expect(turns).toHaveLength(0);
  });

  test('splits long work over several turns of the event loop, and resolves at its end', async () => {
    const result = inSlices(clock, steps(5, 3));
    while (turns.length > 0) {
      seen.push('others');
      for (const then of turns.splice(0)) then();
      await Promise.resolve();
    }
    await result;
    expect(seen.splice(0)).toEqual(['step 0', 'step 1', 'others', 'step 2', 'step 3', 'others', 'step 4']);
  });

  test('throws or rejects if the work fails', async () => {
    function* failing(ms: number): Generator<void, void, undefined> {
      clock.advance(ms);
      yield;
      throw new Error('no');
    }
    expect(() => inSlices(clock, failing(0))).toThrow('no');
    const later = inSlices(clock, failing(10));
    for (const then of turns.splice(0)) then();
    await expect(later).rejects.toThrow('no');
  });
});

const numbers = (length: number): number[] => Array.from({ length }, (_, i) => i);

describe('awaitInSlices', () => {
  test('starts all calls of a short list at once', async () => {
    const started: number[] = [];
    const result = awaitInSlices(new SimulatedClock(), numbers(3), async (i) => started.push(i));
    expect(started).toEqual([0, 1, 2]);
    expect(await result).toEqual([1, 2, 3]);
  });

  test('lets other work run during a long list, and keeps the order', async () => {
    let started = 0;
    const startedAtTurns: number[] = [];
    const clock = new SimulatedClock(undefined, (then) => {
      startedAtTurns.push(started);
      setImmediate(then);
    });
    const call = async (): Promise<number> => {
      clock.advance(1);
      return started++;
    };
    expect(await awaitInSlices(clock, numbers(10), call)).toEqual(numbers(10));
    expect(startedAtTurns).toEqual([4, 8]);
  });

  test('starts later slices while a call waits', async () => {
    let release = (): void => {};
    const released = new Promise<void>((done) => (release = done));
    const call = async (i: number): Promise<number> => {
      if (i === 249) release();
      if (i % 100 === 0) await released;
      return i;
    };
    expect(await awaitInSlices(systemClock, numbers(250), call)).toEqual(numbers(250));
  });
});

test('concurrent computations divide the time of a turn', async () => {
  const steps = 1_000;
  let nowMs = 0;
  const clock = { ...systemClock, elapsed: () => nowMs };
  const all = numbers(50).map(async () => mapInSlices(clock, numbers(steps), () => (nowMs += 0.01)));
  expect(nowMs).toBeLessThan(50);
  expect((await Promise.all(all)).flat()).toHaveLength(50 * steps);
});

test.each([
  { othersMs: 0, steps: 1 },
  { othersMs: 2, steps: 2 },
  { othersMs: 10, steps: 4 },
])('pauseIfDue allows $steps steps of 1 ms after $othersMs ms of other work', async ({ othersMs, steps }) => {
  const turns: (() => void)[] = [];
  const clock = new SimulatedClock(undefined, (then) => void turns.push(then));
  const first = pauseIfDue(clock);
  clock.advance(othersMs);
  for (const then of turns.splice(0)) then();
  await first;
  let made = 0;
  do clock.advance(1);
  while (++made < 100 && pauseIfDue(clock) === undefined);
  expect(made).toBe(steps);
});
