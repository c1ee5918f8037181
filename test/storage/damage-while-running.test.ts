import { afterEach, describe, expect, test } from '@jest/globals';
import { MemoryFileSystem, systemClock } from '../../src/base/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { startBrokerIn, type RunningBroker } from '../support/broker-in.ts';
import { batchOf, client, createTopic, fetchFrom, produceTo } from '../support/broker.ts';

let running: RunningBroker;
afterEach(() => running.broker.close());

/** Produces three batches of two records, then overwrites a byte of the second. Returns the size of a batch. */
async function damagedTopic(valueBytes: number, position: number, byte: number): Promise<number> {
  const fs = new MemoryFileSystem();
  running = await startBrokerIn({ fs, clock: systemClock });
  const wire = await client(running);
  await createTopic(wire, 'orders');
  const batch = batchOf(['a'.repeat(valueBytes), 'b']);
  for (let i = 0; i < 3; i++) await produceTo(wire, 'orders', batch);
  const file = fs.open('/data/orders-0/00000000000000000000.log');
  file.write([Buffer.of(byte)], batch.length + position);
  file.close();
  return batch.length;
}

describe.each([
  ['a lower offset', 7, 1],
  ['a higher offset', 7, 3],
  ['a negative length', 8, 0xff],
  ['a length beyond the file', 8, 1],
  ['a slightly wrong length', 11, 60],
  ['another leader epoch', 15, 9],
  ['an unknown magic', 16, 7],
  ['an older magic', 16, 1],
])('a batch whose header gets %s while the broker runs', (_, position, byte) => {
  test('returns CORRUPT_MESSAGE, and the next batch stays readable', async () => {
    const batchBytes = await damagedTopic(10, position, byte);
    const wire = await client(running);
    expect((await fetchFrom(wire, 'orders', 2)).errorCode).toBe(ErrorCode.CORRUPT_MESSAGE);
    expect((await fetchFrom(wire, 'orders', 4)).records).toHaveLength(batchBytes);
  });

  test('is not served within a large response', async () => {
    await damagedTopic(100_000, position, byte);
    await expect(fetchFrom(await client(running), 'orders', 0)).rejects.toThrow();
    expect((await fetchFrom(await client(running), 'orders', 2)).errorCode).toBe(ErrorCode.CORRUPT_MESSAGE);
  });
});
