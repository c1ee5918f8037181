import assert from 'node:assert/strict';
import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { until } from '../../../test/support/until.ts';
import { Broker } from '../../support/brokers.ts';
import { ConnectWorker } from '../../support/connect-worker.ts';
import { readTopic } from '../../support/read-committed.ts';
import { Tally } from '../../support/tally.ts';
import { connectAdmin, createTopics } from '../../support/topics.ts';
import { useTransactionsV1 } from '../../support/transactions-v1.ts';

const lineCount = 20_000;
/** Lines that are written after the restart of both workers. */
const laterLines = 2000;
const batch = 100;
/** The workers or the broker to kill, when this share of the lines is in the source's file. The short form has the first two. */
const kills: readonly (readonly [share: number, what: 'first' | 'second' | 'both' | 'broker'])[] = [
  [0.2, 'first'],
  [0.45, 'broker'],
  [0.6, 'second'],
  [0.8, 'both'],
];
const connectors = ['file-source', 'file-sink'];
const tally = new Tally('connect');
const line = (n: number): string => `line ${n} ${'x'.repeat(n % 50)}`;
const lines = (from: number, count: number): string[] => Array.from({ length: count }, (_, i) => line(from + i));

/** Waits, and restarts failed tasks: a task fails for good if the producer's timeouts expire before a killed broker returns. */
async function awaitTasks(what: string, isTrue: () => Promise<boolean> | boolean, limitMs: number): Promise<void> {
  const check = async (): Promise<boolean> => {
    if (await isTrue()) return true;
    for (const name of connectors) await workers[0]?.restartFailed(name);
    return false;
  };
  await until(check, what, limitMs, 200).catch(async ({ message }: Error) => {
    throw new Error(`${message}; ${await taskErrors()}`);
  });
}

/** Returns the errors of failed tasks, or else the last output of the workers. */
async function taskErrors(): Promise<string> {
  const tasks = await Promise.all(workers.flatMap((each) => connectors.map((name) => each.tasks(name))));
  const traces = new Set(tasks.flat().flatMap(({ state, trace }) => (state === 'FAILED' ? [trace ?? 'FAILED'] : [])));
  // The causes come first, because the message is truncated.
  const causes = [...traces].flatMap((trace) => trace.match(/^Caused by: .*/gm) ?? []);
  return traces.size > 0
    ? [...causes, ...traces].join('\n')
    : workers.map((each) => each.lastOutput.slice(-1500)).join();
}

async function killAndStart(broker: Broker, what: string): Promise<void> {
  const killed = what === 'both' ? workers : workers.filter((_, i) => what === ['first', 'second'][i]);
  for (const worker of killed) await worker.kill();
  if (what === 'broker') {
    await broker.kill();
    await broker.up();
  }
  for (const worker of killed) worker.up();
}

/** Appends lines to the source's file while workers and broker are killed. */
async function writeLinesAndKill(broker: Broker, source: string): Promise<void> {
  const waiting = kills.slice(0, options.long ? undefined : 2);
  let before = 0;
  for (let n = 0; n < lineCount; n += batch) {
    appendFileSync(source, `${lines(n, batch).join('\n')}\n`);
    await sleep(60);
    const [share, what] = waiting[0] ?? [1, 'broker'];
    if (n < share * lineCount) continue;
    waiting.shift();
    // New lines in the topic show that the source has recovered from the previous kill.
    const linesInTopic = async (): Promise<number> => (await readTopic(broker.address, 'lines')).length;
    await awaitTasks('more lines in the topic', async () => (await linesInTopic()) > before, 60_000);
    before = await linesInTopic();
    console.log(`   kill -9 of ${what} with ${before} of ${n + batch} lines in the topic`);
    await killAndStart(broker, what);
  }
}

