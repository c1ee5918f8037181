import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode } from '../../src/wire/index.ts';
import { ProduceRequest, ProduceResponse } from '../../src/wire/messages/index.ts';
import { buildBatch } from '../../src/wire/records/index.ts';
import { Connection, prepare } from '../load/connection.ts';
import { decode } from '../load/topic.ts';
import { durationMs } from '../scale/curve.ts';
import * as stock from '../stock-clients.ts';
import type { Results } from '../stock-clients.ts';
import { resultInTime, type PartitionState, type MeasuredCluster } from './measured-cluster.ts';

const FACTOR = 3;
const PARTITIONS = 12;
const PRODUCE_VERSION = 11;
const RETRY_MS = 10;
const RECORD_BYTES = 1024;
/** Time between two records, which makes 200 a second. */
const MODERATE_INTERVAL_MS = 5;
const LATENCY_RECORDS = 3000;
/** The warm-up has levelled off when a pass costs at least this part of the one before. */
const LEVEL = 0.95;

/** Produces with acks=all to three replicas, as fast as possible. */
export function produce(cluster: MeasuredCluster, count: number): Promise<Results> {
  return untilLevel(cluster, 'produce', 'broker cpu s/GB', (topic) => produceLargeBatches(cluster, topic, count));
}

/** Measures the time to the acknowledgement of three replicas, at a rate that leaves most of the machine idle. */
export async function latency(cluster: MeasuredCluster): Promise<Results> {
  const name = 'latency';
  // At the moderate rate, the compilers would take minutes to see enough calls.
  const warmUp = await untilLevel(cluster, name, 'broker cpu us/call', () =>
    stock.smallCalls(cluster, 'send', name, 2 * LATENCY_RECORDS),
  );
  return { ...warmUp, ...(await stock.smallCalls(cluster, 'send', name, LATENCY_RECORDS, MODERATE_INTERVAL_MS)) };
}

/** Repeats a workload until its cost has stopped falling, which it does while code is compiled. Returns the last results. */
async function untilLevel(
  cluster: MeasuredCluster,
  name: string,
  cost: string,
  run: (topic: string) => Promise<Results>,
): Promise<Results> {
  await cluster.create({ name, partitions: PARTITIONS, replicationFactor: FACTOR });
  let before = await run(name);
  for (let passes = 2; ; passes++) {
    const results = await run(name);
    if (Number(results[cost]) >= Number(before[cost]) * LEVEL) return { ...results, 'passes until level': passes };
    before = results;
  }
}

const produceLargeBatches = (cluster: MeasuredCluster, topic: string, count: number): Promise<Results> =>
  stock.produce(cluster, { topic, count, bytes: RECORD_BYTES }, ['acks=all', 'batch.size=131072', 'linger.ms=5']);

/** Kills the leader of a partition, and measures the time until a client gets the next acknowledgement. */
export async function failOver(cluster: MeasuredCluster): Promise<Results> {
  const name = 'fail-over';
  await cluster.create({ name, partitions: 1, replicationFactor: FACTOR });
  await untilAcknowledged(cluster, name);
  const [partition] = await cluster.partitions([name]);
  const leader = cluster.broker((partition as PartitionState).leader);
  const startMs = performance.now();
  await leader.kill();
  await untilAcknowledged(cluster, name);
  const seconds = (performance.now() - startMs) / 1000;
  await leader.start();
  await cluster.untilInSync([name]);
  return { 's to the next acknowledgement': seconds };
}

/** Sends a record to the leader, and tries again, with new metadata, until a response without an error arrives. */
async function untilAcknowledged(cluster: MeasuredCluster, name: string): Promise<void> {
  const records = buildBatch({
    baseOffset: 0,
    records: [{ timestampMs: Date.now(), key: null, value: Buffer.from('a') }],
  });
  const topicData = [{ name, partitionData: [{ index: 0, records }] }];
  const request = prepare(ProduceRequest, PRODUCE_VERSION, { acks: -1, timeoutMs: 30_000, topicData });
  for (;;) {
    const [partition] = await cluster.partitions([name]);
    const leader = partition === undefined || partition.leader < 0 ? undefined : cluster.broker(partition.leader);
    const connection = leader && (await resultInTime(Connection.open({ host: '127.0.0.1', port: leader.port })));
    const frame = connection && (await resultInTime(connection.request(request)));
    connection?.close();
    const response = frame && decode(ProduceResponse, PRODUCE_VERSION, frame).responses[0]?.partitionResponses[0];
    if (response?.errorCode === ErrorCode.NONE) return;
    await sleep(RETRY_MS);
  }
}

/** Stops a broker, produces without it, and measures how fast it replicates the new records after its restart. */
export async function catchUp(cluster: MeasuredCluster, records: number): Promise<Results> {
  const name = 'catch-up';
  await cluster.create({ name, partitions: PARTITIONS, replicationFactor: FACTOR });
  const follower = cluster.broker(FACTOR);
  await follower.stop();
  await produceLargeBatches(cluster, name, records);
  const cpuBefore = cluster.cpuSeconds;
  const startMs = performance.now();
  await follower.start();
  const respondsMs = performance.now();
  await cluster.untilInSync([name]);
  const seconds = (performance.now() - respondsMs) / 1000;
  const bytes = records * RECORD_BYTES;
  return {
    'MB/s after its first answer': bytes / 1e6 / seconds,
    's from its start until in sync': (performance.now() - startMs) / 1000,
    'CPU s/GB with the start': (cluster.cpuSeconds - cpuBefore) / (bytes / 1e9),
  };
}

/**
 * Creates topics with five partitions and two replicas each, kills and restarts a broker, and restarts all brokers. Measures how long each
 * step takes.
 */
export async function manyPartitions(cluster: MeasuredCluster, topics: number): Promise<Results> {
  const seconds = async (work: () => Promise<unknown>): Promise<number> => (await durationMs(work)) / 1000;
  const names = Array.from({ length: topics }, (_, i) => `many-${i}`);
  const killed = cluster.broker(2);
  const hasOtherLeader = ({ leader }: PartitionState): boolean => leader >= 0 && leader !== killed.id;
  const create = async (): Promise<void> => {
    for (let i = 0; i < topics; i += 100)
      await cluster.create(...names.slice(i, i + 100).map((name) => ({ name, partitions: 5, replicationFactor: 2 })));
  };
  return {
    's to create': await seconds(create),
    's from kill to new leaders': await seconds(async () => {
      await killed.kill();
      await cluster.until(hasOtherLeader, names);
    }),
    's from restart until in sync': await seconds(async () => {
      await killed.start();
      await cluster.untilInSync(names);
    }),
    's to stop all': await seconds(() => cluster.processes.stopBrokers()),
    's to start all until in sync': await seconds(async () => {
      await Promise.all(cluster.processes.brokers.map((broker) => broker.start()));
      await cluster.untilInSync(names);
    }),
  };
}
