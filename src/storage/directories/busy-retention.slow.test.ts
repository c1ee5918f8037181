import { setImmediate as turn } from 'node:timers/promises';
import { describe, expect, test } from '@jest/globals';
import { MemoryFileSystem, SeededRandom, silentLogger, SimulatedClock, syncableDirectory } from '../../base/index.ts';
import { append, LogFixture } from '../log-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';
import { defaultLogConfig, defaultTiering } from '../segments/log-config.ts';
import { LogDirectory } from './log-directory.ts';

const SEGMENTS = 6;
const RETENTION_MS = 1000;
const config = { ...defaultLogConfig, segmentBytes: 150, retentionMs: RETENTION_MS };

const batchAt = (timestampMs: number): Buffer =>
  new LogFixture().batch([], { records: [{ timestampMs, key: null, value: Buffer.alloc(40) }] });

function open(fs: MemoryFileSystem): { directory: LogDirectory; log: PartitionLog } {
  const directory = LogDirectory.open({
    fs,
    clock: new SimulatedClock(),
    random: new SeededRandom(7),
    logger: silentLogger,
    path: '/data',
    nodeId: 1,
    producerIdExpirationMs: () => 86_400_000,
  });
  return { directory, log: directory.openLog({ topic: 't', partition: 0, config }) };
}

/** A synced log whose segment n has one record with timestamp n, on a disk that then completes no asynchronous sync. */
class BusyDisk {
  readonly fs = new MemoryFileSystem({ simulateCrashes: true });
  readonly directory: LogDirectory;
  readonly log: PartitionLog;
  readonly blockingSyncs: string[] = [];
  readonly #waiting: (() => void)[] = [];

