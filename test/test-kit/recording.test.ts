import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { replay } from '../../src/test-kit/index.ts';
import { JoinGroup, SyncGroup } from '../../src/wire/messages/index.ts';
import { batchOf, broker, client, createTopic, fetchFrom, findCoordinator, produceTo } from '../support/broker.ts';
import { TransactionalClient } from '../support/transactional-client.ts';

test('explain returns the reason, the duration and the last member of each rebalance', async () => {
  const started = await broker({ config: { 'group.initial.rebalance.delay.ms': '60' } });
  expect(started.explain('kitchen')).toBe('nothing has happened to group kitchen');
  const wire = await client(started);
  await findCoordinator(wire, 'group', 'kitchen');
  const protocols = [{ name: 'range', metadata: Buffer.alloc(0) }];
  const request = {
    groupId: 'kitchen',
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 10_000,
    protocolType: 'consumer',
    protocols,
  };
  const { memberId } = await wire.request(JoinGroup, 4, { ...request, memberId: '' }, 'cook');
  const { generationId } = await wire.request(JoinGroup, 4, { ...request, memberId }, 'cook');
  await wire.request(SyncGroup, 3, { groupId: 'kitchen', generationId, memberId, assignments: [] }, 'cook');
  const [why, joined, assigned] = started.explain('kitchen').split('\n');
  expect(why).toMatch(/Empty → PreparingRebalance, generation 0: member cook-\S+ joined/);
  expect(joined).toMatch(
    /members that joined: 1\. This took \d+ ms; the last JoinGroup came from cook \(cook-\S+\) after \d+ ms/,
  );
  expect(joined).toContain('group.initial.rebalance.delay.ms is 60');
  expect(assigned).toMatch(/CompletingRebalance → Stable.* the last SyncGroup came from cook/);
});

test('requests and answers are recorded, printed, saved and replayed', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-recording-'));
  const file = join(folder, 'requests.jsonl');
  try {
    const started = await broker();
    const wire = await client(started);
    await createTopic(wire, 'orders');
    await produceTo(wire, 'orders', batchOf(['coffee']));
    await fetchFrom(wire, 'orders', 0);
    expect(started.requests().map(({ api }) => api)).toEqual(['CreateTopics', 'Produce', 'Fetch']);
    expect(started.requests(1)).toMatchObject([{ clientId: 'test', request: { topics: [{ topic: 'orders' }] } }]);
    expect(started.transcript(2)).toMatch(/→ Produce v9 .*\n {2}← after \d+ ms .*\n.*→ Fetch v12/);

    started.saveRequests(file);
    const other = await broker();
    expect(await replay(file, other.bootstrapServers)).toEqual([]);
    expect(await replay(file, other.bootstrapServers)).toContainEqual({
      request: 1,
      api: 'CreateTopics',
      version: 7,
      path: 'topics.orders.errorCode',
      recorded: 0,
      answered: 36,
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test.each(['v1', 'v2'] as const)(
  'a replay of a transaction (%s) ignores its producer id and the time of its marker',
  async (protocol) => {
    const folder = mkdtempSync(join(tmpdir(), 'ottla-recording-'));
    const file = join(folder, 'requests.jsonl');
    try {
      const started = await broker({ topics: ['orders'] });
      const producer = new TransactionalClient(await client(started), 'shop', protocol);
      await producer.init();
      if (protocol === 'v1') await producer.add('orders');
      await producer.send('orders', ['coffee']);
      await producer.end(true);
      await fetchFrom(await client(started), 'orders', 0);
      started.saveRequests(file);
      const other = await broker({ topics: ['orders'] });
      await other.clock.advance(1);
      const differences = await replay(file, other.bootstrapServers);
      expect(differences.filter(({ api }) => api === 'Fetch')).toEqual([]);
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
);

test('a rebalance of two members is replayed without differences', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-recording-'));
  const file = join(folder, 'requests.jsonl');
  try {
    const config = { 'group.initial.rebalance.delay.ms': 100 };
    const started = await broker({ config });
    const member = async (): Promise<void> => {
      const wire = await client(started);
      await findCoordinator(wire, 'group', 'kitchen');
      const protocols = [{ name: 'range', metadata: Buffer.alloc(0) }];
      const join = {
        groupId: 'kitchen',
        sessionTimeoutMs: 10_000,
        rebalanceTimeoutMs: 10_000,
        protocolType: 'x',
        protocols,
      };
      const { memberId, generationId, leader } = await wire.request(JoinGroup, 3, { ...join, memberId: '' });
      const assignments = memberId === leader ? [{ memberId, assignment: Buffer.from('all') }] : [];
      await wire.request(SyncGroup, 3, { groupId: 'kitchen', generationId, memberId, assignments });
    };
    await Promise.all([member(), member()]);
    started.saveRequests(file);
    expect(await replay(file, (await broker({ config })).bootstrapServers)).toEqual([]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
