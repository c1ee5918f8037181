import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import { describe, expect, jest, test } from '@jest/globals';
import { MemoryStore, type StoreOperation } from '../../../src/adapters/object-store/index.ts';
import { RemoteSegments } from '../../../src/remote/remote-segments/index.ts';
import { prepareTakeover, readStoreContents } from '../../../src/remote/restore/index.ts';
import { AlterPartitionReassignments, DeleteRecords } from '../../../src/wire/messages/index.ts';
import { SimulatedClient, TOPIC } from './client.ts';
import { simulate, SimulatedCluster, type Machine } from './cluster.ts';
import { inflict } from './damage.ts';
import { logOf, TIERED_BROKER as BROKER } from './remote-store.ts';
import { DISASTERS, runDisasters } from './tiered-disasters.ts';
import { deleteTopic, hasSegments, recordedSegments, runUnderLoad, TIERED, untilNoOrphans } from './tiered-load.ts';

jest.setTimeout(300_000);

/** Each seed is another run; set a higher number for a long search. */
const SEEDS = Number(process.env['OTTLA_TIERED_SEEDS'] ?? 1);
const FIRST_SEED = Number(process.env['OTTLA_TIERED_FIRST_SEED'] ?? 1);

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

test('a new replica that starts after deleted records keeps its log after a kill', () =>
  staged(async (stage, leader, added) => {
    const { cluster, client } = stage;
    await stage.create({ 'local.retention.bytes': '-2' }, [leader.nodeId]);
    await stage.produce();
    const partitions = [{ partitionIndex: 0, offset: 1, replicas: [leader.nodeId, added.nodeId] }];
    const request = { topics: [{ name: TOPIC, partitions }], timeoutMs: 1_000 };
    await client.send(leader.nodeId, DeleteRecords, request);
    await client.send(leader.nodeId, AlterPartitionReassignments, request);
    await cluster.time.until('the replica has all records', () => logOf(added)?.writtenEndOffset === 3);
    cluster.kill(added);
    await cluster.up(added);
    await cluster.untilInSync();
    expect(cluster.log.filter((line) => line.includes('has lost records'))).toEqual([]);
  }));

test('an upload is slow, unless a later segment waits', () =>
  staged(async (stage, leader) => {
    const { store, time } = stage.cluster;
    const endsMs: number[] = [];
    store.fault = ({ name }) => void (name === 'upload' && endsMs.push(time.clock.elapsed()));
    await stage.create({ 'max.message.bytes': '20000000' }, [leader.nodeId]);
    const large = 'x'.repeat(16 * 2 ** 20);
    await Promise.all(['small', large, large].map((value) => stage.client.produce(0, value)));
    await stage.client.produce(0, 'closes the third segment');
    await time.until('three segments are uploaded', () => endsMs.length === 3);
    const [first = NaN, second = NaN, last = NaN] = endsMs;
    expect(second - first).toBeLessThan(100);
    expect(last - second).toBeGreaterThan(200);
  }));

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

test('after an unclean election within a remote segment, a follower gets in sync with a leader that has no local record', () =>
  staged(
    async (stage, one, two) => {
      const { cluster } = stage;
      const unclean = { 'unclean.leader.election.enable': 'true', 'min.insync.replicas': '1' };
      await stage.create({ ...unclean, 'segment.index.bytes': '1200', 'local.retention.ms': '5000' }, [1, 2]);
      await stage.produce(2);
      await cluster.down(two);
      await stage.produce(3);
      await cluster.time.until('one segment has all records', () => logOf(one)?.localStartOffset === 5);
      await cluster.down(one);
      stage.sent.length = 2;
      await cluster.up(two);
      await cluster.time.until('the new leader has no local record', () => logOf(two)?.localStartOffset === 2);
      await cluster.up(one);
      await cluster.untilInSync();
      await stage.expectAllRecords([one, two]);
    },
    { 'unclean.leader.election.interval.ms': '1000' },
  ));

test('a follower without local records that has lost its leader epochs and its high watermark gets in sync again', () =>
  staged(async (stage, _, two) => {
    const { cluster } = stage;
    await stage.create({ 'local.retention.ms': '1000' });
    await stage.produce();
    await cluster.time.until('the follower has no local record', () => logOf(two)?.localStartOffset === 3);
    const folder = logOf(two)?.directory ?? '';
    await cluster.down(two);
    for (const file of [`${folder}/leader-epoch-checkpoint`, `${dirname(folder)}/replication-offset-checkpoint`])
      two.fs.remove(file);
    await cluster.up(two);
    await cluster.untilInSync();
    await stage.expectAllRecords();
  }));

