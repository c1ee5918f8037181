import { describe, expect, test } from '@jest/globals';
import { SeededRandom, silentLogger, SimulatedClock } from '../base/index.ts';
import type { Log, LogEntry } from './log.ts';
import type { Machine } from './machine.ts';
import { CoordinatorLoadInProgressError, NotCoordinatorError } from './shard-errors.ts';
import { Shard } from './shard.ts';

/** The test machine is an account: requests pay money in, and can wait for a minimum balance. */
interface Account {
  balance: number;
  payments: number[];
}
interface PendingWaits {
  waiting: { requestId: number; minBalance: number; deadline: number }[];
}
type Request =
  | { readonly type: 'pay'; readonly amount: number }
  | { readonly type: 'balance' }
  | { readonly type: 'wait'; readonly minBalance: number; readonly timeoutMs: number }
  | { readonly type: 'pay in steps' | 'pay in consecutive steps'; readonly amounts: readonly number[] }
  | { readonly type: 'throw' };
type Payment = { readonly amount: number };

function nextWake({ waiting }: PendingWaits): number {
  return Math.min(Infinity, ...waiting.map(({ deadline }) => deadline));
}

const account: Machine<Account, PendingWaits, Request, number, Payment> = {
  hard: () => ({ balance: 0, payments: [] }),
  soft: () => ({ waiting: [] }),
  handle(hard, soft, input, { elapsed }) {
    if (input.kind === 'tick') {
      const late = soft.waiting.filter(({ deadline }) => deadline <= elapsed);
      soft.waiting = soft.waiting.filter(({ deadline }) => deadline > elapsed);
      return { replies: late.map(({ requestId }) => [requestId, -1] as const), wakeAt: nextWake(soft) };
    }
    const { requestId, request } = input;
    switch (request.type) {
      case 'pay': {
        const balance = hard.balance + request.amount;
        const served = soft.waiting.filter(({ minBalance }) => minBalance <= balance);
        soft.waiting = soft.waiting.filter(({ minBalance }) => minBalance > balance);
        return {
          records: [{ amount: request.amount }],
          replies: [[requestId, balance], ...served.map((wait) => [wait.requestId, balance] as const)],
          wakeAt: nextWake(soft),
        };
      }
      case 'balance':
        return { replies: [[requestId, hard.balance]] };
      case 'wait':
        soft.waiting.push({ requestId, minBalance: request.minBalance, deadline: elapsed + request.timeoutMs });
        return { wakeAt: nextWake(soft) };
      case 'pay in steps':
      case 'pay in consecutive steps': {
        const [amount = 0, ...amounts] = request.amounts;
        const records = [{ amount }];
        if (amounts.length === 0) return { records, replies: [[requestId, hard.balance + amount]] };
        const rest = { kind: 'request', requestId, request: { type: request.type, amounts } } as const;
        return { records, rest, restComesNext: request.type === 'pay in consecutive steps' };
      }
      case 'throw':
        throw new Error('the machine failed');
    }
  },
  replay(hard, { amount }) {
    hard.balance += amount;
    hard.payments.push(amount);
  },
};

class MemoryLog implements Log<Payment> {
  readonly payments: Payment[] = [];
  committed = 0;
  readonly listeners = new Set<(committedOffset: number) => void>();
  refuses = false;
  /** Whether `append` loses a record. */
  loses = false;
  onRead = (): void => {};

  endOffset(): number {
    return this.payments.length;
  }
  committedOffset(): number {
    return this.committed;
  }
  append(records: readonly Payment[]): number {
    if (this.refuses) throw new Error('no longer the leader');
    this.payments.push(...(this.loses ? records.slice(1) : records));
    return this.payments.length;
  }
  *read(): Generator<LogEntry<Payment>> {
    for (const [offset, record] of this.payments.entries()) {
      this.onRead();
      yield { at: { offset }, record };
    }
  }
  onCommitted(listener: (committedOffset: number) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }
  commit(upTo = this.payments.length): void {
    this.committed = upTo;
    for (const listener of [...this.listeners]) listener(upTo);
  }
}

