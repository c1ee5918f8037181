/** Quick calls of the file system also block the event loop if a turn makes one for each of many segments. */
import { setImmediate as turn } from 'node:timers/promises';
import { beforeAll, expect, test } from '@jest/globals';
import { MemoryFileSystem, SimulatedClock } from '../base/index.ts';
import { CleanerFixture, contents } from './compaction/cleaner-fixture.ts';
import type { PartitionLog } from './partition-log.ts';
import type { LogConfig } from './segments/log-config.ts';

const SEGMENTS = 600;
const MAX_CALLS = 400;
const CALL_MS = 0.05;
const DELETED = { cleanupPolicy: { compact: false, delete: true } };

/** One record in each segment; the first one is aborted. */
const stored = new MemoryFileSystem();

beforeAll(() => {
  const fixture = new CleanerFixture(stored);
  const log = fixture.open();
  fixture.send(log, ['aborted=0'], { producerId: 1, producerEpoch: 0, baseSequence: 0, isTransactional: true });
  fixture.marker(log, 1, 0, 'ABORT');
  for (let index = 1; index < SEGMENTS; index++) {
    log.roll();
    fixture.send(log, [`key=${index}`]);
  }
  fixture.directory.close();
});

/** The reopened log, on a disk whose synchronous calls take time, and whose other calls end in a later turn. */
class Stage {
  readonly fixture: CleanerFixture;
  readonly log: PartitionLog;
  calls = 0;

  constructor(config: Partial<LogConfig>) {
    const [fs, clock] = [stored.copy(), new SimulatedClock(undefined, (then) => void setImmediate(then))];
    this.fixture = new CleanerFixture(fs, '/data', clock);
    this.log = this.fixture.open({ segmentBytes: 2 ** 20, ...config });
    const elapsed = clock.elapsed.bind(clock);
    clock.elapsed = () => elapsed() + this.calls * CALL_MS;
    for (const name of ['info', 'open', 'readFile', 'rename', 'remove'] as const) {
      const call = fs[name].bind(fs);
      Object.assign(fs, { [name]: (...values: unknown[]): unknown => (this.calls++, Reflect.apply(call, fs, values)) });
    }
    fs.infoLater = (path) => turn().then(() => fs.info(path));
    fs.slowRead = turn;
    fs.slowSync = (_, isBlocking) => (isBlocking ? undefined : turn());
  }

  async mostCallsOfTurn(work: () => Promise<unknown>): Promise<number> {
    let [most, counted, isDone] = [0, this.calls, false];
    const working = work().finally(() => (isDone = true));
    do {
      await turn();
      most = Math.max(most, this.calls - counted);
      counted = this.calls;
      this.fixture.clock.advance(1);
    } while (!isDone);
    await working;
    return most;
  }
}

test('compaction is divided', async () => {
  const stage = new Stage({});
  const { fixture, log } = stage;
  fixture.clock.advance(10);
  expect(await stage.mostCallsOfTurn(() => fixture.clean())).toBeLessThan(MAX_CALLS);
  expect(contents(log)).toEqual(['1 ABORT', '599 key=598', '600 key=599']);
  expect(fixture.files(log).filter((name) => name.endsWith('.snapshot'))).toHaveLength(log.segmentCount);
});

test.each([{ retentionMs: 1 }, { retentionBytes: 1 }])('retention with %j is divided', async (limit) => {
  const stage = new Stage({ ...DELETED, ...limit });
  const { directory, clock } = stage.fixture;
  expect(await stage.mostCallsOfTurn(() => directory.enforceRetention(clock.now() + 10))).toBeLessThan(MAX_CALLS);
  expect(stage.log.segmentCount).toBe(1);
});

test('the search for aborted transactions does not look for the files of all later segments', () => {
  const stage = new Stage(DELETED);
  expect(stage.log.abortedTransactions(0, 5)).toEqual([{ producerId: 1, firstOffset: 0, lastOffset: 1 }]);
  expect(stage.calls).toBeLessThan(MAX_CALLS);
});
