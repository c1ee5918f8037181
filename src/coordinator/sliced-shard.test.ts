import { expect, test } from '@jest/globals';
import { silentLogger, SimulatedClock } from '../base/index.ts';
import type { Log } from './log.ts';
import type { SlicedMachine } from './machine.ts';
import { NotCoordinatorError } from './shard-errors.ts';
import { Shard } from './shard.ts';

interface Reply {
  readonly recordsBefore: number;
  readonly arrivalMs: number;
  readonly queuedMs: number | undefined;
}

/** A request is a number of records. Computing, replaying and encoding one takes 1 ms each. */
async function start({ failsAt = -1 } = {}) {
  const turns: number[] = [];
  const clock: SimulatedClock = new SimulatedClock(0, (then) => {
    turns.push(clock.elapsed());
    setImmediate(then);
  });
  const machine: SlicedMachine<number[], null, number, Reply, number> = {
    hard: () => [],
    soft: () => null,
    *handling(hard, _, input, { elapsed, queuedMs }) {
      if (input.kind === 'tick') return {};
      const records: number[] = [];
      while (records.length < input.request) {
        if (records.push(hard.length + records.length) === failsAt) throw new Error('the machine failed');
        yield clock.advance(1);
      }
      return { records, replies: [[input.requestId, { recordsBefore: hard.length, arrivalMs: elapsed, queuedMs }]] };
    },
    replay(hard, record) {
      clock.advance(1);
      hard.push(record);
    },
  };
  const appends: number[] = [];
  let end = 0;
  const log: Log<number> = {
    endOffset: () => end,
    committedOffset: () => Infinity,
    encode: () => clock.advance(1),
    append({ length }) {
      appends.push(length);
      return (end += length);
    },
    read: () => [],
    onCommitted: () => () => {},
  };
  const failures: string[] = [];
  const onFailed = ({ message }: Error): void => void failures.push(message);
  const shard = await Shard.load({ machine, log, clock, logger: silentLogger, name: 'sliced-0', onFailed });
  const longestTurnMs = (): number => Math.max(...[...turns, clock.elapsed()].map((at, i) => at - (turns[i - 1] ?? 0)));
  return { shard, clock, appends, failures, longestTurnMs };
}

test('a short input is handled at once', async () => {
  const { shard, appends } = await start();
  void shard.request(1);
  expect(appends).toEqual([1]);
});

test('a long input, and those that wait for it, take short turns and one append each', async () => {
  const { shard, appends, longestTurnMs } = await start();
  const sizes = [100, ...Array<number>(20).fill(1)];
  await Promise.all(sizes.map((size) => shard.request(size)));
  expect(appends).toEqual(sizes);
  expect(longestTurnMs()).toBeLessThan(10);
});

test('an input that has waited sees all earlier records, and the time of its arrival', async () => {
  const { shard, clock } = await start();
  void shard.request(100);
  const arrivalMs = clock.elapsed();
  expect(await shard.request(1)).toEqual({ recordsBefore: 100, arrivalMs, queuedMs: 300 - arrivalMs });
});

test.each([
  ['computes', 50],
  ['replays', 200],
])('a shard that is closed while it %s appends nothing', async (_, afterMs) => {
  const { shard, clock, appends, failures } = await start();
  clock.after(afterMs, () => queueMicrotask(() => shard.close()));
  await expect(shard.request(100)).rejects.toThrow(NotCoordinatorError);
  for (let turn = 0; turn < 100; turn++) await new Promise(setImmediate);
  expect([appends, failures]).toEqual([[], []]);
});

test('a failure in a later slice rejects all requests, and lets the owner reload the shard', async () => {
  const { shard, appends, failures } = await start({ failsAt: 50 });
  await Promise.all([100, 1].map((size) => expect(shard.request(size)).rejects.toThrow(NotCoordinatorError)));
  expect([appends, failures]).toEqual([[], ['the machine failed']]);
});
