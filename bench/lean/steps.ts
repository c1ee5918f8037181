/** Runs the steps of a workload on several systems, and measures each. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { killAtExit } from '../../compat-tests/support/children.ts';
import { compiledGo } from '../../compat-tests/support/toolchain.ts';
import { cpuTime, type CpuTime } from '../load/measure.ts';
import { createTopics, deleteTopic } from '../load/topic.ts';
import type { System } from './systems.ts';
import { runInTurns, type Work } from './turns.ts';
import type { Workload } from './workloads.ts';

/** Times are in µs for each record, transaction or commit. */
export interface Cost extends CpuTime {
  readonly elapsed: number;
}

/** Clients retry without end if a broker has failed. */
const STEP_TIMEOUT_MS = 120_000;
const IDLE_MS = 100;
const MAX_IDLE_WAITS = 10;
const MIB = 1024 * 1024;

const franzGo = await compiledGo(join(import.meta.dirname, '../go'), 'lean');

function commandOf(system: System, workload: Workload, step: string, topic: string): readonly [string, ...string[]] {
  const { partitions, count, bytes, client, flags = [], setting } = workload;
  const brokers = `127.0.0.1:${system.port}`;
  if (client === 'librdkafka') {
    // With `exec`, the signals of `runInTurns` reach kcat.
    const kcat = `exec kcat -q -b ${brokers} -t ${topic}`;
    const produce = `${kcat} -P < <(yes ${'x'.repeat(bytes)} | head -n ${count})`;
    const work = step === 'produce' ? produce : `${kcat} -C -o beginning -c ${count} -f ''`;
    return ['bash', '-c', `echo ready && read line && ${work}`];
  }
  const usual = Object.entries({ brokers, topic, partitions, count, bytes }).map(
    ([name, value]) => `--${name}=${value}`,
  );
  if (client === 'kafkajs')
    return [process.execPath, '--no-warnings', join(import.meta.dirname, 'kafkajs-client.ts'), ...usual, step];
  return [franzGo, ...usual, ...flags, ...(setting === 'secure' ? system.secureFlags : []), step];
}

function cpuTimeOf({ pids }: System): CpuTime {
  const times = pids.map(cpuTime);
  return {
    user: times.reduce((sum, { user }) => sum + user, 0),
    kernel: times.reduce((sum, { kernel }) => sum + kernel, 0),
  };
}

/** Waits for the end of the work that a system does in the background after a change of topics. */
async function untilIdle(system: System): Promise<void> {
  for (let waits = 0; waits < MAX_IDLE_WAITS; waits++) {
    const before = cpuTimeOf(system);
    await sleep(IDLE_MS);
    const { user, kernel } = cpuTimeOf(system);
    if (user + kernel - before.user - before.kernel < IDLE_MS / 1000 / 5) return;
  }
}

/**
 * Fills and frees as many pages as the step will write. A virtual machine may have returned its free pages to the host, and then the
 * first write to a page costs several times as much, which the system counts as the broker's kernel time.
 */
function touchFreePages(bytes: number): void {
  const path = join(tmpdir(), `ottla-bench-pages-${process.pid}`);
  const file = openSync(path, 'wx');
  rmSync(path);
  const block = Buffer.alloc(MIB);
  for (let written = 0; written < bytes; written += MIB) writeSync(file, block);
  closeSync(file);
}

/** Starts the client, and waits for the end of its set-up. The work adds the CPU time of the system to `used`. */
async function prepareStep(
  system: System,
  command: readonly [string, ...string[]],
  used: Map<System, CpuTime>,
): Promise<Omit<Work, 'expectedTime'>> {
  const [program, ...args] = command;
  const client = killAtExit(
    spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'], timeout: STEP_TIMEOUT_MS, killSignal: 'SIGKILL' }),
  );
  const exited = once(client, 'exit');
  const failure = new Error(`${command.join(' ')} failed on ${system.name}`);
  if ((await createInterface(client.stdout)[Symbol.asyncIterator]().next()).value !== 'ready') throw failure;
  return {
    pids: [...system.pids, client.pid as number],
    async run() {
      const before = cpuTimeOf(system);
      client.stdin.end('\n');
      if ((await exited)[0] !== 0) throw failure;
      const { user, kernel } = cpuTimeOf(system);
      used.set(system, { user: user - before.user, kernel: kernel - before.kernel });
    },
  };
}

async function measureStep(
  systems: readonly System[],
  workload: Workload,
  step: string,
  topic: string,
  previous: ReadonlyMap<System, Cost> | undefined,
): Promise<Map<System, Cost>> {
  const { count, bytes } = workload;
  const used = new Map<System, CpuTime>();
  const works = await Promise.all(
    systems.map(async (system) => ({
      ...(await prepareStep(system, commandOf(system, workload, step, topic), used)),
      expectedTime: previous?.get(system)?.elapsed ?? 1,
    })),
  );
  await Promise.all(systems.map(untilIdle));
  // The client's own memory takes some of the pages.
  touchFreePages(systems.length * (128 * MIB + (step === 'produce' ? replicasOf(workload) * count * bytes : 0)));
  const seconds = await runInTurns(works);
  const scale = 1e6 / count;
  return new Map(
    systems.map((system, at) => {
      const { user, kernel } = used.get(system) as CpuTime;
      return [system, { elapsed: (seconds[at] as number) * scale, user: user * scale, kernel: kernel * scale }];
    }),
  );
}

const replicasOf = ({ setting }: Workload): number => (setting === 'three brokers' ? 3 : 1);

/** The costs of each step by its name. */
export type Costs = ReadonlyMap<string, ReadonlyMap<System, Cost>>;

/** @param previous the result of the previous round */
export async function measureWorkload(
  systems: readonly System[],
  workload: Workload,
  round: number,
  previous?: Costs,
): Promise<Costs> {
  const { name, partitions, steps, keepsTopic = false } = workload;
  const targets = systems.map(({ port }) => ({ host: '127.0.0.1', port }));
  const topic = `${name.replaceAll(/\W+/g, '-')}-${keepsTopic ? 0 : round}`;
  // Otherwise this round would pay for the dirty pages of the one before it.
  execFileSync('sync', ['--file-system', tmpdir()]);
  const configs = { 'file.delete.delay.ms': '0' };
  const topics = [{ name: topic, partitions, replicationFactor: replicasOf(workload), configs }];
  await Promise.all(targets.map((target) => createTopics(target, topics)));
  await Promise.all(systems.map(untilIdle));
  const costs = new Map<string, Map<System, Cost>>();
  for (const step of steps) {
    const row = `${step} ${name}`;
    costs.set(row, await measureStep(systems, workload, step, topic, previous?.get(row)));
  }
  if (!keepsTopic) await Promise.all(targets.map((target) => deleteTopic(target, topic)));
  await Promise.all(systems.map(untilIdle));
  return costs;
}
