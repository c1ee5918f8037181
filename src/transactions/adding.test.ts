import { describe, expect, test } from '@jest/globals';
import { ID, partitionsOf, SimulatedTransactions, type Known } from './simulated-transactions-fixture.ts';

function verify(transactions: SimulatedTransactions, producer: Known, partitions: string) {
  return transactions.request('verifyPartitions', {
    transactionalId: ID,
    ...producer,
    partitions: partitionsOf(partitions),
  });
}

describe('a partition', () => {
  test('starts a transaction, or is added to the ongoing one', () => {
    const transactions = new SimulatedTransactions();
    const producer = transactions.init();
    expect(transactions.add(producer, 'orders-0')).toBe(0);
    const { startMs } = transactions.transaction();
    transactions.advance(5);
    expect(transactions.add(producer, 'orders-1 payments-0')).toBe(0);
    expect(transactions.transaction()).toMatchObject({
      status: 'Ongoing',
      startMs,
      lastUpdateMs: startMs + 5,
      partitions: partitionsOf('orders-0 orders-1 payments-0'),
    });
  });

  test('that is already in the transaction writes no record', () => {
    const transactions = new SimulatedTransactions();
    const producer = transactions.init();
    transactions.add(producer, 'orders-0 orders-1');
    const { length } = transactions.log;
    expect(transactions.add(producer, 'orders-1')).toBe(0);
    expect(transactions.log).toHaveLength(length);
  });

  test('can be added only by the current producer', () => {
    const transactions = new SimulatedTransactions();
    const producer = transactions.init();
    expect(transactions.add({ ...producer, producerId: 5 }, 'orders-0')).toBe(49);
    expect(transactions.add({ ...producer, transactionalId: 'nobody' }, 'orders-0')).toBe(49);
    expect(transactions.add({ ...producer, transactionalId: '' }, 'orders-0')).toBe(42);
    expect(transactions.add({ ...producer, producerEpoch: 7 }, 'orders-0')).toBe(90);
    expect(transactions.transaction().status).toBe('Empty');
  });

  test("can be verified: the response lists missing partitions, or has the producer's error", () => {
    const transactions = new SimulatedTransactions();
    const producer = transactions.init();
    transactions.add(producer, 'orders-0');
    expect(verify(transactions, producer, 'orders-0')).toEqual({ errorCode: 0, missing: new Map() });
    expect(verify(transactions, producer, 'orders-0 orders-1 payments-0')).toEqual({
      errorCode: 0,
      missing: partitionsOf('orders-1 payments-0'),
    });
    expect(verify(transactions, { ...producer, producerEpoch: 7 }, 'orders-0')).toMatchObject({ errorCode: 90 });
    transactions.end(producer, true, 0);
    expect(verify(transactions, producer, 'orders-0')).toMatchObject({ errorCode: 51 });
    expect(transactions.hard).toEqual(transactions.replayed());
  });
});