type AccountShard = Shard<Account, PendingWaits, Request, number, Payment>;

function make(
  log: MemoryLog,
  clock = new SimulatedClock(),
  commitTimeoutMs = Infinity,
): { shard: AccountShard; failures: Error[] } {
  const failures: Error[] = [];
  const onFailed = (cause: Error): void => void failures.push(cause);
  return {
    shard: new Shard({
      machine: account,
      log,
      clock,
      logger: silentLogger,
      name: 'account-0',
      onFailed,
      commitTimeoutMs: () => commitTimeoutMs,
    }),
    failures,
  };
}

async function isSettled(promise: Promise<unknown>): Promise<boolean> {
  const settled = promise.then(
    () => true,
    () => true,
  );
  return Promise.race([settled, new Promise<boolean>((resolve) => setImmediate(() => resolve(false)))]);
}

describe('a reply', () => {
  test('waits until all records appended before it are committed, also for a read', async () => {
    const log = new MemoryLog();
    const { shard } = make(log);
    await shard.load();
    const paid = shard.request({ type: 'pay', amount: 5 });
    const read = shard.request({ type: 'balance' });
    expect(await isSettled(paid)).toBe(false);
    expect(await isSettled(read)).toBe(false);
    log.commit();
    expect(await paid).toBe(5);
    expect(await read).toBe(5);
  });

  test('waits for the records of its own request', async () => {
    const log = new MemoryLog();
    const { shard } = make(log);
    await shard.load();
    const first = shard.request({ type: 'pay', amount: 1 });
    const second = shard.request({ type: 'pay', amount: 1 });
    log.commit(1);
    expect(await first).toBe(1);
    expect(await isSettled(second)).toBe(false);
    log.commit(2);
    expect(await second).toBe(2);
  });

  test('can be sent to several waiting requests at once', async () => {
    const log = new MemoryLog();
    const { shard } = make(log);
    await shard.load();
    const waits = [3, 4].map((minBalance) => shard.request({ type: 'wait', minBalance, timeoutMs: 1000 }));
    void shard.request({ type: 'pay', amount: 4 });
    log.commit();
    expect(await Promise.all(waits)).toEqual([4, 4]);
  });

  test('can be sent by a tick at the time that the machine requested', async () => {
    const clock = new SimulatedClock();
    const { shard } = make(new MemoryLog(), clock);
    await shard.load();
    const long = shard.request({ type: 'wait', minBalance: 1, timeoutMs: 5000 });
    const short = shard.request({ type: 'wait', minBalance: 1, timeoutMs: 1000 });
    clock.advance(999);
    expect(await isSettled(short)).toBe(false);
    clock.advance(1);
    expect(await short).toBe(-1);
    expect(await isSettled(long)).toBe(false);
    clock.advance(4000);
    expect(await long).toBe(-1);
    expect(clock.untilNext()).toBeUndefined();
  });

  test('waits for a commit only for the given time; the records stay', async () => {
    const log = new MemoryLog();
    const clock = new SimulatedClock();
    const { shard } = make(log, clock, 5000);
    await shard.load();
    const first = shard.request({ type: 'pay', amount: 1 });
    const patient = shard.request({ type: 'wait', minBalance: 3, timeoutMs: 60_000 });
    clock.advance(3000);
    const second = shard.request({ type: 'pay', amount: 1 });
    const read = shard.request({ type: 'balance' });
    clock.advance(2000);
    await expect(first).rejects.toMatchObject({ code: 15 });
    expect(await isSettled(second)).toBe(false);
    clock.advance(3000);
    await expect(second).rejects.toMatchObject({ code: 15 });
    await expect(read).rejects.toMatchObject({ code: 15 });
    log.commit();
    const third = shard.request({ type: 'pay', amount: 1 });
    log.commit();
    expect(await third).toBe(3);
    expect(await patient).toBe(3);
  });
});

