import { describe, expect, test } from '@jest/globals';
import { append, LogFixture, read, values } from '../log-fixture.ts';

/** Size of an offset gap that compaction may have left between two batches at the leader; too large for an index entry. */
const GAP = 2 ** 31 + 10;

describe.each([0, 5])(
  'a follower of a compacted log with a gap of more than 2^31 offsets after %i records',
  (first) => {
    test('keeps all records, also after a clean shutdown and after a crash', () => {
      for (const cleanShutdown of [true, false]) {
        const kit = new LogFixture();
        const config = { indexIntervalBytes: 1, cleanupPolicy: { delete: false, compact: true } };
        const log = kit.open(config);
        const sent = [...Array(first).keys(), GAP, GAP + 1, GAP + 2, 2 * GAP, 2 * GAP + 1];
        for (const offset of sent) append(log, kit.batch([String(offset)], { baseOffset: offset }), 0, 'replication');
        kit.endTurn();
        expect(values(read(log, { from: 0 }))).toEqual(sent.map(String));
        if (cleanShutdown) log.close();
        else kit.kill(log);
        // The gap remains after a change of cleanup.policy.
        const again = kit.open({ ...config, cleanupPolicy: { delete: true, compact: false } }, { cleanShutdown });
        expect(again.logStartOffset).toBe(0);
        expect(values(read(again, { from: 0 }))).toEqual(sent.map(String));
        expect(values(read(again, { from: GAP + 2 }))).toEqual(sent.slice(first + 2).map(String));
        expect(append(again, kit.batch(['next'])).baseOffset).toBe(2 * GAP + 2);
        again.close();
      }
    });
  },
);
