import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import kafkajs, { type Message } from 'kafkajs';
import { Broker } from '../../support/brokers.ts';
import { javaCommand, Program } from '../../support/program.ts';
import { readTopic, type ReadRecord } from '../../support/read-committed.ts';
import { Tally } from '../../support/tally.ts';
import { compiledJava } from '../../support/toolchain.ts';
import { createTopics } from '../../support/topics.ts';
import { testFailover } from './failover.ts';
import { expected, input, type Results } from './shop.ts';

/** The two instances of the application, and the broker. */
type ProcessName = 'first' | 'second' | 'broker';

const partitionCount = 4;
/** When the instances have processed this share of the orders, the process is killed and restarted. The short form has the first two. */
const kills: readonly (readonly [share: number, name: ProcessName])[] = [
  [0.2, 'first'],
  [0.4, 'broker'],
  [0.6, 'second'],
  [0.8, 'broker'],
];
/** A streams group gets the timeouts that Shop.java sets for a classic one, and standby tasks. */
const configs = {
  'group.streams.min.session.timeout.ms': '6000',
  'group.streams.session.timeout.ms': '6000',
  'group.streams.min.heartbeat.interval.ms': '500',
  'group.streams.heartbeat.interval.ms': '500',
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.streams.num.standby.replicas': '1',
};

interface Mode {
  readonly guarantee: string;
  /** `group.protocol` */
  readonly protocol: string;
}

const tally = new Tally('streams');

async function produce(address: string, topic: string, messages: Message[]): Promise<void> {
  const producer = new kafkajs.Kafka({ brokers: [address], logLevel: kafkajs.logLevel.NOTHING }).producer();
  await producer.connect();
  for (let from = 0; from < messages.length; from += 2000)
    await producer.send({ topic, messages: messages.slice(from, from + 2000) });
  await producer.disconnect();
}

async function createInstance(
  broker: Broker,
  name: string,
  { guarantee, protocol }: Mode,
  onProgress: (orders: number) => void,
): Promise<Program> {
  const classPath = await compiledJava([join(import.meta.dirname, 'Shop.java')]);
  const command = javaCommand(classPath, 'Shop', [broker.address, join(folder, protocol, name), guarantee, protocol]);
  return new Program(name, command, (line) => {
    const processed = /^processed (\d+)$/.exec(line)?.[1];
    if (processed !== undefined) onProgress(Number(processed));
  });
}

/** Waits until the sums by customer and by region include all paid orders. */
async function untilSumsAreComplete(broker: Broker, results: Results, limitMs: number): Promise<void> {
  const deadline = Date.now() + limitMs;
  for (;;) {
    const [balances, turnover] = [await lastValues(broker, 'balances'), await lastValues(broker, 'turnover')];
    if (countOf(balances) >= countOf(results.balances) && countOf(turnover) >= countOf(results.turnover)) return;
    if (Date.now() > deadline)
      throw new Error(
        `the sums include ${countOf(balances)} and ${countOf(turnover)} of ${results.paid.size} paid orders; ` +
          (await describeMissing(broker, results)),
      );
    await sleep(500);
  }
}

/** Tells a stuck task, whose orders are the last of one partition, from lost results, and those from a wrongly aborted transaction. */
async function describeMissing({ address }: Broker, results: Results): Promise<string> {
  const keysOf = (records: readonly ReadRecord[]): Set<string> => new Set(records.map(({ key }) => key));
  const committed = keysOf(await readTopic(address, 'paid'));
  const written = keysOf(await readTopic(address, 'paid', 'read_uncommitted'));
  const missing = (await readTopic(address, 'orders')).filter(
    ({ key }) => results.paid.has(key) && !committed.has(key),
  );
  const places = [...new Set(missing.map(({ partition }) => partition))].map((partition) => {
    const offsets = missing.filter((each) => each.partition === partition).map(({ offset }) => offset);
    return `${offsets.length} at the offsets ${offsets[0]} to ${offsets.at(-1)} of orders-${partition}`;
  });
  const uncommitted = missing.filter(({ key }) => written.has(key)).length;
  return `the join lacks ${places.join(', ') || 'none'}, of which ${uncommitted} were written without a commit`;
}

/** The number of orders that are included in sums. */
const countOf = (sums: ReadonlyMap<string, string>): number =>
  [...sums.values()].reduce((count, each) => count + Number(each.split(' ')[0]), 0);

/** The last value of each key of a topic. */
const lastValues = async (broker: Broker, topic: string): Promise<ReadonlyMap<string, string>> =>
  new Map((await readTopic(broker.address, topic)).map(({ key, value }) => [key, value]));

