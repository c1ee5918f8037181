/** The bootstrap address answers, but the advertised one does not, as behind a forwarded port. */
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import { systemClock } from '../../src/base/index.ts';
import { startCluster } from '../../src/test-kit/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { commandsFor } from '../support/client-command.ts';
import { consoleFor } from '../support/console.ts';
import { scriptsFor } from '../support/kafka-script.ts';

const cleanups: (() => unknown)[] = [];
afterEach(() => Promise.all(cleanups.splice(0).map(async (cleanup) => cleanup())));

async function advertising(kind: 'closed' | 'silent') {
  const server = createServer((socket) => socket.on('error', () => {}).resume()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const advertised = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { broker } = await startBrokerIn(
    { clock: systemClock },
    { 'advertised.listeners': `PLAINTEXT://${advertised}` },
  );
  cleanups.push(
    () => broker.close(),
    () => server.close(),
  );
  if (kind === 'closed') server.close();
  const bootstrapServers = `127.0.0.1:${broker.openPorts.get('PLAINTEXT')}`;
  const { run, json } = commandsFor(bootstrapServers);
  await json('topics create orders');
  return {
    bootstrapServers,
    run,
    advice: new RegExp(`advertises ${advertised}, which cannot be reached.*advertised.listeners`),
  };
}

test.each([
  ['consume orders', 'silent'],
  ['consume orders --follow --group g', 'closed'],
  ['produce orders', 'closed'],
  ['topics describe orders', 'closed'],
  ['groups', 'closed'],
] as const)('`%s` names a %s address and the config, long before its timeout', async (line, kind) => {
  const { run, advice } = await advertising(kind);
  const { code, err } = await run(`${line} --timeout 1h -X request.timeout.ms=3600000`, { input: 'x' });
  expect([code, err]).toEqual([1, expect.stringMatching(advice)]);
  expect(err).not.toContain('start a broker');
});

test('the console says the same', async () => {
  const { bootstrapServers, advice } = await advertising('closed');
  const { post } = await consoleFor(bootstrapServers);
  expect(await post('groups', '{}').then(JSON.stringify, String)).toMatch(advice);
});

test("a script warns once, and keeps trying as Apache Kafka's does", async () => {
  const { bootstrapServers, advice } = await advertising('closed');
  const { err } = await scriptsFor({ bootstrapServers })('consumer-groups --list --timeout 1000');
  expect(err.match(/^WARN .*/gm)).toEqual([expect.stringMatching(advice)]);
});

test('a command still waits for one broker that is away while others answer', async () => {
  const cluster = await startCluster({ brokers: 2 });
  cleanups.push(() => cluster.stop());
  const away = cluster.brokers[1]!.addFault({ api: 'ApiVersions', answer: false, times: 2 });
  await commandsFor(cluster.addresses[0]!).json('groups -X request.timeout.ms=1500');
  expect(away.count).toBe(2);
});
