/**
 * A team's first tests, with each client on its default settings: one order is billed, a second instance joins, and one crashes.
 * `--long` adds the clients that are built on another, and runs all three tests with each client. An argument selects the checks with that text in their name.
 */
import { deepStrictEqual, match } from 'node:assert';
import { createRequire } from 'node:module';
import { parseArgs } from 'node:util';
import { diskFileSystem, Slots, systemClock, systemRandom } from '../../../src/base/index.ts';
import { Consumer, createClient } from '../../../src/client/index.ts';
import type * as testing from '../../../src/test-kit/index.ts';
import { Program, type Command } from '../../support/program.ts';
import { Tally } from '../../support/tally.ts';
import { APPLICATIONS } from './applications.ts';
import { readsAcknowledged, waitsForSlowJava } from './early-waits.ts';
import { READERS, readsSecondTopic } from './second-topic.ts';

const { startBroker, startCluster } = createRequire(import.meta.url)('ottla/testing') as typeof testing;
const { values, positionals } = parseArgs({ options: { long: { type: 'boolean' } }, allowPositionals: true });

/** Without `--long`, the other clients run only the test with topics. */
const CLIENTS_OF_ALL_TESTS = /^(kafkajs|franz-go)$/;
/** The checks mostly wait for commits and heartbeats. */
const CONCURRENT_CHECKS = 6;
/** For the start of a process on a busy machine. All other waits have the default timeout. */
const STARTING = { timeout: '60 s' };
const PARTITIONS = [0, 1];

interface Stage {
  readonly broker: testing.TestBroker;
  readonly start: () => Program;
}

/** Each order must be billed once, and be committed. */
async function billsOrders(broker: testing.TestBroker, round: string, partitions: readonly number[]): Promise<void> {
  const orders = partitions.map((partition) => ({ partition, value: `${round} ${partition}` }));
  await broker.produce('orders', orders);
  await broker.waitForRecords('bills', new RegExp(`^${round} `), { count: orders.length });
  await broker.waitForZeroLag('billing');
  const bills = (await broker.records('bills')).map(({ value }) => value ?? '');
  deepStrictEqual(
    bills.filter((bill) => bill.startsWith(round)).sort(),
    orders.map(({ value }) => value),
  );
}

async function withTopics({ broker, start }: Stage): Promise<void> {
  const first = start();
  await broker.waitForGroup('billing', STARTING);
  await billsOrders(broker, 'alone', PARTITIONS);

  start();
  await broker.waitForGroup('billing', { members: 2, ...STARTING });
  await billsOrders(broker, 'together', PARTITIONS);

  await first.kill();
  await broker.clock.advance('1 minute');
  await broker.waitForGroup('billing', { members: 1 });
  await billsOrders(broker, 'after the crash', PARTITIONS);
}

/** The test reads the input too, without a group and with the client id of the application. */
async function besideReader({ broker, start }: Stage): Promise<void> {
  const first = start();
  const [{ clientId = '' } = {}] = await broker.waitForGroup('billing', STARTING);
  await first.kill();
  await broker.clock.advance('1 minute');
  await broker.waitForGroup('billing', { members: 0 });
  const properties = new Map(Object.entries({ 'bootstrap.servers': broker.bootstrapServers, 'client.id': clientId }));
  const environment = { fs: diskFileSystem, clock: systemClock, random: systemRandom, environment: {} };
  const client = await createClient(properties, environment);
  const reader = new Consumer(client, { topics: ['orders'], start: 'earliest', random: systemRandom });
  let isReading = true;
  const reading = (async () => {
    while (isReading) await reader.poll(100);
  })();
  try {
    start();
    await broker.waitForGroup('billing', STARTING);
    await billsOrders(broker, 'watched', PARTITIONS);
  } finally {
    isReading = false;
    await reading.finally(() => client.close());
  }
}

async function withoutTopics({ broker, start }: Stage): Promise<void> {
  start();
  // A client has had its time once it has connected.
  await broker.addFault({ api: 'Metadata', delay: 1, times: 1 }).wait(1, STARTING);
  try {
    await broker.waitForGroup('billing');
    await billsOrders(broker, 'alone', [0]);
  } catch (error) {
    match((error as Error).message, /when the broker starts: startBroker\(\{ topics: \[[^\]]*"(orders|bills)"/);
  }
}

async function run(test: typeof withTopics, { command, args }: Command, protocol: string): Promise<void> {
  const topics = test !== withoutTopics ? [{ name: 'orders', partitions: PARTITIONS.length }, 'bills'] : [];
  const broker = await startBroker({ topics });
  const programs: Program[] = [];
  const start = (): Program => {
    const program = new Program('billing', { command, args: [...args, broker.bootstrapServers, protocol] });
    programs.push(program);
    program.start();
    return program;
  };
  try {
    await test({ broker, start });
  } catch (cause) {
    throw new Error([(cause as Error).message, ...programs.map((each) => each.lastOutput)].join('\n'), { cause });
  } finally {
    await Promise.all(programs.map((each) => each.kill()));
    await broker.stop();
  }
}

const tally = new Tally('first-test');
const slots = new Slots(CONCURRENT_CHECKS);
const checks: Promise<boolean>[] = [];
for (const { name, protocols, isWrapper, command } of APPLICATIONS) {
  if (isWrapper === true && values.long !== true) continue;
  let installed: Promise<Command> | undefined;
  for (const protocol of protocols)
    for (const [where, test] of Object.entries({
      'with its topics': withTopics,
      'on an empty broker': withoutTopics,
      'beside a reader with its client id': besideReader,
    })) {
      const what = `${name}, ${protocol}, ${where}`;
      const isDefault = test === withTopics || CLIENTS_OF_ALL_TESTS.test(name);
      if (!what.includes(positionals[0] ?? '') || !(isDefault || values.long === true)) continue;
      checks.push(slots.run(() => tally.check(what, async () => run(test, await (installed ??= command()), protocol))));
    }
}
for (const reader of READERS) {
  const what = `${reader.join(', ')}, with a second topic`;
  if (what.includes(positionals[0] ?? ''))
    checks.push(slots.run(() => tally.check(what, () => readsSecondTopic(startBroker, reader))));
}
for (const [what, check] of Object.entries({
  'Sarama, with acks=1 on a cluster': () => readsAcknowledged(startCluster),
  'Java, classic, with a slow start': () => waitsForSlowJava(startBroker, 'classic'),
  'Java, consumer, with a slow start': () => waitsForSlowJava(startBroker, 'consumer'),
}))
  if (what.includes(positionals[0] ?? '')) checks.push(slots.run(() => tally.check(what, check)));
await Promise.all(checks);
tally.close();
