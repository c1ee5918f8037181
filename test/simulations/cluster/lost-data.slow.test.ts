import { describe, expect, test } from '@jest/globals';
import { FileError } from '../../../src/base/index.ts';
import {
  AlterReplicaLogDirs,
  AssignReplicasToDirs,
  DeleteRecords,
  ElectLeaders,
  Produce,
  UnregisterBroker,
  UpdateFeatures,
} from '../../../src/wire/messages/index.ts';
import { buildBatch, FIELD } from '../../../src/wire/records/index.ts';
import { SimulatedClient, TOPIC } from './client.ts';
import { DISKS, type Machine } from './cluster.ts';
import { DAMAGES, inflict, isFoundAfterCrash, needsBackup, repairDisk } from './damage.ts';
import { staged, TIMEOUT, type Stage } from './loss-stage.ts';
import { deleteTopic } from './tiered-load.ts';

test('a replica with a gap serves no consumer before it has copied the lost records', () =>
  staged(async (stage, first, ...others) => {
    await stage.create();
    await stage.stopAll();
    first.fs.remove('/a/orders-0/00000000000000000001.log');
    await stage.start(first);
    expect(await stage.valuesOn(first.nodeId)).toEqual([]);
    await stage.start(...others);
    await stage.expectAllRecords();
  }));

test('followers catch up with a compacted log of which a power loss has kept a roll, but not the batches before it', () =>
  staged(
    async (stage, first, ...others) => {
      const { cluster, client } = stage;
      await stage.create();
      await stage.configure('topic', TOPIC, 'cleanup.policy', 'compact');
      for (const broker of others) await cluster.down(broker);
      cluster.kill(first);
      first.fs.replaceFile('/a/orders-0/00000000000000000005.log', '');
      await stage.start(first, ...others);
      await cluster.untilInSync();
      for (const { nodeId } of cluster.brokers) expect(await client.read(nodeId, 0)).toHaveLength(3);
    },
    { 'log.cleaner.min.compaction.lag.ms': '3600000' },
  ));

describe('a folder whose topic id was torn', () => {
  async function tear(stage: Stage, broker: Machine, replicas: number[]): Promise<void> {
    await stage.create(replicas);
    stage.cluster.kill(broker);
    broker.fs.replaceFile('/a/orders-0/partition.metadata', '');
    await stage.cluster.time.sleep(5_000);
  }

  test('keeps its records', () =>
    staged(async (stage, first) => {
      await tear(stage, first, [1]);
      await stage.start(first);
      await stage.expectAllRecords();
    }));

  test.each(['before', 'after'])('is set aside if its deletion is undone by a power loss %s the recreation', (when) =>
    staged(async (stage, first) => {
      const { cluster } = stage;
      const client = new SimulatedClient(cluster);
      await stage.client.createTopic([[1, 2]]);
      await stage.produce();
      const path = '/a/orders-0/00000000000000000000.log';
      const records = first.fs.readFile(path);
      await deleteTopic(cluster);
      if (when === 'after') await client.createTopic([[2, 1]]);
      await cluster.time.sleep(2_000);
      cluster.kill(first);
      for (const disk of DISKS) first.fs.removeTree(`${disk}/orders-0`);
      first.fs.makeDirectory('/a/orders-0');
      first.fs.replaceFile(path, records);
      if (when === 'before') await client.createTopic([[2, 1]]);
      const later = ['a', 'b', 'c', 'd'];
      for (const value of later) await client.produce(0, value);
      await stage.start(first);
      await cluster.untilInSync();
      expect(await stage.valuesOn(1)).toEqual(later);
      expect(first.fs.list('/a')).toContainEqual(expect.stringMatching(/-stray$/));
    }),
  );

  test('is set aside if a metadata snapshot hides that its topic was replaced', () =>
    staged(
      async (stage, first) => {
        const { cluster } = stage;
        const client = new SimulatedClient(cluster);
        await stage.client.createTopic([[1, 2]]);
        await stage.produce();
        cluster.network.separate(first.host, [cluster.controller.host]);
        await deleteTopic(cluster);
        await client.createTopic([[2, 1]]);
        await cluster.time.sleep(10_000);
        let atDeletion: Machine['fs'] | undefined;
        first.fs.fault = (operation, path) => {
          if (operation === 'rename' && path === '/a/orders-0') atDeletion ??= first.fs.copy();
        };
        cluster.network.heal();
        await cluster.time.until('the broker deletes the folder', () => atDeletion !== undefined);
        cluster.kill(first);
        first.fs = atDeletion ?? first.fs;
        first.fs.replaceFile('/a/orders-0/partition.metadata', '');
        await cluster.time.sleep(5_000);
        const later = ['a', 'b', 'c', 'd'];
        for (const value of later) await client.produce(0, value);
        await stage.start(first);
        await cluster.untilInSync();
        expect(await stage.valuesOn(1)).toEqual(later);
      },
      { 'metadata.log.max.record.bytes.between.snapshots': '1' },
    ));

  test('is no loss if it is only the copy of a move', () =>
    staged(
      async (stage, first, ...others) => {
        await stage.create();
        for (const other of others) await stage.cluster.down(other);
        stage.cluster.kill(first);
        first.fs.makeDirectory(`/b/orders-0.${'0'.repeat(32)}-future`);
        await stage.start(first);
        expect(stage.partition?.leader).toBe(1);
        expect(first.fs.list('/b').join()).not.toMatch(/-stray|-future/);
      },
      { 'metadata.log.max.record.bytes.between.snapshots': '1' },
    ));

  test('does not become that of a later topic of the same name', () =>
    staged(async (stage, _first, _second, third) => {
      await tear(stage, third, [1, 2, 3]);
      await deleteTopic(stage.cluster);
      const client = new SimulatedClient(stage.cluster);
      await client.createTopic([[1, 2, 3]]);
      const later = ['a', 'b', 'c', 'd'];
      for (const value of later) await client.produce(0, value);
      await stage.start(third);
      await stage.cluster.untilInSync();
      expect(await stage.valuesOn(third.nodeId)).toEqual(later);
    }));
});