describe('a loading shard', () => {
  test.each([
    { records: 5, recordMs: 2 },
    { records: 2_500, recordMs: 1 / 256 },
  ])('answers COORDINATOR_LOAD_IN_PROGRESS while it reads $records records in slices of time', async (load) => {
    const log = new MemoryLog();
    log.append(Array.from({ length: load.records }, () => ({ amount: 1 })));
    log.commit();
    const turns: (() => void)[] = [];
    const clock = new SimulatedClock(0, (then) => turns.push(then));
    log.onRead = () => clock.advance(load.recordMs);
    const { shard } = make(log, clock);
    const loaded = shard.load();
    let slices = 0;
    while (!(await isSettled(loaded))) {
      await expect(shard.request({ type: 'balance' })).rejects.toThrow(CoordinatorLoadInProgressError);
      slices++;
      for (const then of turns.splice(0)) then();
    }
    await loaded;
    expect(slices).toBe(2);
    expect(await shard.request({ type: 'balance' })).toBe(load.records);
  });

  test('includes uncommitted records, and replies when they are committed', async () => {
    const log = new MemoryLog();
    log.append([{ amount: 1 }, { amount: 2 }]);
    log.commit(1);
    const { shard } = make(log);
    await shard.load();
    const read = shard.request({ type: 'balance' });
    expect(await isSettled(read)).toBe(false);
    log.commit();
    expect(await read).toBe(3);
  });

  test('stops when it is closed', async () => {
    const log = new MemoryLog();
    log.append([1, 2, 3, 4, 5].map((amount) => ({ amount })));
    const { shard, failures } = make(log);
    const loaded = shard.load();
    shard.close();
    await expect(loaded).rejects.toThrow(NotCoordinatorError);
    await expect(shard.request({ type: 'balance' })).rejects.toThrow(NotCoordinatorError);
    expect(failures).toEqual([]);
  });
});

describe('all pending requests fail with NOT_COORDINATOR', () => {
  test('when an append fails, which is reported to the owner once', async () => {
    const log = new MemoryLog();
    const { shard, failures } = make(log);
    await shard.load();
    const parked = shard.request({ type: 'pay', amount: 1 });
    const waiting = shard.request({ type: 'wait', minBalance: 100, timeoutMs: 1000 });
    log.refuses = true;
    const refused = shard.request({ type: 'pay', amount: 2 });
    for (const reply of [parked, waiting, refused]) await expect(reply).rejects.toThrow(NotCoordinatorError);
    expect(failures.map(({ message }) => message)).toEqual(['no longer the leader']);
    expect(log.listeners.size).toBe(0);
  });

  test('when the log has an unexpected end offset', async () => {
    const log = new MemoryLog();
    const { shard, failures } = make(log);
    await shard.load();
    log.loses = true;
    await expect(shard.request({ type: 'pay', amount: 1 })).rejects.toThrow(NotCoordinatorError);
    expect(failures).toHaveLength(1);
  });

  test('when the machine throws', async () => {
    const { shard, failures } = make(new MemoryLog());
    await shard.load();
    await expect(shard.request({ type: 'throw' })).rejects.toThrow(NotCoordinatorError);
    expect(failures.map(({ message }) => message)).toEqual(['the machine failed']);
  });

  test('when the shard is closed, which is not reported as a failure and cancels the timer', async () => {
    const clock = new SimulatedClock();
    const { shard, failures } = make(new MemoryLog(), clock);
    await shard.load();
    const waiting = shard.request({ type: 'wait', minBalance: 1, timeoutMs: 1000 });
    shard.close();
    shard.close();
    await expect(waiting).rejects.toMatchObject({ code: 16 });
    expect(failures).toEqual([]);
    expect(clock.untilNext()).toBeUndefined();
  });
});

