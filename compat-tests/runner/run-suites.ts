import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

export interface Suite {
  readonly name: string;
  readonly command: readonly [string, ...string[]];
}

export interface RunOptions {
  /** The folder for the output of each suite. */
  readonly logs: string;
  /** So many suites always run. More start, up to `max`, while the machine has idle time. */
  readonly atOnce: { readonly min: number; readonly max: number };
  /** The time limit for each suite. */
  readonly limitMs: number;
  /** A file that gets a line for each suite: `suite`, its name, its wall time and its CPU time in seconds, with tabs between them. */
  readonly times?: string | undefined;
  readonly print: (line: string) => void;
}

interface Counts {
  passed: number;
  failed: number;
}

/** The time that a suite has to stop its brokers after SIGTERM. */
const STOP_MS = 15_000;
const LAST_LINES = 15;
/** Long enough for a new suite to show its load. */
const SAMPLE_MS = 4_000;
/** The idle time, in cores, from which a further suite starts. */
const IDLE_CORES = 0.35;

/** Runs each suite once, in the given order, and prints its result. The last line is `N passed, N failed`. */
export async function runSuites(suites: readonly Suite[], options: RunOptions): Promise<Counts> {
  mkdirSync(options.logs, { recursive: true });
  const total = { passed: 0, failed: 0 };
  const running = new Set<Promise<void>>();
  for (const suite of suites) {
    while (running.size >= options.atOnce.min) {
      const idle = await Promise.race([idleCores(), ...running]);
      if ((idle ?? 0) >= IDLE_CORES && running.size < options.atOnce.max) break;
    }
    const run: Promise<void> = runSuite(suite, options).then(({ passed, failed }) => {
      total.passed += passed;
      total.failed += failed;
      running.delete(run);
    });
    running.add(run);
  }
  await Promise.all(running);
  options.print(`${total.passed} passed, ${total.failed} failed`);
  return total;
}

async function idleCores(): Promise<number> {
  const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);
  const before = idleMs();
  await sleep(SAMPLE_MS);
  return (idleMs() - before) / SAMPLE_MS;
}

async function runSuite({ name, command }: Suite, { logs, limitMs, times, print }: RunOptions): Promise<Counts> {
  const startedMs = performance.now();
  const log = join(logs, `${name}.log`);
  const { status, cpuSeconds } = await execute(command, log, limitMs);
  const seconds = Math.round((performance.now() - startedMs) / 1000);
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
  print(`${name}: ${passed} passed, ${failed} failed (${seconds} s)`);
  if (times !== undefined) appendFileSync(times, `suite\t${name}\t${seconds}\t${cpuSeconds?.toFixed(1) ?? '?'}\n`);
  return { passed, failed };
}

interface Ending {
  readonly status: string;
  /** With all processes that the command has waited for. Unknown after the time limit. */
  readonly cpuSeconds: number | undefined;
}

/** Node does not report the CPU time of a child, so bash measures it. After SIGTERM, the trap lets bash wait for the command. */
const TIMED = `trap : TERM; TIMEFORMAT='%U %S'; { time "$@" 2>&1; } 2>"$0"`;

/** The command has a process group of its own, so that a signal also reaches its children. */
async function execute(command: Suite['command'], log: string, limitMs: number): Promise<Ending> {
  const output = openSync(log, 'w');
  const timeFile = `${log}.time`;
  const env = { ...process.env, LC_NUMERIC: 'C' };
  const child = spawn('bash', ['-c', TIMED, timeFile, ...command], {
    env,
    detached: true,
    stdio: ['ignore', output, output],
  });
  closeSync(output);
  const send = (signal: NodeJS.Signals): void => void (child.pid !== undefined && process.kill(-child.pid, signal));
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
    const [, user, system] =
      /^([\d.]+) ([\d.]+)$/m.exec(existsSync(timeFile) ? readFileSync(timeFile, 'utf8') : '') ?? [];
    return {
      status: hasTimedOut ? 'its time limit' : (signal ?? `status ${code}`),
      cpuSeconds: user === undefined ? undefined : Number(user) + Number(system),
    };
  } finally {
    process.off('exit', stop);
    timers.forEach(clearTimeout);
    rmSync(timeFile, { force: true });
  }
}
