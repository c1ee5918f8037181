import { describe, expect, jest, test } from '@jest/globals';
import { FileError, MemoryFileSystem, SeededRandom, type File } from '../base/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { append, LogFixture, read, refuse, values } from './log-fixture.ts';

describe('appending', () => {
  test('assigns offsets and the leader epoch to each batch, which can then be read', () => {
    const kit = new LogFixture();
    const log = kit.open();
    expect(append(log, kit.batch(['a', 'b']), 3)).toMatchObject({ baseOffset: 0, lastOffset: 1, isDuplicate: false });
    expect(append(log, kit.batch(['c']), 3)).toMatchObject({ baseOffset: 2, lastOffset: 2, logAppendTimeMs: -1 });
    kit.endTurn();
    const batches = read(log);
    expect(values(batches)).toEqual(['a', 'b', 'c']);
    expect(batches.map((batch) => [batch.baseOffset, batch.partitionLeaderEpoch, batch.isValid()])).toEqual([
      [0, 3, true],
      [2, 3, true],
    ]);
    expect(log.logEndOffset).toBe(3);
  });

  test('writes all batches of a turn together at its end, and calls listeners once', () => {
    const kit = new LogFixture();
    const log = kit.open();
    const written = jest.fn();
    log.onReadable(written);
    append(log, kit.batch(['a']));
    append(log, kit.batch(['b']));
    expect(log.writtenEndOffset).toBe(0);
    expect(read(log)).toEqual([]);
    kit.endTurn();
    expect(written.mock.calls).toEqual([[2]]);
    expect(values(read(log))).toEqual(['a', 'b']);
  });

  test('writes more than a megabyte immediately, and calls listeners at the end of the turn', () => {
    const kit = new LogFixture();
    const log = kit.open({ maxMessageBytes: 2 ** 22 });
    const written = jest.fn();
    log.onReadable(written);
    append(log, kit.batch(['x'.repeat(2 ** 20)]));
    expect(log.writtenEndOffset).toBe(1);
    expect(written).not.toHaveBeenCalled();
    kit.endTurn();
    expect(written.mock.calls).toEqual([[1]]);
  });

  test('takes the log offline if a write fails: nothing counts as written, and later calls return KAFKA_STORAGE_ERROR', () => {
    const fs = new MemoryFileSystem();
    const kit = new LogFixture(fs);
    const log = kit.open();
    append(log, kit.batch(['a']));
    kit.endTurn();
    const [written, failed] = [jest.fn(), jest.fn()];
    log.onReadable(written);
    log.onFailed(failed);
    fs.fault = (operation, path) => {
      if (operation === 'write' && path.endsWith('.log')) throw new FileError('ENOSPC', operation, path);
    };
    append(log, kit.batch(['b']));
    kit.endTurn();
    kit.endTurn();
    expect(written).not.toHaveBeenCalled();
    expect(failed).toHaveBeenCalledTimes(1);
    expect(log.isOffline).toBe(true);
    expect(refuse(log, kit.batch(['c'])).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    const plan = log.plan({ from: 0, maxBytes: 100, upTo: 1, minOneBatch: true });
    expect(plan).toEqual({ kind: 'refused', errorCode: ErrorCode.KAFKA_STORAGE_ERROR });
  });

  test('takes the log offline if a sync fails: queued batches are not written', () => {
    const fs = new MemoryFileSystem();
    const kit = new LogFixture(fs);
    const log = kit.open();
    const [written, failed] = [jest.fn(), jest.fn()];
    log.onReadable(written);
    log.onFailed(failed);
    append(log, kit.batch(['a']));
    fs.fault = (operation, path) => {
      if (operation === 'sync') throw new FileError('EIO', operation, path);
    };
    log.flush();
    kit.endTurn();
    kit.endTurn();
    expect(written).not.toHaveBeenCalled();
    expect(failed).toHaveBeenCalledTimes(1);
  });

  test("as a follower keeps the offsets and epochs of the leader's batches, and ignores batches of a later epoch", () => {
    const kit = new LogFixture();
    const leader = kit.open();
    append(leader, kit.batch(['a', 'b']), 1);
    append(leader, kit.batch(['c']), 2);
    kit.endTurn();
    const plan = leader.plan({ from: 0, maxBytes: 1e6, upTo: 3, minOneBatch: true });
    if (plan.kind === 'refused') throw new Error('refused');
    const bytes = leader.read(plan);
    const follower = new LogFixture().open({}, { clock: kit.clock });
    append(follower, Buffer.from(bytes), 1, 'replication');
    expect(follower.logEndOffset).toBe(2);
    append(
      follower,
      Buffer.from(bytes).subarray(plan.sizeInBytes - read(leader, { from: 2 })[0]!.sizeInBytes),
      2,
      'replication',
    );
    kit.endTurn();
    expect(values(read(follower))).toEqual(['a', 'b', 'c']);
    expect(follower.endOffsetForEpoch(1)).toEqual({ leaderEpoch: 1, endOffset: 2 });
    expect(follower.append(Buffer.from(bytes), { leaderEpoch: 2, origin: 'replication' }).kind).toBe('refused');
  });
});

describe('reading', () => {
  function threeBatches() {
    const kit = new LogFixture();
    const log = kit.open();
    for (const group of [['a', 'b'], ['c', 'd'], ['e']]) append(log, kit.batch(group));
    kit.endTurn();
    return { kit, log };
  }

  test('from an offset within a batch returns the whole batch', () => {
    const { log } = threeBatches();
    expect(values(read(log, { from: 3 }))).toEqual(['c', 'd', 'e']);
  });

  test('returns the whole first batch even if it exceeds the size limit, unless minOneBatch is false', () => {
    const { log } = threeBatches();
    expect(values(read(log, { from: 0, maxBytes: 1 }))).toEqual(['a', 'b']);
    expect(values(read(log, { from: 0, maxBytes: 1, minOneBatch: false }))).toEqual([]);
  });

  test('fills the remaining size with the start of the next batch', () => {
    const { log } = threeBatches();
    const [first] = read(log, { maxBytes: 1 });
    const size = first?.sizeInBytes ?? 0;
    for (const [maxBytes, minOneBatch, sizeInBytes] of [
      [0, true, size],
      [size, true, size],
      [size + 10, true, size + 10],
      [10, false, 0],
      [0, false, 0],
      [-1, false, 0],
    ] as const)
      expect(log.plan({ from: 0, maxBytes, upTo: 5, minOneBatch })).toMatchObject({ kind: 'plan', sizeInBytes });
    expect(log.plan({ from: 0, maxBytes: size + 10, upTo: 5, minOneBatch: true })).toMatchObject({ endOffset: 2 });
  });

  test('returns no batch that reaches upTo', () => {
    const { log } = threeBatches();
    expect(values(read(log, { upTo: 4 }))).toEqual(['a', 'b', 'c', 'd']);
    expect(values(read(log, { upTo: 3 }))).toEqual(['a', 'b']);
    expect(values(read(log, { from: 4, upTo: 4 }))).toEqual([]);
  });

  test('from an unknown offset is out of range, but the log end offset is valid', () => {
    const { log } = threeBatches();
    const plan = log.plan({ from: 6, maxBytes: 100, upTo: 6, minOneBatch: true });
    expect(plan).toEqual({ kind: 'refused', errorCode: ErrorCode.OFFSET_OUT_OF_RANGE });
    expect(read(log, { from: 5 })).toEqual([]);
  });

  test('at the end of the log does not read indexes or headers from files', () => {
    const fs = new MemoryFileSystem();
    const kit = new LogFixture(fs);
    const log = kit.open();
    for (let i = 0; i < 500; i++) append(log, kit.batch([String(i)]));
    kit.endTurn();
    fs.fault = (operation, path) => {
      throw new FileError('EIO', operation, path);
    };
    for (const from of [499, 450, 400]) {
      expect(log.plan({ from, maxBytes: 1000, upTo: 500, minOneBatch: true })).toMatchObject({ kind: 'plan' });
    }
  });

  test('continues in the next segments up to the size limit', () => {
    const kit = new LogFixture();
    const log = kit.open({ segmentBytes: 200 });
    for (let i = 0; i < 20; i++) append(log, kit.batch([String(i)]));
    kit.endTurn();
    expect(log.segmentCount).toBeGreaterThan(5);
    expect(values(read(log))).toHaveLength(20);
    expect(values(read(log, { from: 7, maxBytes: 400 }))[0]).toBe('7');
  });

  test('for a coordinator includes batches that are not written yet', () => {
    const { kit, log } = threeBatches();
    append(log, kit.batch(['f']));
    expect(values(log.batches(2))).toEqual(['c', 'd', 'e', 'f']);
    expect(values(log.batches(0, 4))).toEqual(['a', 'b', 'c', 'd']);
  });

  test('returns nothing if the log was truncated after planning', async () => {
    const { log } = threeBatches();
    const plan = log.plan({ from: 0, maxBytes: 1e6, upTo: 5, minOneBatch: true });
    if (plan.kind === 'refused') throw new Error('refused');
    log.truncateTo(2);
    expect(log.read(plan)).toHaveLength(0);
    expect(await log.readLater(plan)).toHaveLength(0);
    expect(values(read(log))).toEqual(['a', 'b']);
  });
});

test('after truncateFullyAndStartAt, the high watermark is the new log start offset', () => {
  const kit = new LogFixture();
  const log = kit.open();
  append(log, kit.batch(['a']));
  log.truncateFullyAndStartAt(50);
  expect([log.logStartOffset, log.highWatermark, log.logEndOffset]).toEqual([50, 50, 50]);
});

describe('rolling', () => {
  test('starts a segment if the next batch would exceed segment.bytes', () => {
    const kit = new LogFixture();
    const log = kit.open({ segmentBytes: 150 });
    for (let i = 0; i < 3; i++) append(log, kit.batch(['x'.repeat(40)]));
    expect(kit.fs.list(kit.directory).filter((name) => name.endsWith('.log'))).toEqual([
      '00000000000000000000.log',
      '00000000000000000001.log',
      '00000000000000000002.log',
    ]);
    expect(log.segmentCount).toBe(3);
  });

  test('starts a segment after segment.ms, measured by record timestamps, or by the clock if there are none', () => {
    const kit = new LogFixture();
    const log = kit.open({ segmentMs: 1000 });
    append(log, kit.batch(['a']));
    kit.clock.advance(900);
    append(log, kit.batch(['b']));
    expect(log.segmentCount).toBe(1);
    kit.clock.advance(200);
    append(log, kit.batch(['c']));
    expect(log.segmentCount).toBe(2);
  });

  test('starts a segment before segment.ms, by a random part of segment.jitter.ms, also after a restart', () => {
    const config = { segmentMs: 1_000_000, segmentJitterMs: 1_000_000 };
    for (const isRestarted of [false, true]) {
      const kit = new LogFixture();
      let log = kit.open(config);
      append(log, kit.batch(['a']));
      if (isRestarted) {
        log.close();
        log = kit.open(config);
      }
      kit.clock.advance(999_999);
      append(log, kit.batch(['b']));
      expect([isRestarted, log.segmentCount]).toEqual([isRestarted, 2]);
    }
  });

  test('starts a segment when an index is full', () => {
    const kit = new LogFixture();
    const log = kit.open({ segmentIndexBytes: 48, indexIntervalBytes: 1 });
    for (let i = 0; i < 20; i++) {
      kit.clock.advance(1);
      append(log, kit.batch(['a']));
    }
    expect(log.segmentCount).toBeGreaterThan(3);
  });
});

describe('flushing', () => {
  test('with flush.messages=1, a batch counts as written after its sync', async () => {
    const synced: string[] = [];
    const fs = new MemoryFileSystem();
    fs.fault = (operation, path) => void (operation === 'sync' && synced.push(path));
    const kit = new LogFixture(fs);
    const log = kit.open({ flushMessages: 1 });
    const written = jest.fn();
    log.onReadable(written);
    append(log, kit.batch(['a']));
    kit.endTurn();
    expect(written).not.toHaveBeenCalled();
    await Promise.resolve();
    await new Promise((done) => setImmediate(done));
    expect(written.mock.calls).toEqual([[1]]);
    expect(synced.filter((path) => path.endsWith('.log'))).toHaveLength(1);
  });

  test('with flush.ms, the recovery point advances after this interval', async () => {
    const kit = new LogFixture();
    const log = kit.open({ flushMs: 1000 });
    append(log, kit.batch(['a']));
    kit.endTurn();
    kit.clock.advance(500);
    kit.clock.setWallClock(-60_000);
    log.flushIfDue();
    await new Promise((done) => setImmediate(done));
    expect(log.recoveryPoint).toBe(0);
    kit.clock.advance(500);
    log.flushIfDue();
    await new Promise((done) => setImmediate(done));
    expect(log.recoveryPoint).toBe(1);
  });

  test('a rolled segment is synced in the background, then the recovery point advances', async () => {
    const kit = new LogFixture();
    const log = kit.open({ segmentBytes: 150 });
    for (let i = 0; i < 5; i++) append(log, kit.batch(['x'.repeat(40)]));
    kit.endTurn();
    await new Promise((done) => setImmediate(done));
    expect(log.recoveryPoint).toBe(4);
  });

  test('no power loss keeps a later segment without the first one', async () => {
    const fs = new MemoryFileSystem({ simulateCrashes: true });
    const kit = new LogFixture(fs);
    const log = kit.open({ segmentBytes: 150 });
    fs.slowSync = (path) => (path.endsWith('.log') ? new Promise(() => {}) : undefined);
    for (let i = 0; i < 3; i++) {
      append(log, kit.batch(['x'.repeat(40)]));
      await log.settled;
    }
    for (let seed = 0; seed < 50; seed++) {
      const recovered = new LogFixture(fs.afterPowerLoss(new SeededRandom(seed))).open({}, { cleanShutdown: false });
      expect([seed, recovered.logStartOffset]).toEqual([seed, 0]);
    }
  });

  test('no sync after a roll blocks the event loop', async () => {
    const blocking: string[] = [];
    class Watched extends MemoryFileSystem {
      override syncDirectory(path: string): void {
        blocking.push(path);
        super.syncDirectory(path);
      }
      override async syncDirectoryLater(path: string): Promise<void> {
        super.syncDirectory(path);
      }
      override open(path: string, options?: { readonly create?: boolean }): File {
        const file = super.open(path, options);
        return { ...file, sync: () => void blocking.push(path) };
      }
    }
    const kit = new LogFixture(new Watched());
    const log = kit.open({ segmentBytes: 150 });
    const roll = async (): Promise<void> => {
      for (let i = 0; i < 5; i++) {
        const batch = kit.batch(['x'.repeat(40)]);
        await log.preparationFor(batch);
        append(log, batch);
        kit.endTurn();
      }
      await new Promise((done) => setImmediate(done));
    };
    blocking.length = 0;
    await roll();
    expect([log.recoveryPoint, blocking]).toEqual([4, []]);
  });
});

describe('retention', () => {
  function rolled(config: object, count = 5) {
    const kit = new LogFixture();
    const log = kit.open({ segmentBytes: 150, ...config });
    for (let i = 0; i < count; i++) {
      append(log, kit.batch(['x'.repeat(40)]));
      kit.clock.advance(100);
    }
    kit.endTurn();
    log.setHighWatermark(log.logEndOffset);
    return { kit, log };
  }

  test('by time deletes segments whose latest record is too old, and their files after file.delete.delay.ms', async () => {
    const { kit, log } = rolled({ retentionMs: 250, fileDeleteDelayMs: 1000 });
    expect(log.deleteOldSegments(kit.clock.now())).toBe(3);
    expect(log.logStartOffset).toBe(3);
    await log.settled;
    expect(kit.fs.list(kit.directory)).toContain('00000000000000000000.log.deleted');
    kit.clock.advance(1000);
    expect(kit.fs.list(kit.directory).filter((name) => name.endsWith('.deleted'))).toEqual([]);
    expect(values(read(log))).toHaveLength(2);
  });

  test('by time also deletes the last segment, and starts a new one', () => {
    const { kit, log } = rolled({ retentionMs: 50 });
    kit.clock.advance(1000);
    expect(log.deleteOldSegments(kit.clock.now())).toBe(5);
    expect([log.logStartOffset, log.logEndOffset, log.segmentCount]).toEqual([5, 5, 1]);
    expect(append(log, kit.batch(['y'])).baseOffset).toBe(5);
  });

  test('by size deletes the oldest segments as long as the others have at least retention.bytes', () => {
    const { kit, log } = rolled({ retentionMs: -1, retentionBytes: 250 });
    const segment = log.sizeInBytes / 5;
    log.deleteOldSegments(kit.clock.now());
    expect(log.segmentCount).toBe(Math.ceil(250 / segment));
  });

  test('deletes nothing above the high watermark', () => {
    const { kit, log } = rolled({ retentionMs: 0 });
    log.setHighWatermark(2);
    kit.clock.advance(1000);
    expect(log.deleteOldSegments(kit.clock.now())).toBe(2);
  });

  test('deletes the segments below an offset set by DeleteRecords, whose records can no longer be read', () => {
    const { kit, log } = rolled({ retentionMs: -1 });
    expect(log.deleteRecordsBefore(6)).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
    expect(log.deleteRecordsBefore(3)).toBe(ErrorCode.NONE);
    expect(log.plan({ from: 2, maxBytes: 1, upTo: 5, minOneBatch: true })).toEqual({
      kind: 'refused',
      errorCode: ErrorCode.OFFSET_OUT_OF_RANGE,
    });
    expect(log.deleteOldSegments(kit.clock.now())).toBe(3);
    expect(log.segmentSizes[0]?.[0]).toBe(3);
  });
});

describe('search by timestamp', () => {
  async function withTimes(times: number[][], config = {}) {
    const kit = new LogFixture();
    const log = kit.open({ messageTimestampAfterMaxMs: Number.MAX_SAFE_INTEGER, ...config });
    for (const group of times) {
      const records = group.map((timestampMs) => ({ timestampMs, key: null, value: Buffer.from('v') }));
      append(log, kit.batch([], { records }));
    }
    return { kit, log };
  }

  test('finds the first record with at least the timestamp, also within a batch', async () => {
    const { kit, log } = await withTimes([[10, 20, 30], [40]]);
    expect(await kit.settled(log.offsetForTimestamp(15))).toEqual({ offset: 1, timestampMs: 20, leaderEpoch: 0 });
    expect(await kit.settled(log.offsetForTimestamp(31))).toMatchObject({ offset: 3 });
    expect(await kit.settled(log.offsetForTimestamp(41))).toBeUndefined();
  });

  test('finds it if timestamps are not in order, across segments', async () => {
    const { kit, log } = await withTimes([[50], [10], [60], [20]], { segmentBytes: 100, indexIntervalBytes: 1 });
    expect(await kit.settled(log.offsetForTimestamp(55))).toMatchObject({ offset: 2 });
    expect(await kit.settled(log.offsetForTimestamp(5))).toMatchObject({ offset: 0 });
  });

  test('finds the record with the maximum timestamp', async () => {
    const { kit, log } = await withTimes([[10, 50, 30], [20]]);
    expect(await kit.settled(log.maxTimestampOffset())).toEqual({ offset: 1, timestampMs: 50, leaderEpoch: 0 });
    const empty = await withTimes([]);
    expect(await empty.kit.settled(empty.log.maxTimestampOffset())).toBeUndefined();
  });
});

test('a search by timestamp finds records whose offsets a client set wrongly, as Apache Kafka may have stored them', async () => {
  const kit = new LogFixture();
  const log = kit.open();
  const records = [1, 2, 3].map((timestampMs) => ({ timestampMs, offset: 0, key: null, value: Buffer.from('v') }));
  append(log, kit.batch([], { records, lastOffset: 2 }), 0, 'replication');
  expect(await kit.settled(log.offsetForTimestamp(2))).toEqual({ offset: 0, timestampMs: 2, leaderEpoch: -1 });
  expect(await kit.settled(log.maxTimestampOffset())).toMatchObject({ offset: 0, timestampMs: 3 });
});

describe('leader epochs', () => {
  test('end where the next epoch starts; later epochs are unknown', () => {
    const kit = new LogFixture();
    const log = kit.open();
    append(log, kit.batch(['a']), 1);
    append(log, kit.batch(['b', 'c']), 4);
    expect(log.latestEpoch).toBe(4);
    expect(log.endOffsetForEpoch(1)).toEqual({ leaderEpoch: 1, endOffset: 1 });
    expect(log.endOffsetForEpoch(3)).toEqual({ leaderEpoch: 1, endOffset: 1 });
    expect(log.endOffsetForEpoch(0)).toEqual({ leaderEpoch: 0, endOffset: 0 });
    expect(log.endOffsetForEpoch(4)).toEqual({ leaderEpoch: 4, endOffset: 3 });
    expect(log.endOffsetForEpoch(5)).toEqual({ leaderEpoch: -1, endOffset: -1 });
  });

  test('are kept over a clean restart, also if a later epoch has begun without records', () => {
    const kit = new LogFixture();
    const log = kit.open();
    append(log, kit.batch(['a']), 1);
    log.close();
    const second = kit.open();
    append(second, kit.batch(['b']), 2);
    second.assignEpoch(3);
    second.close();
    const third = kit.open();
    expect([third.epochOf(0), third.epochOf(1)]).toEqual([1, 2]);
    expect(values(read(third))).toEqual(['a', 'b']);
  });

  test('are kept after a restart and a truncation', () => {
    const kit = new LogFixture();
    const log = kit.open();
    append(log, kit.batch(['a']), 1);
    append(log, kit.batch(['b']), 2);
    log.close();
    const again = kit.open();
    expect(again.latestEpoch).toBe(2);
    again.truncateTo(1);
    expect(again.latestEpoch).toBe(1);
  });
});

describe('leader epochs whose records DeleteRecords has removed', () => {
  test.each([true, false])('end at the log start offset, also after a restart (clean: %s)', (cleanShutdown) => {
    const kit = new LogFixture();
    const log = kit.open();
    for (const epoch of [1, 2, 3]) append(log, kit.batch(['a', 'b']), epoch);
    log.flush();
    log.setHighWatermark(6);
    log.deleteRecordsBefore(3);
    const ends = (of: typeof log) => [1, 2, 3].map((epoch) => of.endOffsetForEpoch(epoch).endOffset);
    expect(ends(log)).toEqual([3, 4, 6]);
    if (cleanShutdown) log.close();
    else kit.kill(log);
    expect(ends(kit.open({}, { cleanShutdown, logStartOffset: 3 }))).toEqual([3, 4, 6]);
  });
});

describe('transactions', () => {
  test('the last stable offset stays at the first open transaction until its marker is committed', () => {
    const kit = new LogFixture();
    const log = kit.open();
    append(log, kit.batch(['a']));
    append(log, kit.batch(['t'], { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true }));
    append(log, kit.batch(['b']));
    log.setHighWatermark(3);
    expect(log.lastStableOffset).toBe(1);
    const question = { producerId: 7, producerEpoch: 0, baseSequence: 0, raisesEpochs: false };
    expect(log.producerChecks.startVerification(question)).toBeUndefined();
    append(log, kit.marker(7, 0, 'ABORT'), 0, 'coordinator');
    expect(log.lastStableOffset).toBe(1);
    log.setHighWatermark(4);
    expect(log.lastStableOffset).toBe(4);
    expect(log.abortedTransactions(0, 4)).toEqual([{ producerId: 7, firstOffset: 1, lastOffset: 3 }]);
    expect(log.abortedTransactions(4, 5)).toEqual([]);
  });

  test('only aborted transactions are listed, also after a clean shutdown and after a crash', () => {
    const kit = new LogFixture();
    const log = kit.open({ segmentBytes: 300 });
    for (const producerId of [1, 2, 3]) {
      const producer = { producerId, producerEpoch: 0, isTransactional: true, baseSequence: 0 };
      append(log, kit.batch(['t'], producer));
      append(log, kit.marker(producerId, 0, producerId === 2 ? 'COMMIT' : 'ABORT'), 0, 'coordinator');
    }
    const expected = [
      { producerId: 1, firstOffset: 0, lastOffset: 1 },
      { producerId: 3, firstOffset: 4, lastOffset: 5 },
    ];
    expect(log.abortedTransactions(0, 6)).toEqual(expected);
    log.close();
    expect(kit.open().abortedTransactions(0, 6)).toEqual(expected);
    expect(kit.open({}, { cleanShutdown: false }).abortedTransactions(0, 6)).toEqual(expected);
  });

  test('a marker of a replaced coordinator is fenced', () => {
    const kit = new LogFixture();
    const log = kit.open();
    append(log, kit.batch(['t'], { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true }));
    append(log, kit.marker(7, 0, 'COMMIT', 5), 0, 'coordinator');
    const { errorCode } = refuse(log, kit.marker(7, 0, 'COMMIT', 4), 'coordinator');
    expect(errorCode).toBe(ErrorCode.TRANSACTION_COORDINATOR_FENCED);
  });
});
