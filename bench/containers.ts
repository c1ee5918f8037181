/**
 * Measures the time from `start()` of a KafkaContainer to the first acknowledged record, beside Apache Kafka as a process on the host.
 * With an image that has `sh`, it also measures the start of another container, through Ottla and on the engine itself.
 *
 *   node dist/cli/main.js run --containers -- node bench/containers.ts [--rounds 5] [--image NAME --engine SOCKET]
 */
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import kafkajs from 'kafkajs';
import { Broker } from '../compat-tests/support/brokers.ts';
import { testcontainersForNode } from '../compat-tests/support/toolchain.ts';
import { median } from './slope.ts';

interface Started {
  getMappedPort(port: number): number;
  stop(): Promise<unknown>;
}

const { values: options } = parseArgs({
  options: { rounds: { type: 'string', default: '5' }, image: { type: 'string' }, engine: { type: 'string' } },
});
const require = createRequire(join((await testcontainersForNode()).folder, 'index.js'));
const { KafkaContainer } = require('@testcontainers/kafka') as {
  KafkaContainer: new (image: string) => { start(): Promise<Started> };
};

async function firstRecordMs(
  start: () => Promise<readonly [port: number, stop: () => Promise<unknown>]>,
): Promise<number> {
  const startMs = performance.now();
  const [port, stop] = await start();
  const kafka = new kafkajs.Kafka({
    brokers: [`localhost:${port}`],
    logLevel: 0,
    retry: { initialRetryTime: 50, retries: 10 },
  });
  const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'coffee' }] });
  const ms = performance.now() - startMs;
  await producer.disconnect();
  await stop();
  return ms;
}

async function startMs(socketPath: string): Promise<number> {
  const call = async (method: string, path: string, body?: object): Promise<string> => {
    const sent = request({ socketPath, method, path, headers: { 'content-type': 'application/json' } });
    return text(((await once(sent.end(JSON.stringify(body)), 'response')) as [IncomingMessage])[0]);
  };
  const beforeMs = performance.now();
  const created = await call('POST', '/containers/create', { Image: options.image, Cmd: ['sh', '-c', 'sleep 9'] });
  const path = `/containers/${(JSON.parse(created) as { Id: string }).Id}`;
  await call('POST', `${path}/start`);
  await call('GET', `${path}/json`);
  const ms = performance.now() - beforeMs;
  await call('DELETE', `${path}?force=1`);
  return ms;
}

async function compare(
  what: string,
  rounds: number,
  ottla: () => Promise<number>,
  other: () => Promise<number>,
): Promise<void> {
  const [own, others]: [number[], number[]] = [[], []];
  for (let round = 0; round < rounds; round++)
    for (const each of round % 2 === 0 ? [ottla, other] : [other, ottla])
      (each === ottla ? own : others).push(await each());
  const cells = [own[0] ?? 0, median(own), median(others)].map(Math.round);
  console.log(`| ${what} | ${cells.join(' | ')} | ${(median(own) / median(others)).toFixed(2)} |`);
}

console.log('| ms | first with Ottla | with Ottla | without | ratio |\n| --- | --: | --: | --: | --: |');
const ofContainer = async () => {
  const container = await new KafkaContainer('confluentinc/cp-kafka:8.0.0').start();
  return [container.getMappedPort(9093), () => container.stop()] as const;
};
const ofApache = async () => {
  const broker = await Broker.start('apache');
  return [broker.port, () => broker.dispose()] as const;
};
const rounds = Number(options.rounds);
await compare(
  'start to the first record',
  rounds,
  () => firstRecordMs(ofContainer),
  () => firstRecordMs(ofApache),
);
const [own, { engine }] = [process.env['DOCKER_HOST']?.replace('unix://', '') ?? '', options];
if (engine !== undefined)
  await compare(
    'start of another container',
    4 * rounds,
    () => startMs(own),
    () => startMs(engine),
  );
process.exit();
