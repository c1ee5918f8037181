import { expect, test } from '@jest/globals';
import { MemoryFileSystem, SeededRandom } from '../../base/index.ts';
import { CleanerFixture } from '../compaction/cleaner-fixture.ts';

const TRANSACTION = { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true };
const DELETING = { cleanupPolicy: { delete: true, compact: false }, retentionMs: 1000, indexIntervalBytes: 1 };

const afterPowerLosses = (fs: MemoryFileSystem): MemoryFileSystem[] =>
  Array.from({ length: 100 }, (_, seed) => fs.afterPowerLoss(new SeededRandom(seed)));

test('a transaction stays closed after compaction has removed its marker', async () => {
  const fs = new MemoryFileSystem({ simulateCrashes: true });
  const kit = new CleanerFixture(fs);
  const log = kit.open({ deleteRetentionMs: 0, segmentBytes: 200 });
  kit.send(log, [`a=${'x'.repeat(100)}`]);
  kit.send(log, ['b=1'], TRANSACTION);
  kit.send(log, [`c=${'x'.repeat(100)}`]);
  kit.marker(log, 7, 1, 'ABORT');
  for (let round = 0; round < 4; round++) {
    kit.roll(log);
    await kit.clean();
  }
  for (const left of afterPowerLosses(fs)) {
    const recovered = new CleanerFixture(left).open();
    expect(recovered.lastStableOffset).toBe(recovered.logEndOffset);
  }
});

test('an expired segment that returns has its aborted transactions', async () => {
  const fs = new MemoryFileSystem({ simulateCrashes: true });
  const kit = new CleanerFixture(fs);
  const log = kit.open(DELETING);
  kit.send(log, ['a=1'], TRANSACTION);
  kit.marker(log, 7, 0, 'ABORT');
  kit.clock.advance(2000);
  kit.roll(log);
  await log.flushLater();
  kit.directory.checkpoint();
  const disks: MemoryFileSystem[] = [];
  fs.fault = (operation) => void (operation === 'sync directory' && disks.push(...afterPowerLosses(fs)));
  await kit.directory.enforceRetention(kit.clock.now());
  for (const left of disks) {
    const recovered = new CleanerFixture(left).open(DELETING);
    expect(recovered.abortedTransactions(0, 3)).toHaveLength(recovered.logStartOffset === 0 ? 1 : 0);
  }
});

test('young records do not expire after a power failure during a roll at the recovery point', async () => {
  const fs = new MemoryFileSystem({ simulateCrashes: true });
  const kit = new CleanerFixture(fs);
  const log = kit.open(DELETING);
  kit.send(log, ['a=old']);
  kit.send(log, ['b=old']);
  kit.clock.advance(2000);
  kit.send(log, ['c=young']);
  log.flush();
  kit.directory.checkpoint();
  const disks: MemoryFileSystem[] = [];
  fs.fault = (operation) => void (operation === 'sync' && disks.push(...afterPowerLosses(fs)));
  log.roll();
  await log.flushLater();
  for (const left of disks) expect(new CleanerFixture(left).open(DELETING).deleteOldSegments(kit.clock.now())).toBe(0);
});
