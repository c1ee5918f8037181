import { describe, expect, test } from '@jest/globals';
import { FileError, inSlices, type WaitingWork } from '../../base/index.ts';
import { append, LogFixture } from '../log-fixture.ts';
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

test('a search by time finds a record in a segment whose time index is damaged', async () => {
  const slow = new SlowLog();
  slow.damage('.timeindex', -12 + 2);
  const found = await slow.kit.settled(
    Promise.all([slow.log.offsetForTimestamp(slow.startMs + 500), slow.log.maxTimestampOffset()]),
  );
  expect(found).toMatchObject([{ offset: 1000 }, { offset: 2 * BATCHES }]);
});

test('a coordinator loads its partition in short turns', async () => {
  const slow = new SlowLog();
  let batches = 0;
  function* loading(log: PartitionLog): WaitingWork {
    for (const step of log.loadingBatches(0)) yield 'then' in step ? step : void batches++;
  }
  await slow.inShortTurns(async (log) => inSlices(slow.kit.clock, loading(log)));
  expect(batches).toBe(BATCHES + 1);
});

test('a log goes offline if its rebuilt index cannot be written', async () => {
  const slow = new SlowLog();
  slow.damage('.index', 0);
  slow.fs.fault = (operation, path) => {
    if (operation === 'write') throw new FileError('EIO', operation, path);
  };
  await slow.log.prepareRead(102, 1);
  expect(slow.log.isOffline).toBe(true);
});
