/** Installs the packed package into sample projects and runs their tests, with several Node versions. */
import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';
import { build } from 'esbuild';
import { Broker, PORT, repository } from '../../support/brokers.ts';
import { killAtExit } from '../../support/children.ts';
import { downloadVariables } from '../../support/extra-certificates.ts';
import { Tally } from '../../support/tally.ts';
import { nodeBinary } from '../../support/toolchain.ts';
import { until } from '../../support/topics.ts';
import { checkManagers } from './managers.ts';
import { samples, type Sample } from './samples.ts';

const { values: options } = parseArgs({
  options: { only: { type: 'string', default: '' }, long: { type: 'boolean', default: false } },
});

const NODE_VERSIONS = ['26.0.0', '26'];
/** ts-jest needs the compiler API, which TypeScript 7 does not have. */
const TOOLS = ['jest@30', 'ts-jest@29', '@types/jest@30', 'typescript@6', 'vitest@5', 'vite@8', 'kafkajs@2'];
/** Samples that run at the same time. */
const CONCURRENCY = 2;
const LIMIT_MS = 60_000;

const run = promisify(execFile);
const tally = new Tally('package');
const projects = mkdtempSync(join(tmpdir(), 'ottla-package-'));

interface Job {
  readonly sample: Sample;
  readonly version: string;
  readonly node: string;
}

