/** The consumers are real. The times of the watch are given, so that no test waits for them. */
import { afterEach, expect, test } from '@jest/globals';
import kafkajs from 'kafkajs';
import { connectTcp } from '../../src/adapters/network/index.ts';
import { systemClock } from '../../src/base/index.ts';
import { Client, networkTransport, parseBootstrapServers, Producer, Transactions } from '../../src/client/index.ts';
import { diagnoseLag, groupLags, judgeGroups, LagWatch, RecordCounter, type GroupLag } from '../../src/admin/index.ts';
import type { TestBrokerOptions } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { callsTo, signedIn } from '../support/console.ts';
import { PATIENT } from '../support/kafkajs-clients.ts';
import { until } from '../support/until.ts';

const endings: (() => unknown)[] = [];
afterEach(() => Promise.all(endings.splice(0).map((end) => end())));

/** A group whose next record is new is keeping up, until it was watched for long enough. */
const OLD = { value: 'a', timestamp: Date.now() - 3_600_000 };

async function started(options: TestBrokerOptions) {
  const own = await broker(options);
  const transport = networkTransport(parseBootstrapServers(own.bootstrapServers), connectTcp);
  const client = new Client({ transport, clock: systemClock });
  endings.push(() => client.close());
  const kafka = new kafkajs.Kafka({ brokers: [own.bootstrapServers], logLevel: kafkajs.logLevel.NOTHING });
  const read = async () =>
    (await groupLags(client, ['billing'], { counter: new RecordCounter(client) }))[0] as GroupLag;
  const watch = new LagWatch();
  let nowMs = 0;
  /** Checks that a list of groups has the same verdict. */
  async function after(seconds: number) {
    const group = await read();
    watch.add(group, (nowMs += seconds * 1000));
    const listed = (await judgeGroups(client, [group], () => watch)).get('billing');
    const diagnosis = await diagnoseLag(client, group, watch);
    expect(listed?.verdict).toBe(diagnosis.verdict);
    return diagnosis;
  }
  /** A consumer whose commits the test controls. It crashes on the value `crash`, hangs on `hang`, and seeks back to the value `retry`. */
  async function consumer({ fromBeginning = true, sessionTimeout = 30_000 } = {}) {
    let resume: (() => void) | undefined;
    const one = kafka.consumer({
      groupId: 'billing',
      maxWaitTimeInMs: 50,
      sessionTimeout,
      retry: { retries: 0, restartOnFailure: async () => false },
    });
    endings.push(() => (resume?.(), one.disconnect()));
    await one.subscribe({ topic: 'orders', fromBeginning });
    await one.run({
      autoCommit: false,
      async eachMessage({ topic, partition, message }) {
        if (String(message.value) === 'retry') one.seek({ topic, partition, offset: message.offset });
        if (String(message.value) === 'crash') throw new Error('crash');
        if (String(message.value) === 'hang' && resume === undefined)
          await new Promise<void>((done) => (resume = done));
      },
    });
    const commit = (...offsets: number[]) =>
      one.commitOffsets(offsets.map((offset, partition) => ({ topic: 'orders', partition, offset: String(offset) })));
    return { commit, stop: () => one.disconnect(), hangs: () => resume !== undefined };
  }
  return { own, client, read, after, consumer };
}

