import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { ErrorCode, errorName } from '../../src/wire/index.ts';
import {
  FetchRequest,
  FetchResponse,
  ListOffsetsRequest,
  ListOffsetsResponse,
  ProduceRequest,
  ProduceResponse,
} from '../../src/wire/messages/index.ts';
import { endOf } from '../load/consume.ts';
import { Connection, prepare, type Target } from '../load/connection.ts';
import { createTopic, decode } from '../load/topic.ts';
import { durationMs, type Curve, type Figures } from './curve.ts';
import { MeasuredBroker } from '../measured-broker.ts';
import { batchOf } from './batch-producer.ts';

const TOPIC = 'scale';
const GB = 1e9;
const MIB = 1024 * 1024;
const RECORDS = 64;
const RECORD_BYTES = 1024;
const IN_FLIGHT = 16;
const READ_BYTES = 256 * MIB;
const FETCH_BYTES = MIB;
const VERSIONS = { produce: 11, fetch: 11, listOffsets: 7 };
const LATEST = -1;

/** A growing partition: append rate, restart time, and reads at the start, middle and end of the log for each size. */
export const largeLog: Curve = {
  name: 'large-log',
  title: 'One partition with records of 1 KiB',
  axis: 'GB',
  at: [1, 5, 10, 25, 50],
  panels: [
    { title: 'Appending', unit: 'MB/s', columns: ['append MB/s'] },
    { title: 'Reading', unit: 'MB/s', columns: ['start MB/s', 'middle MB/s', 'end MB/s'] },
    { title: 'First answer', unit: 'ms', columns: ['at start ms', 'at middle ms', 'at end ms', 'by time ms'] },
    { title: 'Restart', unit: 's', columns: ['stop s', 'start s'] },
    { title: 'Idle memory after the restart, and index files', unit: 'MiB', columns: ['RSS MiB', 'index MiB'] },
  ],
  async *measure(sizes) {
    const measured = await MeasuredBroker.start({ 'log.retention.ms': '-1' });
    try {
      await createTopic(measured.target, TOPIC, 1);
      const log = new GrowingLog(measured);
      for (const size of sizes) yield await log.growTo(size * GB);
    } finally {
      await measured.broker.dispose();
    }
  },
};

class GrowingLog {
  readonly #measured: MeasuredBroker;
  #bytes = 0;
  /** Sizes of the log, and when it reached them. */
  readonly #times: { readonly bytes: number; readonly timeMs: number }[] = [];

  constructor(measured: MeasuredBroker) {
    this.#measured = measured;
  }

  async growTo(bytes: number): Promise<Figures> {
    const measured = this.#measured;
    const { broker, target } = measured;
    const before = this.#bytes;
    const growing = await measured.usageDuring(async () => {
      while (this.#bytes < bytes) await this.#append(Math.min(GB, bytes - this.#bytes));
    });
    const grownGb = (this.#bytes - before) / GB;
    const stop = await durationMs(() => broker.down());
    const start = await durationMs(() => broker.up());
    const { residentMiB } = measured;
    const end = await offsetFor(target, LATEST);
    const middleMs = this.#times.findLast(({ bytes: size }) => size <= this.#bytes / 2)?.timeMs ?? 0;
    const byTime = await durationMs(() => offsetFor(target, middleMs));
    const positions = { start: 0, middle: end / 2, end: end - READ_BYTES / RECORD_BYTES };
    const read: Record<string, number> = {};
    for (const [position, offset] of Object.entries(positions)) {
      const { firstMs, seconds } = await readFrom(target, Math.max(0, Math.floor(offset)));
      read[`at ${position} ms`] = firstMs;
      read[`${position} MB/s`] = READ_BYTES / 1e6 / seconds;
    }
    return {
      'append MB/s': (grownGb * 1000) / growing.seconds,
      'append cpu s/GB': growing.cpuSeconds / grownGb,
      'append loop p99.9 ms': growing.loop.p999,
      'append peak RSS MiB': growing.peakMiB,
      'stop s': stop / 1000,
      'start s': start / 1000,
      'RSS MiB': residentMiB,
      'index MiB': indexBytes(join(broker.dataFolder, `${TOPIC}-0`)) / MIB,
      'by time ms': byTime,
      ...read,
    };
  }

  /** Appends batches with the current time as timestamp. */
  async #append(bytes: number): Promise<void> {
    this.#times.push({ bytes: this.#bytes, timeMs: Date.now() });
    const records = batchOf(RECORDS, RECORD_BYTES);
    const topicData = [{ name: TOPIC, partitionData: [{ index: 0, records }] }];
    const frame = prepare(ProduceRequest, VERSIONS.produce, { acks: -1, timeoutMs: 60_000, topicData });
    const end = this.#bytes + bytes;
    const connection = await Connection.open(this.#measured.target);
    await new Promise<void>((done, failed) => {
      let inFlightCount = 0;
      const send = (): void => {
        this.#bytes += records.length;
        inFlightCount++;
        connection.send(frame, (reply) => {
          const { responses } = decode(ProduceResponse, VERSIONS.produce, reply);
          const errorCode = responses[0]?.partitionResponses[0]?.errorCode ?? -1;
          if (errorCode !== ErrorCode.NONE) return failed(new Error(errorName(errorCode)));
          inFlightCount--;
          if (this.#bytes < end) send();
          else if (inFlightCount === 0) done();
        });
      };
      for (let i = 0; i < IN_FLIGHT; i++) send();
    });
    connection.close();
  }
}

/** Returns the first offset with at least this timestamp in ms, or the end offset for `LATEST`. */
async function offsetFor(target: Target, timestamp: number): Promise<number> {
  const connection = await Connection.open(target);
  const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, timestamp }] }];
  const frame = await connection.request(prepare(ListOffsetsRequest, VERSIONS.listOffsets, { replicaId: -1, topics }));
  connection.close();
  const answer = decode(ListOffsetsResponse, VERSIONS.listOffsets, frame).topics[0]?.partitions[0];
  if (answer?.errorCode !== ErrorCode.NONE) throw new Error(errorName(answer?.errorCode ?? -1));
  return answer.offset;
}

/** Reads 256 MiB from an offset. Returns the duration of the first request, ms, and of all. */
async function readFrom(target: Target, offset: number): Promise<{ firstMs: number; seconds: number }> {
  const connection = await Connection.open(target);
  const begunMs = performance.now();
  let firstMs = NaN;
  let next = offset;
  for (let bytes = 0; bytes < READ_BYTES;) {
    const partitions = [{ partition: 0, fetchOffset: next, partitionMaxBytes: FETCH_BYTES }];
    const topics = [{ topic: TOPIC, partitions }];
    const ask = { maxWaitMs: 0, minBytes: 1, maxBytes: FETCH_BYTES, topics, forgottenTopicsData: [] };
    const frame = await connection.request(prepare(FetchRequest, VERSIONS.fetch, ask));
    if (Number.isNaN(firstMs)) firstMs = performance.now() - begunMs;
    const records = decode(FetchResponse, VERSIONS.fetch, frame).responses[0]?.partitions[0]?.records ?? null;
    const end = records === null ? undefined : endOf(records);
    if (records === null || end === undefined) break;
    bytes += records.length;
    next = end;
  }
  connection.close();
  return { firstMs, seconds: (performance.now() - begunMs) / 1000 };
}

function indexBytes(folder: string): number {
  return readdirSync(folder)
    .filter((name) => name.endsWith('index'))
    .reduce((sum, name) => sum + statSync(join(folder, name)).size, 0);
}
