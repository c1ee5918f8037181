import { setImmediate as turn } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { MemoryFileSystem, SimulatedClock } from '../../base/index.ts';
import { CleanerFixture, contents } from '../compaction/cleaner-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';

const MAX_TURNS = 300;

/** A log whose syncs each take a turn. */
function slowLog(): { readonly fixture: CleanerFixture; readonly log: PartitionLog } {
  const fs = new MemoryFileSystem();
  const fixture = new CleanerFixture(fs, '/data', new SimulatedClock(undefined, (then) => void setImmediate(then)));
  const log = fixture.open();
  fixture.send(log, ['key=old']);
  fs.slowSync = (_, isBlocking) => (isBlocking ? undefined : turn());
  return { fixture, log };
}

test('a log that rolls faster than it syncs is compacted', async () => {
  const { fixture, log } = slowLog();
  fixture.send(log, ['key=new']);
  log.roll();
  const cleaning = fixture.clean();
  for (let turns = 0; turns < MAX_TURNS && contents(log)[0] === '0 key=old'; turns++) {
    fixture.send(log, [`other=${turns}`]);
    log.roll();
    await turn();
  }
  expect(contents(log)[0]).toBe('1 key=new');
  await cleaning;
});

test('a flush includes the active segment if that is rolled meanwhile', async () => {
  const { log } = slowLog();
  const flushing = log.flushLater();
  log.roll();
  await flushing;
  expect(log.recoveryPoint).toBe(1);
});