test('the verdict follows a consumer that runs, hangs in one partition, is stopped, restarts and crashes', async () => {
  const { own, read, after, consumer } = await started({
    topics: [{ name: 'orders', partitions: 2 }],
    records: { orders: Array.from({ length: 2_000 }, (_, at) => ({ ...OLD, partition: at % 2 })) },
    groups: { billing: { orders: 0 } },
  });
  const first = await consumer();
  expect(await after(0)).toMatchObject({ verdict: 'behind', doneInMs: null });
  await first.commit(100, 10);
  await after(5);
  await first.commit(200, 20);
  // The slower partition decides: 980 records at 2 per second.
  expect(await after(5)).toMatchObject({ verdict: 'catching up', doneInMs: 490_000 });
  await first.commit(400, 20);
  expect(await after(10)).toMatchObject({ severity: 'fine', causes: [] });
  await first.commit(1_000, 20);
  await after(5);
  expect(await after(30)).toMatchObject({
    verdict: 'stuck',
    doneInMs: null,
    causes: [{ record: { partition: 1, offset: 20 } }],
  });
  await first.stop();
  expect(await after(1)).toMatchObject({
    verdict: 'no members',
    doneInMs: null,
    causes: [{ record: { partition: 1, offset: 20 } }],
  });
  const second = await consumer();
  expect(await after(30)).toMatchObject({ verdict: 'behind', doneInMs: null });
  await second.commit(1_000, 1_000);
  expect(await after(5)).toMatchObject({ verdict: 'caught up', severity: 'fine' });
  await own.produce('orders', { partition: 0, value: 'crash' });
  await until(async () => (await read()).members.length === 0);
  expect(await after(1)).toMatchObject({ verdict: 'no members', severity: 'trouble' });
});

test('no view shows a lag of zero for a member that has committed none of 5,000 records', async () => {
  const { own, after, consumer } = await started({
    records: { orders: Array(5_000).fill('a') },
    groups: { archive: { orders: 5_000 }, audit: { orders: 1 } },
  });
  const { stop } = await consumer();
  await own.waitForGroup('billing', PATIENT);
  await after(0);
  expect(await after(10)).toMatchObject({
    verdict: 'behind',
    severity: 'doubt',
    summary: expect.stringContaining('for at least 10 s'),
  });
  expect(await after(290)).toMatchObject({
    verdict: 'no commit',
    summary: expect.stringContaining('Nothing is committed in orders-0, with 5000 records'),
  });
  const { call } = callsTo(await own.openConsole());
  expect(await call('overview', {})).toMatchObject({
    isHealthy: true,
    troubledGroups: [['no members', 1]],
    slowest: [{ id: 'audit' }, { id: 'billing', lag: null, atMost: 5_000 }, { id: 'archive', verdict: 'caught up' }],
    lag: { values: [null] },
    lagAtMost: { values: [9_999] },
  });
  expect((await call('group', { group: 'billing' })).history.values).not.toContain(0);
  expect(await call('topicFigures', {})).toContainEqual(
    expect.objectContaining({ name: 'orders', lag: null, atMost: 5_000 }),
  );
  expect((await commandsFor(own.bootstrapServers).run('groups')).out).toMatch(
    /audit .*no members\nbilling .*up to 5000 +behind\narchive .*caught up/,
  );
  await stop();
  await until(async () => (await call('overview', {})).lag.values.at(-1) === 9_999);
  expect(await call('groups', {})).toMatchObject([{ id: 'billing', verdict: 'no members', atMost: 5_000 }, {}, {}]);
});

test('scripts get the lag of the committed partitions, and an upper bound that includes the uncommitted ones', async () => {
  const { own, consumer } = await started({
    topics: [{ name: 'orders', partitions: 2 }],
    records: { orders: Array.from({ length: 20 }, (_, at) => ({ partition: at % 2, value: 'a' })) },
  });
  await (await consumer()).commit(7);
  const { json, run } = commandsFor(own.bootstrapServers);
  const lags = { lag: 3, lagAtMost: 13 };
  expect(await json('groups')).toMatchObject([lags]);
  expect(await json('groups describe billing')).toMatchObject({ ...lags, diagnosis: { behindMs: expect.any(Number) } });
  const { out } = await run('groups describe billing --watch 0s');
  expect(out).toMatch(/Lag:? +up to 13/);
  expect(out).not.toMatch('The oldest unread record');
});

