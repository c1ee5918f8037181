/** The two halves of a suite that runs containers: it builds the files of the image, and then runs again in namespaces of its own. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Tally } from '../../support/tally.ts';
import { busybox, etcdProgram } from '../../support/toolchain.ts';
import type { Checks } from './compose-checks.ts';
import { Network } from './containers.ts';
import { makeBase, makeImage, output, readImage } from './image.ts';

const AT_ONCE = 2;

/** Makes the files of the image in `FOLDER/image`, runs this program again with `--inside FOLDER`, and takes over its exit code. */
export async function inNamespaces(): Promise<void> {
  const scratch = mkdtempSync(join(tmpdir(), 'ottla-image-'));
  try {
    makeBase(join(scratch, 'image'), await busybox());
    makeImage(join(scratch, 'image'), await etcdProgram());
    const self = [process.execPath, ...process.execArgv, ...process.argv.slice(1), '--inside', scratch];
    const namespaces = ['--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
    process.exitCode = spawnSync('unshare', [...namespaces, ...self], { stdio: 'inherit' }).status ?? 1;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** Gives each check whose name contains `only` a network of its own, and ends the process. */
export async function runChecks(
  tally: Tally,
  checks: Checks,
  { scratch, only, limitMs }: { readonly scratch: string; readonly only: string; readonly limitMs: number },
): Promise<never> {
  output('ip', 'link', 'set', 'lo', 'up');
  const image = readImage(join(scratch, 'image'));
  const open = Object.entries(checks).filter(([name]) => name.includes(only));
  const work = async (): Promise<void> => {
    for (let next = open.shift(); next !== undefined; next = open.shift()) {
      const [name, check] = next;
      const network = new Network(image, scratch);
      if (!(await tally.check(name, () => check(network), limitMs))) console.log(network.logs());
      await network.close();
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  tally.close();
  process.exit();
}
