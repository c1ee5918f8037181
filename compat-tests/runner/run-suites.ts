import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface Suite {
  readonly name: string;
  readonly command: readonly [string, ...string[]];
}

export interface RunOptions {
  /** The folder for the output of each suite. */
  readonly logs: string;
  readonly atOnce: number;
  /** The time limit for each suite. */
  readonly limitMs: number;
  readonly print: (line: string) => void;
}

interface Counts {
  passed: number;
  failed: number;
}

/** The time that a suite has to stop its brokers after SIGTERM. */
const STOP_MS = 15_000;
const LAST_LINES = 15;

/** Runs each suite once, in the given order, and prints its result. The last line is `N passed, N failed`. */
export async function runSuites(suites: readonly Suite[], options: RunOptions): Promise<Counts> {
  mkdirSync(options.logs, { recursive: true });
  const total = { passed: 0, failed: 0 };
  const waiting = [...suites];
  const work = async (): Promise<void> => {
    for (let suite = waiting.shift(); suite !== undefined; suite = waiting.shift()) {
      const { passed, failed } = await runSuite(suite, options);
      total.passed += passed;
      total.failed += failed;
    }
  };
  await Promise.all(Array.from({ length: options.atOnce }, work));
  options.print(`${total.passed} passed, ${total.failed} failed`);
  return total;
}

async function runSuite({ name, command }: Suite, { logs, limitMs, print }: RunOptions): Promise<Counts> {
  const startedMs = performance.now();
  const log = join(logs, `${name}.log`);
  const status = await execute(command, log, limitMs);
  const lines = readFileSync(log, 'utf8').trimEnd().split('\n');
  const summary = lines.map((line) => /: (\d+) passed, (\d+) failed$/.exec(line)).findLast((match) => match !== null);
  const passed = Number(summary?.[1] ?? 0);
  let failed = Number(summary?.[2] ?? 0);
  let failures = lines.filter((line) => line.startsWith('FAIL'));
  if (failed === 0 && (status !== 'status 0' || passed === 0)) {
    failed = 1;
    failures = [`FAIL ${name} ended with ${status}`, ...lines.slice(-LAST_LINES)];
  }
  lines.filter((line) => line.startsWith('UNSTEADY')).forEach((line) => print(line));
  if (failed > 0) {
    const seed = lines.filter((line) => /^ .*seed \d/.test(line)).slice(0, 1);
    [...seed, ...(failures.length > 0 ? failures : lines.slice(-LAST_LINES))].forEach((line) => print(line));
  }
  print(`${name}: ${passed} passed, ${failed} failed (${Math.round((performance.now() - startedMs) / 1000)} s)`);
  return { passed, failed };
}

/** Resolves to how the command has ended. It has a process group of its own, so that a signal also reaches its children. */
async function execute([program, ...args]: Suite['command'], log: string, limitMs: number): Promise<string> {
  const output = openSync(log, 'w');
  const child = spawn(program, args, { detached: true, stdio: ['ignore', output, output] });
  closeSync(output);
  const send = (signal: NodeJS.Signals): void => {
    if (child.pid === undefined) return;
    if (process.platform === 'win32') child.kill(signal);
    else process.kill(-child.pid, signal);
  };
  const stop = (): void => send('SIGTERM');
  let hasTimedOut = false;
  const timeOut = (): void => {
    hasTimedOut = true;
    stop();
  };
  const timers = [setTimeout(timeOut, limitMs), setTimeout(() => send('SIGKILL'), limitMs + STOP_MS)];
  process.on('exit', stop);
  try {
    const [code, signal] = (await once(child, 'exit')) as [number | null, string | null];
    return hasTimedOut ? 'its time limit' : (signal ?? `status ${code}`);
  } finally {
    process.off('exit', stop);
    timers.forEach(clearTimeout);
  }
}
