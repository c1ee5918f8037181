import { describe, expect, test } from '@jest/globals';
import { FileError } from '../base/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { buildBatch } from '../wire/records/index.ts';
import { LeaderFixture, partitionOf } from './leader-fixture.ts';

describe('the leader of a partition with one replica', () => {
  test('commits what was appended before the partition gets more replicas', async () => {
    const fixture = new LeaderFixture(partitionOf(), { minInSyncReplicas: 2 });
    const { leader } = fixture;
    fixture.append();
    const waits = [leader.committed(1), new Promise<number>((resolve) => leader.whenWritten(1, resolve))];
    leader.update(partitionOf({ replicas: [1, 2], isr: [1], addingReplicas: [2], partitionEpoch: 8 }));
    fixture.endTurn();
    expect(await Promise.race([Promise.all(waits), new Promise((resolve) => setImmediate(resolve))])).toEqual([0, 0]);
    fixture.write(1);
    expect([leader.highWatermark, leader.hasEnoughReplicas]).toEqual([1, false]);
  });

  test('assigns offsets on append, and commits records when they are written', async () => {
    const fixture = new LeaderFixture();
    const { leader } = fixture;
    expect([fixture.append().baseOffset, fixture.append().baseOffset]).toEqual([0, 1]);
    expect(leader.highWatermark).toBe(0);
    let committed = false;
    const wait = leader.committed(2).then((errorCode) => {
      committed = true;
      return errorCode;
    });
    await Promise.resolve();
    expect(committed).toBe(false);
    fixture.endTurn();
    expect(await wait).toBe(ErrorCode.NONE);
    expect(leader.highWatermark).toBe(2);
    expect(await leader.committed(1)).toBe(ErrorCode.NONE);
  });

  test('gives an old retry a retriable error if it loses the partition during the search', async () => {
    const { leader } = new LeaderFixture();
    const send = (baseSequence: number) => {
      const records = [{ timestampMs: 1_000_000, key: null, value: null }];
      return leader.append(
        buildBatch({ baseOffset: 0, records, producerId: 7, producerEpoch: 0, baseSequence }),
        'client',
      );
    };
    for (let sequence = 0; sequence < 7; sequence++) send(sequence);
    const refusal = send(0);
    const outcome = refusal.kind === 'refused' ? leader.recognizeRetry(refusal) : refusal;
    leader.end(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect(await outcome).toMatchObject({ kind: 'refused', errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER });
  });

  test('readers see committed records only, and are notified when the high watermark advances', () => {
    const fixture = new LeaderFixture();
    const { leader } = fixture;
    let advances = 0;
    const stop = leader.onAdvance(() => advances++);
    fixture.append();
    const want = { from: 0, maxBytes: 1 << 20, isolation: 'read uncommitted', minOneBatch: true } as const;
    expect(leader.plan(want)).toMatchObject({ kind: 'plan', sizeInBytes: 0 });
    fixture.endTurn();
    expect(advances).toBe(1);
    expect(leader.plan(want)).toMatchObject({ kind: 'plan', endOffset: 1 });
    stop();
    fixture.append();
    fixture.endTurn();
    expect(advances).toBe(1);
  });

  test('a disk failure fails waiting and later requests', async () => {
    const fixture = new LeaderFixture();
    const { leader, fs } = fixture;
    fs.fault = (operation, path) => {
      if (operation === 'write') throw new FileError('ENOSPC', operation, path);
    };
    fixture.append();
    const wait = leader.committed(1);
    fixture.endTurn();
    expect(await wait).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    expect(await leader.committed(1)).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    expect(leader.highWatermark).toBe(0);
  });

  test('the end of leadership fails waiting requests with its error code', async () => {
    const fixture = new LeaderFixture();
    const { leader } = fixture;
    fixture.append();
    const wait = leader.committed(1);
    leader.end(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect(await wait).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  });

  test('an older leader epoch is fenced, a newer one is unknown', () => {
    const fixture = new LeaderFixture();
    const { leader } = fixture;
    expect([-1, 5, 4, 6].map((epoch) => leader.checkEpoch(epoch))).toEqual([
      ErrorCode.NONE,
      ErrorCode.NONE,
      ErrorCode.FENCED_LEADER_EPOCH,
      ErrorCode.UNKNOWN_LEADER_EPOCH,
    ]);
    leader.update(partitionOf({ leaderEpoch: 6, partitionEpoch: 8 }));
    expect(leader.checkEpoch(6)).toBe(ErrorCode.NONE);
    expect(leader.checkEpoch(5)).toBe(ErrorCode.FENCED_LEADER_EPOCH);
  });

  test('notifies hundreds of readers over several turns, and skips removed listeners', () => {
    const fixture = new LeaderFixture();
    const { leader } = fixture;
    const called: number[] = [];
    const stops = Array.from({ length: 150 }, (_, i) => leader.onAdvance(() => void called.push(i)));
    fixture.append();
    fixture.endOneTurn();
    expect(called).toEqual(Array.from({ length: 64 }, (_, i) => i));
    stops[70]?.();
    fixture.endOneTurn();
    expect(called).toHaveLength(127);
    fixture.endTurn();
    expect(called).toEqual(Array.from({ length: 150 }, (_, i) => i).filter((i) => i !== 70));
  });
});
