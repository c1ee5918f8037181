/**
 * Simulates power failures before some of the file changes of a scenario, and another one during the following start. Each seed
 * selects other operations, so that `STRIDE` consecutive seeds cover all of them. `OTTLA_POWER_LOSS_SEEDS=1-2000` sets the range
 * of seeds. `src/storage/recovery/power-loss.slow.test.ts` does the same with random operations on one log.
 */
import { expect, test } from '@jest/globals';
import { RecordingLogger } from '../../src/base/index.ts';
import { checkAfterCrash, crashedDisksOfScenario, type CrashedDisk } from './power-loss.ts';

const seedRange = process.env['OTTLA_POWER_LOSS_SEEDS'];
const [first, last] = (seedRange ?? '1-8').split('-').map(Number) as [number, number?];
const seeds = Array.from({ length: (last ?? first) - first + 1 }, (_, i) => first + i);
/** Distance between simulated power failures in file operations. */
const STRIDE = 101;
/** Approximate number of file changes during a start. */
const START_STEPS = 40;

async function check(crashedDisk: CrashedDisk, name: string, seed: number, again: number): Promise<CrashedDisk[]> {
  const logger = new RecordingLogger();
  try {
    const result = await checkAfterCrash(crashedDisk, { name, seed, isCut: (step) => step === again }, logger);
    const losses = logger.lines.filter(({ message }) => message.includes('an only replica has lost'));
    // Only this topic acknowledges records before a sync.
    expect(losses.filter(({ fields }) => fields?.['topic'] !== 'quick')).toEqual([]);
    return result;
  } catch (error) {
    const lines = logger.lines.map(({ level, message, fields }) => `${level} ${message} ${JSON.stringify(fields)}`);
    throw new Error([`${crashedDisk.name}: ${String(error)}`, ...lines].join('\n'), { cause: error });
  }
}

test.each(seeds)(
  'after a power failure, all acknowledged data exists, and consumers get only data that was written (seed %i)',
  async (seed) => {
    const offset = (seed * 5) % STRIDE;
    const { crashedDisks, renamed } = await crashedDisksOfScenario({
      name: `seed ${seed}`,
      seed: seed * 1_000_000,
      isCut: (step) => step % STRIDE === offset,
    });
    expect(crashedDisks.length * STRIDE).toBeGreaterThan(400);
    expect([...renamed].some((path) => path.endsWith('.log.swap'))).toBe(true);
    let survived = 0;
    for (const [i, crashedDisk] of crashedDisks.entries()) {
      const name = `${crashedDisk.name}, and again`;
      const later = await check(crashedDisk, name, seed + i, (seed + i * 7) % START_STEPS);
      for (const second of later) survived += (await check(second, '', 0, -1)).length + 1;
    }
    expect(survived).toBeGreaterThan(crashedDisks.length / 4);
  },
  120_000,
);
