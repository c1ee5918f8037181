/** Apache Kafka's performance tools and its Java client as load, for one broker or a cluster. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { compiledJava, kafkaClassPath } from '../compat-tests/support/toolchain.ts';

/** Values by the name of their metric. */
export type Results = Readonly<Record<string, number>>;

export interface Brokers {
  /** The value of `bootstrap.servers`. */
  readonly addresses: string;
  /** CPU time of all their processes so far. */
  readonly cpuSeconds: number;
}

export interface Records {
  readonly topic: string;
  readonly count: number;
  readonly bytes: number;
}

const LIMIT_MS = 400_000;

/** @param properties configs of the producer, each as NAME=VALUE */
export async function produce(brokers: Brokers, records: Records, properties: readonly string[]): Promise<Results> {
  const load = ['--topic', records.topic, '--num-records', records.count, '--record-size', records.bytes];
  const args = [...load, '--throughput', -1, '--command-property', ...properties];
  const { output, cpu } = await runTool(brokers, 'ProducerPerformance', args);
  const [rate, p99] = numbers(output, /\(([\d.]+) MB\/sec\), .* (\d+) ms 99th/g);
  return { 'MB/s': Number(rate), 'p99 ms': Number(p99), 'broker cpu s/GB': cpu / gigabytes(records) };
}

export async function consume(brokers: Brokers, records: Records): Promise<Results> {
  const args = ['--topic', records.topic, '--num-records', records.count, '--timeout', 30_000, '--hide-header'];
  const { output, cpu } = await runTool(brokers, 'ConsumerPerformance', args);
  // start, end, MB, MB/s, records, records/s, rebalance ms, fetch ms, MB/s while fetching, records/s while fetching
  const [read, rate] = numbers(output, /^(?:[^,\n]+, ){4}(\d+), (?:[^,\n]+, ){3}([\d.]+), /gm);
  if (Number(read) < records.count) throw new Error(`consumed ${read} of ${records.count} records`);
  return { 'MB/s': Number(rate), 'broker cpu s/GB': cpu / gigabytes(records) };
}

/** Measures the time from the producer to a consumer, one record at a time. */
export async function endToEnd(brokers: Brokers, { topic, count, bytes }: Records): Promise<Results> {
  const args = ['--topic', topic, '--num-records', count, '--producer-acks', 'all', '--record-size', bytes];
  const { output } = await runTool(brokers, 'EndToEndLatency', args);
  const [average] = numbers(output, /Avg latency: ([\d.]+)/g);
  const [p99, p999] = numbers(output, /99th = (\d+), 99\.9th = (\d+)/g);
  return { 'avg ms': Number(average), 'p99 ms': Number(p99), 'p99.9 ms': Number(p999) };
}

/** Makes calls one after another: see SmallCalls.java. */
export async function smallCalls(
  brokers: Brokers,
  call: 'transaction' | 'commit' | 'send',
  topic: string,
  count: number,
  intervalMs = 0,
): Promise<Results> {
  const classPath = await compiledJava([join(import.meta.dirname, 'SmallCalls.java')]);
  const { output, cpu } = await runJava(brokers, classPath, [
    'SmallCalls',
    brokers.addresses,
    call,
    topic,
    count,
    intervalMs,
  ]);
  const [p50, p99] = numbers(output, /p50 ([\d.]+) p99 ([\d.]+)/g);
  return { 'p50 ms': Number(p50), 'p99 ms': Number(p99), 'broker cpu us/call': (cpu * 1e6) / count };
}

interface Ran {
  readonly output: string;
  /** CPU time of the brokers meanwhile, in seconds. */
  readonly cpu: number;
}

type Arguments = readonly (string | number)[];

async function runTool(brokers: Brokers, name: string, args: Arguments): Promise<Ran> {
  const tool = [`org.apache.kafka.tools.${name}`, '--bootstrap-server', brokers.addresses];
  return runJava(brokers, await kafkaClassPath(), [...tool, ...args]);
}

async function runJava(brokers: Brokers, classPath: string, args: Arguments): Promise<Ran> {
  const jvm = ['-Xmx512m', '-XX:+UseSerialGC', '-Dlog4j2.level=WARN', '-cp', classPath];
  const before = brokers.cpuSeconds;
  const { stdout } = await promisify(execFile)('java', [...jvm, ...args.map(String)], { timeout: LIMIT_MS });
  return { output: stdout, cpu: brokers.cpuSeconds - before };
}

/** Returns the groups of the last match. */
function numbers(output: string, pattern: RegExp): readonly string[] {
  const found = [...output.matchAll(pattern)].at(-1);
  if (found === undefined) throw new Error(`the client printed no result: ${output.slice(-2000)}`);
  return found.slice(1);
}

const gigabytes = ({ count, bytes }: Records): number => (count * bytes) / 1e9;
