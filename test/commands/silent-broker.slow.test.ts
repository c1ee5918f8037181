/** A frozen broker accepts connections, and answers nothing. */
import { afterEach, expect, test } from '@jest/globals';
import { systemClock } from '../../src/base/index.ts';
import { Client, networkTransport, parseBootstrapServers } from '../../src/client/index.ts';
import { clientProgram } from '../../src/cli/client-commands.ts';
import { connectTcp } from '../../src/adapters/network/index.ts';
import { startCluster, type TestCluster } from '../../src/test-kit/index.ts';
import { commandsFor, onTerminal } from '../support/client-command.ts';
import { scriptsFor } from '../support/kafka-script.ts';
import { until } from '../support/until.ts';

let cluster: TestCluster;
afterEach(() => cluster.stop());

/** Resolves to the id of the last broker. */
async function start(): Promise<number> {
  cluster = await startCluster({ records: { orders: ['a'] }, groups: { a: { orders: 0 }, b: { orders: 0 } } });
  return cluster.brokers[2]!.nodeId;
}

test.each([
  'kafka-consumer-groups --reset-offsets --all-groups --all-topics --to-latest --execute',
  'kafka-streams-application-reset --application-id a --input-topics orders --shift-by 1',
  'consume orders --idle 100ms',
])('`%s` waits only once for a broker that does not answer', async (line) => {
  const nodeId = await start();
  const waits = cluster.addFault({ api: 'Metadata', nodeId, topic: 'orders', answer: false });
  cluster.addFault({ api: 'Metadata', nodeId, answer: false });
  const ran = line.startsWith('kafka-')
    ? await scriptsFor(cluster)(line.slice(6))
    : await commandsFor(cluster.bootstrapServers).run(line);
  expect([ran.code, waits.count]).toEqual([0, 1]);
});

test('a client asks such a broker again when it answers', async () => {
  const nodeId = await start();
  const transport = networkTransport(parseBootstrapServers(cluster.bootstrapServers), connectTcp, 'client');
  const client = new Client({ transport, clock: systemClock });
  cluster.addFault({ api: 'Metadata', nodeId, topic: 'orders', times: 1, answer: false });
  const asked = cluster.addFault({ api: 'Metadata', nodeId, topic: 'orders', delay: 0 });
  await until(() => client.newestMetadata(['orders']).then(() => asked.count > 0)).finally(() => client.close());
  expect(asked.count).toBeGreaterThan(0);
});

test('a command uses another bootstrap server while it waits for the first one', async () => {
  await start();
  cluster.brokers[0]!.addFault({ api: 'ApiVersions', answer: false });
  // With these limits, the first server has more time than the test.
  const created = await commandsFor(cluster.bootstrapServers).json(
    'topics create new --timeout 1h -X request.timeout.ms=3600000',
  );
  expect(created).toMatchObject([{ name: 'new' }]);
});

test('a plan does not count on a broker that has just frozen', async () => {
  await start();
  cluster.brokers[2]!.pause();
  const ran = await commandsFor(cluster.bootstrapServers).run('cluster balance -X request.timeout.ms=1000');
  expect(ran).toMatchObject({ code: 1, out: '', err: expect.stringContaining('is down') });
});

test.each([
  ['produce orders', 'Produce'],
  ['topics describe orders', 'ListOffsets'],
  ['groups reset a --to latest --execute', 'OffsetCommit'],
] as const)('`%s` tells a terminal once why it waits', async (line, api) => {
  await start();
  const failing = cluster.addFault({ api, error: 'REQUEST_TIMED_OUT' });
  const { code, err } = await onTerminal(
    async (terminal) => {
      const write = terminal.stderr.write.bind(terminal.stderr);
      const watched = (text: string): boolean => (text.includes('Still trying') && failing.remove(), write(text));
      Object.assign(terminal.stderr, { isTTY: true, write: watched });
      await clientProgram(terminal).parseAsync(`${line} -b ${cluster.bootstrapServers}`.split(' '), { from: 'user' });
    },
    { input: 'x' },
  );
  expect([code, err.match(/Still trying: .*REQUEST_TIMED_OUT/g)?.length]).toEqual([0, 1]);
});

test.each([
  ['REQUEST_TIMED_OUT', 1],
  ['CLUSTER_AUTHORIZATION_FAILED', 0],
] as const)(
  'if the search for a throttle gets %s, `cluster reassignments --cancel` exits with %d',
  async (error, code) => {
    await start();
    cluster.addFault({ api: 'DescribeConfigs', error });
    const ran = await commandsFor(cluster.bootstrapServers).run('cluster reassignments --cancel --timeout 2s');
    expect(ran).toMatchObject({ code, err: expect.stringContaining('a throttle is left is unknown') });
  },
);
