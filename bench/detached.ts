/**
 * Measures what the watching of clients costs in `ottla start -d`, beside a start in the foreground. Needs `npm run build` before, and Linux.
 * Options: [--rounds 9] [--writes 1000000] [--connections 100000]
 */
import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';
import { encodeRequestFrame, type Input, type Message } from '../src/wire/index.ts';
import {
  ApiVersions,
  DeleteTopics,
  FindCoordinator,
  Metadata,
  OffsetCommit,
  Produce,
} from '../src/wire/messages/index.ts';
import { buildBatch } from '../src/wire/records/index.ts';
import { Connection } from './load/connection.ts';
import { consume } from './load/consume.ts';
import { cpuSeconds, type Figures } from './load/measure.ts';
import { produce } from './load/produce.ts';
import { createTopic } from './load/topic.ts';
import { median } from './slope.ts';

const { values: options } = parseArgs({
  options: {
    rounds: { type: 'string', default: '9' },
    writes: { type: 'string', default: '1000000' },
    connections: { type: 'string', default: '100000' },
  },
});
const MAIN = resolve('dist/cli/main.js');

/** On SIGUSR2, the broker writes its live bytes to the file `live`. */
const PROBE = `process.on('SIGUSR2', () => {
  gc();
  setTimeout(() => {
    gc();
    const { heapUsed, external } = process.memoryUsage();
    require('node:fs').writeFileSync(__dirname + '/live', String(heapUsed + external));
  }, 300);
});`;

interface Started {
  readonly host: string;
  readonly port: number;
  readonly brokerPid: number;
  readonly where: { readonly cwd: string; readonly env: NodeJS.ProcessEnv };
}

async function start(...flags: string[]): Promise<Started> {
  const cwd = mkdtempSync(join(tmpdir(), 'ottla-detached-'));
  const where = { cwd, env: { ...process.env, XDG_STATE_HOME: cwd } };
  const ottla = (...words: string[]): string => execFileSync(process.execPath, [MAIN, ...words], where).toString();
  writeFileSync(join(cwd, 'probe.cjs'), PROBE);
  const env = { ...where.env, NODE_OPTIONS: `--expose-gc --require ${JSON.stringify(join(cwd, 'probe.cjs'))}` };
  const child = spawn(process.execPath, [MAIN, 'start', '--port', '0', '--log-level', 'error', ...flags], { cwd, env });
  await once(child.stdout, 'data');
  // A start in the foreground writes its record after its ready message.
  await sleep(2_000);
  process.once('exit', () => (ottla('stop'), rmSync(cwd, { recursive: true })));
  const { pid, bootstrapServers } = JSON.parse(ottla('status', '--json')) as { pid: number; bootstrapServers: string };
  const started = { host: '127.0.0.1', port: Number(bootstrapServers.split(':')[1]), brokerPid: pid, where };
  await createTopic(started, 'orders', 3);
  // This creates the topic of the offsets, without which each commit is refused.
  await send(started, 2, (key) => frameOf(FindCoordinator.request, 2, key, { key }));
  return started;
}

const frameOf = <Q extends Message>(request: Q, version: number, clientId: string, body: Input<Q>): Buffer =>
  Buffer.concat(encodeRequestFrame(request, version, { correlationId: 0, clientId }, body));

const RECORDS = buildBatch({
  baseOffset: 0,
  records: [{ timestampMs: Date.now(), key: Buffer.from('user'), value: Buffer.from('tea') }],
});
const writeOf = (clientId: string, at: number, acks = -1): Buffer =>
  frameOf(Produce.request, 7, clientId, {
    acks,
    timeoutMs: 30_000,
    topicData: [{ name: 'orders', partitionData: [{ index: (at >> 1) % 3, records: RECORDS }] }],
  });

/** Does the work this often, eight at a time. Returns the broker's CPU time. */
async function repeat(broker: Started, count: number, work: (at: number) => Promise<unknown>): Promise<number> {
  const before = cpuSeconds(broker.brokerPid);
  let next = 0;
  const worker = async (): Promise<void> => {
    while (next < count) await work(next++);
  };
  await Promise.all(Array.from({ length: 8 }, worker));
  return cpuSeconds(broker.brokerPid) - before;
}

/** Two clients send in turn. */
async function send(
  broker: Started,
  count: number,
  frameAt: (clientId: string, at: number) => Buffer,
): Promise<number> {
  const clients = await Promise.all(
    ['shop', 'kitchen'].map(async (id) => ({ id, connection: await Connection.open(broker) })),
  );
  const seconds = await repeat(broker, count, async (at) => {
    const { id, connection } = clients[at % 2] as (typeof clients)[number];
    await connection.request(frameAt(id, at));
  });
  for (const { connection } of clients) connection.close();
  return seconds;
}

/** Each connection asks for versions and metadata, and writes once. */
const connect = (broker: Started, count: number, idOf: (at: number) => string, acks: number): Promise<number> =>
  repeat(broker, count, async (at) => {
    const connection = await Connection.open(broker);
    const software = { clientSoftwareName: 'librdkafka', clientSoftwareVersion: '2.16.1' };
    await connection.request(frameOf(ApiVersions.request, 3, idOf(at), software));
    await connection.request(frameOf(Metadata.request, 12, idOf(at), { topics: [{ name: 'orders' }] }));
    await connection.request(writeOf(idOf(at), at, acks));
    connection.reset();
  });

