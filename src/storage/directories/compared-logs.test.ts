import { expect, test } from '@jest/globals';
import { silentLogger } from '../../base/index.ts';
import { append, LogFixture } from '../log-fixture.ts';
import { ComparedLogs } from './compared-logs.ts';

test('a compared log is needed until a record of a later epoch is committed', () => {
  const kit = new LogFixture();
  const log = kit.open();
  const compared = new ComparedLogs({ fs: kit.fs, logger: silentLogger }, '/data');
  append(log, kit.batch(['before']), 1);
  compared.add(log, 1);
  append(log, kit.batch(['after']), 2);
  kit.endTurn();
  log.setHighWatermark(1);
  expect(compared.mayBeNeeded(log)).toBe(true);
  log.setHighWatermark(2);
  expect(compared.mayBeNeeded(log)).toBe(false);
});
