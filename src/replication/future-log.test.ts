import { expect, test } from '@jest/globals';
import { systemClock } from '../base/index.ts';
import { append, LogFixture } from '../storage/log-fixture.ts';
import { discardIfUnusable } from './future-log.ts';

test('an empty copy gets the producers of its log again, because a crash may have lost their snapshot', async () => {
  const kit = new LogFixture();
  const log = kit.open();
  append(log, kit.batch(['a'], { producerId: 7, producerEpoch: 0, baseSequence: 0 }));
  log.flush();
  log.setHighWatermark(1);
  log.deleteRecordsBefore(1);
  const future = new LogFixture().open({}, { cleanShutdown: false, logStartOffset: 1 });
  await discardIfUnusable(future, log, { clock: systemClock, logger: kit.logger, isStopped: () => false });
  expect(future.producers).toMatchObject([{ producerId: 7 }]);
});
