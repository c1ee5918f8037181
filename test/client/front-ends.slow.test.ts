/** The rules of client/admin, through each front end that offers the operation. */
import { afterEach, expect, test } from '@jest/globals';
import { silentLogger } from '../../src/base/index.ts';
import type { AllCalls, Plan } from '../../src/front-ends/console/api.ts';
import { openConsole } from '../../src/front-ends/console/index.ts';
import { startCluster, type TestBroker, type TestCluster } from '../../src/test-kit/index.ts';
import { broker, client } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { fileWith, scriptsFor } from '../support/kafka-script.ts';
import { ACCEPT, ShareSession } from '../support/share-member.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { until } from '../support/until.ts';

type Change = Promise<'done' | 'refused'>;

/** The operations on the topic `orders`, the group `billing`, the transactional id `pay` and the user `alice`. */
interface FrontEnd {
  lag(): Promise<number | 'unknown'>;
  isListComplete(): Promise<boolean>;
  isHealthy(): Promise<boolean>;
  resetToStart(type: 'consumer' | 'share'): Change;
  shiftBack(): Change;
  empty(): Change;
  abort(): Change;
  deleteUser(): Change;
}

const cleanups: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

const outcome = (isDone: boolean) => (isDone ? 'done' : 'refused');

function commands({ bootstrapServers }: TestBroker): FrontEnd {
  const { run } = commandsFor(bootstrapServers);
  const change = async (line: string): Change => outcome((await run(line)).code === 0);
  return {
    async lag() {
      const { code, out, err } = await run('groups --json');
      const [{ lag }] = JSON.parse(out) as [{ lag: number | null }];
      expect([code, /orders-\d/.test(err)]).toEqual(lag === null ? [1, true] : [0, false]);
      return lag ?? 'unknown';
    },
    isListComplete: async () => (await run('groups')).code === 0,
    isHealthy: async () => (await run('cluster health')).code === 0,
    resetToStart: () => change('groups reset billing --to earliest --execute'),
    shiftBack: () => change('groups reset billing --shift-by -1 --execute'),
    empty: () => change('topics empty orders --execute'),
    abort: () => change('transactions abort pay --execute'),
    deleteUser: () => change('users delete alice'),
  };
}

function scripts(kafka: TestBroker): Partial<FrontEnd> {
  const run = scriptsFor(kafka);
  // Some of the originals exit with 0 after an error.
  const change = async (line: string): Change => {
    const { code, out } = await run(line);
    return outcome(code === 0 && !/error/i.test(out));
  };
  const ends = fileWith('{"partitions":[{"topic":"orders","partition":0,"offset":-1}]}');
  return {
    async lag() {
      const { out } = await run('consumer-groups --describe --group billing');
      const lags: string[] = out.match(/(?<=^billing( +\S+){4} +)\S+/gm) ?? [];
      expect(lags).not.toEqual([]);
      return lags.includes('-') ? 'unknown' : lags.reduce((sum, lag) => sum + Number(lag), 0);
    },
    isListComplete: async () => (await run('groups --list')).err === '',
    resetToStart: (type) =>
      change(`${type}-groups --reset-offsets --group billing --all-topics --to-earliest --execute`),
    shiftBack: () => change('consumer-groups --reset-offsets --group billing --topic orders --shift-by -1 --execute'),
    empty: () => change(`delete-records --offset-json-file ${ends}`),
    abort: () => change('transactions forceTerminateTransaction --transactionalId pay'),
    async deleteUser() {
      await change('configs --alter --user alice --delete-config SCRAM-SHA-256');
      return change('configs --alter --user alice --delete-config SCRAM-SHA-512');
    },
  };
}

