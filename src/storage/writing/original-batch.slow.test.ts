import { describe, expect, test } from '@jest/globals';
import { atOnce, MemoryFileSystem, SeededRandom } from '../../base/index.ts';
import { CleanerFixture } from '../compaction/cleaner-fixture.ts';
import { append, LogFixture, read } from '../log-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';

const MAX_SEQUENCE = 2 ** 31 - 1;

function producing(fs?: MemoryFileSystem) {
  const kit = new LogFixture(fs);
  const batch = (baseSequence: number, { count = 1, producerId = 7, producerEpoch = 0, value = 'v' } = {}): Buffer =>
    kit.batch(Array<string>(count).fill(value), { producerId, producerEpoch, baseSequence });
  const send = (log: PartitionLog, from: number, to: number): void => {
    for (let sequence = from; sequence < to; sequence++) append(log, batch(sequence));
  };
  return { kit, batch, send };
}

/** The base offset that a retry gets: -1 if it is stored at an unknown offset, undefined if it is refused, NaN if the search fails. */
async function retry(log: PartitionLog, records: Buffer, kit?: LogFixture): Promise<number | undefined> {
  const outcome = log.append(records, { leaderEpoch: 0, origin: 'client' });
  if (outcome.kind === 'refused') {
    const search = outcome.outOfOrder && log.findOriginal(outcome.outOfOrder);
    // A long search pauses.
    const original = search && (await (kit?.settled(search) ?? search));
    return original === 'unknown' ? NaN : original?.baseOffset;
  }
  expect(outcome.isDuplicate).toBe(true);
  return outcome.baseOffset;
}

describe('the retry of a batch before the last five', () => {
  test.each([1, 2, 3])(
    'gets its offset among other producers, also after a restart and a truncation (seed %i)',
    async (seed) => {
      const random = new SeededRandom(seed);
      const { kit, batch } = producing();
      const config = { segmentBytes: seed === 1 ? 500 : 20_000 };
      let log = kit.open(config);
      // The sequence numbers of producer 1 wrap around, and producer 2 has an earlier epoch.
      const next = [0, MAX_SEQUENCE - 20, 0];
      for (let sequence = 0; sequence < 10; sequence++) append(log, batch(sequence, { producerId: 2 }));
      const sent: { readonly records: Buffer; readonly offset: number }[] = [];
      for (let left = 150; left > 0; left--) {
        const producerId = random.below(3);
        const count = 1 + random.below(3);
        const sequence = next[producerId] ?? 0;
        next[producerId] = (sequence + count) & MAX_SEQUENCE;
        const records = batch(sequence, { count, producerId, producerEpoch: 1 });
        sent.push({ records: Buffer.from(records), offset: append(log, records).baseOffset });
        for (let others = random.chance(5) ? 150 : 0; others > 0; others--) append(log, kit.batch(['other']));
      }
      const expectOffsets = async (): Promise<void> => {
        for (const { records, offset } of sent) expect(await retry(log, Buffer.from(records), kit)).toBe(offset);
      };
      await expectOffsets();
      log.close();
      log = kit.open(config);
      await expectOffsets();
      log.truncateTo(sent.splice(100)[0]?.offset ?? 0);
      await expectOffsets();
    },
  );

  test('is refused unless it has the sequence numbers and the records of a stored batch', async () => {
    const { kit, batch, send } = producing();
    const log = kit.open();
    append(log, batch(0, { count: 3 }));
    send(log, 3, 20);
    expect(await retry(log, batch(0, { count: 3 }))).toBe(0);
    expect(await retry(log, batch(0, { count: 2 }))).toBeUndefined();
    expect(await retry(log, batch(1, { count: 2 }))).toBeUndefined();
    expect(await retry(log, batch(3, { count: 2 }))).toBeUndefined();
    expect(await retry(log, batch(19, { count: 2 }))).toBeUndefined();
    expect(await retry(log, batch(3, { value: 'another' }))).toBeUndefined();
    expect(await retry(log, batch(3, { producerEpoch: 1 }))).toBeUndefined();
    expect(await retry(log, batch(21))).toBeUndefined();
  });

  test('is refused if later batches have overtaken the first ones of the epoch, which never arrived', async () => {
    const { kit, batch, send } = producing();
    let log = kit.open();
    for (let left = 10; left > 0; left--) append(log, kit.batch(['other']));
    send(log, 5, 20);
    expect(await retry(log, batch(4))).toBeUndefined();
    log.close();
    log = kit.open();
    expect(await retry(log, batch(4))).toBeUndefined();
    expect(await retry(log, batch(5))).toBe(10);
  });

  test('is refused by a former follower if its leader had skipped it after the producer expired', async () => {
    const { kit, batch, send } = producing();
    const leader = kit.open();
    send(leader, 0, 10);
    atOnce(leader.expiringProducers(kit.clock.now() + 86_400_000));
    send(leader, 12, 20);
    kit.endTurn();
    const follower = new LogFixture().open();
    for (const { bytes } of read(leader)) append(follower, bytes, 0, 'replication');
    expect(await retry(follower, batch(11))).toBeUndefined();
    expect(await retry(follower, batch(12))).toBe(10);
  });

  test('is recognized without an offset after retention has deleted it', async () => {
    const { kit, batch, send } = producing();
    const log = kit.open();
    send(log, 5, 10);
    log.roll();
    send(log, 10, 20);
    log.setHighWatermark(log.logEndOffset);
    log.deleteRecordsBefore(5);
    expect(log.deleteOldSegments(kit.clock.now())).toBe(1);
    expect(await retry(log, batch(5))).toBe(-1);
    expect(await retry(log, batch(4))).toBeUndefined();
    expect(await retry(log, batch(10))).toBe(5);
    log.close();
    // The snapshot has only the last batch.
    expect(await retry(kit.open(), batch(5))).toBeNaN();
  });

  test('is recognized after compaction, with an offset if a record of it remains', async () => {
    const fixture = new CleanerFixture();
    const log = fixture.open();
    const { batch } = producing();
    const from = (baseSequence: number) => ({ producerId: 7, producerEpoch: 0, baseSequence });
    fixture.send(log, ['a=v'], from(0));
    fixture.send(log, ['a=v', 'b=v'], from(1));
    for (let sequence = 3; sequence < 10; sequence++) fixture.send(log, ['a=v'], from(sequence));
    fixture.roll(log);
    await fixture.clean();
    expect(await retry(log, batch(0))).toBe(-1);
    expect(await retry(log, batch(1, { count: 2 }))).toBe(1);
  });

  test('needs a few reads in a long log, even if each second batch is of another producer', async () => {
    const fs = new MemoryFileSystem();
    const { kit, batch } = producing(fs);
    const log = kit.open();
    for (let sequence = 0; sequence < 4_000; sequence++)
      for (const producerId of [7, 8]) append(log, batch(sequence, { producerId }));
    kit.endTurn();
    let reads = 0;
    fs.fault = (operation) => void (reads += Number(operation === 'read'));
    expect(await retry(log, batch(1_000))).toBe(2_000);
    expect(reads).toBeLessThan(150);
  });
});
