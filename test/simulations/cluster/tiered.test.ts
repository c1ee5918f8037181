import assert from 'node:assert/strict';
import { describe, expect, jest, test } from '@jest/globals';
import { ZERO_UUID } from '../../../src/base/index.ts';
import type { StoreOperation } from '../../../src/object-store/index.ts';
import { DeleteTopics } from '../../../src/wire/messages/index.ts';
import { Accidents } from './accidents.ts';
import { SimulatedClient, TOPIC } from './client.ts';
import { simulate, type Machine, type SimulatedCluster } from './cluster.ts';
import { Workload } from './workload.ts';

jest.setTimeout(300_000);

/** Each seed is another run; set a higher number for a long search. */
const SEEDS = Number(process.env['OTTLA_TIERED_SEEDS'] ?? 1);
const FIRST_SEED = Number(process.env['OTTLA_TIERED_FIRST_SEED'] ?? 1);

const BROKER = {
  'ottla.remote.storage': 'memory',
  'remote.log.manager.task.interval.ms': '1000',
  'log.retention.check.interval.ms': '700',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '2',
};
const TIERED = { 'remote.storage.enable': 'true', 'retention.ms': '-1', 'local.retention.bytes': '1' };
const OBJECTS_PER_SEGMENT = 3;

function logOf({ running }: Machine, partition = 0) {
  const replica =
    running !== undefined && 'replicas' in running.node ? running.node.replicas.replica(TOPIC, partition) : -1;
  return typeof replica === 'number' ? undefined : replica.log;
}

/** The number of segments that the leaders know to be in remote storage. */
const recordedSegments = ({ brokers }: SimulatedCluster): number =>
  brokers.reduce(
    (sum, { running }) =>
      sum +
      (running !== undefined && 'tiered' in running.node
        ? (running.node.tiered?.figures.topics.get(TOPIC)?.remoteSegments ?? 0)
        : 0),
    0,
  );

const hasSegments = ({ store }: SimulatedCluster, count: number): boolean =>
  store.unfinishedUploads.size === 0 &&
  [...store.objects.keys()].filter((key) => key.startsWith(TOPIC)).length === OBJECTS_PER_SEGMENT * count;

const untilNoOrphans = (cluster: SimulatedCluster): Promise<void> =>
  cluster.time.until('the store has only recorded segments', () => hasSegments(cluster, recordedSegments(cluster)));

async function deleteTopic(cluster: SimulatedCluster): Promise<void> {
  const client = new SimulatedClient(cluster);
  const request = { topics: [{ name: TOPIC, topicId: ZERO_UUID }], topicNames: [], timeoutMs: 1_000 };
  while (cluster.image.topics.byName(TOPIC) !== undefined) {
    await client.send(client.anyBroker(), DeleteTopics, request, 6);
    await cluster.time.sleep(200);
  }
}

/** One partition, with a segment for each record. */
class Stage {
  readonly cluster: SimulatedCluster;
  readonly client: SimulatedClient;
  readonly sent: string[] = [];

  constructor(cluster: SimulatedCluster) {
    this.cluster = cluster;
    this.client = new SimulatedClient(cluster);
  }

  get leader(): Machine | undefined {
    const { brokers, image } = this.cluster;
    return brokers.find(({ nodeId }) => nodeId === image.topics.partition(TOPIC, 0)?.leader);
  }

  async create(configs: Readonly<Record<string, string>> = {}, replicas = [1, 2, 3]): Promise<void> {
    await this.client.createTopic([replicas], { ...TIERED, 'segment.index.bytes': '12', ...configs });
  }

  async produce(count = 3): Promise<void> {
    for (let left = count; left > 0; left--) {
      const value = `record ${this.sent.length} at ${this.cluster.time.clock.elapsed()}`;
      expect(await this.client.produce(0, value)).toMatchObject({ errorCode: 0 });
      this.sent.push(value);
    }
  }

