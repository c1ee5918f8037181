import { expect, test } from '@jest/globals';
import { broker } from '../kit/broker.ts';
import { commandsFor } from '../kit/client-command.ts';

test.each([
  ['topics empty orders', 'DeleteRecords'],
  ['groups reset billing -t orders --to latest --execute', 'ListOffsets'],
] as const)('`%s` does not continue with a topic that is created again between two attempts', async (line, api) => {
  const started = await broker({ topics: [{ name: 'orders', partitions: 2 }] });
  const { run, json } = commandsFor(started.bootstrapServers);
  const failing = started.addFault({ api, partition: 1, topic: 'orders', error: 'NOT_LEADER_OR_FOLLOWER' });
  const running = run(`${line} -X client.id=slow`);
  await failing.wait();
  const away = started.addFault({ api: 'Metadata', clientId: 'slow', close: 'before' });
  await away.wait();
  failing.remove();
  await json('topics delete orders');
  await json('topics create orders -p 2');
  await started.produce('orders', { partition: 1, value: 'new' });
  away.remove();
  expect(await running).toMatchObject({ code: 1, err: expect.stringContaining('created again') });
  expect(await started.records('orders')).toHaveLength(1);
});
