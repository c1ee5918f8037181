/** The command `ottla log`, run from the sources. */
import { spawnSync } from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { diskFileSystem, SeededRandom, silentLogger, systemClock } from '../../src/base/index.ts';
import { defaultLogConfig, LogDirectory } from '../../src/storage/index.ts';
import { batchesOf, buildBatch, crc32c, FIELD } from '../../src/wire/records/index.ts';
import { COMMAND } from '../support/command.ts';

jest.setTimeout(120_000);

let folder: string;

const ORDERS = { topic: 'orders', partition: 0, config: defaultLogConfig };

const openDirectory = (path: string): LogDirectory =>
  LogDirectory.open({
    fs: diskFileSystem,
    clock: systemClock,
    random: new SeededRandom(1),
    logger: silentLogger,
    path,
    nodeId: 1,
    producerIdExpirationMs: () => 86_400_000,
  });

/** Creates the data folder of a cleanly stopped broker, with one topic of a hundred records. */
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-log-'));
  const directory = openDirectory(join(folder, 'data'));
  const log = directory.openLog(ORDERS);
  for (let i = 0; i < 100; i++) {
    const record = { timestampMs: i, key: Buffer.from(`key ${i}`), value: Buffer.from(`value ${i}`) };
    log.append(buildBatch({ baseOffset: 0, records: [record] }), { leaderEpoch: 0, origin: 'client' });
  }
  directory.close({ brokerEpoch: 1 });
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function ottlaLog(...args: string[]): { status: number | null; stdout: string; stderr: string } {
  return spawnSync(process.execPath, [COMMAND, 'log', ...args], { encoding: 'utf8' });
}