async function install(): Promise<void> {
  await run('npm', ['pack', '--ignore-scripts', '--pack-destination', projects], { cwd: repository });
  const [filename = ''] = readdirSync(projects);
  writeFileSync(join(projects, 'package.json'), '{ "private": true }');
  const flags = ['--no-audit', '--no-fund', '--prefer-offline'];
  const settings = { cwd: projects, env: downloadVariables() };
  const { stderr } = await run('npm', ['install', ...flags, join(projects, filename)], settings);
  // npm may mention the script `prepare`, which only an installation from git needs.
  await tally.check('the tarball installs without a warning of deprecations or of the scripts of dependencies', () =>
    assert.doesNotMatch(stderr, /warn.*(deprecated|\((pre|post)?install:)/i),
  );
  await run('npm', ['install', ...flags, ...TOOLS], settings);
}

/**
 * Checks that the package contains the licences of all bundled packages. The bundler writes the origin of each part in a
 * comment.
 */
function checkLicences(): void {
  const dist = join(projects, 'node_modules/ottla/dist');
  const chunks = readdirSync(join(dist, 'chunks')).filter((name) => name.endsWith('.cjs'));
  const bundle = chunks.map((name) => readFileSync(join(dist, 'chunks', name), 'utf8')).join('\n');
  const licences = readFileSync(join(dist, 'LICENSES.txt'), 'utf8');
  const names = new Set([...bundle.matchAll(/^ *\/\/ node_modules\/((?:@[^/]+\/)?[^/]+)\//gm)].map(([, name]) => name));
  if (names.size === 0) throw new Error('the bundle names no bundled package');
  const missing = [...names].filter((name) => !licences.includes(`\n${name} `));
  if (missing.length > 0) throw new Error(`LICENSES.txt has no licence of ${missing.join(', ')}`);
}

/** Checks that each link of the packed manual leads to a packed file. */
function checkLinks(): void {
  const folder = join(projects, 'node_modules/ottla');
  const pages = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) =>
    /^(?!node_modules).*\.md$/.test(path),
  );
  const links = pages.flatMap((page) =>
    [...readFileSync(join(folder, page), 'utf8').matchAll(/\]\((?!\w+:)([^)#\s]+)[^)]*\)/g)].map(([, target = '']) => ({
      page,
      target,
    })),
  );
  if (links.length === 0) throw new Error('the manual has no links');
  const dead = links.filter(({ page, target }) => !existsSync(join(folder, dirname(page), target)));
  if (dead.length > 0) throw new Error(dead.map(({ page, target }) => `${target} in ${page}`).join(', '));
}

/** Bundles a test with each kind of import into each format. */
async function checkBundles(): Promise<void> {
  for (const load of [
    "import { startBroker } from 'ottla/testing'",
    "const { startBroker } = require('ottla/testing')",
  ])
    for (const format of ['cjs', 'esm'] as const) {
      const outfile = join(projects, format === 'cjs' ? 'bundle.cjs' : 'bundle.mjs');
      const stdin = { contents: `${load}; startBroker().then((broker) => broker.stop());`, resolveDir: projects };
      const runBundle = async (external: string[]): Promise<string> => {
        await build({ stdin, outfile, format, external, bundle: true, platform: 'node', logLevel: 'error' });
        return (await run(process.execPath, [outfile])).stderr;
      };
      assert.match(await runBundle([]).catch(String), /Error: .*--external:ottla/);
      // esbuild cannot turn the `require` of any external package into an import.
      if (format === 'cjs' || load.startsWith('import')) assert.equal(await runBundle(['ottla']), '');
    }
}

async function checkOlderNode(): Promise<void> {
  const node = await nodeBinary('20.10.0');
  const line = 'Ottla needs Node 26 or newer, and this is Node 20.10.0\n';
  await assert.rejects(run(node, ['node_modules/ottla/dist/cli/main.js'], { cwd: projects }), {
    code: 1,
    stderr: line,
  });
  await assert.rejects(
    run(node, ['--eval', "require('ottla/testing')"], { cwd: projects }),
    new RegExp(`Error: ${line}`),
  );
}

/** A start replaces a code cache that V8 rejects, about a second later. */
async function checkCodeCache(node: string): Promise<void> {
  const folder = join(projects, 'node_modules/ottla/dist/cli');
  const version = execFileSync(node, ['--version'], { encoding: 'utf8' }).trim();
  const cache = join(folder, `../chunks/command.start-${version}-${process.arch}.cache`);
  const start = (): Promise<Broker> =>
    Broker.startOther([node, join(folder, 'main.js'), 'start', '--memory', '--host', 'localhost', '--port', PORT]);
  const first = await start();
  await until(async () => existsSync(cache), LIMIT_MS).finally(() => first.dispose());
  const written = statSync(cache).mtimeMs;
  const second = await start();
  await sleep(1500);
  await second.dispose();
  if (statSync(cache).mtimeMs !== written) throw new Error('the second start has replaced the cache');
}

/** Runs a sample. It fails after the time limit if something prevents the test runner from exiting. */
async function check({ sample, version, node }: Job): Promise<void> {
  const folder = join(projects, `${sample.name}-${version}`.replaceAll(/\W+/g, '-'));
  mkdirSync(folder);
  for (const [name, content] of Object.entries(sample.files)) writeFileSync(join(folder, name), content);
  await tally.check(
    `${sample.name}, Node ${version}`,
    () =>
      new Promise((resolve, reject) => {
        const env = { ...process.env, PATH: `${dirname(node)}:${process.env['PATH']}`, NODE_OPTIONS: '' };
        const settings = { cwd: folder, env, timeout: LIMIT_MS };
        killAtExit(
          execFile(node, sample.command, settings, (error, stdout, stderr) => {
            const outcome = error === null ? 'passed' : error.killed ? 'did not exit in time' : 'failed';
            const output = stdout + stderr;
            const { failure } = sample;
            if (failure === undefined ? error === null : outcome === 'failed' && output.includes(failure)) resolve();
            else reject(new Error(`${outcome}: ${output}`));
          }),
        );
      }),
    LIMIT_MS + 5_000,
  );
}

/** @param nodes oldest first */
function nodesFor<T>({ short, isForNewestNode }: Sample, nodes: readonly T[]): readonly T[] {
  if (options.long) return nodes.slice(isForNewestNode === true ? -1 : 0);
  if (short === undefined) return [];
  return short === 'oldest' ? nodes.slice(0, 1) : nodes.slice(-1);
}

try {
  await install();
  await tally.check('the package contains the licences of all bundled packages', checkLicences);
  await tally.check('in an esbuild bundle, the test kit says what to mark as external, and then works', checkBundles);
  await tally.check('the manual in the package has no dead links', checkLinks);
  await tally.check('the command and the test kit name the Node that they need', checkOlderNode);
  const nodes = await Promise.all(NODE_VERSIONS.map(async (version) => ({ version, node: await nodeBinary(version) })));
  for (const { version, node } of options.long ? nodes : nodes.slice(-1))
    await tally.check(
      `Node ${version} accepts the code cache of its first start`,
      () => checkCodeCache(node),
      LIMIT_MS,
    );
  const jobs = samples
    .filter(({ name }) => name.includes(options.only))
    .flatMap((sample) => nodesFor(sample, nodes).map((node) => ({ sample, ...node })));
  const worker = async (): Promise<void> => {
    for (let job = jobs.shift(); job !== undefined; job = jobs.shift()) await check(job);
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, worker));
  if (options.long) await checkManagers(tally, projects, options.only);
} catch (error) {
  tally.fail('the package can be installed', error);
} finally {
  rmSync(projects, { recursive: true, force: true });
}
tally.close();
