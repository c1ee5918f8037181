/** A follower has records that its new leader lacks. */
import { describe, expect, test } from '@jest/globals';
import { FileError, sleep } from '../../../src/base/index.ts';
import { AlterReplicaLogDirs, ElectLeaders } from '../../../src/wire/messages/index.ts';
import { TOPIC } from './client.ts';
import type { Machine } from './cluster.ts';
import { CHECKED_MS, savedValues, segment, staged, TIMEOUT, type Stage } from './loss-stage.ts';

/** Broker 1 leads without the records 3 to 5. Broker 2 has them, and is stopped. */
async function electShorter(
  stage: Stage,
  configs: Record<string, string> = {},
  stop: 'down' | 'kill' = 'down',
): Promise<void> {
  const { cluster, client } = stage;
  const [shorter, longer] = cluster.brokers;
  await client.createTopic([[1, 2]], configs);
  await stage.produce();
  await cluster.down(shorter);
  await stage.produce();
  await cluster[stop](longer);
  await cluster.time.until('no broker leads', () => stage.partition?.leader === -1);
  await stage.start(shorter);
  const topicPartitions = [{ topic: TOPIC, partitions: [0] }];
  await client.send(1, ElectLeaders, { electionType: 1, topicPartitions, ...TIMEOUT });
  await stage.produce();
}

async function failBeforeCommit(stage: Stage, failed: Machine, next: Machine): Promise<void> {
  const { cluster } = stage;
  if (stage.partition === undefined) await stage.create([2, 1]);
  cluster.network.separate(failed.host, [next.host]);
  const retried = stage.client.produce(0, 'record 3');
  await cluster.time.sleep(200);
  cluster.kill(failed);
  cluster.network.heal();
  await retried;
}

async function follow(stage: Stage): Promise<void> {
  await stage.start(stage.cluster.brokers[1]);
  await stage.cluster.untilInSync();
  await stage.cluster.time.sleep(CHECKED_MS);
}

describe.each([
  ['within a segment', {}],
  ['in whole segments', { 'segment.ms': '1' }],
])('committed records %s', (_, configs) => {
  test('are saved', () =>
    staged(async (stage, _leader, follower) => {
      await electShorter(stage, configs);
      await follow(stage);
      expect(savedValues(follower)).toEqual(stage.sent.slice(3, 6));
      expect(await stage.valuesOn(2)).toEqual(stage.sent.toSpliced(3, 3));
    }));

  test.each([1, 2, 3, 4, 5, 6])('outlast a power loss during slow sync %i of the truncation', (number) =>
    staged(async (stage, leader, follower) => {
      const { cluster } = stage;
      await electShorter(stage, configs);
      cluster.network.separate(follower.host, [leader.host]);
      await stage.start(follower);
      let syncs = 0;
      follower.fs.slowSync = (path) =>
        path.includes(TOPIC) && ++syncs === number ? sleep(cluster.time.clock, 5_000) : undefined;
      cluster.network.heal();
      await cluster.time.until('the sync starts', () => syncs >= number);
      await cluster.time.sleep(3_000);
      cluster.kill(follower, { powerLoss: true });
      await follow(stage);
      expect([...new Set(savedValues(follower))]).toEqual(stage.sent.slice(3, 6));
    }),
  );
});

describe('acknowledged records above the stored high watermark are saved', () => {
  const RARE_CHECKPOINTS = { 'replica.high.watermark.checkpoint.interval.ms': '60000' };

  test.each([
    ['from the metadata log', {}],
    ['from a snapshot', { 'metadata.log.max.record.bytes.between.snapshots': '1' }],
  ])('by a crashed leader that learns of an unclean election %s', (_, configs) =>
    staged(
      async (stage, leader, follower) => {
        const { cluster } = stage;
        await electShorter(stage, {}, 'kill');
        cluster.network.separate(follower.host, [leader.host]);
        await stage.start(follower);
        await cluster.down(follower);
        cluster.network.heal();
        await follow(stage);
        await cluster.time.sleep(60_000);
        expect(savedValues(follower)).toEqual(stage.sent.slice(3, 6));
      },
      { ...RARE_CHECKPOINTS, ...configs },
    ),
  );

  test.each([{}, { 'segment.ms': '1' }])('and count as damage after a restart (%j)', (configs) =>
    staged(async (stage, _leader, follower) => {
      const { cluster } = stage;
      await electShorter(stage, configs, 'kill');
      await stage.start(follower);
      await cluster.down(follower);
      await follow(stage);
      await cluster.time.sleep(60_000);
      expect([savedValues(follower), await stage.reportsDamage(2)]).toEqual([stage.sent.slice(3, 6), true]);
    }, RARE_CHECKPOINTS),
  );
});

test('a follower without space for committed records does not truncate them', () =>
  staged(async (stage, leader, follower) => {
    await electShorter(stage);
    stage.cluster.network.separate(follower.host, [leader.host]);
    follower.fs.fault = (operation, path) => {
      if (operation === 'write' && path.includes('former-')) throw new FileError('ENOSPC', operation, path);
    };
    await stage.start(follower);
    stage.cluster.network.heal();
    await stage.cluster.time.until('the broker stops', () => follower.running === undefined);
    follower.fs.fault = () => undefined;
    await follow(stage);
    expect(savedValues(follower)).toEqual(stage.sent.slice(3, 6));
  }));

