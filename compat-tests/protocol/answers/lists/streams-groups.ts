/** Streams groups of KIP-1071: topologies, internal topics, task assignment, static members and offsets. */
import { SeededRandom } from '../../../../src/base/index.ts';
import { conversation, type Conversation } from '../conversation.ts';
import { pick, type Fields } from '../fit.ts';
import type { Talk } from '../talk.ts';
import { topicKnownToCoordinator } from './consumer-groups.ts';

const HEARTBEAT = 'StreamsGroupHeartbeat';
const GROUP_RESOURCE = 32;
const NO_TASKS = { activeTasks: [], standbyTasks: [], warmupTasks: [] };

const internal = (name: string, more: Fields = {}): Fields => ({ name, partitions: 0, topicConfigs: [], ...more });

const topologyOf = (...subtopologies: Fields[]): Fields => ({
  epoch: 0,
  subtopologies: subtopologies.map((each, i) => ({ subtopologyId: String(i), ...each })),
});

/** A group, and requests for it. Programs match on the error messages, so they are compared too. */
class Group {
  readonly talk: Talk;
  readonly groupId: string;

  constructor(talk: Talk, name = 'group') {
    this.talk = talk;
    this.groupId = talk.name(name);
  }

  topic(what: string, partitions: number): Promise<{ readonly name: string; readonly topicId: string }> {
    return topicKnownToCoordinator(this.talk, `${this.groupId}-probe`, what, partitions);
  }

  /** A stateful and a stateless subtopology, whose topics exist. */
  async readyTopology(partitions: number): Promise<Fields> {
    const [input, store, other] = [
      await this.topic('input', partitions),
      await this.topic('store', partitions),
      await this.topic('other', 3),
    ];
    return topologyOf(
      { sourceTopics: [input.name], stateChangelogTopics: [internal(store.name)] },
      { sourceTopics: [other.name] },
    );
  }

  async heartbeat(label: string, request: Fields): Promise<Fields> {
    const answer = await this.talk.ask(label, HEARTBEAT, { groupId: this.groupId, memberId: 'a', ...request });
    if (pick(answer, 'errorCode') !== 0) this.talk.note(`${label}: message`, pick(answer, 'errorMessage'));
    return answer;
  }

  describe(label: string, more: Fields = {}): Promise<Fields> {
    return this.talk.ask(label, 'StreamsGroupDescribe', { groupIds: [this.groupId], ...more });
  }

  async configure(values: Readonly<Record<string, string>>): Promise<void> {
    const configs = Object.entries(values).map(([name, value]) => ({ name, configOperation: 0, value }));
    const resources = [{ resourceType: GROUP_RESOURCE, resourceName: this.groupId, configs }];
    await this.talk.askUnrecorded('IncrementalAlterConfigs', { resources });
    await this.talk.untilConfigsApplied();
  }
}

const joining = (topology: Fields, more: Fields = {}): Fields => ({
  rebalanceTimeoutMs: 600_000,
  processId: 'process',
  topology,
  ...NO_TASKS,
  ...more,
});

/** Simulates a thread of Kafka Streams, which runs the tasks of the last response. */
class Member {
  readonly #group: Group;
  readonly #joining: Fields;
  readonly memberId: string;
  epoch = 0;
  #endpointInformationEpoch: unknown = 0;
  #tasks: Fields = NO_TASKS;

  constructor(group: Group, memberId: string, topology: Fields, more: Fields = {}) {
    this.#group = group;
    this.memberId = memberId;
    this.#joining = joining(topology, { processId: `process-${memberId}`, ...more });
  }

  join(label = 'joins', more: Fields = {}): Promise<Fields> {
    return this.#ask(label, { ...this.#joining, ...more });
  }

  heartbeat(label: string, more: Fields = {}): Promise<Fields> {
    const { instanceId = null } = this.#joining;
    const endpointInformationEpoch = this.#endpointInformationEpoch;
    return this.#ask(label, { instanceId, memberEpoch: this.epoch, endpointInformationEpoch, ...this.#tasks, ...more });
  }

  leave(label = 'leaves', more: Fields = {}): Promise<Fields> {
    return this.heartbeat(label, { memberEpoch: -1, ...more });
  }

