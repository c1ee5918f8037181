/** A group coordinator with simulated time, for tests. */
import { assert, SeededRandom, ZERO_UUID } from '../base/index.ts';
import type { DeepReadonly, RequestId } from '../coordinator/index.ts';
import { stateOf, type ConsumerGroup } from './consumer/consumer-group.ts';
import type { GroupEvent } from './group-events.ts';
import type { GroupRecord } from './group-records.ts';
import { groupRecordSerializer } from './group-record-serializer.ts';
import type { GroupApi, GroupApis, GroupReply, GroupRequest, GroupsConfig } from './group-requests.ts';
import type { Groups } from './group-state.ts';
import { groupsMachine, type GroupsMachine } from './groups-machine.ts';
import { SimulatedTopics } from './simulated-topics-fixture.ts';
import type { GroupsSoftState } from './step.ts';

export const GROUP = 'orders-readers';
export const MINUTE = 60_000;
export const HOUR = 60 * MINUTE;

/** The producer fields of records outside of transactions. */
export const NO_PRODUCER = { producerId: -1, producerEpoch: -1, isControl: false };

const defaults: GroupsConfig = {
  minSessionTimeoutMs: 6000,
  maxSessionTimeoutMs: 1_800_000,
  initialRebalanceDelayMs: 3000,
  maxSize: 2 ** 31 - 1,
  maxRecordBytes: 1_048_588,
  compressionType: 'none',
  offsetMetadataMaxBytes: 4096,
  offsetsRetentionMs: 7 * 24 * HOUR,
  offsetsRetentionCheckIntervalMs: 10 * MINUTE,
  share: {
    maxSize: 200,
    initializeRetryIntervalMs: 30_000,
    sessionTimeoutMs: () => 45_000,
    heartbeatIntervalMs: () => 5_000,
    assignmentIntervalMs: () => 0,
  },
  consumer: {
    assignors: ['uniform', 'range'],
    maxSize: 2 ** 31 - 1,
    migration: { upgrade: true, downgrade: true },
    regexRefreshIntervalMs: 10 * MINUTE,
    minRegexIntervalMs: 10_000,
    sessionTimeoutMs: () => 45_000,
    heartbeatIntervalMs: () => 5000,
    assignmentIntervalMs: () => 0,
  },
  streams: {
    maxSize: 2 ** 31 - 1,
    sessionTimeoutMs: () => 45_000,
    heartbeatIntervalMs: () => 5000,
    assignmentIntervalMs: () => 0,
    initialRebalanceDelayMs: () => 0,
    standbyReplicas: () => 0,
    taskOffsetIntervalMs: () => MINUTE,
    acceptableRecoveryLag: () => 10_000,
    rackAwareTags: () => [],
  },
};

/** A sent request, whose response may be pending. */
export class SentRequest<A extends GroupApi> {
  response: GroupApis[A]['response'] | undefined;

  get isAnswered(): boolean {
    return this.response !== undefined;
  }

  get answer(): GroupApis[A]['response'] {
    if (this.response === undefined) throw new Error('not answered yet');
    return this.response;
  }
}

export interface JoinOptions {
  readonly memberId?: string;
  readonly instance?: string | null;
  readonly version?: number;
  readonly group?: string;
  readonly clientId?: string;
  readonly protocolType?: string;
  /** Protocol names in order of preference; the metadata of each subscribes to `topics`. */
  readonly protocols?: readonly string[];
  readonly topics?: readonly string[];
  readonly metadata?: Buffer;
  readonly sessionTimeoutMs?: number;
  readonly rebalanceTimeoutMs?: number;
  /** The client's reason for joining (KIP-800). */
  readonly reason?: string;
}

export interface HeartbeatOptions {
  readonly memberId?: string;
  readonly epoch?: number;
  readonly instance?: string;
  readonly version?: number;
  readonly group?: string;
  readonly clientId?: string;
  readonly topics?: string[];
  readonly regex?: string;
  readonly assignor?: string;
  readonly rebalanceTimeoutMs?: number;
  /** The reported owned partitions, by topic name; undefined if unchanged. */
  readonly owns?: Readonly<Record<string, number[]>>;
}

/** A member's identity, as its client sends it. */
export interface Joined {
  readonly memberId: string;
  readonly generationId: number;
  readonly instance: string | null;
  readonly group: string;
}

