/** What the store shows after a whole cluster has stopped or crashed. Heartbeats have their default interval. */
import assert from 'node:assert/strict';
import { describe, expect, test } from '@jest/globals';
import { RemoteSegments } from '../../../src/remote/remote-segments/index.ts';
import { REMOTE_METADATA_TOPIC } from '../../../src/replication/index.ts';
import { prepareTakeover, readStoreContents } from '../../../src/remote/restore/index.ts';
import { CreateTopics } from '../../../src/wire/messages/index.ts';
import { SimulatedClient, TOPIC } from './client.ts';
import { simulate, type Machine, type SimulatedCluster } from './cluster.ts';
import { TIERED_BROKER } from './remote-store.ts';

const configs = { ...TIERED_BROKER, 'remote.log.manager.task.interval.ms': '30000' };
const RUNNING = 'a cluster still writes';

const withClaim = (seed: number, scenario: (cluster: SimulatedCluster) => Promise<void>): Promise<void> =>
  simulate({ seed, configs }, async (cluster) => {
    await cluster.time.until('a broker writes heartbeats', () => cluster.store.objects.has('_cluster/heartbeat.json'));
    await scenario(cluster);
  });

const stopTogether = (cluster: SimulatedCluster, brokers: readonly Machine[] = cluster.brokers): Promise<unknown> =>
  Promise.all(brokers.map((broker) => cluster.down(broker)));

describe.each([1, 2, 3])('brokers that stop together (seed %i)', (seed) => {
  test('save the last offsets of all, and leave no heartbeat to wait for', () =>
    withClaim(seed, async (cluster) => {
      const { store, time } = cluster;
      const client = new SimulatedClient(cluster);
      await client.createTopic([[1], [2], [3]], { 'min.insync.replicas': '1' });
      for (const partition of [0, 1, 2]) await client.produce(partition, 'tea');
      store.fault = () => ({ delayMs: 30 });
      await stopTogether(cluster);
      const { snapshot } = await readStoreContents(new RemoteSegments(store, time.clock));
      assert(typeof snapshot === 'object');
      expect(snapshot.topics.find(({ name }) => name === TOPIC)?.partitions.map(({ end }) => end)).toEqual([1, 1, 1]);
      expect(snapshot.unavailable).toEqual([]);
      const waits: number[] = [];
      await prepareTakeover(store, time.clock, (ms) => waits.push(ms));
      expect(waits).toEqual([]);
    }));

  test('do not let a restore take the store from a broker that stays', () =>
    withClaim(seed, async (cluster) => {
      await stopTogether(
        cluster,
        cluster.brokers.filter(({ nodeId }) => nodeId !== seed),
      );
      await expect(prepareTakeover(cluster.store, cluster.time.clock, () => undefined)).rejects.toThrow(RUNNING);
    }));
});

test.each([
  [true, true],
  [false, true],
  [true, false],
  [false, false],
])(
  'a restore refuses the store of a cut-off broker after the others have stopped (together: %s, it wrote the snapshots: %s)',
  (areTogether, isWriter) =>
    withClaim(1, async (cluster) => {
      const { store, time, network, brokers, controller } = cluster;
      const writerId = cluster.image.topics.partition(REMOTE_METADATA_TOPIC, 0)?.leader;
      const cutOff = brokers.find(({ nodeId }) => (nodeId === writerId) === isWriter);
      assert(cutOff !== undefined);
      const others = brokers.filter((each) => each !== cutOff);
      await time.sleep(35_000);
      network.separate(
        cutOff.host,
        [...others, controller].map(({ host }) => host),
      );
      await time.sleep(12_000);
      if (areTogether) await stopTogether(cluster, others);
      else for (const broker of others) await cluster.down(broker);
      await expect(prepareTakeover(store, time.clock, () => undefined)).rejects.toThrow(RUNNING);
    }),
);

test('a restore refuses the store of brokers that have lost their controller and the writer of snapshots', () =>
  withClaim(1, async (cluster) => {
    const { store, time, brokers, controller } = cluster;
    const writerId = cluster.image.topics.partition(REMOTE_METADATA_TOPIC, 0)?.leader;
    await time.sleep(35_000);
    for (const node of [controller, ...brokers.filter(({ nodeId }) => nodeId === writerId)]) cluster.kill(node);
    await expect(prepareTakeover(store, time.clock, () => undefined)).rejects.toThrow(RUNNING);
  }));

test('a restore refuses the store of a cluster whose snapshot takes longer than a heartbeat may', () =>
  withClaim(1, async ({ store, time }) => {
    store.fault = ({ key }) => (key.includes('snapshot') ? { delayMs: 60_000 } : undefined);
    await expect(prepareTakeover(store, time.clock, () => undefined)).rejects.toThrow(RUNNING);
  }));

test('a stop warns if the store is too slow for the last snapshot', () =>
  withClaim(1, async (cluster) => {
    await cluster.time.sleep(1_000);
    cluster.store.fault = () => ({ delayMs: 20_000 });
    await stopTogether(cluster);
    expect(cluster.log.join()).toContain('the snapshot for `ottla restore` is not saved');
  }));

test('a restore refuses the store of a crashed cluster that starts during its wait', () =>
  withClaim(1, async (cluster) => {
    const { store, time, brokers } = cluster;
    for (const broker of brokers) cluster.kill(broker);
    const restart = time.sleep(15_000).then(() => Promise.all(brokers.map((broker) => cluster.up(broker))));
    await expect(prepareTakeover(store, time.clock, () => undefined)).rejects.toThrow(RUNNING);
    await restart;
  }));

test('after a quick rolling restart, the next heartbeat follows within its interval', () =>
  withClaim(1, async (cluster) => {
    const writerId = cluster.image.topics.partition(REMOTE_METADATA_TOPIC, 0)?.leader;
    const isWriter = ({ nodeId }: Machine): number => Number(nodeId === writerId);
    for (const broker of cluster.brokers.toSorted((one, other) => isWriter(one) - isWriter(other))) {
      await cluster.down(broker);
      await cluster.up(broker);
      await cluster.untilInSync();
    }
    const heartbeat = (): string => String(cluster.store.objects.get('_cluster/heartbeat.json')?.bytes);
    const before = heartbeat();
    await cluster.time.sleep(35_000);
    expect(heartbeat()).not.toBe(before);
  }));

test.each([
  [TOPIC, 'end offsets'],
  ['_schemas', 'schemas'],
])('while %s has no leader, the snapshot says that %s are unavailable', (name, part) =>
  withClaim(1, async (cluster) => {
    const { store, time, brokers } = cluster;
    const assignments = [{ partitionIndex: 0, brokerIds: [brokers[0].nodeId] }];
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
    await new SimulatedClient(cluster).send(1, CreateTopics, { topics, timeoutMs: 1_000, validateOnly: false });
    await cluster.down(brokers[0]);
    await time.sleep(35_000);
    expect((await readStoreContents(new RemoteSegments(store, time.clock))).snapshot).toMatchObject({
      unavailable: [part],
    });
  }),
);
