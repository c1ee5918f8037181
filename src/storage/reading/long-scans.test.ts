import { describe, expect, test } from '@jest/globals';
import { FileError, inSlices, silentLogger } from '../../base/index.ts';
import { append, LogFixture, read } from '../log-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';
import { WatchedFileSystem } from '../segments/watched-file-system-fixture.ts';

const BATCHES = 1000;
const VALUE = 'x'.repeat(4096);
const LOG_BYTES = BATCHES * 2 * VALUE.length;
const producer = (baseSequence: number) => ({ producerId: 1, producerEpoch: 0, baseSequence });

/** A segment of 8 MB in batches of two records, on a disk that reads 256 KiB per ms. */
class SlowLog {
  readonly fs = new WatchedFileSystem();
  readonly kit = new LogFixture(this.fs);
  readonly startMs = this.kit.clock.now();
  log = this.kit.open();

  constructor() {
    const { kit, log, fs } = this;
    for (let i = 0; i < BATCHES; i++) {
      append(log, kit.batch([VALUE, VALUE], { ...producer(2 * i), isTransactional: true }), 0, 'coordinator');
      kit.clock.advance(1);
    }
    append(log, kit.marker(1, 0, 'ABORT'), 0, 'coordinator');
    kit.endTurn();
    kit.clock.elapsed = () => this.#blockingBytes() / 2 ** 18;
    fs.forget();
  }

