import { describe, expect, test } from '@jest/globals';
import { HOUR, ID, MINUTE, SimulatedTransactions } from './simulated-transactions-fixture.ts';

const NONE = { errorCode: 0 };
const FENCED = { errorCode: 90, producerId: -1, producerEpoch: -1 };
const CONCURRENT = { errorCode: 51, producerId: -1, producerEpoch: -1 };

/** Initializes a producer with the epoch before the given one. */
function atEpoch(transactions: SimulatedTransactions, producerEpoch: number): void {
  const { producerId } = transactions.init();
  const present = transactions.transaction();
  transactions.hard.byId.set(ID, { ...present, producerId, producerEpoch });
}

describe('a producer with a transactional id', () => {
  test('gets its own producer id, and an epoch above that of its predecessor', () => {
    const transactions = new SimulatedTransactions();
    expect(transactions.init()).toEqual({ ...NONE, producerId: 1_000, producerEpoch: 0 });
    expect(transactions.init()).toEqual({ ...NONE, producerId: 1_000, producerEpoch: 1 });
    expect(transactions.init({ transactionalId: 'other' })).toEqual({ ...NONE, producerId: 1_001, producerEpoch: 0 });
  });

  test('is rejected with a timeout of 0 or above the maximum, or with an empty transactional id', () => {
    const transactions = new SimulatedTransactions();
    for (const timeoutMs of [15 * MINUTE + 1, 0, -1])
      expect(transactions.init({ timeoutMs })).toMatchObject({ errorCode: 50 });
    expect(transactions.init({ transactionalId: '' })).toMatchObject({ errorCode: 42 });
    expect(transactions.init({ timeoutMs: 15 * MINUTE })).toMatchObject(NONE);
    expect(transactions.transaction().timeoutMs).toBe(15 * MINUTE);
  });

  test('waits until the ongoing transaction of its transactional id is aborted', () => {
    const transactions = new SimulatedTransactions();
    const former = transactions.init();
    transactions.add(former, 'orders-0');
    expect(transactions.init()).toEqual(CONCURRENT);
    expect(transactions.init()).toEqual(CONCURRENT);
    expect(transactions.decided).toMatchObject([{ transactionalId: ID, isCommit: false, producerEpoch: 1 }]);
    expect(transactions.end(former, true).errorCode).toBe(51);
    transactions.markAll();
    expect(transactions.end(former, true).errorCode).toBe(48);
    expect(transactions.init()).toEqual({ ...NONE, producerId: former.producerId, producerEpoch: 2 });
    expect(transactions.end(former, true)).toEqual(FENCED);
  });

  test('gets another producer id when its epochs are exhausted', () => {
    const transactions = new SimulatedTransactions();
    atEpoch(transactions, 32_765);
    expect(transactions.init()).toMatchObject({ producerId: 1_000, producerEpoch: 32_766 });
    expect(transactions.init()).toEqual({ ...NONE, producerId: 1_001, producerEpoch: 0 });
  });
});

describe('a producer that sends its id and epoch (KIP-360)', () => {
  test('gets the next epoch, and the same one for a retry', () => {
    const transactions = new SimulatedTransactions();
    const { producerId } = transactions.init();
    const expected = { producerId, producerEpoch: 0 };
    expect(transactions.init({ expected })).toEqual({ ...NONE, producerId, producerEpoch: 1 });
    expect(transactions.init({ expected })).toEqual({ ...NONE, producerId, producerEpoch: 1 });
  });

  test('is fenced by a newer producer', () => {
    const transactions = new SimulatedTransactions();
    const { producerId } = transactions.init();
    transactions.init();
    expect(transactions.init({ expected: { producerId, producerEpoch: 0 } })).toEqual(FENCED);
    expect(transactions.init({ expected: { producerId: 77, producerEpoch: 1 } })).toEqual(FENCED);
  });

  test('is accepted with its former producer id if that was exhausted', () => {
    const transactions = new SimulatedTransactions();
    atEpoch(transactions, 32_766);
    const expected = { producerId: 1_000, producerEpoch: 32_766 };
    expect(transactions.init({ expected })).toEqual({ ...NONE, producerId: 1_001, producerEpoch: 0 });
    expect(transactions.init({ expected })).toEqual({ ...NONE, producerId: 1_001, producerEpoch: 0 });
  });

  test('gets a new producer id if its transactional id has expired', () => {
    const transactions = new SimulatedTransactions();
    const expected = { producerId: 77, producerEpoch: 5 };
    expect(transactions.init({ expected })).toEqual({ ...NONE, producerId: 1_000, producerEpoch: 0 });
  });

  test('is validated after a change of coordinator', () => {
    const transactions = new SimulatedTransactions();
    const { producerId } = transactions.init();
    transactions.init({ expected: { producerId, producerEpoch: 0 } });
    transactions.moveCoordinator();
    expect(transactions.init({ expected: { producerId, producerEpoch: 1 } })).toMatchObject({ producerEpoch: 2 });
    transactions.moveCoordinator();
    transactions.advance(HOUR);
    expect(transactions.init({ expected: { producerId, producerEpoch: 0 } })).toEqual(FENCED);
  });
});
