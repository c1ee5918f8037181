import { setImmediate as turn } from 'node:timers/promises';
import { describe, expect, test } from '@jest/globals';
import { FileError, MemoryFileSystem, SeededRandom } from '../../base/index.ts';
import { append, LogFixture, read, values } from '../log-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';
import type { LogConfig } from '../segments/log-config.ts';
import type { AppendOrigin } from '../segments/log-types.ts';

const POWER_FAILURES = 40;

/** A log with the synced batches a to f, two in each segment. Its asynchronous syncs then complete only in `outcomes`. */
class SlowLog {
  readonly blockingSyncs: string[] = [];
  readonly log: PartitionLog;
  readonly #fs = new MemoryFileSystem({ simulateCrashes: true });
  readonly #kit = new LogFixture(this.#fs);
  readonly #config: Partial<LogConfig>;
  readonly #waiting: { readonly path: string; readonly done: () => void }[] = [];

  constructor(config: Partial<LogConfig> = {}) {
    this.#config = { segmentBytes: 2 * this.#kit.batch(['a']).length, ...config };
    this.log = this.#kit.open(this.#config);
    this.send('abcdef');
    this.log.flush();
    this.#fs.slowSync = (path, isBlocking) => {
      if (isBlocking) this.blockingSyncs.push(path);
      return new Promise((done) => this.#waiting.push({ path, done }));
    };
  }

  /** Appends a batch for each letter. */
  send(letters: string, origin: AppendOrigin = 'client'): void {
    for (const letter of letters) append(this.log, this.#kit.batch([letter]), 0, origin);
  }

  get readable(): string {
    return values(read(this.log)).join('');
  }

  /** Completes the syncs before the next one of this file. */
  async untilSyncOf(name: string): Promise<void> {
    while (this.#waiting[0]?.path.endsWith(name) !== true) {
      this.#waiting.shift()?.done();
      await turn();
      this.#kit.endTurn();
      await turn();
    }
  }

  failNextSync(): void {
    this.#fs.fault = (operation, path) => {
      if (operation !== 'sync') return;
      this.#fs.fault = undefined;
      throw new FileError('EIO', operation, path);
    };
  }

