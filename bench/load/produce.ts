import { systemRandom } from '../../src/base/index.ts';
import { ErrorCode, errorName } from '../../src/wire/index.ts';
import { ProduceRequest, ProduceResponse } from '../../src/wire/messages/index.ts';
import { buildBatch, prepareCompression, type CompressionType } from '../../src/wire/records/index.ts';
import { Connection, prepare, type Target } from './connection.ts';
import { Meter, type Figures } from './measure.ts';
import { createTopic, decode } from './topic.ts';

const VERSION = 11;
/** Number of different batches. A single batch would give unrealistically good results because of caches. */
const BATCHES = 16;

export interface ProduceLoad extends Target {
  readonly topic: string;
  /** The value of all records, in place of random ones. */
  readonly value?: Buffer;
  readonly partitions: number;
  readonly connections: number;
  /** Number of concurrent requests on each connection. */
  readonly inFlight: number;
  readonly recordBytes: number;
  readonly recordsPerBatch: number;
  /** Number of partitions in each request, with one batch each. */
  readonly partitionsPerRequest: number;
  readonly compression: CompressionType;
  readonly acks: number;
  /** For compacted topics. */
  readonly hasKeys?: boolean;
  /** The limit for all connections together. A connection that has fallen behind catches up. */
  readonly bytesPerSecond?: number | undefined;
  readonly warmUpSeconds: number;
  readonly seconds: number;
  readonly brokerPid: number | undefined;
}

/** Sends prepared batches with a constant number of concurrent requests, and measures the throughput and latency. */
export async function produce(load: ProduceLoad): Promise<Figures> {
  await createTopic(load, load.topic, load.partitions);
  await prepareCompression(load.compression);
  const batches = Array.from({ length: BATCHES }, () => makeBatch(load));
  const meter = new Meter(load.brokerPid);
  const connections = await Promise.all(Array.from({ length: load.connections }, () => Connection.open(load)));
  let isOver = false;
  const runs = connections.map((connection, i) =>
    sendContinuously(connection, requestsOf(load, i, batches), load, meter, () => isOver),
  );
  await new Promise((done) => setTimeout(done, load.warmUpSeconds * 1000));
  meter.start();
  await new Promise((done) => setTimeout(done, load.seconds * 1000));
  const figures = meter.stop();
  isOver = true;
  await Promise.all(runs);
  for (const connection of connections) connection.close();
  return figures;
}

interface Prepared {
  readonly frame: Buffer;
  readonly bytes: number;
}

function makeBatch({ recordBytes, recordsPerBatch, compression, hasKeys, value: given }: ProduceLoad): Buffer {
  const timestampMs = Date.now();
  const value = compression === 'none' ? text : events;
  const records = Array.from({ length: recordsPerBatch }, () => ({
    timestampMs,
    key: hasKeys === true ? text(16) : null,
    value: given ?? value(recordBytes),
  }));
  return buildBatch({ baseOffset: 0, records, compressionType: compression });
}

/** Random capital letters, like the data of Apache Kafka's performance tool, with about 4.7 bits of entropy per byte. */
function text(bytes: number): Buffer {
  return systemRandom.bytes(bytes).map((byte) => 65 + (byte % 26)) as Buffer;
}

/** Lines of JSON, which compress to between a third and a fifth of their size, like logs. Random letters hardly compress. */
function events(bytes: number): Buffer {
  let lines = '';
  while (lines.length < bytes) {
    const [a, b, c, d] = systemRandom.bytes(4) as unknown as [number, number, number, number];
    const event = {
      id: a * 65_536 + b * 256 + c,
      user: `user-${b}`,
      action: ['view', 'click', 'buy'][c % 3],
      ok: d > 99,
    };
    lines += `${JSON.stringify(event)}\n`;
  }
  return Buffer.from(lines.slice(0, bytes));
}

/** The requests that a connection sends in rotation. Each connection starts with a different partition. */
function requestsOf(load: ProduceLoad, connection: number, batches: readonly Buffer[]): readonly Prepared[] {
  const { partitions, partitionsPerRequest, acks, topic } = load;
  const requests = Math.max(BATCHES, partitions / partitionsPerRequest);
  return Array.from({ length: requests }, (_, request) => {
    const partitionData = Array.from({ length: partitionsPerRequest }, (_, i) => ({
      index: ((connection + request) * partitionsPerRequest + i) % partitions,
      records: batches[(request * partitionsPerRequest + i) % BATCHES] as Buffer,
    }));
    const value = { acks, timeoutMs: 30_000, topicData: [{ name: topic, partitionData }] };
    const bytes = partitionData.reduce((sum, { records }) => sum + records.length, 0);
    return { frame: prepare(ProduceRequest, VERSION, value), bytes };
  });
}

/** Sends requests with a constant number in flight, or fewer because of the limit of the rate. */
function sendContinuously(
  connection: Connection,
  requests: readonly Prepared[],
  { inFlight, connections, bytesPerSecond = Infinity }: ProduceLoad,
  meter: Meter,
  isOver: () => boolean,
): Promise<void> {
  return new Promise((done, failed) => {
    let next = 0;
    let inFlightCount = 0;
    let dueMs = performance.now();
    const send = ({ frame, bytes }: Prepared): void => {
      const sentMs = performance.now();
      connection.send(frame, (reply) => {
        inFlightCount--;
        const error = errorIn(reply);
        if (error !== undefined) return failed(new Error(error));
        meter.answered(sentMs, bytes);
        if (!isOver()) sendWhenDue();
        else if (inFlightCount === 0) done();
      });
    };
    const sendWhenDue = (): void => {
      const request = requests[next++ % requests.length] as Prepared;
      const waitMs = dueMs - performance.now();
      dueMs += (1000 * request.bytes * connections) / bytesPerSecond;
      inFlightCount++;
      if (waitMs > 0) setTimeout(send, waitMs, request);
      else send(request);
    };
    for (let i = 0; i < inFlight; i++) sendWhenDue();
  });
}

/** Returns the first error of a response. */
function errorIn(reply: Buffer): string | undefined {
  for (const { partitionResponses } of decode(ProduceResponse, VERSION, reply).responses) {
    const failure = partitionResponses.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
    if (failure !== undefined) return `partition ${failure.index} returned ${errorName(failure.errorCode)}`;
  }
  return undefined;
}
