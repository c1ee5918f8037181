/**
 * Measures share groups on Ottla and on Apache Kafka, both warm: the rate and the CPU cost of consumption, and the memory with many
 * members. Each member uses a separate connection without a Kafka client. Prints a table.
 *
 *   node bench/share.ts [--seconds 10] [--max-rounds 30] [--members 1000] [--records 1200000] [--broker ottla|apache|both]
 */
import assert from 'node:assert/strict';
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Broker, type BrokerKind } from '../compat-tests/support/brokers.ts';
import { until } from '../compat-tests/support/topics.ts';
import { ErrorCode } from '../src/wire/index.ts';
import {
  AlterShareGroupOffsets,
  FindCoordinator,
  ShareFetch,
  ShareGroupHeartbeat,
} from '../src/wire/messages/index.ts';
import { batchOf, createTopic, produceTo } from '../test/support/requests.ts';
import { ACCEPT } from '../test/support/share-member.ts';
import { WireClient } from '../test/support/wire-client.ts';
import { cpuSeconds, residentMiB } from './load/measure.ts';

const { values } = parseArgs({
  options: {
    seconds: { type: 'string', default: '10' },
    'max-rounds': { type: 'string', default: '30' },
    members: { type: 'string', default: '1000' },
    records: { type: 'string', default: '1200000' },
    broker: { type: 'string', default: 'both' },
  },
});
const kinds: readonly BrokerKind[] =
  values.broker === 'ottla' ? ['ottla'] : values.broker === 'apache' ? ['apache'] : ['ottla', 'apache'];

const TOPIC = 'jobs';
const PARTITIONS = [0, 1, 2, 3, 4, 5];
const BATCH = batchOf(Array.from({ length: 100 }, () => 'x'.repeat(100)));
const BATCHES_PER_PARTITION = Math.ceil(Number(values.records) / 100 / PARTITIONS.length);
const RECORDS = 100 * BATCHES_PER_PARTITION * PARTITIONS.length;
const HEARTBEAT_MS = 5_000;
const SETUP_MS = 120_000;

interface Workload {
  readonly name: string;
  readonly members: number;
  readonly maxRecords: number;
  readonly shareAcquireMode: number;
}

const WORKLOADS: readonly Workload[] = [
  { name: '12 members, 500 records a fetch', members: 12, maxRecords: 500, shareAcquireMode: 0 },
  { name: '12 members, exactly 10 records a fetch', members: 12, maxRecords: 10, shareAcquireMode: 1 },
];
const MANY: Workload = {
  name: `${values.members} members`,
  members: Number(values.members),
  maxRecords: 10,
  shareAcquireMode: 1,
};

interface Target {
  readonly broker: Broker;
  readonly admin: WireClient;
  readonly topicId: string;
}

/** What the members of one group have done. */
interface Run {
  readonly groupId: string;
  accepted: number;
  isOver: boolean;
}

let groups = 0;

/** Creates a group that starts at offset 0. */
async function newGroup({ admin }: Target): Promise<Run> {
  const groupId = `group-${groups++}`;
  const topics = [
    { topicName: TOPIC, partitions: PARTITIONS.map((partitionIndex) => ({ partitionIndex, startOffset: 0 })) },
  ];
  await until(async () => {
    await admin.request(FindCoordinator, 4, { keyType: 0, coordinatorKeys: [groupId] });
    const { responses } = await admin.request(AlterShareGroupOffsets, 0, { groupId, topics });
    return responses[0]?.partitions.every(({ errorCode }) => errorCode === ErrorCode.NONE) === true;
  }, SETUP_MS);
  return { groupId, accepted: 0, isOver: false };
}

/** Fetches from one partition, and accepts the records with the next request. Sends heartbeats between the requests. */
async function member(
  { topicId }: Target,
  wire: WireClient,
  run: Run,
  index: number,
  workload: Workload,
): Promise<void> {
  const { maxRecords, shareAcquireMode } = workload;
  const ids = { groupId: run.groupId, memberId: `member-${index}` };
  const limits = {
    maxWaitMs: 500,
    minBytes: 1,
    maxBytes: 50 << 20,
    maxRecords,
    batchSize: maxRecords,
    shareAcquireMode,
  };
  let acquired: readonly { readonly firstOffset: number; readonly lastOffset: number }[] = [];
  let [memberEpoch, heartbeatAtMs] = [0, 0];
  for (let shareSessionEpoch = 0; !run.isOver; shareSessionEpoch++) {
    if (performance.now() >= heartbeatAtMs) {
      const subscribedTopicNames = memberEpoch === 0 ? [TOPIC] : null;
      ({ memberEpoch } = await wire.request(ShareGroupHeartbeat, 1, { ...ids, memberEpoch, subscribedTopicNames }));
      heartbeatAtMs = performance.now() + HEARTBEAT_MS;
    }
    const acknowledgementBatches = acquired.map(({ firstOffset, lastOffset }) => ({
      firstOffset,
      lastOffset,
      acknowledgeTypes: [ACCEPT],
    }));
    const topics = [{ topicId, partitions: [{ partitionIndex: index % PARTITIONS.length, acknowledgementBatches }] }];
    const response = await wire.request(ShareFetch, 2, {
      ...ids,
      ...limits,
      shareSessionEpoch,
      topics,
      forgottenTopicsData: [],
    });
    const partition = response.responses[0]?.partitions[0];
    assert.equal(response.errorCode || partition?.errorCode || partition?.acknowledgeErrorCode || 0, ErrorCode.NONE);
    for (const { firstOffset, lastOffset } of acquired) run.accepted += lastOffset - firstOffset + 1;
    acquired = partition?.acquiredRecords ?? [];
  }
}

