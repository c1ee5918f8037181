import { expect, test } from '@jest/globals';
import { MemoryFileSystem, SeededRandom } from '../../base/index.ts';
import { CleanerFixture, contents } from './cleaner-fixture.ts';

const DELETE = { cleanupPolicy: { delete: true, compact: false } };

test.each([false, true])(
  'a crash during the first compaction loses nothing if the topic is no longer compacted; earlier checkpoint: %p',
  async (hasCheckpoint) => {
    const fs = new MemoryFileSystem({ simulateCrashes: true });
    const fixture = new CleanerFixture(fs);
    const log = fixture.open(DELETE);
    for (let value = 0; value < 30; value++) fixture.send(log, [`key=${value}`]);
    log.flush();
    if (hasCheckpoint) fixture.directory.checkpoint();
    log.config = { ...log.config, cleanupPolicy: { delete: false, compact: true } };
    const disks: MemoryFileSystem[] = [];
    fs.slowSync = () => void disks.push(fs.afterPowerLoss(new SeededRandom(disks.length)));
    await fixture.clean();
    const recovered = disks.map((disk) => contents(new CleanerFixture(disk).open(DELETE)));
    expect(new Set(recovered.map((lines) => lines.at(-1)))).toEqual(new Set(['29 key=29']));
    expect(new Set(recovered.map(({ length }) => length)).size).toBeGreaterThan(2);
  },
);
