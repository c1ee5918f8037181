/** Appends to a slow disk: the thread pool writes, and the event loop is not blocked. */
import { beforeEach, describe, expect, test } from '@jest/globals';
import { FileError, MemoryFileSystem, RecordingLogger, SimulatedClock } from '../../base/index.ts';
import { append, LogFixture, read, refuse, values } from '../log-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';
import type { LogConfig } from './log-config.ts';
import { WriteScheduler } from './write-scheduler.ts';

const MIB = 1024 * 1024;
const later = (): Promise<void> => new Promise((done) => setImmediate(done));

describe('a log on a busy disk', () => {
  let fs: MemoryFileSystem;
  let kit: LogFixture;
  let log: PartitionLog;
  let pendingWrites: (() => void)[];
  let written: number[];

  beforeEach(() => {
    fs = new MemoryFileSystem();
    pendingWrites = [];
    fs.busy = () => new Promise((done) => pendingWrites.push(done));
    kit = new LogFixture(fs);
    open();
  });

  function open(config: Partial<LogConfig> = {}): void {
    log = kit.open(config);
    written = [];
    log.onReadable((end) => written.push(end));
  }

  const send = (...records: string[]): Buffer => {
    const batch = kit.batch(records);
    append(log, batch);
    kit.endTurn();
    return batch;
  };

  /** Completes the writes in progress. */
  const finishWrites = async (): Promise<void> => {
    for (const done of pendingWrites.splice(0)) done();
    await later();
  };

  /** Appends a batch and checks that it follows `before`, without any truncated batch, also after the log is opened again. */
  async function expectAppendAfter(before: string): Promise<void> {
    append(log, kit.batch(['c']));
    log.writeQueued();
    await finishWrites();
    expect(values(read(log))).toEqual([before, 'c']);
    log.close();
    open();
    expect(values(log.batches(0))).toEqual([before, 'c']);
  }

  const fileSize = (): number => fs.info(`${kit.directory}/00000000000000000000.log`)?.size ?? 0;

  test('rolls by age although other batches are always being written', () => {
    open({ segmentMs: 100 });
    send('a');
    kit.clock.advance(101);
    send('b');
    expect(log.segmentCount).toBe(2);
  });

  test('reports and serves batches only after they are written to the file', async () => {
    const { length } = send('a', 'b');
    expect([log.logEndOffset, log.writtenEndOffset, fileSize()]).toEqual([2, 0, 0]);
    expect(read(log)).toEqual([]);
    await finishWrites();
    expect([written, log.writtenEndOffset, fileSize()]).toEqual([[2], 2, length]);
    expect(values(read(log))).toEqual(['a', 'b']);
  });

  test('writes all batches that arrived during a write together', async () => {
    send('a');
    send('b');
    send('c');
    expect(pendingWrites).toHaveLength(1);
    await finishWrites();
    expect([written, pendingWrites.length]).toEqual([[1], 1]);
    await finishWrites();
    expect(written).toEqual([1, 3]);
    expect(values(read(log))).toEqual(['a', 'b', 'c']);
  });

  test('writes synchronously when the disk is fast again', async () => {
    send('a');
    await finishWrites();
    fs.busy = undefined;
    kit.clock.advance(2_000);
    send('b');
    expect(written).toEqual([1, 2]);
  });

  test('writes batches that arrived during a slow write, even if the disk is fast when it ends', async () => {
    send('a');
    send('b');
    fs.busy = undefined;
    await finishWrites();
    expect(written).toEqual([1, 2]);
  });

  test('does not repeat a running write on the event loop when the disk counts as fast again', async () => {
    send('a');
    fs.busy = undefined;
    send('b');
    expect(fileSize()).toBe(0);
    await finishWrites();
    expect(written).toEqual([1, 2]);
  });

  test('writes synchronously if a caller needs all batches in the file', async () => {
    send('a');
    send('b');
    expect(values(log.batches(0))).toEqual(['a', 'b']);
    expect(log.writtenEndOffset).toBe(2);
    send('c');
    await finishWrites();
    await finishWrites();
    expect(values(read(log))).toEqual(['a', 'b', 'c']);
  });

  test('uses the memory of a batch only until it counts as written', async () => {
    const batch = send('a');
    log.writeQueued();
    batch.fill(0);
    await finishWrites();
    expect(values(read(log))).toEqual(['a']);
  });

  test('syncs batches before it reports them, if flush.messages requires it', async () => {
    log.config = { ...log.config, flushMessages: 1 };
    const synced: number[] = [];
    fs.fault = (operation, path) => {
      if (operation === 'sync' && path.endsWith('.log')) synced.push(fileSize());
    };
    const sizes = [send('a').length, send('b').length];
    await finishWrites();
    await finishWrites();
    await later();
    expect(written).toEqual([1, 2]);
    expect(synced).toEqual([sizes[0], (sizes[0] as number) + (sizes[1] as number)]);
  });

  test('rolls during a write without changing the old segment', async () => {
    log.config = { ...log.config, segmentBytes: 100 };
    send('a');
    send('b');
    await finishWrites();
    await finishWrites();
    expect([log.segmentCount, written.at(-1)]).toEqual([2, 2]);
    expect(values(read(log))).toEqual(['a', 'b']);
  });

  test('can be truncated during a write, whose batches do not reappear', async () => {
    send('a');
    await finishWrites();
    send('b', 'cut');
    log.truncateTo(1);
    await expectAppendAfter('a');
  });

  test('can be truncated during a write that started before it was reopened, whose batches do not reappear', async () => {
    send('a');
    await finishWrites();
    send('b', 'cut');
    log.close();
    open();
    log.truncateTo(1);
    await expectAppendAfter('a');
  });

  test('is not changed by a write that started before it failed', async () => {
    send('a');
    await finishWrites();
    send('b', 'lost');
    log.fail(new Error('the disk'));
    log.abandon();
    log = kit.open({}, { cleanShutdown: false });
    expect(log.logEndOffset).toBe(1);
    await expectAppendAfter('a');
  });

  test('is searched by time up to the written batches, also if others arrive during the search', async () => {
    const logger = (kit.logger = new RecordingLogger());
    log.close();
    open({ segmentBytes: 250, indexIntervalBytes: 0 });
    for (const record of ['a', 'b', 'c', 'd']) {
      kit.clock.advance(1);
      send(record);
    }
    log.writeQueued();
    const latest = { offset: 3, timestampMs: kit.clock.now(), leaderEpoch: 0 };
    const searches = Promise.all([log.maxTimestampOffset(), log.offsetForTimestamp(kit.clock.now() + 2)]);
    for (const record of ['e', 'f']) {
      kit.clock.advance(1);
      append(log, kit.batch([record]));
    }
    expect(await kit.settled(searches)).toEqual([latest, undefined]);
    expect(logger.lines.filter(({ level }) => level === 'warn')).toEqual([]);
  });

  test('has written all batches when it is closed', async () => {
    send('a');
    send('b');
    log.close();
    expect(written).toEqual([2]);
    await finishWrites();
    open();
    expect(values(read(log))).toEqual(['a', 'b']);
  });

  test('has only complete batches after the process is killed during a write', async () => {
    send('a');
    await finishWrites();
    send('b');
    kit.kill(log);
    await finishWrites();
    log = kit.open({}, { cleanShutdown: false });
    expect(values(read(log))).toEqual(['a', 'b']);
  });

  test('goes offline if a write fails, and does not report its batches as written', async () => {
    const failures: string[] = [];
    log.onFailed(({ message }) => failures.push(message));
    send('a');
    fs.fault = (operation, path) => {
      if (operation === 'write') throw new FileError('EIO', 'write', path);
    };
    await finishWrites();
    kit.endTurn();
    expect([log.isOffline, failures.length, written]).toEqual([true, 1, []]);
    expect(refuse(log, kit.batch(['b'])).errorMessage).toBe('the log is offline');
  });

  test('discards batches being written when it is abandoned', async () => {
    send('a');
    log.abandon();
    await finishWrites();
    expect(written).toEqual([]);
  });

  test('splits large amounts of data into several writes, and reports each', async () => {
    send('a');
    const large = 900 * 1024;
    for (const letter of 'bcdef') send(letter.repeat(large));
    const sizes: number[] = [];
    for (; pendingWrites.length > 0; await finishWrites()) sizes.push(fileSize());
    expect(written).toEqual([1, 5, 6]);
    expect(sizes.map((size) => Math.floor(size / MIB))).toEqual([0, 0, 3]);
    expect(values(read(log)).map((value) => value?.length)).toEqual([1, large, large, large, large, large]);
  });

  describe('with a batch of nine MiB', () => {
    const value = Array.from({ length: 9 }, (_, i) => String(i).repeat(MIB)).join('');
    const all = (): unknown[] => values(read(log));

    beforeEach(() => {
      log.config = { ...log.config, maxMessageBytes: 64 * MIB };
      send(value);
    });

    test('writes it in pieces, and reports it after the last one', async () => {
      const sizes: number[] = [];
      for (; pendingWrites.length > 0; await finishWrites()) sizes.push(fileSize());
      expect(sizes).toEqual([0, 4 * MIB, 8 * MIB]);
      expect(written).toEqual([1]);
      expect(all()).toEqual([value]);
    });

    test('continues after the batch if a synchronous write completes it between two pieces', async () => {
      await finishWrites();
      expect([fileSize(), written]).toEqual([4 * MIB, []]);
      log.writeQueued();
      send('behind');
      await finishWrites();
      await finishWrites();
      expect(all()).toEqual([value, 'behind']);
      log.close();
      open();
      expect(all()).toEqual([value, 'behind']);
    });

    test('has no part of the batch after the process is killed between two pieces', async () => {
      await finishWrites();
      kit.kill(log);
      await finishWrites();
      log = kit.open({}, { cleanShutdown: false });
      expect([log.logEndOffset, fileSize()]).toEqual([0, 0]);
    });
  });

  test('does not block the event loop, however many bytes are queued', () => {
    log.config = { ...log.config, maxMessageBytes: 64 * MIB };
    const large = (): void => void send('x'.repeat(50 * MIB));
    for (let count = 0; count < 4; count++) large();
    expect(log.writtenEndOffset).toBe(0);
  });
});

