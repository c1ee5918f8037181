import { expect, test } from '@jest/globals';
import { until } from '../../../test/kit/until.ts';
import { RecordingLogger, SimulatedClock, diskFileSystem } from '../../base/index.ts';
import { KeySet } from './key-set.ts';

test('the tokens that wait for one download are verified in several turns', async () => {
  const turns: (() => void)[] = [];
  const keys = new KeySet(
    { name: 'provider', send: async () => ({ status: 200, ok: true, text: '{"keys":[]}' }) },
    { refreshMs: 60_000, backoffMs: 100, maxBackoffMs: 100 },
    { clock: new SimulatedClock(0, (then) => turns.push(then)), files: diskFileSystem, logger: new RecordingLogger() },
  );
  let verdicts = 0;
  for (let count = 0; count < 40; count++) void keys.verify('no token').then(() => verdicts++);
  for (const expected of [16, 32, 40]) {
    await until(() => verdicts >= expected);
    expect(verdicts).toBe(expected);
    turns.shift()?.();
  }
});