test('a request from a listener of the log is handled after the current input', async () => {
  const log = new MemoryLog();
  const { shard } = make(log);
  await shard.load();
  const inner: Promise<number>[] = [];
  log.onCommitted(() => {
    if (inner.length < 3) inner.push(shard.request({ type: 'pay', amount: 10 }));
  });
  const append = log.append.bind(log);
  log.append = (records) => {
    const end = append(records);
    log.commit();
    return end;
  };
  expect(await shard.request({ type: 'pay', amount: 1 })).toBe(1);
  expect(await Promise.all(inner)).toEqual([11, 21, 31]);
  expect(shard.hard.balance).toBe(31);
});

test('other requests are handled between the steps of a long one, whose reply waits until all its records are committed', async () => {
  const log = new MemoryLog();
  const { shard } = make(log);
  await shard.load();
  const each = shard.request({ type: 'pay in steps', amounts: [1, 2, 4] });
  const between = shard.request({ type: 'pay', amount: 100 });
  expect(log.payments.map(({ amount }) => amount)).toEqual([1, 100]);
  log.commit();
  expect(await between).toBe(101);
  expect(await isSettled(each)).toBe(false);
  expect(log.payments.map(({ amount }) => amount)).toEqual([1, 100, 2, 4]);
  log.commit();
  expect(await each).toBe(107);
});

test('other requests wait until a long one with consecutive steps is finished', async () => {
  const log = new MemoryLog();
  const { shard } = make(log);
  await shard.load();
  const inSteps = shard.request({ type: 'pay in consecutive steps', amounts: [1, 2, 4] });
  const after = [shard.request({ type: 'pay', amount: 100 }), shard.request({ type: 'pay', amount: 200 })];
  expect(log.payments.map(({ amount }) => amount)).toEqual([1]);
  expect(await isSettled(inSteps)).toBe(false);
  expect(await isSettled(inSteps)).toBe(false);
  expect(log.payments.map(({ amount }) => amount)).toEqual([1, 2, 4, 100, 200]);
  log.commit();
  expect(await Promise.all([inSteps, ...after])).toEqual([7, 107, 307]);
});

test('a long request does not continue after the shard is closed', async () => {
  const log = new MemoryLog();
  const { shard } = make(log);
  await shard.load();
  const each = shard.request({ type: 'pay in steps', amounts: [1, 2, 4] });
  shard.close();
  await expect(each).rejects.toThrow(NotCoordinatorError);
  expect(log.payments).toHaveLength(1);
});

test('with random requests and failures, a replay of the log gives the same state', async () => {
  for (let seed = 1; seed <= 50; seed++) {
    const random = new SeededRandom(seed);
    const clock = new SimulatedClock();
    const log = new MemoryLog();
    let { shard, failures } = make(log, clock);
    await shard.load();
    const replies: Promise<unknown>[] = [];
    for (let step = 0; step < 60; step++) {
      const roll = random.below(100);
      if (roll < 50) replies.push(shard.request({ type: 'pay', amount: random.below(9) }).catch(() => 'failed'));
      else if (roll < 70) {
        const wait = { type: 'wait', minBalance: random.below(500), timeoutMs: random.below(3000) } as const;
        replies.push(shard.request(wait).catch(() => 'failed'));
      } else if (roll < 80) clock.advance(random.below(2000));
      else if (roll < 95) log.commit(log.committed + random.below(log.payments.length - log.committed + 1));
      else {
        log.refuses = true;
        await expect(shard.request({ type: 'pay', amount: 1 })).rejects.toThrow(NotCoordinatorError);
        expect([seed, failures.length]).toEqual([seed, 1]);
        log.refuses = false;
        ({ shard, failures } = make(log, clock));
        await shard.load();
      }
      if (shard.hard.payments.length !== log.payments.length)
        throw new Error(`seed ${seed}: the state differs from the log`);
    }
    expect([seed, shard.hard.payments]).toEqual([seed, log.payments.map(({ amount }) => amount)]);
    const { shard: again } = make(log, clock);
    await again.load();
    expect([seed, again.hard]).toEqual([seed, shard.hard]);
    // Every request gets a reply.
    log.commit();
    clock.advance(5000);
    await Promise.all(replies);
  }
});
