/** One batch with very many records, or a segment with very many aborted transactions, leaves turns to other clients. */
import { createHash } from 'node:crypto';
import { afterEach, expect, jest, test } from '@jest/globals';
import { MemoryFileSystem, systemClock } from '../../src/base/index.ts';
import { ListOffsets } from '../../src/wire/messages/index.ts';
import {
  batchesOf,
  buildBatch,
  controlRecordKey,
  endTransactionMarker,
  prepareCompression,
  RecordCursor,
  recordsOf,
  type CompressionType,
} from '../../src/wire/records/index.ts';
import { startBrokerIn, type RunningBroker } from '../support/broker-in.ts';
import { batchOf, createTopic, fetchFrom, produceTo } from '../support/requests.ts';
import { until } from '../support/until.ts';
import { WireClient } from '../support/wire-client.ts';

const topic = 'orders';
const SEGMENT = `/data/${topic}-0/${'0'.repeat(20)}.log`;
const RECORDS = 20_000;
/** The time of one record on the broker's clock. */
const READ_MS = 0.01;
const UNLIMITED = { maxBytes: 2 ** 24, partitionMaxBytes: 2 ** 24 };

let fs: MemoryFileSystem;
let running: RunningBroker;
let wire: WireClient;
let reads = 0;

async function start(files = new MemoryFileSystem()): Promise<void> {
  fs = files;
  const clock = { ...systemClock, elapsed: () => systemClock.elapsed() + reads * READ_MS };
  running = await startBrokerIn(
    { fs, clock },
    { 'log.cleaner.backoff.ms': '10', 'log.cleanup.policy': 'compact', 'message.max.bytes': '10000000' },
  );
  wire = await WireClient.connect(running.port);
}

async function stop(): Promise<void> {
  wire.close();
  await running.broker.close();
}

afterEach(stop);

/** Returns the highest number of records that one turn reads during `work`. */
async function mostReadsInTurn(work: () => Promise<unknown>): Promise<number> {
  let [inTurn, most] = [0, 0];
  const next = Reflect.get(RecordCursor.prototype, 'next');
  const spy = jest.spyOn(RecordCursor.prototype, 'next').mockImplementation(function (this: RecordCursor) {
    reads++;
    if (inTurn++ === 0) systemClock.endOfTurn(() => (inTurn = 0));
    most = Math.max(most, inTurn);
    return next.call(this);
  });
  await work().finally(() => spy.mockRestore());
  expect(most).toBeGreaterThan(0);
  return most;
}

/** The other records are from 1970, so this one rolls the segment. */
async function compact(): Promise<void> {
  const size = fs.info(SEGMENT)!.size;
  await produceTo(
    wire,
    topic,
    buildBatch({ baseOffset: 0, records: [{ timestampMs: Date.now(), key: Buffer.from('end'), value: null }] }),
  );
  await until(() => (fs.info(SEGMENT)?.size ?? size) < size, 'the segment is compacted');
}

async function storedValues(): Promise<string[]> {
  const { records } = await fetchFrom(wire, topic, 0, UNLIMITED);
  return [...batchesOf(records!)]
    .filter(({ isControl }) => !isControl)
    .flatMap((batch) => recordsOf(batch, UNLIMITED))
    .flatMap(({ value }) => value?.toString().trim() ?? []);
}

test.each<CompressionType>(['none', 'gzip', 'snappy', 'lz4', 'zstd'])(
  'a search by time and compaction take several turns for one batch: %s',
  async (compressionType) => {
    await start();
    await createTopic(wire, topic);
    await prepareCompression(compressionType);
    const values = Array.from({ length: RECORDS }, (_, i) => String(i));
    await produceTo(
      wire,
      topic,
      batchOf(
        values.map((value, i) => [`key ${i >> 1}`, value.padEnd(250)]),
        { compressionType },
      ),
    );
    const topics = [{ name: topic, partitions: [{ partitionIndex: 0, timestamp: 1_000 + RECORDS - 1 }] }];
    const search = async (): Promise<void> => {
      const response = await wire.request(ListOffsets, 5, { replicaId: -1, isolationLevel: 0, topics });
      expect(response.topics[0]?.partitions[0]?.offset).toBe(RECORDS - 1);
    };
    expect(await mostReadsInTurn(search)).toBeLessThan(RECORDS / 4);
    expect(await mostReadsInTurn(compact)).toBeLessThan(RECORDS / 4);
    expect(await storedValues()).toEqual(values.filter((_, i) => i % 2 === 1));
  },
);

