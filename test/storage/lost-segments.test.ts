/** Whole batches that are missing at the end of an older segment: no checksum shows them. */
import { spawnSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { RecordingLogger } from '../../src/base/index.ts';
import { ConfigResourceType } from '../../src/metadata/index.ts';
import { startBroker, type TestBroker } from '../../src/testing/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { ListOffsets } from '../../src/wire/messages/index.ts';
import { batchesOf, FIELD } from '../../src/wire/records/index.ts';
import { client, deleteTopic, fetchFrom } from '../kit/broker.ts';
import { COMMAND } from '../kit/command.ts';
import { Clients, disconnectAll } from '../kit/kafkajs-clients.ts';
import { until } from '../kit/until.ts';
import { FAST, objectsOf } from '../restore/stage.ts';

jest.setTimeout(120_000);

const SECOND = '00000000000000000003';
const COMPACTED = { 'cleanup.policy': 'compact' };
let folder: string;
let broker: TestBroker;
let logger: RecordingLogger;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-lost-'));
  logger = new RecordingLogger();
});
afterEach(async () => {
  await broker.stop();
  rmSync(folder, { recursive: true, force: true });
});

const dataDir = (): string => join(folder, 'data');
const pathOf = (name: string): string => join(dataDir(), 'orders-0', name);
const messages = (): string => logger.lines.map(({ message }) => message).join('\n');
const ottlaLog = (command: string): { status: number | null; stdout: string; stderr: string } =>
  spawnSync(process.execPath, [COMMAND, 'log', command, dataDir()], { encoding: 'utf8' });

/** Leaves the folder of a stopped broker with three segments of three batches. Returns the first timestamp. */
async function produceNine(config: Record<string, number | string> = {}, stepMs = 1): Promise<number> {
  const topics = [{ name: 'orders', config: { 'internal.segment.bytes': 600, ...config } }];
  broker = await startBroker({ dataDir: dataDir(), topics, config: { 'log.cleaner.enable': false } });
  const now = Date.now();
  for (let offset = 0; offset < 9; offset++)
    await broker.produce('orders', { key: String(offset), value: 'x'.repeat(100), timestamp: now + offset * stepMs });
  await broker.stop();
  return now;
}

function shortenSecond(keptBatches: number): void {
  const path = pathOf(`${SECOND}.log`);
  truncateSync(path, (statSync(path).size / 3) * keptBatches);
}

/** Restarts the broker. Returns the offsets that fetches from `offset` on return, and the error that ends them. */
async function readFrom(offset: number): Promise<{ offsets: number[]; errorCode: number }> {
  await broker.stop();
  broker = await startBroker({ dataDir: dataDir(), logger });
  const [wire, offsets] = [await client(broker), [] as number[]];
  while (offsets.at(-1) !== 8) {
    const { errorCode, records } = await fetchFrom(wire, 'orders', (offsets.at(-1) ?? offset - 1) + 1);
    if (errorCode !== ErrorCode.NONE) return { offsets, errorCode };
    offsets.push(...[...batchesOf(records as Buffer)].map(({ baseOffset }) => baseOffset));
  }
  return { offsets, errorCode: ErrorCode.NONE };
}

describe.each([
  ['its last batch, which only the time index lists', {}, 1, 2],
  ['its last batch, which only the offset index lists', { 'index.interval.bytes': 1 }, 0, 2],
  ['all batches', {}, 1, 0],
])('a segment that has lost %s', (_, config, stepMs, keptBatches) => {
  const before = [0, 1, 2, 3, 4].slice(0, 3 + keptBatches);
  beforeEach(async () => {
    await produceNine(config, stepMs);
    shortenSecond(keptBatches);
  });

  test('stops consumers at the gap after each start, and later records stay readable', async () => {
    for (let starts = 0; starts < 2; starts++)
      expect(await readFrom(0)).toEqual({ offsets: before, errorCode: ErrorCode.CORRUPT_MESSAGE });
    expect(messages()).toContain('a segment is shorter than its indexes');
    expect(await readFrom(6)).toEqual({ offsets: [6, 7, 8], errorCode: ErrorCode.NONE });
  });

  test('fails `log verify`; after `log repair`, consumers skip the gap, also after a crash', async () => {
    const verified = ottlaLog('verify');
    expect(verified.status).toBe(3);
    expect(verified.stdout).toContain(`offsets ${before.length} to 5 are missing [cut out]`);
    for (const name of ['.kafka_cleanshutdown', 'recovery-point-offset-checkpoint']) rmSync(join(dataDir(), name));
    expect(ottlaLog('repair').status).toBe(0);
    expect(await readFrom(0)).toEqual({ offsets: [...before, 6, 7, 8], errorCode: ErrorCode.NONE });
  });
});

