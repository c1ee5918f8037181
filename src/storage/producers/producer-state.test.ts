import { describe, expect, test } from '@jest/globals';
import { atOnce } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { append, LogFixture, refuse } from '../log-fixture.ts';
import { decodeProducerSnapshot, encodeProducerSnapshot } from './producer-snapshot.ts';
import { ProducerStates } from './producer-state.ts';

function producing() {
  const kit = new LogFixture();
  const log = kit.open();
  const send = (baseSequence: number, count = 1, producerEpoch = 0) =>
    kit.batch(
      Array.from({ length: count }, (_, i) => `v${baseSequence + i}`),
      { producerId: 7, producerEpoch, baseSequence },
    );
  return { kit, log, send };
}

describe('an idempotent producer', () => {
  test('can repeat its last five batches, and gets the original offsets', () => {
    const { log, send } = producing();
    for (let i = 0; i < 7; i++) append(log, send(i * 2, 2));
    expect(append(log, send(4, 2))).toMatchObject({ isDuplicate: true, baseOffset: 4, lastOffset: 5 });
    expect(append(log, send(12, 2))).toMatchObject({ isDuplicate: true, baseOffset: 12 });
    expect(log.logEndOffset).toBe(14);
    expect(refuse(log, send(2, 2)).errorCode).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  });

  test('cannot repeat a part of a batch: both first and last sequence number of a duplicate must match', () => {
    const { log, send } = producing();
    append(log, send(0, 3));
    expect(refuse(log, send(0, 2)).errorCode).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    expect(refuse(log, send(1, 2)).errorCode).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  });

  test('cannot skip sequence numbers', () => {
    const { log, send } = producing();
    append(log, send(0));
    expect(refuse(log, send(2)).errorCode).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    expect(append(log, send(1)).baseOffset).toBe(1);
  });

  test('can start at any sequence number if it is unknown', () => {
    const { log, send } = producing();
    expect(append(log, send(42)).baseOffset).toBe(0);
    expect(append(log, send(43)).baseOffset).toBe(1);
  });

  test('starts a new epoch at sequence 0, which fences the old epoch', () => {
    const { log, send } = producing();
    append(log, send(0));
    expect(refuse(log, send(1, 1, 1)).errorCode).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    expect(append(log, send(0, 1, 1)).isDuplicate).toBe(false);
    expect(refuse(log, send(1, 1, 0)).errorCode).toBe(ErrorCode.INVALID_PRODUCER_EPOCH);
  });

  test('continues with sequence 0 after 2^31-1, also within a batch', () => {
    const { log, send } = producing();
    const max = 2 ** 31 - 1;
    append(log, send(max - 1, 2));
    expect(append(log, send(0)).baseOffset).toBe(2);
    const other = producing();
    append(other.log, other.send(max, 3));
    expect(append(other.log, other.send(max, 3))).toMatchObject({ isDuplicate: true, baseOffset: 0 });
    expect(append(other.log, other.send(2)).baseOffset).toBe(3);
  });

  test('expires after producer.id.expiration.ms without batches, unless it has an open transaction', () => {
    const { kit, log, send } = producing();
    append(log, send(0));
    append(log, kit.batch(['t'], { producerId: 8, producerEpoch: 0, baseSequence: 0, isTransactional: true }));
    kit.clock.advance(86_400_000);
    atOnce(log.expiringProducers(kit.clock.now() - 1));
    expect(log.producers.length).toBe(2);
    atOnce(log.expiringProducers(kit.clock.now()));
    expect(log.producers.length).toBe(1);
    expect(append(log, send(9)).isDuplicate).toBe(false);
  });

  test('stays if it writes while thousands of others expire in steps', () => {
    const { kit, log } = producing();
    const write = (producerId: number, baseSequence: number) =>
      append(log, kit.batch(['v'], { producerId, producerEpoch: 0, baseSequence }));
    for (let producerId = 0; producerId < 2500; producerId++) write(producerId, 0);
    kit.clock.advance(86_400_000);
    const steps = log.expiringProducers(kit.clock.now());
    steps.next();
    expect(log.producers).toHaveLength(1500);
    write(1000, 1);
    atOnce(steps);
    expect(log.producers).toMatchObject([{ producerId: 1000, batches: [{}, {}] }]);
  });

  test('cannot write a batch outside of its open transaction', () => {
    const { kit, log } = producing();
    append(log, kit.batch(['t'], { producerId: 8, producerEpoch: 0, baseSequence: 0, isTransactional: true }));
    const outside = kit.batch(['u'], { producerId: 8, producerEpoch: 0, baseSequence: 1 });
    expect(refuse(log, outside).errorCode).toBe(ErrorCode.INVALID_TXN_STATE);
  });

  test('is still known after a clean shutdown, a crash, a truncation and a roll', () => {
    for (const cleanShutdown of [true, false]) {
      const { kit, send } = producing();
      const log = kit.open({ segmentBytes: 200 });
      for (let i = 0; i < 6; i++) append(log, send(i));
      kit.endTurn();
      if (cleanShutdown) log.close();
      const again = kit.open({ segmentBytes: 200 }, { cleanShutdown });
      expect(again.logEndOffset).toBe(6);
      expect(append(again, send(5)).isDuplicate).toBe(true);
      expect(refuse(again, send(7)).errorCode).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
      again.truncateTo(3);
      expect(append(again, send(3))).toMatchObject({ isDuplicate: false, baseOffset: 3 });
    }
  });
});

