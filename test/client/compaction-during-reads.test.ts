/** A key gets a new record after the end of a read, and compaction removes the old one before the reader reaches it. */
import { expect, test } from '@jest/globals';
import { systemClock } from '../../src/base/index.ts';
import { Client, networkTransport, parseBootstrapServers, readAllKeys } from '../../src/client/index.ts';
import { connectTcp } from '../../src/adapters/network/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';

/** Runs `consume`. Before each of its first fetches, `tea` gets a higher price, and the topic is compacted. */
async function consume(flags: string, { changes = 1, policy = 'compact' } = {}) {
  const kafka = await broker({
    topics: [{ name: 'prices', config: { 'cleanup.policy': policy, 'retention.ms': -1 } }],
  });
  await kafka.produce('prices', { key: 'cake', value: '0' }, { key: 'tea', value: '0' });
  let allowed = 0;
  let fetches = 0;
  let onRefusal = (): void => {};
  kafka.addFault(({ api }) => {
    if (api !== 'Fetch') return undefined;
    if (fetches < allowed) return void fetches++;
    onRefusal();
    return { error: 'NOT_LEADER_OR_FOLLOWER' };
  });
  const ran = commandsFor(kafka.bootstrapServers).run(`consume prices --format %k%v,${flags}`);
  for (let price = 1; price <= changes; price++) {
    await Promise.race([ran, new Promise<void>((refused) => (onRefusal = refused))]);
    await kafka.produce('prices', { key: 'tea', value: String(price) });
    await kafka.clock.advance('30 days');
    allowed++;
  }
  allowed = Infinity;
  return ran;
}

test.each([
  [' --catch-up', 'cake0,tea1,'],
  [' --catch-up --uncommitted', 'cake0,tea1,'],
  [' --catch-up --max 1', 'cake0,'],
])('consume%s prints %s', async (flags, out) => {
  expect(await consume(flags)).toEqual({ code: 0, out, err: '' });
});

test.each(['', ' --last 2', ' --until now'])('consume%s keeps its end, and names the partition', async (flags) => {
  const err = expect.stringContaining('Keys may be missing in prices-0');
  expect(await consume(flags)).toEqual({ code: 0, out: 'cake0,', err });
});

test('the end stays if the offsets have no gap', async () => {
  expect(await consume(' --catch-up', { policy: 'delete' })).toEqual({ code: 0, out: 'cake0,tea0,', err: '' });
});

test('the end moves five times, and then the command fails', async () => {
  expect(await consume(' --catch-up', { changes: 5 })).toEqual({ code: 0, out: 'cake0,tea5,', err: '' });
  const err = expect.stringContaining('keys may be missing in prices-0');
  expect(await consume(' --catch-up', { changes: 6 })).toEqual({ code: 1, out: 'cake0,', err });
});

test('readAllKeys, with which schemas and test records are read, continues after its range', async () => {
  const kafka = await broker({ topics: [{ name: 'prices', config: { 'cleanup.policy': 'compact' } }] });
  for (const value of ['0', '1']) await kafka.produce('prices', { key: 'tea', value });
  await kafka.clock.advance('30 days');
  const transport = networkTransport(parseBootstrapServers(kafka.bootstrapServers), connectTcp, 'client');
  const client = new Client({ transport, clock: systemClock });
  const values: string[] = [];
  for await (const records of readAllKeys(client, [{ topic: 'prices', partition: 0, offset: 0, end: 1 }]))
    values.push(...records.map(({ value }) => String(value)));
  client.close();
  expect(values).toEqual(['1']);
});
