import { expect, test } from '@jest/globals';
import { silentLogger, SimulatedClock } from '../../base/index.ts';
import { MemoryStore } from '../../adapters/object-store/index.ts';
import { Holds } from './holds.ts';

const DAY_MS = 24 * 3600_000;

test('a delay neither weakens a full hold nor extends it', async () => {
  const clock = new SimulatedClock();
  const holds = new Holds(new MemoryStore(clock), clock, silentLogger);
  await holds.place('full', 'a copy');
  clock.advance(6 * DAY_MS);
  await holds.place('delay', 'a reboot');
  for (const value of ['full', 'delay', 'delay', undefined]) {
    expect(await holds.read()).toEqual({ ok: true, value });
    clock.advance(DAY_MS);
  }
});
