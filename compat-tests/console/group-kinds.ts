/** Groups of the three kinds that kafkajs does not have. A single heartbeat makes a member. */
import { randomUuid, systemClock, systemRandom } from '../../src/base/index.ts';
import { checked, Client, networkTransport } from '../../src/client/index.ts';
import { connectTcp } from '../../src/network/index.ts';
import { ConsumerGroupHeartbeat, ShareGroupHeartbeat, StreamsGroupHeartbeat } from '../../src/wire/messages/index.ts';
import type { Task } from './tasks.ts';

export const groupKindsTask = (port: number): Task => [
  'shows consumer, share and streams groups, and resets a share group',
  async ({ visitor }) => {
    const transport = networkTransport([{ host: '127.0.0.1', port }], connectTcp);
    const client = new Client({ transport, clock: systemClock, clientId: 'member' });
    const [memberId, subscribedTopicNames, rebalanceTimeoutMs] = [randomUuid(systemRandom), ['orders'], 60_000];
    const joining = (groupId: string) => ({ groupId, memberId, memberEpoch: 0 });
    const subtopology = {
      subtopologyId: '0',
      sourceTopics: ['orders'],
      sourceTopicRegex: [],
      stateChangelogTopics: [],
      repartitionSinkTopics: [],
      repartitionSourceTopics: [],
      copartitionGroups: [],
    };
    const share = (memberEpoch: number) =>
      client.toCoordinator('group', 'queue', ShareGroupHeartbeat, {
        ...joining('queue'),
        memberEpoch,
        subscribedTopicNames,
      });
    try {
      checked(
        await client.toCoordinator('group', 'modern', ConsumerGroupHeartbeat, {
          ...joining('modern'),
          subscribedTopicNames,
          rebalanceTimeoutMs,
          topicPartitions: [],
        }),
      );
      checked(await share(0));
      checked(
        await client.toCoordinator('group', 'counts', StreamsGroupHeartbeat, {
          ...joining('counts'),
          ...{ rebalanceTimeoutMs, processId: memberId, activeTasks: [], standbyTasks: [], warmupTasks: [] },
          endpointInformationEpoch: 0,
          topology: { epoch: 0, subtopologies: [subtopology] },
        }),
      );
      await visitor.open('groups');
      for (const row of [
        ['modern', 'consumer'],
        ['queue', 'share'],
        ['counts', 'streams'],
      ])
        await visitor.seesRow('Groups', ...row);
      for (const [group, assignment] of [
        ['modern', 'orders: 0–2'],
        ['counts', 'active tasks of subtopology 0: 0–2'],
        ['queue', memberId],
      ] as const) {
        await visitor.open(`groups/${group}/members`);
        await visitor.seesRow('Members', 'member', assignment);
      }
      checked(await share(-1));
    } finally {
      client.close();
    }
    await visitor.open('groups/queue');
    await visitor.click('Reset offsets');
    await visitor.fill({ Topic: 'orders', 'Reset to': { choose: 'An offset' }, Offset: '7' });
    await visitor.sees(/^24$/, visitor.rows('Preview').filter({ hasText: 'orders-2' }));
    await visitor.submit('Reset 3 offsets.');
    await visitor.sees(/^24$/, visitor.rows('Partitions').filter({ hasText: 'orders-2' }));
  },
];
