import { afterEach, describe, expect, test } from '@jest/globals';
import { systemClock } from '../../src/base/index.ts';
import { Client, networkTransport, parseBootstrapServers } from '../../src/client/index.ts';
import { connectTcp } from '../../src/adapters/network/index.ts';
import { startCluster, type TestBroker, type TestCluster } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor, type Ran } from '../support/client-command.ts';
import { callsTo } from '../support/console.ts';
import { fileWith, scriptsFor } from '../support/kafka-script.ts';
import { until } from '../support/until.ts';

test.each([
  ['topics empty orders --execute', 'DeleteRecords'],
  ['groups reset billing -t orders --to latest --execute', 'ListOffsets'],
] as const)('`%s` does not continue with a topic that is created again between two attempts', async (line, api) => {
  const started = await broker({ topics: [{ name: 'orders', partitions: 2 }] });
  const { run, json } = commandsFor(started.bootstrapServers);
  const failing = started.addFault({ api, partition: 1, topic: 'orders', error: 'NOT_LEADER_OR_FOLLOWER' });
  const running = run(`${line} -X client.id=slow`);
  await failing.wait();
  const away = started.addFault({ api: 'Metadata', clientId: 'slow', close: 'before' });
  await away.wait();
  failing.remove();
  await json('topics delete orders --execute');
  await json('topics create orders -p 2');
  await started.produce('orders', { partition: 1, value: 'new' });
  away.remove();
  expect(await running).toMatchObject({ code: 1, err: expect.stringContaining('created again') });
  expect(await started.records('orders')).toHaveLength(1);
});

const withOrders = (): Promise<TestBroker> =>
  broker({ records: { orders: ['a', 'b', 'c'] }, groups: { billing: { orders: 2 } } });

/** The new topic has more records than the former one, so the former offsets are valid in it. */
async function recreate(kafka: TestBroker): Promise<void> {
  await commandsFor(kafka.bootstrapServers).json('topics delete orders --execute -X client.id=other');
  await kafka.produce('orders', 'd', 'e', 'f', 'g');
}

/** Runs a command or one of Kafka's scripts. */
const run = (kafka: TestBroker, line: string): Promise<Ran> =>
  line.startsWith('kafka-') ? scriptsFor(kafka)(line.slice(6)) : commandsFor(kafka.bootstrapServers).run(line);

async function offsetsOf(kafka: TestBroker, group: string): Promise<unknown[]> {
  const { out } = await run(kafka, `groups describe ${group} --json`);
  return out === '' ? [] : (JSON.parse(out) as { partitions: unknown[] }).partitions;
}

type Api = 'OffsetCommit' | 'AlterShareGroupOffsets' | 'AlterPartitionReassignments' | (typeof CHANGES)[number][1];

/** Runs a command, and creates the topic again while its requests of this API fail. */
async function recreatedBetweenAttempts(kafka: TestBroker, api: Api, line: string): Promise<Ran> {
  const failing = kafka.addFault({ api, close: 'before' });
  const running = run(kafka, line);
  await failing.wait();
  await recreate(kafka);
  // An attempt that has passed its check may still be on its way.
  const attempts = failing.count;
  let hasEnded = false;
  void running.finally(() => (hasEnded = true));
  await until(() => hasEnded || failing.count > attempts);
  failing.remove();
  return running;
}

const RESET = '--reset-offsets --topic orders --to-latest --execute --group';

test.each([
  ['groups reset billing --to latest --execute', 'billing', 'OffsetCommit', 1],
  [`kafka-consumer-groups ${RESET} billing`, 'billing', 'OffsetCommit', 0],
  [`kafka-share-groups ${RESET} workers`, 'workers', 'AlterShareGroupOffsets', 0],
  ['kafka-streams-application-reset --application-id app --input-topics orders --to-latest', 'app', 'OffsetCommit', 1],
] as const)('`%s` commits nothing to a topic that is created again after the plan', async (line, group, api, code) => {
  const kafka = await withOrders();
  const ran = await recreatedBetweenAttempts(kafka, api, line);
  expect([ran.code, ran.out + ran.err]).toEqual([code, expect.stringContaining('created again')]);
  expect(await offsetsOf(kafka, group)).toEqual([]);
});