export class SimulatedGroups {
  readonly config: GroupsConfig;
  readonly log: GroupRecord[] = [];
  /** Monotonic clock. */
  elapsed = 0;
  /** How long each input waits after its arrival. */
  queuedMs = 0;
  #wallOffsetMs = 1_700_000_000_000;
  wakeAt: number | undefined;
  hard: Groups;
  soft: GroupsSoftState;
  readonly waiting = new Map<RequestId, SentRequest<GroupApi>>();
  /** The responses of the last step. */
  lastReplies: readonly (readonly [RequestId, GroupReply])[] = [];
  readonly topics = new SimulatedTopics();
  readonly events: GroupEvent[] = [];
  /** Called wherever a step can pause. */
  betweenSlices: (() => void) | undefined;
  #machine: GroupsMachine;
  #seed: number;
  #requestId = 0;

  constructor(config: Partial<GroupsConfig> = {}, seed = 1) {
    this.config = { ...defaults, ...config };
    this.#seed = seed;
    this.#machine = this.#newMachine(seed);
    this.hard = this.#machine.hard();
    this.soft = this.#machine.soft(this.#reading(), this);
    this.#step();
  }

  request<A extends GroupApi>(
    api: A,
    request: GroupApis[A]['request'],
    { version = 5, clientId = 'app' } = {},
  ): SentRequest<A> {
    const sent = new SentRequest<A>();
    const requestId = ++this.#requestId;
    this.waiting.set(requestId, sent);
    const context = { version, clientId, clientHost: '/127.0.0.1' };
    this.#step(requestId, { api, request, context } as GroupRequest);
    return sent;
  }

  storedConsumerGroup(groupId = GROUP): ConsumerGroup | undefined {
    const group = this.hard.groups.get(groupId)?.modern;
    return group?.type === 'consumer' ? (group as ConsumerGroup) : undefined;
  }

  join(options: JoinOptions = {}): SentRequest<'joinGroup'> {
    const { version = 5, clientId = 'app', protocols = ['range'], topics = ['orders'] } = options;
    const metadata = options.metadata ?? subscription(topics);
    const request = {
      groupId: options.group ?? GROUP,
      sessionTimeoutMs: options.sessionTimeoutMs ?? 10_000,
      rebalanceTimeoutMs: options.rebalanceTimeoutMs ?? MINUTE,
      memberId: options.memberId ?? '',
      groupInstanceId: options.instance ?? null,
      protocolType: options.protocolType ?? 'consumer',
      protocols: protocols.map((name) => ({ name, metadata })),
      reason: options.reason ?? null,
    };
    return this.request('joinGroup', request, { version, clientId });
  }

  /** Joins as a client does: repeats JoinGroup with the assigned member id if required. */
  enter(options: JoinOptions = {}): SentRequest<'joinGroup'> {
    const sent = this.join(options);
    if (sent.response?.errorCode !== 79) return sent;
    return this.join({ ...options, memberId: sent.answer.memberId });
  }

  sync(member: Joined, assignments: Readonly<Record<string, string>> = {}, version = 5): SentRequest<'syncGroup'> {
    const request = {
      groupId: member.group,
      generationId: member.generationId,
      memberId: member.memberId,
      groupInstanceId: member.instance,
      protocolType: 'consumer',
      protocolName: 'range',
      assignments: Object.entries(assignments).map(([memberId, text]) => ({ memberId, assignment: Buffer.from(text) })),
    };
    return this.request('syncGroup', request, { version });
  }

  heartbeat(member: Joined): number {
    const { memberId, generationId, instance, group } = member;
    const request = { groupId: group, generationId, memberId, groupInstanceId: instance };
    return this.request('heartbeat', request).answer.errorCode;
  }

  /** Sends a ConsumerGroupHeartbeat; without an epoch, the member joins. */
  beat(options: HeartbeatOptions = {}): GroupApis['consumerGroupHeartbeat']['response'] {
    const { epoch = 0, owns } = options;
    const isJoining = epoch === 0;
    const request = {
      groupId: options.group ?? GROUP,
      memberId: options.memberId ?? 'a',
      memberEpoch: epoch,
      instanceId: options.instance ?? null,
      rackId: null,
      rebalanceTimeoutMs: isJoining ? (options.rebalanceTimeoutMs ?? MINUTE) : -1,
      subscribedTopicNames: options.topics ?? (isJoining && options.regex === undefined ? ['orders'] : null),
      subscribedTopicRegex: options.regex ?? null,
      serverAssignor: options.assignor ?? null,
      topicPartitions:
        owns === undefined
          ? isJoining
            ? []
            : null
          : Object.entries(owns).map(([name, partitions]) => ({ topicId: this.topics.id(name), partitions })),
    };
    const { version = 1, clientId = 'app' } = options;
    return this.request('consumerGroupHeartbeat', request, { version, clientId }).answer;
  }

