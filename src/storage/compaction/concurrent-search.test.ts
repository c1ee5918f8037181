import { expect, jest, test } from '@jest/globals';
import { CleanerFixture, keyedRecords } from './cleaner-fixture.ts';

test.each(['timestamp', 'maximum'])(
  'a search by %s finds a record whose segment is replaced meanwhile',
  async (kind) => {
    const fixture = new CleanerFixture();
    const { clock } = fixture;
    const log = fixture.open({ fileDeleteDelayMs: 0 });
    const timestampMs = clock.now() + 1_000;
    fixture.send(log, ['a=1']);
    fixture.roll(log);
    const offset = fixture.send(log, [], { records: keyedRecords(['a=2'], timestampMs) });
    fixture.roll(log);
    await new Promise(setImmediate);
    const paused = new Promise<() => void>((resolve) => jest.spyOn(clock, 'endOfTurn').mockImplementationOnce(resolve));
    const search = kind === 'timestamp' ? log.offsetForTimestamp(timestampMs) : log.maxTimestampOffset();
    const resume = await paused;
    await fixture.clean();
    clock.advance(1);
    await new Promise(setImmediate);
    resume();
    expect(await search).toMatchObject({ offset });
  },
);