test.each(['a repaired log', 'deleted producer snapshots'] as const)(
  'a follower with %s knows the producers and leader epochs of its remote records again',
  (damage) =>
    staged(async (stage, one, two) => {
      const { cluster, client } = stage;
      await stage.create();
      await client.produce(0, 'once', { producerId: 7, producerEpoch: 0, baseSequence: 0 });
      stage.sent.push('once');
      await stage.produce();
      await stage.untilTiered();
      const folder = logOf(two)?.directory ?? '';
      await cluster.down(two);
      if (damage === 'a repaired log') inflict(damage, cluster, two.fs);
      else for (const name of two.fs.list(folder)) if (name.endsWith('.snapshot')) two.fs.remove(`${folder}/${name}`);
      await cluster.up(two);
      await cluster.untilInSync();
      expect(logOf(two)?.producers).toMatchObject([{ producerId: 7 }]);
      expect(logOf(two)?.tiers.epochs).toEqual(logOf(one)?.tiers.epochs);
    }),
);

test.each([false, true])(
  'a restore refuses the store of a cluster with one broker left (restarted: %s)',
  (isRestarted) =>
    staged(async ({ cluster }, one, two, three) => {
      const { store, time } = cluster;
      await time.sleep(6_000);
      const holder = cluster.image.topics.partition('__remote_log_metadata', 0)?.leader;
      const last = [one, two, three].find(({ nodeId }) => nodeId !== holder);
      assert(last !== undefined);
      for (const broker of [one, two, three]) if (broker !== last) await cluster.down(broker);
      if (isRestarted) await cluster.down(last).then(() => cluster.up(last));
      await time.sleep(2_000);
      await expect(prepareTakeover(store, time.clock, () => undefined)).rejects.toThrow('a cluster still writes');
    }),
);

test('a broker that starts while the metadata have no leader reports that remote storage fails', () =>
  staged(async ({ cluster }, one) => {
    await cluster.time.sleep(6_000);
    for (const broker of cluster.brokers) await cluster.down(broker);
    await cluster.up(one);
    await cluster.time.until('it warns', () => cluster.log.join().includes('is not claimed while'));
    expect(cluster.image.topics.partition('__remote_log_metadata', 0)?.leader).toBe(-1);
  }));

test('a restore refuses the store of copied folders whose metadata have no leader', () =>
  simulate({ seed: 1, configs: BROKER, filesId: 'original' }, async (cluster) => {
    const { store, time } = cluster;
    await time.sleep(6_000);
    for (const machine of [...cluster.brokers, cluster.controller]) await cluster.down(machine);
    const copy = new SimulatedCluster({ seed: 2, configs: BROKER, filesId: 'copy' }, cluster);
    copy.controller.fs = cluster.controller.fs.copy();
    copy.brokers[0].fs = cluster.brokers[0].fs.copy();
    await copy.up(copy.controller);
    await copy.up(copy.brokers[0]);
    await time.sleep(40_000);
    await expect(prepareTakeover(store, time.clock, () => undefined)).rejects.toThrow('a cluster still writes');
  }));

test('the snapshot that a mistaken start of a backup has replaced restores the records of the original', () =>
  staged(async (stage) => {
    const { cluster } = stage;
    const { store, time } = cluster;
    const machines = [...cluster.brokers, cluster.controller];
    await stage.create();
    await stage.produce();
    await stage.untilTiered();
    const backup = machines.map(({ fs }) => fs.copy());
    await stage.produce(5);
    await stage.untilTiered();
    for (const machine of machines) cluster.kill(machine);
    for (const [index, machine] of machines.entries()) machine.fs = backup[index] ?? machine.fs;
    await cluster.start();
    stage.sent.length = 3;
    await stage.client.produce(0, 'a mistake', { timestampMs: 1 });
    await stage.produce();
    await stage.untilTiered();
    const name = /"since":(\d+)/.exec(String(store.objects.get('_cluster/claim.json')?.bytes))?.[1];
    const chosen = new Date(Number(name)).toISOString().replaceAll(':', '-');
    const { partitions } = await readStoreContents(new RemoteSegments(store, time.clock), chosen);
    expect(partitions).toMatchObject([{ end: 7, epochs: [{ epoch: 0 }], segments: { length: 7 } }]);
  }));

test('a broker with another location neither uploads nor deletes its local segments, and says why', () =>
  staged(async (stage, one, two, three) => {
    const { cluster, client } = stage;
    await cluster.time.sleep(2_000);
    await cluster.down(three);
    three.store = new MemoryStore(cluster.time.clock);
    await cluster.up(three);
    await stage.create({}, [3, 1, 2]);
    await stage.produce();
    await cluster.time.until('broker 3 warns', () => cluster.log.join().includes('give all brokers the same location'));
    expect([three.store.objects.size, logOf(one)?.localStartOffset]).toEqual([0, 0]);
    await client.moveLeadersTo(one.nodeId);
    await stage.untilTiered([one, two]);
    await stage.expectAllRecords();
  }));

