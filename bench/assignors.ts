/**
 * Measures how long heartbeats block the broker while each assignor rebalances a group of the usual size, and of ten times that.
 * The figures are the most CPU time of the broker's main thread, from /proc, for which a request of another client waits. Prints a table.
 *
 *   node --import tsx bench/assignors.ts [--only REGEX] [--package FOLDER] [--profile FOLDER]
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { ErrorCode, errorName } from '../src/wire/index.ts';
import {
  ApiVersions,
  ConsumerGroupHeartbeat,
  IncrementalAlterConfigs,
  ShareGroupHeartbeat,
} from '../src/wire/messages/index.ts';
import { createTopic, findCoordinator } from '../test/kit/requests.ts';
import { joinShareGroup } from '../test/kit/share-member.ts';
import { StreamsMember, topologyOf } from '../test/kit/streams-member.ts';
import { until } from '../test/kit/until.ts';
import { WireClient } from '../test/kit/wire-client.ts';

const { values: options } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    package: { type: 'string', default: join(import.meta.dirname, '..') },
    profile: { type: 'string' },
  },
});

const GROUP_RESOURCE = 32;
const NEVER_MS = 900_000;
const MEASURED_JOINS = 3;

interface Member {
  /** Resolves to the error code. */
  heartbeat(): Promise<number>;
}

interface Scenario {
  readonly name: string;
  readonly kind: 'consumer' | 'share' | 'streams';
  readonly members: number;
  readonly topics: number;
  readonly partitions: number;
  readonly member: (wire: WireClient, groupId: string, index: number, topics: string[]) => Member;
}

/** During a rolling update, every second member has one topic less. */
const subscription = (topics: string[], index: number, isMixed: boolean): string[] =>
  isMixed && index % 2 === 1 ? topics.slice(1) : topics;

const consumer =
  (serverAssignor: string, isMixed: boolean): Scenario['member'] =>
  (wire, groupId, index, topics) => {
    let memberEpoch = 0;
    let topicPartitions: { topicId: string; partitions: number[] }[] = [];
    const joining = {
      rebalanceTimeoutMs: NEVER_MS,
      serverAssignor,
      subscribedTopicNames: subscription(topics, index, isMixed),
    };
    return {
      async heartbeat() {
        const request = {
          groupId,
          memberId: `m${index}`,
          memberEpoch,
          topicPartitions,
          ...(memberEpoch === 0 && joining),
        };
        const response = await wire.request(ConsumerGroupHeartbeat, 1, request);
        memberEpoch = response.memberEpoch;
        topicPartitions = response.assignment?.topicPartitions ?? topicPartitions;
        return response.errorCode;
      },
    };
  };

const share =
  (isMixed: boolean): Scenario['member'] =>
  (wire, groupId, index, topics) => {
    let memberEpoch = 0;
    return {
      async heartbeat() {
        const subscribedTopicNames = memberEpoch === 0 ? subscription(topics, index, isMixed) : null;
        const response = await wire.request(ShareGroupHeartbeat, 1, {
          groupId,
          memberId: `m${index}`,
          memberEpoch,
          subscribedTopicNames,
        });
        memberEpoch = response.memberEpoch;
        return response.errorCode;
      },
    };
  };

/** A stateful subtopology for each topic, and four threads in each process. */
const streams: Scenario['member'] = (wire, groupId, index, topics) => {
  const subtopologies = topics.flatMap((topic, i) =>
    topologyOf([topic], `changelog-${topics.length}`).subtopologies.map((each) => ({
      ...each,
      subtopologyId: String(i),
    })),
  );
  const member = new StreamsMember(groupId, `m${index}`, { epoch: 0, subtopologies });
  return { heartbeat: async () => (await member.heartbeat(wire, { processId: `p${index >> 2}` })).errorCode };
};

const usual = { members: 100, topics: 100, partitions: 10 };
const SCENARIOS: readonly Scenario[] = [
  { name: 'uniform', kind: 'consumer', ...usual, member: consumer('uniform', false) },
  { name: 'uniform, mixed', kind: 'consumer', ...usual, member: consumer('uniform', true) },
  { name: 'range', kind: 'consumer', ...usual, member: consumer('range', false) },
  { name: 'range, mixed', kind: 'consumer', ...usual, member: consumer('range', true) },
  { name: 'simple', kind: 'share', ...usual, member: share(false) },
  { name: 'simple, mixed', kind: 'share', ...usual, member: share(true) },
  { name: 'sticky', kind: 'streams', members: 100, topics: 100, partitions: 100, member: streams },
];

/** Ten times the members and ten times the partitions. */
const tenfold = (each: Scenario): Scenario => ({
  ...each,
  members: 10 * each.members - MEASURED_JOINS,
  partitions: 10 * each.partitions,
});

