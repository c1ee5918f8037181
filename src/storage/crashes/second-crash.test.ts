import { expect, test } from '@jest/globals';
import { MemoryFileSystem, SeededRandom } from '../../base/index.ts';
import { CleanerFixture } from '../compaction/cleaner-fixture.ts';

test('deleted records stay deleted after a kill during the deletion of their segment and a power failure', async () => {
  const config = { cleanupPolicy: { delete: true, compact: false } };
  const fs = new MemoryFileSystem({ simulateCrashes: true });
  const kit = new CleanerFixture(fs);
  const log = kit.open(config);
  kit.send(log, ['a=1']);
  log.roll();
  kit.send(log, ['b=1']);
  await log.flushLater();
  log.deleteRecordsBefore(1);
  kit.directory.checkpoint();
  let killed = fs;
  fs.fault = (operation, path) => void (operation === 'rename' && path.endsWith('index') && (killed = fs.afterKill()));
  await kit.directory.enforceRetention(kit.clock.now());
  const second = new CleanerFixture(killed);
  second.open(config);
  second.directory.checkpoint();
  for (let seed = 0; seed < 20; seed++)
    expect(new CleanerFixture(killed.afterPowerLoss(new SeededRandom(seed))).open(config).logStartOffset).toBe(1);
});

test('a new log does not get the start offset of a deleted one after two kills', () => {
  const fs = new MemoryFileSystem({ simulateCrashes: true });
  const kit = new CleanerFixture(fs);
  const log = kit.open();
  kit.send(log, ['a=1']);
  log.deleteRecordsBefore(1);
  kit.directory.checkpoint();
  kit.directory.deleteLogs([log]).next();
  const killed = fs.afterKill();
  new CleanerFixture(killed).directory.openLog({ topic: 'orders', partition: 0, config: log.config, makeFolder: true });
  expect(new CleanerFixture(killed.afterKill()).open().logStartOffset).toBe(0);
});
