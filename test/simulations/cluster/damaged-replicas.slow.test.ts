import { describe, expect, test } from '@jest/globals';
import { AlterPartitionReassignments, DeleteRecords } from '../../../src/wire/messages/index.ts';
import { FIELD } from '../../../src/wire/records/index.ts';
import { TOPIC } from './client.ts';
import type { Machine } from './cluster.ts';
import { repairDisk } from './damage.ts';
import { CHECKED_MS, FOLDER, savedValues, segment, spoil, staged, TIMEOUT, type Stage } from './loss-stage.ts';

async function createSixRecords(stage: Stage): Promise<void> {
  await stage.create([1, 2]);
  await stage.produce();
}

describe('a follower that has lost a segment', () => {
  async function damage(stage: Stage, follower: Machine): Promise<void> {
    await createSixRecords(stage);
    await stage.cluster.down(follower);
    follower.fs.remove(segment(1));
    await stage.produce();
  }

  /** The leader does not know of its damage before a read. */
  async function damageBoth(stage: Stage, leader: Machine, follower: Machine): Promise<void> {
    await damage(stage, follower);
    await stage.cluster.down(leader);
    spoil(leader, 4);
    await stage.start(leader);
    await stage.start(follower);
    await stage.cluster.time.sleep(CHECKED_MS);
  }

  async function repair(stage: Stage, leader: Machine): Promise<void> {
    await stage.cluster.down(leader);
    repairDisk(stage.cluster, leader.fs, '/a');
    await stage.start(leader);
    await stage.cluster.untilInSync();
    await stage.cluster.time.sleep(CHECKED_MS);
  }

  test('copies its log again, saves the later segments, and does not count as damaged', () =>
    staged(async (stage, _, follower) => {
      await damage(stage, follower);
      await stage.start(follower);
      await stage.expectAllRecords();
      expect([savedValues(follower), await stage.reportsDamage(2)]).toEqual([stage.sent.slice(2, 6), false]);
    }));

  test('saves a record that its leader has lost, also after a power loss', () =>
    staged(async (stage, leader, follower) => {
      await damageBoth(stage, leader, follower);
      stage.cluster.kill(follower, { powerLoss: true });
      await stage.start(follower);
      await repair(stage, leader);
      expect(savedValues(follower)).toContain('record 4');
    }));

  test('keeps that record if a reassignment removes the replica, or the topic is deleted', () =>
    staged(async (stage, leader, follower) => {
      await damageBoth(stage, leader, follower);
      await stage.client.send(1, AlterPartitionReassignments, {
        topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0, replicas: [1] }] }],
      });
      await stage.cluster.time.sleep(CHECKED_MS);
      expect(follower.fs.list('/a')).not.toContain('orders-0');
      expect(savedValues(follower)).toContain('record 4');
      await stage.deleteTopic();
      expect(savedValues(follower)).toContain('record 4');
    }));
});

test('of two logs with gaps, the one with the later gap leads, and the other saves what that one lacks', () =>
  staged(async (stage, first, second) => {
    await createSixRecords(stage);
    await stage.stopAll();
    spoil(first, 3);
    spoil(second, 1);
    for (const { fs } of [first, second]) repairDisk(stage.cluster, fs, '/a');
    await stage.start(first, second);
    await stage.cluster.time.sleep(CHECKED_MS);
    expect(stage.partition?.leader).toBe(1);
    expect(new Set([...(await stage.valuesOn(1)), ...savedValues(second)])).toEqual(new Set(stage.sent));
    expect(await stage.reportsDamage(1)).toBe(true);
  }));

test.each(['known', 'lost'])(
  'no replica leads if the longest has lost a start that another has, and its high watermark is %s',
  (state) =>
    staged(async (stage, first, second) => {
      await stage.create([1, 2]);
      await stage.cluster.down(second);
      await stage.produce();
      await stage.cluster.down(first);
      first.fs.remove(segment(0));
      if (state === 'lost') first.fs.remove('/a/replication-offset-checkpoint');
      await stage.start(first, second);
      expect(stage.partition?.leader).toBe(-1);
      await stage.cluster.down(second);
      second.fs.rename(FOLDER, '/backup');
      await stage.start(second);
      expect(stage.partition?.leader).toBe(1);
    }),
);