  async #ask(label: string, request: Fields): Promise<Fields> {
    const answer = await this.#group.heartbeat(`${this.memberId} ${label}`, { memberId: this.memberId, ...request });
    if (pick(answer, 'errorCode') !== 0) return answer;
    const { memberEpoch, endpointInformationEpoch, activeTasks, standbyTasks, warmupTasks } = answer;
    this.epoch = Number(memberEpoch);
    this.#endpointInformationEpoch = endpointInformationEpoch;
    if (activeTasks !== null) this.#tasks = { activeTasks, standbyTasks, warmupTasks };
    return answer;
  }
}

async function settle(members: readonly Member[], label: string): Promise<void> {
  for (const round of [1, 2, 3]) for (const member of members) await member.heartbeat(`${label}, round ${round}`);
}

/** Members of four processes join, leave and report offsets at random. Both brokers must assign the same tasks. */
async function randomMembers(talk: Talk, seed: number): Promise<void> {
  const random = new SeededRandom(seed);
  const group = new Group(talk);
  const partitions = 3 + random.below(6);
  const topology = await group.readyTopology(partitions);
  await group.configure({ 'streams.num.standby.replicas': String(seed % 3) });
  const members: Member[] = [];
  for (let step = 0; step < 150; step++) {
    const member = members[random.below(members.length + 1)];
    const choice = random.below(12);
    if (member === undefined) {
      if (members.length === 6) continue;
      const port = 1 + random.below(4);
      const process = { processId: `process-${port}`, userEndpoint: { host: 'app', port } };
      const added = new Member(group, `m${step}`, topology, process);
      members.push(added);
      await added.join();
    } else if (choice === 0) {
      members.splice(members.indexOf(member), 1);
      await member.leave();
    } else if (choice === 1) {
      const taskOffsets = [{ subtopologyId: '0', partition: random.below(partitions), offset: step }];
      await member.heartbeat(`reports an offset in step ${step}`, { taskOffsets, taskEndOffsets: taskOffsets });
    } else if (choice === 2) {
      await member.heartbeat(`is silent in step ${step}`, { activeTasks: null, standbyTasks: null, warmupTasks: null });
    } else await member.heartbeat(`in step ${step}`);
  }
  await group.describe('at the end');
}

