/**
 * Measures many consumer groups (KIP-848) on Ottla and on Apache Kafka: delays and CPU cost of heartbeats, and the duration of a
 * rebalance. Each member uses a separate connection without a Kafka client. Prints a table.
 *
 *   node bench/groups.ts [--groups 1000] [--members 5] [--seconds 30] [--broker ottla|apache|both]
 */
import { createHistogram } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Broker, type BrokerKind } from '../compat-tests/support/brokers.ts';
import { WireClient } from '../test/support/wire-client.ts';
import type { Infer, Input } from '../src/wire/index.ts';
import {
  ConsumerGroupHeartbeat,
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
  CreateTopics,
  FindCoordinator,
} from '../src/wire/messages/index.ts';
import { cpuSeconds, residentMiB } from './load/measure.ts';

const { values } = parseArgs({
  options: {
    groups: { type: 'string', default: '1000' },
    members: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '30' },
    broker: { type: 'string', default: 'both' },
  },
});
const groupCount = Number(values.groups);
const membersPerGroup = Number(values.members);
const seconds = Number(values.seconds);
const kinds: readonly BrokerKind[] =
  values.broker === 'ottla' ? ['ottla'] : values.broker === 'apache' ? ['apache'] : ['ottla', 'apache'];

const TOPIC = 'load';
const PARTITIONS = 10;
const WIDE_TOPIC = 'wide';
const WIDE_PARTITIONS = 400;
/** Number of members in the group whose rebalance is measured. */
const WIDE_MEMBERS = 100;
/** Concurrent requests while members join. */
const CONCURRENCY = 32;

const configs = {
  'group.consumer.assignment.interval.ms': '0',
  'offsets.topic.replication.factor': '1',
};

class Member {
  readonly #wire: WireClient;
  readonly #groupId: string;
  readonly #topic: string;
  readonly memberId: string;
  #epoch = 0;
  #owned: Input<typeof ConsumerGroupHeartbeatRequest>['topicPartitions'] = [];
  /** Whether the member has received an assignment that it has not acknowledged yet. */
  #hasNewAssignment = false;

  constructor(wire: WireClient, groupId: string, memberId: string, topic: string) {
    this.#wire = wire;
    this.#groupId = groupId;
    this.memberId = memberId;
    this.#topic = topic;
  }

