import { describe, expect, jest, test } from '@jest/globals';
import { FileError, MemoryFileSystem } from '../../base/index.ts';
import { CleanerFixture, contents, recordLines } from './cleaner-fixture.ts';
import { fileName } from '../segments/file-names.ts';
import type { PartitionLog } from '../partition-log.ts';

const cleanerCheckpoint = (fixture: CleanerFixture): string =>
  fixture.fs.readFile('/data/cleaner-offset-checkpoint').toString();

describe('a log is compacted', () => {
  function filled(fixture: CleanerFixture, log: PartitionLog, batches: number, key = 'k'): void {
    for (let i = 0; i < batches; i++) fixture.send(log, [`${key}=${i}`]);
    fixture.roll(log);
  }

  test('if more than min.cleanable.dirty.ratio of it is dirty', async () => {
    const fixture = new CleanerFixture();
    const log = fixture.open({ minCleanableDirtyRatio: 0.01 });
    for (let i = 0; i < 100; i++) fixture.send(log, [`k${i}=v`]);
    fixture.roll(log);
    await fixture.clean();
    log.config = { ...log.config, minCleanableDirtyRatio: 0.5 };
    filled(fixture, log, 10);
    await fixture.clean();
    expect(contents(log).filter((line) => / k=/.test(line))).toHaveLength(10);
    // A changed config applies from the next check on.
    log.config = { ...log.config, minCleanableDirtyRatio: 0.05 };
    await fixture.clean();
    expect(contents(log).filter((line) => / k=/.test(line))).toHaveLength(1);
  });

  test('not while its records are younger than min.compaction.lag.ms', async () => {
    const fixture = new CleanerFixture();
    const log = fixture.open({ minCompactionLagMs: 60_000 });
    filled(fixture, log, 3);
    await fixture.clean();
    expect(contents(log)).toHaveLength(3);
    fixture.clock.advance(60_000);
    await fixture.clean();
    expect(contents(log)).toEqual(['2 k=2']);
  });

  test('at any dirty ratio once a record is older than max.compaction.lag.ms', async () => {
    const fixture = new CleanerFixture();
    const log = fixture.open({ minCleanableDirtyRatio: 1, maxCompactionLagMs: 60_000 });
    filled(fixture, log, 3);
    await fixture.clean();
    expect(contents(log)).toHaveLength(3);
    fixture.clock.advance(60_001);
    await fixture.clean();
    expect(contents(log)).toEqual(['2 k=2']);
  });

  test('repeatedly, with log.cleaner.backoff.ms after a check without work', async () => {
    const fixture = new CleanerFixture();
    const log = fixture.open();
    await fixture.clean();
    filled(fixture, log, 3);
    fixture.clock.advance(14_998);
    await fixture.cleaner.idle();
    expect(contents(log)).toHaveLength(3);
    fixture.clock.advance(1);
    await fixture.cleaner.idle();
    expect(contents(log)).toEqual(['2 k=2']);
  });

  test('in the order of dirty ratios, the highest first', async () => {
    const fixture = new CleanerFixture();
    const clean = fixture.open({}, 'clean');
    const dirtier = fixture.open({}, 'dirtier');
    for (let i = 0; i < 50; i++) fixture.send(clean, [`k${i}=v`]);
    fixture.roll(clean);
    await fixture.clean();
    filled(fixture, clean, 3);
    filled(fixture, dirtier, 3);
    const order: string[] = [];
    for (const log of [clean, dirtier]) {
      jest.spyOn(log.compaction, 'createCleaned').mockImplementationOnce((baseOffset) => {
        order.push(log.topic);
        return log.compaction.createCleaned(baseOffset);
      });
    }
    await fixture.clean();
    expect(order).toEqual(['dirtier', 'clean']);
  });

  describe('with more keys than fit into log.cleaner.dedupe.buffer.size', () => {
    function withKeys(keys: number): { fixture: CleanerFixture; log: PartitionLog } {
      const fixture = new CleanerFixture();
      fixture.cleanerConfig = { ...fixture.cleanerConfig, dedupeBufferBytes: 24 * 12 };
      const log = fixture.open();
      for (let round = 0; round < 3; round++) {
        for (let i = 0; i < keys / 2; i++) fixture.send(log, [`k${i}=${round}`, `l${i}=${round}`]);
      }
      fixture.roll(log);
      return { fixture, log };
    }

    test('in a single pass, for any number of keys', async () => {
      for (const keys of [60, 180]) {
        const { fixture, log } = withKeys(keys);
        const { sizeInBytes } = log;
        await fixture.clean();
        expect(contents(log)).toHaveLength(keys);
        expect(contents(log).every((line) => line.endsWith('=2'))).toBe(true);
        const { compactions, bytesRead } = fixture.cleaner.figures;
        expect(compactions).toBe(1);
        expect(bytesRead).toBeLessThan(3 * sizeInBytes);
        expect(fixture.files(log).filter((name) => !/^(\d{20}\.|leader-epoch|partition\.)/.test(name))).toEqual([]);
      }
    });

    test('in several rounds if the disk has no space to sort the keys', async () => {
      const { fixture, log } = withKeys(60);
      jest.spyOn(log.compaction, 'hasFreeSpace').mockReturnValue(false);
      await fixture.clean();
      expect(contents(log)).toHaveLength(60);
      expect(contents(log).every((line) => line.endsWith('=2'))).toBe(true);
      expect(fixture.cleaner.figures.compactions).toBeGreaterThan(1);
    });
  });

  test('only after its cleanup.policy has changed from delete to compact', async () => {
    const fixture = new CleanerFixture();
    const log = fixture.open({ cleanupPolicy: { delete: true, compact: false } });
    filled(fixture, log, 3);
    await fixture.clean();
    expect(contents(log)).toHaveLength(3);
    log.config = { ...log.config, cleanupPolicy: { delete: true, compact: true } };
    await fixture.clean();
    expect(contents(log)).toHaveLength(1);
  });

  test('from the offset in the checkpoint of its directory', async () => {
    const fixture = new CleanerFixture();
    let log = fixture.open();
    filled(fixture, log, 5);
    await fixture.clean();
    expect(cleanerCheckpoint(fixture)).toMatch(/^0\n1\norders 0 5\s*$/);
    await fixture.restart();
    log = fixture.open();
    expect(log.compaction.firstDirtyOffset).toBe(5);
    fixture.directory.deleteLog(log);
    expect(cleanerCheckpoint(fixture)).toBe('0\n0\n');
  });

  test('not while it has a future replica, which also stops a compaction in progress', async () => {
    const fixture = new CleanerFixture();
    const log = fixture.open();
    filled(fixture, log, 5);
    fixture.cleaner.start();
    while (fixture.cleaner.figures.inProgress === 0) await Promise.resolve();
    const future = fixture.directory.openFuture({
      topic: log.topic,
      partition: 0,
      topicId: log.topicId,
      config: log.config,
    });
    await fixture.clean();
    expect(fixture.cleaner.figures.compactions).toBe(0);
    fixture.directory.deleteFuture(future);
    await fixture.clean();
    expect(fixture.cleaner.figures.compactions).toBe(1);
  });

  test('from its start if the checkpointed offset is invalid for it', async () => {
    const fixture = new CleanerFixture();
    fixture.fs.replaceFile('/data/cleaner-offset-checkpoint', '0\n1\norders 0 1000\n');
    await fixture.restart();
    const log = fixture.open();
    filled(fixture, log, 5);
    await fixture.clean();
    expect(contents(log)).toEqual(['4 k=4']);
  });

  test('again from the offset to which it was truncated', async () => {
    const fixture = new CleanerFixture();
    const log = fixture.open();
    filled(fixture, log, 5);
    await fixture.clean();
    log.setHighWatermark(3);
    log.truncateTo(3);
    expect(log.compaction.firstDirtyOffset).toBe(3);
  });
});

