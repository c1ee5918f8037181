import { expect, test } from '@jest/globals';
import { MemoryFileSystem, SeededRandom } from '../../base/index.ts';
import { append, LogFixture } from '../log-fixture.ts';

test.each(['flush', 'flushLater'] as const)(
  'after %s and a power loss, the records do not become those of a later topic of the same name',
  async (flush) => {
    const fs = new MemoryFileSystem({ simulateCrashes: true });
    const kit = new LogFixture(fs);
    const log = kit.open({}, { topicId: 'B'.repeat(22) });
    append(log, kit.batch(['of the deleted topic']));
    await kit.settled(Promise.resolve(log[flush]()));
    for (let seed = 0; seed < 20; seed++) {
      const after = new LogFixture(fs.afterPowerLoss(new SeededRandom(seed)));
      expect(() => after.open({}, { topicId: 'C'.repeat(22), cleanShutdown: false })).toThrow(
        'left by a deleted topic',
      );
    }
  },
);

test('a log stays online if its topic id is deleted before its first sync', () => {
  const kit = new LogFixture();
  const log = kit.open({}, { topicId: 'B'.repeat(22), makeFolder: true });
  append(log, kit.batch(['kept']));
  kit.fs.remove(`${kit.directory}/partition.metadata`);
  log.flush();
  expect([log.isOffline, log.recoveryPoint]).toEqual([false, 1]);
});
