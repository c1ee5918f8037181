/** Operators of Apache Kafka delete index files to have them rebuilt. */
import { describe, expect, test } from '@jest/globals';
import { MemoryFileSystem, RecordingLogger, sleep, systemClock, systemRandom } from '../../src/base/index.ts';
import { repair, verifyDirectory, type Finding } from '../../src/storage/inspection/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { Fetch } from '../../src/wire/messages/index.ts';
import { FIELD } from '../../src/wire/records/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { client } from '../support/broker.ts';
import { Clients, disconnectAll } from '../support/kafkajs-clients.ts';
import { createTopic } from '../support/requests.ts';
import { until } from '../support/until.ts';

const FOLDER = '/a/orders-0';
const MARKER_BYTES = 78;
const ABORTED = { errorCode: ErrorCode.NONE, firstOffsets: [0, 4, 8] };
const start = (fs: MemoryFileSystem, logger = new RecordingLogger()) =>
  startBrokerIn({ fs, clock: systemClock, logger }, { 'log.dirs': '/a', 'log.cleaner.enable': 'false' });

const pathOf = (baseOffset: number, suffix: string): string =>
  `${FOLDER}/${String(baseOffset).padStart(20, '0')}${suffix}`;

function damage(fs: MemoryFileSystem, path: string, position: number, value = 0x7f): void {
  const file = fs.open(path);
  file.write([Buffer.from([value])], position);
  file.close();
}

async function fetchCommitted(port: number, partitionMaxBytes = 1e6) {
  const topics = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes }] }];
  const request = { maxWaitMs: 0, minBytes: 0, isolationLevel: 1, topics };
  return (await (await client({ port })).request(Fetch, 12, request)).responses[0]!.partitions[0]!;
}

/** Five transactions, by default in segments of three batches. */
async function folderWithout(
  deleted: RegExp,
  aborted = [0, 2, 4],
  policy = 'delete',
  segmentBytes = 240,
): Promise<MemoryFileSystem> {
  const fs = new MemoryFileSystem();
  const { broker, port } = await start(fs);
  await createTopic(await client({ port }), 'orders', 1, {
    'internal.segment.bytes': String(segmentBytes),
    'cleanup.policy': policy,
  });
  const producer = await new Clients({ addresses: [`127.0.0.1:${port}`] }).producer({ transactionalId: 'orders' });
  for (let index = 0; index < 5; index++) {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'orders', messages: [{ key: '', value: 'x' }] });
    // The time index shows a lost marker only if that has the latest timestamp.
    await sleep(systemClock, 3);
    await (aborted.includes(index) ? transaction.abort() : transaction.commit());
    await until(async () => (await fetchCommitted(port)).lastStableOffset === 2 * index + 2);
  }
  await disconnectAll();
  await broker.close();
  for (const name of fs.list(FOLDER)) if (deleted.test(name)) fs.remove(`${FOLDER}/${name}`);
  return fs;
}

async function abortedAfterStart(fs: MemoryFileSystem, maxBytes?: number): Promise<unknown> {
  const { broker, port } = await start(fs);
  const { errorCode, abortedTransactions } = await fetchCommitted(port, maxBytes);
  await broker.close();
  return { errorCode, firstOffsets: abortedTransactions?.map(({ firstOffset }) => firstOffset) };
}

test.each([
  ['*.txnindex', /\.txnindex$/],
  ['*index', /index$/],
  ['*index*', /index/],
  ['*index* and *.snapshot', /index|snapshot/],
])('transactions stay aborted after %s were deleted, after a clean stop and after a crash', async (_, deleted) => {
  const stopped = await folderWithout(deleted);
  const crashed = stopped.copy();
  crashed.remove('/a/.kafka_cleanshutdown');
  for (const fs of [stopped, stopped, crashed, crashed]) expect(await abortedAfterStart(fs)).toEqual(ABORTED);
});

test.each([
  ['a length', FIELD.batchLength],
  ['a producer id', FIELD.producerId + 7],
])('a read with read_committed fails if %s in the segment of a deleted index is damaged', async (_, position) => {
  const fs = await folderWithout(/index/);
  damage(fs, pathOf(3, '.log'), position);
  for (let starts = 0; starts < 2; starts++)
    expect(await abortedAfterStart(fs)).toMatchObject({ errorCode: ErrorCode.CORRUPT_MESSAGE });
});

test.each([
  ['its index is damaged too', 9, (fs: MemoryFileSystem) => damage(fs, pathOf(9, '.txnindex'), 5)],
  ['the segment after it was deleted', 6, (fs: MemoryFileSystem) => fs.remove(pathOf(9, '.log'))],
])('a start after a clean stop does not truncate a damaged last segment if %s', async (_, baseOffset, accident) => {
  const fs = await folderWithout(/^$/);
  const path = pathOf(baseOffset, '.log');
  damage(fs, path, FIELD.producerId + 7);
  accident(fs);
  const { size } = fs.info(path)!;
  for (let starts = 0; starts < 2; starts++) {
    const result = await abortedAfterStart(fs);
    expect(fs.info(path)?.size).toBe(size);
    expect(result).toMatchObject({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR });
  }
});

test('a damaged index is rebuilt also if it is newer than its checksum, as in a copied folder', async () => {
  const fs = await folderWithout(/^$/);
  // The first offset of the entry becomes that of a committed transaction.
  damage(fs, pathOf(3, '.txnindex'), 17, 2);
  fs.setModified(pathOf(3, '.txnindex.crc'), -1);
  const logger = new RecordingLogger();
  const { broker, port } = await start(fs, logger);
  await fetchCommitted(port);
  await broker.close();
  expect(logger.lines.map(({ message }) => message).join()).toContain('an index of aborted transactions is damaged');
  expect(await abortedAfterStart(fs)).toEqual(ABORTED);
});

function findingsIn(fs: MemoryFileSystem): Finding[] {
  const findings: Finding[] = [];
  for (const _ of verifyDirectory(fs, '/a', (finding) => void findings.push(finding)));
  return findings;
}

async function expectRepaired(fs: MemoryFileSystem, firstOffsets: number[]): Promise<void> {
  const services = { fs, clock: systemClock, random: systemRandom, logger: new RecordingLogger() };
  repair(findingsIn(fs), { ...services, directory: '/a', damagedDirectory: '/damaged' });
  expect(findingsIn(fs)).toEqual([]);
  expect(await abortedAfterStart(fs)).toEqual({ errorCode: ErrorCode.NONE, firstOffsets });
}

describe.each([
  ['several segments', 240, 9],
  ['one segment', 24_000, 0],
])(
  'a cleanly closed log of %s keeps the result of a transaction in a repair, if its end has lost',
  (_, segmentBytes, last) => {
    test.each([
      ['a commit marker', [], /^$/, []],
      ['an abort marker', [4], /^$/, [8]],
      ['an abort marker and all indexes', [4], /index/, [8]],
    ])('%s', async (_, aborted, deleted, firstOffsets) => {
      const fs = await folderWithout(deleted, aborted, 'delete', segmentBytes);
      fs.replaceFile(pathOf(last, '.log'), fs.readFile(pathOf(last, '.log')).subarray(0, -MARKER_BYTES));
      await expectRepaired(fs, firstOffsets);
    });
  },
);
