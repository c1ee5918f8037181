import { describe, expect, test } from '@jest/globals';
import { MemoryFileSystem, SeededRandom } from '../../base/index.ts';
import { append, LogFixture } from '../log-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';
import { fileIn, fileName, offsetsAmong, SUFFIX } from '../segments/file-names.ts';

const PRODUCER = { producerId: 7, producerEpoch: 0, baseSequence: 0 };

/** Each batch gets its own segment. */
function logOf(kit: LogFixture, batches: readonly Buffer[]): PartitionLog {
  const log = kit.open();
  for (const batch of batches) {
    log.roll();
    append(log, batch, 0, 'coordinator');
  }
  log.flush();
  log.setHighWatermark(log.logEndOffset);
  return log;
}

function deleteBefore(log: PartitionLog, offset: number): Promise<void> | undefined {
  log.deleteRecordsBefore(offset);
  log.deleteOldSegments(0);
  return log.settled;
}

describe('the producer snapshot of a deleted segment', () => {
  test('is removed with the segment', async () => {
    const kit = new LogFixture();
    await deleteBefore(logOf(kit, [kit.batch(['a'], PRODUCER), kit.batch(['b']), kit.batch(['c'])]), 2);
    expect(offsetsAmong(kit.fs.list(kit.directory), SUFFIX.snapshot)).toEqual([2]);
  });

  test('stays as long as a crash can restore the segment', async () => {
    const fs = new MemoryFileSystem();
    const kit = new LogFixture(fs);
    const log = logOf(kit, [kit.batch(['a'], PRODUCER), kit.batch(['b']), kit.batch(['c'])]);
    await deleteBefore(log, 1);
    fs.slowSync = () => new Promise(() => undefined);
    void deleteBefore(log, 2);
    kit.kill(log);
    const recovered = kit.open({}, { cleanShutdown: false });
    expect([recovered.logStartOffset, recovered.producers.map(({ producerId }) => producerId)]).toEqual([1, [7]]);
  });

  test('does not reopen a transaction if a power failure has kept it and torn the next one', async () => {
    const kit = new LogFixture();
    const transaction = [kit.batch(['a'], { ...PRODUCER, isTransactional: true }), kit.marker(7, 0, 'COMMIT')];
    const log = logOf(kit, [...transaction, kit.batch(['b'])]);
    const snapshot = (offset: number): string => fileIn(kit.directory, fileName(offset, SUFFIX.snapshot));
    const withOpenTransaction = kit.fs.readFile(snapshot(1));
    await deleteBefore(log, 2);
    kit.kill(log);
    kit.fs.replaceFile(snapshot(1), withOpenTransaction);
    kit.fs.replaceFile(snapshot(2), '');
    expect(kit.open({}, { cleanShutdown: false, highWatermark: 3 }).lastStableOffset).toBe(3);
  });
});

test('a power failure after retention forgets no producer', async () => {
  const fs = new MemoryFileSystem({ simulateCrashes: true });
  const kit = new LogFixture(fs);
  await deleteBefore(logOf(kit, [kit.batch(['a'], PRODUCER), kit.batch(['b'])]), 1);
  for (let seed = 0; seed < 20; seed++) {
    const recovered = new LogFixture(fs.afterPowerLoss(new SeededRandom(seed))).open({}, { cleanShutdown: false });
    expect(recovered.producers).toMatchObject([{ producerId: 7 }]);
  }
});

test('recovery replaces a torn snapshot, so that retention and another crash forget no producer', async () => {
  const kit = new LogFixture();
  kit.kill(logOf(kit, [kit.batch(['a'], PRODUCER), kit.batch(['b'])]));
  kit.fs.replaceFile(fileIn(kit.directory, fileName(1, SUFFIX.snapshot)), '');
  const recovered = kit.open({}, { cleanShutdown: false, highWatermark: 2 });
  await deleteBefore(recovered, 1);
  kit.kill(recovered);
  expect(kit.open({}, { cleanShutdown: false }).producers).toMatchObject([{ producerId: 7 }]);
});
