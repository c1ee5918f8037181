import { expect, test } from '@jest/globals';
import { Leaders, type LeadersOptions } from './leaders.ts';

test('the work for the end offsets of many topics grows linearly', async () => {
  const leaders = new Leaders({
    nodeId: 1,
    image: () => ({ topics: { partition: () => ({ leader: 2 }) } }),
    peers: { to: () => ({ send: () => Promise.resolve({ topics: [] }) }) },
  } as unknown as LeadersOptions);
  let reads = 0;
  const wanted = Array.from({ length: 1000 }, (_, index) => ({
    get topic() {
      reads++;
      return `topic-${index}`;
    },
    partition: 0,
  }));
  await Promise.all(wanted.map((each) => leaders.endOffset(each)));
  expect(reads).toBeLessThan(10 * wanted.length);
});
