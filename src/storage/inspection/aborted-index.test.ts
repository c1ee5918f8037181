import { expect, test } from '@jest/globals';
import type { FileSystem } from '../../base/index.ts';
import { CleanerFixture } from '../compaction/cleaner-fixture.ts';
import { verifyDirectory } from './index.ts';

function problemsIn(fs: FileSystem): string[] {
  const problems: string[] = [];
  Array.from(verifyDirectory(fs, '/data', ({ problem }) => problems.push(problem)));
  return problems;
}

/** One segment with two aborted transactions of two batches. */
function abortTwice(fixture: CleanerFixture) {
  const log = fixture.open({ segmentBytes: 10_000 });
  for (let baseSequence = 0; baseSequence < 4; baseSequence++) {
    fixture.send(log, ['key=aborted'], { producerId: 1, producerEpoch: 0, baseSequence, isTransactional: true });
    if (baseSequence % 2 === 1) fixture.marker(log, 1, 0, 'ABORT');
  }
  return log;
}

test('an index that recovery will write is no problem after a crash', () => {
  const fixture = new CleanerFixture();
  abortTwice(fixture);
  expect(problemsIn(fixture.fs)).toEqual([]);
});

test('an index may list transactions whose records were compacted, but must list the remaining ones', async () => {
  const fixture = new CleanerFixture();
  fixture.roll(abortTwice(fixture));
  await fixture.clean();
  fixture.directory.close();
  expect(problemsIn(fixture.fs)).toEqual([]);
  fixture.fs.remove(`/data/orders-0/${'0'.repeat(20)}.txnindex`);
  expect(problemsIn(fixture.fs)).toEqual(['does not list the transaction that was aborted at offset 5']);
});

test('an entry may start before the log, but not before the previous marker of its producer', () => {
  const fixture = new CleanerFixture();
  const log = fixture.open({ segmentBytes: 10_000 });
  for (const [baseSequence, result] of (['COMMIT', 'COMMIT', 'ABORT'] as const).entries()) {
    fixture.send(log, ['key=value'], { producerId: 1, producerEpoch: 0, baseSequence, isTransactional: true });
    fixture.marker(log, 1, 0, result);
    if (baseSequence === 0) fixture.roll(log);
  }
  log.deleteRecordsBefore(2);
  log.deleteOldSegments(0);
  fixture.directory.close();
  expect(problemsIn(fixture.fs)).toEqual([]);
  const file = fixture.fs.open(`/data/orders-0/${'2'.padStart(20, '0')}.txnindex`);
  file.write([Buffer.from([0])], 17);
  file.close();
  expect(problemsIn(fixture.fs)).toEqual(['lists a transaction that was not aborted at offset 6']);
});