test.each(['a restart', 'a move away and back'])(
  'a follower that cannot truncate its damaged log is offline alone, until %s',
  (remedy) =>
    staged(async (stage, first, second) => {
      const { cluster, client } = stage;
      const replicas = [1, 2];
      await client.createTopic([replicas, replicas], { 'unclean.leader.election.enable': 'true' });
      await stage.produce();
      await cluster.down(second);
      await client.produce(0, 'only on the first broker');
      await cluster.down(first);
      await stage.start(second);
      await stage.produce();
      await cluster.down(second);
      await stage.configure('topic', TOPIC, 'unclean.leader.election.enable', 'false', 3);
      await stage.start(first);
      const file = first.fs.open('/a/orders-0/00000000000000000000.log');
      file.write([Buffer.from([0x7f])], FIELD.batchLength);
      file.close();
      await stage.start(second);
      await cluster.time.sleep(10_000);
      expect(stage.partition).toMatchObject({ leader: 2, isr: [2] });
      expect(cluster.image.topics.partition(TOPIC, 1)?.isr).toEqual([2, 1]);
      if (remedy === 'a restart') {
        await cluster.down(first);
        await stage.start(first);
      } else for (const target of [[2, 3], replicas]) await stage.reassign(target);
      await stage.expectAllRecords();
    }),
);