  constructor() {
    ({ directory: this.directory, log: this.log } = open(this.fs));
    for (let timestampMs = 0; timestampMs < SEGMENTS; timestampMs++) append(this.log, batchAt(timestampMs));
    this.log.flush();
    this.log.setHighWatermark(SEGMENTS);
    this.directory.checkpoint();
    this.fs.slowSync = (path, isBlocking) => {
      if (isBlocking) this.blockingSyncs.push(path);
      return new Promise<void>((done) => this.#waiting.push(done));
    };
  }

  expire(segments: number): Promise<void> {
    return this.directory.enforceRetention(RETENTION_MS + segments);
  }

  /** Completes the syncs in progress. Returns whether there were any. */
  async completeSyncs(): Promise<boolean> {
    await turn();
    const waiting = this.#waiting.splice(0);
    for (const done of waiting) done();
    await turn();
    return waiting.length > 0;
  }

  /** Completes all syncs. Returns the ranges that a power failure before any of them may leave. */
  async becomeIdle(): Promise<string[]> {
    const ranges: string[] = [];
    do ranges.push(...this.rangesAfterPowerLoss());
    while (await this.completeSyncs());
    return [...new Set(ranges)].sort();
  }

  /** The distinct offset ranges of the log after many different power failures, which must all keep the last record. */
  rangesAfterPowerLoss(): string[] {
    const ranges = Array.from({ length: 50 }, (_, seed) => {
      const { log } = open(this.fs.afterPowerLoss(new SeededRandom(seed)));
      return `${log.logStartOffset}-${log.logEndOffset}`;
    });
    return [...new Set(ranges)].sort();
  }
}

test.each([
  ['retention', undefined],
  ['local retention', { ...defaultTiering, isCopying: true, localRetentionMs: RETENTION_MS }],
])('%s leaves the roll of a log whose writes wait for a sync to its next check', async (_, tiering) => {
  const disk = new BusyDisk();
  const { log } = disk;
  await Promise.all([disk.expire(SEGMENTS - 1), disk.becomeIdle()]);
  log.config = { ...config, tiering };
  log.syncReopened(syncableDirectory(disk.fs, '/data'));
  const enforce = tiering === undefined ? 'enforceRetention' : 'enforceLocalRetention';
  for (let check = 0; check < 2; check++)
    await Promise.all([disk.directory[enforce](RETENTION_MS + SEGMENTS), disk.becomeIdle()]);
  expect([disk.blockingSyncs, log.segmentSizes.at(-1)]).toEqual([[], [SEGMENTS, 0]]);
});

describe('retention on a busy disk', () => {
  test('deletes one segment without waiting for the disk', async () => {
    const disk = new BusyDisk();
    void disk.expire(1);
    await turn();
    expect(disk.log.logStartOffset).toBe(1);
    expect(disk.rangesAfterPowerLoss()).toEqual(['0-6', '1-6']);
    await disk.becomeIdle();
    expect(disk.rangesAfterPowerLoss()).toEqual(['1-6']);
  });

  test('makes a deletion durable before the next one, so that a power failure leaves no gap', async () => {
    const disk = new BusyDisk();
    for (const segments of [1, 2]) disk.log.deleteOldSegments(RETENTION_MS + segments);
    expect(disk.log.logStartOffset).toBe(2);
    expect([await disk.becomeIdle(), disk.blockingSyncs]).toEqual([['0-6', '1-6', '2-6'], []]);
    expect(disk.rangesAfterPowerLoss()).toEqual(['2-6']);
  });

  test('keeps the log start offset of DeleteRecords in the checkpoint until the segments below it are gone', async () => {
    const disk = new BusyDisk();
    disk.log.deleteRecordsBefore(2);
    disk.directory.checkpoint();
    disk.log.deleteOldSegments(0);
    disk.fs.slowSync = (path) => (path === '/data/t-0' ? new Promise(() => {}) : undefined);
    await disk.directory.checkpointLogStartsLater();
    expect(disk.rangesAfterPowerLoss()).toEqual(['2-6']);
  });

  test('deletes several segments at once, when their end is durable as the log start offset', async () => {
    const disk = new BusyDisk();
    const deleted = disk.expire(3);
    await turn();
    expect([disk.log.logStartOffset, disk.directory.retiredSegments]).toEqual([0, 0]);
    await disk.becomeIdle();
    await deleted;
    expect([disk.log.logStartOffset, disk.directory.retiredSegments]).toEqual([3, 3]);
    expect(disk.rangesAfterPowerLoss()).toEqual(['3-6']);
  });

  test('waits for no sync on the event loop if more segments exceed retention.bytes during the wait', async () => {
    const disk = new BusyDisk();
    const segmentBytes = disk.log.sizeInBytes / SEGMENTS;
    disk.log.config = { ...config, retentionMs: -1, retentionBytes: 4 * segmentBytes };
    const deleted = disk.expire(0);
    await turn();
    append(disk.log, batchAt(0));
    await disk.becomeIdle();
    await deleted;
    expect([disk.log.logStartOffset, disk.blockingSyncs]).toEqual([2, []]);
    await Promise.all([disk.expire(0), disk.becomeIdle()]);
    expect([disk.log.logStartOffset, disk.blockingSyncs]).toEqual([3, []]);
  });

  test('keeps the log end offset durable when all segments expire', async () => {
    const disk = new BusyDisk();
    await Promise.all([disk.expire(SEGMENTS - 1), disk.becomeIdle()]);
    void disk.expire(SEGMENTS);
    expect([await disk.becomeIdle(), disk.blockingSyncs]).toEqual([['5-6', '6-6'], []]);
    expect(disk.rangesAfterPowerLoss()).toEqual(['6-6']);
  });

  test('keeps the segments if retention.ms is raised during the wait', async () => {
    const disk = new BusyDisk();
    const deleted = disk.expire(3);
    await turn();
    disk.log.config = { ...config, retentionMs: -1 };
    await disk.becomeIdle();
    await deleted;
    expect(disk.rangesAfterPowerLoss()).toEqual(['0-6']);
  });

  test('serves no record that a restart would lose, if retention.ms is raised during a long deletion', async () => {
    const disk = new BusyDisk();
    for (let timestampMs = SEGMENTS; timestampMs < 50; timestampMs++) append(disk.log, batchAt(timestampMs));
    disk.log.flush();
    disk.log.setHighWatermark(50);
    void disk.expire(49);
    while (disk.log.segmentCount === 50) await disk.completeSyncs();
    disk.log.config = { ...config, retentionMs: -1 };
    expect(disk.rangesAfterPowerLoss()).toEqual([`${disk.log.logStartOffset}-50`]);
  });

  test('keeps the segments below a log start offset that DeleteRecords has not stored yet', async () => {
    const disk = new BusyDisk();
    const deleted = disk.expire(2);
    await turn();
    disk.log.deleteRecordsBefore(5);
    await disk.becomeIdle();
    await deleted;
    expect([disk.log.logStartOffset, disk.directory.retiredSegments]).toEqual([5, 2]);
  });

  test('does not apply the log start offset to a new topic that gets the name during the wait', async () => {
    const disk = new BusyDisk();
    const deleted = disk.expire(3);
    await turn();
    disk.directory.deleteLog(disk.log);
    const log = disk.directory.openLog({ topic: 't', partition: 0, config });
    append(log, new LogFixture().batch(['new']));
    await disk.becomeIdle();
    await deleted;
    disk.directory.close();
    expect(disk.rangesAfterPowerLoss()).toEqual(['0-1']);
  });

  test('deletes nothing if the directory is closed during the wait', async () => {
    const disk = new BusyDisk();
    const deleted = disk.expire(3);
    await turn();
    disk.directory.close();
    await disk.becomeIdle();
    await deleted;
    expect(disk.directory.retiredSegments).toBe(0);
    expect(disk.rangesAfterPowerLoss()).toEqual(['3-6']);
  });
});

test('the local retention of a tiered log deletes a segment when the deletion before it is durable', async () => {
  const disk = new BusyDisk();
  disk.log.config = { ...config, tiering: { ...defaultTiering, localRetentionBytes: 1 } };
  disk.log.tiers.copiedEndOffset = SEGMENTS - 1;
  const deleted = disk.directory.enforceLocalRetention(0);
  const starts = new Set<number>();
  do starts.add(disk.log.localStartOffset);
  while (await disk.completeSyncs());
  await deleted;
  expect([[...starts], disk.blockingSyncs]).toEqual([[0, 1, 2, 3, 4, 5], []]);
  expect([disk.log.logStartOffset, disk.log.localStartOffset]).toEqual([0, SEGMENTS - 1]);
});

test('local retention stops before a missing copy, and other retention does not wait for that check', async () => {
  const disk = new BusyDisk();
  disk.log.config = { ...config, tiering: { ...defaultTiering, localRetentionBytes: 1 } };
  disk.log.tiers.copiedEndOffset = SEGMENTS - 1;
  disk.log.tiers.checkCopiesWith(() => disk.expire(0).then(() => 2));
  const deleted = disk.directory.enforceLocalRetention(0);
  while (await disk.completeSyncs());
  await deleted;
  expect(disk.log.localStartOffset).toBe(2);
});
