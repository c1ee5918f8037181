import { beforeAll, describe, expect, test } from '@jest/globals';
import { atOnce, SeededRandom } from '../../base/index.ts';
import { defaults, ErrorCode } from '../../wire/index.ts';
import { StreamsGroupHeartbeatRequest } from '../../wire/messages/index.ts';
import type { GroupApis, GroupsConfig } from '../group-requests.ts';
import { loadKindOfApi } from '../kinds.ts';
import { GROUP, HOUR, MINUTE, SimulatedGroups } from '../simulated-groups-fixture.ts';
import { assignSticky } from './sticky-assignor.ts';
import { stateOf, type StreamsGroup } from './streams-group.ts';
import { assignmentOf, listAssignment, NO_TASKS, tasksIn, type Assignment, type Task } from './tasks.ts';

type Request = StreamsGroupHeartbeatRequest;
type Response = GroupApis['streamsGroupHeartbeat']['response'];
type Subtopology = NonNullable<Request['topology']>['subtopologies'][number];

const subtopology = (subtopologyId: string, source: string, changelogs: readonly string[] = []): Subtopology => ({
  subtopologyId,
  sourceTopics: [source],
  sourceTopicRegex: [],
  stateChangelogTopics: changelogs.map((name) => ({ name, partitions: 0, replicationFactor: 0, topicConfigs: [] })),
  repartitionSinkTopics: [],
  repartitionSourceTopics: [],
  copartitionGroups: [],
});

const TOPOLOGY = { epoch: 0, subtopologies: [subtopology('0', 'orders', ['store']), subtopology('1', 'clicks')] };

function groupsWith(config: Partial<GroupsConfig['streams']> = {}, seed = 1): SimulatedGroups {
  const groups = new SimulatedGroups({ streams: { ...new SimulatedGroups().config.streams, ...config } }, seed);
  for (const topic of ['orders', 'store', 'clicks']) groups.topics.set(topic, 4);
  return groups;
}

const stored = (groups: SimulatedGroups): StreamsGroup | undefined =>
  groups.hard.groups.get(GROUP)?.modern as StreamsGroup | undefined;

/** A thread of Kafka Streams. It starts and stops tasks only when a response tells it to. */
class Thread {
  readonly memberId: string;
  readonly processId: string;
  readonly instanceId: string | null;
  epoch = 0;
  running: Assignment = NO_TASKS;

  constructor(memberId: string, processId = memberId, instanceId: string | null = null) {
    this.memberId = memberId;
    this.processId = processId;
    this.instanceId = instanceId;
  }

  send(groups: SimulatedGroups, more: Partial<Request> = {}): Response {
    const { memberId, processId, instanceId, epoch: memberEpoch } = this;
    const isJoining = (more.memberEpoch ?? memberEpoch) === 0;
    const request = {
      ...defaults(StreamsGroupHeartbeatRequest, 1),
      ...{ groupId: GROUP, memberId, instanceId, memberEpoch, ...listAssignment(this.running) },
      ...(isJoining && { processId, rebalanceTimeoutMs: MINUTE, topology: TOPOLOGY }),
      ...more,
    };
    return groups.request('streamsGroupHeartbeat', request, { version: 1 }).answer;
  }

  /** After an error, the thread gives up its tasks and joins again. */
  beat(groups: SimulatedGroups, more: Partial<Request> = {}): Response {
    const response = this.send(groups, more);
    const { errorCode, memberEpoch, activeTasks, standbyTasks } = response;
    this.epoch = errorCode === ErrorCode.NONE ? memberEpoch : 0;
    if (errorCode !== ErrorCode.NONE) this.running = NO_TASKS;
    else if (activeTasks && standbyTasks)
      this.running = { ...NO_TASKS, active: tasksIn(activeTasks), standby: tasksIn(standbyTasks) };
    return response;
  }
}

beforeAll(() => loadKindOfApi('streamsGroupHeartbeat'));

/** Threads that the coordinator has removed may still run tasks; their commits are fenced. */
function expectNoSharedTask(groups: SimulatedGroups, threads: readonly Thread[]): void {
  const members = threads.filter(({ memberId }) => stored(groups)?.members.has(memberId));
  const active = members.flatMap(({ running }) => [...running.active.keys()]);
  const inProcess = members.flatMap(({ running, processId }) =>
    [...running.active.keys(), ...running.standby.keys()].map((task) => `${processId} ${task}`),
  );
  expect([active.length, inProcess.length]).toEqual([new Set(active).size, new Set(inProcess).size]);
}

