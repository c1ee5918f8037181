/**
 * Follows the tutorial, the page on SQL, and the whole examples of the pages on security and recovery, in a new folder.
 * A block `sh` is run, a block `text` has lines that the block before it must print,
 * and a block `js` is saved under the name in its first line. Two things differ from a reader's run: all ports
 * are free ones, and links to this checkout replace the section "Install", which would build the package again.
 */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { repository } from '../../support/brokers.ts';
import { Program } from '../../support/program.ts';
import { Tally } from '../../support/tally.ts';
import { duckdb } from '../../support/toolchain.ts';

const COMMAND_MS = 120_000;
const FREE_PORTS = '--port 0 --metrics-port 0 --schema-registry-port 0 --console-port 0';

const home = mkdtempSync(join(tmpdir(), 'ottla-tutorial-'));
const folder = join(home, 'shop');
const programs = join(folder, 'node_modules/.bin');

/** A broker in the foreground of another terminal, and the variables that lead commands to its ports. */
let running: { program: Program; env: { KAFKA_BOOTSTRAP_SERVERS: string; SCHEMA_REGISTRY_URL: string } } | undefined;

/** Only for clients. Ottla's commands find a detached broker by themselves. */
let detachedAddress = '';

async function install(): Promise<void> {
  mkdirSync(programs, { recursive: true });
  symlinkSync(repository, join(folder, 'node_modules/ottla'));
  symlinkSync(join(repository, 'node_modules/kafkajs'), join(folder, 'node_modules/kafkajs'));
  symlinkSync(join(repository, 'dist/cli/main.js'), join(programs, 'ottla'));
  symlinkSync(join(await duckdb(), 'duckdb'), join(programs, 'duckdb'));
}

function startShell(script: string, onLine?: (line: string) => void): Program {
  const env = { ...running?.env, PATH: `${programs}${delimiter}${process.env['PATH']}` };
  const args = ['-euo', 'pipefail', '-c', `cd "$0"\n${script}`, folder];
  const program = new Program('bash', { command: 'bash', args, env }, onLine);
  program.start();
  return program;
}

/** Presses Ctrl-C in the other terminal, and runs `ottla start` there. Returns the output until the ready message ends. */
async function restart(command: string): Promise<string> {
  await running?.program.stop();
  running = undefined;
  let onReady = (): void => undefined;
  const ready = new Promise<void>((resolve) => (onReady = resolve));
  const program = startShell(`exec ${command} ${FREE_PORTS}`, (line) => {
    if (line.startsWith('The console is on')) onReady();
  });
  await Promise.race([ready, program.ended(10 * COMMAND_MS)]);
  const output = program.lastOutput;
  const env = {
    KAFKA_BOOTSTRAP_SERVERS: /Ottla is ready.* on (\S+), data/.exec(output)?.[1] ?? assert.fail(output),
    SCHEMA_REGISTRY_URL: /schema registry is on (\S+)/.exec(output)?.[1] ?? assert.fail(output),
  };
  running = { program, env };
  return output;
}

async function run(script: string, exitCode = 0): Promise<string> {
  const firstBroker = running?.env.KAFKA_BOOTSTRAP_SERVERS.split(',')[0] ?? detachedAddress;
  const program = startShell(
    script.replaceAll('localhost:9092', firstBroker).replace('--detach', `--detach ${FREE_PORTS}`),
  );
  assert.equal(await program.ended(COMMAND_MS), exitCode, program.lastOutput);
  detachedAddress = /^Ottla is ready.* on ([^\s,]+)/m.exec(program.lastOutput)?.[1] ?? detachedAddress;
  return program.lastOutput;
}

/** Requires whole lines in their order; the output can have others between them. */
function assertPrinted(output: string, expected: string): void {
  const normal = (text: string): string[] => text.replace(/localhost:\d+/g, 'localhost:PORT').split('\n');
  let lines = normal(output.replace(/ +/g, ' '));
  for (const line of normal(expected.replace(/ +/g, ' ')).filter((each) => each !== '')) {
    const pattern = new RegExp(`^${line.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&').replaceAll('…', '.*')}$`);
    const index = lines.findIndex((each) => pattern.test(each));
    assert.ok(index >= 0, `"${line}" is missing in: ${output}`);
    lines = lines.slice(index + 1);
  }
}

async function follow(blocks: readonly RegExpMatchArray[]): Promise<void> {
  let output = '';
  for (const [, language, block = ''] of blocks) {
    const text = block.trimEnd();
    if (language === 'sh') output = await (/^ottla start(?! --detach)/.test(text) ? restart(text) : run(text));
    else if (language === 'text') assertPrinted(output, text);
    else writeFileSync(join(folder, /^\/\/ (\S+)\n/.exec(text)?.[1] ?? assert.fail(`no file name in ${text}`)), text);
  }
}

function sectionsOf(page: string): { title: string; blocks: RegExpMatchArray[] }[] {
  const [, ...sections] = readFileSync(join(repository, `docs/${page}.md`), 'utf8').split(/^## /m);
  return sections.map((section) => ({
    title: section.slice(0, section.indexOf('\n')),
    blocks: [...section.matchAll(/^```(\w*)\n([^]*?)^```$/gm)],
  }));
}

/** Stops the broker, and removes its data. Returns the blocks of a section. */
async function beginWith(page: string, title: string): Promise<RegExpMatchArray[]> {
  await running?.program.stop();
  await run('ottla stop');
  for (const name of ['data', 'ottla.yaml']) rmSync(join(folder, name), { recursive: true, force: true });
  return sectionsOf(page).find((each) => each.title === title)?.blocks ?? assert.fail(`${page} has no "${title}"`);
}

/** The page tells the reader in words when to stop and start the broker. */
async function repairDamagedLog(): Promise<void> {
  const blocks = await beginWith('operating/recovery', 'A log is damaged');
  const step = async (exitCode: number): Promise<void> => {
    const [command, output] = blocks.splice(0, 2).map(([, , text]) => text);
    assertPrinted(await run(command ?? assert.fail('no command'), exitCode), output ?? assert.fail('no output'));
  };
  await restart('ottla start');
  await run('for drink in coffee tea cake; do echo $drink | ottla produce orders; done');
  await running?.program.stop();
  const segment = join(folder, 'data/orders-0/00000000000000000000.log');
  writeFileSync(segment, readFileSync(segment, 'latin1').replace('tea', 'tex'), 'latin1');
  await restart('ottla start');
  await run('ottla consume orders', 1);
  await step(1);
  await running?.program.stop();
  await step(3);
  await step(0);
  await restart('ottla start');
  assertPrinted(await run('ottla consume orders && ottla cluster health'), 'coffee\ncake\nThe cluster is healthy.');
}

const tally = new Tally('tutorial');
try {
  for (const { title, blocks } of ['starting/tutorial', 'starting/sql'].flatMap(sectionsOf)) {
    if (title === 'Query the values') await run('ottla start --detach');
    if (title === 'Install') await install();
    else if (blocks.length > 0 && !(await tally.check(title, () => follow(blocks)))) break;
  }
  await tally.check('A log is damaged', repairDamagedLog);
  const secured = 'Admit an application with SCRAM and ACLs';
  await tally.check(secured, async () => follow(await beginWith('operating/security', secured)));
} finally {
  await running?.program.stop();
  await run('ottla stop');
  rmSync(home, { recursive: true, force: true });
}
tally.close();
process.exit();