test('a commit that is on its way does not reach the new topic', async () => {
  const kafka = await withOrders();
  const late = kafka.addFault({ api: 'OffsetCommit', delay: '2 s' });
  const running = run(kafka, 'groups reset billing --to latest --execute');
  await late.wait();
  await recreate(kafka);
  await running;
  expect(await offsetsOf(kafka, 'billing')).toEqual([]);
});

test.each(['2.8', '4.0'] as const)(
  'resets and deletions work with Kafka %s, whose commits have no topic ids',
  async (as) => {
    const kafka = await broker({ as, records: { orders: ['a'] } });
    const { json } = commandsFor(kafka.bootstrapServers);
    await json('groups reset billing -t orders --to latest --execute');
    expect(await offsetsOf(kafka, 'billing')).toMatchObject([{ committed: 1 }]);
    expect(await json('topics delete orders --execute')).toMatchObject([{ name: 'orders' }]);
  },
);

/** Runs a command, and creates the topic again between its first request of this API and its next look at the metadata. */
async function recreatedAfter(
  kafka: TestBroker,
  api: Api | 'OffsetFetch' | 'DeleteRecords',
  line: string,
): Promise<Ran> {
  const sent = kafka.addFault({ api, delay: 0 });
  const away = kafka.addFault({ api: 'Metadata', clientId: 'slow', when: () => sent.count > 0, close: 'before' });
  const running = run(kafka, `${line} -X client.id=slow`);
  await Promise.race([away.wait(), running]);
  await recreate(kafka);
  away.remove();
  return running;
}

test.each(['', ' -t orders'])('a shift%s does not start at the offset of the former topic', async (flags) => {
  const kafka = await withOrders();
  const { code, err } = await recreatedAfter(
    kafka,
    'OffsetFetch',
    `groups reset billing --shift-by 1 --execute${flags}`,
  );
  expect([code, err]).toEqual([1, expect.stringMatching(/created again|no committed offset/)]);
  expect(await offsetsOf(kafka, 'billing')).toEqual([]);
});

test('a reset fails if it cannot tell which topic its commit has reached', async () => {
  const ran = await recreatedAfter(await withOrders(), 'OffsetCommit', 'groups reset billing --to latest --execute');
  expect(ran).toEqual({ code: 1, out: '', err: expect.stringContaining('may have wrong offsets') });
});

test.each([
  ['topics delete orders --execute', 1],
  ['topics delete orders --execute --if-exists', 0],
  ['topics delete --match ord.* --execute', 1],
  ['kafka-topics --delete --topic orders', 1],
])('a retry of `%s` leaves a new topic of that name', async (line, code) => {
  const kafka = await withOrders();
  const failing = kafka.addFault({
    api: 'DeleteTopics',
    when: ({ clientId }) => clientId !== 'other',
    error: 'NOT_CONTROLLER',
  });
  const running = run(kafka, line);
  await failing.wait();
  await recreate(kafka);
  failing.remove();
  expect(await running).toMatchObject({ code, out: expect.not.stringContaining('Deleted') });
  expect(await kafka.records('orders')).toHaveLength(4);
});

test('`topics empty` leaves a topic that is created again after its first look at the metadata', async () => {
  const kafka = await withOrders();
  let looks = 0;
  const away = kafka.addFault({ api: 'Metadata', clientId: 'slow', when: () => ++looks > 1, close: 'before' });
  const running = run(kafka, 'topics empty orders --execute -X client.id=slow');
  await away.wait();
  await recreate(kafka);
  away.remove();
  expect(await running).toMatchObject({ code: 1, err: expect.stringContaining('created again') });
  expect(await kafka.records('orders')).toHaveLength(4);
});

test.each(['', ' --partition 0'])(
  '`topics empty%s` fails if its request may have reached a new topic',
  async (flags) => {
    const ran = await recreatedAfter(await withOrders(), 'DeleteRecords', `topics empty orders --execute${flags}`);
    expect(ran).toEqual({ code: 1, out: '', err: expect.stringContaining('the new topic may have lost records') });
  },
);

