import { expect, test } from '@jest/globals';
import type { TestBroker } from '../../src/testing/index.ts';
import { broker } from '../kit/broker.ts';
import { commandsFor, type Ran } from '../kit/client-command.ts';
import { callsTo } from '../kit/console.ts';
import { scriptsFor } from '../kit/kafka-script.ts';
import { until } from '../kit/until.ts';

test.each([
  ['topics empty orders', 'DeleteRecords'],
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
  await json('topics delete orders');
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
  await commandsFor(kafka.bootstrapServers).json('topics delete orders -X client.id=other');
  await kafka.produce('orders', 'd', 'e', 'f', 'g');
}

/** Runs a command or one of Kafka's scripts. */
const run = (kafka: TestBroker, line: string): Promise<Ran> =>
  line.startsWith('kafka-') ? scriptsFor(kafka)(line.slice(6)) : commandsFor(kafka.bootstrapServers).run(line);

async function offsetsOf(kafka: TestBroker, group: string): Promise<unknown[]> {
  const { out } = await run(kafka, `groups describe ${group} --json`);
  return out === '' ? [] : (JSON.parse(out) as { partitions: unknown[] }).partitions;
}

const RESET = '--reset-offsets --topic orders --to-latest --execute --group';

test.each([
  ['groups reset billing --to latest --execute', 'billing', 'OffsetCommit', 1],
  [`kafka-consumer-groups ${RESET} billing`, 'billing', 'OffsetCommit', 0],
  [`kafka-share-groups ${RESET} workers`, 'workers', 'AlterShareGroupOffsets', 0],
  ['kafka-streams-application-reset --application-id app --input-topics orders --to-latest', 'app', 'OffsetCommit', 1],
] as const)('`%s` commits nothing to a topic that is created again after the plan', async (line, group, api, code) => {
  const kafka = await withOrders();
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
  const ran = await running;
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
    expect(await json('topics delete orders')).toEqual([{ name: 'orders' }]);
  },
);

/** Runs a command, and creates the topic again between its first request of this API and its next look at the metadata. */
async function recreatedAfter(
  kafka: TestBroker,
  api: 'OffsetFetch' | 'OffsetCommit' | 'DeleteRecords',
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
  ['topics delete orders', 1],
  ['topics delete orders --if-exists', 0],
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
  const running = run(kafka, 'topics empty orders -X client.id=slow');
  await away.wait();
  await recreate(kafka);
  away.remove();
  expect(await running).toMatchObject({ code: 1, err: expect.stringContaining('created again') });
  expect(await kafka.records('orders')).toHaveLength(4);
});

test.each(['', ' --partition 0'])(
  '`topics empty%s` fails if its request may have reached a new topic',
  async (flags) => {
    const ran = await recreatedAfter(await withOrders(), 'DeleteRecords', `topics empty orders${flags}`);
    expect(ran).toEqual({ code: 1, out: '', err: expect.stringContaining('the new topic may have lost records') });
  },
);

test('a reset reports its commit although the broker is gone afterwards', async () => {
  const kafka = await withOrders();
  const sent = kafka.addFault({ api: 'OffsetCommit', delay: 0 });
  kafka.addFault({ api: 'Metadata', when: () => sent.count > 0, close: 'before' });
  expect(await run(kafka, 'groups reset billing --shift-by 1 --execute --timeout 3s')).toMatchObject({ code: 0 });
});

test('the console changes no topic that was created again after its dialog opened', async () => {
  const kafka = await withOrders();
  const { call } = callsTo(await kafka.openConsole());
  const offsets = await call('planReset', { group: 'new', topic: 'orders', to: 'latest' });
  const shown = { topic: 'orders', topicId: (await call('topic', { topic: 'orders' })).id };
  await recreate(kafka);
  await expect(call('reset', { group: 'new', offsets })).rejects.toThrow('created again');
  await expect(call('emptyTopic', shown)).rejects.toThrow('created again');
  await expect(call('deleteTopic', shown)).rejects.toThrow(/^missing: .*topic with its name is a new one/);
  await expect(call('deleteTopic', { ...shown, topicId: 'x' })).rejects.toThrow('must be the id of a topic');
  expect([await offsetsOf(kafka, 'new'), (await kafka.records('orders')).length]).toEqual([[], 4]);
});