describe('with a follower that has the first three of six records,', () => {
  async function create(stage: Stage): Promise<void> {
    await stage.create([1, 2]);
    await stage.cluster.down(stage.cluster.brokers[1]);
    await stage.produce();
  }

  test.each(['missing', 'repaired'])('a %s segment of deleted records is no lost start', (state) =>
    staged(
      async (stage, first, second) => {
        await create(stage);
        const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset: 2 }] }];
        await stage.client.send(1, DeleteRecords, { topics, ...TIMEOUT });
        await stage.cluster.down(first);
        if (state === 'missing') for (const offset of [0, 1]) first.fs.remove(segment(offset));
        else {
          spoil(first, 0);
          repairDisk(stage.cluster, first.fs, '/a');
        }
        await stage.start(first);
        await stage.cluster.time.until('retention deletes the segment', () => first.fs.info(segment(0)) === undefined);
        await stage.cluster.down(first);
        await stage.start(first, second);
        expect(await stage.client.read(1, 0, 2)).toHaveLength(stage.sent.length - 2);
      },
      { 'log.retention.check.interval.ms': '20000' },
    ),
  );
});

test('if all replicas have lost their first segments, the one with the most records leads', () =>
  staged(async (stage, first, second) => {
    await createSixRecords(stage);
    await stage.stopAll();
    for (const { fs } of [first, second]) fs.remove(segment(0));
    second.fs.remove(segment(1));
    await stage.start(first, second);
    await stage.cluster.untilInSync();
    expect((await stage.client.read(2, 0, 1)).map(({ value }) => value)).toEqual(stage.sent.slice(1));
  }));

test('a damaged last segment of the last leader needs no repair after a shutdown', () =>
  staged(async (stage, first, ...others) => {
    await stage.create();
    await stage.stopAll();
    spoil(first, 2, FIELD.batchLength);
    await stage.start(first);
    await stage.start(...others);
    await stage.expectAllRecords();
  }));

test('a file that release 0.2.0 has kept in the folder of a log outlasts that log', () =>
  staged(async (stage, _, follower) => {
    await stage.create([1, 2]);
    await stage.cluster.down(follower);
    follower.fs.replaceFile(`${FOLDER}/former-00000000000000000001.1.unconfirmed`, follower.fs.readFile(segment(1)));
    await stage.start(follower);
    await stage.expectAllRecords();
    await stage.deleteTopic();
    expect(savedValues(follower)).toEqual(['record 1']);
  }));

describe('in a log of one segment', () => {
  async function create(stage: Stage): Promise<void> {
    await stage.client.createTopic([[1, 2]]);
    await stage.produce();
  }

  const spoilRecord = (broker: Machine, offset: number): void =>
    spoil(broker, 0, broker.fs.readFile(segment(0)).indexOf(`record ${offset}`));

  test('deleted records are no lost start', () =>
    staged(async (stage, first, second) => {
      await create(stage);
      await stage.cluster.down(second);
      await stage.produce();
      const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset: 1 }] }];
      await stage.client.send(1, DeleteRecords, { topics, ...TIMEOUT });
      await stage.cluster.down(first);
      spoilRecord(first, 4);
      repairDisk(stage.cluster, first.fs, '/a');
      await stage.start(first, second);
      expect(stage.cluster.log.join()).toContain('log leads topic=orders partition=0 leader=1');
    }));
});

test('the repair of a shortened log keeps the high watermarks of other logs', () =>
  staged(
    async (stage, first) => {
      await stage.client.createTopic([
        [1, 2],
        [1, 2],
      ]);
      await stage.client.produce(1, 'other');
      await stage.produce();
      await stage.stopAll();
      first.fs.replaceFile('/a/orders-1/00000000000000000000.log', '');
      repairDisk(stage.cluster, first.fs, '/a');
      expect(first.fs.readFile('/a/replication-offset-checkpoint').toString()).toContain('orders 0 3');
    },
    { 'log.dirs': '/a' },
  ));
