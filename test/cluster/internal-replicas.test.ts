import { afterEach, expect, test } from '@jest/globals';
import { MemoryFileSystem, systemClock } from '../../src/base/index.ts';
import type { Broker } from '../../src/broker/index.ts';
import { clusterProperties, REMOTE_STORAGE } from '../../src/config/index.ts';
import { ConfigResourceType, type MetadataImage } from '../../src/metadata/index.ts';
import { AlterPartitionReassignments, FindCoordinator } from '../../src/wire/messages/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { controller, member } from '../support/quorum.ts';
import { createTopic } from '../support/requests.ts';
import { until } from '../support/until.ts';
import { WireClient } from '../support/wire-client.ts';

const COORDINATORS = ['__consumer_offsets', '__transaction_state', '__share_group_state'];
const INTERNAL = [...COORDINATORS, '__remote_log_metadata', '_schemas'];
const SMALL = {
  'offsets.topic.num.partitions': '2',
  'transaction.state.log.num.partitions': '2',
  'share.coordinator.state.topic.num.partitions': '2',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '2',
  [REMOTE_STORAGE]: 'memory',
};

const opened: Broker[] = [];
afterEach(async () => {
  for (const each of opened.splice(0)) await each.close({ handsOver: false });
});

async function createTopics(port: number, image: () => MetadataImage): Promise<void> {
  const wire = await WireClient.connect(port);
  for (const [keyType, key] of ['g', 't', 'g:AAAAAAAAAAAAAAAAAAAAAQ:0'].entries())
    await wire.request(FindCoordinator, 6, { keyType, coordinatorKeys: [key] });
  for (const name of ['_schemas', 'orders']) await createTopic(wire, name);
  wire.close();
  await until(() => INTERNAL.every((name) => image().topics.byName(name) !== undefined));
}

/** A node with both roles and all internal topics. */
async function combined(configs: Readonly<Record<string, string>> = {}) {
  const listeners = 'PLAINTEXT://127.0.0.1:0,CONTROLLER://localhost:0';
  const { broker, port } = await startBrokerIn({ clock: systemClock }, { ...SMALL, listeners, ...configs });
  opened.push(broker);
  const image = () => broker.image();
  await createTopics(port, image);
  const join = (id: number, own = {}) =>
    member(id, { port: broker.openPorts.get('CONTROLLER') ?? 0 }, { configs: { ...SMALL, ...own } });
  return { image, join };
}

const inSync = (image: MetadataImage, name: string): number =>
  Math.min(...(image.topics.byName(name)?.partitions.map(({ isr }) => isr.length) ?? [0]));
const replicasOf = (image: MetadataImage, name: string) =>
  image.topics.byName(name)?.partitions.map(({ replicas }) => replicas.join());
const minIsr = (image: MetadataImage, name: string) =>
  image.configs.of(ConfigResourceType.topic, name).get('min.insync.replicas');

test('the internal topics of a combined node get a replica on each broker that joins, up to three', async () => {
  const { image, join } = await combined();
  await join(2);
  await until(() => INTERNAL.every((name) => inSync(image(), name) === 2));
  await join(3);
  await join(4);
  await until(() => INTERNAL.every((name) => inSync(image(), name) === 3));
  expect(new Set(INTERNAL.flatMap((name) => replicasOf(image(), name)))).toEqual(new Set(['1,2,3']));
  expect(replicasOf(image(), 'orders')).toEqual(['1']);
}, 60_000);

test('a replication factor that the operator has set stays', async () => {
  const { image, join } = await combined({ 'offsets.topic.replication.factor': '1' });
  await join(2);
  await until(() => inSync(image(), '_schemas') === 2);
  expect(INTERNAL.map((name) => replicasOf(image(), name)?.[0])).toEqual(['1', '1,2', '1,2', '1', '1,2']);
}, 60_000);

test('a topic gets no second replica whose loss would stop its writes, and waits for the third', async () => {
  const { image, join } = await combined({ 'transaction.state.log.min.isr': '2' });
  await join(2);
  await until(() => inSync(image(), '_schemas') === 2);
  expect(replicasOf(image(), '__transaction_state')).toEqual(['1', '1']);
  await join(3);
  await until(() => inSync(image(), '__transaction_state') === 3);
}, 60_000);

test('a controller follows its own configs at its next start, with min.insync.replicas when the replicas are in sync', async () => {
  const fs = new MemoryFileSystem();
  const first = await controller({}, { fs });
  const configs = { ...SMALL, ...Object.fromEntries(clusterProperties(1)) };
  const { port } = await member(1, first, { configs });
  await createTopics(port, () => first.image());
  for (const id of [2, 3]) await member(id, first, { configs });
  expect(INTERNAL.map((name) => replicasOf(first.image(), name)?.[0])).toEqual(['1', '1', '1', '1', '1']);
  await first.close();

  const listeners = `CONTROLLER://127.0.0.1:${first.port}`;
  const second = await controller({ ...Object.fromEntries(clusterProperties(3)), listeners }, { fs });
  const image = () => second.image();
  await until(() => INTERNAL.every((name) => inSync(image(), name) === 3));
  await until(() => INTERNAL.slice(1, 4).every((name) => minIsr(image(), name) === '2'));
  expect(replicasOf(image(), '__share_group_state')).toEqual(['1,2,3', '1,2,3']);
}, 60_000);

test('min.insync.replicas also follows replicas that were added before the controller started', async () => {
  const [fs, name] = [new MemoryFileSystem(), '__transaction_state'];
  const first = await controller({}, { fs });
  const configs = { ...SMALL, ...Object.fromEntries(clusterProperties(1)) };
  const { port } = await member(1, first, { configs });
  await createTopics(port, () => first.image());
  await member(2, first, { configs });
  await (await member(3, first, { configs })).broker.close();
  const wire = await WireClient.connect(port);
  const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, replicas: [1, 2, 3] }));
  await wire.request(AlterPartitionReassignments, 0, { timeoutMs: 60_000, topics: [{ name, partitions }] });
  wire.close();
  await until(() => inSync(first.image(), name) === 2);
  await first.close();

  const listeners = `CONTROLLER://127.0.0.1:${first.port}`;
  const second = await controller({ ...Object.fromEntries(clusterProperties(3)), listeners }, { fs });
  await member(3, second, { configs });
  await until(() => minIsr(second.image(), name) === '2');
}, 60_000);