describe('ottla log', () => {
  test('dump prints every record, as lines or as JSON', () => {
    const partition = join(folder, 'data', 'orders-0');
    const text = ottlaLog('dump', '--records', partition);
    expect(text.status).toBe(0);
    expect(text.stdout).toMatch(/^record offset=99 timestampMs=99 key="key 99" value="value 99"$/m);
    const json = ottlaLog('dump', '--records', '--json', join(partition, '00000000000000000000.log'));
    const items = json.stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Record<string, unknown>);
    expect(items.filter(({ kind }) => kind === 'record')).toHaveLength(100);
    expect(items[1]).toMatchObject({ kind: 'record', offset: 0, key: 'key 0', value: 'value 0' });
  });

  /** Six batches in three segments. Every second one has zeros instead of compressed records, and a valid crc. */
  function withUnreadableBatches(compressionId: number): string {
    const path = mkdtempSync(join(folder, 'unreadable'));
    const directory = openDirectory(path);
    const log = directory.openLog({ ...ORDERS, config: { ...defaultLogConfig, segmentBytes: 11_000 } });
    for (let i = 0; i < 6; i++) {
      const records = [{ timestampMs: Date.now(), key: null, value: Buffer.alloc(5_000) }];
      const batch = buildBatch({
        baseOffset: i,
        records,
        producerId: 7,
        producerEpoch: 0,
        baseSequence: i,
        partitionLeaderEpoch: 0,
      });
      if (i % 2 === 1) batch.fill(0, FIELD.records).writeInt16BE(compressionId, FIELD.attributes);
      batch.writeUInt32BE(crc32c(batch, FIELD.attributes), FIELD.crc);
      log.append(batch, { leaderEpoch: 0, origin: 'replication' });
    }
    directory.close({ brokerEpoch: 1 });
    return path;
  }

  test('repair empties zstd batches without frames, and keeps their offsets and sequences', () => {
    const path = withUnreadableBatches(4);
    const { status, stdout } = ottlaLog('repair', path);
    expect([status, stdout.match(/\[empty\]|removed unreadable records: 1,/g)?.length]).toEqual([0, 6]);
    expect(readFileSync(`${path}.damaged/orders-0/${'0'.repeat(20)}.log.unreadable`).length).toBeGreaterThan(5_000);
    const directory = openDirectory(path);
    const log = directory.openLog({ ...ORDERS, onlyCopy: 'certain' });
    expect([...log.batches(0)].map(({ recordCount }) => recordCount)).toEqual([1, 0, 1, 0, 1, 0]);
    expect([
      log.logEndOffset,
      log.producerChecks.entry(7)?.batches.at(-1)?.lastOffset,
      directory.incomplete.size,
    ]).toEqual([6, 5, 0]);
    directory.close();
  });

  const segmentAt = (baseOffset: number): string => join('orders-0', `${String(baseOffset).padStart(20, '0')}.log`);
  const damage = (path: string): void => writeFileSync(path, readFileSync(path).fill(1, 100, 101));

  test('a repair that cannot save the damaged bytes changes nothing, and --save-in chooses another place', () => {
    const path = withUnreadableBatches(1);
    damage(join(path, segmentAt(0)));
    writeFileSync(`${path}.damaged`, 'not a folder');
    expect(ottlaLog('repair', path)).toMatchObject({ status: 1, stderr: expect.stringContaining('with --save-in') });
    expect(readdirSync(path).join()).not.toMatch(/unfinished|incomplete/);
    expect(ottlaLog('repair', path, '--save-in', path).stderr).toContain('must be outside');
    expect(ottlaLog('repair', path, '--save-in', `${path}-saved`).stdout).toContain(`kept in ${path}-saved`);
  });

  test('a failed repair stops the broker and verify until it is repeated, also in another place and with new damage', () => {
    const former = withUnreadableBatches(4);
    const obstacle = `${segmentAt(2)}.repaired`;
    mkdirSync(join(former, obstacle));
    expect(ottlaLog('repair', former).status).toBe(1);
    const path = `${former}-moved`;
    renameSync(former, path);
    rmSync(join(path, obstacle), { recursive: true, force: true });
    damage(join(path, segmentAt(2)));
    expect(ottlaLog('verify', path)).toMatchObject({ status: 3, stdout: expect.stringContaining('unfinished repair') });
    const start = [
      COMMAND,
      'start',
      '--data-dir',
      path,
      '--port',
      '0',
      '--no-metrics',
      '--no-schema-registry',
      '--stop-with-stdin',
    ];
    expect(spawnSync(process.execPath, start, { encoding: 'utf8' }).stderr).toContain('run `ottla log repair` again');
    const storedPath = join(path, 'ottla-repair.unfinished');
    const stored = readFileSync(storedPath, 'utf8');
    for (const damaged of ['', stored.replace('orders', 'others')]) {
      writeFileSync(storedPath, damaged);
      expect(ottlaLog('repair', path)).toMatchObject({
        status: 1,
        stderr: expect.stringMatching(/^ottla: .* is damaged/),
      });
    }
    writeFileSync(storedPath, stored);
    expect(ottlaLog('repair', path)).toMatchObject({
      status: 0,
      stdout: expect.stringContaining(`${join(path, segmentAt(2))}: cut`),
    });
    const directory = openDirectory(path);
    expect([...directory.openLog(ORDERS).batches(0)].map(({ baseOffset }) => baseOffset)).toEqual([0, 1, 3, 4, 5]);
    directory.close();
  });

  test('repair keeps other batches that it cannot read', () => {
    expect(ottlaLog('repair', withUnreadableBatches(7))).toMatchObject({
      status: 3,
      stdout: expect.stringContaining('3 problems left'),
    });
  });

  /** Copies the folder, and sets the base offset of a batch, counted from the end. */
  function withOffset(offset: bigint, index = -1) {
    const path = mkdtempSync(join(folder, 'offset'));
    cpSync(join(folder, 'data'), path, { recursive: true });
    const segment = join(path, 'orders-0', '00000000000000000000.log');
    const intact = readFileSync(segment);
    const changed = Buffer.from(intact);
    changed.writeBigInt64BE(offset, [...batchesOf(intact)].at(index)!.at);
    writeFileSync(segment, changed);
    return { path, segment, intact, changed };
  }

  test.each(['98', '-1', '72057594037928035'])('a last batch with offset %s is cut out and saved', (offset) => {
    const { path } = withOffset(BigInt(offset));
    expect(ottlaLog('verify', path)).toMatchObject({ status: 3, stdout: expect.stringContaining('[cut out]') });
    expect(ottlaLog('repair', path)).toMatchObject({ status: 0, stdout: expect.stringContaining('kept in') });
    const directory = openDirectory(path);
    expect([directory.openLog(ORDERS).logEndOffset, directory.incomplete.size]).toEqual([99, 1]);
    directory.close({ brokerEpoch: 1 });
  });

  test('a copy from a compacted replica keeps the gap before its last batch', () => {
    const { path, segment, changed } = withOffset(355n);
    rmSync(join(path, 'orders-0', '00000000000000000100.snapshot'));
    expect(ottlaLog('repair', path).status).toBe(0);
    expect(readFileSync(segment).equals(changed)).toBe(true);
  });

  test('the last batch keeps its offset if that of its predecessor is wrong', () => {
    const { path, segment } = withOffset(355n, -2);
    expect(ottlaLog('repair', path).status).toBe(0);
    expect(Array.from(batchesOf(readFileSync(segment)), ({ baseOffset }) => baseOffset).slice(-2)).toEqual([97, 99]);
  });

  test('a log that has grown since the clean stop is reported, and opens after the repair', () => {
    const path = join(folder, 'grown');
    cpSync(join(folder, 'data'), path, { recursive: true });
    const record = { timestampMs: 100, key: null, value: Buffer.from('copied') };
    const batch = buildBatch({ baseOffset: 100, partitionLeaderEpoch: 0, records: [record] });
    appendFileSync(join(path, 'orders-0', '00000000000000000000.log'), batch);
    const verified = ottlaLog('verify', path);
    expect(verified.status).toBe(3);
    expect(verified.stdout).toContain('orders-0 ended at offset 100 when it was closed, and now ends at 101');
    expect(ottlaLog('repair', path).status).toBe(0);
    const directory = openDirectory(path);
    expect(directory.openLog(ORDERS).logEndOffset).toBe(101);
    directory.close({ brokerEpoch: 1 });
  });

  test('verify reports damage with exit code 3; repair fixes it and keeps the removed bytes', () => {
    const data = join(folder, 'data');
    expect(ottlaLog('verify', data)).toMatchObject({ status: 0, stdout: 'no problems found\n' });
    const segment = join(data, 'orders-0', '00000000000000000000.log');
    const bytes = readFileSync(segment);
    bytes[bytes.length - 10] = 0xff;
    writeFileSync(segment, bytes);
    const verified = ottlaLog('verify', data);
    expect(verified.status).toBe(3);
    expect(verified.stdout).toContain(`${segment} at `);
    expect(verified.stdout).toContain('the crc of the batch at offset 99 does not match');
    const repaired = ottlaLog('repair', data);
    expect(repaired).toMatchObject({ status: 0 });
    expect(repaired.stdout).toMatch(/cut \d+ bytes out at position/);
    expect(readdirSync(join(folder, 'data.damaged', 'orders-0'))).toHaveLength(1);
    expect(ottlaLog('verify', data).status).toBe(0);
  });

  test('repair warns that the ids of lost schemas can be used again', () => {
    const partition = join(folder, 'registry', '_schemas-0');
    cpSync(join(folder, 'data', 'orders-0'), partition, { recursive: true });
    cpSync(join(folder, 'data', 'meta.properties'), join(folder, 'registry', 'meta.properties'));
    const segment = join(partition, '00000000000000000000.log');
    writeFileSync(segment, readFileSync(segment).fill(0xff, 70, 71));
    expect(ottlaLog('repair', join(folder, 'registry')).stdout).toContain('warning: _schemas has lost records');
    rmSync(join(folder, 'registry'), { recursive: true });
  });

  test('verify rejects a folder without partitions', () => {
    for (const path of [folder, join(folder, 'data', 'orders-0')]) {
      const { status, stdout, stderr } = ottlaLog('verify', path);
      expect({ status, stdout }).toEqual({ status: 1, stdout: '' });
      expect(stderr).toContain(`${path} is not a data folder: it holds no partitions`);
    }
  });

  test('dump prints segments before indexes', () => {
    const { stdout } = ottlaLog('dump', join(folder, 'data', 'orders-0'));
    expect(stdout.split('\n')[0]).toMatch(/^# .*\.log$/);
  });

  test('a missing folder and a folder in use are errors with exit code 1', () => {
    const missing = ottlaLog('verify', join(folder, 'nowhere'));
    expect(missing.status).toBe(1);
    expect(missing.stderr).toContain('does not exist');
    const lock = diskFileSystem.lock(join(folder, 'data'));
    const used = ottlaLog('verify', join(folder, 'data'));
    lock.release();
    expect(used.status).toBe(1);
    expect(used.stderr).toContain('in use by a broker');
  });
});
