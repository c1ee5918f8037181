/**
 * An application copies `orders` to `receipts` and stays connected while several tests run, with `clear()` between them. Each test
 * must see exactly its own records. An argument selects the checks with that text in their name.
 */
import { deepStrictEqual, ok } from 'node:assert';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { RecordingLogger } from '../../../src/base/index.ts';
import type * as testing from '../../../src/test-kit/index.ts';
import { javaCommand, Program, type Command } from '../../support/program.ts';
import { Tally } from '../../support/tally.ts';
import { compiledJava, confluentPython } from '../../support/toolchain.ts';

const { startBroker, startCluster } = createRequire(import.meta.url)('ottla/testing') as typeof testing;

const ROUNDS = 3;
const PARTITIONS = [0, 1, 2];
const PATIENT = { timeout: 60_000 };

const file = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

interface Application {
  readonly protocols: readonly string[];
  /** @param args bootstrap servers, group protocol, and `idempotence` or `transactions` */
  readonly command: (args: readonly string[]) => Promise<Command>;
}

const applications: Readonly<Record<string, Application>> = {
  kafkajs: {
    protocols: ['classic'],
    command: async (args) => ({ command: process.execPath, args: [file('shop.ts'), ...args] }),
  },
  librdkafka: {
    protocols: ['classic', 'consumer'],
    command: async (args) => ({ command: (await confluentPython()).python, args: [file('shop.py'), ...args] }),
  },
  Java: {
    protocols: ['classic', 'consumer'],
    command: async (args) => javaCommand(await compiledJava([file('Shop.java')]), 'Shop', args),
  },
};

async function runTest(kafka: testing.TestBroker, round: number): Promise<void> {
  const orders = PARTITIONS.map((partition) => ({ partition, value: `order ${round}.${partition}` }));
  await kafka.produce('orders', ...orders);
  await kafka.waitForZeroLag('shop', PATIENT);
  await kafka.waitForRecords('receipts', {}, { count: orders.length, ...PATIENT });
  deepStrictEqual(
    (await kafka.records('receipts')).map(({ value }) => value).sort(),
    orders.map(({ value }) => value),
  );
}

/** Leaves what a failed test leaves: a held request, an unread record, and a fault that would end the application. */
async function leaveRemains(kafka: testing.TestBroker): Promise<void> {
  await kafka.addFault({ api: 'Fetch', topic: 'orders', partition: 0, delay: '1 h' }).wait(1, PATIENT);
  await kafka.produce('orders', 'unread');
  kafka.addFault({ api: 'Produce', error: 'TOPIC_AUTHORIZATION_FAILED' });
}

async function runSuite(kafka: testing.TestBroker, hasWarned: () => boolean): Promise<void> {
  await kafka.waitForGroup('shop', PATIENT);
  await runTest(kafka, 0);
  const rebalances = kafka.explain('shop');
  for (let round = 1; round < ROUNDS; round++) {
    await leaveRemains(kafka);
    await kafka.clear();
    deepStrictEqual([await kafka.records('orders'), await kafka.records('receipts')], [[], []]);
    await runTest(kafka, round);
  }
  deepStrictEqual(kafka.explain('shop'), rebalances);
  ok(!hasWarned(), 'clear() gives no warning');
  await kafka.reset();
  for (const end = Date.now() + PATIENT.timeout; !hasWarned(); await sleep(20))
    ok(Date.now() < end, 'reset() warns when the application comes back');
}

async function check(start: typeof startBroker, { command }: Application, args: readonly string[]): Promise<void> {
  const logger = new RecordingLogger();
  const topics = ['orders', 'receipts'].map((name) => ({ name, partitions: PARTITIONS.length }));
  // With committed offsets, the applications need no `auto.offset.reset`, which would hide OFFSET_OUT_OF_RANGE.
  const kafka = await start({ topics, groups: { shop: { orders: 0 } }, logger });
  let program: Program | undefined;
  try {
    program = new Program('shop', await command([kafka.bootstrapServers, ...args]));
    program.start();
    await runSuite(kafka, () => logger.lines.some(({ message }) => message.includes('Use clear()')));
  } catch (cause) {
    throw new Error(`${(cause as Error).message}\n${program?.lastOutput ?? ''}`, { cause });
  } finally {
    await program?.kill();
    await kafka.stop();
  }
}

const tally = new Tally('between-tests');
for (const [size, start] of Object.entries({ 'one broker': startBroker, 'three brokers': startCluster })) {
  for (const [client, application] of Object.entries(applications)) {
    for (const args of application.protocols.flatMap((each) => [
      [each, 'idempotence'],
      [each, 'transactions'],
    ])) {
      const name = [size, client, ...args].join(', ');
      if (name.includes(process.argv[2] ?? '')) await tally.check(name, () => check(start, application, args));
    }
  }
}
tally.close();
