/** The producer, when a broker names the bad records of a batch. */
import { afterEach, expect, test } from '@jest/globals';
import { diskFileSystem, systemClock, systemRandom } from '../../src/base/index.ts';
import { createClient, Producer, type Client, type ProducerRecord } from '../../src/client/index.ts';
import { broker } from '../support/broker.ts';

let client: Client | undefined;
afterEach(() => client?.close());

/** A compacted topic refuses a record without a key. */
async function stage(count: number, isBad: (at: number) => boolean) {
  const own = await broker({ topics: [{ name: 'orders', config: { 'cleanup.policy': 'compact' } }] });
  const environment = { fs: diskFileSystem, clock: systemClock, random: systemRandom, environment: {} };
  client = await createClient(new Map([['bootstrap.servers', own.bootstrapServers]]), environment);
  const producer = new Producer(client);
  await producer.open('orders');
  const records = Array.from({ length: count }, (_, at): ProducerRecord => {
    const value = Buffer.from(String(at));
    return { topic: 'orders', key: isBad(at) ? null : value, value };
  });
  const stored = async (): Promise<number[]> => (await own.records('orders')).map(({ value }) => Number(value));
  return { own, producer, records, stored };
}

test('only the named records fail, and the others follow in their order without a search', async () => {
  const isBad = (at: number): boolean => at % 2 === 1;
  const { own, producer, records, stored } = await stage(400, isBad);
  const results = await producer.sendEach(records);
  const numbers = [...records.keys()];
  expect(results.map((each) => ('offset' in each ? each.offset : each.message))).toEqual(
    numbers.map((at) => (isBad(at) ? expect.stringMatching(/key.*INVALID_RECORD/) : at / 2)),
  );
  expect(await stored()).toEqual(numbers.filter((at) => !isBad(at)));
  expect(own.requests().filter(({ api }) => api === 'Produce').length).toBeLessThan(20);
});

test('a producer that stops at its first failure stores the records before it, and none after it', async () => {
  const { producer, records, stored } = await stage(10, (at) => at === 3 || at === 7);
  for (const [at, record] of records.entries()) producer.write(record, at);
  await expect(producer.flush()).rejects.toThrow('INVALID_RECORD');
  expect(producer.failure?.tag).toBe(3);
  expect(await stored()).toEqual([0, 1, 2]);
});
