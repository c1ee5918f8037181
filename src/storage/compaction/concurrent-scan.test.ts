/** Coordinators load their state with a scan, while compaction and retention continue. */
import { expect, test } from '@jest/globals';
import type { PartitionLog } from '../partition-log.ts';
import { CleanerFixture, recordLines } from './cleaner-fixture.ts';

const KEYS = [...'abcdef'];

/** Each removes segments before `offset` from the log's list. */
const CHANGES: Record<string, (fixture: CleanerFixture, log: PartitionLog, offset: number) => unknown> = {
  merged(fixture, log, offset) {
    log.setHighWatermark(offset);
    return fixture.clean();
  },
  deleted(fixture, log, offset) {
    log.deleteRecordsBefore(offset);
    return log.deleteOldSegments(fixture.clock.now());
  },
};

test.each(Object.entries(CHANGES))('a scan skips no segment if earlier ones are %s meanwhile', async (_, change) => {
  for (const offset of [2, 3, 4]) {
    const fixture = new CleanerFixture();
    const log = fixture.open();
    for (const key of KEYS) {
      log.roll();
      fixture.send(log, [`${key}=1`]);
    }
    const lines: string[] = [];
    for (const batch of log.batches(0)) {
      lines.push(...recordLines([batch]));
      if (batch.baseOffset === offset) await change(fixture, log, offset);
    }
    expect(log.segmentCount).toBeLessThan(KEYS.length);
    expect(lines).toEqual(KEYS.map((key, at) => `${at} ${key}=1`));
  }
});
