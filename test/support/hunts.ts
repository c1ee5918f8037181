/** Runs `ottla hunt` and its services with little CPU time. */
import { execFileSync, fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { unknownLinesOf } from '../../compat-tests/test-kit/hunt/report-checker.ts';
import { COMMAND, endAll } from './command.ts';

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

const hosts = new Set<ChildProcess>();
const idle: ChildProcess[] = [];

/**
 * Resolves to the exit code and the output. Loading and warming up the brokers' code takes half the CPU time of a short hunt, so
 * hunts that follow each other share a process.
 */
export async function runHunt(flags: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<[number, string]> {
  const host = idle.pop() ?? fork(pathOf('hunt-host.cjs'), [COMMAND], { execArgv: [] });
  hosts.add(host);
  host.send({ args: ['hunt', ...flags], env });
  const result = await new Promise<[number, string]>((resolve, reject) => {
    host.once('message', resolve).once('exit', (code) => reject(new Error(`the hunt has crashed with ${code}`)));
  });
  idle.push(host.removeAllListeners('exit'));
  const [code, output] = result;
  const unknown = code === 0 || code === 3 ? unknownLinesOf(output.replace(/^ottla: .*/gm, '')) : [];
  if (unknown.length > 0) throw new Error(`the checker of reports does not know these lines:\n${unknown.join('\n')}`);
  return result;
}

export async function endHunts(): Promise<void> {
  for (const host of hosts) if (host.kill('SIGKILL')) await once(host, 'exit');
  await endAll();
}

/** Puts the libraries of a program into its file, which halves the time to load them. Returns the path. */
export function bundled(path: string): string {
  const flags = ['--bundle', '--platform=node', '--minify-whitespace', '--allow-overwrite', '--log-level=error'];
  execFileSync(pathOf('../../node_modules/.bin/esbuild'), [path, `--outfile=${path}`, ...flags]);
  return path;
}
