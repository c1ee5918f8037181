import { ZERO_UUID } from '../../../src/base/index.ts';
import { DeleteTopics } from '../../../src/wire/messages/index.ts';
import { Accidents } from './accidents.ts';
import { SimulatedClient, TOPIC } from './client.ts';
import { simulate, type SimulatedCluster } from './cluster.ts';
import { logOf, TIERED_BROKER } from './remote-store.ts';
import { Workload } from './workload.ts';

export const TIERED = { 'remote.storage.enable': 'true', 'retention.ms': '-1', 'local.retention.bytes': '1' };
const OBJECTS_PER_SEGMENT = 3;

/** The number of segments that the leaders know to be in remote storage. */
export const recordedSegments = ({ brokers }: SimulatedCluster): number =>
  brokers.reduce(
    (sum, { running }) =>
      sum +
      (running !== undefined && 'tiered' in running.node
        ? (running.node.tiered?.figures.topics.get(TOPIC)?.remoteSegments ?? 0)
        : 0),
    0,
  );

export const hasSegments = ({ store }: SimulatedCluster, count: number): boolean =>
  store.unfinishedUploads.size === 0 &&
  [...store.objects.keys()].filter((key) => key.startsWith(TOPIC)).length === OBJECTS_PER_SEGMENT * count;

export const untilNoOrphans = (cluster: SimulatedCluster): Promise<void> =>
  cluster.time.until('the store has only recorded segments', () => hasSegments(cluster, recordedSegments(cluster)));

export async function deleteTopic(cluster: SimulatedCluster): Promise<void> {
  const client = new SimulatedClient(cluster);
  const request = { topics: [{ name: TOPIC, topicId: ZERO_UUID }], topicNames: [], timeoutMs: 1_000 };
  while (cluster.image.topics.byName(TOPIC) !== undefined) {
    await client.send(client.anyBroker(), DeleteTopics, request, 6);
    await cluster.time.sleep(200);
  }
}

/** Runs the accidents of a seed with a failing store, checks all records, and deletes the topic, which must leave no object. */
export const runUnderLoad = (seed: number): Promise<void> =>
  simulate(
    { seed, configs: TIERED_BROKER, hasSlowDisks: seed % 3 !== 0, interrupts: seed % 5 !== 0 },
    async (cluster) => {
      const { store, random, time } = cluster;
      const failSometimes = (): void => {
        store.fault = () => ({
          delayMs: random.chance(5) ? random.below(5_000) : random.below(30),
          ...(random.chance(10) && { fail: 'unreachable', hasEffect: random.chance(50) }),
        });
      };
      const workload = new Workload(cluster);
      failSometimes();
      await workload.start(TIERED);
      const accidents = new Accidents(cluster, workload, { seed, minIsr: 2 });
      for (let left = 6; left > 0; left--) await accidents.any();
      await cluster.untilInSync();
      store.fault = undefined;
      await time.until('all replicas have records that are only remote', () =>
        cluster.brokers.every((broker) =>
          [0, 1].every((partition) => (logOf(broker, partition)?.localStartOffset ?? 0) > 0),
        ),
      );
      await time.sleep(6_000);
      await workload.verify();
      await untilNoOrphans(cluster);
      failSometimes();
      await deleteTopic(cluster);
      const broker = random.pick(cluster.brokers);
      cluster.kill(broker, { powerLoss: true });
      await cluster.up(broker);
      await time.until('the store is empty', () => hasSegments(cluster, 0));
    },
  );
