import { spawn } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { killAtExit } from '../../compat-tests/support/children.ts';
import { until } from '../../test/support/until.ts';

const WATCHER = fileURLToPath(new URL('watch-turns.cjs', import.meta.url));

/** The command of a Node process for `takeLongest`. */
export const watchedNode = (file: string): string[] => [
  'env',
  `TURNS_FILE=${file}`,
  process.execPath,
  '--require',
  WATCHER,
];

export interface Longest {
  readonly turnMs: number;
  readonly ownTurnMs: number;
  readonly callMs: number;
  readonly call: string;
}

/** What watch-turns.cjs has seen in a process since the last call. */
export async function takeLongest(pid: number, file: string): Promise<Longest> {
  await until(() => existsSync(file), 'the start of the watcher');
  writeFileSync(file, '');
  process.kill(pid, 'SIGUSR2');
  await until(() => readFileSync(file, 'utf8') !== '', 'the figures of the watcher');
  return JSON.parse(readFileSync(file, 'utf8')) as Longest;
}

export function startProbe(file: string, ...args: readonly string[]): { take(): Promise<Longest>; stop(): void } {
  const probe = spawn(process.execPath, [WATCHER, ...args], { env: { TURNS_FILE: file } });
  killAtExit(probe);
  return { take: () => takeLongest(probe.pid ?? NaN, file), stop: () => void probe.kill() };
}