function deleteSegment(name: string): void {
  for (const file of readdirSync(pathOf('')).filter((each) => each.startsWith(name))) rmSync(pathOf(file));
}

describe('a segment that was deleted with its indexes', () => {
  test.each([
    ['a clean stop', []],
    ['a crash', ['.kafka_cleanshutdown']],
  ])('after %s fails `log verify`, and stops consumers until `log repair`', async (_, removed) => {
    await produceNine();
    for (const name of removed) rmSync(join(dataDir(), name));
    const stderr: unknown = removed.some((name) => name === '.kafka_cleanshutdown')
      ? expect.stringMatching(/^warning: .* is not from a clean stop\..*\n$/)
      : '';
    expect(ottlaLog('verify')).toMatchObject({ status: 0, stdout: 'no problems found\n', stderr });
    deleteSegment(SECOND);
    for (let starts = 0; starts < 2; starts++) {
      expect(ottlaLog('verify')).toMatchObject({ status: 3, stdout: expect.stringContaining('3 to 5 are missing') });
      expect(await readFrom(0)).toEqual({ offsets: [0, 1, 2], errorCode: ErrorCode.CORRUPT_MESSAGE });
      await broker.stop();
    }
    expect(ottlaLog('repair').status).toBe(0);
    expect(await readFrom(0)).toEqual({ offsets: [0, 1, 2, 6, 7, 8], errorCode: ErrorCode.NONE });
  });

  test('is named and skipped in a folder of Apache Kafka or 0.1.0, where the gap may have other causes', async () => {
    await produceNine();
    writeFileSync(join(dataDir(), '.kafka_cleanshutdown'), '');
    deleteSegment(SECOND);
    expect(ottlaLog('verify')).toMatchObject({
      stdout: 'nothing to repair, but 1 gap found\n',
      stderr: expect.stringContaining('no segment has the offsets 3 to 5'),
    });
    for (let starts = 0; starts < 2; starts++)
      expect(await readFrom(0)).toEqual({ offsets: [0, 1, 2, 6, 7, 8], errorCode: ErrorCode.NONE });
    expect(messages()).toContain('offsets 3 to 5 are missing after a segment');
  });

  test.each([
    ['at the start of a log', {}, '0'.repeat(20)],
    ['in a compacted topic', COMPACTED, SECOND],
  ])('%s fails `log verify` after a clean stop', async (_, config, name) => {
    await produceNine(config);
    deleteSegment(name);
    expect(ottlaLog('verify')).toMatchObject({ status: 3, stdout: expect.stringContaining(`${name}.log: is missing`) });
    expect(ottlaLog('repair').status).toBe(0);
  });
});

test('a search by time fails at a deleted segment, and works after it', async () => {
  const firstMs = await produceNine();
  deleteSegment(SECOND);
  broker = await startBroker({ dataDir: dataDir(), logger });
  const wire = await client(broker);
  const search = async (timestamp: number): Promise<unknown> => {
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, timestamp }] }];
    return (await wire.request(ListOffsets, 7, { replicaId: -1, topics })).topics[0]?.partitions[0];
  };
  expect(await search(firstMs + 4)).toMatchObject({ errorCode: ErrorCode.CORRUPT_MESSAGE });
  expect(await search(firstMs + 7)).toMatchObject({ errorCode: ErrorCode.NONE, offset: 7 });
});

