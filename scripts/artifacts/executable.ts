/** Builds a single executable application from the Node that runs this script. */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { build } from 'esbuild';
import { pack } from './archive.ts';
import { root, run, version } from './checkout.ts';
import { runtimeFiles } from './runtime.ts';

/** Some installations of Node leave it out. */
export function installedNodeLicence(): string | undefined {
  // On Windows, in the archives for other systems, and in packages for Linux.
  return ['LICENSE', '../LICENSE', '../share/doc/nodejs/copyright']
    .map((each) => join(dirname(process.execPath), each))
    .find(existsSync);
}

/** Runs a test broker until it has written V8's code caches, so that the first start of the executable has them. */
async function makeCodeCaches(): Promise<void> {
  const folder = join(root, 'dist/chunks');
  const flags = '--memory --host localhost --port 0 --no-metrics --no-schema-registry --control 127.0.0.1:0';
  const args = [
    join(root, 'dist/cli/main.js'),
    'start',
    '--stop-with-stdin',
    '--log-level',
    'error',
    ...flags.split(' '),
  ];
  const broker = spawn(process.execPath, args, { stdio: ['pipe', 'ignore', 'inherit'] });
  const ended = once(broker, 'exit');
  const areWritten = (): boolean => existsSync(join(folder, `testing.start-${process.version}-${process.arch}.cache`));
  for (let tries = 0; tries < 600 && broker.exitCode === null && !areWritten(); tries++) await sleep(100);
  broker.kill();
  await ended;
  if (!areWritten()) throw new Error(`the broker has written no code cache to ${folder}`);
}

/**
 * @param work an empty folder
 * @param licence the file with Node's licence. Only an executable that stays with the user of this Node can do without it
 */
export async function buildExecutable(path: string, work: string, licence: string | undefined): Promise<void> {
  await makeCodeCaches();
  const files = new Map<string, Buffer>(
    runtimeFiles('this machine').map((file) => [file, readFileSync(join(root, file))]),
  );
  if (licence !== undefined) files.set('LICENSE-NODE', readFileSync(licence));
  const archive = pack(files);
  const name = `${version}-${createHash('sha256').update(archive).digest('hex').slice(0, 16)}`;
  writeFileSync(join(work, 'runtime'), archive);
  await build({
    entryPoints: [join(root, 'scripts/artifacts/executable-main.ts')],
    outfile: join(work, 'main.cjs'),
    bundle: true,
    platform: 'node',
    define: { RUNTIME_NAME: JSON.stringify(name) },
  });
  const config = {
    main: 'main.cjs',
    output: resolve(path),
    assets: { runtime: 'runtime' },
    disableExperimentalSEAWarning: true,
  };
  writeFileSync(join(work, 'sea.json'), JSON.stringify(config));
  await run(process.execPath, ['--build-sea', 'sea.json'], work);
  if (process.platform === 'darwin') await run('codesign', ['--sign', '-', path]);
}
