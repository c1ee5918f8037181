import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs from 'kafkajs';
import { SeededRandom } from '../src/base/index.ts';
import { buildBatch } from '../src/wire/records/index.ts';
import { Broker, type BrokerKind } from '../compat-tests/brokers.ts';
import { connectAdmin, createTopics, untilPartitions } from '../compat-tests/topics.ts';
import { cpuSeconds } from './load/measure.ts';
import { append, MB, openDirectory, openLog, untilWritten, type Row, type Scale } from './storage-fixture.ts';

const TOPIC = 'compacted';
const RECORDS_PER_BATCH = 16;
/** A high `min.compaction.lag.ms` prevents compaction until all data is written. */
const topicConfigs = (minLagMs: string) => [
  { name: 'cleanup.policy', value: 'compact' },
  { name: 'min.compaction.lag.ms', value: minLagMs },
];

interface Compacted {
  readonly rate: number;
  readonly cpuSecondsPerGb: number;
}

/** Measures how fast each broker compacts the same records with the same configs. About a fifth of the records remains. */
export async function compaction({ size, withApacheKafka }: Scale): Promise<Row[]> {
  const bytes = 400 * MB * size;
  const ottla = await compact('ottla', bytes);
  const apache = withApacheKafka ? await compact('apache', bytes) : undefined;
  const reference = (figure: number | undefined): Row['reference'] => ({ what: 'Apache Kafka', figure: figure ?? NaN });
  return [
    { what: 'compact 1 KiB records', unit: 'MB/s', figure: ottla.rate, reference: reference(apache?.rate) },
    {
      what: 'compact 1 KiB records, the whole broker',
      unit: 'cpu s/GB',
      figure: ottla.cpuSecondsPerGb,
      reference: reference(apache?.cpuSecondsPerGb),
    },
  ];
}

async function compact(kind: BrokerKind, bytes: number): Promise<Compacted> {
  const broker = await Broker.start(kind, {
    'log.cleaner.backoff.ms': '100',
    'log.cleaner.min.cleanable.ratio': '0.01',
  });
  try {
    const topic = { topic: TOPIC, configEntries: topicConfigs(String(2 ** 40)) };
    await createTopics(broker.address, [topic]);
    await broker.down();
    const { dirtyEnd, dirtyBytes } = await fill(broker.dataFolder, bytes);
    await broker.up();
    const admin = connectAdmin(broker.address);
    await admin.connect();
    await untilPartitions({ admin, address: broker.address }, TOPIC, 1);
    const cpuBefore = cpuSeconds(broker.pid);
    const start = performance.now();
    const resource = { type: kafkajs.ConfigResourceTypes.TOPIC, name: TOPIC, configEntries: topicConfigs('0') };
    await admin.alterConfigs({ validateOnly: false, resources: [resource] });
    const checkpoint = join(broker.dataFolder, 'cleaner-offset-checkpoint');
    const isDone = (): boolean =>
      readFileSync(checkpoint, 'utf8')
        .split('\n')
        .some((line) => line.trimEnd() === `${TOPIC} 0 ${dirtyEnd}`);
    while (!isDone()) {
      if (performance.now() - start > 120_000) throw new Error('the compaction did not end within two minutes');
      await sleep(20);
    }
    const took = (performance.now() - start) / 1000;
    const cpu = cpuSeconds(broker.pid) - cpuBefore;
    await admin.disconnect();
    return { rate: dirtyBytes / took / MB, cpuSecondsPerGb: (cpu * 1e9) / dirtyBytes };
  } catch (cause) {
    const state = broker.isRunning ? 'which is running' : 'which has exited';
    throw new Error(`compaction by ${kind}, ${state}: ${String(cause)}\n${broker.lastOutput}`, { cause });
  } finally {
    await broker.dispose();
  }
}

/**
 * Writes to the topic's folder while the broker is stopped. The active segment, which is never compacted, contains one record.
 */
async function fill(folder: string, bytes: number): Promise<{ dirtyEnd: number; dirtyBytes: number }> {
  const directory = openDirectory(folder);
  const config = { cleanupPolicy: { delete: false, compact: true }, segmentBytes: 64 * 1024 * 1024 };
  const log = openLog(directory, TOPIC, config);
  const random = new SeededRandom(1);
  const keys = Math.round(bytes / 1100 / 5);
  const nowMs = Date.now() - 1000;
  const write = (count: number, timestampMs: number): void =>
    append(
      log,
      buildBatch({
        baseOffset: 0,
        records: Array.from({ length: count }, () => ({
          timestampMs,
          key: Buffer.from(`key ${random.below(keys)}`),
          value: random.bytes(1024),
          headers: [],
        })),
      }),
    );
  while (log.sizeInBytes < bytes) {
    write(RECORDS_PER_BATCH, nowMs);
    if (log.logEndOffset % 1024 === 0) await untilWritten(log);
  }
  await untilWritten(log);
  const [dirtyEnd, dirtyBytes] = [log.logEndOffset, log.sizeInBytes];
  log.config = { ...log.config, segmentMs: 0 };
  write(1, nowMs + 1);
  await untilWritten(log);
  log.setHighWatermark(log.logEndOffset);
  directory.close();
  return { dirtyEnd, dirtyBytes };
}