/** Uploads three segments, deletes the second local one and repairs the log. Returns the options for the next start. */
async function repairedTieredLog() {
  const options = { dataDir: dataDir(), remoteStorage: join(folder, 'store'), config: FAST, logger };
  const config = { 'internal.segment.bytes': 600, 'remote.storage.enable': true };
  broker = await startBroker({ ...options, topics: [{ name: 'orders', config }] });
  for (let offset = 0; offset < 12; offset++) await broker.produce('orders', { value: 'x'.repeat(100) });
  // The third upload starts after the second is recorded.
  await until(() => objectsOf(options.remoteStorage, 'orders').length === 3);
  await broker.stop();
  deleteSegment(SECOND);
  expect(ottlaLog('repair').status).toBe(0);
  return options;
}

test('a repaired log keeps its local segments if one of their copies is damaged', async () => {
  const options = await repairedTieredLog();
  const objects = readdirSync(options.remoteStorage, { recursive: true, encoding: 'utf8' });
  const first = join(options.remoteStorage, objects.find((name) => /0{20}-.*\.log$/.test(name)) ?? '');
  writeFileSync(first, readFileSync(first).fill(0, 100, 101));
  broker = await startBroker(options);
  await broker.produce('orders', { value: 'the log leads' });
  expect(await fetchFrom(await client(broker), 'orders', 0)).toMatchObject({ errorCode: ErrorCode.NONE });
});

test('a repaired log reads its lost records from remote storage', async () => {
  broker = await startBroker(await repairedTieredLog());
  await until(() => messages().includes('reads them from remote storage'));
  const { records } = await fetchFrom(await client(broker), 'orders', 3);
  expect([...batchesOf(records as Buffer)].map(({ baseOffset }) => baseOffset)).toEqual([3, 4, 5]);
});

test('`log verify` fails for a backup that lacks the folder of a partition', async () => {
  await produceNine({ 'internal.segment.bytes': 60_000 });
  rmSync(pathOf(''), { recursive: true });
  expect(ottlaLog('verify')).toMatchObject({
    status: 3,
    stdout: expect.stringContaining('orders-0/*.log: is missing'),
  });
  expect(ottlaLog('repair').status).toBe(0);
});

test('compaction keeps a segment that has lost its last batch, and consumers stop there', async () => {
  await produceNine(COMPACTED);
  shortenSecond(2);
  broker = await startBroker({ dataDir: dataDir(), logger, config: { 'log.cleaner.backoff.ms': 10 } });
  await until(() => messages().includes('cannot compact a log'));
  expect(await readFrom(0)).toEqual({ offsets: [0, 1, 2, 3, 4], errorCode: ErrorCode.CORRUPT_MESSAGE });
});

test('recovery keeps the segments after a repaired gap if all checkpoints were deleted', async () => {
  await produceNine();
  shortenSecond(2);
  expect(ottlaLog('repair').status).toBe(0);
  for (const name of readdirSync(dataDir())) if (/-checkpoint$|cleanshutdown/.test(name)) rmSync(join(dataDir(), name));
  expect(await readFrom(0)).toEqual({ offsets: [0, 1, 2, 3, 4, 6, 7, 8], errorCode: ErrorCode.NONE });
});

test('`log repair` keeps the segments after an earlier gap when a crash has lost the recovery points', async () => {
  await produceNine();
  shortenSecond(2);
  expect(ottlaLog('repair').status).toBe(0);
  for (const name of ['.kafka_cleanshutdown', 'recovery-point-offset-checkpoint']) rmSync(join(dataDir(), name));
  expect(ottlaLog('verify')).toMatchObject({ status: 3, stdout: expect.stringContaining('recovery may delete') });
  expect(ottlaLog('repair').status).toBe(0);
  expect(await readFrom(0)).toEqual({ offsets: [0, 1, 2, 3, 4, 6, 7, 8], errorCode: ErrorCode.NONE });
});