describe('the first batch of a transaction that was verified with its coordinator', () => {
  const next = { producerId: 7, producerEpoch: 1, baseSequence: 0 };

  /** The verification of the next transaction starts before the marker of the previous one is written. */
  function overlapping(raisesEpochs: boolean) {
    const { kit, log } = producing();
    append(log, kit.batch(['a'], { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true }));
    const guard = log.producerChecks.startVerification({ ...next, raisesEpochs });
    append(log, kit.marker(7, 1, 'COMMIT'), 0, 'coordinator');
    const batch = kit.batch(['b'], { ...next, isTransactional: true });
    return log.append(batch, { leaderEpoch: 0, origin: 'client', verification: { guard } });
  }

  test("is accepted if the previous transaction's marker arrives in the meantime (transactions v2)", () => {
    expect(overlapping(true)).toMatchObject({ kind: 'appended', baseOffset: 2 });
  });

  test("is rejected if its own transaction's marker arrives in the meantime (v1)", () => {
    expect(overlapping(false)).toMatchObject({ kind: 'refused', errorCode: ErrorCode.INVALID_TXN_STATE });
  });

  test('stays verified if a marker of an earlier epoch is repeated meanwhile', () => {
    const { kit, log } = producing();
    const guard = log.producerChecks.startVerification({ ...next, raisesEpochs: true });
    const marker = kit.marker(next.producerId, next.producerEpoch - 1, 'COMMIT');
    expect(log.append(marker, { leaderEpoch: 0, origin: 'coordinator' }).kind).toBe('appended');
    const batch = kit.batch(['a'], { ...next, isTransactional: true });
    expect(log.append(batch, { leaderEpoch: 0, origin: 'client', verification: { guard } }).kind).toBe('appended');
  });

  test('is rejected without verification if its epoch is outdated', () => {
    const { kit, log } = producing();
    append(log, kit.batch(['a'], { ...next, isTransactional: true }));
    const stale = kit.batch(['b'], { ...next, producerEpoch: 0, isTransactional: true });
    const guard = log.producerChecks.startVerification({ ...next, producerEpoch: 0, raisesEpochs: true });
    expect(guard).toBeUndefined();
    const outcome = log.append(stale, { leaderEpoch: 0, origin: 'client', verification: { guard } });
    expect(outcome).toMatchObject({ kind: 'refused', errorCode: ErrorCode.INVALID_PRODUCER_EPOCH });
  });
});

describe('a producer snapshot', () => {
  const entry = {
    producerId: 2,
    producerEpoch: 3,
    coordinatorEpoch: 0,
    lastTimestampMs: 1_700_000_000_000,
    currentTransactionFirstOffset: 36,
    batches: [{ lastSequence: 5, lastOffset: 36, offsetDelta: 2, timestampMs: 1_700_000_000_000 }],
    epochStartOffset: 0,
    consecutiveSequences: 3,
  };
  const idle = { ...entry, producerId: 9, currentTransactionFirstOffset: -1, batches: [], consecutiveSequences: 0 };

  test('returns the stored state', () => {
    const decoded = decodeProducerSnapshot(encodeProducerSnapshot([entry, idle]));
    expect(decoded).toEqual([entry, idle]);
    if (typeof decoded === 'string') throw new Error(decoded);
    const states = new ProducerStates(37, decoded);
    expect(states.firstOpenOffset()).toBe(36);
  });

  test('is rejected after any flipped or missing byte', () => {
    const bytes = encodeProducerSnapshot([entry, idle]);
    for (let at = 0; at < bytes.length; at++) {
      const flipped = Buffer.from(bytes);
      flipped[at] = (flipped[at] as number) ^ 0x10;
      expect(typeof decodeProducerSnapshot(flipped)).toBe('string');
      expect(typeof decodeProducerSnapshot(bytes.subarray(0, at))).toBe('string');
    }
  });

  test('has the same bytes as in Apache Kafka', () => {
    // Snapshot of txn-0 on a 4.3.0 broker: one producer between transactions, one within a transaction.
    const hex =
      '0001901dd45f0000000200000000000000020003ffffffffffffffffffffffff00000000000001a2011882ce00000000ffffffffffffffff' +
      '0000000000000003000300000000000000000000002400000000000001a2011883ff000000000000000000000024';
    const entries = decodeProducerSnapshot(Buffer.from(hex, 'hex'));
    if (typeof entries === 'string') throw new Error(entries);
    expect(encodeProducerSnapshot(entries).toString('hex')).toBe(hex);
  });
});