export const streamsGroupConversations: readonly Conversation[] = [
  conversation(HEARTBEAT, 'validation', async (talk) => {
    const group = new Group(talk);
    const topology = topologyOf({ sourceTopics: [(await group.topic('input', 2)).name] });
    const cases: Record<string, Fields> = {
      'a blank member id': { memberId: ' ' },
      'no group id': { groupId: '' },
      'an empty instance id': { instanceId: '' },
      'an empty rack': { rackId: '' },
      'no rebalance timeout': { rebalanceTimeoutMs: -1 },
      'no active tasks': { activeTasks: null },
      'standby tasks': { standbyTasks: [{ subtopologyId: '0', partitions: [0] }] },
      'no topology': { topology: null },
      'a topology after joining': { memberEpoch: 1 },
      'some lists of tasks': { memberEpoch: 1, warmupTasks: null },
      'a static leave without an instance': { memberEpoch: -2 },
      'epoch -3': { memberEpoch: -3 },
      'an unknown group': { memberEpoch: 1, topology: null },
      'leaving an unknown group': { memberEpoch: -1, topology: null },
    };
    for (const [label, more] of Object.entries(cases)) await group.heartbeat(label, joining(topology, more));
    const member = new Member(group, 'a', topology);
    await member.join();
    await member.heartbeat('has a greater epoch', { memberEpoch: 9 });
    await member.heartbeat('has a smaller epoch', { memberEpoch: 1 });
    await member.heartbeat('has another id', { memberId: 'b' });
    await member.heartbeat('runs an unknown subtopology', { activeTasks: [{ subtopologyId: '7', partitions: [0] }] });
    await member.heartbeat('runs an unknown task', { standbyTasks: [{ subtopologyId: '0', partitions: [2] }] });
    const offset = { subtopologyId: '0', partition: 0, offset: 1 };
    await member.heartbeat('reports an offset twice', { taskOffsets: [offset, offset] });
    await member.leave('leaves with another id', { memberId: 'b' });
    await member.leave();
  }),

  conversation(HEARTBEAT, 'topologies that cannot run', async (talk) => {
    const [two, three] = [(await new Group(talk).topic('two', 2)).name, (await new Group(talk).topic('three', 3)).name];
    const [x, y] = [talk.name('x'), talk.name('y')];
    const joined = (sourceTopics: number[], repartitionSourceTopics: number[] = []): Fields => ({
      copartitionGroups: [{ sourceTopics, repartitionSourceTopics }],
    });
    const cases: Record<string, Fields[]> = {
      regex: [{ sourceTopicRegex: ['a.*'] }],
      internal: [{ sourceTopics: ['__consumer_offsets', '__transaction_state'] }],
      names: [{ sourceTopics: ['a b', '..'] }],
      changelog: [{ sourceTopics: [two], stateChangelogTopics: [internal(x, { partitions: 2 })] }],
      sourceless: [{}],
      nothing: [],
      missing: [{ sourceTopics: ['e', 'd', 'c', 'b', 'a'].map((name) => talk.name(name)) }],
      loop: [{ repartitionSourceTopics: [internal(x)], repartitionSinkTopics: [x] }],
      unwritten: [{ sourceTopics: [two], repartitionSourceTopics: [internal(x)] }],
      join: [{ sourceTopics: [two, three], ...joined([0, 1]) }],
      fixed: [{ sourceTopics: [two], repartitionSourceTopics: [internal(x, { partitions: 5 })], ...joined([0], [0]) }],
      twofixed: [
        {
          repartitionSourceTopics: [internal(x, { partitions: 5 }), internal(y, { partitions: 4 })],
          ...joined([], [0, 1]),
        },
      ],
      existing: [{ sourceTopics: [two], stateChangelogTopics: [internal(three)] }],
    };
    for (const [label, subtopologies] of Object.entries(cases)) {
      const group = new Group(talk, label);
      await group.heartbeat(label, joining(topologyOf(...subtopologies)));
      await group.describe(`${label}: described`);
    }
    const malformed: Record<string, Fields> = {
      'an index out of range': topologyOf({ sourceTopics: [two], ...joined([1]) }),
      'the same id twice': topologyOf({ sourceTopics: [two] }, { sourceTopics: [two], subtopologyId: '0' }),
      'a negative epoch': { ...topologyOf({ sourceTopics: [two] }), epoch: -1 },
    };
    for (const [label, topology] of Object.entries(malformed))
      await talk.ask(label, HEARTBEAT, { groupId: talk.name('malformed'), memberId: 'a', ...joining(topology) });
  }),

  conversation(HEARTBEAT, 'internal topics', async (talk) => {
    const group = new Group(talk);
    const [orders, customers] = [await group.topic('orders', 2), await group.topic('customers', 3)];
    const [byCustomer, store] = [talk.name('repartition'), talk.name('changelog')];
    const topology = topologyOf(
      { sourceTopics: [orders.name], repartitionSinkTopics: [byCustomer] },
      {
        sourceTopics: [customers.name],
        repartitionSourceTopics: [internal(byCustomer)],
        stateChangelogTopics: [internal(store, { topicConfigs: [{ key: 'cleanup.policy', value: 'compact' }] })],
        copartitionGroups: [{ sourceTopics: [0], repartitionSourceTopics: [0] }],
      },
    );
    const member = new Member(group, 'a', topology);
    await member.join();
    for (const name of [byCustomer, store]) await talk.untilReady(name, 3);
    // The coordinator learns of topics in order.
    await group.topic('later', 1);
    await member.heartbeat('gets its tasks');
    await group.describe('ready');
    const resources = [{ resourceType: 2, resourceName: store, configurationKeys: ['cleanup.policy'] }];
    await talk.ask('the configs of the changelog', 'DescribeConfigs', { resources });
    await talk.askUnrecorded('DeleteTopics', { topics: [{ name: orders.name }], timeoutMs: 10_000 });
    await group.topic('last', 1);
    await settle([member], 'after a source topic was deleted');
    await group.describe('not ready');
    const listed = await talk.askUnrecorded('ListGroups', { statesFilter: ['not_ready'], typesFilter: ['Streams'] });
    const groups = pick(listed, 'groups') as readonly Fields[];
    talk.note('listed', JSON.stringify(groups.find(({ groupId }) => groupId === group.groupId)));
  }),

  conversation(HEARTBEAT, 'an internal topic that cannot be created', async (talk) => {
    const group = new Group(talk);
    const store = internal(talk.name('changelog'), { replicationFactor: 3 });
    const topology = topologyOf({
      sourceTopics: [(await group.topic('input', 1)).name],
      stateChangelogTopics: [store],
    });
    const request = { groupId: group.groupId, memberId: 'a', ...joining(topology) };
    let detail = '';
    await talk.until('the error of the creation', async () => {
      detail = String(pick(await talk.askUnrecorded(HEARTBEAT, request), 'status', 0, 'statusDetail'));
      return detail.includes('failed');
    });
    talk.note('the status', detail.replace(/\(.+\)/, '(reason)'));
  }),

  conversation(HEARTBEAT, 'topology epochs, configs and shutdown', async (talk) => {
    const group = new Group(talk);
    const topology = { ...(await group.readyTopology(2)), epoch: 1 };
    const [a, b] = [new Member(group, 'a', topology), new Member(group, 'b', { ...topologyOf(), epoch: 0 })];
    await a.join();
    await b.join('joins with a newer topology', { topology: { ...topology, epoch: 2 } });
    await b.join('joins with another topology', { topology: { ...topologyOf(), epoch: 1 } });
    await b.join('joins with an older topology');
    await group.configure({
      'streams.num.standby.replicas': '1',
      'streams.heartbeat.interval.ms': '6000',
      'streams.task.offset.interval.ms': '20000',
      'streams.acceptable.recovery.lag': '7',
      'streams.rack.aware.assignment.tags': 'zone,cluster',
    });
    await settle([a, b], 'with new configs');
    await a.heartbeat('sends a tag and a rack', { clientTags: [{ key: 'zone', value: 'east' }], rackId: 'r1' });
    await b.leave('asks for a shutdown', { shutdownApplication: true });
    await a.heartbeat('is told to stop');
    await a.leave();
    await a.join('starts again');
  }),

  conversation(HEARTBEAT, 'delays', async (talk) => {
    const group = new Group(talk);
    const topology = await group.readyTopology(2);
    const [a, b] = [new Member(group, 'a', topology), new Member(group, 'b', topology)];
    await group.configure({ 'streams.assignment.interval.ms': '15000' });
    await a.join();
    await b.join('joins within the assignment interval');
    await group.describe('assigning');
    for (const member of [a, b]) await member.leave();
    await group.configure({ 'streams.initial.rebalance.delay.ms': '600000' });
    await a.join('joins the empty group');
    await b.join('joins within the initial delay');
    await a.heartbeat('waits');
    await group.describe('delayed');
  }),

  conversation(HEARTBEAT, 'static members', async (talk) => {
    const group = new Group(talk);
    const topology = await group.readyTopology(2);
    const instance = { instanceId: 'one', processId: 'one', userEndpoint: { host: 'app', port: 1 } };
    const [a, b] = [new Member(group, 'a', topology, instance), new Member(group, 'b', topology)];
    await a.join();
    await b.join();
    await settle([a, b], 'at first');
    const next = new Member(group, 'next', topology, { ...instance, userEndpoint: { host: 'app', port: 2 } });
    await next.join('joins too early');
    await a.heartbeat('names an unknown instance', { instanceId: 'two' });
    await a.leave('stops', { memberEpoch: -2 });
    await group.describe('without the static member');
    await next.join('takes over');
    await a.heartbeat('is fenced');
    await settle([next, b], 'after the takeover');
    await next.leave('stops', { memberEpoch: -2 });
    await next.join('returns in another process', { processId: 'two' });
    await settle([next, b], 'after the return');
    await next.leave();
    await group.describe('at the end');
  }),

  conversation(HEARTBEAT, 'offsets and other kinds of group', async (talk) => {
    const group = new Group(talk);
    const { groupId } = group;
    const [input, other] = [await group.topic('input', 2), await group.topic('other', 1)];
    const topology = topologyOf({ sourceTopics: [input.name] });
    const [a, b] = [new Member(group, 'a', topology), new Member(group, 'b', topology)];
    const commit = (label: string, more: Fields, { topic = input, partitionIndex = 0, version = 9 } = {}) => {
      const topics = [{ ...topic, partitions: [{ partitionIndex, committedOffset: 5, committedMetadata: '' }] }];
      return talk.ask(label, 'OffsetCommit', { groupId, topics, ...more }, { version });
    };
    const fetch = (label: string, more: Fields) =>
      talk.ask(label, 'OffsetFetch', { groups: [{ groupId, topics: null, ...more }] }, { version: 9 });
    const protocols = [{ name: 'range', metadata: Buffer.alloc(0) }];
    const timeouts = { sessionTimeoutMs: 600_000, rebalanceTimeoutMs: 600_000 };
    const classic = { groupId, ...timeouts, protocolType: 'other', protocols };
    const consumer = { groupId, memberId: 'c', rebalanceTimeoutMs: 1, subscribedTopicNames: [], topicPartitions: [] };
    await commit('a commit creates a simple group', {}, { topic: other });
    await a.join('replaces the simple group');
    const first = { memberId: 'a', generationIdOrMemberEpoch: a.epoch };
    await b.join();
    await settle([a, b], 'together');
    await commit('the current epoch', { ...first, generationIdOrMemberEpoch: a.epoch });
    await commit('a later epoch', { ...first, generationIdOrMemberEpoch: 99 });
    for (const partitionIndex of [0, 1]) await commit(`an old epoch, ${partitionIndex}`, first, { partitionIndex });
    await commit('an old epoch, another topic', first, { topic: other });
    await commit('an old version', first, { version: 8 });
    await commit('no member', {});
    await fetch('a fetch without a member', {});
    await fetch('a fetch with an old epoch', { memberId: 'a', memberEpoch: 1 });
    await fetch('a fetch of an unknown member', { memberId: 'z', memberEpoch: 1 });
    const topics = [input, other].map(({ name }) => ({ name, partitions: [{ partitionIndex: 0 }] }));
    await talk.ask('deleting offsets', 'OffsetDelete', { groupId, topics });
    await talk.ask('deleting the group', 'DeleteGroups', { groupsNames: [groupId] });
    await talk.ask('as a classic group', 'DescribeGroups', { groups: [groupId] });
    await talk.ask('as a consumer group', 'ConsumerGroupDescribe', { groupIds: [groupId] });
    await talk.ask('a classic member joins', 'JoinGroup', classic, { version: 3 });
    await talk.ask('a classic heartbeat', 'Heartbeat', { groupId, memberId: 'a' });
    await talk.ask('a classic sync', 'SyncGroup', { groupId, memberId: 'a' }, { version: 4 });
    await talk.ask('a classic leave', 'LeaveGroup', { groupId, members: [{ memberId: 'a' }] });
    for (const member of [a, b]) await member.leave();
    await talk.ask('a consumer joins the empty group', 'ConsumerGroupHeartbeat', consumer);
    await talk.ask('a classic member joins the empty group', 'JoinGroup', classic, { version: 3 });
    await a.join('joins the classic group');
    await fetch('the offsets remain', {});
  }),

  ...[1, 2, 3, 4, 5, 6].map((seed) =>
    conversation(HEARTBEAT, `random members ${seed}`, (talk) => randomMembers(talk, seed), { versions: [seed % 2] }),
  ),

  conversation('StreamsGroupDescribe', 'existing and unknown groups', async (talk) => {
    const group = new Group(talk);
    const { groupId } = group;
    const member = new Member(group, 'a', await group.readyTopology(2));
    await member.join();
    await group.describe('after the first heartbeat');
    // Apache Kafka describes the partition counts of internal topics only after the next record.
    await member.heartbeat('causes a record', { rackId: 'r1' });
    await group.describe('with everything', { includeAuthorizedOperations: true, includeTopologyDescription: true });
    await group.describe('with others', { groupIds: [groupId, '', talk.name('unknown')] });
    await member.leave();
    await group.describe('empty');
    await talk.ask('deleting it', 'DeleteGroups', { groupsNames: [groupId] });
    talk.note('deleted', pick(await group.describe('deleted'), 'groups', 0, 'errorMessage'));
  }),

  conversation('StreamsGroupTopologyDescriptionUpdate', 'without a plug-in', async (talk) => {
    const request = { groupId: talk.name('group'), memberId: 'a', topologyDescription: {} };
    talk.note(
      'message',
      pick(await talk.ask('update', 'StreamsGroupTopologyDescriptionUpdate', request), 'errorMessage'),
    );
  }),
];