test.each([
  ['the recovery points are damaged', 'damaged', ['incomplete-offset-checkpoint']],
  ['the repair has stored no recovery point, as in release 0.1.0', '', []],
])('recovery keeps the segments after a repaired gap if %s', async (_, recoveryPoints, removed) => {
  await produceNine();
  shortenSecond(2);
  expect(ottlaLog('repair').status).toBe(0);
  for (const name of ['.kafka_cleanshutdown', ...removed]) rmSync(join(dataDir(), name));
  writeFileSync(join(dataDir(), 'recovery-point-offset-checkpoint'), recoveryPoints);
  expect(await readFrom(0)).toEqual({ offsets: [0, 1, 2, 3, 4, 6, 7, 8], errorCode: ErrorCode.NONE });
  expect(readFileSync(join(dataDir(), 'recovery-point-offset-checkpoint'), 'utf8')).toContain('orders 0 9');
});

test('`log verify` accepts a log that starts within a segment', async () => {
  await produceNine();
  broker = await startBroker({ dataDir: dataDir() });
  const admin = await new Clients(broker).admin();
  await admin.fetchTopicOffsets('orders');
  await admin.deleteTopicRecords({ topic: 'orders', partitions: [{ partition: 0, offset: '4' }] });
  // The stop then stores the leader epochs.
  await broker.produce('orders', { value: 'x' });
  await disconnectAll();
  await broker.stop();
  expect(ottlaLog('verify')).toMatchObject({ status: 0, stderr: '' });
});

test('a segment that has lost its last batch is not uploaded before `log repair`', async () => {
  await produceNine();
  shortenSecond(2);
  const remoteStorage = join(folder, 'store');
  const start = (): Promise<TestBroker> => startBroker({ dataDir: dataDir(), remoteStorage, config: FAST, logger });
  broker = await start();
  const configEntries = [{ name: 'remote.storage.enable', value: 'true' }];
  const resources = [{ type: ConfigResourceType.topic, name: 'orders', configEntries }];
  await (await new Clients(broker).admin()).alterConfigs({ validateOnly: false, resources });
  await disconnectAll();
  await until(() => messages().includes('tiered storage cannot use a local segment'));
  expect(objectsOf(remoteStorage, 'orders')).toHaveLength(1);
  await broker.stop();
  expect(ottlaLog('repair').status).toBe(0);
  broker = await start();
  await until(() => objectsOf(remoteStorage, 'orders').length === 2);
});

describe('a synced batch of the only replica that is damaged at a crash', () => {
  async function crashWithDamage(offset: number, field: number): Promise<void> {
    await produceNine({ 'internal.segment.bytes': 6_000 });
    rmSync(join(dataDir(), '.kafka_cleanshutdown'));
    const path = pathOf(`${'0'.repeat(20)}.log`);
    const bytes = readFileSync(path);
    bytes[(bytes.length / 9) * offset + field] = 0x7f;
    writeFileSync(path, bytes);
  }

  test.each([
    ['its offset', FIELD.baseOffset + 7],
    ['its length', FIELD.batchLength + 1],
    ['its record', 100],
  ])('in %s costs no later record', async (_, field) => {
    await crashWithDamage(2, field);
    for (let starts = 0; starts < 2; starts++)
      expect(await readFrom(3)).toEqual({ offsets: [], errorCode: ErrorCode.KAFKA_STORAGE_ERROR });
    expect(messages()).toContain('run `ottla log repair`');
    await broker.stop();
    expect(ottlaLog('repair').status).toBe(0);
    expect(await readFrom(0)).toEqual({ offsets: [0, 1, 3, 4, 5, 6, 7, 8], errorCode: ErrorCode.NONE });
  });

  test('is deleted with its topic', async () => {
    await crashWithDamage(2, 100);
    await readFrom(0);
    await deleteTopic(await client(broker), 'orders');
    await until(() => !readdirSync(dataDir()).some((name) => name.startsWith('orders-0')));
    await broker.stop();
    expect(readdirSync(dataDir())).toContain('.kafka_cleanshutdown');
    expect(ottlaLog('verify').status).toBe(0);
  });

  test('is truncated if it is the last one', async () => {
    await crashWithDamage(8, 100);
    broker = await startBroker({ dataDir: dataDir(), logger });
    expect(await fetchFrom(await client(broker), 'orders', 0)).toMatchObject({ errorCode: 0, highWatermark: 8 });
    expect(messages()).toContain('a log has lost records');
  });
});

