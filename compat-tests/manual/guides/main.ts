/**
 * Follows the five guides, and the whole examples of a few other pages, each in a new folder. The checks run in namespaces of their
 * own, so the commands keep their ports, and no broker outlives the suite. Links to this checkout replace each section "Install",
 * which would build the package again.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { parse } from 'yaml';
import { makeBridge } from '../../durability/failover/network.ts';
import { repository } from '../../support/brokers.ts';
import type { Program } from '../../support/program.ts';
import { Tally } from '../../support/tally.ts';
import { busybox, duckdb, etcdProgram, testcontainersForNode } from '../../support/toolchain.ts';
import { assertPrinted, Reader, sectionsOf, type Block } from './reader.ts';
import { startNodes } from './three-machines.ts';

/** Does a section whose text tells the reader to do something between the blocks. */
type Step = (reader: Reader, blocks: readonly Block[]) => Promise<void>;

const { values } = parseArgs({
  options: { only: { type: 'string', default: '' }, verbose: { type: 'boolean' }, inside: { type: 'string' } },
});

async function runJob(reader: Reader, blocks: readonly Block[]): Promise<void> {
  const { jobs } = parse(blocks[0]?.text ?? '') as { jobs: { test: { steps: { run?: string }[] } } };
  const commands = jobs.test.steps.flatMap(({ run }) => (run?.includes('ottla run') ? run : []));
  assert.ok(commands.length > 0, 'the job does not run Ottla');
  for (const command of commands) assertPrinted(await reader.run(command), '… pass 1');
}

async function repairDamagedLog(reader: Reader, blocks: readonly Block[]): Promise<void> {
  await reader.run(
    'ottla start -d; for drink in coffee tea cake; do echo $drink | ottla produce orders; done; ottla stop',
  );
  const segment = join(reader.folder, 'data/orders-0/00000000000000000000.log');
  writeFileSync(segment, readFileSync(segment, 'latin1').replace('tea', 'tex'), 'latin1');
  await reader.run('ottla start -d\nottla consume orders # fails');
  await reader.follow(blocks.slice(0, 2));
  await reader.run('ottla stop');
  await reader.follow(blocks.slice(2));
  const output = await reader.run('ottla start -d; ottla consume orders; ottla cluster health');
  assertPrinted(output, 'coffee\ncake\nThe cluster is healthy.');
}

let nodes: Program[] = [];

const STEPS: Readonly<Record<string, Step>> = {
  'Run it in CI': runJob,
  async 'Start the nodes'(reader) {
    nodes = await startNodes(reader.folder);
  },
  async 'Rehearse a failure'(reader, blocks) {
    await nodes[0]?.kill();
    await reader.follow(blocks.slice(0, 2));
    nodes[0]?.start();
    await reader.follow(blocks.slice(2));
  },
  async 'Query the values'(reader, blocks) {
    await reader.run('ottla start -d');
    await reader.follow(blocks);
  },
  'A log is damaged': repairDamagedLog,
};

/** Without `only`, all sections of the page. */
const PAGES: readonly { page: string; only?: string }[] = [
  { page: 'guides/desk' },
  { page: 'guides/existing-suite' },
  { page: 'guides/faults' },
  { page: 'guides/rules-and-upgrade' },
  { page: 'starting/sql' },
  { page: 'operating/recovery', only: 'A log is damaged' },
  { page: 'operating/security', only: 'Secure a broker on this machine' },
  { page: 'guides/cluster' },
];

/** Links the programs into `bin`, and the packages into `node_modules`, where the folders of all pages find them. */
async function install(home: string): Promise<void> {
  // `busybox` also installs iproute2.
  const [etcd, duckdbFolder, testcontainers] = await Promise.all([
    etcdProgram(),
    duckdb(),
    testcontainersForNode(),
    busybox(),
  ]);
  const command = join(repository, 'dist/cli/main.js');
  const links = {
    'bin/ottla': command,
    'bin/etcd': resolve(etcd),
    'bin/duckdb': join(duckdbFolder, 'duckdb'),
    'node_modules/.bin/ottla': command,
    'node_modules/ottla': repository,
    'node_modules/kafkajs': join(repository, 'node_modules/kafkajs'),
    'node_modules/@testcontainers/kafka': join(testcontainers.folder, 'node_modules/@testcontainers/kafka'),
  };
  for (const [path, target] of Object.entries(links)) {
    mkdirSync(dirname(join(home, path)), { recursive: true });
    symlinkSync(target, join(home, path));
  }
}

async function followPages(home: string): Promise<void> {
  makeBridge();
  const tally = new Tally('guides');
  for (const { page, only } of PAGES.filter((each) => each.page.includes(values.only))) {
    const reader = new Reader(join(home, page, 'shop'), (output) => values.verbose && console.log(output));
    const sections = [...sectionsOf(page)].filter(
      ([title, blocks]) => title === (only ?? title) && title !== 'Install' && blocks.length > 0,
    );
    if (sections.length === 0) tally.fail(page, 'the page has no commands');
    for (const [title, blocks] of sections) {
      const step = (): Promise<void> => STEPS[title]?.(reader, blocks) ?? reader.follow(blocks);
      if (!(await tally.check(`${page}: ${title}`, step))) break;
    }
    await reader.run('ottla stop');
  }
  tally.close();
  if (process.exitCode === 1) for (const { name, lastOutput } of nodes) console.log(`   ${name}: ${lastOutput}`);
}

if (values.inside === undefined) {
  const home = mkdtempSync(join(tmpdir(), 'ottla-guides-'));
  try {
    await install(home);
    const env = {
      ...process.env,
      PATH: `${join(home, 'bin')}${delimiter}${process.env['PATH']}`,
      HOME: home,
      TMPDIR: home,
      XDG_CONFIG_HOME: join(home, 'config'),
      // Nothing listens there, so the guides cannot use an engine of this machine.
      DOCKER_HOST: `unix://${join(home, 'no-engine.sock')}`,
    };
    const self = [process.execPath, ...process.execArgv, ...process.argv.slice(1), '--inside', home];
    const namespaces = ['--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
    // The first process of the namespace must collect the detached brokers when they end, which bash does and Node does not.
    const init = ['bash', '-c', '"$@" & wait $!', 'init'];
    process.exitCode = spawnSync('unshare', [...namespaces, ...init, ...self], { stdio: 'inherit', env }).status ?? 1;
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
} else {
  await followPages(values.inside);
  process.exit();
}