/** Lets one group after the other read the topic. The time ends before the last records, for which members would wait. */
async function consume(target: Target, workload: Workload, forSeconds: number) {
  const total = { records: 0, seconds: 0, cpuSeconds: 0, residentMiB: 0 };
  const { pid, port } = target.broker;
  while (total.seconds < forSeconds) {
    const run = await newGroup(target);
    const wires: WireClient[] = [];
    while (wires.length < workload.members) wires.push(await WireClient.connect(port));
    const members = Promise.all(wires.map((wire, i) => member(target, wire, run, i, workload)));
    await Promise.race([members, until(async () => run.accepted > 0, SETUP_MS)]);
    const start = { ms: performance.now(), cpuSeconds: cpuSeconds(pid), records: run.accepted };
    const seconds = (): number => (performance.now() - start.ms) / 1_000;
    while (run.accepted < 0.9 * RECORDS && total.seconds + seconds() < forSeconds) await sleep(2);
    total.seconds += seconds();
    total.cpuSeconds += cpuSeconds(pid) - start.cpuSeconds;
    total.records += run.accepted - start.records;
    total.residentMiB = residentMiB(pid).now;
    run.isOver = true;
    await members;
    for (const wire of wires) wire.close();
  }
  return total;
}

/** Runs rounds until the CPU time per record has levelled off for all workloads. Prints each round to stderr. */
async function warmUp(target: Target, kind: BrokerKind): Promise<void> {
  const costs = new Map(WORKLOADS.map((workload) => [workload, [] as number[]]));
  for (let round = 1; round <= Number(values['max-rounds']); round++) {
    for (const [workload, ofRounds] of costs) {
      const total = await consume(target, workload, Number(values.seconds) / 2);
      console.error(`warm-up ${round} ${row(workload, kind, total)}`);
      ofRounds.push(total.cpuSeconds / total.records);
    }
    if ([...costs.values()].every(isLevel)) return;
  }
  console.error(`${kind} is not warm: raise --max-rounds, or use an idle machine`);
  process.exitCode = 1;
}

/** Whether the best of the last three rounds is at most 10 % below the best earlier one. A noisy machine only makes rounds worse. */
function isLevel(costs: readonly number[]): boolean {
  return costs.length > 3 && Math.min(...costs.slice(-3)) >= 0.9 * Math.min(...costs.slice(0, -3));
}

function row({ name }: Workload, kind: BrokerKind, total: Awaited<ReturnType<typeof consume>>): string {
  const { records, seconds, cpuSeconds: cpu, residentMiB: memory } = total;
  const figures = [Math.round(records / seconds), ((1e6 * cpu) / records).toFixed(2), Math.round(memory)];
  return `| ${name} | ${kind === 'ottla' ? 'Ottla' : 'Apache Kafka'} | ${figures.join(' | ')} |`;
}

async function measure(kind: BrokerKind): Promise<void> {
  const broker = await Broker.start(kind, { 'group.share.max.size': '1000', 'log.retention.ms': '-1' });
  try {
    const admin = await WireClient.connect(broker.port);
    const target = { broker, admin, topicId: await createTopic(admin, TOPIC, PARTITIONS.length) };
    for (const partition of PARTITIONS)
      for (let i = 0; i < BATCHES_PER_PARTITION; i++)
        await until(async () => (await produceTo(admin, TOPIC, BATCH, { partition })).errorCode === ErrorCode.NONE);
    await warmUp(target, kind);
    for (const workload of [...WORKLOADS, MANY])
      console.log(row(workload, kind, await consume(target, workload, Number(values.seconds))));
  } finally {
    await broker.dispose();
  }
}

const loadBefore = loadavg()[0] ?? 0;
console.log('| workload | broker | records/s | CPU seconds per million records | resident MiB |');
console.log('| --- | --- | --: | --: | --: |');
for (const kind of kinds) await measure(kind);
console.log(`\nload average: ${loadBefore.toFixed(1)} before, ${(loadavg()[0] ?? 0).toFixed(1)} after`);
process.exit();