test.each(['missing', 'zeros'])(
  'after a crash, the only replica keeps the segments after synced batches that are %s',
  async (how) => {
    await produceNine();
    const { size } = statSync(pathOf(`${SECOND}.log`));
    shortenSecond(1);
    if (how === 'zeros') truncateSync(pathOf(`${SECOND}.log`), size);
    rmSync(join(dataDir(), '.kafka_cleanshutdown'));
    writeFileSync(join(dataDir(), 'recovery-point-offset-checkpoint'), '0\n1\norders 0 5\n');
    for (let starts = 0; starts < 2; starts++)
      expect(await readFrom(6)).toEqual({ offsets: [], errorCode: ErrorCode.KAFKA_STORAGE_ERROR });
    await broker.stop();
    expect(ottlaLog('repair').status).toBe(0);
    expect(await readFrom(0)).toEqual({ offsets: [0, 1, 2, 3, 6, 7, 8], errorCode: ErrorCode.NONE });
  },
);

test.each(['index', 'timeindex'])('`log repair` opens a log that ends in zeros and has lost its %s', async (suffix) => {
  await produceNine();
  const last = pathOf('00000000000000000006');
  truncateSync(`${last}.log`, 4096);
  rmSync(`${last}.${suffix}`);
  expect(ottlaLog('verify').status).toBe(3);
  expect(ottlaLog('repair').status).toBe(0);
  expect((await readFrom(0)).offsets).toHaveLength(9);
});

test('`log verify` warns that a folder may be incomplete after a crash', async () => {
  await produceNine();
  expect(ottlaLog('verify')).toMatchObject({ status: 0, stderr: '' });
  rmSync(join(dataDir(), '.kafka_cleanshutdown'));
  rmSync(pathOf(`${'0'.repeat(20)}.log`));
  expect(ottlaLog('verify').stderr).toContain('is not from a clean stop');
});

test('`log verify` warns of a loss that a start has marked, until the mark is removed', async () => {
  await produceNine();
  // A test broker marks no loss.
  const mark = join(dataDir(), `orders-0.${'0'.repeat(32)}-stray`, 'loss');
  mkdirSync(dirname(mark));
  writeFileSync(mark, '');
  expect(ottlaLog('verify').stderr).toContain(`warning: ${mark} marks a partition that has lost records`);
  rmSync(mark);
  expect(ottlaLog('verify')).toMatchObject({ status: 0, stderr: '' });
});

test('`log verify` fails if the metadata log was deleted after a clean stop', async () => {
  await produceNine();
  rmSync(join(dataDir(), '__cluster_metadata-0'), { recursive: true });
  expect(ottlaLog('verify')).toMatchObject({ status: 3, stdout: expect.stringContaining('metadata log is missing') });
  expect(ottlaLog('repair').status).toBe(3);
});

test('`log verify` accepts a cleanly stopped log directory without partitions', async () => {
  broker = await startBroker({ dataDir: dataDir(), config: { 'metadata.log.dir': join(dataDir(), 'metadata') } });
  await broker.stop();
  rmSync(join(dataDir(), 'metadata'), { recursive: true });
  expect(ottlaLog('verify')).toMatchObject({ status: 0, stderr: '' });
});

