/**
 * Measures `ottla clone` beside MirrorMaker 2. Both copy the same topic of Apache Kafka into Ottla. The time of the clone is that of
 * its whole process, with the sync to disk; that of MirrorMaker begins with its first record. Needs Java 25, Maven, Linux and a build.
 *
 *   node bench/clone.ts [--mebibytes 1024] [--record-bytes 1000] [--compression none] [--partitions 1000]
 */
import { equal, ok } from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';
import { Broker, reference, repository } from '../compat-tests/support/brokers.ts';
import { Program } from '../compat-tests/support/program.ts';
import { olderKafkaClassPath } from '../compat-tests/support/toolchain.ts';
import { systemClock } from '../src/base/index.ts';
import {
  allSucceeded,
  Client,
  createTopics,
  listOffsets,
  networkTransport,
  parseBootstrapServers,
} from '../src/client/index.ts';
import { connectTcp } from '../src/adapters/network/index.ts';

const { values } = parseArgs({
  options: {
    mebibytes: { type: 'string', default: '1024' },
    'record-bytes': { type: 'string', default: '1000' },
    compression: { type: 'string', default: 'none' },
    partitions: { type: 'string', default: '1000' },
  },
});
const MIB = 2 ** 20;
const PARTITIONS = 6;
const recordBytes = Number(values['record-bytes']);
const records = Math.floor((Number(values.mebibytes) * MIB) / recordBytes);
const folder = mkdtempSync(join(tmpdir(), 'ottla-bench-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));

const clientOf = ({ address }: Broker): Client =>
  new Client({
    transport: networkTransport(parseBootstrapServers(address), connectTcp, 'client'),
    clock: systemClock,
    timeoutMs: 300_000,
  });

/** The peak of the resident memory so far; 0 if the process has ended. */
function peakMiB({ pid }: Program): number {
  try {
    return Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0) / 1024;
  } catch {
    return 0;
  }
}

function report(what: string, seconds: number, memoryMiB: number, count?: number): void {
  const rate = count === undefined ? '' : `${((count * recordBytes) / MIB / seconds).toFixed(0)} MiB/s`;
  console.log(`| ${what} | ${seconds.toFixed(1)} s | ${rate} | ${memoryMiB.toFixed(0)} MiB |`);
}

async function fill(
  source: Broker,
  topic: string,
  partitions: number,
  count: number,
  ...configs: string[]
): Promise<void> {
  const client = clientOf(source);
  allSucceeded(await createTopics(client, [{ name: topic, partitions }]).finally(() => client.close()));
  const load = [
    '--topic',
    topic,
    '--num-records',
    String(count),
    '--record-size',
    String(recordBytes),
    '--throughput',
    '-1',
  ];
  const properties = [
    '--bootstrap-server',
    source.address,
    '--command-property',
    `compression.type=${values.compression}`,
    ...configs,
  ];
  const args = ['tool', 'org.apache.kafka.tools.ProducerPerformance', ...load, ...properties];
  // The producer logs a warning for each partition that has no leader yet.
  await promisify(execFile)(reference, args, { maxBuffer: Infinity });
}

/** Resolves to the duration in seconds. */
async function clone(
  what: string,
  source: Broker,
  name: string,
  flags: readonly string[],
  count?: number,
): Promise<number> {
  const args = [
    join(repository, 'dist/cli/main.js'),
    'clone',
    '-b',
    source.address,
    '-d',
    join(folder, name),
    '--timeout',
    '5m',
    ...flags,
  ];
  const program = new Program('ottla clone', { command: process.execPath, args });
  const startedMs = performance.now();
  program.start();
  let memoryMiB = 0;
  const sampling = setInterval(() => (memoryMiB = Math.max(memoryMiB, peakMiB(program))), 20);
  equal(await program.ended(3_600_000).finally(() => clearInterval(sampling)), 0, program.lastOutput);
  const seconds = (performance.now() - startedMs) / 1000;
  report(what, seconds, memoryMiB, count);
  return seconds;
}

/** Resolves to its records per second. */
async function mirror(source: Broker): Promise<number> {
  const target = await Broker.start('ottla');
  const internal = [
    '',
    'checkpoints.topic.',
    'heartbeats.topic.',
    'offset-syncs.topic.',
    'config.storage.',
    'offset.storage.',
    'status.storage.',
  ];
  const lines = [
    'clusters=from,to',
    `from.bootstrap.servers=${source.address}`,
    `to.bootstrap.servers=${target.address}`,
    'from->to.enabled=true',
    'from->to.topics=large',
    `tasks.max=${PARTITIONS}`,
    `to.producer.compression.type=${values.compression}`,
    'plugin.discovery=service_load',
    ...internal.map((prefix) => `${prefix}replication.factor=1`),
  ];
  const file = join(folder, 'mirror-maker.properties');
  writeFileSync(file, lines.join('\n'));
  // The heap of connect-mirror-maker.sh.
  const args = [
    '-Xms256m',
    '-Xmx2g',
    '-cp',
    await olderKafkaClassPath(),
    'org.apache.kafka.connect.mirror.MirrorMaker',
    file,
  ];
  const program = new Program('MirrorMaker', { command: 'java', args });
  program.start();
  const client = clientOf(target);
  const partitions = Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: 'from.large', partition }));
  let first: { readonly atMs: number; readonly copied: number } | undefined;
  for (let copied = 0; copied < records; await sleep(100)) {
    ok(program.isRunning, program.lastOutput);
    copied = (await listOffsets(client, partitions, 'latest')).reduce(
      (sum, { offset }) => sum + Math.max(0, offset),
      0,
    );
    if (copied > 0) first ??= { atMs: performance.now(), copied };
  }
  const seconds = (performance.now() - (first?.atMs ?? 0)) / 1000;
  const count = records - (first?.copied ?? 0);
  report('MirrorMaker 2, without its start', seconds, peakMiB(program), count);
  client.close();
  await program.kill();
  await target.dispose();
  return count / seconds;
}

const source = await Broker.start('apache');
await fill(source, 'large', PARTITIONS, records);
console.log(
  `| ${values.mebibytes} MiB in records of ${recordBytes} bytes | time | rate | peak memory |\n| --- | --: | --: | --: |`,
);
const large = ['--topic', 'large'];
const seconds = await clone('`ottla clone`', source, 'single', [...large, '--execute'], records);
await clone('`--verify`', source, 'single', ['--verify'], records);
rmSync(join(folder, 'single'), { recursive: true });
const mirrored = await mirror(source);
const partitions = Number(values.partitions);
await fill(
  source,
  'wide',
  partitions,
  10 * partitions,
  'partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner',
);
await clone(`${partitions} small partitions`, source, 'wide', ['--topic', 'wide', '--execute']);
await clone('the same again, with nothing new', source, 'wide', ['--topic', 'wide', '--execute']);
console.log(`\nThe clone has ${(records / seconds / mirrored).toFixed(1)} times the rate of MirrorMaker 2.`);
source.abandon();