test('an older copy of the store that is swapped in during a heartbeat gets no segments', () =>
  staged(async (stage) => {
    const { cluster } = stage;
    const { store, time } = cluster;
    await stage.create();
    await stage.produce();
    await stage.untilTiered();
    const older = new Map(store.objects);
    await stage.produce();
    await stage.untilTiered();
    store.fault = ({ name, key }) => {
      if (name !== 'put' || key !== '_cluster/heartbeat.json') return undefined;
      store.objects.clear();
      for (const [olderKey, object] of older) store.objects.set(olderKey, object);
      return (store.fault = undefined);
    };
    await time.until('the store is swapped', () => store.fault === undefined);
    // A broker's last check of the store is valid for this time.
    await time.sleep(1_000);
    await stage.produce();
    await time.sleep(10_000);
    expect([hasSegments(cluster, 2), cluster.log.join().includes('is an older copy')]).toEqual([true, true]);
    store.objects.delete('_cluster/heartbeat.json');
    await stage.untilTiered();
  }));

test('a segment that is lost in an outage which begins during a heartbeat is uploaded again', () =>
  staged(async (stage) => {
    const { cluster } = stage;
    const { store, time } = cluster;
    await time.until('a heartbeat is written', () => store.objects.has('_cluster/heartbeat.json'));
    const writer = cluster.image.topics.partition('__remote_log_metadata', 0)?.leader ?? -1;
    await stage.create({ 'local.retention.bytes': '-2' }, [writer]);
    await stage.produce(2);
    await time.until('a segment is uploaded', () => recordedSegments(cluster) === 1);
    await time.sleep(5_000);
    const lost = [...store.objects.keys()].find((key) => key.endsWith('.log')) ?? '';
    let isAway = false;
    store.fault = ({ name, key }) => {
      isAway ||= name === 'put' && key === '_cluster/heartbeat.json';
      return isAway && !cluster.log.join().includes('remote storage fails') ? { fail: 'unreachable' } : undefined;
    };
    expect(store.objects.delete(lost)).toBe(true);
    await time.sleep(10_000);
    expect([isAway, store.objects.has(lost)]).toEqual([true, true]);
  }));

describe('a store that has lost segments whose records are still on the disks', () => {
  async function uploaded(stage: Stage): Promise<void> {
    await stage.create({ 'local.retention.bytes': '-2', 'local.retention.ms': '20000', 'min.insync.replicas': '1' });
    await stage.produce(4);
    await stage.cluster.time.until('three segments are uploaded', () => recordedSegments(stage.cluster) === 3);
    await stage.cluster.time.sleep(2_000);
  }

  function lose({ store }: SimulatedCluster, suffix: string): void {
    for (const key of store.objects.keys())
      if (key.startsWith(TOPIC) && key.endsWith(suffix)) store.objects.delete(key);
  }

  test.each(['.log', '.indexes', '.rsm-manifest', ''])(
    'gets "%s" from another replica if the broker of the first upload is gone',
    (suffix) =>
      staged(async (stage, one, ...others) => {
        await uploaded(stage);
        lose(stage.cluster, suffix);
        await stage.cluster.down(one);
        await stage.untilTiered(others);
        await stage.expectAllRecords(others);
      }),
  );

  test('gets each of them once if that broker runs', () =>
    staged(async (stage) => {
      await uploaded(stage);
      const uploads: string[] = [];
      const { store } = stage.cluster;
      const lost = [...store.objects.keys()].filter((key) => key.endsWith('.log'));
      store.fault = ({ name, key }) => void (name === 'upload' && lost.includes(key) && uploads.push(key));
      lose(stage.cluster, '.log');
      await stage.untilTiered();
      expect(uploads).toEqual(lost);
    }));

  test.each(['denied', 'unreachable', 'slow'] as const)('keeps them there while their check fails as %s', (fail) =>
    staged(async (stage, ...brokers) => {
      const { store, time } = stage.cluster;
      await uploaded(stage);
      lose(stage.cluster, '.log');
      store.fault = ({ key }) => (key.endsWith('.log') ? { fail } : undefined);
      await time.sleep(40_000);
      expect(brokers.map((broker) => logOf(broker)?.localStartOffset)).toEqual([0, 0, 0]);
      store.fault = undefined;
      await stage.untilTiered();
      await stage.expectAllRecords();
    }),
  );
});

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
    (seed) => expect(runUnderLoad(seed)).resolves.toBeUndefined(),
  );
});

describe('a tiered topic with restores, copied folders, backups, unclean elections and lost replicas', () => {
  test.each(Array.from({ length: SEEDS }, (_, index) => FIRST_SEED + index))(
    'serves every record that survives them, and no undone or aborted one (seed %i)',
    (seed) => expect(runDisasters(seed)).resolves.toBeUndefined(),
  );

  test('does so after each of them in turn', () => expect(runDisasters(0, DISASTERS)).resolves.toBeUndefined());
});
