/** Reads and moves of a log with thousands of small batches. */
import { afterEach, beforeAll, expect, test } from '@jest/globals';
import { MemoryFileSystem, systemClock } from '../../src/base/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { AlterReplicaLogDirs, Fetch } from '../../src/wire/messages/index.ts';
import { FIELD } from '../../src/wire/records/index.ts';
import { startBrokerIn, type RunningBroker } from '../support/broker-in.ts';
import { batchOf, createTopic, produceTo } from '../support/requests.ts';
import { until } from '../support/until.ts';
import { WireClient } from '../support/wire-client.ts';

const topic = 'orders';
const BATCHES = 8_000;
const BATCH = batchOf(['x'.repeat(100)]);

const segmentIn = (directory: string): string => `${directory}/${topic}-0/${'0'.repeat(20)}.log`;
const SEGMENT = segmentIn('/data');
const stopped = new MemoryFileSystem();
let running: RunningBroker;
let wire: WireClient;

async function start(fs: MemoryFileSystem, configs?: Record<string, string>): Promise<void> {
  running = await startBrokerIn({ fs, clock: systemClock }, configs);
  wire = await WireClient.connect(running.port);
}

async function stop(): Promise<void> {
  wire.close();
  await running.broker.close();
}

async function fetch(fetchOffset: number, batches = BATCHES): Promise<{ errorCode?: number; bytes?: number }> {
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: batches * BATCH.length }];
  const { responses } = await wire.request(Fetch, 12, { maxWaitMs: 0, minBytes: 1, topics: [{ topic, partitions }] });
  const { errorCode, records } = responses[0]!.partitions[0]!;
  return { errorCode, bytes: records?.length ?? 0 };
}

const withBatches = (count: number) => ({ errorCode: ErrorCode.NONE, bytes: count * BATCH.length });

beforeAll(async () => {
  await start(stopped);
  await createTopic(wire, topic, 1);
  await Promise.all(Array.from({ length: BATCHES }, () => produceTo(wire, topic, BATCH)));
  await stop();
});

afterEach(stop);

test.each(['records', 'partitionLeaderEpoch'] as const)(
  'a long fetch ends before a batch with damage in its field %s',
  async (field) => {
    const [fs, offset] = [stopped.copy(), BATCHES - 1_000];
    const content = Buffer.from(fs.readFile(SEGMENT));
    content[offset * BATCH.length + FIELD[field]]! ^= 1;
    fs.replaceFile(SEGMENT, content);
    await start(fs);
    expect(await fetch(0)).toEqual(withBatches(offset));
    expect(await fetch(offset)).toEqual({ errorCode: ErrorCode.CORRUPT_MESSAGE, bytes: 0 });
  },
);

async function move(fs: MemoryFileSystem): Promise<void> {
  const dirs = [{ path: '/other', topics: [{ name: topic, partitions: [0] }] }];
  await wire.request(AlterReplicaLogDirs, 2, { dirs });
  await until(() => fs.info(segmentIn('/other')) !== undefined, 'the partition has moved');
}

test('a move to another directory copies all batches', async () => {
  const fs = stopped.copy();
  await start(fs, { 'log.dirs': '/data,/other' });
  await move(fs);
  expect(fs.readFile(segmentIn('/other')).equals(stopped.readFile(SEGMENT))).toBe(true);
});

test('a move leaves no gap if its appends stop for the rolls of small segments', async () => {
  const fs = stopped.copy();
  await start(fs, { 'log.dirs': '/data,/other', 'log.index.size.max.bytes': '48' });
  await move(fs);
  expect(await fetch(0)).toEqual(withBatches(BATCHES));
});

test('a move that finds a wrong crc in verified records marks the log as damaged', async () => {
  const fs = stopped.copy();
  await start(fs, { 'log.dirs': '/data,/other' });
  await fetch(0);
  fs.open(SEGMENT).write([Buffer.from('?')], BATCH.length - 5);
  expect(await fetch(0, 1)).toEqual(withBatches(1));
  await wire.request(AlterReplicaLogDirs, 2, {
    dirs: [{ path: '/other', topics: [{ name: topic, partitions: [0] }] }],
  });
  await until(async () => (await fetch(0, 1)).errorCode === ErrorCode.CORRUPT_MESSAGE, 'the damage is known');
});