test('a reset reports its commit although the broker is gone afterwards', async () => {
  const kafka = await withOrders();
  const sent = kafka.addFault({ api: 'OffsetCommit', delay: 0 });
  kafka.addFault({ api: 'Metadata', when: () => sent.count > 0, close: 'before' });
  expect(await run(kafka, 'groups reset billing --shift-by 1 --execute --timeout 3s')).toMatchObject({ code: 0 });
});

const CHANGES = [
  ['topics grow orders -p 2', 'CreatePartitions'],
  ['kafka-topics --alter --topic orders --partitions 2', 'CreatePartitions'],
  ['configs set -t orders segment.ms=1', 'IncrementalAlterConfigs'],
  ['kafka-configs --alter --topic orders --add-config retention.ms=1', 'IncrementalAlterConfigs'],
] as const;

const UNCHANGED = { configs: {}, replicas: [1] };

/** The changed configs, and the number of replicas of each partition. */
async function ordersIn(kafka: TestBroker): Promise<{ configs: object; replicas: number[] }> {
  const { configs, partitions } = await commandsFor(kafka.bootstrapServers).json<{
    configs: object;
    partitions: { replicas: number[] }[];
  }>('topics describe orders');
  return { configs, replicas: partitions.map(({ replicas }) => replicas.length) };
}

test.each(CHANGES)('a retry of `%s` does not change a new topic of that name', async (line, api) => {
  const kafka = await withOrders();
  const ran = await recreatedBetweenAttempts(kafka, api, line);
  expect([ran.code, ran.out + ran.err]).toEqual([1, expect.stringContaining('created again')]);
  expect(await ordersIn(kafka)).toEqual(UNCHANGED);
});

test('`configs set` fails if its request may have reached a new topic', async () => {
  const line = 'configs set -t orders segment.ms=1';
  const ran = await recreatedAfter(await withOrders(), 'IncrementalAlterConfigs', line);
  expect(ran).toEqual({ code: 1, out: '', err: expect.stringContaining('check the configs of the new topic') });
});

test('`configs set` asks only once for the id of a topic that the user may not describe', async () => {
  const acls = [{ principal: '*', operations: ['AlterConfigs'], topic: 'orders' }] as const;
  const kafka = await broker({ topics: ['orders'], acls });
  const looks = kafka.addFault({ api: 'Metadata', topic: 'orders', delay: 0 });
  const { code } = await run(kafka, 'configs set -t orders segment.ms=1');
  expect([code, looks.count]).toEqual([0, 1]);
});

test('the console changes no topic that was created again after its dialog opened', async () => {
  const kafka = await withOrders();
  const { call, change } = callsTo(await kafka.openConsole());
  const { planId } = await call('planReset', { group: 'new', topic: 'orders', to: 'latest' });
  const shown = { topic: 'orders', topicId: (await call('topic', { topic: 'orders' })).id };
  await recreate(kafka);
  expect(await call('confirm', { planId })).toHaveProperty('plan');
  await expect(change('planEmptyTopic', shown)).rejects.toThrow('created again');
  await expect(call('growTopic', { ...shown, partitions: 2 })).rejects.toThrow('created again');
  const config = { type: 'topic', name: 'orders', topicId: shown.topicId, config: 'retention.ms', value: '1' } as const;
  await expect(change('planConfig', config)).rejects.toThrow('created again');
  expect(await ordersIn(kafka)).toEqual(UNCHANGED);
  await expect(change('planDeleteTopic', shown)).rejects.toThrow('created again');
  await expect(change('planDeleteTopic', { ...shown, topicId: 'x' })).rejects.toThrow('must be the id of a topic');
  expect([await offsetsOf(kafka, 'new'), (await kafka.records('orders')).length]).toEqual([[], 4]);
});

const plan = () =>
  fileWith(JSON.stringify({ version: 1, partitions: [{ topic: 'orders', partition: 0, replicas: [1] }] }));