describe('after a crash, a replica with a damaged synced batch', () => {
  async function create(stage: Stage, replicas = [1, 2]): Promise<void> {
    await stage.client.createTopic([replicas], { 'flush.messages': '1' });
    await stage.produce();
  }

  async function crashWithDamage(stage: Stage, broker: Machine, flipsEpoch = false): Promise<void> {
    // The next checkpoint of the recovery points.
    await stage.cluster.time.sleep(60_000);
    stage.cluster.kill(broker);
    const file = broker.fs.open('/a/orders-0/00000000000000000000.log');
    file.write([Buffer.from([0x7f])], FIELD.records);
    if (flipsEpoch)
      file.write([Buffer.from([0xff])], file.size() - file.size() / stage.sent.length + FIELD.partitionLeaderEpoch);
    file.close();
    await stage.start(broker);
  }

  test('lets a replica with all its records lead, and copies them', () =>
    staged(async (stage, first, second) => {
      await create(stage);
      await stage.cluster.down(second);
      await crashWithDamage(stage, first);
      await stage.start(second);
      expect(stage.partition?.leader).toBe(2);
      await stage.expectAllRecords();
    }));

  test('copies the records from a log start offset within the damaged segment', () =>
    staged(async (stage, first, second) => {
      await create(stage);
      const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset: 1 }] }];
      await stage.client.send(1, DeleteRecords, { topics, ...TIMEOUT });
      await stage.cluster.down(second);
      await crashWithDamage(stage, first);
      await stage.start(second);
      await stage.cluster.untilInSync();
      expect((await stage.client.read(1, 0, 1)).map(({ value }) => value)).toEqual(stage.sent.slice(1));
    }));

  test('waits for a repair if only it has the later records', () =>
    staged(async (stage, first, second) => {
      const { cluster } = stage;
      await create(stage);
      await cluster.down(second);
      await stage.produce();
      await crashWithDamage(stage, first);
      await stage.start(second);
      await cluster.down(first);
      await stage.start(first);
      expect(stage.partition?.leader).toBe(-1);
      await cluster.down(first);
      repairDisk(cluster, first.fs, '/a');
      await stage.start(first);
      await cluster.untilInSync();
      expect([await stage.valuesOn(1), await stage.reportsDamage(1)]).toEqual([stage.sent.slice(1), true]);
      expect(await stage.valuesOn(2)).toEqual(stage.sent);
    }));

  test('lets no shorter replica lead if its last leader epoch is damaged too', () =>
    staged(async (stage, first, second) => {
      await create(stage);
      await stage.cluster.down(second);
      await stage.produce();
      await crashWithDamage(stage, first, true);
      await stage.start(second);
      expect(stage.partition?.leader).toBe(-1);
    }));

  test('keeps its later records also as a follower, if the last leader has lost its disks', () =>
    staged(async (stage, first, second) => {
      const { cluster } = stage;
      await create(stage);
      await stage.stopAll();
      await stage.start(second);
      await crashWithDamage(stage, second);
      inflict('wiped disks', cluster, first.fs);
      await stage.start(first);
      expect(stage.partition?.leader).toBe(-1);
      await cluster.down(second);
      repairDisk(cluster, second.fs, '/a');
      await stage.start(second);
      await cluster.untilInSync();
      expect(await stage.valuesOn(stage.partition?.leader ?? -1)).toEqual(stage.sent.slice(1));
    }));

  test.each(['damaged', 'repaired'])('lets an intact replica lead if it is a %s follower of a wiped leader', (state) =>
    staged(async (stage, first, second, third) => {
      const { cluster } = stage;
      await create(stage, [1, 2, 3]);
      await stage.stopAll();
      await stage.start(second);
      await crashWithDamage(stage, second);
      await cluster.down(second);
      if (state === 'repaired') repairDisk(cluster, second.fs, '/a');
      inflict('wiped disks', cluster, first.fs);
      await stage.start(first, second, third);
      await stage.expectAllRecords();
    }),
  );

  test('can win an unclean election after its repair, if the last leader does not return', () =>
    staged(async (stage, _, second) => {
      await create(stage);
      await stage.stopAll();
      await stage.start(second);
      await crashWithDamage(stage, second);
      await stage.cluster.down(second);
      repairDisk(stage.cluster, second.fs, '/a');
      await stage.start(second);
      await stage.client.send(2, ElectLeaders, { electionType: 1, topicPartitions: null, ...TIMEOUT });
      expect(stage.partition?.leader).toBe(2);
    }));

  test('is not replaced by a log of the same length with a gap', () =>
    staged(async (stage, first, second) => {
      await create(stage);
      await stage.stopAll();
      await stage.start(second);
      await crashWithDamage(stage, second);
      const path = '/a/orders-0/00000000000000000000.log';
      const bytes = first.fs.readFile(path);
      first.fs.replaceFile(path, bytes.fill(0xff, 0, bytes.length / 2));
      repairDisk(stage.cluster, first.fs, '/a');
      await stage.start(first);
      expect(stage.partition?.leader).toBe(-1);
      expect(stage.cluster.log.join()).toContain('broker 2 needs `ottla log repair`');
    }));

  test('needs no repair if another replica leads', () =>
    staged(async (stage, first) => {
      await create(stage);
      await crashWithDamage(stage, first);
      await stage.expectAllRecords();
    }));
});