describe('compacted segments', () => {
  test('are merged if they fit into segment.bytes together', async () => {
    const fixture = new CleanerFixture();
    const log = fixture.open({ segmentBytes: 100 });
    for (let i = 0; i < 20; i++) fixture.send(log, ['k=v']);
    fixture.roll(log);
    expect(log.segmentCount).toBe(21);
    log.config = { ...log.config, segmentBytes: 100_000 };
    await fixture.clean();
    expect(log.segmentCount).toBe(2);
    expect(contents(log)).toEqual(['19 k=v']);
  });

  test('replace segments that are kept as .deleted for file.delete.delay.ms', async () => {
    const fixture = new CleanerFixture();
    const log = fixture.open({ fileDeleteDelayMs: 5000 });
    for (let i = 0; i < 5; i++) fixture.send(log, ['k=v']);
    fixture.roll(log);
    await fixture.clean();
    expect(fixture.files(log)).toContain(`${fileName(0, '.log')}.deleted`);
    expect(fixture.files(log).filter((name) => /cleaned|swap/.test(name))).toEqual([]);
    fixture.clock.advance(5000);
    expect(fixture.files(log).filter((name) => /^\d.*\.deleted$/.test(name))).toEqual([]);
  });

  test('do not affect a reader of the original segments', async () => {
    const fixture = new CleanerFixture();
    const log = fixture.open();
    for (let i = 0; i < 5; i++) fixture.send(log, [`k=${i}`]);
    fixture.roll(log);
    const plan = log.plan({ from: 0, maxBytes: 1_000_000, upTo: 5, minOneBatch: true });
    if (plan.kind === 'refused') throw new Error('refused');
    const before = log.read(plan).toString('hex');
    await fixture.clean();
    expect(contents(log)).toEqual(['4 k=4']);
    expect(log.read(plan).toString('hex')).toBe(before);
    expect((await log.readLater(plan)).toString('hex')).toBe(before);
  });

  test('are used by a coordinator that was loading from the original ones', async () => {
    const fixture = new CleanerFixture();
    const log = fixture.open({ fileDeleteDelayMs: 0 });
    for (let i = 0; i < 30; i++) fixture.send(log, [`k${i % 20}=${i}`]);
    fixture.roll(log);
    const loading = log.batches(0);
    const loaded = [loading.next().value, loading.next().value].filter((batch) => batch !== undefined);
    await fixture.clean();
    fixture.clock.advance(1);
    expect(fixture.files(log).filter((name) => /^\d.*\.deleted$/.test(name))).toEqual([]);
    const lines = recordLines([...loaded, ...loading]);
    expect(lines.slice(0, 3)).toEqual(['0 k0=0', '1 k1=1', '10 k10=10']);
    expect(lines).toHaveLength(2 + 20 + 1);
  });

  test('get the modification time of the newest original', async () => {
    const fixture = new CleanerFixture();
    const log = fixture.open({ segmentBytes: 100_000 });
    fixture.send(log, ['k=1']);
    const written = fixture.clock.now();
    fixture.clock.advance(50_000);
    fixture.roll(log);
    await fixture.clean();
    expect(fixture.fs.info(`/data/orders-0/${fileName(0, '.log')}`)?.modifiedMs).toBe(written);
  });
});

