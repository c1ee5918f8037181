/** No replica is complete: the longest log has a gap, and a shorter one has the records of that gap. */
import { expect, test } from '@jest/globals';
import { AlterReplicaLogDirs } from '../../../src/wire/messages/index.ts';
import { TOPIC } from './client.ts';
import { inflict, repairDisk } from './damage.ts';
import { CHECKED_MS, FOLDER, spoil, staged, type Stage } from './loss-stage.ts';

/** Broker 1 leads without record 1, which broker 2 has. Broker 3 has lost its disks. */
async function electWithGap(stage: Stage, replicas = [1, 2]): Promise<void> {
  const { cluster } = stage;
  const [longest, shorter, third] = cluster.brokers;
  await stage.create(replicas);
  await cluster.down(shorter);
  await stage.produce();
  await stage.stopAll();
  if (replicas.includes(3)) inflict('wiped disks', cluster, third.fs);
  spoil(longest, 1);
  repairDisk(cluster, longest.fs, '/a');
  await stage.start(...cluster.brokers);
  await cluster.untilInSync();
  expect(await stage.valuesOn(1)).toEqual(stage.sent.toSpliced(1, 1));
}

test('the follower keeps the records, and catches up', () =>
  staged(async (stage) => {
    await electWithGap(stage);
    expect(await stage.valuesOn(2)).toEqual(stage.sent);
  }));

test('the leader reports damage, and names the broker with the records', () =>
  staged(async (stage) => {
    await electWithGap(stage, [1, 3, 2]);
    expect(await stage.reportsDamage(1)).toBe(true);
    expect(stage.cluster.log.join()).toContain('lostFrom=1 copiesOn=2 ');
  }));

test.each(['down', 'kill'] as const)('the leader copies the records after a restart (%s)', (stop) =>
  staged(async (stage, first) => {
    await electWithGap(stage);
    await stage.cluster[stop](first);
    await stage.start(first);
    await stage.expectAllRecords();
    await stage.cluster.time.sleep(CHECKED_MS);
    expect(await stage.reportsDamage(1)).toBe(false);
  }),
);

test('the steps of the manual also complete a replica that has copied the gap', () =>
  staged(async (stage, first, _second, third) => {
    const { cluster } = stage;
    await electWithGap(stage, [1, 3, 2]);
    await stage.client.moveLeadersTo(2);
    await stage.produce();
    // A member of the ISR could be elected while it copies.
    expect(cluster.log.join()).not.toContain('truncated a log');
    expect(await stage.reportsDamage(1)).toBe(true);
    for (const broker of [first, third]) await cluster.down(broker);
    third.fs.removeTree(FOLDER);
    await stage.start(first, third);
    await stage.expectAllRecords();
  }));

test('a move to another disk does not hide the gap', () =>
  staged(async (stage, first) => {
    await electWithGap(stage);
    const dirs = [{ path: '/b', topics: [{ name: TOPIC, partitions: [0] }] }];
    await stage.client.send(1, AlterReplicaLogDirs, { dirs });
    await stage.produce();
    await stage.cluster.down(first);
    await stage.start(first);
    await stage.cluster.time.until('the move ends', () => first.fs.list('/b').includes('orders-0'));
    await stage.expectAllRecords();
  }));

test('the damage ends when retention has deleted the gap', () =>
  staged(
    async (stage) => {
      await electWithGap(stage);
      await stage.configure('topic', TOPIC, 'retention.ms', '1');
      await stage.cluster.time.sleep(40_000);
      expect(await stage.reportsDamage(1)).toBe(false);
    },
    { 'log.retention.check.interval.ms': '1000' },
  ));