  /** Waits until these brokers have only the last record on their disks. */
  untilTiered(brokers: readonly Machine[] = this.cluster.brokers): Promise<void> {
    return this.cluster.time.until('all closed segments are only remote', () =>
      brokers.every((broker) => (logOf(broker)?.localStartOffset ?? 0) >= this.sent.length - 1),
    );
  }

  async expectAllRecords(brokers: readonly Machine[] = this.cluster.brokers): Promise<void> {
    await this.cluster.time.sleep(2_000);
    for (const { nodeId } of brokers)
      expect((await this.client.read(nodeId, 0)).map(({ value }) => value)).toEqual(this.sent);
  }
}

const staged = (
  scenario: (stage: Stage, ...brokers: SimulatedCluster['brokers']) => Promise<void>,
  configs = {},
): Promise<void> =>
  simulate({ seed: 1, configs: { ...BROKER, ...configs } }, (cluster) =>
    scenario(new Stage(cluster), ...cluster.brokers),
  );

describe('a follower that is behind the local start of its leader', () => {
  test('starts after the remote records, with their leader epochs and producers', () =>
    staged(async (stage, one, two, three) => {
      const { cluster, client } = stage;
      await stage.create();
      await cluster.down(three);
      const idempotent = { producerId: 7, producerEpoch: 0, baseSequence: 0 };
      expect(await client.produce(0, 'once', idempotent)).toMatchObject({ errorCode: 0 });
      stage.sent.push('once');
      await client.moveLeadersTo(two.nodeId);
      await stage.produce();
      await stage.untilTiered([one, two]);
      await cluster.up(three);
      await cluster.untilInSync();
      cluster.kill(three, { powerLoss: true });
      await cluster.up(three);
      await cluster.untilInSync();
      expect(logOf(three)).toMatchObject({ logStartOffset: 0, localStartOffset: 3 });
      expect(logOf(three)?.tiers.epochs).toEqual(logOf(two)?.tiers.epochs);
      await client.moveLeadersTo(three.nodeId);
      await cluster.time.until('broker 3 leads', () => stage.leader === three);
      expect(await client.produce(0, 'once', idempotent)).toMatchObject({ errorCode: 0, baseOffset: 0 });
      await stage.expectAllRecords();
    }));

  test.each([
    ['false', 2],
    ['true', 5],
  ])('with follower.fetch.last.tiered.offset.enable=%s starts at offset %i', (isEnabled, offset) =>
    staged(
      async (stage, one, _, three) => {
        const { cluster } = stage;
        await cluster.untilInSync();
        await cluster.down(three);
        await stage.create({ 'local.retention.bytes': '300' });
        await stage.produce(6);
        await cluster.time.until(
          'the leader has copied all',
          () => recordedSegments(cluster) === 5 && logOf(one)?.localStartOffset === 2,
        );
        await cluster.up(three);
        await cluster.untilInSync();
        expect(logOf(three)?.localStartOffset).toBe(offset);
        await stage.expectAllRecords();
      },
      { 'follower.fetch.last.tiered.offset.enable': isEnabled },
    ),
  );
});

test('after an unclean election, no replica serves the remote records that the new leader lacks', () =>
  staged(
    async (stage, one, two) => {
      const { cluster } = stage;
      await stage.create({ 'unclean.leader.election.enable': 'true', 'min.insync.replicas': '1' }, [1, 2]);
      await stage.produce();
      await stage.untilTiered([one, two]);
      await cluster.down(two);
      await stage.produce(5);
      await stage.untilTiered([one]);
      await cluster.down(one);
      stage.sent.length = 3;
      await cluster.up(two);
      await stage.produce(7);
      await stage.untilTiered([two]);
      await cluster.up(one);
      await cluster.untilInSync();
      await stage.expectAllRecords([one, two]);
    },
    { 'unclean.leader.election.interval.ms': '1000' },
  ));