describe('during a compaction', () => {
  function dirty(fixture: CleanerFixture): PartitionLog {
    const log = fixture.open();
    for (let i = 0; i < 50; i++) fixture.send(log, [`k=${i}`]);
    fixture.roll(log);
    return log;
  }

  /** Runs the cleaner until it is half finished. */
  async function begin(fixture: CleanerFixture): Promise<void> {
    fixture.cleanerConfig = { ...fixture.cleanerConfig, maxBytesPerSecond: 1000, ioBufferBytes: 400 };
    fixture.cleaner.start();
    for (let i = 0; i < 50; i++) await Promise.resolve();
    fixture.clock.advance(4000);
    for (let i = 0; i < 50; i++) await Promise.resolve();
  }

  const leftovers = (fixture: CleanerFixture, folder: string) =>
    fixture.fs.list(folder).filter((name) => /cleaned|swap/.test(name));

  test('new records are kept, and are compacted the next time', async () => {
    const fixture = new CleanerFixture();
    const log = dirty(fixture);
    fixture.cleaner.start();
    for (let i = 0; i < 10; i++) fixture.send(log, [`k=later ${i}`]);
    await fixture.cleaner.idle();
    const lines = contents(log);
    expect(lines.at(-1)).toMatch(/k=later 9$/);
    fixture.roll(log);
    await fixture.clean();
    expect(contents(log)).toHaveLength(1);
  });

  test('the unfinished segment is removed if the topic is deleted', async () => {
    const fixture = new CleanerFixture();
    const log = dirty(fixture);
    await begin(fixture);
    fixture.directory.deleteLog(log);
    await fixture.cleaner.close();
    expect(fixture.directory.isOffline).toBe(false);
    expect(fixture.fs.list('/data').filter((name) => name.startsWith('orders-0'))).toHaveLength(1);
  });

  test('truncation of the log aborts the compaction', async () => {
    const fixture = new CleanerFixture();
    const log = dirty(fixture);
    await begin(fixture);
    log.truncateFullyAndStartAt(100);
    await fixture.cleaner.close();
    expect(contents(log)).toEqual([]);
    expect(log.logStartOffset).toBe(100);
    expect(leftovers(fixture, log.directory)).toEqual([]);
    expect(fixture.directory.isOffline).toBe(false);
  });

  test('a change of cleanup.policy to delete aborts it', async () => {
    const fixture = new CleanerFixture();
    const log = dirty(fixture);
    await begin(fixture);
    log.config = { ...log.config, cleanupPolicy: { delete: true, compact: false } };
    fixture.clock.advance(60_000);
    await fixture.cleaner.idle();
    expect(contents(log)).toHaveLength(50);
    expect(leftovers(fixture, log.directory)).toEqual([]);
  });

  test('a shutdown aborts it without waiting', async () => {
    const fixture = new CleanerFixture();
    const log = dirty(fixture);
    await begin(fixture);
    await fixture.cleaner.close();
    expect(contents(log)).toHaveLength(50);
    expect(leftovers(fixture, log.directory)).toEqual([]);
  });

  test('log.cleaner.io.max.bytes.per.second limits its speed', async () => {
    const fixture = new CleanerFixture();
    const log = dirty(fixture);
    const bytes = log.sizeInBytes;
    fixture.cleanerConfig = { ...fixture.cleanerConfig, maxBytesPerSecond: bytes / 10, ioBufferBytes: 400 };
    const from = fixture.clock.now();
    fixture.cleaner.start();
    while (contents(log).length > 1) {
      for (let i = 0; i < 20; i++) await Promise.resolve();
      fixture.clock.advance(50);
    }
    // The log is read twice, and almost nothing is written.
    expect(fixture.clock.now() - from).toBeGreaterThan(18_000);
    expect(fixture.clock.now() - from).toBeLessThan(30_000);
  });

  test('a log that is truncated before the compacted segment replaces the old ones keeps the old ones', async () => {
    const fs = new MemoryFileSystem();
    const fixture = new CleanerFixture(fs);
    const log = dirty(fixture);
    let isNamed = false;
    fs.fault = (operation, path) => {
      if (operation === 'rename' && path.endsWith('.log.cleaned')) isNamed = true;
      if (operation !== 'sync directory' || !isNamed) return;
      isNamed = false;
      log.truncateTo(10);
    };
    await fixture.clean();
    expect(isNamed).toBe(false);
    // The rest of the log was compacted again; the aborted compaction would have left only the record at offset 49.
    expect(contents(log)).toEqual(['9 k=9']);
    expect(leftovers(fixture, log.directory)).toEqual([]);
    await fixture.restart();
    expect(contents(fixture.open())).toEqual(['9 k=9']);
  });

  test('a segment that cannot be synced takes the directory offline, while the next one is being filtered', async () => {
    const fs = new MemoryFileSystem();
    const fixture = new CleanerFixture(fs);
    const log = fixture.open({ segmentBytes: 400 });
    for (let i = 0; i < 50; i++) fixture.send(log, [`k${i}=v`]);
    fixture.roll(log);
    const made = new Set<string>();
    fs.fault = (operation, path) => {
      if (operation === 'create' && path.endsWith('.log.cleaned')) made.add(path);
      if (operation === 'sync' && made.has(path)) throw new FileError('EIO', operation, path);
    };
    await fixture.clean();
    expect(made.size).toBeGreaterThan(0);
    expect(log.isOffline).toBe(true);
    fs.fault = undefined;
    await fixture.restart();
    const again = fixture.open({ segmentBytes: 400 });
    expect(contents(again)).toHaveLength(50);
    expect(leftovers(fixture, again.directory)).toEqual([]);
  });

  test('a log with a damaged segment is skipped from then on', async () => {
    const fixture = new CleanerFixture();
    const log = dirty(fixture);
    const file = fixture.fs.open(`/data/orders-0/${fileName(0, '.log')}`);
    file.write([Buffer.from([0xff])], 100);
    file.close();
    const before = fixture.fs.readFile(`/data/orders-0/${fileName(0, '.log')}`);
    await fixture.clean();
    await fixture.clean();
    expect(fixture.fs.readFile(`/data/orders-0/${fileName(0, '.log')}`)).toEqual(before);
    expect(log.isOffline).toBe(false);
    const other = fixture.open({}, 'other');
    for (let i = 0; i < 5; i++) fixture.send(other, [`k=${i}`]);
    fixture.roll(other);
    await fixture.clean();
    expect(contents(other)).toHaveLength(1);
  });

  test('a full disk takes the directory offline', async () => {
    const fs = new MemoryFileSystem();
    const fixture = new CleanerFixture(fs);
    const log = dirty(fixture);
    fs.fault = (operation, path) => {
      if (operation === 'write' && path.endsWith('.cleaned')) throw new FileError('ENOSPC', operation, path);
    };
    await fixture.clean();
    expect(log.isOffline).toBe(true);
    expect(fixture.directory.isOffline).toBe(true);
  });
});

