import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Broker, FOLDER, PORT } from '../../compat-tests/support/brokers.ts';

/** By the name of the metric, with its unit. */
export type Figures = Readonly<Record<string, number>>;

/** Stands in the place of a checkout. */
export const APACHE = 'Apache Kafka';

export interface Workload {
  readonly title: string;
  readonly rounds: number;
  readonly runsOnApache?: boolean;
  /** Does what only a first run does, such as writing code caches. @param checkout a built checkout of Ottla */
  prepare(checkout: string): Promise<{ measure(): Promise<Figures>; dispose?(): Promise<void> | void }>;
}

/** A broker writes its code cache after one second. */
const CODE_CACHE_MS = 1500;

/** The arguments of Node for `ottla start` of a checkout, with the placeholders of `Broker.startOther`. */
export function startWords(checkout: string): string[] {
  const where = ['--host', 'localhost', '--port', PORT, '--data-dir', `${FOLDER}/data`];
  return [join(checkout, 'dist/cli/main.js'), 'start', ...where];
}

/** Runs `ottla start` of a checkout until its code cache is written. */
export async function startCommand(checkout: string, ...flags: readonly string[]): Promise<Broker> {
  const broker = await Broker.startOther([process.execPath, ...startWords(checkout), ...flags]);
  await sleep(CODE_CACHE_MS);
  return broker;
}

/** The CPU time of all threads of a process, more exactly than in ticks of 10 ms. */
export function cpuMs(pid: number): number {
  const nanoseconds = readdirSync(`/proc/${pid}/task`).map((thread) =>
    parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8')),
  );
  return nanoseconds.reduce((sum, each) => sum + each, 0) / 1e6;
}
