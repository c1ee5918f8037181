/** Runs the steps of a workload on one system, and measures each. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { compiledGo } from '../../compat-tests/support/toolchain.ts';
import { cpuTime, type CpuTime } from '../load/measure.ts';
import { createTopics, deleteTopic } from '../load/topic.ts';
import type { System } from './systems.ts';
import type { Workload } from './workloads.ts';

/** Times are in µs for each record, transaction or commit. */
export interface Cost extends CpuTime {
  readonly elapsed: number;
}

/** Clients retry without end if a broker has failed. */
const STEP_TIMEOUT_MS = 60_000;
const IDLE_MS = 100;
const MAX_IDLE_WAITS = 10;
const MIB = 1024 * 1024;

const franzGo = await compiledGo(join(import.meta.dirname, '../go'), 'lean');

function commandOf(system: System, workload: Workload, step: string, topic: string): readonly [string, ...string[]] {
  const { partitions, count, bytes, client, flags = [], setting } = workload;
  const brokers = `127.0.0.1:${system.port}`;
  if (client === 'librdkafka') {
    const kcat = `kcat -q -b ${brokers} -t ${topic}`;
    const produce = `yes ${'x'.repeat(bytes)} | head -n ${count} | ${kcat} -P`;
    const work = step === 'produce' ? produce : `${kcat} -C -o beginning -c ${count} -f ''`;
    return ['sh', '-c', `echo ready && read line && ${work} && echo done`];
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

async function measureStep(system: System, workload: Workload, step: string, topic: string): Promise<Cost> {
  const [program, ...args] = commandOf(system, workload, step, topic);
  const client = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'], timeout: STEP_TIMEOUT_MS });
  const closed = once(client, 'close');
  const lines = createInterface(client.stdout)[Symbol.asyncIterator]();
  const expect = async (line: string): Promise<void> => {
    if ((await lines.next()).value !== line) throw new Error(`${step} ${workload.name} failed on ${system.name}`);
  };
  await expect('ready');
  await untilIdle(system);
  const replicas = workload.setting === 'three brokers' ? 3 : 1;
  // The client's own memory takes some of the pages.
  touchFreePages(256 * MIB + (step === 'produce' ? replicas * workload.count * workload.bytes : 0));
  const before = cpuTimeOf(system);
  const startMs = performance.now();
  client.stdin.end('\n');
  await expect('done');
  const seconds = (performance.now() - startMs) / 1000;
  const { user, kernel } = cpuTimeOf(system);
  await closed;
  const scale = 1e6 / workload.count;
  return { elapsed: seconds * scale, user: (user - before.user) * scale, kernel: (kernel - before.kernel) * scale };
}

/** Returns the cost of each step by its name. */
export async function measureWorkload(system: System, workload: Workload, round: number): Promise<Map<string, Cost>> {
  const { name, partitions, steps, setting, keepsTopic = false } = workload;
  const target = { host: '127.0.0.1', port: system.port };
  const topic = `${name.replaceAll(/\W+/g, '-')}-${keepsTopic ? 0 : round}`;
  // Otherwise this system would pay for the dirty pages of the one before it.
  execFileSync('sync', ['--file-system', tmpdir()]);
  const replicationFactor = setting === 'three brokers' ? 3 : 1;
  await createTopics(target, [
    { name: topic, partitions, replicationFactor, configs: { 'file.delete.delay.ms': '0' } },
  ]);
  await untilIdle(system);
  const costs = new Map<string, Cost>();
  for (const step of steps) costs.set(`${step} ${name}`, await measureStep(system, workload, step, topic));
  if (!keepsTopic) await deleteTopic(target, topic);
  await untilIdle(system);
  return costs;
}
