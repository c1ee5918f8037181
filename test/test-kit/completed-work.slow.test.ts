/** A function of a test broker resolves only when the work in the background has had its effect. */
import { afterEach, expect, test } from '@jest/globals';
import { nextTurn, systemClock } from '../../src/base/index.ts';
import { startCluster, type TestCluster } from '../../src/test-kit/index.ts';
import { ListGroups } from '../../src/wire/messages/index.ts';
import { batchOf, broker, client, deleteTopic, findCoordinator, produceTo } from '../support/broker.ts';
import { Clients, disconnectAll, PATIENT, send } from '../support/kafkajs-clients.ts';
import { until } from '../support/until.ts';

let cluster: TestCluster | undefined;
afterEach(async () => {
  await disconnectAll();
  await cluster?.stop();
});

const inEachPartition = (length: number, value = 'tea') =>
  Array.from({ length }, (_, partition) => ({ partition, value }));

test('reads see a transaction right after its commit', async () => {
  const started = await broker({ topics: [{ name: 'orders', partitions: 50 }] });
  const producer = await new Clients(started).producer({ transactionalId: 'till' });
  const commit = async (value: string): Promise<void> => {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'orders', messages: inEachPartition(50, value) });
    await transaction.commit();
  };
  await commit('tea');
  expect(await started.records('orders')).toHaveLength(50);
  await commit('coffee');
  await expect(started.waitForRecords('orders', 'coffee', { count: 0 })).rejects.toThrow(/coffee/);
});

test('a wait reads a recreated topic from its start', async () => {
  const started = await broker({ records: { orders: ['tea'] } });
  const recreatesAtTea = async ({ value }: { readonly value: unknown }): Promise<boolean> => {
    if (value !== 'tea') return true;
    await deleteTopic(await client(started), 'orders');
    await started.produce('orders', 'coffee');
    return false;
  };
  expect(await started.waitForRecords('orders', recreatesAtTea)).toMatchObject([{ value: 'coffee', offset: 0 }]);
});

test.each([
  ['for many partitions', {}, inEachPartition(1_000)],
  ['that needs recompression', { 'compression.type': 'gzip' }, inEachPartition(1, 'x'.repeat(300_000))],
])('clear deletes the records of a delayed request %s', async (_, config, messages) => {
  const started = await broker({ topics: [{ name: 'orders', partitions: messages.length, config }] });
  const delay = started.addFault({ api: 'Produce', delay: '1 min' });
  const sending = (await new Clients(started).producer()).send({ topic: 'orders', messages });
  await until(() => delay.count > 0);
  await started.clear();
  await sending;
  expect((await started.records('orders')).length).toBe(0);
});

test('the group coordinators are loaded after a reset', async () => {
  const groups = Object.fromEntries(Array.from({ length: 60 }, (_, i) => [`group-${i}`, { orders: 0 }]));
  const started = await broker({ topics: ['orders'], groups, config: { 'offsets.topic.num.partitions': 50 } });
  await started.reset();
  expect((await (await client(started)).request(ListGroups, 0, {})).groups).toHaveLength(60);
});

test('an advance right after the kill of its coordinator aborts a transaction', async () => {
  cluster = await startCluster({ topics: ['orders'], config: { 'transaction.state.log.num.partitions': 1 } });
  const producer = await new Clients(cluster).producer({ transactionalId: 'till' });
  await send(await producer.transaction(), 'orders', 'tea');
  await (await cluster.leader('__transaction_state')).kill();
  await cluster.clock.advance('2 min');
  expect(await cluster.waitForTransaction('till')).toBe('aborted');
}, 30_000);

test('an advance ends although the brokers are paused while they apply the retention', async () => {
  cluster = await startCluster({
    topics: [{ name: 'orders', partitions: 300 }],
    records: { orders: inEachPartition(300) },
  });
  const advanced = cluster.clock.advance('8 days');
  while (cluster.clock.ahead === 0) await nextTurn(systemClock);
  for (let turn = 0; turn < 6; turn++) await nextTurn(systemClock);
  for (const each of cluster.brokers) each.pause();
  await expect(advanced).resolves.toBeUndefined();
}, 30_000);

test('a new topic does not get the offsets of one whose deletion the coordinator has missed', async () => {
  cluster = await startCluster({
    records: { orders: ['tea'] },
    groups: { kitchen: { orders: 1 } },
    config: { 'offsets.topic.num.partitions': 1, 'broker.session.timeout.ms': 600_000 },
  });
  const coordinator = await cluster.leader('__consumer_offsets');
  coordinator.pause();
  await deleteTopic(await client(cluster.brokers.find(({ state }) => state === 'running')!), 'orders');
  await coordinator.kill();
  await coordinator.restart();
  const admin = await new Clients(cluster).admin();
  expect(await admin.fetchOffsets({ groupId: 'kitchen' })).toEqual([]);
  await cluster.produce('orders', 'coffee');
  await cluster.waitForReplicas(undefined, PATIENT);
  await expect(cluster.waitForZeroLag('kitchen', { topics: ['orders'], timeout: 0 })).rejects.toThrow(/unread records/);
  expect(await admin.fetchOffsets({ groupId: 'kitchen', topics: ['orders'] })).toMatchObject([
    { partitions: [{ offset: '-1' }] },
  ]);
}, 60_000);

test('an advance ends although the disk of the transaction coordinator has failed', async () => {
  const started = await broker({ topics: ['orders'] });
  const wire = await client(started);
  await findCoordinator(wire, 'transaction', 'till');
  started.addFault({ disk: 'write' });
  await produceTo(wire, 'orders', batchOf(['tea']));
  await expect(started.clock.advance('1 s')).resolves.toBeUndefined();
});
