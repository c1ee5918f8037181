import { describe, expect, jest, test } from '@jest/globals';
import { nextTurn, SimulatedClock } from '../../base/index.ts';
import { RequestMemory } from './request-memory.ts';

const MIB = 1024 * 1024;

describe('while unanswered requests use up queued.max.request.bytes', () => {
  function usedUp(): { clock: SimulatedClock; memory: RequestMemory } {
    const clock = new SimulatedClock();
    const memory = new RequestMemory(10 * MIB, clock);
    for (const bytes of [6 * MIB, 6 * MIB]) {
      expect(memory.take(bytes, false)).toBe(true);
      memory.begun(bytes);
    }
    return { clock, memory };
  }

  test('a request of up to 1 MiB is admitted, and a larger one is not', () => {
    const { memory } = usedUp();
    expect(memory.take(MIB + 1, false)).toBe(false);
    expect(memory.take(MIB, false)).toBe(true);
  });

  test('large requests are admitted in order, as far as responses have freed memory', async () => {
    const { clock, memory } = usedUp();
    const admitted = jest.fn();
    for (const name of ['first', 'second']) {
      const ask = (): void => void (memory.take(6 * MIB, false) ? admitted(name) : memory.await(ask));
      ask();
    }
    memory.ended(6 * MIB, false);
    await nextTurn(clock);
    expect(admitted.mock.calls).toEqual([['first']]);
    memory.ended(6 * MIB, false);
    await nextTurn(clock);
    expect(admitted.mock.calls).toEqual([['first'], ['second']]);
  });
});
