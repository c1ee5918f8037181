import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, cpSync, existsSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** Cached builds of the command, each in a folder named after the newest change of the sources. */
const builds = join(root, '.cache/command');

/** Path of the command, built from the current sources on import, so that the build counts for no test's time limit. */
export const COMMAND = builtCommand();

function builtCommand(): string {
  const sources = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((path) => !path.endsWith('.test.ts'))
    .map((path) => `src/${path}`);
  const changes = [...sources, 'scripts/bundles.mjs', 'package.json'].map((path) => statSync(join(root, path)).mtimeMs);
  const changedMs = Math.max(...changes);
  const build = join(builds, String(Math.trunc(changedMs)));
  if (!existsSync(build)) makeBuild(build, changedMs);
  return join(build, 'cli/main.js');
}

function makeBuild(build: string, changedMs: number): void {
  const old = existsSync(builds) ? readdirSync(builds).filter((name) => /^\d+$/.test(name)) : [];
  const fresh = `${build}.${process.pid}`;
  const script = `import { writeBundles } from './scripts/bundles.mjs'; await writeBundles(process.argv[1]);`;
  const builtMs = statSync(join(root, 'dist/cli/main.js'), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  // A copy, because `npm run build` can replace dist/ during the tests.
  if (builtMs > changedMs) cpSync(join(root, 'dist'), fresh, { recursive: true });
  else execFileSync(process.execPath, ['--input-type=module', '--eval', script, fresh], { cwd: root });
  copyFileSync(join(root, 'package.json'), join(builds, 'package.json'));
  try {
    renameSync(fresh, build);
  } catch {
    // Another test file has created the same build meanwhile.
    rmSync(fresh, { recursive: true });
  }
  for (const name of old) rmSync(join(builds, name), { recursive: true, force: true });
}

/** A running or ended process of the command. */
export interface Run {
  readonly process: ChildProcess;
  /** The output on stdout and stderr so far. */
  readonly output: () => string;
  /** Resolves to the exit code. */
  readonly ended: Promise<number | null>;
}

const runs: Run[] = [];

/**
 * Command-line prefix that runs a program as process 1 of a process namespace, like the first program of a container.
 * Linux only.
 */
export const AS_PROCESS_1 = ['unshare', '--user', '--map-root-user', '--pid', '--fork', '--kill-child', '--mount-proc'];

/** The shell with which Node and npm run commands. Tests that need it are skipped on Windows. */
export const SHELL = '/bin/sh';

export interface RunOptions {
  /** The user id of the process; only root can set it. */
  readonly as?: number;
  /** Environment variables in addition to those of this process. */
  readonly env?: Readonly<Record<string, string>>;
  /** A program with its arguments that starts the command. */
  readonly through?: readonly string[];
  /** By default the repository. */
  readonly cwd?: string;
  /** By default, standard input is empty. */
  readonly stdin?: 'pipe';
}

/** Runs the command from the sources. */
export function ottla(args: readonly string[], options: RunOptions = {}): Run {
  const { as: uid, env, through = [], stdin = 'ignore', cwd = root } = options;
  const [program = '', ...rest] = [...through, process.execPath, COMMAND, ...args];
  const child = spawn(program, rest, {
    cwd,
    stdio: [stdin, 'pipe', 'pipe'],
    env: { ...process.env, ...env },
    ...(uid === undefined ? {} : { uid, gid: uid }),
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream?.on('data', (chunk: Buffer) => (output += chunk.toString()));
  const ended = once(child, 'close').then(([code]) => code as number | null);
  const run = { process: child, output: () => output, ended };
  runs.push(run);
  return run;
}

/** Resolves to the port when the ready message is printed. */
export async function ready(run: Run): Promise<number> {
  return Number((await printed(run, /Ottla is ready on [^ ]*:(\d+), data .+ \(\d+ ms\)\n/))[1]);
}

/** Resolves when the output matches. Rejects if the process ends before. */
export async function printed(run: Run, pattern: RegExp): Promise<RegExpExecArray> {
  for (;;) {
    const match = pattern.exec(run.output());
    if (match !== null) return match;
    const { stdout, stderr } = run.process;
    const waiting = new AbortController();
    const more = [stdout, stderr].map(async (stream) => {
      await once(stream as NodeJS.ReadableStream, 'data', { signal: waiting.signal });
      return false;
    });
    const gone = await Promise.race([run.ended.then(() => true), ...more]);
    waiting.abort();
    if (gone) throw new Error(`it ended too early: ${run.output()}`);
  }
}

/** Kills all processes that still run. */
export async function endAll(): Promise<void> {
  for (const { process, ended } of runs.splice(0)) {
    process.kill('SIGKILL');
    await ended;
  }
}
