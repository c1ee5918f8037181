import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { LeaderFixture, partitionOf, TOPIC_ID } from '../../replication/leader-fixture.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { GroupSettings } from '../settings.ts';
import { noOpPersister } from '../state/persister.ts';
import { LedPartition } from './led-partition.ts';

const SETTINGS: GroupSettings = {
  lockDurationMs: 30_000,
  deliveryLimit: 5,
  maxRecordLocks: 100,
  offsetReset: 'earliest',
  isolation: 'read uncommitted',
  allowsRenew: true,
  deadLetters: undefined,
};

/** A share partition with one record, loaded in leader epoch 5. */
async function loaded() {
  const fixture = new LeaderFixture(partitionOf({ leaderEpoch: 5 }));
  fixture.write(1);
  const services = {
    persister: noOpPersister,
    storesState: true,
    remoteTier: () => undefined,
    settingsOf: () => SETTINGS,
    writeDeadLetters: () => Promise.resolve(true),
    buffers: { take: (size: number) => Buffer.alloc(size), recycle: () => {} },
    counts: { acquired: 0, accept: 0, release: 0, reject: 0, renew: 0, gap: 0, expired: 0 },
    clock: fixture.clock,
  };
  const key = { groupId: 'workers', topicId: TOPIC_ID, partition: 0 };
  const partition = new LedPartition(key, fixture.leader, services, undefined, () => {});
  await nextTurn();
  expect(partition.hasRecords).toBe(true);
  return { fixture, partition };
}

test('a share partition keeps its state while its broker is the leader of every epoch', async () => {
  const { fixture, partition } = await loaded();
  for (const leaderEpoch of [6, 7]) {
    fixture.leader.update(partitionOf({ leaderEpoch }));
    fixture.endTurn();
  }
  expect(partition.hasRecords).toBe(true);
});

test('a share partition ends if its broker has missed an epoch, in which another leader may have delivered records', async () => {
  const { fixture, partition } = await loaded();
  fixture.leader.update(partitionOf({ leaderEpoch: 7 }));
  expect(partition.hasRecords).toBe(false);
  fixture.endTurn();
  expect(partition.ended).toMatchObject({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER });
});
