import { expect, test } from '@jest/globals';
import { SimulatedClock } from '../base/index.ts';
import type { BrokerAccess } from '../client/index.ts';
import { shareLags } from './share-lags.ts';

const GROUPS = Array.from({ length: 100 }, (_, i) => String(i));
const RESPONSE = {
  groups: [
    { topics: [{ topicName: 'jobs', partitions: [{ partitionIndex: 0, errorCode: 0, startOffset: 1, lag: 2 }] }] },
  ],
};

/** Returns the groups with lags, and the simulated duration. */
async function scrape(maxOffsets: number, isDown: (groupId: string) => boolean) {
  const clock = new SimulatedClock();
  const request = (_: unknown, { groups }: { groups: [{ groupId: string }] }) =>
    new Promise((resolve) => isDown(groups[0].groupId) || resolve(RESPONSE));
  const access = { local: { request } } as unknown as BrokerAccess;
  let isDone = false;
  const lags = shareLags(GROUPS, maxOffsets, { clock, access }).finally(() => (isDone = true));
  for (; !isDone; clock.advance(50)) await new Promise(setImmediate);
  return { found: [...(await lags)].flatMap(([id, each]) => (each.length > 0 ? [id] : [])), ms: clock.elapsed() };
}

test('a scrape requests no further share groups once it has too many series', async () => {
  expect((await scrape(8, () => false)).found).toEqual(GROUPS.slice(0, 12));
});

test('share groups without a coordinator hide no others, and their timeouts do not add up', async () => {
  const { found, ms } = await scrape(Infinity, (id) => Number(id) < 60);
  expect(found).toEqual(GROUPS.slice(60));
  expect(ms).toBeLessThan(2_000);
});
