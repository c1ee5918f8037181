import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { ErrorCode, type Infer, type Input, type Message, type MessagePair } from '../../../src/wire/index.ts';
import {
  CreateTopics,
  DescribeShareGroupOffsets,
  IncrementalAlterConfigs,
  ListOffsets,
  Metadata,
  Produce,
  ShareGroupDescribe,
} from '../../../src/wire/messages/index.ts';
import { batchOf } from '../../../test/support/requests.ts';
import { WireClient } from '../../../test/support/wire-client.ts';
import { repository } from '../../support/brokers.ts';
import { Cluster, type ClusterNode } from '../cluster/cluster.ts';
import { javaCommand, Program } from '../../support/program.ts';
import { Tally } from '../../support/tally.ts';
import { compiledGo, compiledJava, confluentPython } from '../../support/toolchain.ts';
import { until } from '../../support/topics.ts';
import { Ledger } from './ledger.ts';

const { values: options } = parseArgs({ options: { rounds: { type: 'string', default: '1' } } });

const [GROUP, TOPIC] = ['workers', 'jobs'];
const [GROUPS_TOPIC, STATE_TOPIC] = ['__consumer_offsets', '__share_group_state'];
const GROUP_RESOURCE = 32;
const PARTITIONS = [0, 1, 2, 3, 4, 5];
/** Time limit for each condition. It allows for a busy machine. */
const LIMIT_MS = 170_000;

/** Broker 3 is Apache Kafka. It takes over from broker 1, and broker 1 from it. Broker 2 always runs. */
const [FIRST, JAVA, SECOND] = [
  [1, 3, 2],
  [3, 1, 2],
  [2, 1, 3],
];
const REPLICAS = {
  [GROUPS_TOPIC]: [FIRST],
  [STATE_TOPIC]: [FIRST, JAVA, SECOND],
  [TOPIC]: [FIRST, JAVA, SECOND, FIRST, JAVA, SECOND],
};

const configs = [
  'auto.leader.rebalance.enable=false',
  'offsets.topic.num.partitions=1',
  'share.coordinator.state.topic.num.partitions=3',
  'share.coordinator.snapshot.update.records.per.snapshot=20',
  'share.coordinator.state.topic.prune.interval.ms=2000',
  'group.share.min.heartbeat.interval.ms=500',
  'group.share.heartbeat.interval.ms=500',
  'group.share.min.session.timeout.ms=5000',
  'group.share.session.timeout.ms=5000',
  'group.share.min.record.lock.duration.ms=5000',
  'group.share.record.lock.duration.ms=5000',
  'group.share.delivery.count.limit=10',
];

const here = join(repository, 'compat-tests/durability/share');
const tally = new Tally('share');
const ledger = new Ledger();
const [classPath, go, { python }, cluster] = await Promise.all([
  compiledJava([join(here, 'ShareMember.java')]),
  compiledGo(join(here, 'go'), '.'),
  confluentPython(),
  Cluster.start({ controller: 'ottla', brokers: ['ottla', 'ottla', 'apache'], configs }),
]);
const [first, second, java] = cluster.brokers as [ClusterNode, ClusterNode, ClusterNode];
const args = [cluster.addresses, GROUP, TOPIC];
const members = Object.entries({
  Java: javaCommand(classPath, 'ShareMember', args),
  'franz-go': { command: go, args },
  librdkafka: { command: python, args: [join(here, 'member.py'), ...args] },
}).map(([name, command]) => new Program(name, command, (line) => ledger.note(name, line)));

/** Resolves to undefined if the broker does not answer. */
async function ask<Q extends Message, P extends Message>(
  brokerId: number | undefined,
  api: MessagePair<Q, P>,
  version: number,
  request: Input<Q>,
): Promise<Infer<P> | undefined> {
  const broker = cluster.brokers.find(({ id }) => id === brokerId);
  const wire = broker && (await WireClient.connect(broker.port).catch(() => undefined));
  const response = await wire?.request(api, version, request).catch(() => undefined);
  wire?.close();
  return response;
}

async function partitionsOf(name: string) {
  const response = await ask(second.id, Metadata, 9, { topics: [{ name }], allowAutoTopicCreation: false });
  return (response?.topics[0]?.partitions ?? []).sort((one, other) => one.partitionIndex - other.partitionIndex);
}

const coordinator = async (): Promise<number | undefined> => (await partitionsOf(GROUPS_TOPIC))[0]?.leaderId;

async function areAllInSync(): Promise<boolean> {
  const topics = await Promise.all(Object.keys(REPLICAS).map(partitionsOf));
  return topics.every(
    (partitions) => partitions.length > 0 && partitions.every(({ isrNodes }) => isrNodes.length === 3),
  );
}

/** Writes a batch to each partition that has a leader. Records that are written despite an error count too. */
async function produce(): Promise<void> {
  const records = batchOf(Array.from({ length: 7 }, () => 'job'));
  const requests = (await partitionsOf(TOPIC)).map(({ partitionIndex: index, leaderId }) => {
    const topicData = [{ name: TOPIC, partitionData: [{ index, records }] }];
    return ask(leaderId, Produce, 9, { transactionalId: null, acks: -1, timeoutMs: 1_000, topicData });
  });
  await Promise.all(requests);
}

