/** The remote storage of test brokers, and what commands, console and metrics show of it. */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { startBroker, startCluster, type TestBroker, type TestBrokerOptions } from '../../src/test-kit/index.ts';
import { commandsFor } from '../support/client-command.ts';
import { PATIENT } from '../support/kafkajs-clients.ts';
import { figure, getPage, parsePage } from '../support/metrics-page.ts';

jest.setTimeout(120_000);

const OPTIONS: TestBrokerOptions = {
  remoteStorage: true,
  config: { 'ottla.metrics.listener': '127.0.0.1:0', 'remote.log.manager.task.interval.ms': 3_600_000 },
  topics: [{ name: 'orders', config: { 'remote.storage.enable': true, 'local.retention.ms': 60_000 } }, 'plain'],
  records: { orders: ['a', 'b'] },
};

const running: TestBroker[] = [];
afterEach(() => Promise.all(running.splice(0).map((each) => each.stop())));

async function started<T extends TestBroker>(starting: Promise<T>): Promise<T> {
  running.push(await starting);
  return starting;
}

async function tiersOf(broker: TestBroker): Promise<unknown> {
  const { json } = commandsFor(broker.bootstrapServers);
  return (await json<{ partitions: unknown[] }>('topics describe orders')).partitions[0];
}

const valuesOf = async (broker: TestBroker): Promise<unknown[]> =>
  (await broker.records('orders')).map(({ value }) => value);

const metric = async ({ metricsPort }: TestBroker, line: string): Promise<number> =>
  figure(parsePage((await getPage(metricsPort, '/metrics')).body), line);

describe.each([
  ['a broker', startBroker],
  ['a cluster', startCluster],
])('%s with remoteStorage', (_, start) => {
  test('moves old records there when its clock advances, and still serves them', async () => {
    const broker = await started(start(OPTIONS));
    expect(await tiersOf(broker)).toMatchObject({ start: 0, end: 2, localStart: 0, remoteEnd: null });
    await broker.clock.advance('2 min');
    expect(await tiersOf(broker)).toMatchObject({ start: 0, end: 2, localStart: 2, remoteEnd: 2 });
    expect(await valuesOf(broker)).toEqual(['a', 'b']);
  });

  test('keeps remote records in snapshots and forks, and drops them with clear', async () => {
    const broker = await started(start(OPTIONS));
    await broker.clock.advance('2 min');
    const [snapshot, fork] = [await broker.snapshot(), await started(broker.fork())];
    await broker.clear();
    await broker.clock.advance('2 min');
    expect(await valuesOf(broker)).toEqual([]);
    expect(await valuesOf(fork)).toEqual(['a', 'b']);
    await broker.restore(snapshot);
    expect(await valuesOf(broker)).toEqual(['a', 'b']);
  });
});

describe('a fault of remote storage', () => {
  test.each(['unreachable', 'denied', 'full', 'slow'] as const)(
    '%s keeps records local until it ends',
    async (cause) => {
      const broker = await started(startBroker(OPTIONS));
      const fault = broker.addFault({ remoteStorage: cause });
      await broker.clock.advance('2 min');
      await fault.wait(1, PATIENT);
      expect(await tiersOf(broker)).toMatchObject({ localStart: 0, remoteEnd: null });
      expect(await valuesOf(broker)).toEqual(['a', 'b']);
      expect(await metric(broker, `ottla_remote_storage_failing{cause="${cause}"}`)).toBe(1);
      expect(await metric(broker, 'ottla_remote_copy_lag_segments{topic="orders"}')).toBe(1);
      fault.remove();
      await broker.clock.advance('2 min');
      expect(await tiersOf(broker)).toMatchObject({ localStart: 2, remoteEnd: 2 });
      expect(await metric(broker, `ottla_remote_storage_failing{cause="${cause}"}`)).toBe(0);
      expect(await metric(broker, 'ottla_remote_log_segments{topic="orders"}')).toBe(1);
    },
  );

  test('selects objects by topic, and only delays them with delay', async () => {
    const broker = await started(startBroker(OPTIONS));
    const other = broker.addFault({ remoteStorage: 'denied', topic: 'plain' });
    const late = broker.addFault({ remoteStorage: 'slow', delay: 5, topic: 'orders', partition: 0 });
    await broker.clock.advance('2 min');
    expect(await tiersOf(broker)).toMatchObject({ localStart: 2, remoteEnd: 2 });
    expect([other.count, late.count > 0]).toEqual([0, true]);
  });

  test('damaged fails reads of remote records', async () => {
    const broker = await started(startBroker(OPTIONS));
    await broker.clock.advance('2 min');
    broker.addFault({ remoteStorage: 'damaged' });
    await expect(valuesOf(broker)).rejects.toThrow('UNKNOWN_SERVER_ERROR');
    expect(await metric(broker, 'ottla_remote_errors_total{topic="orders",operation="fetch"}')).toBeGreaterThan(0);
  });

  test('is refused where it cannot work', async () => {
    const broker = await started(startBroker());
    expect(() => broker.addFault({ remoteStorage: 'full' })).toThrow('start the broker with remoteStorage: true');
    expect(() => broker.addFault({ remoteStorage: 'full', api: 'Fetch' })).toThrow('does not support api');
    const dataDir = join(tmpdir(), 'ottla-never-created');
    await expect(startBroker({ remoteStorage: true, dataDir })).rejects.toThrow('name a folder');
  });
});

test('the table of a topic and its page in the console show both tiers', async () => {
  const broker = await started(startBroker(OPTIONS));
  await broker.clock.advance('2 min');
  await broker.produce('orders', { value: 'c', timestamp: broker.clock.now() });
  const { run } = commandsFor(broker.bootstrapServers);
  expect((await run('topics describe orders')).out).toMatch(/END +REMOTE +LOCAL\n.* 3 +0-1 +2-2\n/);
  expect((await run('topics describe plain')).out).not.toContain('REMOTE');
  const url = await broker.openConsole();
  const response = await fetch(`${url}/api/topic`, {
    method: 'POST',
    headers: { 'x-ottla-session': '' },
    body: '{"topic":"orders"}',
  });
  expect(await response.json()).toMatchObject({ partitions: [{ tiers: { localStart: 2, remoteEnd: 2 } }] });
});

test('topics describe succeeds with a broker that is too old to report remote offsets', async () => {
  const broker = await started(startBroker({ ...OPTIONS, as: '3.8' }));
  const { run } = commandsFor(broker.bootstrapServers);
  const expected = { code: 0, out: expect.stringContaining('unknown'), err: expect.stringContaining('Kafka 3.9') };
  const whileLocal = await run('topics describe orders');
  await broker.clock.advance('2 min');
  expect([whileLocal, await run('topics describe orders')]).toEqual([expected, expected]);
});