/** Whether the sink has committed the offset after the last record. */
async function sinkHasCommitted(address: string): Promise<boolean> {
  const last = (await readTopic(address, 'lines')).at(-1)?.offset ?? Infinity;
  const admin = connectAdmin(address);
  await admin.connect();
  const [answer] = await admin.fetchOffsets({ groupId: 'connect-file-sink', topics: ['lines'] });
  await admin.disconnect();
  return Number(answer?.partitions[0]?.offset ?? -1) > last;
}

function assertSameLines(got: readonly string[], expected: readonly string[]): void {
  const at = expected.findIndex((each, i) => each !== got[i]);
  assert.equal(at, -1, `${got.length} instead of ${expected.length} lines; line ${at} differs: ${got[at]}`);
  assert.equal(got.length, expected.length);
}

async function connect(broker: Broker, folder: string): Promise<void> {
  const [source, target] = [join(folder, 'source.txt'), join(folder, 'target.txt')];
  writeFileSync(source, '');
  await createTopics(broker.address, [{ topic: 'lines', numPartitions: 1 }]);
  const converter = 'org.apache.kafka.connect.storage.StringConverter';
  for (const name of ['first', 'second'])
    workers.push(await ConnectWorker.start(name, { address: broker.address, folder, converter }));
  const [first] = workers as [ConnectWorker, ConnectWorker];
  await tally.check(
    'two workers form a cluster and run a file source with exactly-once support',
    async () => {
      const config = { file: source, topic: 'lines', 'tasks.max': '1', 'batch.size': '100' };
      const required = { 'exactly.once.support': 'required', 'transaction.boundary': 'poll' };
      await first.connector('file-source', { 'connector.class': 'FileStreamSource', ...config, ...required });
      await awaitTasks('the task', async () => (await first.tasks('file-source'))[0]?.state === 'RUNNING', 60_000);
    },
    150_000,
  );
  await tally.check(
    'each line of its file is in the topic once, in order, although workers and broker are killed',
    async () => {
      await writeLinesAndKill(broker, source);
      const read = (): Promise<{ value: string }[]> => readTopic(broker.address, 'lines');
      await awaitTasks('all lines in the topic', async () => (await read()).length >= lineCount, 90_000);
      assertSameLines(
        (await read()).map(({ value }) => value),
        lines(0, lineCount),
      );
    },
    240_000,
  );
  await tally.check(
    'a file sink writes the same lines to a file, also after both workers were killed',
    async () => {
      const config = { file: target, topics: 'lines', 'tasks.max': '1' };
      await first.connector('file-sink', { 'connector.class': 'FileStreamSink', ...config });
      const written = (): string[] => (existsSync(target) ? readFileSync(target, 'utf8').split('\n').slice(0, -1) : []);
      await awaitTasks('all lines in the file', () => written().length >= lineCount, 60_000);
      await awaitTasks('its offsets', () => sinkHasCommitted(broker.address), 30_000);
      await killAndStart(broker, 'both');
      appendFileSync(source, `${lines(lineCount, laterLines).join('\n')}\n`);
      await awaitTasks('later lines in the file', () => written().length >= lineCount + laterLines, 90_000);
      assertSameLines(written(), lines(0, lineCount + laterLines));
      assert.equal(readFileSync(target, 'utf8'), readFileSync(source, 'utf8'));
    },
    200_000,
  );
}

const { values: options } = parseArgs({
  options: { broker: { type: 'string', default: 'ottla' }, long: { type: 'boolean' } },
});
if (options.broker !== 'ottla' && options.broker !== 'apache') {
  console.error('usage: connect/run [--broker ottla|apache] [--long]');
  process.exit(2);
}
const folder = mkdtempSync(join(tmpdir(), 'ottla-connect-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
const workers: ConnectWorker[] = [];
let broker: Broker | undefined;
try {
  broker = await Broker.start(options.broker);
  await useTransactionsV1(broker);
  await connect(broker, folder);
} catch (error) {
  tally.fail(`Kafka Connect on ${options.broker}`, error);
} finally {
  for (const worker of workers) await worker.kill();
  await broker?.dispose();
}
tally.close();
process.exit();