async function startBroker() {
  const configs = ['consumer', 'share', 'streams'].flatMap((kind) => [
    `group.${kind}.max.session.timeout.ms=${NEVER_MS}`,
    `group.${kind}.session.timeout.ms=${NEVER_MS}`,
    `group.${kind}.max.assignment.interval.ms=${NEVER_MS}`,
    `group.${kind}.assignment.interval.ms=${NEVER_MS}`,
  ]);
  configs.push(
    'group.share.max.size=1000',
    'group.streams.initial.rebalance.delay.ms=0',
    'group.streams.num.standby.replicas=1',
  );
  // The target assignment of all members is one batch.
  configs.push('message.max.bytes=50000000');
  const flags = [
    '--host',
    '127.0.0.1',
    '--port',
    '0',
    '--memory',
    '--no-metrics',
    '--no-schema-registry',
    '--no-console',
  ];
  const child = spawn(
    process.execPath,
    [
      ...(options.profile === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${options.profile}`]),
      ...[join(options.package, 'dist/cli/main.js'), 'start', ...flags, ...configs.map((each) => `--config=${each}`)],
    ],
    { stdio: ['ignore', 'pipe', 'ignore'] },
  );
  let output = '';
  child.stdout.on('data', (chunk) => (output += String(chunk)));
  const port = (): number => Number(/127\.0\.0\.1:(\d+)/.exec(output)?.[1]);
  await until(() => port() > 0, 'the port of the broker');
  const cpuMs = (): number => Number(readFileSync(`/proc/${child.pid}/schedstat`, 'utf8').split(' ')[0]) / 1e6;
  return { child, cpuMs, wire: await WireClient.connect(port()), other: await WireClient.connect(port()) };
}

async function measure(scenario: Scenario): Promise<string> {
  const { child, cpuMs, wire, other } = await startBroker();
  try {
    const { kind, name, partitions } = scenario;
    const isStreams = kind === 'streams';
    // Subtopologies can read the same topic, which saves the broker 100,000 logs.
    const topics = Array.from({ length: scenario.topics }, (_, i) => `topic-${isStreams ? 0 : i}`);
    for (const topic of new Set(topics)) await createTopic(wire, topic, partitions);
    if (isStreams) await createTopic(wire, `changelog-${topics.length}`, partitions);
    await findCoordinator(wire, 'group', name);
    const assignEvery = (ms: number) =>
      wire.request(IncrementalAlterConfigs, 1, {
        resources: [
          {
            resourceType: GROUP_RESOURCE,
            resourceName: name,
            configs: [{ name: `${kind}.assignment.interval.ms`, configOperation: 0, value: String(ms) }],
          },
        ],
        validateOnly: false,
      });
    const timed = async (member: Member): Promise<number> => {
      let isAnswered = false;
      const heartbeat = member.heartbeat().finally(() => (isAnswered = true));
      let longestMs = 0;
      while (!isAnswered) {
        const before = cpuMs();
        await other.request(ApiVersions, 0, {});
        longestMs = Math.max(longestMs, cpuMs() - before);
      }
      const errorCode = await heartbeat;
      if (errorCode !== ErrorCode.NONE) throw new Error(`${name}: a heartbeat has failed with ${errorName(errorCode)}`);
      return longestMs;
    };
    const longest = async (members: readonly Member[]): Promise<number> => {
      let max = 0;
      for (const member of members) max = Math.max(max, await timed(member));
      return Math.round(max);
    };
    const all = Array.from({ length: scenario.members + MEASURED_JOINS }, (_, i) =>
      scenario.member(wire, name, i, topics),
    );
    const [first, early, late] = [all.slice(0, 1), all.slice(1, scenario.members), all.slice(scenario.members)];
    if (kind === 'share') {
      await assignEvery(0);
      for (const topic of topics) await joinShareGroup(wire, name, 'm0', topic);
      await assignEvery(NEVER_MS);
    }
    const alone = await longest(first);
    await longest(early);
    await assignEvery(0);
    const allJoin = await longest(early.slice(0, 1));
    const reconciling = Math.max(await longest([...first, ...early]), await longest([...first, ...early]));
    const row = [name, all.length, scenario.topics * partitions, alone, allJoin, reconciling, await longest(late)];
    return `| ${row.join(' | ')} |`;
  } finally {
    wire.close();
    other.close();
    child.kill();
    await once(child, 'exit');
  }
}

console.log(
  '| assignor | members | partitions or tasks | first member, ms | all join, ms | reconciling, ms | one more joins, ms |',
);
console.log('| --- | --: | --: | --: | --: | --: | --: |');
for (const scenario of SCENARIOS.filter(({ name }) => new RegExp(options.only).test(name)))
  for (const sized of [{ ...scenario, members: scenario.members - MEASURED_JOINS }, tenfold(scenario)])
    console.log(await measure(sized));