  /** The assignment in a heartbeat response, by topic name; undefined if it has none. */
  assigned({ assignment }: GroupApis['consumerGroupHeartbeat']['response']): Record<string, number[]> | undefined {
    const names = new Map([...this.topics.image.topics].map(({ id, name }) => [id, name]));
    if (assignment === null || assignment === undefined) return undefined;
    const listed = assignment.topicPartitions.map(({ topicId, partitions }): [string, number[]] => [
      names.get(topicId) ?? topicId,
      [...partitions],
    ]);
    return Object.fromEntries(listed);
  }

  consumerGroup(group = GROUP): GroupApis['describeConsumerGroup']['response'] {
    return this.request('describeConsumerGroup', { groupId: group }).answer;
  }

  /** Returns the error code of each member. */
  leave(members: readonly { memberId?: string; instance?: string | null; reason?: string }[], group = GROUP): number[] {
    const leaving = members.map(({ memberId = '', instance = null, reason = null }) => ({
      memberId,
      groupInstanceId: instance,
      reason,
    }));
    const { answer } = this.request('leaveGroup', { groupId: group, memberId: '', members: leaving });
    return (answer.members ?? []).map(({ errorCode }) => errorCode);
  }

  /** Returns the partition's error code. */
  commit(
    offset: number,
    by: Partial<Joined> & {
      topic?: string;
      topicId?: string;
      partition?: number;
      metadata?: string | null;
      leaderEpoch?: number;
      retentionTimeMs?: number;
      version?: number;
    } = {},
  ): number {
    const request = {
      groupId: by.group ?? GROUP,
      generationIdOrMemberEpoch: by.generationId ?? -1,
      memberId: by.memberId ?? '',
      groupInstanceId: by.instance ?? null,
      retentionTimeMs: by.retentionTimeMs ?? -1,
      topics: [
        {
          name: by.topic ?? 'orders',
          topicId: by.topicId ?? ZERO_UUID,
          partitions: [
            {
              partitionIndex: by.partition ?? 0,
              committedOffset: offset,
              committedLeaderEpoch: by.leaderEpoch ?? -1,
              committedMetadata: by.metadata === undefined ? '' : by.metadata,
            },
          ],
        },
      ],
    };
    const { answer } = this.request('offsetCommit', request, { version: by.version ?? 8 });
    return answer.topics[0]?.partitions[0]?.errorCode ?? -2;
  }

  /** All committed offsets by `topic-partition`. */
  offsets(group = GROUP): Record<string, number> {
    const request = { groupId: group, memberId: null, memberEpoch: -1, topics: null, requireStable: false };
    const { topics } = this.request('offsetFetch', request).answer;
    return Object.fromEntries(
      topics.flatMap(({ name, partitions }) =>
        partitions.map(({ partitionIndex, committedOffset }) => [`${name}-${partitionIndex}`, committedOffset]),
      ),
    );
  }

  /** Reports that a topic was deleted; with `isLate`, that this happened while the coordinator was loading. */
  deleteTopic(name: string, { id = ZERO_UUID, isLate = false } = {}): void {
    this.request('topicsDeleted', { topics: [{ name, id }], isLate });
  }

  describe(group = GROUP, version = 6): GroupApis['describeGroup']['response'] {
    return this.request('describeGroup', { groupId: group }, { version }).answer;
  }

  /** The group's state; Dead if the group does not exist. */
  state(group = GROUP): string {
    return this.describe(group).groupState;
  }

  list(statesFilter: string[] = [], typesFilter: string[] = []): GroupApis['listGroups']['response']['groups'] {
    return this.request('listGroups', { statesFilter, typesFilter }).answer.groups;
  }

  /** Creates a stable group with `count` members; the first is the leader. */
  stable(count: number, options: JoinOptions = {}, instances: readonly string[] = []): Joined[] {
    const joins = Array.from({ length: count }, (_, i) => {
      const instance = instances[i] ?? null;
      return { instance, sent: this.enter({ ...options, instance, clientId: `client-${i}` }) };
    });
    this.advance(this.config.initialRebalanceDelayMs);
    if (!joins.every(({ sent }) => sent.isAnswered)) this.advance(this.config.initialRebalanceDelayMs);
    const members = joins.map(({ sent, instance }) => joinedAs(sent, { instance, group: options.group ?? GROUP }));
    for (const member of members.slice(1)) this.sync(member, {}, 4);
    const [leader] = members;
    if (leader === undefined) throw new Error('a group has members');
    this.sync(leader, Object.fromEntries(members.map(({ memberId }, i) => [memberId, `part ${i}`])), 4);
    return members;
  }

