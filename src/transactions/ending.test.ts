import { describe, expect, test } from '@jest/globals';
import { ID, partitionsOf, SimulatedTransactions, type Known } from './simulated-transactions-fixture.ts';

const INVALID_TXN_STATE = 48;
const CONCURRENT = 51;
const FENCED = 90;
const UNSUPPORTED_VERSION = 35;

/** Creates a producer with an ongoing transaction in two partitions. */
function open(clientTransactionVersion = 2): { transactions: SimulatedTransactions; producer: Known } {
  const transactions = new SimulatedTransactions();
  const producer = transactions.init();
  expect(transactions.add(producer, 'orders-0 orders-1', clientTransactionVersion)).toBe(0);
  return { transactions, producer };
}

describe('transactions v1, in which the producer keeps its epoch', () => {
  test.each([true, false])('prepare, write markers and complete (commit: %s)', (isCommit) => {
    const { transactions, producer } = open(0);
    expect(transactions.end(producer, isCommit, 0)).toEqual({ errorCode: 0, ...producer });
    expect(transactions.transaction().status).toBe(isCommit ? 'PrepareCommit' : 'PrepareAbort');
    expect(transactions.decided).toEqual([
      {
        transactionalId: ID,
        producerId: producer.producerId,
        producerEpoch: producer.producerEpoch,
        isCommit,
        clientTransactionVersion: 0,
        partitions: partitionsOf('orders-0 orders-1'),
      },
    ]);
    expect(transactions.end(producer, isCommit, 0).errorCode).toBe(CONCURRENT);
    expect(transactions.end(producer, !isCommit, 0).errorCode).toBe(CONCURRENT);
    expect(transactions.add(producer, 'orders-2', 0)).toBe(CONCURRENT);
    transactions.markAll();
    expect(transactions.transaction()).toMatchObject({
      status: isCommit ? 'CompleteCommit' : 'CompleteAbort',
      partitions: new Map(),
    });
    expect(transactions.end(producer, isCommit, 0).errorCode).toBe(0);
    expect(transactions.end(producer, !isCommit, 0).errorCode).toBe(INVALID_TXN_STATE);
  });

  test('can be ended only after they have started', () => {
    const transactions = new SimulatedTransactions();
    const producer = transactions.init();
    expect(transactions.end(producer, true, 0).errorCode).toBe(INVALID_TXN_STATE);
    expect(transactions.end(producer, false, 0).errorCode).toBe(INVALID_TXN_STATE);
  });
});

describe('transactions v2, in which each EndTxn increases the epoch', () => {
  test('have markers with the increased epoch', () => {
    const { transactions, producer } = open();
    expect(transactions.end(producer, true)).toEqual({ errorCode: 0, producerId: 1_000, producerEpoch: 1 });
    expect(transactions.decided).toMatchObject([{ producerEpoch: 1, clientTransactionVersion: 2 }]);
    transactions.markAll();
    expect(transactions.transaction()).toMatchObject({ status: 'CompleteCommit', producerEpoch: 1 });
    expect(transactions.add({ producerId: 1_000, producerEpoch: 1 }, 'orders-0')).toBe(0);
  });

  test('answer a repeated EndTxn after completion', () => {
    const { transactions, producer } = open();
    transactions.end(producer, true);
    for (const producerEpoch of [0, 1, 7])
      for (const isCommit of [true, false])
        expect(transactions.end({ ...producer, producerEpoch }, isCommit).errorCode).toBe(CONCURRENT);
    transactions.markAll();
    expect(transactions.end(producer, true)).toEqual({ errorCode: 0, producerId: 1_000, producerEpoch: 1 });
    expect(transactions.end(producer, false).errorCode).toBe(INVALID_TXN_STATE);
    expect(transactions.end({ ...producer, producerEpoch: 7 }, true).errorCode).toBe(FENCED);
  });

  test('can be aborted without any partition, but not committed', () => {
    const transactions = new SimulatedTransactions();
    const producer = transactions.init();
    expect(transactions.end(producer, true).errorCode).toBe(INVALID_TXN_STATE);
    expect(transactions.end(producer, false)).toEqual({ errorCode: 0, producerId: 1_000, producerEpoch: 1 });
    transactions.markAll();
    const next = { producerId: 1_000, producerEpoch: 1 };
    expect(transactions.end(next, true).errorCode).toBe(INVALID_TXN_STATE);
    expect(transactions.end(next, false)).toEqual({ errorCode: 0, producerId: 1_000, producerEpoch: 2 });
  });
});

describe('EndTxn', () => {
  test.each([0, 2])('is accepted from the current producer only (v%s)', (version) => {
    const { transactions, producer } = open();
    expect(transactions.end({ ...producer, producerId: 5 }, true, version).errorCode).toBe(49);
    expect(transactions.end({ ...producer, transactionalId: 'nobody' }, true, version).errorCode).toBe(49);
    expect(transactions.end({ ...producer, transactionalId: '' }, true, version).errorCode).toBe(42);
    for (const producerEpoch of [producer.producerEpoch - 1, producer.producerEpoch + 1])
      expect(transactions.end({ ...producer, producerEpoch }, true, version).errorCode).toBe(FENCED);
    expect(transactions.transaction().status).toBe('Ongoing');
  });
});

describe('markers', () => {
  test('are written again after a change of coordinator, until the transaction is complete', () => {
    const { transactions, producer } = open();
    transactions.end(producer, true);
    const [handedOut] = transactions.decided;
    transactions.moveCoordinator();
    expect(transactions.decided).toEqual([handedOut]);
    transactions.markAll();
    transactions.moveCoordinator();
    expect(transactions.decided).toEqual([]);
  });

  test('of an earlier transaction do not complete the current one', () => {
    const { transactions, producer } = open();
    transactions.end(producer, true);
    const [late] = transactions.decided;
    transactions.markAll();
    transactions.add({ producerId: 1_000, producerEpoch: 1 }, 'orders-0');
    transactions.end({ producerId: 1_000, producerEpoch: 1 }, false);
    if (late !== undefined) transactions.mark(late);
    expect(transactions.transaction().status).toBe('PrepareAbort');
  });
});

test('EndTxn v5 is unsupported with transaction.version 0, whose records have no next producer id', () => {
  const transactions = new SimulatedTransactions({ transactionVersion: 0 });
  const producer = transactions.init();
  expect(transactions.add(producer, 'orders-0', 0)).toBe(0);
  expect(transactions.end(producer, true, 2).errorCode).toBe(UNSUPPORTED_VERSION);
  expect(transactions.transaction().status).toBe('Ongoing');
  expect(transactions.end(producer, true, 0).errorCode).toBe(0);
});
