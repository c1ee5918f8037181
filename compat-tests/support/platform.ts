/** Runs the command with the Node of some platform. Its streams are files, because Node under Wine cannot use Unix pipes. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '../../test/support/until.ts';
import { repository } from './brokers.ts';
import { killAtExit } from './children.ts';
import type { Command } from './program.ts';

const home = mkdtempSync(join(tmpdir(), 'ottla-platform-'));
process.on('exit', () => rmSync(home, { recursive: true, force: true, maxRetries: 5 }));
// A copy, because each Node writes its code cache into dist/.
for (const name of ['dist', 'package.json']) cpSync(join(repository, name), join(home, name), { recursive: true });
symlinkSync(join(repository, 'node_modules'), join(home, 'node_modules'));

/** The working folder of all programs. */
export const project = join(home, 'OneDrive - Acme, Inc');
mkdirSync(project);

const MAIN = '../dist/cli/main.js';
const START_MS = 150_000;
let launches = 0;

export interface Launched {
  readonly output: () => string;
  /** Resolves to the exit code. */
  readonly ended: Promise<unknown>;
  readonly end: (signal: NodeJS.Signals) => Promise<unknown>;
}

export interface Started extends Launched {
  readonly servers: string;
}

export function launch({ command, args, env }: Command, words: readonly string[], input = ''): Launched {
  const path = join(home, String(++launches));
  writeFileSync(`${path}.in`, input);
  const [from, to] = [openSync(`${path}.in`, 'r'), openSync(path, 'a')];
  const child = killAtExit(
    spawn(command, [...args, ...words], { cwd: project, env: { ...process.env, ...env }, stdio: [from, to, to] }),
  );
  for (const file of [from, to]) closeSync(file);
  const ended = once(child, 'exit').then(([code]: unknown[]) => code);
  return { output: () => readFileSync(path, 'utf8'), ended, end: (signal) => (child.kill(signal), ended) };
}

/** Resolves to the output of a program that must end with this exit code. */
export async function outputOf({ ended, output }: Launched, code = 0): Promise<string> {
  assert.equal(await ended, code, output());
  return output();
}

export class Platform {
  readonly #node: Command;

  constructor(node: Command) {
    this.#node = node;
  }

  launch(words: readonly string[], input?: string): Launched {
    return launch(this.#node, [MAIN, ...words], input);
  }

  /** Runs a command that must succeed. @param line split at spaces */
  run({ servers }: Started, line: string, input?: string): Promise<string> {
    return outputOf(this.launch([...line.split(' '), '-b', servers], input));
  }

  /** `ottla start` on free ports. Rejects with the output if it ends instead. */
  async start(flags: string): Promise<Started> {
    const ports = '--host 127.0.0.1 --port 0 --metrics-port 0 --schema-registry-port 0 --console-port 0';
    const broker = this.launch(`start ${ports} --log-format text ${flags}`.split(' '));
    let hasEnded = false;
    void broker.ended.then(() => (hasEnded = true));
    const servers = (): string | undefined => /^Ottla is ready.* on (\S+), data/m.exec(broker.output())?.[1];
    await until(() => hasEnded || servers() !== undefined, 'the broker is ready', START_MS, 100);
    return { ...broker, servers: servers() ?? assert.fail(broker.output()) };
  }
}

export const native = new Platform({ command: process.execPath, args: [] });

/** kcat on this machine, which verifies the checksums of batches. */
export const withKcat = ({ servers }: Started, line: string, input?: string): Promise<string> =>
  outputOf(launch({ command: 'kcat', args: ['-q', '-b', servers, '-X', 'check.crcs=true'] }, line.split(' '), input));

export const orderLines = (count: number): string =>
  Array.from({ length: count }, (_, index) => `order ${index} ${'ü'.repeat(index % 97)}\n`).join('');

/** The topic must have exactly these lines as its records. */
export async function assertLines(broker: Started, topic: string, lines: string): Promise<void> {
  const read = await withKcat(broker, `-C -e -t ${topic} -X fetch.wait.max.ms=10`);
  assert.ok(read === lines, `${topic} has other records: ${read.slice(-200)}`);
}
