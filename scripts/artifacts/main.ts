/** `npm run artifacts -- [--out FOLDER] [--node-licence FILE] [npm executable python java go]`: see docs/design/releasing.md. */
import { copyFileSync, cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { executableSuffix, platform, root, run, version } from './checkout.ts';
import { buildExecutable, installedNodeLicence } from './executable.ts';
import { buildJar, buildPlatformJar } from './jars.ts';

const { values, positionals } = parseArgs({
  options: { out: { type: 'string', default: join(root, 'artifacts') }, 'node-licence': { type: 'string' } },
  allowPositionals: true,
});
const out = resolve(values.out);
const work = mkdtempSync(join(tmpdir(), 'ottla-artifacts-'));
const emptyFolder = (): string => mkdtempSync(join(work, 'step-'));

const executablePath = join(out, `ottla-${version}-${platform}${executableSuffix}`);
let building: Promise<void> | undefined;

async function executable(): Promise<void> {
  const licence = values['node-licence'] ?? installedNodeLicence();
  if (licence === undefined)
    throw new Error(`${process.execPath} has no LICENSE beside it: name that file with --node-licence`);
  await (building ??= buildExecutable(executablePath, emptyFolder(), licence));
}

/** Waits for all steps also if one fails, because they write to the folder that is deleted at the end. */
async function all(steps: readonly Promise<void>[]): Promise<void> {
  for (const result of await Promise.allSettled(steps)) if (result.status === 'rejected') throw result.reason;
}

const builds: Readonly<Record<string, () => Promise<void>>> = {
  npm: () => run('npm', ['pack', '--ignore-scripts', '--pack-destination', out]),
  executable,
  python: () => {
    const python = process.platform === 'win32' ? 'python' : 'python3';
    return run(python, ['-m', 'pip', 'wheel', '--no-deps', '--wheel-dir', out, join(root, 'packages/python')]);
  },
  java: () => {
    const repository = join(out, 'maven');
    return all([
      buildJar(repository, emptyFolder()),
      executable().then(() => buildPlatformJar(repository, executablePath, emptyFolder())),
    ]);
  },
  go: async () => {
    const folder = emptyFolder();
    const archive = `ottla-go-${version}.tar.gz`;
    cpSync(join(root, 'packages/go'), join(folder, 'ottla-go'), { recursive: true });
    copyFileSync(join(root, 'LICENSE'), join(folder, 'ottla-go/LICENSE'));
    await run('tar', ['-czf', archive, 'ottla-go'], folder);
    copyFileSync(join(folder, archive), join(out, archive));
  },
};

try {
  const chosen = (positionals.length > 0 ? positionals : Object.keys(builds)).map((name) => {
    const build = builds[name];
    if (build === undefined) throw new Error(`there is no artifact ${name}, only ${Object.keys(builds).join(', ')}`);
    return build;
  });
  mkdirSync(out, { recursive: true });
  await all(chosen.map((build) => build()));
  console.log(`The artifacts of Ottla ${version} are in ${out}`);
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
} finally {
  rmSync(work, { recursive: true, force: true });
}
