import { expect, test } from '@jest/globals';
import { append, LogFixture } from '../log-fixture.ts';

test('a log without readers, as that of a follower, forgets the transactions below its high watermark', () => {
  const kit = new LogFixture();
  const log = kit.open();
  append(log, kit.batch(['a'], { producerId: 8, producerEpoch: 0, baseSequence: 0, isTransactional: true }));
  append(log, kit.marker(8, 0, 'COMMIT'), 0, 'coordinator');
  log.setHighWatermark(1);
  expect(log.lastStableOffset).toBe(0);
  log.setHighWatermark(2);
  // Only a high watermark that goes back shows whether the transaction is still in memory.
  log.setHighWatermark(1);
  expect(log.lastStableOffset).toBe(1);
});

test('a log that was shortened after its shutdown forgets the transactions that were aborted in the lost part', () => {
  const kit = new LogFixture();
  const log = kit.open();
  append(log, kit.batch(['a'], { producerId: 8, producerEpoch: 0, baseSequence: 0, isTransactional: true }));
  append(log, kit.marker(8, 0, 'ABORT'), 0, 'coordinator');
  log.close();
  kit.fs.replaceFile(`${kit.directory}/00000000000000000000.log`, '');
  expect(kit.open({}, { recoveryPoint: 2 }).abortedTransactions(0, 2)).toEqual([]);
});
