/** A share group with the default `share.auto.offset.reset` skips no record that was written after its first fetch. */
import { afterEach, expect, jest, test } from '@jest/globals';
import { startCluster } from '../../src/test-kit/index.ts';
import {
  CreatePartitions,
  DeleteRecords,
  FindCoordinator,
  ShareGroupHeartbeat,
} from '../../src/wire/messages/index.ts';
import { batchOf, broker, client, createTopic, produceTo } from '../support/broker.ts';
import { joinShareGroup, shareOffsets, ShareSession } from '../support/share-member.ts';
import { until } from '../support/until.ts';
import type { WireClient } from '../support/wire-client.ts';

jest.setTimeout(120_000);

const config = { 'group.share.assignment.interval.ms': 0, 'log.retention.ms': -1 };

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0)) await cleanup();
});

const values = async (session: ShareSession, options = {}): Promise<string[]> =>
  (await session.fetch(options)).map(({ value }) => value);

/** Fetches nothing, and waits until each partition of the group has a stored start offset. */
async function fetchNothing(session: ShareSession, coordinator: WireClient): Promise<void> {
  expect(await values(session, { maxWaitMs: 0 })).toEqual([]);
  const isStored = async () =>
    (await shareOffsets(coordinator, 'workers')).every(({ startOffset }) => startOffset >= 0);
  await until(isStored, 'the start offsets');
}

/** A member that has fetched from the end of `jobs`, and has got nothing. */
async function idleGroup() {
  const started = await broker({ config });
  const wire = await client(started);
  const topicId = await createTopic(wire, 'jobs');
  await produceTo(wire, 'jobs', batchOf(['old']));
  await joinShareGroup(wire, 'workers', 'a', 'jobs');
  const session = async (partition: number) =>
    new ShareSession(await client(started), 'workers', 'a', topicId, partition);
  const first = await session(0);
  await fetchNothing(first, wire);
  return { started, wire, session, first };
}

async function addPartition(wire: WireClient, records: readonly string[]): Promise<void> {
  const topics = [{ name: 'jobs', count: 2, assignments: null }];
  await wire.request(CreatePartitions, 3, { topics, timeoutMs: 10_000, validateOnly: false });
  for (const value of records) await produceTo(wire, 'jobs', batchOf([value]), { partition: 1 });
}

const untilBothPartitions = (wire: WireClient): Promise<void> =>
  until(async () => (await joinShareGroup(wire, 'workers', 'a', 'jobs')).partitions.length === 2, 'both partitions');

test.each(['with', 'without'])('a partition that is added %s members starts at offset 0', async (members) => {
  const { wire, session } = await idleGroup();
  if (members === 'without')
    await wire.request(ShareGroupHeartbeat, 1, { groupId: 'workers', memberId: 'a', memberEpoch: -1 });
  await addPartition(wire, ['a', 'b']);
  await untilBothPartitions(wire);
  expect(await values(await session(1))).toEqual(['a', 'b']);
});

test('an added partition whose first records are deleted starts at its log start offset', async () => {
  const { wire, session } = await idleGroup();
  await addPartition(wire, ['a', 'b']);
  const topics = [{ name: 'jobs', partitions: [{ partitionIndex: 1, offset: 1 }] }];
  await wire.request(DeleteRecords, 2, { topics, timeoutMs: 10_000 });
  await untilBothPartitions(wire);
  expect(await values(await session(1))).toEqual(['b']);
});

test('another topic of the group starts at its end', async () => {
  const { started, wire } = await idleGroup();
  await createTopic(wire, 'mail');
  await produceTo(wire, 'mail', batchOf(['old']));
  const reader = await ShareSession.join(started.port, 'workers', 'b', 'mail');
  await fetchNothing(reader, wire);
  await produceTo(wire, 'mail', batchOf(['new']));
  expect(await values(reader)).toEqual(['new']);
});

test('records that arrive while the only member restarts are delivered', async () => {
  const { wire, session, first } = await idleGroup();
  expect(await shareOffsets(wire, 'workers')).toMatchObject([{ startOffset: 1, lag: 0 }]);
  await first.fetchResponse({ shareSessionEpoch: -1 });
  await produceTo(wire, 'jobs', batchOf(['new']));
  expect(await values(await session(0))).toEqual(['new']);
});

test('records that arrive during a failover before the first delivery are delivered', async () => {
  const cluster = await startCluster({ config, topics: ['jobs'] });
  cleanups.push(() => cluster.stop());
  const any = await client(cluster);
  const { coordinators } = await any.request(FindCoordinator, 4, { keyType: 0, coordinatorKeys: ['workers'] });
  const coordinator = await client({ port: coordinators[0]?.port ?? 0 });
  const { topicId } = await joinShareGroup(coordinator, 'workers', 'a', 'jobs');
  const atLeader = async () => {
    const leader = await cluster.leader('jobs', 0, { timeout: '1 min' });
    return { leader, session: new ShareSession(await client(leader), 'workers', 'a', topicId) };
  };
  const before = await atLeader();
  await cluster.produce('jobs', 'old');
  await fetchNothing(before.session, coordinator);
  await before.leader.kill();
  await cluster.produce('jobs', 'new');
  expect(await values((await atLeader()).session)).toEqual(['new']);
});
