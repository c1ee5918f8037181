/** Groups of the three kinds that kafkajs does not have. */
import { setTimeout as sleep } from 'node:timers/promises';
import { randomUuid, systemRandom } from '../../src/base/index.ts';
import { checked, type Client } from '../../src/client/index.ts';
import { ConsumerGroupHeartbeat, ShareGroupHeartbeat, StreamsGroupHeartbeat } from '../../src/wire/messages/index.ts';
import type { Task } from './tasks.ts';

const HEARTBEAT_MS = 500;
const [memberId, subscribedTopicNames, rebalanceTimeoutMs] = [randomUuid(systemRandom), ['orders'], 600_000];
const SUBTOPOLOGY = {
  subtopologyId: '0',
  sourceTopics: ['orders'],
  sourceTopicRegex: [],
  stateChangelogTopics: [],
  repartitionSinkTopics: [],
  repartitionSourceTopics: [],
  copartitionGroups: [],
};

type Heartbeat = (memberEpoch: number) => Promise<{ readonly errorCode: number; readonly memberEpoch: number }>;

function heartbeatsOf(client: Client): Heartbeat[] {
  const tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
  const topology = { epoch: 0, subtopologies: [SUBTOPOLOGY] };
  return [
    (memberEpoch) =>
      client.toCoordinator('group', 'modern', ConsumerGroupHeartbeat, {
        ...{ groupId: 'modern', memberId, memberEpoch },
        ...(memberEpoch === 0 && { subscribedTopicNames, rebalanceTimeoutMs, topicPartitions: [] }),
      }),
    (memberEpoch) =>
      client.toCoordinator('group', 'queue', ShareGroupHeartbeat, {
        ...{ groupId: 'queue', memberId, memberEpoch, subscribedTopicNames },
      }),
    (memberEpoch) =>
      client.toCoordinator('group', 'counts', StreamsGroupHeartbeat, {
        ...{ groupId: 'counts', memberId, memberEpoch, endpointInformationEpoch: 0 },
        ...(memberEpoch === 0 && { rebalanceTimeoutMs, processId: memberId, topology, ...tasks }),
      }),
  ];
}

/** Keeps a member until the signal aborts. A coordinator may assign partitions only with a later heartbeat. */
async function takePart(heartbeat: Heartbeat, signal: AbortSignal): Promise<void> {
  for (let epoch = 0; !signal.aborted; await sleep(HEARTBEAT_MS)) epoch = checked(await heartbeat(epoch)).memberEpoch;
  checked(await heartbeat(-1));
}

export const GROUP_KINDS: Task = [
  'shows consumer, share and streams groups, and resets a share group',
  async ({ visitor, client }) => {
    const leaving = new AbortController();
    const look = async (): Promise<void> => {
      for (const [group, kind, assignment] of [
        ['modern', 'consumer', 'orders: 0–2'],
        ['counts', 'streams', 'active tasks of subtopology 0: 0–2'],
        ['queue', 'share', 'orders: 0–2'],
      ] as const) {
        await visitor.open('groups');
        await visitor.seesRow('Groups', group, kind);
        await visitor.open(`groups/${group}/members`);
        await visitor.seesRow('Members', 'member', assignment);
      }
    };
    await Promise.all([
      look().finally(() => leaving.abort()),
      ...heartbeatsOf(client).map((heartbeat) => takePart(heartbeat, leaving.signal)),
    ]);
    await visitor.open('groups/queue');
    await visitor.sees('0 members');
    await visitor.click('Reset offsets');
    await visitor.fill({ Topic: 'orders', 'Reset to': { choose: 'An offset' }, Offset: '7' });
    await visitor.sees(/^24$/, visitor.rows('Preview').filter({ hasText: 'orders-2' }));
    await visitor.submit('Reset 3 offsets.');
    await visitor.sees(/^24$/, visitor.rows('Partitions').filter({ hasText: 'orders-2' }));
  },
];
