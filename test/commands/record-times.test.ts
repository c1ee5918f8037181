/** The timestamps of records in `produce` and `consume`. */
import { describe, expect, test } from '@jest/globals';
import { broker, client } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { TransactionalClient } from '../support/transactional-client.ts';

describe('behind an open transaction', () => {
  async function start() {
    const started = await broker({ topics: [{ name: 'orders', config: { 'retention.ms': -1 } }] });
    const produce = (value: string) => started.produce('orders', { value, timestamp: Date.parse(value) });
    const open = new TransactionalClient(await client(started), 'open');
    await open.init();
    await produce('2020');
    await open.send('orders', ['open']);
    for (const year of ['2022', '2024']) await produce(year);
    return { started, open, ...commandsFor(started.bootstrapServers) };
  }

  test.each(['--until 2023-01-01T00:00:00Z', '--idle 1s'])('%s names the hidden records', async (flag) => {
    const { run } = await start();
    expect(await run(`consume orders ${flag}`)).toEqual({
      code: 0,
      out: '2020\n',
      err: expect.stringContaining('An open transaction hides'),
    });
  });

  test('--until before it has no note', async () => {
    const { run } = await start();
    expect(await run('consume orders --until 2019-01-01T00:00:00Z')).toEqual({ code: 0, out: '', err: '' });
  });

  test.each(['--from 2023-01-01T00:00:00Z', '--last 5 --from 2023-01-01T00:00:00Z', '--last 5 --offset 3'])(
    '%s prints no earlier records, before or after the commit',
    async (flags) => {
      const { started, open, run } = await start();
      const line = `consume orders ${flags}`;
      expect(await run(line)).toMatchObject({ code: 0, out: '' });
      const fetches = started.addFault({ api: 'Fetch', delay: 1 });
      const following = run(`${line} --follow --max 1`);
      await fetches.wait();
      await open.end(true);
      expect(await following).toMatchObject({ code: 0, out: '2024\n' });
    },
  );
});

test.each([
  [{}, true],
  [{ 'retention.ms': -1 }, false],
  [{ 'cleanup.policy': 'compact' }, false],
  [{ 'message.timestamp.type': 'LogAppendTime' }, false],
])('an old record for a topic with the configs %j is refused: %s', async (config, isRefused) => {
  const { run } = commandsFor((await broker({ topics: [{ name: 'orders', config }] })).bootstrapServers);
  const input = '{"key": "a", "value": "tea", "timestamp": 1600000000000}';
  const { code, err } = await run('produce orders --json', { input });
  expect([code, err.includes('beyond retention.ms')]).toEqual([Number(isRefused), isRefused]);
  expect((await run('consume orders')).out).toBe(isRefused ? '' : 'tea\n');
  expect(await run('produce orders --json --allow-expired', { input })).toMatchObject({ code: 0, err: '' });
});

test('produce says so if it cannot read the retention', async () => {
  const started = await broker({ topics: ['orders'] });
  started.addFault({ api: 'DescribeConfigs', error: 'TOPIC_AUTHORIZATION_FAILED' });
  const ran = await commandsFor(started.bootstrapServers).run('produce orders --json', {
    input: '{"value": "tea", "timestamp": 1600000000000}',
  });
  expect(ran).toMatchObject({ code: 1, err: expect.stringContaining('retention.ms of orders is unknown') });
});