function webConsole(kafka: TestBroker): FrontEnd {
  const properties = new Map([['bootstrap.servers', kafka.bootstrapServers]]);
  const target = () => ({ properties, mechanisms: undefined, registry: undefined });
  const opening = openConsole({ host: '127.0.0.1', port: 0, target, logger: silentLogger });
  cleanups.push(async () => (await opening).close());
  async function call<Name extends keyof AllCalls>(name: Name, input: AllCalls[Name]['input']) {
    const response = await fetch(`${(await opening).url}/api/${name}`, { method: 'POST', body: JSON.stringify(input) });
    if (!response.ok) throw new Error(String(response.status));
    return (await response.json()) as AllCalls[Name]['output'];
  }
  const change = (work: Promise<unknown>): Change =>
    work.then(
      () => 'done',
      ({ message }: Error) => (/^40[04]$/.test(message) ? 'refused' : Promise.reject(new Error(message))),
    );
  const confirmed = ({ planId, obstacle }: Plan): Change =>
    obstacle === undefined ? change(call('confirm', { planId })) : Promise.resolve('refused');
  const planned = (planning: Promise<Plan>): Change => planning.then(confirmed, () => change(planning));
  const reset = (to: 'earliest' | 'shift'): Change => planned(call('planReset', { group: 'billing', to, value: -1 }));
  return {
    async lag() {
      const [[group], [topic], overview] = await Promise.all([
        call('groups', {}),
        call('topicFigures', {}).then((topics) => topics.filter(({ name }) => name === 'orders')),
        call('overview', {}),
      ]);
      expect([topic?.lag, overview.lag.values.at(-1)]).toEqual([group?.lag, group?.lag]);
      return group?.lag ?? 'unknown';
    },
    isListComplete: async () => (await call('groupsGap', {})) === null,
    isHealthy: async () => (await call('overview', {})).isHealthy,
    resetToStart: () => reset('earliest'),
    shiftBack: () => reset('shift'),
    empty: () => planned(call('planEmptyTopic', { topic: 'orders' })),
    abort: () => planned(call('planAbort', { id: 'pay' })),
    deleteUser: () => change(call('deleteUser', { name: 'alice' })),
  };
}

const testKit = (kafka: TestBroker): Partial<FrontEnd> => ({
  lag: () =>
    kafka.waitForZeroLag('billing').then(
      () => 0,
      ({ message }: Error) =>
        message.match(/\d+(?= in orders-)/g)?.reduce((sum, lag) => sum + Number(lag), 0) ?? 'unknown',
    ),
  isHealthy: () =>
    (kafka as TestCluster).waitForReplicas().then(
      () => true,
      () => false,
    ),
  empty: () => kafka.clear().then(() => 'done'),
});

const FRONT_ENDS = { commands, scripts, console: webConsole, 'test kit': testKit };

/** On a loaded machine, a short session would fence running brokers. */
const LONG_SESSIONS = { 'broker.session.timeout.ms': 600_000 };

/** Each of three brokers has the only replica of a partition with ten records. */
async function spread(committed: number, config = {}): Promise<TestCluster> {
  const cluster = await startCluster({
    config: { 'default.replication.factor': 1, 'offsets.topic.num.partitions': 3, ...LONG_SESSIONS, ...config },
    topics: [{ name: 'orders', partitions: 3 }],
    records: { orders: Array.from({ length: 30 }, (_, at) => ({ partition: at % 3, value: 'x' })) },
    groups: { billing: { orders: committed } },
  });
  cleanups.push(() => cluster.stop());
  return cluster;
}

async function withBrokerDown(starting: Promise<TestCluster>): Promise<TestCluster> {
  const cluster = await starting;
  await (await cluster.leader('orders', 1)).stop();
  return cluster;
}

const orders = (config = {}): Promise<TestBroker> =>
  broker({
    topics: [{ name: 'orders', config }],
    records: { orders: ['a', 'b', 'c'].map((key) => ({ key, value: key })) },
    users: { alice: 'secret' },
  });

async function withOffsets(): Promise<TestBroker> {
  const kafka = await orders();
  await commandsFor(kafka.bootstrapServers).json('groups reset billing -t orders --to 2 --execute');
  return kafka;
}

/** The share group has accepted the last record, and not the two before it. */
async function withShareGroup(member: 'stays' | 'leaves'): Promise<TestBroker> {
  const kafka = await orders();
  const { json } = commandsFor(kafka.bootstrapServers);
  await json('configs set -g billing share.auto.offset.reset=earliest');
  const session = await ShareSession.join(kafka.port, 'billing', 'member', 'orders');
  await session.fetch();
  await session.acknowledge(ACCEPT, 2);
  session.wire.close();
  if (member === 'leaves') {
    await kafka.clock.advance('2 min', { expire: true });
    await kafka.waitForGroup('billing', { members: 0 });
  }
  return kafka;
}

async function withTransaction(): Promise<TestBroker> {
  const kafka = await orders();
  const producer = new TransactionalClient(await client(kafka), 'pay');
  await producer.init();
  await until(async () => (await producer.send('orders', ['d'])).errorCode === 0);
  return kafka;
}

const lagOf = async (kafka: TestBroker) => commands(kafka).lag();
const recordsOf = async (kafka: TestBroker) => (await kafka.records('orders')).length;
const usersOf = (kafka: TestBroker) => commandsFor(kafka.bootstrapServers).json('users');
const lastRecordsOf = async (kafka: TestBroker) => {
  await kafka.produce('orders', 'e');
  return (await kafka.records('orders')).map(({ value }) => value).slice(-2);
};

