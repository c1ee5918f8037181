/** A job that is cut short says exactly what is done. */
import { expect, test } from '@jest/globals';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { callsTo, consoleFor } from '../support/console.ts';

const linesOf = (records: readonly object[], separator = '\n'): string =>
  records.map((each) => JSON.stringify(each)).join(separator);

test.each([
  [{ 'max.message.bytes': '1000' }, 'Line 2: larger than max.message.bytes of orders (1000)'],
  [{ 'cleanup.policy': 'compact' }, 'Line 3: no key, which the compacted topic orders needs'],
])('an import into a topic with %j sends nothing if the topic would refuse a record', async (config, reason) => {
  const own = await broker({ topics: [{ name: 'orders', config }] });
  const file = linesOf([{ key: 'k', value: 'a' }, { key: 'k', value: 'b'.repeat(1_000) }, { value: 'c' }]);
  await expect(callsTo(await own.openConsole()).importFile('orders', file)).rejects.toThrow(
    `Nothing was sent. ${reason}`,
  );
  expect(await own.records('orders')).toEqual([]);
});

test.each([
  ['line', '\n'],
  ['record', ' '],
])('an import that fails in one partition names each %s without a confirmation', async (unit, separator) => {
  const own = await broker({ topics: [{ name: 'orders', partitions: 2 }] });
  own.addFault({ api: 'Produce', partition: 1, error: 'UNKNOWN_SERVER_ERROR' });
  const file = linesOf(
    [0, 1, 0, 1, 1, 1, 0].map((partition) => ({ partition, value: 'a' })),
    separator,
  );
  const { sent, failure } = await (await consoleFor(own.bootstrapServers)).importFile('orders', file);
  expect(failure).toContain(`These ${unit}s got no confirmation: 2, 4-6.`);
  expect([sent, (await own.records('orders')).length]).toEqual([3, 3]);
});

const letters = (length: number) =>
  Array.from({ length }, (_, at) => ({
    value: `${at} ${'x'.repeat(2_000)}`,
    headers: { 'dead-letter-topic': 'orders' },
  }));

test('after Ctrl-C, send-back has finished the records under way, and the next call sends the rest', async () => {
  const own = await broker({ topics: ['orders'], records: { dead: letters(2_500) } });
  const { run } = commandsFor(own.bootstrapServers);
  let interrupt = (): void => undefined;
  own.addFault({ api: 'Produce', topic: 'orders', when: () => (interrupt(), false), delay: '1 ms' });
  const first = await run('topics send-back dead --execute', { once: (_, listener) => (interrupt = listener) });
  const { length } = await own.records('orders');
  expect(first).toMatchObject({ code: 130, out: expect.stringContaining(`Sent ${length} records back.`) });
  expect(length).toBeLessThan(2_500);
  expect(await run('topics send-back dead --execute')).toMatchObject({ code: 0 });
  expect((await own.records('orders')).map(({ value }) => String(value))).toEqual(
    letters(2_500).map(({ value }) => value),
  );
});

test('a dead letter is sent again to a topic that was created again', async () => {
  const own = await broker({ topics: ['orders'], records: { dead: letters(1) } });
  const { run } = commandsFor(own.bootstrapServers);
  await run('topics send-back dead --execute');
  const { call, change } = callsTo(await own.openConsole());
  await change('planDeleteTopic', { topic: 'orders' });
  await call('createTopic', { topic: 'orders', configs: {} });
  expect((await run('topics send-back dead --execute')).out).toContain('Sent 1 record back.');
  expect((await run('topics send-back dead --execute')).out).toContain('sent back before');
});