test.each(Array.from({ length: 10 }, (_, seed) => seed))(
  'seed %i: no task runs twice while members, topics, configs and the coordinator change, and all run in the end',
  (seed) => {
    const random = new SeededRandom(seed);
    let [standbys, clicks] = [random.below(3), 4];
    const [delayMs, intervalMs] = [random.below(2) * 3000, random.below(2) * 1000];
    const groups = groupsWith(
      {
        standbyReplicas: () => standbys,
        initialRebalanceDelayMs: () => delayMs,
        assignmentIntervalMs: () => intervalMs,
      },
      seed,
    );
    const threads: Thread[] = [];
    for (let step = 0; step < 300; step++) {
      const at = random.below(threads.length + 1);
      const [thread, choice] = [threads[at], random.below(40)];
      if (thread === undefined) {
        const instanceId = random.chance(30) ? `instance-${step}` : null;
        if (threads.length < 7) threads.push(new Thread(`m${step}`, `p${random.below(3)}`, instanceId));
      } else if (choice < 2) {
        threads.splice(at, 1);
        if (choice === 0) thread.send(groups, { memberEpoch: -1 });
      } else if (choice < 5 && thread.instanceId !== null) {
        thread.send(groups, { memberEpoch: -2 });
        threads[at] = new Thread(`m${step}`, thread.processId, thread.instanceId);
      } else if (choice === 5) groups.moveCoordinator();
      else if (choice === 6) groups.topics.set('clicks', ++clicks);
      else if (choice === 7) standbys = random.below(3);
      else if (choice < 11) groups.advance(random.below(20_000));
      else if (choice < 13 && thread.epoch > 0) {
        // The response is lost, and the client gives up its tasks and joins again.
        thread.send(groups);
        thread.beat(groups, { memberEpoch: 2 ** 30 });
      } else thread.beat(groups);
      expectNoSharedTask(groups, threads);
      const [group, event] = [stored(groups), groups.events.at(-1)];
      if (group !== undefined) expect([event?.to, event?.generation]).toEqual([stateOf(group), group.groupEpoch]);
    }
    threads.push(new Thread('last'));
    for (let round = 0; round < 20; round++) {
      groups.advance(5000);
      for (const thread of threads) thread.beat(groups);
      expectNoSharedTask(groups, threads);
    }
    const count = (role: 'active' | 'standby'): number =>
      threads.reduce((sum, each) => sum + each.running[role].size, 0);
    const processes = new Set(threads.map(({ processId }) => processId)).size;
    expect([count('active'), count('standby')]).toEqual([4 + clicks, 4 * Math.min(standbys, processes - 1)]);
    expect(groups.events.at(-1)?.to).toBe('Stable');
    const before = stored(groups);
    groups.moveCoordinator();
    expect(stored(groups)).toEqual(before);
    groups.advance(HOUR);
    expect([groups.hard.groups.size, groups.soft.modern.size]).toEqual([0, 0]);
  },
);

describe('a member', () => {
  test('that does not revoke its tasks within its rebalance timeout is removed, also by a new coordinator', () => {
    const groups = groupsWith();
    const [a, b] = [new Thread('a'), new Thread('b')];
    for (const each of [a, b]) each.beat(groups);
    a.send(groups);
    groups.moveCoordinator();
    for (let i = 0; i < 2; i++) {
      for (const each of [a, b]) expect(each.send(groups).errorCode).toBe(ErrorCode.NONE);
      groups.advance(MINUTE / 2);
    }
    expect(groups.events.at(-1)?.reason).toEqual({ kind: 'membersTimedOut', memberIds: ['a'], timeout: 'rebalance' });
  });

  test('may repeat its previous epoch if the response with the next one was lost', () => {
    const groups = groupsWith();
    const a = new Thread('a');
    a.beat(groups);
    groups.topics.set('clicks', 5);
    const { memberEpoch } = a.send(groups);
    expect(memberEpoch).toBe(a.epoch + 1);
    expect(a.send(groups)).toMatchObject({ errorCode: ErrorCode.NONE, memberEpoch });
  });

  test('cannot join a full group', () => {
    const groups = groupsWith({ maxSize: 1 });
    new Thread('a').beat(groups);
    expect(new Thread('b').beat(groups).errorCode).toBe(ErrorCode.GROUP_MAX_SIZE_REACHED);
  });

  test('commits in a transaction only with an epoch in which it had the task', () => {
    const groups = groupsWith();
    const a = new Thread('a');
    const { memberEpoch: old } = a.beat(groups);
    groups.topics.set('clicks', 5);
    a.beat(groups);
    const commit = (partitionIndex: number): number | undefined => {
      const partitions = [{ partitionIndex, committedOffset: 1, committedLeaderEpoch: -1, committedMetadata: '' }];
      const request = {
        ...{ transactionalId: 't', producerId: 1, producerEpoch: 0, groupId: GROUP, groupInstanceId: null },
        ...{ memberId: 'a', generationIdOrMemberEpoch: old },
        topics: [{ name: 'clicks', topicId: groups.topics.id('clicks'), partitions }],
      };
      return groups.request('txnOffsetCommit', request, { version: 6 }).answer.topics[0]?.partitions[0]?.errorCode;
    };
    expect([commit(3), commit(4)]).toEqual([ErrorCode.NONE, ErrorCode.STALE_MEMBER_EPOCH]);
  });
});

