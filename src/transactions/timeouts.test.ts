import { describe, expect, test } from '@jest/globals';
import { HOUR, MINUTE, SimulatedTransactions } from './simulated-transactions-fixture.ts';

const DAY = 24 * HOUR;

describe('a timed-out transaction', () => {
  test('is aborted by the next check, and its producer is fenced', () => {
    const transactions = new SimulatedTransactions();
    const producer = transactions.init({ timeoutMs: MINUTE });
    transactions.add(producer, 'orders-0');
    transactions.advance(MINUTE - 1);
    expect(transactions.transaction().status).toBe('Ongoing');
    transactions.advance(10_001);
    expect(transactions.transaction()).toMatchObject({ status: 'PrepareAbort', producerEpoch: 1 });
    expect(transactions.decided).toMatchObject([{ isCommit: false, producerEpoch: 1 }]);
    transactions.markAll();
    expect(transactions.end(producer, true).errorCode).toBe(48);
    expect(transactions.add(producer, 'orders-0')).toBe(90);
    expect(transactions.init({ expected: producer })).toMatchObject({ errorCode: 0, producerEpoch: 1 });
  });

  test('is measured from its start, not from the last added partition', () => {
    const transactions = new SimulatedTransactions();
    const producer = transactions.init({ timeoutMs: MINUTE });
    transactions.advance(10 * MINUTE);
    transactions.add(producer, 'orders-0');
    transactions.advance(40_000);
    transactions.add(producer, 'orders-1');
    expect(transactions.transaction().status).toBe('Ongoing');
    transactions.advance(31_000);
    expect(transactions.transaction().status).toBe('PrepareAbort');
  });

  test('is measured with the wall clock, because its start is a stored timestamp', () => {
    const transactions = new SimulatedTransactions();
    transactions.add(transactions.init({ timeoutMs: MINUTE }), 'orders-0');
    transactions.setWallClock(MINUTE + 1);
    transactions.advance(10_000);
    expect(transactions.transaction().status).toBe('PrepareAbort');
  });

  test('is still checked after the wall clock was set back', () => {
    const transactions = new SimulatedTransactions();
    transactions.setWallClock(-HOUR);
    transactions.add(transactions.init({ timeoutMs: MINUTE }), 'orders-0');
    transactions.advance(MINUTE + 10_001);
    expect(transactions.transaction().status).toBe('PrepareAbort');
  });

  test('is also aborted after a change of coordinator', () => {
    const transactions = new SimulatedTransactions();
    transactions.add(transactions.init({ timeoutMs: MINUTE }), 'orders-0');
    transactions.advance(30_000);
    transactions.moveCoordinator();
    transactions.advance(41_000);
    expect(transactions.transaction().status).toBe('PrepareAbort');
  });
});

describe('an unused transactional id', () => {
  test('is removed after transactional.id.expiration.ms', () => {
    const transactions = new SimulatedTransactions();
    transactions.init();
    transactions.advance(7 * DAY - 1);
    expect(transactions.hard.byId.size).toBe(1);
    transactions.advance(HOUR + 1);
    expect(transactions.hard.byId.size).toBe(0);
    expect(transactions.replayed()).toEqual(transactions.hard);
    expect(transactions.init()).toMatchObject({ producerId: 1_001, producerEpoch: 0 });
  });

  test('expires relative to its last transaction, and never during one', () => {
    const transactions = new SimulatedTransactions();
    const producer = transactions.init();
    transactions.add(producer, 'orders-0');
    transactions.end(producer, true);
    transactions.advance(30 * DAY);
    expect(transactions.hard.byId.size).toBe(1);
    transactions.markAll();
    transactions.advance(7 * DAY - 1);
    expect(transactions.hard.byId.size).toBe(1);
    transactions.advance(HOUR + 1);
    expect(transactions.hard.byId.size).toBe(0);
  });

  test('requires no ticks if no transactional id exists', () => {
    const transactions = new SimulatedTransactions();
    expect(transactions.wakeAt).toBe(Infinity);
  });
});