describe('the last leader of a partition does not lead, and gets all records back,', () => {
  const cases = [
    ...DAMAGES.map((damage) => ['a shutdown', damage, '1'] as const),
    ...DAMAGES.filter(isFoundAfterCrash).map((damage) => ['a crash', damage, '1'] as const),
    ['a shutdown', 'a replaced disk', '2'] as const,
    ['a shutdown', 'a repaired log', '2'] as const,
  ];

  test.each(cases)('after %s and %s, with min.insync.replicas=%s', (end, damage, minIsr) =>
    staged(
      async (stage, first, ...others) => {
        const { cluster } = stage;
        await stage.create();
        if (needsBackup(damage)) await cluster.down(first);
        const backup = first.fs.copy();
        if (needsBackup(damage)) await stage.start(first);
        await stage.produce();
        for (const other of others) await cluster.down(other);
        if (end === 'a crash') cluster.kill(first);
        else await cluster.down(first);
        inflict(damage, cluster, first.fs, backup);
        await stage.start(first);
        await cluster.down(first);
        await stage.start(first);
        expect(stage.partition?.leader).toBe(-1);
        await stage.start(...others);
        await stage.expectAllRecords();
      },
      { 'min.insync.replicas': minIsr },
    ),
  );

  test('after a segment was cut within a batch', () =>
    staged(async (stage, first, ...others) => {
      await stage.create();
      await stage.stopAll();
      const path = '/a/orders-0/00000000000000000001.log';
      first.fs.replaceFile(path, first.fs.readFile(path).subarray(0, -5));
      await stage.start(first, ...others);
      await stage.expectAllRecords();
    }));

  test('in a cluster without eligible leader replicas', () =>
    staged(async (stage, first, ...others) => {
      const featureUpdates = [{ feature: 'eligible.leader.replicas.version', maxVersionLevel: 0, upgradeType: 2 }];
      expect(await stage.client.send(1, UpdateFeatures, { featureUpdates, ...TIMEOUT })).toMatchObject({
        errorCode: 0,
      });
      await stage.create();
      await stage.stopAll();
      inflict('a deleted partition folder', stage.cluster, first.fs);
      await stage.start(first);
      expect(stage.partition).toMatchObject({ leader: -1, isr: [1] });
      await stage.start(...others);
      await stage.expectAllRecords();
    }));

  test('from the most complete replica, also if a shorter one is preferred and starts first', () =>
    staged(async (stage, first, shorter, complete) => {
      await stage.create();
      await stage.cluster.down(shorter);
      await stage.produce();
      await stage.stopAll();
      inflict('wiped disks', stage.cluster, first.fs);
      await stage.start(first, shorter);
      expect(stage.partition?.leader).toBe(-1);
      await stage.start(complete);
      await stage.expectAllRecords();
      expect(stage.partition?.replicas).toEqual([1, 2, 3]);
    }));

  test("from the replica with the latest leader epoch, also if a producer's clock was ahead and another log is longer", () =>
    staged(async (stage, first, complete, longer) => {
      const { cluster, client } = stage;
      await stage.create([3, 1, 2]);
      await client.produce(0, 'early', { timestampMs: cluster.time.clock.now() + 600_000 });
      stage.sent.push('early');
      await cluster.time.sleep(2_000);
      cluster.network.separate(longer.host, [first.host, complete.host]);
      const records = buildBatch({
        baseOffset: 0,
        records: Array.from({ length: 10 }, () => ({ timestampMs: 0, key: null, value: Buffer.from('uncommitted') })),
      });
      const topicData = [{ name: TOPIC, partitionData: [{ index: 0, records }] }];
      await client.send(longer.nodeId, Produce, { transactionalId: null, acks: 1, topicData, ...TIMEOUT }, 12);
      cluster.kill(longer);
      cluster.network.heal();
      await stage.produce();
      await stage.stopAll();
      inflict('wiped disks', cluster, first.fs);
      await stage.start(first, complete, longer);
      await stage.expectAllRecords();
    }));
});

describe('a follower copies its log again from a running leader', () => {
  const segment = (offset: number): string => `/a/orders-0/${String(offset).padStart(20, '0')}.log`;
  const cut = ({ fs }: Machine): void => fs.replaceFile(segment(1), fs.readFile(segment(1)).subarray(0, -5));
  const copiesAfter = (damage: (follower: Machine) => void): Promise<void> =>
    staged(async (stage, _, follower) => {
      await stage.create();
      await stage.cluster.down(follower);
      damage(follower);
      await stage.start(follower);
      await stage.expectAllRecords();
      expect(stage.cluster.log.join('\n')).not.toContain('a metadata listener failed');
    });

  test('after a segment was cut within a batch', () => copiesAfter(cut));

  test('also if the segment before it is damaged, and no producer snapshot covers that', () =>
    copiesAfter((follower) => {
      const { fs } = follower;
      cut(follower);
      fs.replaceFile(segment(0), fs.readFile(segment(0)).fill(0xff, 8, 12));
      const snapshots = fs.list('/a/orders-0').filter((name) => name.endsWith('.snapshot'));
      for (const name of snapshots.sort().slice(0, -1)) fs.remove(`/a/orders-0/${name}`);
    }));
});

