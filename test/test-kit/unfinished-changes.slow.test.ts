/** A test ends while brokers start or stop. Sessions are longer than a test may take, so a wait for one fails the test. */
import { createServer } from 'node:net';
import { afterEach, describe, expect, test } from '@jest/globals';
import { nextTurn, systemClock } from '../../src/base/index.ts';
import { startBroker, startCluster, type ClusterBroker, type TestCluster } from '../../src/test-kit/index.ts';

const running: { stop(): Promise<void> }[] = [];
afterEach(() => Promise.all(running.splice(0).map((each) => each.stop())));

async function start(config: Record<string, string> = {}): Promise<[TestCluster, ClusterBroker]> {
  const cluster = await startCluster({
    records: { orders: ['tea'] },
    config: { 'broker.session.timeout.ms': '600000', ...config },
  });
  running.push(cluster);
  return [cluster, await cluster.leader('orders')];
}

const killController = ({ controllers }: TestCluster): unknown => controllers[0]?.kill();

describe.each<[string, (cluster: TestCluster, broker: ClusterBroker) => unknown]>([
  ['without a controller', killController],
  ['behind a cut', (cluster, broker) => cluster.cut(broker)],
  ['beside a paused broker', ({ brokers }, broker) => brokers.find((other) => other !== broker)?.pause()],
])('the stop of a broker %s', (_, fault) => {
  test.each<[string, (cluster: TestCluster, broker: ClusterBroker) => Promise<void>, string]>([
    ['a reset', (cluster) => cluster.reset(), 'running'],
    ['the stop of the cluster', (cluster) => cluster.stop(), 'stopped'],
    ['a kill', (_, broker) => broker.kill(), 'stopped'],
  ])('ends with %s', async (_, end, state) => {
    const [cluster, broker] = await start();
    await fault(cluster, broker);
    const stopping = broker.stop();
    await nextTurn(systemClock);
    await Promise.all([stopping, end(cluster, broker)]);
    expect(broker.state).toBe(state);
  });
});

test('clear brings back a broker that was killed without a controller', async () => {
  const [cluster, broker] = await start();
  await killController(cluster);
  await broker.kill();
  await cluster.clear();
  expect(broker.state).toBe('running');
});

describe('a restart without a controller', () => {
  test.each<[string, (cluster: TestCluster, broker: ClusterBroker) => unknown, string]>([
    ['its return', ({ controllers }) => controllers[0]?.restart(), 'running'],
    ['a reset', (cluster) => cluster.reset(), 'running'],
    ['a kill', (_, broker) => broker.kill(), 'stopped'],
  ])('ends with %s', async (_, end, state) => {
    const [cluster, broker] = await start();
    await killController(cluster);
    await broker.kill();
    const restarting = broker.restart();
    await nextTurn(systemClock);
    await Promise.all([restarting, end(cluster, broker)]);
    expect(broker.state).toBe(state);
  });
});

test('a broker without a controlled shutdown restarts', async () => {
  const [, broker] = await start({ 'controlled.shutdown.enable': 'false' });
  await broker.restart();
  expect(broker.state).toBe('running');
});

test('no other program can take the ports of the schema registry and the metrics during a reset', async () => {
  const broker = await startBroker({ schemaRegistry: true, config: { 'ottla.metrics.listener': '127.0.0.1:0' } });
  running.push(broker);
  const urls = [`${broker.schemaRegistryUrl}/subjects`, `http://127.0.0.1:${broker.metricsPort}/live`];
  const taken = new Set<string>();
  let isDone = false;
  const reset = broker.reset().finally(() => (isDone = true));
  while (!isDone) {
    for (const url of urls) if (await canListen(Number(new URL(url).port))) taken.add(url);
    await nextTurn(systemClock);
  }
  await reset;
  expect([...taken]).toEqual([]);
  for (const url of urls) expect((await fetch(url)).status).toBe(200);
});

function canListen(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().on('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