test('a member that waits at a transaction is blocked, and neither its end nor its marker makes it stuck', async () => {
  const { own, client, read, after, consumer } = await started({
    topics: ['orders'],
    groups: { billing: { orders: 0 } },
  });
  const { commit } = await consumer();
  const transactions = await Transactions.start(client, 'checkout');
  await new Producer(client, { transactions }).send([{ topic: 'orders', key: null, value: Buffer.from('a') }]);
  await after(0);
  expect(await after(60)).toMatchObject({ verdict: 'blocked' });
  await transactions.end(true);
  await until(async () => (await read()).partitions[0]?.lag === 2);
  expect(await after(2)).toMatchObject({ verdict: 'behind' });
  await commit(1);
  await after(2);
  expect(await after(60)).toMatchObject({ verdict: 'caught up' });
  await own.produce('orders', { value: 'b' });
  expect(await after(2)).toMatchObject({ verdict: 'keeping up' });
});

test('a consumer that commits every 20 s gets no bad verdict until it misses three commits', async () => {
  const { after, consumer } = await started({
    records: { orders: Array(5_000).fill(OLD) },
    groups: { billing: { orders: 0 } },
  });
  const { commit } = await consumer();
  const severities = new Set<string>();
  for (let second = 5; second <= 80; second += 5) {
    if (second % 20 === 0) await commit(25 * second);
    severities.add((await after(5)).severity);
  }
  expect([...severities]).toEqual(['doubt', 'fine']);
  expect(await after(59)).toMatchObject({ verdict: 'behind', severity: 'doubt' });
  expect(await after(1)).toMatchObject({ verdict: 'stuck', causes: [{ record: { offset: 2_000 } }] });
});

test('a partition is not stuck while its member processes another partition', async () => {
  const { after, consumer } = await started({
    topics: [{ name: 'orders', partitions: 2 }],
    records: { orders: Array.from({ length: 5_001 }, (_, at) => ({ partition: at === 0 ? 1 : 0, value: 'a' })) },
    groups: { billing: { orders: 0 } },
  });
  const { commit } = await consumer();
  for (let offset = 0; offset < 4_000; offset += 500) {
    await commit(offset, 0);
    expect((await after(5)).severity).not.toBe('trouble');
  }
  await commit(5_000, 0);
  await after(5);
  expect(await after(10)).toMatchObject({ verdict: 'stuck', causes: [{ record: { partition: 1, offset: 0 } }] });
});

test('a first poll may take max.poll.interval.ms, also for a partition with few records', async () => {
  const { own, after, consumer } = await started({
    topics: [{ name: 'orders', partitions: 2 }],
    records: { orders: Array.from({ length: 1_001 }, (_, at) => ({ partition: at === 0 ? 1 : 0, value: 'a' })) },
    groups: { billing: { orders: 0 } },
  });
  await consumer();
  await own.waitForGroup('billing', PATIENT);
  await after(0);
  expect(await after(299)).toMatchObject({ verdict: 'behind', severity: 'doubt' });
  expect(await after(1)).toMatchObject({ verdict: 'stuck' });
});

test('a slow consumer is reported as behind and not as stuck, however few records wait', async () => {
  const { own, after, consumer } = await started({
    records: { orders: Array(30).fill('a') },
    groups: { billing: { orders: 0 } },
  });
  await consumer();
  await own.waitForGroup('billing', PATIENT);
  await after(0);
  expect(await after(240)).toMatchObject({
    severity: 'doubt',
    causes: [],
    summary: expect.stringContaining('no commit in orders-0 for at least 4 min, while 30 records wait'),
  });
});

test('the commit interval of single records does not make a group stuck during a burst', async () => {
  const { own, after, consumer } = await started({ topics: ['orders'], groups: { billing: { orders: 0 } } });
  const { commit } = await consumer();
  await after(0);
  for (const offset of [1, 2, 3]) {
    await own.produce('orders', 'a');
    await after(2);
    await commit(offset);
    await after(2);
  }
  await own.produce('orders', ...Array<string>(30).fill('b'));
  await after(2);
  expect(await after(170)).toMatchObject({ verdict: 'behind' });
  expect(await after(10)).toMatchObject({ verdict: 'stuck' });
});

