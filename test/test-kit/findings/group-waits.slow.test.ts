/** What `ottla explain` says of consumers that wait for their group. */
import { expect, test } from '@jest/globals';
import type { TestBroker } from '../../../src/test-kit/index.ts';
import { ConsumerGroupHeartbeat, JoinGroup } from '../../../src/wire/messages/index.ts';
import { client, findCoordinator } from '../../support/broker.ts';
import { callsTo } from '../../support/console.ts';
import { Clients } from '../../support/kafkajs-clients.ts';
import { eventually } from '../../support/until.ts';
import type { WireClient } from '../../support/wire-client.ts';
import { broker } from './stage.ts';

async function waitsOf(started: TestBroker): Promise<() => Promise<string[]>> {
  const calls = callsTo(await started.openConsole());
  return async () =>
    (await calls.call('clients', {})).flatMap(({ clientId, facts }) =>
      (facts ?? []).filter(([label]) => label === 'waits').map(([, text]) => `${clientId}: ${text}`),
    );
}

async function joinClassic(wire: WireClient, clientId: string): Promise<void> {
  await findCoordinator(wire, 'group', 'kitchen');
  const timeouts = { sessionTimeoutMs: 600_000, rebalanceTimeoutMs: 600_000 };
  const protocols = [{ name: 'RoundRobinAssigner', metadata: Buffer.from('00000000000000000000', 'hex') }];
  const request = { ...timeouts, groupId: 'kitchen', memberId: '', protocolType: 'consumer', protocols };
  await wire.request(JoinGroup, 3, request, clientId);
}

async function heartbeat(wire: WireClient, memberId: string, memberEpoch: number): Promise<void> {
  await findCoordinator(wire, 'group', 'kitchen');
  const subscription = { rebalanceTimeoutMs: 60_000, subscribedTopicNames: ['orders'], topicPartitions: [] };
  const request = { groupId: 'kitchen', memberId, memberEpoch, ...(memberEpoch === 0 && subscription) };
  await wire.request(ConsumerGroupHeartbeat, 1, request, 'cook');
}

test('a restarted consumer is shown to wait for the member that was killed, until its session has expired', async () => {
  const started = await broker({ topics: ['orders'] });
  const waits = await waitsOf(started);
  const old = await client(started);
  await joinClassic(old, 'old');
  const joined = new Clients(started, { clientId: 'new' }).consumer(['orders']);
  await eventually(() => expect(started.explain('kitchen')).toContain('new-'));
  expect(await waits()).toEqual([]);

  old.close();
  await eventually(async () =>
    expect(await waits()).toEqual([expect.stringMatching(/^new: The group kitchen keeps .* client old .* 10 min/)]),
  );

  await started.clock.advance(600_000);
  await joined;
  expect((await waits()).join()).not.toContain('group kitchen');
});

test('a killed member is named instead of the number of members, also if both have the same client id', async () => {
  const started = await broker({ topics: ['orders'] });
  const waits = await waitsOf(started);
  const old = await client(started);
  await heartbeat(old, 'first', 0);
  await heartbeat(await client(started), 'second', 0);
  expect(await waits()).toEqual([expect.stringContaining('A member got no partition')]);

  old.close();
  await eventually(async () => expect(await waits()).toEqual([expect.stringContaining('without leaving')]));
});

test('a consumer that has left its group and stays connected is shown until it joins again', async () => {
  const started = await broker({ topics: ['orders'] });
  const waits = await waitsOf(started);
  const wire = await client(started);
  await heartbeat(wire, 'first', 0);
  await heartbeat(wire, 'first', -1);
  await eventually(async () =>
    expect(await waits()).toEqual([expect.stringMatching(/^cook: It has been out of the group kitchen/)]),
  );

  await heartbeat(wire, 'first', 0);
  expect(await waits()).toEqual([]);
});