test('the offsets of source topics expire only after the last member has left', () => {
  const groups = groupsWith({ sessionTimeoutMs: () => 30 * 24 * HOUR });
  const a = new Thread('a');
  a.beat(groups);
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedLeaderEpoch: -1, committedMetadata: '' }];
  const topics = ['orders', 'store'].map((name) => ({ name, topicId: groups.topics.id(name), partitions }));
  const member = { groupId: GROUP, memberId: 'a', generationIdOrMemberEpoch: a.epoch, groupInstanceId: null };
  groups.request('offsetCommit', { ...member, retentionTimeMs: -1, topics }, { version: 9 });
  groups.advance(8 * 24 * HOUR);
  expect([...(groups.hard.groups.get(GROUP)?.offsets.keys() ?? [])]).toEqual(['orders']);
  a.send(groups, { memberEpoch: -1 });
  groups.advance(HOUR);
  expect(groups.hard.groups.size).toBe(0);
});

test.each<[string, Subtopology[], Partial<Request>, RegExp]>([
  ['subtopologies', Array.from({ length: 2001 }, (_, i) => subtopology(`${i}`, 'orders')), {}, /limit is 2000/],
  [
    'tasks',
    Array.from({ length: 101 }, (_, i) => subtopology(`${i}`, 'wide')),
    {},
    /101000 tasks; the limit is 100000/,
  ],
  ['characters in an id', [subtopology('x'.repeat(256), 'orders')], {}, /more than 255/],
  ['bytes of metadata', [], { processId: 'x'.repeat(40_000) }, /too large/],
  ['bytes of topology', [subtopology('0', 'orders', Array<string>(5000).fill('x'.repeat(240)))], {}, /too large/],
  ['bytes in a member id', [], { memberId: 'x'.repeat(40_000) }, /too large/],
])('a heartbeat with too many %s is refused and leaves nothing behind', (_, subtopologies, more, message) => {
  const groups = groupsWith();
  groups.topics.set('wide', 1000);
  expect(new Thread('a').beat(groups, { topology: { epoch: 0, subtopologies }, ...more }).errorMessage).toMatch(
    message,
  );
  expect([groups.log, groups.soft.modern.size]).toEqual([[], 0]);
});

test('the assignor moves only the tasks that a new member needs, and gives a lost task to its standby', () => {
  const assign = (before: ReadonlyMap<string, Assignment>, ids: readonly string[]): Map<string, Assignment> => {
    const targets = atOnce(
      assignSticky({
        members: ids.map((id) => ({
          memberId: id,
          processId: id,
          assigned: before.get(id) ?? NO_TASKS,
          offsets: undefined,
        })),
        subtopologies: [{ id: '0', taskCount: 12, isStateful: true }],
        standbyReplicas: 1,
      }),
    );
    return new Map(ids.map((id) => [id, assignmentOf(targets.get(id))]));
  };
  const two = assign(new Map(), ['a', 'b']);
  const three = assign(two, ['a', 'b', 'c']);
  const gained = (id: string, from: typeof two, to: typeof two): Task[] =>
    [...(to.get(id)?.active.keys() ?? [])].filter((task) => from.get(id)?.active.has(task) !== true);
  expect(['a', 'b', 'c'].map((id) => gained(id, two, three).length)).toEqual([0, 0, 4]);
  const warm = gained('a', three, assign(three, ['a', 'b'])).map((task) => three.get('a')?.standby.has(task));
  expect(warm).toEqual([true, true]);
});