  get partitions(): number {
    return (this.#owned ?? []).reduce((sum, { partitions }) => sum + partitions.length, 0);
  }

  /** Sends a heartbeat and returns its duration in ms. Throws for an error response. */
  async heartbeat(): Promise<number> {
    const isJoining = this.#epoch === 0;
    const begun = performance.now();
    const answer: Infer<typeof ConsumerGroupHeartbeatResponse> = await this.#wire.request(ConsumerGroupHeartbeat, 1, {
      groupId: this.#groupId,
      memberId: this.memberId,
      memberEpoch: this.#epoch,
      ...(isJoining ? { rebalanceTimeoutMs: 300_000, subscribedTopicNames: [this.#topic] } : {}),
      topicPartitions: isJoining || this.#hasNewAssignment ? this.#owned : null,
    });
    const tookMs = performance.now() - begun;
    if (answer.errorCode !== 0) throw new Error(`${this.memberId}: error ${answer.errorCode}, ${answer.errorMessage}`);
    this.#epoch = answer.memberEpoch;
    this.#hasNewAssignment = answer.assignment !== null;
    if (answer.assignment !== null) this.#owned = answer.assignment.topicPartitions;
    return tookMs;
  }

  close(): void {
    this.#wire.close();
  }
}

interface Figures {
  readonly joinSeconds: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
  readonly answered: number;
  readonly failures: number;
  readonly cpuMsPerHeartbeat: number;
  readonly cpuShare: number;
  readonly residentMiB: number;
  readonly rebalanceMs: number;
}

async function measure(kind: BrokerKind): Promise<Figures> {
  const broker = await Broker.start(kind, configs);
  try {
    await prepare(broker.port);
    const members = await Promise.all(
      Array.from({ length: groupCount * membersPerGroup }, async (_, i) => {
        const wire = await WireClient.connect(broker.port);
        return new Member(wire, `group-${i % groupCount}`, `member-${i}`, TOPIC);
      }),
    );
    const begun = performance.now();
    await joinAll(members, PARTITIONS * groupCount);
    const joinSeconds = (performance.now() - begun) / 1000;
    const heartbeats = await sendHeartbeats(members, broker.pid);
    for (const member of members) member.close();
    return {
      joinSeconds,
      ...heartbeats,
      residentMiB: residentMiB(broker.pid).now,
      rebalanceMs: await rebalance(broker.port),
    };
  } finally {
    await broker.dispose();
  }
}

async function prepare(port: number): Promise<void> {
  const wire = await WireClient.connect(port);
  const topic = (name: string, numPartitions: number) => ({
    name,
    numPartitions,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  });
  await wire.request(CreateTopics, 7, {
    topics: [topic(TOPIC, PARTITIONS), topic(WIDE_TOPIC, WIDE_PARTITIONS)],
    timeoutMs: 30_000,
  });
  for (;;) {
    const { coordinators } = await wire.request(FindCoordinator, 4, { keyType: 0, coordinatorKeys: ['group-0'] });
    if (coordinators[0]?.errorCode === 0) break;
    await sleep(200);
  }
  // Apache Kafka loads the coordinators of the other partitions a little later.
  await sleep(3000);
  wire.close();
}

/** Sends heartbeats for all members until each partition has an owner. */
async function joinAll(members: readonly Member[], partitions: number): Promise<void> {
  do {
    let next = 0;
    const worker = async (): Promise<void> => {
      for (let member = members[next++]; member !== undefined; member = members[next++]) await member.heartbeat();
    };
    await Promise.all(Array.from({ length: CONCURRENCY }, worker));
  } while (members.reduce((sum, member) => sum + member.partitions, 0) < partitions);
}

type HeartbeatFigures = Omit<Figures, 'joinSeconds' | 'residentMiB' | 'rebalanceMs'>;

/** Lets each member send a heartbeat every five seconds, the interval that the broker requests. The heartbeats are evenly distributed. */
async function sendHeartbeats(members: readonly Member[], pid: number): Promise<HeartbeatFigures> {
  const INTERVAL_MS = 5000;
  const latency = createHistogram();
  let failures = 0;
  const begunMs = performance.now();
  const cpuBefore = cpuSeconds(pid);
  await Promise.all(
    members.map(async (member, i) => {
      for (let dueMs = (i * INTERVAL_MS) / members.length; dueMs < seconds * 1000; dueMs += INTERVAL_MS) {
        await sleep(Math.max(begunMs + dueMs - performance.now(), 0));
        try {
          latency.record(Math.max(Math.round((await member.heartbeat()) * 1000), 1));
        } catch {
          failures++;
        }
      }
    }),
  );
  const cpu = cpuSeconds(pid) - cpuBefore;
  const ms = (percentile: number): number => latency.percentile(percentile) / 1000;
  return {
    p50Ms: ms(50),
    p99Ms: ms(99),
    maxMs: latency.max / 1000,
    answered: latency.count,
    failures,
    cpuMsPerHeartbeat: (cpu * 1000) / latency.count,
    cpuShare: cpu / seconds,
  };
}

/**
 * Adds a member to a large group whose members send one heartbeat after another. Returns the time until the new member has its partitions.
 */
async function rebalance(port: number): Promise<number> {
  const members = await Promise.all(
    Array.from({ length: WIDE_MEMBERS + 1 }, async (_, i) => {
      const wire = await WireClient.connect(port);
      return new Member(wire, 'wide-group', `wide-${i}`, WIDE_TOPIC);
    }),
  );
  const newcomer = members[WIDE_MEMBERS] as Member;
  await joinAll(members.slice(0, WIDE_MEMBERS), WIDE_PARTITIONS);
  const begun = performance.now();
  const share = Math.floor(WIDE_PARTITIONS / members.length);
  await newcomer.heartbeat();
  while (newcomer.partitions < share) await Promise.all(members.map((member) => member.heartbeat()));
  const tookMs = performance.now() - begun;
  for (const member of members) member.close();
  return tookMs;
}

const rows: readonly (readonly [string, (figures: Figures) => string])[] = [
  [`all of ${groupCount * membersPerGroup} members join, s`, ({ joinSeconds }) => joinSeconds.toFixed(1)],
  ['heartbeats answered', ({ answered }) => String(answered)],
  ['heartbeats failed', ({ failures }) => String(failures)],
  ['heartbeat p50, ms', ({ p50Ms }) => p50Ms.toFixed(2)],
  ['heartbeat p99, ms', ({ p99Ms }) => p99Ms.toFixed(2)],
  ['heartbeat max, ms', ({ maxMs }) => maxMs.toFixed(1)],
  ['broker cpu, ms a heartbeat', ({ cpuMsPerHeartbeat }) => cpuMsPerHeartbeat.toFixed(3)],
  ['broker cpu, cores', ({ cpuShare }) => cpuShare.toFixed(2)],
  ['resident, MiB', ({ residentMiB: mib }) => mib.toFixed(0)],
  [`one more joins ${WIDE_MEMBERS}, ms to settle`, ({ rebalanceMs }) => rebalanceMs.toFixed(0)],
];

const figures = new Map<BrokerKind, Figures>();
for (const kind of kinds) figures.set(kind, await measure(kind));
console.log(`| ${groupCount} groups of ${membersPerGroup} | ${kinds.join(' | ')} |`);
console.log(`| --- |${kinds.map(() => ' --: |').join('')}`);
for (const [name, text] of rows) {
  const cells = kinds.map((kind) => {
    const measured = figures.get(kind);
    return measured === undefined ? '' : text(measured);
  });
  console.log(`| ${name} | ${cells.join(' | ')} |`);
}