describe('a broker that still reports the former topic', () => {
  let cluster: TestCluster;
  afterEach(() => cluster.stop());

  test.each([
    ...CHANGES,
    ['kafka-reassign-partitions --execute --reassignment-json-file PLAN', 'AlterPartitionReassignments'] as const,
  ])('does not fail `%s` if the new one is older than the command', async (line, api) => {
    cluster = await startCluster({ config: { 'min.insync.replicas': 1 }, topics: ['orders'] });
    const transport = networkTransport(parseBootstrapServers(cluster.bootstrapServers), connectTcp, 'client');
    const client = new Client({ transport, clock: systemClock });
    const former = await client.metadata(['orders']).finally(() => client.close());
    await recreate(cluster);
    const sent = cluster.addFault({ api, delay: 0 });
    cluster.brokers[0]!.addFault({ api: 'Metadata', when: () => sent.count === 0, answer: former });
    expect(await run(cluster, line.replace('PLAN', plan))).toMatchObject({ code: 0, err: '' });
    expect(sent.count).toBeGreaterThan(0);
  });
});

describe('a topic with three replicas that is created again keeps them', () => {
  let cluster: TestCluster;
  afterEach(() => cluster.stop());

  const start = async (): Promise<void> => {
    cluster = await startCluster({ config: { 'min.insync.replicas': 1 }, topics: ['orders'] });
  };

  test.each([
    'topics replicate orders -r 1 --execute',
    'topics move orders -p 0 --to 1 --execute',
    'kafka-reassign-partitions --execute --reassignment-json-file PLAN',
  ])('in a retry of `%s`', async (line) => {
    await start();
    const ran = await recreatedBetweenAttempts(cluster, 'AlterPartitionReassignments', line.replace('PLAN', plan));
    expect([ran.code, ran.out + ran.err]).toEqual([1, expect.stringContaining('created again')]);
    expect(await ordersIn(cluster)).toMatchObject({ replicas: [3] });
  });

  test('and gets no throttle in a retry of `kafka-reassign-partitions --throttle`', async () => {
    await start();
    const line = `kafka-reassign-partitions --execute --throttle 1000 --reassignment-json-file ${plan()}`;
    const ran = await recreatedBetweenAttempts(cluster, 'IncrementalAlterConfigs', line);
    expect([ran.code, ran.out + ran.err]).toEqual([1, expect.stringContaining('created again')]);
    expect(JSON.stringify(await ordersIn(cluster))).not.toContain('throttled');
  });

  test('while a move waits for its end', async () => {
    await start();
    const sent = cluster.addFault({ api: 'AlterPartitionReassignments', delay: 0 });
    const away = cluster.addFault({ api: 'ListPartitionReassignments', when: () => sent.count > 0, close: 'before' });
    const running = run(cluster, 'topics replicate orders -r 1 --execute');
    await away.wait();
    await recreate(cluster);
    away.remove();
    expect(await running).toMatchObject({ code: 1, err: expect.stringContaining('created again') });
    expect(await ordersIn(cluster)).toMatchObject({ replicas: [3] });
  });

  test('after the preview of the console', async () => {
    await start();
    const { call } = callsTo(await cluster.openConsole());
    const topicId = (await call('topic', { topic: 'orders' })).id;
    const goal = { kind: 'replicate', topic: 'orders', factor: 1 } as const;
    const { digest } = await call('planMoves', { goal: { ...goal, topicId } });
    await recreate(cluster);
    await expect(call('planMoves', { goal: { ...goal, topicId } })).rejects.toThrow('created again');
    await expect(call('startMoves', { goal: { ...goal, topicId }, digest })).rejects.toThrow('created again');
    await expect(call('startMoves', { goal, digest })).rejects.toThrow('has changed since the preview');
    expect(await ordersIn(cluster)).toMatchObject({ replicas: [3] });
  });
});

test('a change keeps its check if the confirmation of the topic id fails', async () => {
  const kafka = await withOrders();
  let looks = 0;
  // The bootstrap server and the advertised address each get one attempt.
  const lost = kafka.addFault({ api: 'Metadata', topic: 'orders', when: () => ++looks > 1, times: 2, close: 'before' });
  const ran = await recreatedBetweenAttempts(kafka, 'IncrementalAlterConfigs', 'configs set -t orders segment.ms=1');
  expect([lost.count, ran.code, ran.err]).toEqual([2, 1, expect.stringContaining('created again')]);
  expect(await ordersIn(kafka)).toEqual(UNCHANGED);
});
