import { setImmediate as turn } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { MemoryFileSystem, SeededRandom } from '../../base/index.ts';
import { CleanerFixture, contents, keyedRecords } from '../compaction/cleaner-fixture.ts';
import { append, LogFixture } from '../log-fixture.ts';
import { fileIn, fileName, SUFFIX } from '../segments/file-names.ts';

const TRANSACTION = { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true };

test('a torn marker below the log start offset leaves no open transaction', () => {
  const kit = new LogFixture();
  const log = kit.open();
  append(log, kit.batch(['a'], TRANSACTION), 0, 'coordinator');
  append(log, kit.marker(7, 0, 'COMMIT'), 0, 'coordinator');
  log.roll();
  append(log, kit.batch(['b']));
  log.writeQueued();
  kit.kill(log);
  for (const name of [fileName(0, SUFFIX.log), fileName(2, SUFFIX.snapshot)]) {
    const path = fileIn(kit.directory, name);
    kit.fs.replaceFile(path, kit.fs.readFile(path).subarray(0, -5));
  }
  const recovered = kit.open({}, { cleanShutdown: false, logStartOffset: 2, highWatermark: 3 });
  append(recovered, kit.batch(['c']));
  recovered.setHighWatermark(recovered.logEndOffset);
  expect(recovered.lastStableOffset).toBe(recovered.logEndOffset);
});

test('compaction waits for the sync of a marker whose segment is rolled meanwhile', async () => {
  const fs = new MemoryFileSystem({ simulateCrashes: true });
  const kit = new CleanerFixture(fs);
  const log = kit.open();
  kit.send(log, ['a=1']);
  kit.send(log, ['a=2'], TRANSACTION);
  log.roll();
  await log.flushLater();
  kit.marker(log, 7, 0, 'COMMIT', 1);
  fs.slowSync = async (path) => {
    await turn();
    if (path.includes('leader-epoch')) log.roll();
    if (path.endsWith(fileName(2, SUFFIX.log))) await new Promise(() => undefined);
  };
  kit.cleaner.start();
  for (let turns = 0; turns < 200; turns++) await turn();
  for (let seed = 0; seed < 20; seed++) {
    const lines = contents(new CleanerFixture(fs.afterPowerLoss(new SeededRandom(seed))).open());
    if (!lines.includes('2 COMMIT')) expect(lines).toContain('0 a=1');
  }
});

test('the time index of a segment with the timestamp 0 is not rebuilt', async () => {
  const fs = new MemoryFileSystem();
  const kit = new CleanerFixture(fs);
  kit.send(kit.open(), [], { records: keyedRecords(['a=1'], 0) });
  kit.open().roll();
  await kit.restart();
  const log = kit.open();
  const written: string[] = [];
  fs.fault = (operation, path) => void (operation === 'write' && written.push(path));
  await log.maxTimestampOffset();
  expect(written).toEqual([]);
});

test('a damaged timestamp in the last batch of a segment does not stop retention', async () => {
  const config = { cleanupPolicy: { delete: true, compact: false }, retentionMs: 1000 };
  const kit = new CleanerFixture();
  const log = kit.open(config);
  kit.send(log, ['a=1']);
  const inMaxTimestamp = log.sizeInBytes + 37;
  kit.send(log, ['b=1']);
  log.roll();
  await kit.restart();
  const path = fileIn(log.directory, fileName(0, SUFFIX.log));
  kit.fs.replaceFile(path, Buffer.from(kit.fs.readFile(path)).fill(64, inMaxTimestamp, inMaxTimestamp + 1));
  expect(kit.open(config).deleteOldSegments(kit.clock.now() + 2000)).toBe(1);
});