test('saved records count as damage until their folder is removed, also after a move and a restart', () =>
  staged(async (stage, _leader, follower) => {
    await electShorter(stage);
    await follow(stage);
    expect(await stage.reportsDamage(2)).toBe(true);
    const dirs = [{ path: '/b', topics: [{ name: TOPIC, partitions: [0] }] }];
    await stage.client.send(2, AlterReplicaLogDirs, { dirs });
    await stage.cluster.time.until('the move ends', () => follower.fs.list('/b').includes('orders-0'));
    await stage.cluster.down(follower);
    await stage.start(follower);
    expect(await stage.reportsDamage(2)).toBe(true);
    expect(stage.cluster.log.join()).toContain('a stray folder marks a loss');
    for (const name of follower.fs.list('/a')) if (name.endsWith('-stray')) follower.fs.removeTree(`/a/${name}`);
    expect(await stage.reportsDamage(2)).toBe(false);
    await stage.deleteTopic();
    expect(follower.failure).toBeUndefined();
  }));

test('saved records count as damage until their producer has sent all of them again', () =>
  staged(async (stage, leader, follower) => {
    const { cluster, client } = stage;
    await client.createTopic([[1, 2]]);
    await stage.produce();
    await cluster.down(leader);
    const sends = ['record 3', 'record 4'].map((value) => client.produceAttempt(0, value, {}));
    for (const send of sends) await client.retry(() => send(2));
    await cluster.down(follower);
    await stage.start(leader);
    const topicPartitions = [{ topic: TOPIC, partitions: [0] }];
    await client.send(1, ElectLeaders, { electionType: 1, topicPartitions, ...TIMEOUT });
    await follow(stage);
    const reports = [await stage.reportsDamage(2)];
    for (const send of sends) {
      await send(1);
      await cluster.time.sleep(CHECKED_MS);
      reports.push(await stage.reportsDamage(2));
    }
    expect([reports, savedValues(follower)]).toEqual([
      [true, true, false],
      ['record 3', 'record 4'],
    ]);
  }));

test('a move to another disk does not end before the records are saved', () =>
  staged(
    async (stage, leader, follower) => {
      const { cluster } = stage;
      await electShorter(stage);
      cluster.network.separate(follower.host, [leader.host]);
      await stage.start(follower);
      await stage.configure('broker', '', 'replica.alter.log.dirs.io.max.bytes.per.second', '100');
      const dirs = [{ path: '/b', topics: [{ name: TOPIC, partitions: [0] }] }];
      await stage.client.send(2, AlterReplicaLogDirs, { dirs });
      cluster.network.heal();
      await cluster.time.until('the move ends', () => follower.fs.list('/b').includes('orders-0'));
      expect(savedValues(follower)).toEqual(stage.sent.slice(3, 6));
    },
    { 'replica.high.watermark.checkpoint.interval.ms': '30000' },
  ));

test('saved records outlast their replica and their topic', () =>
  staged(async (stage, _leader, follower) => {
    await electShorter(stage);
    await follow(stage);
    await stage.reassign([1, 3]);
    await stage.deleteTopic();
    expect(savedValues(follower)).toHaveLength(3);
  }));

describe('nothing is kept', () => {
  test('for a topic that allows unclean elections', () =>
    staged(async (stage, _leader, follower) => {
      await electShorter(stage, { 'unclean.leader.election.enable': 'true' });
      await follow(stage);
      expect(savedValues(follower)).toEqual([]);
    }));

  test('of the uncommitted records of a failed leader', () =>
    staged(async (stage, next, failed) => {
      await failBeforeCommit(stage, failed, next);
      await follow(stage);
      expect(stage.cluster.log.join()).toContain('truncated a log');
      expect(savedValues(failed)).toEqual([]);
    }));

  test('of uncommitted records from after an earlier time without a leader', () =>
    staged(async (stage, next, failed) => {
      await stage.create([2, 1]);
      await stage.stopAll();
      await stage.start(...stage.cluster.brokers);
      await stage.cluster.untilInSync();
      await stage.client.moveLeadersTo(2);
      await stage.cluster.time.sleep(2_000);
      await failBeforeCommit(stage, failed, next);
      await follow(stage);
      expect(stage.cluster.log.join()).toContain('truncated a log');
      expect(savedValues(failed)).toEqual([]);
    }));
});

describe('in a compacted topic,', () => {
  test('truncated records count as damage', () =>
    staged(async (stage) => {
      await electShorter(stage);
      await stage.configure('topic', TOPIC, 'cleanup.policy', 'compact');
      await follow(stage);
      expect(await stage.reportsDamage(2)).toBe(true);
    }));

  test('records that the leader may have compacted are saved, but are no damage', () =>
    staged(async (stage, leader, follower) => {
      await stage.create([1, 2]);
      await stage.produce();
      await stage.cluster.down(follower);
      follower.fs.remove(segment(1));
      // Compaction removes records without a key.
      await stage.configure('topic', TOPIC, 'cleanup.policy', 'compact');
      await stage.cluster.time.until('the leader compacts', () => leader.fs.info(segment(2)) === undefined);
      await follow(stage);
      expect(savedValues(follower)).toContain('record 2');
      expect(await stage.reportsDamage(2)).toBe(false);
    }));
});
