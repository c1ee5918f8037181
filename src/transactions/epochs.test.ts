import { describe, expect, test } from '@jest/globals';
import { ID, MINUTE, SimulatedTransactions, type Known } from './simulated-transactions-fixture.ts';

const NONE = 0;
const INVALID_TXN_STATE = 48;
const CONCURRENT_TRANSACTIONS = 51;
const PRODUCER_FENCED = 90;

const LAST = { producerId: 1_000, producerEpoch: 32_766 };
const NEXT = { producerId: 1_001, producerEpoch: 0 };

/** An ongoing transaction of a producer with its last epoch. */
function atLastEpoch(transactionVersion = 2): SimulatedTransactions {
  const transactions = new SimulatedTransactions({ transactionVersion });
  transactions.init();
  transactions.hard.byId.set(ID, { ...transactions.transaction(), ...LAST });
  expect(transactions.add(LAST, 'orders-0', transactionVersion < 2 ? 0 : 2)).toBe(NONE);
  return transactions;
}

describe('a producer that ends a transaction at its last epoch', () => {
  test('can use its next producer id only after the transaction is complete', () => {
    const transactions = atLastEpoch();
    expect(transactions.end(LAST, true)).toEqual({ errorCode: NONE, ...NEXT });
    expect(transactions.decided).toMatchObject([{ producerId: 1_000, producerEpoch: 32_767 }]);
    const errorCodes = (producer: Known): number[] => [
      transactions.add(producer, 'orders-0'),
      transactions.end(producer, false).errorCode,
      transactions.init({ expected: producer }).errorCode,
    ];
    expect(errorCodes(NEXT)).toEqual([CONCURRENT_TRANSACTIONS, CONCURRENT_TRANSACTIONS, CONCURRENT_TRANSACTIONS]);
    expect(errorCodes(LAST)).toEqual([CONCURRENT_TRANSACTIONS, CONCURRENT_TRANSACTIONS, CONCURRENT_TRANSACTIONS]);
    transactions.markAll();
    expect(transactions.transaction()).toMatchObject({ ...NEXT, previousProducerId: 1_000 });
    expect(transactions.end(LAST, true)).toEqual({ errorCode: NONE, ...NEXT });
    expect(transactions.add(NEXT, 'orders-0')).toBe(NONE);
    expect(transactions.replayed()).toEqual(transactions.hard);
  });
});

describe.each([
  ['times out', (transactions: SimulatedTransactions) => transactions.advance(2 * MINUTE)],
  ['is replaced', (transactions: SimulatedTransactions) => void transactions.init()],
])('a producer that %s at its last epoch', (_, abort) => {
  test('continues with a new producer id (v2)', () => {
    const transactions = atLastEpoch(2);
    abort(transactions);
    expect(transactions.decided).toMatchObject([{ isCommit: false, producerId: 1_000, producerEpoch: 32_767 }]);
    transactions.markAll();
    expect(transactions.transaction()).toMatchObject({ status: 'CompleteAbort', ...NEXT });
    expect(transactions.end(LAST, true).errorCode).toBe(INVALID_TXN_STATE);
    expect(transactions.end(LAST, false)).toEqual({ errorCode: NONE, ...NEXT });
    expect(transactions.init({ expected: LAST })).toEqual({ errorCode: NONE, ...NEXT });
  });

  test('gets a new producer id also after a change of coordinator', () => {
    const transactions = atLastEpoch(2);
    abort(transactions);
    transactions.moveCoordinator();
    transactions.markAll();
    expect(transactions.transaction()).toMatchObject({ status: 'CompleteAbort', ...NEXT });
    expect(transactions.init()).toEqual({ errorCode: NONE, producerId: 1_001, producerEpoch: 1 });
  });

  test.each([0, 1])('gets a new producer id only from the next InitProducerId (v%s)', (transactionVersion) => {
    const transactions = atLastEpoch(transactionVersion);
    abort(transactions);
    transactions.markAll();
    expect(transactions.transaction()).toMatchObject({ producerId: 1_000, producerEpoch: 32_767 });
    expect(transactions.end(LAST, false, 0).errorCode).toBe(PRODUCER_FENCED);
    expect(transactions.init({ expected: LAST }).errorCode).toBe(PRODUCER_FENCED);
    expect(transactions.init()).toEqual({ errorCode: NONE, ...NEXT });
  });
});
