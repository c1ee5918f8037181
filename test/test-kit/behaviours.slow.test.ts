/**
 * Runs packages/behaviours.json, as the tests of the packages for Python, Java and Go do. A row starts a broker with the options
 * `start` and a file with the `contents`, creates the topic `orders` if it has `topicConfig`, produces `records`, and then reads, expires a
 * group or waits, while `later` is produced. The `outcome` is `passes`, `fails` (the condition is false) or `refused` (any other error, also
 * of the start).
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { RecordingLogger, messageOf, sleep, systemClock } from '../../src/base/index.ts';
import { WaitTimeoutError } from '../../src/test-kit/access/wait-time.ts';
import { TooManyRecordsError } from '../../src/test-kit/records/expectations.ts';
import {
  startBroker,
  startCluster,
  type ReceivedRecord,
  type RecordMatch,
  type RecordToProduce,
  type TestBroker,
  type TestCluster,
  type TestClusterOptions,
} from '../../src/test-kit/index.ts';

interface Row {
  readonly name: string;
  readonly start?: TestClusterOptions;
  readonly contents?: object;
  /** A request to the HTTP proxy or the registry, and a part of its response. With a body, it is a POST. */
  readonly http?: { of: 'proxy' | 'registry'; path: string; body?: string; has: string };
  /** Kills the active controller, and waits for the next one. */
  readonly killsController?: { timeoutMs: number };
  readonly topicConfig?: Record<string, string>;
  readonly records?: RecordToProduce[];
  readonly later?: RecordToProduce[];
  /** Reads a topic, creates it if asked, and checks the reads as the end of a test does. */
  readonly read?: { topic: string; match?: RecordMatch; thenCreates?: boolean };
  readonly expire?: string;
  readonly wait?: { match?: RecordMatch; list?: RecordMatch[]; timeoutMs?: number; duringMs?: number };
  readonly outcome: 'passes' | 'fails' | 'refused';
  /** Of the records that the wait returns. */
  readonly offsets?: number[];
  /** Parts of the error and of a warning. */
  readonly says?: string;
  readonly warns?: string;
}

const LATER_MS = 150;

/** Replaces what JSON cannot express. */
function revive(name: string, value: unknown): unknown {
  const { $pattern, $contains, $throws } = (value ?? {}) as Record<string, string | undefined>;
  if ($pattern !== undefined) return new RegExp($pattern);
  if ($throws !== undefined)
    return () => {
      throw new Error($throws);
    };
  if ($contains === undefined) return value;
  return name === 'where'
    ? (record: ReceivedRecord) => record.value?.includes($contains)
    : expect.stringContaining($contains);
}

const table = readFileSync(new URL('../../packages/behaviours.json', import.meta.url), 'utf8');
const rows = JSON.parse(table, revive) as Row[];

async function act(broker: TestBroker, row: Row): Promise<number[] | undefined> {
  if (row.http !== undefined) {
    const { of, path, body, has } = row.http;
    const post = body && { method: 'POST', headers: { 'content-type': 'application/vnd.kafka.json.v2+json' }, body };
    const response = await fetch(`${of === 'proxy' ? broker.proxyUrl : broker.schemaRegistryUrl}${path}`, { ...post });
    expect(await response.text()).toContain(has);
  }
  if (row.killsController !== undefined) {
    const cluster = broker as TestCluster;
    await (await cluster.activeController({ timeout: '1 m' })).kill();
    await cluster.activeController({ timeout: row.killsController.timeoutMs });
  }
  if (row.topicConfig !== undefined) await broker.createTopics({ name: 'orders', config: row.topicConfig });
  if (row.records !== undefined) await broker.produce('orders', row.records);
  if (row.read !== undefined) {
    const { topic, match, thenCreates } = row.read;
    await (match === undefined
      ? broker.records(topic)
      : broker.waitForRecords(topic, match, { count: 0, exact: false }));
    if (thenCreates === true) await broker.createTopics(topic);
    broker.checkReads();
  }
  if (row.expire !== undefined) await broker.clock.advance('1 minute', { expire: [row.expire] });
  if (row.wait === undefined) return undefined;
  const { match, list, timeoutMs, duringMs, ...others } = row.wait;
  const options = { ...others, ...(timeoutMs && { timeout: timeoutMs }), ...(duringMs && { during: duringMs }) };
  const late = row.later && sleep(systemClock, LATER_MS).then(() => broker.produce('orders', row.later ?? []));
  const found = await broker.waitForRecords('orders', list ?? match, options).finally(() => late);
  return found.map(({ offset }) => offset);
}

const folder = mkdtempSync(join(tmpdir(), 'ottla-behaviours-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function startAndAct(row: Row, logger: RecordingLogger): Promise<number[] | undefined> {
  const files = row.contents === undefined ? [] : [join(folder, 'contents.json')];
  for (const file of files) writeFileSync(file, JSON.stringify(row.contents));
  await using broker = await (row.start?.brokers === undefined ? startBroker : startCluster)({
    ...row.start,
    files,
    logger,
  });
  expect(broker.security !== undefined).toBe(row.start?.security === true);
  return await act(broker, row);
}

test.each(rows.map((row) => [row.name, row] as const))('%s', async (_, row) => {
  const logger = new RecordingLogger();
  const result = await startAndAct(row, logger).then(
    (offsets) => ({ outcome: 'passes', offsets, error: '' }),
    (error: unknown) => ({
      outcome: error instanceof WaitTimeoutError || error instanceof TooManyRecordsError ? 'fails' : 'refused',
      error: messageOf(error),
    }),
  );
  expect(result).toEqual({
    outcome: row.outcome,
    offsets: row.offsets,
    error: expect.stringContaining(row.says ?? ''),
  });
  expect(JSON.stringify(logger)).toContain(row.warns ?? '');
});

test('values whose data JSON would lose are neither produced nor compared', async () => {
  class Order {
    readonly #drink = 'tea';
    get drink(): string {
      return this.#drink;
    }
  }
  await using broker = await startBroker({ records: { orders: [{ value: { drink: 'coffee' } }] } });
  for (const value of [new Order(), { order: new Order() }, new Error('tea')]) {
    await expect(broker.produce('orders', { value })).rejects.toThrow('cannot be written as JSON');
    await expect(broker.waitForRecords('orders', { value })).rejects.toThrow('of a match cannot be');
  }
  await expect(broker.produce('orders', '\ud800')).rejects.toThrow('surrogate');
  await expect(broker.addFault({ delay: 1 }).wait(0, { timeout: '1 s' })).rejects.toThrow('would pass at once');
});
