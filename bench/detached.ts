/**
 * Measures what the findings of `ottla start -d` cost, beside a start in the foreground. Needs `npm run build` before.
 *
 *   node bench/detached.ts [--rounds 5]    the rate and the broker's CPU time under raw load, in alternating rounds
 *   node bench/detached.ts --minutes 60    the memory under steady kafkajs clients, with a new producer and group every ten seconds
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Kafka, logLevel } from 'kafkajs';
import { consume } from './load/consume.ts';
import type { Figures } from './load/measure.ts';
import { produce } from './load/produce.ts';
import { median } from './slope.ts';

const { values: options } = parseArgs({
  options: { rounds: { type: 'string', default: '5' }, minutes: { type: 'string' } },
});
const MAIN = resolve('dist/cli/main.js');

interface Started {
  readonly host: string;
  readonly port: number;
  readonly brokerPid: number;
}

async function start(...flags: string[]): Promise<Started> {
  const cwd = mkdtempSync(join(tmpdir(), 'ottla-detached-'));
  const where = { cwd, env: { ...process.env, XDG_STATE_HOME: cwd } };
  const ottla = (...words: string[]): string => execFileSync(process.execPath, [MAIN, ...words], where).toString();
  const child = spawn(process.execPath, [MAIN, 'start', '--port', '0', '--log-level', 'error', ...flags], where);
  await once(child.stdout, 'data');
  // A start in the foreground writes its record after its ready message.
  await sleep(2_000);
  process.once('exit', () => (ottla('stop'), rmSync(cwd, { recursive: true })));
  const { pid, bootstrapServers } = JSON.parse(ottla('status', '--json')) as { pid: number; bootstrapServers: string };
  return { host: '127.0.0.1', port: Number(bootstrapServers.split(':')[1]), brokerPid: pid };
}

const LOAD = { partitions: 3, connections: 1, seconds: 1.5, warmUpSeconds: 0.5 };
const WRITING = {
  ...LOAD,
  partitionsPerRequest: 1,
  inFlight: 5,
  acks: -1,
  compression: 'none',
  hasKeys: true,
} as const;
const WORKLOADS: Readonly<Record<string, (broker: Started) => Promise<Figures>>> = {
  'produce batches of 16 KiB': (broker) =>
    produce({ ...broker, ...WRITING, topic: 'large', recordBytes: 1_000, recordsPerBatch: 16 }),
  'produce single records of 100 bytes': (broker) =>
    produce({ ...broker, ...WRITING, topic: 'small', recordBytes: 100, recordsPerBatch: 1 }),
  'consume 1 MiB for each partition': (broker) =>
    consume({ ...broker, ...LOAD, topic: 'large', maxBytes: 2 ** 24, partitionMaxBytes: 2 ** 20 }),
};

async function compareLoads(foreground: Started, detached: Started): Promise<void> {
  console.log('| detached, as a ratio of the foreground | rate | CPU time for each GB |\n| --- | --: | --: |');
  for (const [name, run] of Object.entries(WORKLOADS)) {
    const rounds: Map<Started, Figures>[] = [];
    for (let round = 0; round < Number(options.rounds); round++) {
      const figures = new Map<Started, Figures>();
      for (const each of round % 2 === 0 ? [foreground, detached] : [detached, foreground])
        figures.set(each, await run(each));
      rounds.push(figures);
    }
    const cells = (['MB/s', 'broker cpu s/GB'] as const).map((metric) => {
      const ratios = rounds.map(
        (each) => (each.get(detached)?.[metric] ?? NaN) / (each.get(foreground)?.[metric] ?? NaN),
      );
      return `${median(ratios).toFixed(2)} (${Math.min(...ratios).toFixed(2)}–${Math.max(...ratios).toFixed(2)})`;
    });
    console.log(`| ${name} | ${cells.join(' | ')} |`);
  }
}

async function workSteadily({ port }: Started, untilMs: number): Promise<void> {
  const kafka = new Kafka({ brokers: [`localhost:${port}`], logLevel: logLevel.NOTHING });
  const admin = kafka.admin();
  await admin.createTopics({ topics: [{ topic: 'orders', numPartitions: 3 }] }).finally(() => admin.disconnect());
  const joined = async (groupId: string): Promise<{ disconnect(): Promise<void> }> => {
    const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 500 });
    await consumer.subscribe({ topics: ['orders'] });
    await consumer.run({ eachMessage: () => Promise.resolve() });
    return consumer;
  };
  const steady = await joined('steady');
  for (let count = 0; performance.now() < untilMs;) {
    const [producer, visitor] = [kafka.producer(), await joined(`visitor-${count}`)];
    await producer.connect();
    for (let sent = 0; sent < 50; sent++, await sleep(200)) {
      const messages = Array.from({ length: 20 }, () => ({ key: `order-${count++}`, value: 'x'.repeat(200) }));
      await producer.send({ topic: 'orders', messages });
    }
    await Promise.all([producer.disconnect(), visitor.disconnect()]);
  }
  await steady.disconnect();
}

const mebibytesOf = ({ brokerPid }: Started): number =>
  Math.round(Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${brokerPid}/status`, 'utf8'))?.[1]) / 1_024);

const brokers = [await start(), await start('--detach')] as const;
if (options.minutes === undefined) await compareLoads(...brokers);
else {
  const show = (): void =>
    console.log(`| ${Math.round(performance.now() / 60_000)} | ${brokers.map(mebibytesOf).join(' | ')} |`);
  console.log('| minute | foreground, MiB | detached, MiB |\n| --: | --: | --: |');
  show();
  setInterval(show, 300_000);
  await Promise.all(brokers.map((each) => workSteadily(each, Number(options.minutes) * 60_000)));
  show();
}
process.exit();