describe.each([
  ['the first segment', {}, '00000000000000000000'],
  ['a segment of a compacted topic', COMPACTED, SECOND],
])('%s, deleted with all its files after a crash', (_, config, stem) => {
  beforeEach(async () => {
    await produceNine(config);
    rmSync(join(dataDir(), '.kafka_cleanshutdown'));
    for (const name of readdirSync(pathOf('.'))) if (name.startsWith(stem)) rmSync(pathOf(name));
  });

  test('is reported by verify and by the start', async () => {
    expect(ottlaLog('verify')).toMatchObject({ status: 3, stdout: expect.stringContaining(`${stem}.log`) });
    expect((await readFrom(6)).offsets).toEqual([6, 7, 8]);
    expect(messages()).toContain('a log has lost records');
  });

  test('counts as retention or compaction after Apache Kafka or 0.1.0, which remove all *.deleted files', async () => {
    for (const name of readdirSync(pathOf('.'))) if (name.endsWith('.deleted')) rmSync(pathOf(name));
    expect((await readFrom(6)).offsets).toEqual([6, 7, 8]);
    expect(messages()).not.toContain('a log has lost records');
  });
});

describe('after a crash before the first checkpoint of the recovery points', () => {
  beforeEach(async () => {
    await produceNine();
    rmSync(join(dataDir(), '.kafka_cleanshutdown'));
    for (const name of readdirSync(dataDir())) if (name.endsWith('-checkpoint')) truncateSync(join(dataDir(), name));
  });

  test.each([
    ['deleted', () => deleteSegment(SECOND), [0, 1, 2]],
    ['cut within a batch', () => truncateSync(pathOf(`${SECOND}.log`), 200), [0, 1, 2, 3]],
    [
      'emptied, and the one before it cut',
      () => {
        shortenSecond(0);
        truncateSync(pathOf(`${'0'.repeat(20)}.log`), 200);
      },
      [0],
    ],
  ])('later segments stay if a synced one is %s', async (_, damage, before) => {
    damage();
    for (let starts = 0; starts < 2; starts++)
      expect(await readFrom(6)).toEqual({ offsets: [], errorCode: ErrorCode.KAFKA_STORAGE_ERROR });
    await broker.stop();
    expect(ottlaLog('repair').status).toBe(0);
    expect((await readFrom(0)).offsets).toEqual([...before, 6, 7, 8]);
  });

  test('verify and the start report that the last segments are deleted', async () => {
    for (const stem of [SECOND, '00000000000000000006']) deleteSegment(stem);
    expect(ottlaLog('verify')).toMatchObject({ status: 3, stdout: expect.stringContaining('the log ends at 3') });
    broker = await startBroker({ dataDir: dataDir(), logger });
    expect(messages()).toContain('a log has lost records');
  });
});

test('`log verify` fails for a damaged list of segments, and `log repair` writes it again', async () => {
  await produceNine();
  const path = pathOf('ottla-segments.not.deleted');
  const list = readFileSync(path, 'utf8');
  writeFileSync(path, `${list}the end of a longer list, after a crash`);
  expect(ottlaLog('verify').status).toBe(0);
  writeFileSync(path, list.replace('6', '7'));
  expect(ottlaLog('verify')).toMatchObject({ status: 3, stdout: expect.stringContaining('checksum') });
  expect(ottlaLog('repair').status).toBe(0);
  expect(readFileSync(path, 'utf8')).toContain('6 synced');
});

test.each([5, 30])('consumers stop at a segment that is cut %i bytes into a batch header', async (bytes) => {
  await produceNine();
  const path = pathOf(`${SECOND}.log`);
  truncateSync(path, (statSync(path).size / 3) * 2 + bytes);
  expect(await readFrom(0)).toEqual({ offsets: [0, 1, 2, 3, 4], errorCode: ErrorCode.CORRUPT_MESSAGE });
  const { records } = await fetchFrom(await client(broker), 'orders', 3);
  expect(records).toHaveLength(statSync(path).size - bytes);
});

test('`log verify` keeps its exit code if its output is closed', async () => {
  await produceNine();
  deleteSegment(SECOND);
  const script = ['-o', 'pipefail', '-c', '"$0" "$1" log verify "$2" | true', process.execPath, COMMAND, dataDir()];
  expect(spawnSync('bash', script, { encoding: 'utf8' })).toMatchObject({ status: 3, stderr: '' });
});
