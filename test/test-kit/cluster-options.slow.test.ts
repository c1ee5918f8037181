/** The options of a test broker on a cluster, and what only a cluster has. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { afterEach, expect, test } from '@jest/globals';
import { silentLogger } from '../../src/base/index.ts';
import {
  matchers,
  startCluster,
  type TestCluster,
  type TestClusterOptions,
  type TestSecurity,
} from '../../src/test-kit/index.ts';
import { DescribeProducers, Metadata } from '../../src/wire/messages/index.ts';
import { broker, client } from '../support/broker.ts';
import { Clients, PATIENT, send } from '../support/kafkajs-clients.ts';

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

async function cluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  const started = await startCluster({ records: { orders: ['tea'] }, ...options });
  cleanups.push(() => started.stop());
  return started;
}

test('with security and an authorizer, clients sign in and need rights; replicas and helpers need none', async () => {
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:test',
  };
  const running = await cluster({
    security: true,
    users: { alice: 'secret' },
    groups: { kitchen: { orders: 1 } },
    config,
  });
  const { ca, username, password } = running.security as TestSecurity;
  await (await running.leader('orders')).kill();
  const owner = new Clients(running, { ssl: { ca }, sasl: { mechanism: 'plain', username, password } });
  await send(await owner.producer(), 'orders', 'cake');
  const alice = new Clients(running, {
    ssl: { ca },
    sasl: { mechanism: 'scram-sha-256', username: 'alice', password: 'secret' },
  });
  await expect(send(await alice.producer(), 'orders', 'pie')).rejects.toThrow(/authoriz/i);
  await expect((await alice.admin()).deleteTopics({ topics: ['orders'] })).rejects.toThrow(/authoriz/i);
  expect(await running.records('orders')).toHaveLength(2);
});

test('as an older release, it has transactions over several brokers', async () => {
  const running = await cluster({ as: '2.8', topics: [{ name: 'payments', partitions: 3 }] });
  expect(running.missing).toEqual([]);
  const transaction = await (await new Clients(running).producer({ transactionalId: 'till' })).transaction();
  await transaction.send({ topic: 'payments', messages: [0, 1, 2].map((partition) => ({ partition, value: '3' })) });
  await transaction.commit();
  await running.waitForRecords('payments', '3', { count: 3, ...PATIENT });
});

test('data on disk survives a kill and a new start, and its snapshots fit a cluster in memory', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'ottla-test-cluster-'));
  cleanups.push(() => rmSync(dataDir, { recursive: true }));
  const first = await cluster({ dataDir });
  await first.produce('orders', 'undone');
  await first.reset();
  await (await first.leader('orders')).kill();
  await first.produce('orders', 'cake');
  await first.stop();
  await expect(cluster({ dataDir, brokers: 2 })).rejects.toThrow('the data folder has replicas on broker 3');
  const snapshot = await (await cluster({ dataDir })).snapshot();
  const inMemory = await cluster();
  await inMemory.restore(snapshot);
  expect(await inMemory.records('orders')).toMatchObject([{ value: 'tea' }, { value: 'cake' }]);
  await expect((await broker()).restore(snapshot)).rejects.toThrow('cannot be restored on the nodes 1');
});

test('the schema registry keeps its URL when any broker is killed', async () => {
  const running = await cluster({ schemaRegistry: true });
  for (const each of running.brokers) {
    await each.kill();
    const response = await fetch(`${running.schemaRegistryUrl}/subjects/s${each.nodeId}/versions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', connection: 'close' },
      body: JSON.stringify({ schema: JSON.stringify({ type: 'fixed', name: 'Hash', size: each.nodeId }) }),
    });
    expect(await response.json()).toMatchObject({ id: each.nodeId });
    await running.clear();
  }
});

test('a fault of one broker leaves the others alone', async () => {
  const running = await cluster();
  running.brokers[1]?.addFault({ throttle: 7 });
  for (const each of running.brokers) await (await client(each)).request(Metadata, 12, { topics: [] });
  expect(running.requests()).toMatchObject(
    [0, 7, 0].map((throttleTimeMs, at) => ({ nodeId: at + 1, answer: { throttleTimeMs } })),
  );
  expect([running.requests(1).length, running.requests(0), running.transcript(0)]).toEqual([1, [], '']);
});

test('a cut between two brokers shrinks the ISR and keeps the leader; clear heals it', async () => {
  const running = await cluster({ config: { 'replica.lag.time.max.ms': 500 } });
  const leader = await running.leader('orders');
  running.cut(leader, (leader.nodeId % 3) + 1);
  await running.produce('orders', 'cake');
  expect(await running.leader('orders')).toBe(leader);
  await expect(running.waitForReplicas('orders', { timeout: 0 })).rejects.toThrow('orders-0');
  await running.clear();
  await leader.kill();
  expect(await running.records('orders')).toEqual([]);
  expect(() => running.cut(4)).toThrow('the cluster has no node 4');
});

test('a wait that cannot look, or has a wrong argument, is no verdict', async () => {
  const running = await cluster();
  await expect(running.waitForReplicas('ordres', { timeout: 0 })).rejects.toThrow('topic ordres does not exist');
  await expect(running.waitForGroup('kitchen', { size: 2 } as never)).rejects.toThrow('has no size');
  for (const each of running.brokers) await each.kill();
  await expect(matchers.toHaveRecord.call({ isNot: true }, running, 'orders')).rejects.toThrow(
    'after 0 ms: the condition cannot be checked, because no broker is available',
  );
  await running.clear();
  await running.produce('orders', 'cake');
  expect(await matchers.toHaveRecord.call({}, running, 'orders', 'cake')).toMatchObject({ pass: true });
});

test('a setting that could have no effect is refused, in the words of the options', async () => {
  await expect(cluster({ brokers: 1, config: { 'node.id': 7 } })).rejects.toThrow('leave out the config node.id');
  await expect(broker({ config: { 'log.dirs': '/unused' } })).rejects.toThrow(
    'the config log.dirs both set the data folder',
  );
  await expect(broker({ port: 1, config: { listeners: 'PLAINTEXT://127.0.0.1:0' } })).rejects.toThrow(
    'the option port and the config listeners',
  );
});

test('calls of produce share a producer id, also after a reset', async () => {
  const running = await cluster({ records: {}, topics: ['orders'] });
  const values = ['tea', 'milk', 'coffee'];
  await running.produce('orders', 'cola');
  await running.reset();
  for (const value of values) await running.produce('orders', value);
  expect(await running.records('orders')).toMatchObject(values.map((value) => ({ value })));
  const wire = await client(await running.leader('orders'));
  const { topics } = await wire.request(DescribeProducers, 0, { topics: [{ name: 'orders', partitionIndexes: [0] }] });
  expect(topics[0]?.partitions[0]?.activeProducers).toHaveLength(1);
});

test('a stopped cluster is freed', async () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  // Every node refers to the logger.
  const stoppedLogger = async (): Promise<WeakRef<object>> => {
    const logger = { ...silentLogger };
    const running = await startCluster({ records: { orders: ['tea'] }, logger });
    await (await running.leader('orders')).kill();
    await running.stop();
    return new WeakRef(logger);
  };
  // Caches of V8 and of modules can hold the objects of one run.
  const loggers = [await stoppedLogger(), await stoppedLogger(), await stoppedLogger()];
  const areAllKept = (): boolean => loggers.every((logger) => logger.deref() !== undefined);
  for (let tries = 0; tries < 10 && areAllKept(); tries++) {
    await sleep(50);
    collect();
  }
  expect(areAllKept()).toBe(false);
});
