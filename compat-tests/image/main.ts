/** Builds the files of the image, and then runs again in namespaces of its own for the checks. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Tally } from '../tally.ts';
import { busybox } from '../toolchain.ts';
import { composeChecks } from './compose-checks.ts';
import { Network } from './containers.ts';
import { makeBase, makeImage, output, readImage } from './image.ts';
import { testcontainersChecks } from './testcontainers-checks.ts';

const AT_ONCE = 2;
const LIMIT_MS = 90_000;

const { values } = parseArgs({ options: { only: { type: 'string', default: '' }, inside: { type: 'string' } } });

if (values.inside === undefined) {
  const scratch = mkdtempSync(join(tmpdir(), 'ottla-image-'));
  try {
    makeBase(join(scratch, 'image'), await busybox());
    makeImage(join(scratch, 'image'));
    const self = [process.execPath, ...process.execArgv, ...process.argv.slice(1), '--inside', scratch];
    const namespaces = ['--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
    process.exitCode = spawnSync('unshare', [...namespaces, ...self], { stdio: 'inherit' }).status ?? 1;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
} else await runChecks(values.inside);

async function runChecks(scratch: string): Promise<never> {
  output('ip', 'link', 'set', 'lo', 'up');
  const image = readImage(join(scratch, 'image'));
  const tally = new Tally('image');
  const open = Object.entries({ ...composeChecks, ...testcontainersChecks }).filter(([name]) =>
    name.includes(values.only),
  );
  const work = async (): Promise<void> => {
    for (let next = open.shift(); next !== undefined; next = open.shift()) {
      const [name, check] = next;
      const network = new Network(image, scratch);
      if (!(await tally.check(name, () => check(network), LIMIT_MS))) console.log(network.logs());
      await network.close();
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  tally.close();
  process.exit();
}