test('a consumer that fetches one offset again and again is stuck after 10 s', async () => {
  const { own, after, consumer } = await started({
    records: { orders: ['a', 'retry', 'b'] },
    groups: { billing: { orders: 1 } },
  });
  await consumer();
  await own.waitForGroup('billing', PATIENT);
  await after(0);
  await after(10);
  await until(async () => (await after(0)).verdict === 'stuck');
  expect((await after(0)).causes).toMatchObject([
    { text: expect.stringContaining('fetches offset 1 again and again') },
  ]);
});

test('a consumer that began at the end raises no alarm, and is not called caught up, until it hangs on a new record', async () => {
  const { own, after, consumer } = await started({
    records: { orders: Array(5_000).fill('a') },
    config: { 'ottla.metrics.listener': '127.0.0.1:0' },
  });
  await consumer({ fromBeginning: false });
  await own.waitForGroup('billing', PATIENT);
  await after(0);
  expect(await after(600)).toMatchObject({ verdict: 'uncommitted' });
  const page = await (await fetch(`http://127.0.0.1:${own.metricsPort}/metrics`)).text();
  expect(page).toMatch(/^ottla_group_uncommitted_records\{group="billing".*\} 0$/m);
  await own.produce('orders', 'new');
  await after(1);
  expect(await after(300)).toMatchObject({ verdict: 'no commit', causes: [{ record: { offset: 5_000 } }] });
});

test('a group is keeping up at the first check, if its next record is too new to be committed', async () => {
  const { own, after, consumer } = await started({ topics: ['orders'], groups: { billing: { orders: 0 } } });
  await consumer();
  await own.waitForGroup('billing', PATIENT);
  // The margin is for a slow machine.
  await own.produce('orders', Array(101).fill({ value: 'a', timestamp: Date.now() + 9_000 }));
  expect(await after(0)).toMatchObject({ verdict: 'keeping up' });
  expect(await after(10)).toMatchObject({ verdict: 'behind' });
});

test.each([3, 30_000])('%i aborted records are no lag, and do not hide the next transaction', async (length) => {
  const { own, client, read, after, consumer } = await started({
    topics: ['orders'],
    groups: { billing: { orders: 0 } },
  });
  await consumer();
  await own.waitForGroup('billing', PATIENT);
  const write = async (id: string, length: number) => {
    const transactions = await Transactions.start(client, id);
    const records = Array.from({ length }, () => ({ topic: 'orders', key: null, value: Buffer.from('a') }));
    await new Producer(client, { transactions }).send(records);
    return transactions;
  };
  const first = await write('first', length);
  await after(0);
  await first.end(false);
  await until(async () => (await read()).partitions[0]?.end === length + 1);
  await after(1);
  expect(await after(600)).toMatchObject({ verdict: 'caught up', causes: [] });
  await write('second', 1);
  await after(1);
  await after(1);
  expect(await after(600)).toMatchObject({ verdict: 'blocked', causes: [{ record: { offset: length + 1 } }] });
});

test('a consumer that crashes at one offset again and again is stuck, until its restarts have ended', async () => {
  const { own, read, after, consumer } = await started({
    records: { orders: [OLD, { ...OLD, value: 'crash' }] },
    groups: { billing: { orders: 1 } },
  });
  const crash = async (count: number) => {
    await consumer();
    await until(async () => (await read()).departures.length === count);
  };
  await crash(1);
  expect(await after(0)).toMatchObject({ verdict: 'no members' });
  await crash(2);
  await until(async () => (await after(0)).verdict === 'stuck');
  expect((await after(0)).causes).toMatchObject([
    { text: expect.stringMatching(/^kafkajs on 127.0.0.1 left the group .* offset 1 of orders-0 again and again/) },
  ]);
  await own.clock.advance('10 min');
  expect(await after(0)).toMatchObject({ verdict: 'no members' });
});