async function endOffsets(): Promise<number[]> {
  const requests = (await partitionsOf(TOPIC)).map(async ({ partitionIndex, leaderId }) => {
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex, timestamp: -1 }] }];
    const response = await ask(leaderId, ListOffsets, 7, { replicaId: -1, isolationLevel: 0, topics });
    return response?.topics[0]?.partitions[0]?.offset ?? -1;
  });
  return Promise.all(requests);
}

/** Whether every member has confirmed some more records since this call. */
function progress(): () => Promise<boolean> {
  const before = members.map(({ name }) => ledger.confirmedBy(name));
  return async () => members.every(({ name }, i) => ledger.confirmedBy(name) >= (before[i] ?? 0) + 30);
}

/** Runs `disturb` while records flow, lets the members finish, and checks all that they have done so far. */
async function phase(disturb: () => Promise<void>): Promise<void> {
  let isFlowing = true;
  const producing = (async () => {
    for (; isFlowing; await sleep(50)) await produce();
  })();
  try {
    await until(progress(), LIMIT_MS);
    await disturb();
    await until(progress(), LIMIT_MS);
  } finally {
    isFlowing = false;
    await producing;
  }
  let ends: number[] = [];
  await until(async () => {
    await sleep(200);
    ends = await endOffsets();
    const request = { groups: [{ groupId: GROUP, topics: null }] };
    const response = await ask(await coordinator(), DescribeShareGroupOffsets, 1, request);
    const done = response?.groups[0]?.topics[0]?.partitions.filter(
      ({ lag, errorCode }) => lag === 0 && errorCode === 0,
    );
    return done?.length === PARTITIONS.length && ends.every((offset) => offset > 0);
  }, LIMIT_MS);
  const doneMs = Date.now();
  await until(async () => members.every(({ name }) => ledger.wasIdleAfter(name, doneMs)), LIMIT_MS);
  assert.deepEqual(ledger.neverDelivered(ends), [], 'records are lost');
  assert.deepEqual(ledger.deliveredAfterConfirmation(), []);
}

async function killBroker(killed: ClusterNode, successor: ClusterNode): Promise<void> {
  assert.equal(await coordinator(), killed.id);
  await killed.kill();
  await until(async () => (await coordinator()) === successor.id, LIMIT_MS);
}

async function restart(broker: ClusterNode): Promise<void> {
  if (!broker.isRunning) await broker.start();
  await until(areAllInSync, LIMIT_MS);
}

async function prepare(): Promise<void> {
  const topics = Object.entries(REPLICAS).map(([name, replicas]) => ({
    ...{ name, numPartitions: -1, replicationFactor: -1, configs: [{ name: 'retention.ms', value: '-1' }] },
    assignments: replicas.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
  }));
  await until(async () => (await ask(second.id, Metadata, 9, { topics: [] }))?.brokers.length === 3, LIMIT_MS);
  await ask(second.id, CreateTopics, 7, { topics, timeoutMs: LIMIT_MS, validateOnly: false });
  const earliest = [{ name: 'share.auto.offset.reset', configOperation: 0, value: 'earliest' }];
  const resources = [{ resourceType: GROUP_RESOURCE, resourceName: GROUP, configs: earliest }];
  const altered = await ask(second.id, IncrementalAlterConfigs, 1, { resources, validateOnly: false });
  assert.equal(altered?.responses[0]?.errorCode, ErrorCode.NONE);
  await until(areAllInSync, LIMIT_MS);
  for (const member of members) member.start();
  await until(async () => {
    const request = { groupIds: [GROUP], includeAuthorizedOperations: false };
    return (await ask(first.id, ShareGroupDescribe, 1, request))?.groups[0]?.members.length === members.length;
  }, LIMIT_MS);
}

async function killMembers(): Promise<void> {
  await Promise.all(members.map((member) => member.kill()));
  for (const member of members) member.start();
}

const steps: (readonly [string, () => Promise<void>])[] = [['three clients join a share group', prepare]];
for (let round = 1; round <= Number(options.rounds); round++) {
  if (round > 1) steps.push([`round ${round}: the broker of Apache Kafka returns`, () => restart(java)]);
  steps.push(
    [`round ${round}: all members are killed`, () => phase(killMembers)],
    [`round ${round}: Apache Kafka takes over from a killed Ottla`, () => phase(() => killBroker(first, java))],
    [`round ${round}: the Ottla broker returns`, () => restart(first)],
    [`round ${round}: Ottla takes over from a killed Apache Kafka`, () => phase(() => killBroker(java, first))],
  );
}
for (const [what, step] of steps) {
  if (await tally.check(what, step, 4 * LIMIT_MS)) continue;
  for (const { name, lastOutput } of [...members, ...cluster.brokers])
    console.log(`   ${name}: ${lastOutput.replaceAll(/^(idle|delivered|confirmed) .*\n/gm, '').slice(-3000)}`);
  break;
}
console.log(`   confirmed records: ${members.map(({ name }) => `${name} ${ledger.confirmedBy(name)}`).join(', ')}`);
await Promise.all(members.map((member) => member.kill()));
await cluster.dispose();
tally.close();
process.exit();