  /** Wall clock. */
  get now(): number {
    return this.#wallOffsetMs + this.elapsed;
  }

  /** Sets the wall clock forward or back by `ms`; the monotonic clock does not change. */
  setWallClock(ms: number): void {
    this.#wallOffsetMs += ms;
  }

  /** Advances both clocks, with a tick at each time that the coordinator requested. */
  advance(ms: number): void {
    const end = this.elapsed + ms;
    while (this.wakeAt !== undefined && this.wakeAt <= end) {
      this.elapsed = Math.max(this.elapsed, this.wakeAt);
      this.#step();
    }
    this.elapsed = end;
  }

  /** Restores the coordinator from the encoded log, as another broker does. Drops pending requests. */
  moveCoordinator(): void {
    this.waiting.clear();
    const records = this.log.map((record) => groupRecordSerializer.toRecord(record));
    this.#machine = this.#newMachine((this.#seed += 1_000_003));
    this.hard = this.#machine.hard();
    records.forEach(({ key, value, origin = NO_PRODUCER }, offset) => {
      const record = groupRecordSerializer.fromRecord(key, value, origin);
      if (record !== undefined) this.#machine.replay(this.hard, record, { offset });
    });
    this.soft = this.#machine.soft(this.#reading(), this);
    this.wakeAt = undefined;
    this.#step();
  }

  /** The state that a replay of the log gives. */
  replayed(): Groups {
    const hard = this.#machine.hard();
    this.log.forEach((record, offset) => this.#machine.replay(hard, record, { offset }));
    return hard;
  }

  #newMachine(seed: number): GroupsMachine {
    const { topics } = this;
    return groupsMachine(this.config, {
      random: new SeededRandom(seed),
      image: () => topics.image,
      newestTopicAt: () => topics.newestAt,
    });
  }

  #reading(): DeepReadonly<Groups> {
    return this.hard;
  }

  #step(requestId?: RequestId, request?: GroupRequest): void {
    const input =
      requestId === undefined || request === undefined
        ? ({ kind: 'tick' } as const)
        : ({ kind: 'request', requestId, request } as const);
    const handling = this.#machine.handling(this.#reading(), this.soft, input, this);
    let next = handling.next();
    for (; next.done !== true; next = handling.next()) this.betweenSlices?.();
    const { records = [], replies = [], events = [], wakeAt } = next.value;
    for (const record of records) {
      this.#machine.replay(this.hard, record, { offset: this.log.length });
      this.log.push(record);
    }
    for (const event of events) this.#checkEvent(event);
    this.events.push(...events);
    if (wakeAt !== undefined) this.wakeAt = wakeAt;
    this.lastReplies = replies;
    for (const [answered, { response }] of replies) {
      const sent = this.waiting.get(answered);
      if (sent === undefined) throw new Error(`request ${answered} is unknown or was answered twice`);
      sent.response = response;
      this.waiting.delete(answered);
    }
  }

  /** Checks the event's state, which is derived before the records are replayed, against the replayed state. */
  #checkEvent({ type, groupId, to, generation }: GroupEvent): void {
    const group = this.storedConsumerGroup(groupId);
    if (type === 'classic' || group === undefined) return;
    assert(stateOf(group) === to && group.groupEpoch === generation, `${groupId} is ${stateOf(group)}, not ${to}`);
  }
}

export function joinedAs(
  sent: SentRequest<'joinGroup'>,
  { instance = null, group = GROUP }: { instance?: string | null; group?: string } = {},
): Joined {
  const { errorCode, memberId, generationId = -1 } = sent.answer;
  if (errorCode !== 0) throw new Error(`joining failed: ${errorCode}`);
  return { memberId, generationId, instance, group };
}

/** Version 0 of a consumer's subscription. */
export function subscription(topics: readonly string[]): Buffer {
  const head = Buffer.alloc(6);
  head.writeInt32BE(topics.length, 2);
  const names = topics.map((topic) => {
    const length = Buffer.alloc(2);
    length.writeInt16BE(Buffer.byteLength(topic));
    return Buffer.concat([length, Buffer.from(topic)]);
  });
  return Buffer.concat([head, ...names, Buffer.from([0xff, 0xff, 0xff, 0xff])]);
}