test.each<CompressionType>(['none', 'gzip', 'snappy', 'lz4', 'zstd'])(
  'compaction removes a part of a large batch whose records do not compress: %s',
  async (compressionType) => {
    await start();
    await createTopic(wire, topic);
    await prepareCompression(compressionType);
    const values = Array.from({ length: 10 }, (_, i) =>
      createHash('shake128', { outputLength: 75_000 }).update(String(i)).digest('base64'),
    );
    const records = values.map((value, i) => [`key ${i >> 1}`, value] as const);
    await produceTo(wire, topic, batchOf(records, { compressionType }));
    await compact();
    expect(await storedValues()).toEqual(values.filter((_, i) => i % 2 === 1));
  },
);

test('compaction takes several turns for one batch with few large records', async () => {
  await start();
  await createTopic(wire, topic);
  const values = Array.from({ length: 400 }, (_, i) => String(i));
  const records = values.map((value, i) => [`key ${i >> 1}`, value.padEnd(100_000)] as const);
  await produceTo(wire, topic, batchOf(records, { compressionType: 'gzip' }));
  expect(await mostReadsInTurn(compact)).toBeLessThan(values.length * 0.75);
});

const TRANSACTIONS = 9_000;
const SPANNED = 8_400;
const isCommitted = (transaction: number): boolean => transaction % 100 === 0;

/** Producer 1 has these transactions. An aborted one of producer 2 spans the first SPANNED of them. */
async function startWithTransactions(): Promise<void> {
  await start();
  await createTopic(wire, topic, 1);
  await produceTo(wire, topic, batchOf([['key', 'plain']]));
  const crashed = fs.copy();
  await stop();
  const batches = [crashed.readFile(SEGMENT)];
  const add = (producerId: number, key: Buffer, value: Buffer, baseSequence = -1): void => {
    const producer = { producerId, producerEpoch: 0, baseSequence, isTransactional: true, isControl: baseSequence < 0 };
    batches.push(
      buildBatch({
        baseOffset: batches.length,
        partitionLeaderEpoch: 0,
        records: [{ timestampMs: 1_000, key, value }],
        ...producer,
      }),
    );
  };
  add(2, Buffer.from('key'), Buffer.from('aborted'), 0);
  for (let i = 0; i < TRANSACTIONS; i++) {
    add(1, Buffer.from(`key ${Math.floor(i / 100)}`), Buffer.from(String(i)), i);
    add(1, controlRecordKey(isCommitted(i) ? 'COMMIT' : 'ABORT'), endTransactionMarker(0));
    if (i !== SPANNED - 1) continue;
    add(2, Buffer.from('key'), Buffer.from('aborted'), 1);
    add(2, controlRecordKey('ABORT'), endTransactionMarker(0));
  }
  crashed.replaceFile(SEGMENT, Buffer.concat(batches));
  await start(crashed);
}

const transactions = Array.from({ length: TRANSACTIONS }, (_, i) => i);

test('a fetch with read_committed lists thousands of aborted transactions', async () => {
  await startWithTransactions();
  const aborted = (some: readonly number[], base: number) =>
    some.filter((i) => !isCommitted(i)).map((i) => ({ producerId: 1, firstOffset: base + 2 * i }));
  const spanning = { producerId: 2, firstOffset: 1 };
  const { abortedTransactions, records } = await fetchFrom(wire, topic, 0, { ...UNLIMITED, isolationLevel: 1 });
  expect(abortedTransactions).toEqual([
    spanning,
    ...aborted(transactions.slice(0, SPANNED), 2),
    ...aborted(transactions.slice(SPANNED), 4),
  ]);
  expect(records!.length).toBe(fs.info(SEGMENT)!.size);
});

test('compaction removes the records of thousands of aborted transactions', async () => {
  await startWithTransactions();
  await compact();
  expect(await storedValues()).toEqual(['plain', ...transactions.filter(isCommitted).map(String)]);
});
