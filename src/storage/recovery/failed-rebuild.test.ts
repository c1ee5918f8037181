import { describe, expect, test } from '@jest/globals';
import { FIELD } from '../../wire/records/index.ts';
import { append, LogFixture } from '../log-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';
import { fileIn, fileName, SUFFIX } from '../segments/file-names.ts';

const RETENTION_MS = 60_000;

/** The first segment has an old, aborted record, a batch with a damaged length, and recent batches with the abort marker. */
function damagedLog(kit: LogFixture, indexSuffix: string): PartitionLog {
  const config = { retentionMs: RETENTION_MS, indexIntervalBytes: 1 };
  const log = kit.open(config);
  append(log, kit.batch(['aborted'], { producerId: 1, producerEpoch: 0, baseSequence: 0, isTransactional: true }));
  append(log, kit.batch(['old']));
  const position = log.sizeInBytes;
  kit.clock.advance(2 * RETENTION_MS);
  for (const value of ['damaged', 'recent']) append(log, kit.batch([value]));
  append(log, kit.marker(1, 0, 'ABORT'), 0, 'coordinator');
  log.roll();
  append(log, kit.batch(['last']));
  log.close();
  const pathOf = (suffix: string): string => fileIn(kit.directory, fileName(0, suffix));
  const file = kit.fs.open(pathOf(SUFFIX.log));
  file.write([Buffer.from([0x7f])], position + FIELD.batchLength);
  file.close();
  kit.fs.replaceFile(pathOf(indexSuffix), Buffer.alloc(102, 0xff));
  return kit.open(config, { highWatermark: 6 });
}

describe('a damaged index that cannot be rebuilt, because its segment is damaged too', () => {
  test('lets retention use the modification time of the segment', () => {
    const kit = new LogFixture();
    const log = damagedLog(kit, SUFFIX.timeIndex);
    for (let checks = 0; checks < 2; checks++) expect(log.deleteOldSegments(kit.clock.now())).toBe(0);
    expect(log.deleteOldSegments(kit.clock.now() + RETENTION_MS + 1)).toBe(2);
  });

  test('fails each search by time instead of skipping the segment', async () => {
    const kit = new LogFixture();
    const log = damagedLog(kit, SUFFIX.timeIndex);
    for (let searches = 0; searches < 2; searches++) {
      const outcome = log.offsetForTimestamp(kit.clock.now()).catch((error: Error) => error.name);
      expect(await kit.settled(outcome)).toBe('CorruptSegmentError');
    }
  });

  test('fails each search for aborted transactions instead of finding none', () => {
    const log = damagedLog(new LogFixture(), SUFFIX.transactionIndex);
    for (let searches = 0; searches < 2; searches++) expect(() => log.abortedTransactions(0, 1)).toThrow('.log');
  });
});
