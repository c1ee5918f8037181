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
import { startBroker, type TestBroker } from '../../src/test-kit/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { batchesOf, FIELD } from '../../src/wire/records/index.ts';
import { client, deleteTopic, fetchFrom } from '../support/broker.ts';
import { COMMAND } from '../support/command.ts';
import { Clients, disconnectAll } from '../support/kafkajs-clients.ts';
import { until } from '../support/until.ts';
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

  test('is reported by the start, and consumers skip the gap', async () => {
    expect(await readFrom(0)).toEqual({ offsets: [...before, 6, 7, 8], errorCode: ErrorCode.NONE });
    expect(messages()).toContain('a log has lost records');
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
  test('after a clean stop fails `log verify`, and is reported by the start', async () => {
    await produceNine();
    expect(ottlaLog('verify')).toMatchObject({ status: 0, stdout: 'no problems found\n', stderr: '' });
    deleteSegment(SECOND);
    expect(ottlaLog('verify')).toMatchObject({
      status: 3,
      stdout: expect.stringContaining(`${SECOND}.log: is missing`),
    });
    expect(await readFrom(0)).toEqual({ offsets: [0, 1, 2, 6, 7, 8], errorCode: ErrorCode.NONE });
    expect(messages()).toContain('a log has lost records');
  });

  test('after a crash is named by `log verify`, and skipped as by Apache Kafka', async () => {
    await produceNine();
    rmSync(join(dataDir(), '.kafka_cleanshutdown'));
    deleteSegment(SECOND);
    expect(ottlaLog('verify')).toMatchObject({
      stdout: 'nothing to repair, but 1 gap found\n',
      stderr: expect.stringContaining('no segment has the offsets 3 to 5'),
    });
    for (let starts = 0; starts < 2; starts++)
      expect(await readFrom(0)).toEqual({ offsets: [0, 1, 2, 6, 7, 8], errorCode: ErrorCode.NONE });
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
  expect(spawnSync('bash', script, { encoding: 'utf8' })).toMatchObject({
    status: 3,
    stderr: expect.not.stringContaining('EPIPE'),
  });
});

test('retention reports a first segment that was deleted after the start', async () => {
  await produceNine();
  broker = await startBroker({ dataDir: dataDir(), logger });
  await fetchFrom(await client(broker), 'orders', 8);
  for (const suffix of ['log', 'index', 'timeindex']) rmSync(pathOf(`${'0'.repeat(20)}.${suffix}`), { force: true });
  await broker.clock.advance('10 min').catch(() => undefined);
  await until(() => /lost records|deleting a segment/.test(messages()));
  expect(messages()).not.toContain('deleting a segment');
});