describe('a partition goes on', () => {
  test('with its last leader alone, if that has lost nothing', () =>
    staged(async (stage, first) => {
      await stage.create();
      await stage.stopAll();
      await stage.start(first);
      expect(await stage.valuesOn(1)).toEqual(stage.sent);
      stage.cluster.kill(first);
      await stage.start(first);
      expect(stage.partition?.leader).toBe(1);
    }));

  test('with another replica, if the last leader cannot open its log', () =>
    staged(
      async (stage, first, ...others) => {
        await stage.create();
        await stage.stopAll();
        const path = '/a/orders-0/00000000000000000002.log';
        first.fs.replaceFile(path, first.fs.readFile(path).fill(0xff, 8, 12));
        await stage.start(first);
        await stage.start(...others);
        await stage.produce();
        expect(await stage.valuesOn(3)).toEqual(stage.sent);
      },
      { 'min.insync.replicas': '2' },
    ));

  test.each([[[1]], [[1, 2, 3]]])('empty, if all its replicas %j were wiped', (replicas) =>
    staged(async (stage, ...brokers) => {
      await stage.create(replicas);
      await stage.stopAll();
      for (const { fs } of brokers) for (const disk of DISKS) fs.removeTree(disk);
      stage.sent.length = 0;
      await stage.start(...brokers);
      await stage.expectAllRecords();
    }),
  );

  test.each(['its other broker is unregistered', 'unclean elections are enabled'])(
    'with a wiped replica, when %s',
    (step) =>
      staged(async (stage, first) => {
        await stage.create([1, 2]);
        await stage.stopAll();
        inflict('wiped disks', stage.cluster, first.fs);
        await stage.start(first);
        expect(stage.partition?.leader).toBe(-1);
        if (step.endsWith('unregistered')) await stage.client.send(1, UnregisterBroker, { brokerId: 2 });
        else await stage.configure('topic', TOPIC, 'unclean.leader.election.enable', 'true');
        await stage.produce();
      }),
  );
});