  #blockingBytes(): number {
    return this.fs.reads.reduce((sum, { bytes, isLater }) => sum + (isLater ? 0 : bytes), 0);
  }

  /** Closes the segment, and flips a bit of one of its files while the log is closed. A negative position counts from the end. */
  damage(suffix: string, position: number): void {
    this.log.roll();
    this.log.close();
    const path = `${this.kit.directory}/${'0'.repeat(20)}${suffix}`;
    const bytes = Buffer.from(this.fs.readFile(path));
    const at = (bytes.length + position) % bytes.length;
    bytes.writeUInt8(bytes.readUInt8(at) ^ 64, at);
    this.fs.replaceFile(path, bytes);
    this.log = this.kit.open();
    this.log.setHighWatermark(Infinity);
  }

  /** Expects that `use` reads most of the segment, but in no turn a quarter of it, and that no sync blocks. */
  async inShortTurns<T>(use: (log: PartitionLog) => Promise<T>): Promise<T> {
    this.fs.forget();
    const blockingSyncs: string[] = [];
    this.fs.slowSync = (path, isBlocking) => void (isBlocking && blockingSyncs.push(path));
    let isSettled = false;
    const result = use(this.log).finally(() => (isSettled = true));
    for (let before = 0; !isSettled; before = this.#blockingBytes(), this.kit.endTurn()) {
      await new Promise(setImmediate);
      expect(this.#blockingBytes() - before).toBeLessThan(LOG_BYTES / 4);
    }
    expect(this.#blockingBytes()).toBeGreaterThan(LOG_BYTES / 2);
    expect(blockingSyncs).toEqual([]);
    return result;
  }
}

describe('a truncation', () => {
  test.each([1990, 1991])('at offset %i replays the producer state in short turns', async (offset) => {
    const slow = new SlowLog();
    await slow.inShortTurns(async (log) => {
      await log.truncationPreparation(offset);
      log.truncateTo(offset);
    });
    expect(slow.log.producers).toMatchObject([{ currentTransactionFirstOffset: 0 }]);
    expect(slow.log.producers[0]?.batches.at(-1)?.lastSequence).toBe(1989);
  });

  test('does not use a state that was prepared before another truncation', async () => {
    const { kit, log } = new SlowLog();
    await kit.settled(Promise.resolve(log.truncationPreparation(1990)));
    log.truncateTo(1988);
    for (let i = 0; i < 2; i++) append(log, kit.batch(['a', 'b']));
    log.truncateTo(1990);
    expect(log.producers[0]?.batches.at(-1)?.lastSequence).toBe(1987);
  });
});

describe('a damaged index is rebuilt in short turns', () => {
  test.each([
    ['offsets out of order', 0],
    ['an entry that misses its batch', 8 * 49 + 7],
  ])('for two reads: %s', async (_, position) => {
    const slow = new SlowLog();
    slow.damage('.index', position);
    const batches = await slow.inShortTurns(async (log) => {
      void log.planPreparation(102, 1);
      await new Promise(setImmediate);
      await log.planPreparation(102, 1);
      return read(log, { from: 102, maxBytes: 1 });
    });
    expect(batches.map(({ baseOffset }) => baseOffset)).toEqual([102]);
  });

  test('for a coordinator that loads its partition', async () => {
    const slow = new SlowLog();
    slow.damage('.index', 0);
    slow.log.deleteRecordsBefore(102);
    const first = await slow.inShortTurns(async (log) => {
      for (const step of log.loadingBatches(102)) {
        if (!('then' in step)) return step;
        await step;
      }
      return undefined;
    });
    expect(first?.baseOffset).toBe(102);
  });

  test('for a read of committed records', async () => {
    const slow = new SlowLog();
    slow.damage('.txnindex', 9);
    const aborted = await slow.inShortTurns(async (log) => {
      await log.planPreparation(0, 1, true);
      return log.abortedTransactions(0, 2);
    });
    expect(aborted).toEqual([{ producerId: 1, firstOffset: 0, lastOffset: 2 * BATCHES }]);
  });

  test('once for two searches by time', async () => {
    const slow = new SlowLog();
    slow.damage('.timeindex', -12 + 2);
    const found = await slow.inShortTurns((log) =>
      Promise.all([log.offsetForTimestamp(slow.startMs + 500), log.maxTimestampOffset()]),
    );
    expect(found).toMatchObject([{ offset: 1000 }, { offset: 2 * BATCHES }]);
  });

  test('for retention, which then uses the right timestamp', async () => {
    const slow = new SlowLog();
    slow.damage('.timeindex', -12 + 2);
    const now = slow.kit.clock.now() + slow.log.config.retentionMs;
    const deleted = await slow.inShortTurns(async (log) => {
      await inSlices(slow.kit.clock, log.preparingRetention(now));
      return [log.deleteOldSegments(now), log.deleteOldSegments(now + 1)];
    });
    expect(deleted).toEqual([0, 1]);
  });

  test('up to a damaged batch, which is logged', async () => {
    const slow = new SlowLog();
    const errors: string[] = [];
    slow.kit.logger = { ...silentLogger, error: (message) => void errors.push(message) };
    const magicOfMarker = 16 - slow.kit.marker(1, 0, 'ABORT').length;
    slow.damage('.log', magicOfMarker);
    slow.damage('.index', 0);
    await slow.inShortTurns(async (log) => log.planPreparation(102, 1));
    expect([errors, slow.log.isDamaged]).toEqual([['cannot scan a segment'], true]);
  });

  test('unless the log is closed meanwhile', async () => {
    const slow = new SlowLog();
    slow.damage('.timeindex', -12 + 2);
    const preparation = inSlices(slow.kit.clock, slow.log.preparingRetention(0));
    expect(preparation).toBeDefined();
    slow.log.close();
    slow.fs.forget();
    await slow.kit.settled(Promise.resolve(preparation));
    expect(slow.fs.opened).toEqual([]);
  });
});

test('a log goes offline if its rebuilt index cannot be written', async () => {
  const slow = new SlowLog();
  slow.damage('.index', 0);
  slow.fs.fault = (operation, path) => {
    if (operation === 'write') throw new FileError('EIO', operation, path);
  };
  await slow.inShortTurns(async (log) => log.planPreparation(102, 1));
  expect(slow.log.isOffline).toBe(true);
});
