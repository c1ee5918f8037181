import { execSync } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { until } from '../../test/support/until.ts';
import { SimulatedClock } from './simulated-clock.ts';
import { SpareFiles } from './spare-files.ts';

const openNulls = (): number =>
  readdirSync('/proc/self/fd').filter(
    (name) => statSync(`/proc/self/fd/${name}`, { throwIfNoEntry: false })?.rdev === statSync('/dev/null').rdev,
  ).length;

const hasHighLimit = process.platform === 'linux' && Number(execSync('ulimit -n', { encoding: 'utf8' })) > 16_000;

(hasHighLimit ? test : test.skip)('far from the limit, spare files are opened after the start', async () => {
  const [files, clock, before] = [new SpareFiles(), new SimulatedClock(), openNulls()];
  files.hold(clock);
  expect(openNulls()).toBe(before + 1);
  clock.advance(1_000);
  await until(() => openNulls() === before + 64);
  files.release();
  // A file that is still being opened is closed when it arrives.
  await until(() => openNulls() === before);
});