interface Case {
  readonly name: string;
  readonly start: () => Promise<TestBroker>;
  readonly act: (frontEnd: Partial<FrontEnd>) => Promise<unknown> | undefined;
  readonly result: unknown;
  readonly except?: keyof typeof FRONT_ENDS;
  /** For a change: what to look at afterwards, and its value. Each front end then gets its own broker. */
  readonly after?: readonly [(kafka: TestBroker) => Promise<unknown>, unknown];
}

const CASES: readonly Case[] = [
  {
    name: 'the lag of a group is the sum of its partitions',
    start: () => spread(0),
    act: (it) => it.lag?.(),
    result: 30,
  },
  {
    name: 'the lag is unknown while a partition has no leader, also if the others have none',
    start: () => withBrokerDown(spread(10)),
    act: (it) => it.lag?.(),
    result: 'unknown',
  },
  { name: 'a list of groups is complete', start: withOffsets, act: (it) => it.isListComplete?.(), result: true },
  {
    name: 'a list of groups is incomplete while a coordinator is missing',
    start: async () => {
      const cluster = await spread(0, { 'offsets.topic.replication.factor': 1 });
      await commandsFor(cluster.bootstrapServers).json('groups delete billing');
      return withBrokerDown(Promise.resolve(cluster));
    },
    act: (it) => it.isListComplete?.(),
    result: false,
  },
  {
    name: 'a cluster with all its nodes is healthy',
    start: () => spread(0),
    act: (it) => it.isHealthy?.(),
    result: true,
  },
  {
    name: 'a cluster with a stopped broker is not healthy',
    start: () => withBrokerDown(spread(0)),
    act: (it) => it.isHealthy?.(),
    result: false,
  },
  {
    name: 'a cluster without its controller is not healthy',
    start: async () => {
      const cluster = await spread(0);
      cluster.cut('controller');
      return cluster;
    },
    act: (it) => it.isHealthy?.(),
    result: false,
  },
  {
    name: 'a reset commits the offsets',
    start: withOffsets,
    act: (it) => it.resetToStart?.('consumer'),
    result: 'done',
    after: [lagOf, 3],
  },
  {
    name: 'a shift moves the offsets',
    start: withOffsets,
    act: (it) => it.shiftBack?.(),
    result: 'done',
    after: [lagOf, 2],
  },
  {
    name: 'a reset of a share group delivers all records again',
    start: () => withShareGroup('leaves'),
    act: (it) => it.resetToStart?.('share'),
    result: 'done',
    after: [lagOf, 3],
  },
  {
    name: 'a shift of a share group over an accepted record is refused',
    start: () => withShareGroup('leaves'),
    act: (it) => it.shiftBack?.(),
    result: 'refused',
    after: [lagOf, 2],
  },
  {
    name: 'a reset of a group with a member is refused',
    start: () => withShareGroup('stays'),
    act: (it) => it.resetToStart?.('share'),
    result: 'refused',
    after: [lagOf, 2],
  },
  {
    name: 'emptying deletes the records',
    start: orders,
    act: (it) => it.empty?.(),
    result: 'done',
    after: [recordsOf, 0],
  },
  {
    name: 'emptying a compacted topic is refused',
    // A test must be able to clear every topic.
    except: 'test kit',
    start: () => orders({ 'cleanup.policy': 'compact' }),
    act: (it) => it.empty?.(),
    result: 'refused',
    after: [recordsOf, 3],
  },
  {
    name: 'an abort ends the open transaction',
    start: withTransaction,
    act: (it) => it.abort?.(),
    result: 'done',
    after: [lastRecordsOf, ['c', 'e']],
  },
  {
    name: 'deleting a user deletes all its passwords',
    start: orders,
    act: (it) => it.deleteUser?.(),
    result: 'done',
    after: [usersOf, []],
  },
  {
    name: 'deleting a missing user is refused',
    start: () => broker(),
    act: (it) => it.deleteUser?.(),
    result: 'refused',
    after: [usersOf, []],
  },
];

test.each(CASES)(
  '$name',
  async ({ start, act, result, after, except }) => {
    const shared = after === undefined ? await start() : undefined;
    const answers = await Promise.all(
      Object.entries(FRONT_ENDS)
        .filter(([name]) => name !== except)
        .map(async ([name, frontEndOf]) => {
          const kafka = shared ?? (await start());
          const answer = await act(frontEndOf(kafka));
          return answer === undefined ? [] : [{ name, answer, afterwards: await after?.[0](kafka) }];
        }),
    );
    const offered = answers.flat();
    expect(offered.length).toBeGreaterThan(1);
    expect(offered).toEqual(offered.map(({ name }) => ({ name, answer: result, afterwards: after?.[1] })));
  },
  120_000,
);