const MISHAPS = ['the store fails', 'the response is lost', 'the leader is killed', 'the leader stalls'] as const;
const COPY_STEPS = ['upload .log', 'put .indexes', 'put .rsm-manifest'];
const DELETE_STEPS = ['delete .rsm-manifest', 'delete .indexes', 'delete .log', 'abortUploads .log'];

/** Resolves when the mishap has happened at the next operation of this step, and the brokers are back. */
async function mishapAt(stage: Stage, step: string, mishap: (typeof MISHAPS)[number]): Promise<void> {
  const { cluster } = stage;
  const isStep = ({ name, key }: StoreOperation): boolean =>
    key.startsWith(TOPIC) && `${name} ${key.slice(key.lastIndexOf('.'))}` === step;
  let victim: Machine | undefined;
  cluster.store.fault = (operation) => {
    if (victim !== undefined || !isStep(operation)) return undefined;
    victim = stage.leader;
    assert(victim !== undefined, 'the partition has a leader');
    if (mishap === 'the leader is killed') cluster.kill(victim, { powerLoss: true });
    else if (mishap === 'the leader stalls') victim.running?.process.clock.pause();
    else return { fail: 'unreachable', hasEffect: mishap === 'the response is lost' };
    // The request reaches the store after the next leader has taken over.
    return { delayMs: 8_000 };
  };
  await cluster.time.until(`a broker reaches the step ${step}`, () => victim !== undefined);
  await cluster.time.sleep(9_000);
  if (mishap === 'the leader stalls') victim?.running?.process.clock.resume();
  else if (mishap === 'the leader is killed' && victim !== undefined) await cluster.up(victim);
  await cluster.untilInSync();
}

describe.each(MISHAPS)('if %s', (mishap) => {
  test('at each step of a copy, no record is lost and no object is left', () =>
    staged(async (stage) => {
      await stage.create();
      for (const step of COPY_STEPS) {
        await Promise.all([mishapAt(stage, step, mishap), stage.produce()]);
        await stage.untilTiered();
        await untilNoOrphans(stage.cluster);
        await stage.expectAllRecords();
      }
    }));

  test('at each step of a deletion, the deletion is completed', () =>
    staged(async (stage) => {
      const { cluster } = stage;
      await stage.create({ 'retention.bytes': '200' });
      for (const step of DELETE_STEPS) {
        await Promise.all([mishapAt(stage, step, mishap), stage.produce(4)]);
        await stage.untilTiered();
        await cluster.time.until(
          'retention has left two remote segments',
          () => hasSegments(cluster, 2) && recordedSegments(cluster) === 2,
        );
        const from = stage.sent.length - 3;
        const read = await stage.client.read(stage.leader?.nodeId ?? -1, 0, from);
        expect(read.map(({ value }) => value)).toEqual(stage.sent.slice(from));
      }
    }));
});

test('an upload that ends after its topic was deleted and its broker killed leaves no object', () =>
  staged(async (stage, one) => {
    const { cluster } = stage;
    await stage.create();
    cluster.store.fault = ({ name }) => (name === 'upload' ? { delayMs: 10_000 } : undefined);
    await stage.produce();
    await cluster.time.until('an upload is on its way', () => cluster.store.unfinishedUploads.size > 0);
    await deleteTopic(cluster);
    cluster.kill(one);
    await cluster.time.until(
      'the upload has ended',
      () => !hasSegments(cluster, 0) && cluster.store.unfinishedUploads.size === 0,
    );
    await cluster.time.until('the store is empty', () => hasSegments(cluster, 0));
  }));

describe('a tiered topic under load, with a failing store and one accident after another', () => {
  test.each(Array.from({ length: SEEDS }, (_, index) => FIRST_SEED + index))(
    'keeps exactly the acknowledged records, and leaves no object (seed %i)',
    (seed) =>
      simulate({ seed, configs: BROKER }, async (cluster) => {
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
      }),
  );
});