  /** Completes one sync after another. Returns the contents that a power failure at any time may leave. */
  async outcomes(recoveryPoint = 0): Promise<string[]> {
    const outcomes = new Set<string>();
    for (;;) {
      await turn();
      this.#kit.endTurn();
      await turn();
      for (let seed = 0; seed < POWER_FAILURES; seed++) {
        const kit = new LogFixture(this.#fs.afterPowerLoss(new SeededRandom(seed)));
        outcomes.add(values(read(kit.open(this.#config, { cleanShutdown: false, recoveryPoint }))).join(''));
      }
      const next = this.#waiting.shift();
      if (next === undefined) return [...outcomes].sort();
      next.done();
    }
  }
}

describe('a truncation on a disk with slow syncs', () => {
  test.each([
    ['in the active segment', 5, ['abcde', 'abcdeX', 'abcdef']],
    ['at the start of a segment', 4, ['abcd', 'abcdX', 'abcdef']],
    ['in an earlier segment', 3, ['abc', 'abcX', 'abcd', 'abcdef']],
  ])(
    '%s takes effect at once, and no removed batch follows a new one after a power failure',
    async (_, offset, outcomes) => {
      const slow = new SlowLog();
      slow.log.truncateTo(offset);
      slow.send('X');
      expect(slow.readable).toBe('abcdef'.slice(0, offset));
      expect([await slow.outcomes(), slow.blockingSyncs]).toEqual([outcomes, []]);
      expect(slow.readable).toBe(`${'abcdef'.slice(0, offset)}X`);
    },
  );

  test('of several segments leaves no gap in a compacted log after a power failure', async () => {
    const slow = new SlowLog({ cleanupPolicy: { compact: true, delete: false } });
    slow.log.truncateTo(2);
    expect(await slow.outcomes(6)).toEqual(['ab', 'abcd', 'abcdef']);
  });

  test('keeps new batches out of the file until the truncation is durable', async () => {
    const slow = new SlowLog({ segmentBytes: 10_000 });
    slow.log.truncateTo(2);
    slow.send('X');
    expect(await slow.outcomes()).toEqual(['ab', 'abX', 'abcdef']);
  });

  test('of the whole log creates the new segment after the old ones are gone', async () => {
    const slow = new SlowLog();
    slow.log.truncateFullyAndStartAt(100);
    slow.send('X');
    const mixed = (await slow.outcomes()).filter((each) => each.includes('X') && each !== 'X');
    expect([mixed, slow.readable, slow.blockingSyncs]).toEqual([[], 'X', []]);
  });

  test('keeps its new segment apart from the old one of that name, although a sync of the log is waiting', async () => {
    const slow = new SlowLog();
    slow.log.setHighWatermark(6);
    slow.log.deleteRecordsBefore(2);
    slow.log.deleteOldSegments(0);
    void slow.log.syncTruncation();
    slow.log.truncateTo(4);
    slow.send('X');
    await slow.outcomes();
    slow.log.close();
    expect(await slow.outcomes()).toEqual(['cdX']);
  });

  test('keeps its new segment apart from the old one of that name, although a read is prepared', async () => {
    const slow = new SlowLog({ segmentBytes: 100_000 });
    slow.log.roll();
    slow.send('g');
    // The segment keeps its name while an earlier step is waiting.
    void slow.log.syncTruncation();
    slow.log.truncateTo(6);
    slow.send('X'.repeat(300));
    await slow.log.prepareRead(0, 100_000);
    await slow.outcomes();
    slow.log.close();
    expect(await slow.outcomes()).toEqual([`abcdef${'X'.repeat(300)}`]);
  });

  test('into a rolled segment does not hide that the sync of this segment fails', async () => {
    const slow = new SlowLog();
    slow.send('ghi');
    await slow.untilSyncOf('00000000000000000006.log');
    slow.log.truncateTo(7);
    slow.failNextSync();
    await slow.outcomes();
    expect(slow.log.isOffline).toBe(true);
  });

  test('into a rolled segment, which is rolled again, does not count the sync from before', async () => {
    const slow = new SlowLog();
    slow.send('ghi');
    await slow.untilSyncOf('00000000000000000006.log');
    slow.log.truncateTo(7);
    slow.send('XY');
    await slow.outcomes();
    expect(slow.log.recoveryPoint).toBe(8);
    expect(await slow.outcomes()).toEqual(['abcdefgX', 'abcdefgXY']);
  });

  test('is completed on the event loop by a log that closes', async () => {
    const slow = new SlowLog();
    slow.log.truncateTo(3);
    slow.send('X');
    slow.log.close();
    expect(await slow.outcomes()).toEqual(['abcX']);
  });
});

test('a coordinator fills its segment further while the previous roll waits for a sync', async () => {
  const slow = new SlowLog();
  slow.send('ghij', 'coordinator');
  await slow.outcomes();
  slow.send('k', 'coordinator');
  await slow.outcomes();
  expect(slow.log.segmentSizes.map(([baseOffset]) => baseOffset)).toEqual([0, 2, 4, 6, 10]);
  expect([slow.readable, slow.blockingSyncs]).toEqual(['abcdefghijk', []]);
});

describe('a roll with flush.messages=1 on a disk with slow syncs', () => {
  test('acknowledges no batch before its sync, and leaves no gap that recovery would accept in a compacted log', async () => {
    const slow = new SlowLog({ flushMessages: 1, cleanupPolicy: { compact: true, delete: false } });
    slow.send('g');
    expect(await slow.outcomes()).toEqual(['abcdef', 'abcdefg']);
    slow.send('hi');
    expect([slow.log.writtenEndOffset, slow.readable]).toEqual([7, 'abcdefg']);
    expect([await slow.outcomes(), slow.blockingSyncs]).toEqual([['abcdefg', 'abcdefgh', 'abcdefghi'], []]);
    expect([slow.log.writtenEndOffset, slow.log.recoveryPoint]).toEqual([9, 9]);
  });

  test('acknowledges no batch whose sync fails after the roll, although the next sync succeeds', async () => {
    const slow = new SlowLog({ flushMessages: 1 });
    slow.send('g');
    await slow.untilSyncOf('00000000000000000006.log');
    slow.failNextSync();
    slow.send('hi');
    await slow.outcomes();
    expect([slow.log.isOffline, slow.log.writtenEndOffset]).toEqual([true, 6]);
  });
});
