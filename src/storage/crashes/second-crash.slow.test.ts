import { expect, test } from '@jest/globals';
import { MemoryFileSystem, nextTurn, SeededRandom, systemClock } from '../../base/index.ts';
import { CleanerFixture } from '../compaction/cleaner-fixture.ts';
import { append, LogFixture, read, values } from '../log-fixture.ts';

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

test.each([
  ['in a segment', 4, 'abcd', false],
  ['before a roll', 4, 'abcd', true],
  ['of a whole segment', 3, 'abc', false],
])(
  'no batch of an interrupted truncation %s follows a new one after a power failure',
  async (_, offset, kept, rolls) => {
    const recovery = { cleanShutdown: false, isReplicated: true };
    const fs = new MemoryFileSystem({ simulateCrashes: true });
    const kit = new LogFixture(fs);
    const log = kit.open({ segmentBytes: 3 * kit.batch(['a']).length });
    for (const letter of 'abcdef') append(log, kit.batch([letter]));
    log.flush();
    const kills: MemoryFileSystem[] = [];
    fs.fault = (operation) => void (operation.startsWith('sync') && kills.push(fs.afterKill()));
    log.truncateTo(offset);
    await log.settled;
    const outcomes = new Set<string>();
    for (const killed of kills) {
      const second = new LogFixture(killed);
      const follower = second.open({}, recovery);
      follower.truncateTo(offset);
      if (rolls) follower.roll();
      append(follower, kit.batch(['X']), 1);
      await nextTurn(systemClock);
      second.endTurn();
      for (let seed = 0; seed < 40; seed++)
        outcomes.add(
          values(read(new LogFixture(killed.afterPowerLoss(new SeededRandom(seed))).open({}, recovery))).join(''),
        );
    }
    expect([...outcomes].sort()).toEqual([kept, `${kept}X`]);
  },
);