test('a member that hangs until its session ends is named, and its group is stuck while it stays connected', async () => {
  const { read, after, consumer } = await started({
    records: { orders: [{ ...OLD, value: 'hang' }] },
    groups: { billing: { orders: 0 } },
  });
  const { hangs } = await consumer({ sessionTimeout: 6_000 });
  await until(hangs);
  await until(async () => (await read()).members.length === 0);
  await until(async () => (await after(0)).verdict === 'stuck');
  expect(await after(0)).toMatchObject({
    verdict: 'stuck',
    causes: [{ kind: 'timed out', text: expect.stringMatching(/^kafkajs on 127.0.0.1 timed out/) }, { kind: 'stuck' }],
  });
});

test('a new group that hangs before its first commit keeps its topic, and is not taken for a stopped one', async () => {
  const { read, after, consumer } = await started({ records: { orders: [OLD, { ...OLD, value: 'hang' }] } });
  const { hangs } = await consumer({ sessionTimeout: 6_000 });
  await until(hangs);
  await until(async () => (await read()).members.length === 0);
  await until(async () => (await after(0)).verdict === 'no commit');
  expect((await read()).partitions).toMatchObject([{ topic: 'orders', uncommitted: 2 }]);
});

test('a member without progress in three partitions is stuck at the first check, with one cause and no advice to skip a record', async () => {
  const { own, after, consumer } = await started({
    topics: [{ name: 'orders', partitions: 3 }],
    records: { orders: Array.from({ length: 30 }, (_, at) => ({ ...OLD, partition: at % 3 })) },
    groups: { billing: { orders: 0 } },
  });
  await (await consumer({ sessionTimeout: 900_000 })).commit(4, 5, 6);
  await own.clock.advance('6 min');
  await own.produce('orders', ...[0, 1, 2].map((partition) => ({ partition, value: 'new' })));
  const { verdict, causes } = await after(0);
  expect(verdict).toBe('stuck');
  expect(causes).toEqual([
    { kind: 'stuck', text: expect.stringContaining('orders-0 at offset 4, orders-1 at offset 5') },
  ]);
  expect(await commandsFor(own.bootstrapServers).json('groups')).toMatchObject([{ verdict: 'stuck' }]);
});

test('a new record with an old timestamp does not make an idle group stuck', async () => {
  const { own, after, consumer } = await started({ records: { orders: [OLD] }, groups: { billing: { orders: 0 } } });
  await (await consumer({ sessionTimeout: 900_000 })).commit(1);
  await own.clock.advance('6 min');
  await own.produce('orders', OLD);
  expect(await after(0)).toMatchObject({ verdict: 'behind', causes: [] });
});

test('a user who may not see all topics is not told that a stopped group has caught up', async () => {
  const own = await broker({
    security: true,
    records: { orders: ['a'], payments: ['b'] },
    groups: { billing: { orders: 1, payments: 0 } },
    users: { watcher: 'word' },
    acls: [
      { principal: 'watcher', operations: ['Describe'], topic: 'orders' },
      { principal: 'watcher', operations: ['Describe'], group: 'billing' },
    ],
  });
  const { call } = await signedIn(await own.openConsole(), 'watcher', 'word');
  expect(await call('groups', {})).toMatchObject([{ verdict: 'unknown' }]);
  expect(await call('diagnosis', { group: 'billing' })).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringContaining('topics that no ACL lets you describe'),
  });
});

test("a member that has crashed is not taken for another group's consumer with the same client id", async () => {
  const own = await broker({ records: { orders: [OLD, OLD] } });
  const kafka = new kafkajs.Kafka({ brokers: [own.bootstrapServers], logLevel: kafkajs.logLevel.NOTHING });
  for (const groupId of ['watcher', 'billing']) {
    const one = kafka.consumer({ groupId, maxWaitTimeInMs: 50 });
    endings.push(() => one.disconnect());
    await one.subscribe({ topic: 'orders' });
    const running = one.run({ autoCommit: false, eachMessage: async () => {} });
    // Like one that has crashed, it is a member without a fetch.
    if (groupId === 'billing') one.pause([{ topic: 'orders' }]);
    await running;
    if (groupId === 'watcher') await own.waitForGroup(groupId, PATIENT);
  }
  expect((await commandsFor(own.bootstrapServers).run('groups describe billing')).out).toContain('up to 2');
});
