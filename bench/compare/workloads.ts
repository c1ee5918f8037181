import { setTimeout as sleep } from 'node:timers/promises';
import type { Broker } from '../../compat-tests/support/brokers.ts';
import { cpuSeconds, type Figures } from '../load/measure.ts';
import { runLoad } from '../load/run.ts';
import { createTopic } from '../load/topic.ts';
import { consume, endToEnd, produce, smallCalls, type Brokers, type Records, type Results } from '../stock-clients.ts';

/** `fresh` is the first pass after the broker's start. `warm` follows it, when the compilers of both brokers have done most of their work. */
export type Pass = 'fresh' | 'warm';

export interface Workload {
  readonly name: string;
  readonly passes: readonly Pass[];
  readonly run: (broker: Broker, pass: Pass) => Promise<Results>;
}

/** Time in which Apache Kafka opens new partitions. The load generator does not retry. */
const NEW_TOPIC_MS = 2000;
const LARGE_BATCHES = ['batch.size=131072', 'linger.ms=5'];

async function newTopic({ port }: Broker, name: string, partitions: number): Promise<void> {
  await createTopic({ host: '127.0.0.1', port }, name, partitions);
}

/** A workload of a stock client. Each pass has its own topic. */
function stock(
  name: string,
  { partitions, ...records }: Records & { readonly partitions: number },
  run: (brokers: Brokers, records: Records) => Promise<Results>,
): Workload {
  return {
    name,
    passes: ['fresh', 'warm'],
    async run(broker, pass) {
      const topic = `${pass}-${records.topic}`;
      await newTopic(broker, topic, partitions);
      const brokers = {
        addresses: broker.address,
        get cpuSeconds(): number {
          return cpuSeconds(broker.pid);
        },
      };
      return run(brokers, { ...records, topic });
    },
  };
}

/** A workload of the load generator, which needs far less CPU than the Java clients and has a warm-up of its own. */
function raw(name: string, what: 'produce' | 'consume', topic: string, partitions: number, options: string): Workload {
  const cost: readonly (keyof Figures)[] = options.includes('--records-per-batch')
    ? ['requests/s', 'broker cpu us/request']
    : ['MB/s', 'broker cpu s/GB'];
  return {
    name,
    passes: ['warm'],
    async run(broker) {
      await newTopic(broker, topic, partitions);
      await sleep(NEW_TOPIC_MS);
      const where = ['--port', broker.port, '--pid', broker.pid, '--topic', topic, '--partitions', partitions];
      const figures = await runLoad([what, ...where, ...options.split(' ')]);
      const kept = ['p50 ms', 'p99 ms', 'p99.9 ms', ...cost] as const;
      return Object.fromEntries(kept.map((metric) => [metric, figures[metric] ?? NaN]));
    },
  };
}

const LARGE = { topic: 'large', partitions: 12, count: 1_000_000, bytes: 1024 };
const SMALL = { topic: 'small', partitions: 1, count: 3_000_000, bytes: 100 };
const CALLS = { partitions: 3, bytes: 256 };
const ONE_RECORD = '--in-flight 1 --records-per-batch 1';

/** In the order of a pass: a consume workload reads the records of the produce workload before it. */
export const WORKLOADS: readonly Workload[] = [
  stock('produce 1 KiB x 12 partitions, acks=all', LARGE, (brokers, records) =>
    produce(brokers, records, ['acks=all', ...LARGE_BATCHES]),
  ),
  stock('consume 1 KiB x 12 partitions', LARGE, consume),
  stock('produce 100 B x 1 partition, acks=all, client defaults', SMALL, (brokers, records) =>
    produce(brokers, records, ['acks=all']),
  ),
  stock('consume 100 B x 1 partition', SMALL, consume),
  stock('produce 1 KiB lz4, acks=1', { ...LARGE, topic: 'lz4', partitions: 6 }, (brokers, records) =>
    produce(brokers, records, ['acks=1', 'compression.type=lz4', ...LARGE_BATCHES]),
  ),
  stock('end-to-end latency, acks=all', { topic: 'latency', partitions: 1, count: 3000, bytes: 256 }, endToEnd),
  stock('transaction of three records', { ...CALLS, topic: 'transactions', count: 1000 }, (brokers, { topic, count }) =>
    smallCalls(brokers, 'transaction', topic, count),
  ),
  stock('offset commit', { ...CALLS, topic: 'commits', count: 10_000 }, (brokers, { topic, count }) =>
    smallCalls(brokers, 'commit', topic, count),
  ),
  raw('raw produce 1 KiB x 12 partitions, 4 connections', 'produce', 'raw', 12, '--connections 4'),
  raw('raw consume 1 KiB x 12 partitions, 2 connections', 'consume', 'raw', 12, '--connections 2'),
  raw('raw produce one 1 KiB record each, 1 connection', 'produce', 'one', 1, ONE_RECORD),
  raw('raw produce one 1 KiB record each, 100 connections', 'produce', 'many', 12, `--connections 100 ${ONE_RECORD}`),
  // Brokers decompress every batch to validate it. The JVM needs the long warm-up to compile each codec.
  ...['gzip', 'snappy', 'lz4', 'zstd'].map((codec) =>
    raw(
      `raw produce 1 KiB ${codec} x 12 partitions, 4 connections`,
      'produce',
      codec,
      12,
      `--connections 4 --compression ${codec} --warm-up 15`,
    ),
  ),
];
