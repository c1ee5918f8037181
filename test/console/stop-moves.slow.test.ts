import { afterEach, expect, test } from '@jest/globals';
import { startCluster, type TestCluster } from '../../src/test-kit/index.ts';
import { commandsFor } from '../support/client-command.ts';
import { consoleFor } from '../support/console.ts';
import { until } from '../support/until.ts';

let cluster: TestCluster | undefined;
afterEach(() => cluster?.stop());

/** A console whose moves take hours. */
async function slowMoves() {
  cluster = await startCluster({ brokers: 2, config: { 'broker.session.timeout.ms': 600_000 } });
  const { json } = commandsFor(cluster.bootstrapServers);
  await json('topics create orders -p 1 -r 1');
  for (let n = 0; n < 12; n++) await cluster.produce('orders', { value: 'x'.repeat(600_000) });
  const { call } = await consoleFor(cluster.bootstrapServers);
  const run = async () => (await call('moves', {})).run!;
  async function start() {
    const goal = { kind: 'replicate', topic: 'orders', factor: 2 } as const;
    await call('startMoves', { goal, throttle: 1024, digest: (await call('planMoves', { goal })).digest });
    await until(async () => (await call('moves', {})).reassignments.length > 0);
    return run();
  }
  async function stop({ id }: { readonly id: string }) {
    await call('stopMoves', { id });
    await until(async () => (await run()).state !== 'running');
    return run();
  }
  return { cluster, json, run, start, stop };
}

test('Stop for a move that has ended leaves a later one running', async () => {
  const { run, start, stop } = await slowMoves();
  const first = await stop(await start());
  const second = await start();
  await expect(stop(first)).rejects.toThrow('has ended already');
  expect(await run()).toMatchObject({ state: 'running' });
  await stop(second);
});

test('Stop ends a move whose reassignments another client has cancelled', async () => {
  const { cluster, json, start, stop } = await slowMoves();
  const move = await start();
  await commandsFor(cluster.bootstrapServers).run('cluster reassignments --cancel');
  expect(await json('cluster reassignments')).toEqual([]);
  // The run sends this request while it waits for the new replicas to appear.
  const waiting = cluster.addFault({ api: 'DescribeCluster', delay: 1 });
  await until(() => waiting.count > 1);
  expect(await stop(move)).toMatchObject({ state: 'failed', reason: expect.stringMatching(/^stopped before/) });
});