describe('retention of compacted logs', () => {
  test('segments below the log start offset are deleted, also with cleanup.policy=compact', async () => {
    const fixture = new CleanerFixture();
    const log = fixture.open({ segmentBytes: 100, minCleanableDirtyRatio: 1 });
    for (let i = 0; i < 5; i++) fixture.send(log, [`k${i}=v`]);
    fixture.roll(log);
    log.deleteRecordsBefore(3);
    await fixture.directory.enforceRetention(fixture.clock.now());
    expect(log.segmentSizes[0]?.[0]).toBe(0);
    await fixture.clean();
    expect(log.segmentSizes[0]?.[0]).toBe(3);
  });

  test('with compact,delete, segments older than retention.ms are deleted too', async () => {
    const fixture = new CleanerFixture();
    const log = fixture.open({
      segmentBytes: 100,
      cleanupPolicy: { delete: true, compact: true },
      retentionMs: 60_000,
    });
    for (let i = 0; i < 5; i++) fixture.send(log, [`k${i}=v`]);
    fixture.roll(log);
    fixture.clock.advance(61_000);
    fixture.send(log, ['young=v']);
    fixture.roll(log);
    await fixture.clean();
    expect(contents(log)).toEqual(['6 young=v']);
    expect(log.logStartOffset).toBe(6);
  });
});