describe('a broker with three disks', () => {
  const configs = { 'log.dirs': '/a,/b,/c' };
  const moveTo = (path: string) => ({ dirs: [{ path, topics: [{ name: TOPIC, partitions: [0] }] }] });

  const setRate = (stage: Stage, rate: string): Promise<void> =>
    stage.configure('broker', '1', 'replica.alter.log.dirs.io.max.bytes.per.second', rate);

  test('accepts records for a new partition while one disk has failed', () =>
    staged(async (stage, first) => {
      await stage.cluster.down(first);
      first.fs.fault = (operation, path) => {
        if (path.startsWith('/c')) throw new FileError('EIO', operation, path);
      };
      await stage.start(first);
      await stage.create([1]);
      await stage.expectAllRecords();
    }, configs));

  test('keeps the files of an only replica whose disk returns after a start without it', () =>
    staged(async (stage, first) => {
      await stage.create([1]);
      await stage.client.send(1, AlterReplicaLogDirs, moveTo('/c'));
      await stage.produce();
      await stage.cluster.down(first);
      first.fs.rename('/c', '/unmounted');
      await stage.start(first);
      await stage.cluster.down(first);
      first.fs.removeTree('/c');
      first.fs.rename('/unmounted', '/c');
      await stage.start(first);
      expect(first.fs.list('/c')).toContainEqual(expect.stringMatching(/^orders-0\..*-stray$/));
    }, configs));

  test.each(['was in progress', 'is requested'])(
    'copies the lost records of a replica again when its move %s',
    (when) =>
      staged(async (stage, first, ...others) => {
        const move = (): Promise<unknown> => stage.client.send(1, AlterReplicaLogDirs, moveTo('/c'));
        await stage.create();
        await setRate(stage, '1');
        if (when === 'was in progress') await move();
        await stage.produce();
        await stage.stopAll();
        first.fs.remove('/a/orders-0/00000000000000000000.log');
        await stage.start(first);
        if (when === 'is requested') await move();
        await setRate(stage, '1000000');
        await stage.start(...others);
        await stage.expectAllRecords();
        expect(first.fs.list('/c')).toContain('orders-0');
      }, configs),
  );

  test('moves a withheld replica so that a crash before the deletion of its former folder does no harm', () =>
    staged(async (stage, first, ...others) => {
      const { cluster } = stage;
      await stage.create();
      await stage.stopAll();
      inflict('wiped disks', cluster, first.fs);
      await stage.start(first);
      first.fs.fault = (operation, path) => {
        if (operation === 'rename' && path === '/a/orders-0') cluster.kill(first);
      };
      await stage.client.send(1, AlterReplicaLogDirs, moveTo('/c'));
      await cluster.time.sleep(2_000);
      // The move must also wait for the reports that end the withholding.
      cluster.network.delayOf = (apiKey) => (apiKey === AssignReplicasToDirs.request.apiKey ? 600 : 0);
      await stage.start(...others);
      await cluster.time.until('the broker crashes', () => first.running === undefined);
      await stage.start(first);
      await stage.expectAllRecords();
      expect(first.fs.list('/c')).toContain('orders-0');
    }, configs));

  test('removes the records that a follower truncates from its copy too', () =>
    staged(async (stage, first, second) => {
      const { cluster, client } = stage;
      await client.createTopic([[1, 2]], { 'unclean.leader.election.enable': 'true' });
      await stage.produce();
      await cluster.down(second);
      await client.produce(0, 'only on the first broker');
      await setRate(stage, '1');
      await client.send(1, AlterReplicaLogDirs, moveTo('/c'));
      await cluster.time.sleep(1_000);
      first.running?.process.clock.pause();
      await stage.start(second);
      await stage.produce();
      first.running?.process.clock.resume();
      await cluster.untilInSync();
      await setRate(stage, '1000000');
      expect(first.fs.list('/c')).toContain('orders-0');
      await stage.expectAllRecords();
    }, configs));

  const spoil = (at: number) => (bytes: Buffer) => bytes.fill(0xff, at, at + 4);
  test.each<[string, 'kill' | 'down', number, (bytes: Buffer) => Buffer | undefined]>([
    ['a power loss has emptied a segment', 'kill', 1, () => Buffer.alloc(0)],
    ['the first segment was deleted', 'down', 0, () => undefined],
    ['a record is damaged', 'down', 0, spoil(70)],
    ['the last header is damaged', 'down', 2, spoil(FIELD.batchLength)],
    ['nothing is damaged', 'down', 0, (bytes) => bytes],
  ])('moves all records of a compacted log after a restart if, in its copy, %s', (what, stop, offset, change) =>
    staged(
      async (stage, first) => {
        const { cluster } = stage;
        await stage.create([1]);
        await stage.configure('topic', TOPIC, 'min.compaction.lag.ms', '3600000');
        await stage.configure('topic', TOPIC, 'cleanup.policy', 'compact');
        await setRate(stage, '100');
        await stage.client.send(1, AlterReplicaLogDirs, moveTo('/c'));
        const folder = first.fs.list('/c').find((name) => name.endsWith('-future'));
        const segment = (base: number): string => `/c/${folder}/${String(base).padStart(20, '0')}.log`;
        await cluster.time.until('the copy has three segments', () => (first.fs.info(segment(2))?.size ?? 0) > 0);
        await cluster[stop](first);
        const changed = change(first.fs.readFile(segment(offset)));
        if (changed === undefined) first.fs.remove(segment(offset));
        else first.fs.replaceFile(segment(offset), changed);
        await stage.start(first);
        await setRate(stage, '1000000');
        expect(first.fs.list('/c')).toContain('orders-0');
        expect(await stage.valuesOn(1)).toEqual(stage.sent);
        expect(/a move starts again|truncated a log/.test(cluster.log.join())).toBe(what !== 'nothing is damaged');
      },
      { ...configs, 'log.index.size.max.bytes': '12' },
    ),
  );

  test('finishes a throttled move when the rate is raised, and not before', () =>
    staged(async (stage, first) => {
      await stage.create([1]);
      await setRate(stage, '1');
      await stage.client.send(1, AlterReplicaLogDirs, moveTo('/c'));
      for (const rate of ['2', '1', '2', '1']) await setRate(stage, rate);
      expect(first.fs.list('/c')).not.toContain('orders-0');
      await setRate(stage, '1000000');
      expect(first.fs.list('/c')).toContain('orders-0');
    }, configs));
});

test('a broker that was unregistered stops without waiting for a handover', () =>
  staged(async ({ cluster, client }, first) => {
    await client.send(2, UnregisterBroker, { brokerId: 1 });
    void cluster.down(first);
    await cluster.time.sleep(2_000);
    expect(first.running).toBeUndefined();
  }));
