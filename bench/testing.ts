/**
 * Measures how long brokers and clusters of `ottla/testing` take to start, reset, fork and clear, and the memory of many brokers in
 * one process. For comparison, also measures the start of Apache Kafka.
 *
 *   node --expose-gc bench/testing.ts [--brokers 100] [--rounds 20] [--without-apache]
 *
 * Needs Java 25 and Maven for Apache Kafka, and `npm run build` before.
 */
import { createRequire } from 'node:module';
import { parseArgs } from 'node:util';
import { Broker } from '../compat-tests/support/brokers.ts';
import type * as testing from '../src/test-kit/index.ts';
import { median } from './slope.ts';

const { values: options } = parseArgs({
  options: {
    brokers: { type: 'string', default: '100' },
    rounds: { type: 'string', default: '20' },
    'without-apache': { type: 'boolean' },
  },
});
const count = Number(options.brokers);

console.log('| | ms | MiB |\n| --- | --: | --: |');
const [first, firstMs] = await timed(() => {
  const { startBroker, startCluster } = createRequire(import.meta.url)('../dist/testing/index.cjs') as typeof testing;
  return startBroker().then((broker) => ({ broker, startBroker, startCluster }));
});
const { startBroker, startCluster } = first;
printRow('load the package and start a broker', firstMs);
await first.broker.stop();

const emptyMiB = residentMiB();
const [many, manyMs] = await timed(() => Promise.all(Array.from({ length: count }, () => startBroker())));
printRow(`start ${count} brokers in one process`, manyMs, residentMiB() - emptyMiB);
await Promise.all(many.map((broker) => broker.stop()));

const topics = Array.from({ length: 10 }, (_, i) => `topic-${i}`);
const records = Object.fromEntries(
  topics.map((topic) => [topic, Array.from({ length: 100 }, (_, i) => `record ${i}`)]),
);
await measure('a broker', startBroker);
await measure('a cluster of 3 brokers', startCluster);

if (options['without-apache'] !== true) {
  const [apache, apacheMs] = await timed(() => Broker.start('apache'));
  printRow('format and start Apache Kafka', apacheMs, apache.residentMiB);
  await apache.dispose();
}
process.exit();

async function measure(what: string, start: typeof startBroker): Promise<void> {
  const rounds: Record<'start' | 'reset' | 'fork' | 'clear', number>[] = [];
  for (let round = 0; round < Number(options.rounds); round++) {
    const [kafka, startMs] = await timed(() => start({ topics, records }));
    await kafka.produce('another-topic', 'record');
    const [, reset] = await timed(() => kafka.reset());
    const [second, fork] = await timed(() => kafka.fork());
    const [, clear] = await timed(() => kafka.clear());
    rounds.push({ start: startMs, reset, fork, clear });
    await Promise.all([kafka.stop(), second.stop()]);
  }
  printRow(`start ${what} with 10 topics and 1,000 records`, median(rounds.map((each) => each.start)));
  for (const step of ['reset', 'fork', 'clear'] as const)
    printRow(`${step} it`, median(rounds.map((each) => each[step])));
}

async function timed<T>(work: () => Promise<T>): Promise<readonly [result: T, ms: number]> {
  const startMs = performance.now();
  const result = await work();
  return [result, performance.now() - startMs];
}

function printRow(step: string, ms: number, mib?: number): void {
  console.log(`| ${step} | ${ms.toFixed(1)} | ${mib?.toFixed(0) ?? ''} |`);
}

function residentMiB(): number {
  globalThis.gc?.();
  return process.memoryUsage().rss / 1024 / 1024;
}