const LOAD = { partitions: 3, connections: 1, seconds: 1, warmUpSeconds: 0.2 };
const WRITING = {
  ...LOAD,
  partitionsPerRequest: 1,
  inFlight: 5,
  acks: -1,
  compression: 'none',
  hasKeys: true,
} as const;
const perRequest = (figures: Figures): number => figures['broker cpu us/request'] ?? NaN;

/** Each returns the broker's CPU time for a fixed amount of work. */
const WORKLOADS: Readonly<Record<string, (broker: Started) => Promise<number>>> = {
  'produce batches of 16 KiB': (broker) =>
    produce({
      ...broker,
      ...WRITING,
      topic: 'large',
      recordBytes: 1_000,
      recordsPerBatch: 16,
      bytesPerSecond: 1e8,
    }).then(perRequest),
  'produce single records, two clients in turn': (broker) => send(broker, 30_000, writeOf),
  'the same with acks=1, which is a finding': (broker) => send(broker, 30_000, (id, at) => writeOf(id, at, 1)),
  'fetch 1 MiB for each partition': (broker) =>
    consume({ ...broker, ...LOAD, topic: 'large', maxBytes: 2 ** 24, partitionMaxBytes: 2 ** 20 }).then(perRequest),
  'fetch single records': (broker) =>
    consume({ ...broker, ...LOAD, topic: 'orders', maxBytes: 2 ** 24, partitionMaxBytes: 100 }).then(perRequest),
  commits: (broker) =>
    send(broker, 30_000, (groupId, committedOffset) =>
      frameOf(OffsetCommit.request, 8, groupId, {
        groupId,
        memberId: '',
        topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: null }] }],
      }),
    ),
  'short connections': (broker) => connect(broker, 5_000, () => 'rdkafka', -1),
};

async function liveMebibytes({ brokerPid, where: { cwd } }: Started): Promise<number> {
  process.kill(brokerPid, 'SIGUSR2');
  while (!existsSync(join(cwd, 'live'))) await sleep(100);
  await sleep(100);
  return Number(readFileSync(join(cwd, 'live'), 'utf8')) / 2 ** 20;
}

/** The longest wait of a client for ApiVersions during the work, ms. */
async function longestWait(broker: Started, work: () => Promise<unknown>): Promise<number> {
  const other = await Connection.open(broker);
  const state = { isOver: false };
  const working = work().finally(() => (state.isOver = true));
  let longestMs = 0;
  while (!state.isOver) {
    const sentMs = performance.now();
    await other.request(frameOf(ApiVersions.request, 2, 'other', {}));
    longestMs = Math.max(longestMs, performance.now() - sentMs);
    await sleep(2);
  }
  await working;
  other.close();
  return longestMs;
}

/** Each connection has a client id of its own and causes a finding, which is the most that a broker must remember of it. */
async function wear(broker: Started): Promise<{ readonly liveMiB: number; readonly waitMs: number }> {
  const duringLoad = await longestWait(broker, async () => {
    await send(broker, Number(options.writes), writeOf);
    await connect(broker, Number(options.connections), (at) => `job-${at}-a`, 1);
    for (const words of broker === detached ? [['explain'], ['explain', 'findings']] : [])
      await promisify(execFile)(process.execPath, [MAIN, ...words], { ...broker.where, maxBuffer: Infinity });
  });
  const liveMiB = await liveMebibytes(broker);
  const deletion = frameOf(DeleteTopics.request, 3, 'admin', { topicNames: ['orders'], timeoutMs: 30_000 });
  const duringDeletion = await longestWait(broker, async () => (await Connection.open(broker)).request(deletion));
  return { liveMiB, waitMs: Math.max(duringLoad, duringDeletion) };
}

const foreground = await start();
const detached = await start('--detach');
console.log('| a detached broker, of one in the foreground | result |\n| --- | --: |');
for (const [name, run] of Object.entries(WORKLOADS)) {
  const ratios: number[] = [];
  // The first round warms up.
  for (let round = 0; round <= Number(options.rounds); round++) {
    // Both run at the same time, so that other load on the machine slows both.
    const order = round % 2 === 0 ? [foreground, detached] : [detached, foreground];
    const times = await Promise.all(order.map(run));
    const timeOf = (broker: Started): number => times[order.indexOf(broker)] ?? NaN;
    if (round > 0) ratios.push(timeOf(detached) / timeOf(foreground));
  }
  const range = `${Math.min(...ratios).toFixed(2)}–${Math.max(...ratios).toFixed(2)}`;
  console.log(`| CPU time: ${name} | ${median(ratios).toFixed(2)} (${range}) |`);
}
const plain = await wear(foreground);
const watched = await wear(detached);
const difference = (figure: keyof typeof plain, unit: string): string =>
  `${Math.round(watched[figure] - plain[figure])} ${unit} more (${Math.round(watched[figure])} and ${Math.round(plain[figure])})`;
console.log(
  `| live memory after ${options.writes} writes and ${options.connections} connections | ${difference('liveMiB', 'MiB')} |`,
);
console.log(`| the longest wait of another client | ${difference('waitMs', 'ms')} |`);
process.exit();
