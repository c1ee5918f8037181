/** Clients without a Kafka library, which leave the processors to the broker and the store. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Broker } from '../../compat-tests/support/brokers.ts';
import { TOPIC, type TieredTopic } from '../../test/support/tiered-topic.ts';
import { until } from '../../compat-tests/support/topics.ts';
import { ErrorCode, errorName } from '../../src/wire/index.ts';
import { FetchRequest, FetchResponse, ProduceRequest, ProduceResponse } from '../../src/wire/messages/index.ts';
import { buildBatch } from '../../src/wire/records/index.ts';
import { MIB, noise } from '../../test/support/store-checks.ts';
import { Connection, prepare } from '../load/connection.ts';
import { endOf } from '../load/consume.ts';
import { Meter, type Figures } from '../load/measure.ts';
import { decode } from '../load/topic.ts';

const VERSION = 11;
const RECORDS_PER_BATCH = 64;
const BATCH = buildBatch({
  baseOffset: 0,
  compressionType: 'none',
  records: Array.from({ length: RECORDS_PER_BATCH }, (_, offset) => ({
    ...{ offset, timestampMs: Date.now(), key: null, headers: [] },
    value: noise(1000, offset),
  })),
});
const WAIT_MS = 600_000;

const connect = ({ port }: Broker): Promise<Connection> => Connection.open({ host: '127.0.0.1', port });

const produceRequest = (name: string): Buffer =>
  prepare(ProduceRequest, VERSION, {
    ...{ transactionalId: null, acks: -1, timeoutMs: 60_000 },
    topicData: [{ name, partitionData: [{ index: 0, records: BATCH }] }],
  });

async function produce(connection: Connection, request: Buffer): Promise<void> {
  const { responses } = decode(ProduceResponse, VERSION, await connection.request(request));
  assert.equal(responses[0]?.partitionResponses[0]?.errorCode, ErrorCode.NONE);
}

const recordsIn = (bytes: number): number => Math.ceil(bytes / BATCH.length) * RECORDS_PER_BATCH;

/**
 * Produces until `remoteBytes` are only in remote storage, and never lets the local log grow far beyond `localBytes`.
 * Returns the first local offset.
 */
export async function fill(
  broker: Broker,
  topic: TieredTopic,
  { remoteBytes, localBytes, segmentBytes }: Readonly<Record<'remoteBytes' | 'localBytes' | 'segmentBytes', number>>,
): Promise<number> {
  const connection = await connect(broker);
  const request = produceRequest(TOPIC);
  const total = recordsIn(remoteBytes + localBytes + segmentBytes);
  for (let end = 0; end < total;) {
    await Promise.all(Array.from({ length: 16 }, () => produce(connection, request)));
    end += 16 * RECORDS_PER_BATCH;
    if (end % (256 * RECORDS_PER_BATCH) === 0)
      await until(async () => end - (await topic.localStart()) < recordsIn(localBytes + 4 * segmentBytes), WAIT_MS);
  }
  connection.close();
  await until(async () => (await topic.localStart()) >= recordsIn(remoteBytes), WAIT_MS);
  return topic.localStart();
}

/** Waits until only the active segment is local. */
export const untilCopied = (topic: TieredTopic, segmentBytes: number): Promise<void> =>
  until(async () => (await topic.offset(-1)) - (await topic.localStart()) <= recordsIn(segmentBytes), WAIT_MS);

/** Reads up to `end` as a stock consumer does by default: one request at a time, for 1 MiB. */
export async function replay(broker: Broker, end: number): Promise<Figures> {
  const connection = await connect(broker);
  const meter = new Meter(broker.pid);
  meter.start();
  for (let offset = 0; offset < end;) {
    const topics = [{ topic: TOPIC, partitions: [{ partition: 0, fetchOffset: offset, partitionMaxBytes: MIB }] }];
    const request = { maxWaitMs: 500, minBytes: 1, maxBytes: 50 * MIB, topics, forgottenTopicsData: [] };
    const sentMs = performance.now();
    const errorCode = await new Promise<number | undefined>((done) =>
      connection.send(prepare(FetchRequest, VERSION, request), (reply) => {
        const partition = decode(FetchResponse, VERSION, reply).responses[0]?.partitions[0];
        const records = partition?.records ?? Buffer.alloc(0);
        offset = endOf(records) ?? offset;
        // Apache Kafka ends a response with a part of a batch, which the consumer drops.
        meter.answered(sentMs, records.length - (records.length % BATCH.length));
        done(partition?.errorCode);
      }),
    );
    if (errorCode !== ErrorCode.REPLICA_NOT_AVAILABLE) assert.equal(errorName(errorCode ?? -1), 'NONE');
  }
  const figures = meter.stop();
  connection.close();
  return figures;
}

/** Sends batches on a fixed schedule. A stall of the broker counts for every batch that was due meanwhile. */
export async function produceSteadily(
  broker: Broker,
  topic: string,
  bytesPerSecond: number,
  seconds: number,
): Promise<Figures> {
  const connection = await connect(broker);
  const request = produceRequest(topic);
  const meter = new Meter(broker.pid);
  const answers: Promise<void>[] = [];
  const startMs = performance.now();
  meter.start();
  for (let bytes = 0; bytes < bytesPerSecond * seconds; bytes += BATCH.length) {
    const waitMs = startMs + (bytes / bytesPerSecond) * 1000 - performance.now();
    if (waitMs > 0) await sleep(waitMs);
    const sentMs = performance.now();
    answers.push(produce(connection, request).then(() => meter.answered(sentMs, BATCH.length)));
  }
  await Promise.all(answers);
  connection.close();
  return meter.stop();
}