async function runThroughKills(broker: Broker, mode: Mode, orderCount: number, results: Results): Promise<void> {
  let processed = 0;
  const names = ['first', 'second'];
  const programs = await Promise.all(
    names.map((name) => createInstance(broker, name, mode, (orders) => (processed += orders))),
  );
  for (const program of programs) program.start();
  try {
    for (const [share, target] of mode.guarantee === 'at_least_once'
      ? []
      : kills.slice(0, options.long ? undefined : 2)) {
      const deadline = Date.now() + 90_000;
      while (processed < share * orderCount) {
        if (Date.now() > deadline) throw new Error(`only ${processed} of ${orderCount} orders were processed`);
        await sleep(20);
      }
      console.log(`   kill -9 of ${target} after ${processed} of ${orderCount} orders`);
      const program = programs.find(({ name }) => name === target);
      await (program ?? broker).kill();
      if (program === undefined) await broker.up();
      else program.start();
    }
    await untilSumsAreComplete(broker, results, 90_000);
    for (const program of programs) await program.stop();
  } catch (error) {
    throw new Error(
      `${String(error)}: ${programs.map((each) => each.lastOutput.replace(/processed \d+\n/g, '')).join()}`,
      {
        cause: error,
      },
    );
  } finally {
    for (const program of programs) await program.kill();
  }
}

/** Fails if a key occurs twice, or if keys or values differ from the expected ones. */
function assertEachOnce(records: readonly ReadRecord[], results: ReadonlyMap<string, string>): void {
  const read = new Map<string, string>();
  for (const { key, value } of records) {
    assert.ok(!read.has(key), `${key} was read twice`);
    read.set(key, value);
  }
  assertEqualValues(read, results);
}

function assertEqualValues(read: ReadonlyMap<string, string>, results: ReadonlyMap<string, string>): void {
  for (const [key, value] of results) assert.equal(read.get(key), value, key);
  assert.equal(read.size, results.size);
}

async function testStreams(broker: Broker, mode: Mode, orderCount: number): Promise<void> {
  const label = `${mode.protocol} group, ${mode.guarantee}`;
  const inputs = ['customers', 'orders', 'payments'] as const;
  const outputs = ['paid', 'balances', 'turnover'];
  await createTopics(
    broker.address,
    [...inputs, ...outputs].map((topic) => ({ topic, numPartitions: partitionCount })),
  );
  const messages = input(orderCount);
  for (const topic of inputs) await produce(broker.address, topic, messages[topic]);
  const results = expected(orderCount);
  const started = Date.now();
  const whileKilled = mode.guarantee === 'at_least_once' ? '' : ', while instances and broker are killed';
  const hasRun = await tally.check(
    `${label}: two instances process ${orderCount} orders and their payments${whileKilled}`,
    () => runThroughKills(broker, mode, orderCount, results),
    600_000,
  );
  console.log(`   ${((Date.now() - started) / 1000).toFixed(1)} s`);
  if (!hasRun) return;
  await tally.check(`${label}: the stream-stream join returns each paid order once`, async () =>
    assertEachOnce(await readTopic(broker.address, 'paid'), results.paid),
  );
  await tally.check(`${label}: the sums by customer are correct`, async () =>
    assertEqualValues(await lastValues(broker, 'balances'), results.balances),
  );
  await tally.check(`${label}: the sums by region and minute, after a stream-table join, are correct`, async () =>
    assertEqualValues(await lastValues(broker, 'turnover'), results.turnover),
  );
}

const { values: options } = parseArgs({
  options: {
    broker: { type: 'string', default: 'ottla' },
    guarantee: { type: 'string', default: 'exactly_once_v2' },
    only: { type: 'string' },
    long: { type: 'boolean', default: false },
  },
});
const { broker: kind, guarantee, only } = options;
// The kills with a classic group are only in the long form, because `exactly-once` has them with plain consumers.
const parts = ['classic', 'streams', 'failover'].filter((part) =>
  only === undefined ? options.long || part !== 'classic' : part === only,
);
if (
  parts.length === 0 ||
  (kind !== 'ottla' && kind !== 'apache') ||
  (guarantee !== 'exactly_once_v2' && guarantee !== 'at_least_once')
) {
  console.error(
    'usage: streams/run [--only classic|streams|failover] [--broker ottla|apache] [--guarantee exactly_once_v2|at_least_once] [--long]',
  );
  process.exit(2);
}
const folder = mkdtempSync(join(tmpdir(), 'ottla-streams-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
for (const part of parts) {
  let broker: Broker | undefined;
  try {
    if (part === 'failover') await testFailover(tally);
    else {
      broker = await Broker.start(kind, configs);
      await testStreams(broker, { guarantee, protocol: part }, options.long ? 200_000 : 10_000);
    }
  } catch (error) {
    tally.fail(`${part} on ${kind}`, error);
  } finally {
    await broker?.dispose();
  }
}
tally.close();
process.exit();
