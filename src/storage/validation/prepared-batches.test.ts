/** The clock and the config change between the preparation of a batch and its append. */
import { expect, test } from '@jest/globals';
import { append, LogFixture, read, values } from '../log-fixture.ts';

test('LogAppendTime is the time of the append, also if a large batch was checked earlier', async () => {
  const kit = new LogFixture();
  const log = kit.open({ messageTimestampType: 'LogAppendTime', compressionType: 'gzip' });
  const records = kit.batch(['x'.repeat(500_000)]);
  await log.preparationFor(records);
  kit.clock.advance(1_000);
  expect(append(log, records).logAppendTimeMs).toBe(kit.clock.now());
  kit.endTurn();
  expect(read(log).map((batch) => [batch.maxTimestamp, batch.isValid()])).toEqual([[kit.clock.now(), true]]);
});

test('a batch is stored although the codec of the new compression.type is not loaded', () => {
  const kit = new LogFixture();
  const log = kit.open();
  const records = kit.batch(['a']);
  expect(log.preparationFor(records)).toBeUndefined();
  log.config = { ...log.config, compressionType: 'zstd' };
  append(log, records);
  kit.endTurn();
  expect(values(read(log))).toEqual(['a']);
});
