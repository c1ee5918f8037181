import { expect, test } from '@jest/globals';
import { readNodeSettings } from '../broker/index.ts';
import type { Interceptor } from '../server/index.ts';
import { diagnosisOf } from './diagnosis.ts';

/** Only the API key of a Produce request. */
const PRODUCE = Buffer.from([0, 0]);

test.each([
  [3_000, []],
  [30_000, [expect.stringMatching(/^Since clients have sent 3000 Produce requests in a second.*lost-write/)]],
])('a burst of %d writes is handled, and the findings say if the checks have ended', async (count, messages) => {
  const { interceptor, findings } = diagnosisOf(readNodeSettings(new Map(), { wildcardHost: 'localhost' }), true);
  let handled = 0;
  const run = (() => void handled++) as unknown as Parameters<Interceptor>[2];
  for (let i = 0; i < count; i++) void interceptor?.(PRODUCE, {} as Parameters<Interceptor>[1], run);
  expect(handled).toBe(count);
  expect((await findings()).map(({ message }) => message)).toEqual(messages);
});
