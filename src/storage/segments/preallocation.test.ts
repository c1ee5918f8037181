/** Preallocation of fast-growing logs: zeros are appended to the file in advance, and batches overwrite them. */
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from '@jest/globals';
import {
  diskFileSystem,
  FileError,
  MemoryFileSystem,
  RecordingLogger,
  SeededRandom,
  systemClock,
} from '../../base/index.ts';
import { defaultLogConfig, type LogConfig } from './log-config.ts';
import { append, LogFixture, read, values } from '../log-fixture.ts';
import type { PartitionLogOptions } from './log-types.ts';
import { PartitionLog } from '../partition-log.ts';
import { WriteScheduler } from './write-scheduler.ts';

const STEP_BYTES = 1_000;
const FAST_BYTES = 300;
const later = (): Promise<void> => new Promise((done) => setImmediate(done));

describe('a fast-growing log', () => {
  let fs: MemoryFileSystem;
  let kit: LogFixture;
  let log: PartitionLog;
  let written: number[];
  let pendingPreallocations: (() => void)[];

  beforeEach(() => {
    fs = new MemoryFileSystem({ simulateCrashes: true });
    pendingPreallocations = [];
    kit = new LogFixture(fs);
    open();
  });

  function open(config: Partial<LogConfig> = {}, options: Partial<PartitionLogOptions> = {}): void {
    // Only preallocations are delayed.
    const writeScheduler = new WriteScheduler(kit.clock, fs);
    // Apache Kafka's default.
    const flushMessages = Number(2n ** 63n - 1n);
    log = kit.open(
      { flushMessages, ...config },
      { preallocation: { stepBytes: STEP_BYTES, fastBytes: FAST_BYTES }, writeScheduler, ...options },
    );
    fs.busy = () => new Promise((done) => pendingPreallocations.push(done));
    written = [];
    log.onReadable((end) => written.push(end));
  }

  const send = (value: string, bytes = 100): number => {
    const batch = kit.batch([value.padEnd(bytes, '.')]);
    append(log, batch);
    kit.endTurn();
    return batch.length;
  };

  /** Completes preallocations in progress. */
  const finishPreallocations = async (): Promise<void> => {
    for (const done of pendingPreallocations.splice(0)) done();
    await later();
    kit.endTurn();
  };

  const fileSize = (segment = 0): number =>
    fs.info(`${kit.directory}/${String(segment).padStart(20, '0')}.log`)?.size ?? 0;
  const texts = (): string[] => values(read(log)).map((value) => value.replace(/\.+$/, ''));

  test('gets zeros after its batches, which readers do not see', async () => {
    const sent = send('a') + send('b');
    expect([pendingPreallocations.length, fileSize()]).toEqual([1, sent]);
    await finishPreallocations();
    expect([log.sizeInBytes, fileSize()]).toEqual([sent, sent + STEP_BYTES]);
    expect(texts()).toEqual(['a', 'b']);
  });

  test('overwrites them, and gets more when half of them are used', async () => {
    const two = send('a') + send('b');
    await finishPreallocations();
    send('c');
    expect([pendingPreallocations.length, fileSize()]).toEqual([0, two + STEP_BYTES]);
    send('d');
    send('e');
    expect([pendingPreallocations.length, fileSize()]).toEqual([1, two + STEP_BYTES]);
    await finishPreallocations();
    expect(fileSize()).toBe(two + 2 * STEP_BYTES);
    expect(texts()).toEqual(['a', 'b', 'c', 'd', 'e']);
  });

  test('does not write during a preallocation, and reports batches as written after it', async () => {
    send('a');
    send('b');
    send('c');
    send('d');
    expect(written).toEqual([1, 2]);
    expect(texts()).toEqual(['a', 'b']);
    await finishPreallocations();
    expect(written).toEqual([1, 2, 4]);
    expect(texts()).toEqual(['a', 'b', 'c', 'd']);
  });

  test('writes during a preallocation if a caller needs all batches in the file; the zeros follow them', async () => {
    const sent = send('a') + send('b') + send('c');
    expect(values(log.batches(0))).toHaveLength(3);
    expect(fileSize()).toBe(sent);
    await finishPreallocations();
    expect(fileSize()).toBe(sent + STEP_BYTES);
    expect(texts()).toEqual(['a', 'b', 'c']);
  });

  test('is preallocated on a real disk', async () => {
    const root = mkdtempSync(join(tmpdir(), 'ottla-preallocation-'));
    try {
      log = PartitionLog.open({
        fs: { ...diskFileSystem, isWritingBack: () => true },
        clock: systemClock,
        random: new SeededRandom(1),
        logger: kit.logger,
        directory: join(root, 'orders-0'),
        topic: 'orders',
        partition: 0,
        config: defaultLogConfig,
        producerIdExpirationMs: () => 86_400_000,
        cleanShutdown: true,
      });
      for (let i = 0; i < 2; i++) append(log, kit.batch(['x'.repeat(900_000)]));
      await later();
      const { sizeInBytes } = log;
      const sizeOnDisk = (): number => statSync(join(root, 'orders-0', `${'0'.repeat(20)}.log`)).size;
      while (sizeOnDisk() < sizeInBytes + 1024 * 1024) await later();
      log.close();
      expect(sizeOnDisk()).toBe(sizeInBytes);
    } finally {
      rmSync(root, { recursive: true });
    }
  });

  test('is not preallocated while it grows slowly', async () => {
    for (let i = 0; i < 20; i++) {
      send('a');
      kit.clock.advance(1_000);
    }
    expect(pendingPreallocations).toEqual([]);
  });

  test('is not preallocated while the disk is idle', async () => {
    fs.isWritingBack = () => false;
    for (let i = 0; i < 20; i++) send('a');
    expect(pendingPreallocations).toEqual([]);
  });

  test('is not preallocated if each append is synced', async () => {
    log.config = { ...log.config, flushMessages: 1 };
    for (let i = 0; i < 20; i++) send('a');
    expect(pendingPreallocations).toEqual([]);
  });

  test('is not preallocated at the end of a segment, so that rolling has nothing to truncate', async () => {
    log.config = { ...log.config, segmentBytes: 3_000 };
    const truncations: string[] = [];
    fs.fault = (operation, path) => void (operation === 'truncate' && path.endsWith('0.log') && truncations.push(path));
    let [before, sent] = [0, 0];
    while (log.segmentCount === 1) {
      expect(fileSize()).toBeLessThanOrEqual(3_000);
      before = sent;
      sent += send('a');
      await finishPreallocations();
    }
    expect([truncations, fileSize()]).toEqual([[], before]);
    expect(before).toBeGreaterThan(2 * STEP_BYTES);
  });

  test('is truncated to its batches when it rolls, also during a preallocation', async () => {
    log.config = { ...log.config, segmentMs: 1_000 };
    const sent = send('a') + send('b');
    kit.clock.advance(2_000);
    send('c');
    expect([log.segmentCount, fileSize()]).toEqual([2, sent]);
    await finishPreallocations();
    expect(fileSize()).toBe(sent);
    expect(texts()).toEqual(['a', 'b', 'c']);
  });

  test('is truncated to its batches when it is closed, also during a preallocation', async () => {
    const sent = send('a') + send('b');
    await finishPreallocations();
    log.close();
    expect(fileSize()).toBe(sent);
    open();
    const more = send('c') + send('d');
    log.close();
    await finishPreallocations();
    expect(fileSize()).toBe(sent + more);
    open();
    expect(texts()).toEqual(['a', 'b', 'c', 'd']);
  });

  test('keeps new batches if it is closed and opened again during a preallocation', async () => {
    let sent = send('a') + send('b');
    log.close();
    open({ segmentMs: 1_000 });
    sent += send('c');
    await finishPreallocations();
    expect([log.sizeInBytes, fileSize()]).toEqual([sent, sent + STEP_BYTES]);
    kit.clock.advance(2_000);
    send('d');
    expect([log.segmentCount, fileSize()]).toEqual([2, sent]);
    expect(texts()).toEqual(['a', 'b', 'c', 'd']);
  });

  test('is truncated to its batches when it grows slowly again and the disk is idle', async () => {
    let sent = send('a') + send('b');
    await finishPreallocations();
    kit.clock.advance(90_000);
    expect(fileSize()).toBe(sent + STEP_BYTES);
    fs.isWritingBack = () => false;
    kit.clock.advance(30_000);
    sent += send('c');
    kit.clock.advance(30_000);
    expect(fileSize()).toBe(sent);
    sent += send('d');
    expect([log.sizeInBytes, fileSize()]).toEqual([sent, sent]);
    expect(texts()).toEqual(['a', 'b', 'c', 'd']);
  });

  test('keeps the zeros while the thread pool overwrites them', async () => {
    let isSlow = false;
    fs.isWritingBack = () => !isSlow;
    open({}, { writeScheduler: new WriteScheduler(kit.clock, fs, () => isSlow) });
    const sent = send('a') + send('b');
    await finishPreallocations();
    isSlow = true;
    send('c');
    kit.clock.advance(30_000);
    expect(fileSize()).toBe(sent + STEP_BYTES);
    await finishPreallocations();
    expect(texts()).toEqual(['a', 'b', 'c']);
    kit.clock.advance(30_000);
    expect(fileSize()).toBe(log.sizeInBytes);
  });

  test('can be truncated by a follower, also during a preallocation', async () => {
    const sent = send('a');
    send('b');
    log.truncateTo(1);
    await finishPreallocations();
    expect(log.sizeInBytes).toBe(sent);
    send('c');
    await finishPreallocations();
    expect(texts()).toEqual(['a', 'c']);
  });

  test('ends after its last batch after a crash, without a warning', async () => {
    const sent = send('a') + send('b');
    await finishPreallocations();
    kit.kill(log);
    const logger = new RecordingLogger();
    open({}, { cleanShutdown: false, logger });
    expect([log.sizeInBytes, fileSize(), logger.lines]).toEqual([sent, sent, []]);
    expect(texts()).toEqual(['a', 'b']);
  });

  test('is recovered beyond zeros at the end of an earlier segment', async () => {
    log.config = { ...log.config, segmentMs: 1_000 };
    const sent = send('a') + send('b');
    kit.clock.advance(2_000);
    send('c');
    kit.kill(log);
    const file = fs.open(`${kit.directory}/${'0'.repeat(20)}.log`);
    file.write([Buffer.alloc(STEP_BYTES)], sent);
    open({}, { cleanShutdown: false });
    expect([fileSize(), texts()]).toEqual([sent, ['a', 'b', 'c']]);
  });

  test('can be opened if its closed file still ends with zeros', async () => {
    const sent = send('a') + send('b');
    log.close();
    await finishPreallocations();
    fs.open(`${kit.directory}/${'0'.repeat(20)}.log`).write([Buffer.alloc(5)], sent);
    open({}, { recoveryPoint: 2 });
    expect(log.sizeInBytes).toBe(sent);
    send('c');
    expect(texts()).toEqual(['a', 'b', 'c']);
    log.close();
    await finishPreallocations();
    expect(fileSize()).toBeGreaterThan(sent + 5);
    open();
    expect(texts()).toEqual(['a', 'b', 'c']);
  });

  test('cannot be opened if zeros have replaced synced batches', () => {
    const sent = send('a', 10);
    const lost = send('b', 10);
    log.close();
    fs.open(`${kit.directory}/${'0'.repeat(20)}.log`).write([Buffer.alloc(lost)], sent);
    expect(() => open({}, { recoveryPoint: 2 })).toThrow(/zeros instead of batches up to offset 2/);
  });

  test('continues without preallocation if the disk is full', async () => {
    let attempts = 0;
    fs.busy = async () => {
      attempts++;
      throw new FileError('ENOSPC', 'write', 'a full disk');
    };
    send('a');
    send('b');
    send('c');
    await later();
    kit.endTurn();
    send('d');
    expect([texts(), log.isOffline, attempts]).toEqual([['a', 'b', 'c', 'd'], false, 1]);
  });
});
