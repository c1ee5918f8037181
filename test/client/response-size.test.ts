import { expect, test } from '@jest/globals';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';

const MIB = 1 << 20;

test.each([
  ['grow while they are slow', '', {}, true],
  ['stay small while the client is throttled', '', { throttle: 1 }, false],
  ['keep the limit of the user', ` -X fetch.max.bytes=${MIB}`, {}, false],
])('the responses for consume %s', async (_, flags, effect, grows) => {
  const kafka = await broker({ topics: [{ name: 'orders', partitions: 4 }] });
  for (const partition of [0, 1, 2, 3]) await kafka.produce('orders', { partition, value: 'x'.repeat(900_000) });
  const limits: number[] = [];
  kafka.addFault(({ api, body }) => {
    if (api !== 'Fetch') return false;
    limits.push(body['maxBytes'] as number);
    return { delay: '150 ms', ...effect };
  });
  const { out } = await commandsFor(kafka.bootstrapServers).run(`consume orders --format %p${flags}`);
  expect([...out].sort().join('').trim()).toBe('0123');
  expect([limits[0], Math.max(...limits) > MIB]).toEqual([MIB, grows]);
});