describe('the write scheduler', () => {
  const clock = new SimulatedClock();
  let isWritingBack: boolean | undefined;
  const disk = { isWritingBack: () => isWritingBack };

  beforeEach(() => {
    isWritingBack = undefined;
  });

  test('uses the thread pool before a write is slow, while the system writes back and much is written', async () => {
    isWritingBack = true;
    const pace = new WriteScheduler(clock, disk);
    pace.measure(1000, () => {});
    expect(pace.isLater(1)).toBe(false);
    pace.measure(MIB, () => {});
    clock.advance(200);
    await pace.inTurn(async (copy) => void copy([Buffer.alloc(MIB)], MIB));
    clock.advance(200);
    expect(pace.isLater(1)).toBe(true);
    clock.advance(50);
    expect(pace.isLater(1)).toBe(false);
  });

  test('uses the thread pool for a quarter of a second after a slow write', () => {
    const pace = new WriteScheduler(clock, disk);
    pace.measure(0, () => clock.advance(4));
    expect(pace.isLater(1)).toBe(false);
    pace.measure(0, () => clock.advance(5));
    expect(pace.isLater(1)).toBe(true);
    clock.advance(250);
    expect(pace.isLater(1)).toBe(false);
  });

  test('allows more time for a large write', async () => {
    const pace = new WriteScheduler(clock, disk);
    pace.measure(4 * MIB, () => clock.advance(12));
    await pace.inTurn(async (copy) => {
      copy([Buffer.alloc(4 * MIB)], 4 * MIB);
      clock.advance(12);
    });
    expect(pace.isLater(1)).toBe(false);
    pace.measure(4 * MIB, () => clock.advance(14));
    expect(pace.isLater(1)).toBe(true);
  });

  test('continues to use the thread pool if its writes are slow', async () => {
    const pace = new WriteScheduler(clock, disk);
    pace.measure(0, () => clock.advance(5));
    clock.advance(200);
    await pace.inTurn(async () => clock.advance(5));
    clock.advance(200);
    expect(pace.isLater(1)).toBe(true);
  });

  test('ignores a single slow write if the system is not writing back, because it was waiting for a CPU', () => {
    isWritingBack = false;
    const pace = new WriteScheduler(clock, disk);
    const write = (ms: number): void => pace.measure(0, () => clock.advance(ms));
    write(50);
    write(1);
    write(50);
    expect(pace.isLater(1)).toBe(false);
    write(5);
    expect(pace.isLater(1)).toBe(true);
  });

  test('ignores slow writes of the thread pool if the system is not writing back', async () => {
    const pace = new WriteScheduler(clock, disk);
    pace.measure(0, () => clock.advance(5));
    isWritingBack = false;
    clock.advance(210);
    await pace.inTurn(async () => clock.advance(40));
    expect(pace.isLater(1)).toBe(false);
  });

  test('uses the thread pool during a stalled write and after it, also if the system is not writing back', async () => {
    isWritingBack = false;
    const pace = new WriteScheduler(clock, disk);
    const isLaterAfter = (ms: number): boolean => {
      clock.advance(ms);
      return pace.isLater(1);
    };
    await pace.inTurn(async () => expect([49, 1, 5_000].map(isLaterAfter)).toEqual([false, true, true]));
    expect([249, 1].map(isLaterAfter)).toEqual([true, false]);
  });

  test('uses the thread pool for writes above 4 MiB, which would block the event loop for too long on any disk', () => {
    const pace = new WriteScheduler(clock, disk);
    expect(pace.isLater(4 * MIB)).toBe(false);
    expect(pace.isLater(4 * MIB + 1)).toBe(true);
  });

  test('allows four concurrent writes in the thread pool', async () => {
    const pace = new WriteScheduler(clock, disk);
    const begun: (() => void)[] = [];
    const write = (): Promise<void> => new Promise<void>((done) => begun.push(done));
    for (let i = 0; i < 5; i++) void pace.inTurn(write);
    await later();
    expect(begun).toHaveLength(4);
    begun[0]?.();
    await later();
    expect(begun).toHaveLength(5);
  });
});
