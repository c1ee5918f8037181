import { describe, expect, test } from '@jest/globals';
import { AlterReplicaLogDirs } from '../../../src/wire/messages/index.ts';
import { FIELD } from '../../../src/wire/records/index.ts';
import { TOPIC } from './client.ts';
import type { Machine } from './cluster.ts';
import { repairDisk } from './damage.ts';
import { staged, type Stage } from './loss-stage.ts';

const FOLDER = '/a/orders-0';
const segment = (offset: number): string => `${FOLDER}/${String(offset).padStart(20, '0')}.log`;
/** Two periods of the check. */
const CHECKED_MS = 11_000;

const formerFiles = ({ fs }: Machine): string[] => fs.list(FOLDER).filter((name) => name.startsWith('former-'));

const savedValues = ({ fs }: Machine): string[] =>
  fs
    .list('/a')
    .filter((name) => name.endsWith('-stray'))
    .flatMap((folder) => fs.list(`/a/${folder}`).map((name) => fs.readFile(`/a/${folder}/${name}`)))
    .flatMap((bytes) => bytes.toString('latin1').match(/record \d+/g) ?? [])
    .sort();

function spoil({ fs }: Machine, offset: number, at: number = FIELD.records): void {
  fs.replaceFile(segment(offset), fs.readFile(segment(offset)).fill(0xff, at, at + 4));
}

async function createSixRecords(stage: Stage): Promise<void> {
  await stage.create([1, 2]);
  await stage.produce();
}

describe.each(['a shutdown', 'a crash'])('a follower that is damaged after %s', (end) => {
  async function damage(stage: Stage, follower: Machine): Promise<void> {
    await createSixRecords(stage);
    if (end === 'a crash') stage.cluster.kill(follower);
    else await stage.cluster.down(follower);
    if (end === 'a crash') spoil(follower, 1);
    else follower.fs.remove(segment(1));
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

  test('keeps nothing that it has copied again', () =>
    staged(async (stage, _, follower) => {
      await damage(stage, follower);
      await stage.start(follower);
      await stage.expectAllRecords();
      await stage.cluster.time.sleep(CHECKED_MS);
      expect([...formerFiles(follower), ...savedValues(follower)]).toEqual([]);
    }));

  test('frees the space of each copied segment before it is in sync', () =>
    staged(async (stage, leader, follower) => {
      await damageBoth(stage, leader, follower);
      expect(formerFiles(follower)).toEqual(['former-00000000000000000004.1', 'former-00000000000000000005.1']);
    }));

  test('saves a record that its leader has lost, also after a power loss', () =>
    staged(async (stage, leader, follower) => {
      await damageBoth(stage, leader, follower);
      stage.cluster.kill(follower, { powerLoss: true });
      await stage.start(follower);
      await repair(stage, leader);
      expect(savedValues(follower)).toEqual(['record 4']);
      expect(formerFiles(follower)).toEqual([]);
    }));

  test('saves that record before it moves to another disk', () =>
    staged(async (stage, leader, follower) => {
      await damageBoth(stage, leader, follower);
      await stage.client.send(2, AlterReplicaLogDirs, {
        dirs: [{ path: '/b', topics: [{ name: TOPIC, partitions: [0] }] }],
      });
      await repair(stage, leader);
      expect(follower.fs.list('/b')).toContain('orders-0');
      expect(savedValues(follower)).toEqual(['record 4']);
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
    expect([...(await stage.valuesOn(1)), ...savedValues(second)].sort()).toEqual(stage.sent);
  }));

test('a log that has lost its start does not lead while a shorter one has those records', () =>
  staged(async (stage, first, second) => {
    await stage.create([1, 2]);
    await stage.cluster.down(second);
    await stage.produce();
    await stage.cluster.down(first);
    first.fs.remove(segment(0));
    await stage.start(first, second);
    expect(stage.partition?.leader).toBe(-1);
    await stage.cluster.down(second);
    second.fs.rename(FOLDER, '/backup');
    await stage.start(second);
    expect(stage.partition?.leader).toBe(1);
  }));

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

test.each([
  ['the last leader', 0],
  ['a follower', 1],
] as const)('a damaged last segment of %s needs no repair after a shutdown', (_, index) =>
  staged(async (stage, ...brokers) => {
    await stage.create();
    await stage.stopAll();
    spoil(brokers[index], 2, FIELD.batchLength);
    for (const broker of brokers) await stage.start(broker);
    await stage.expectAllRecords();
  }),
);
