import { createHistogram } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { MetadataRequest } from '../../src/wire/messages/index.ts';
import { Connection, prepare } from '../load/connection.ts';
import { recordSince } from '../load/measure.ts';
import { createTopic } from '../load/topic.ts';
import { pointwise, durationMs, type Curve } from './curve.ts';
import { MeasuredBroker } from '../measured-broker.ts';
import { pace, BatchProducer } from './batch-producer.ts';

const TOPIC = 'scale';
const PARTITIONS = 10;
const ACTIVE_SHARE = 0.1;
/** Records per second on each active connection. */
const RECORDS_PER_SECOND = 5;
const RECORD_BYTES = 100;
const CONCURRENCY = 100;
const WARM_UP_SECONDS = 3;
const SECONDS = 10;
const METADATA_VERSION = 12;

/** One in ten connections appends a record five times a second. The others have requested metadata once and are idle. */
export const connections: Curve = {
  name: 'connections',
  title: `Connections, one in ten appending ${RECORDS_PER_SECOND} records a second`,
  axis: 'connections',
  at: [500, 1000, 2000, 5000],
  panels: [
    { title: 'Broker CPU', unit: '% of a core', columns: ['broker cpu %'] },
    { title: 'Broker CPU a request', unit: 'us', columns: ['cpu us/request'] },
    { title: 'Latency', unit: 'ms', columns: ['p50 ms', 'p99 ms'] },
    { title: 'Memory', unit: 'MiB', columns: ['RSS MiB', 'peak RSS MiB'] },
  ],
  measure: pointwise((count) =>
    MeasuredBroker.with({}, async (measured) => {
      const { target } = measured;
      await createTopic(target, TOPIC, PARTITIONS);
      const before = measured.residentMiB;
      const active = count * ACTIVE_SHARE;
      const idle: Connection[] = [];
      const opening = await durationMs(async () => {
        const metadata = prepare(MetadataRequest, METADATA_VERSION, { topics: [{ name: TOPIC }] });
        for (let left = count - active; left > 0; left -= CONCURRENCY) {
          const some = Array.from({ length: Math.min(left, CONCURRENCY) }, () => Connection.open(target));
          idle.push(...(await Promise.all(some)));
          await Promise.all(idle.slice(-some.length).map((connection) => connection.request(metadata)));
        }
      });
      const opened = measured.residentMiB;
      const producers = await Promise.all(
        Array.from({ length: active }, () => BatchProducer.open(target, TOPIC, 1, RECORD_BYTES)),
      );
      const latency = createHistogram();
      const send = (turn: number): void => {
        const sentMs = performance.now();
        const producer = producers[turn % active] as BatchProducer;
        producer.send(turn % PARTITIONS, () => recordSince(latency, sentMs));
      };
      await pace(active * RECORDS_PER_SECOND, WARM_UP_SECONDS, send);
      latency.reset();
      const usage = await measured.usageDuring(() => pace(active * RECORDS_PER_SECOND, SECONDS, send));
      await sleep(1000);
      for (const connection of [...idle, ...producers]) connection.close();
      return {
        'open s': opening / 1000,
        'RSS KiB/connection': ((opened - before) * 1024) / idle.length,
        'broker cpu %': usage.cpuPercent,
        'cpu us/request': (usage.cpuSeconds * 1e6) / (active * RECORDS_PER_SECOND * SECONDS),
        'p50 ms': latency.percentile(50) / 1000,
        'p99 ms': latency.percentile(99) / 1000,
        'loop p99.9 ms': usage.loop.p999,
        'RSS MiB': usage.residentMiB,
        'peak RSS MiB': usage.peakMiB,
      };
    }),
  ),
};
