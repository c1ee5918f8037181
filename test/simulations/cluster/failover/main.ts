/** Runs many seeds without Jest, which is several times faster: `main.ts FIRST-LAST [--without-condition]`. See CONTRIBUTING.md. */
import { holdProcess, messageOf } from '../../../../src/base/index.ts';
import { runSeed } from './failover-accidents.ts';

async function main([range = '', option]: readonly string[]): Promise<void> {
  const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(range) ?? [];
  if (first === undefined) throw new Error('name the seeds, as in 1-1000');
  const failed: number[] = [];
  for (let seed = Number(first); seed <= Number(last); seed++) {
    await runSeed(seed, { ignoresCondition: option === '--without-condition' }).catch((error: unknown) => {
      failed.push(seed);
      console.error(messageOf(error));
    });
  }
  console.log(`seeds ${range}: ${failed.length} failed ${failed.join(' ')}`);
  process.exit(failed.length === 0 ? 0 : 1);
}

void holdProcess(main(process.argv.slice(2)));
