/**
 * Measures the web console of the built command in Chromium, and compares the figures with its goals.
 *   node --import tsx bench/console.ts [--scale 0.01]
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { BROKERS, startOttla, type Served } from '../compat-tests/console/served.ts';
import { launchBrowser, Visitor } from '../compat-tests/console/visitor.ts';
import { systemClock } from '../src/base/index.ts';
import {
  allSucceeded,
  Client,
  createTopics,
  networkTransport,
  parseBootstrapServers,
  Producer,
} from '../src/client/index.ts';
import { connectTcp } from '../src/network/index.ts';

const scale = Number(parseArgs({ options: { scale: { type: 'string', default: '1' } } }).values.scale);
const [TOPICS, RECORDS, LARGE_RECORDS] = [10_000, 10_000_000, 100].map((full) => Math.ceil(full * scale)) as [
  number,
  number,
  number,
];
const PARTITIONS = 6;

const folder = mkdtempSync(join(tmpdir(), 'ottla-bench-console-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
const browser = await launchBrowser();

function report(what: string, value: number, unit: string, goal = Infinity): void {
  if (value > goal) process.exitCode = 1;
  console.log(
    `${what}: ${Math.round(value)} ${unit}${goal === Infinity ? '' : ` (goal ${goal}${value > goal ? ', MISSED' : ''})`}`,
  );
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await work();
  return performance.now() - began;
}

const clientOf = (ottla: Served): Client =>
  new Client({
    transport: networkTransport(parseBootstrapServers(ottla.printed(BROKERS)), connectTcp),
    clock: systemClock,
  });

const residentMiB = ({ pid }: Served): number =>
  Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;

/** Opens a link in a browser with an empty cache. Resolves when the table has a row. */
async function firstVisit(what: string, ottla: Served, path: string, table: string): Promise<Visitor> {
  const visitor = await Visitor.at(browser, ottla.url);
  const untilRow = `new Promise(function check(done) {
    if (document.querySelector('table[aria-label="${table}"] td')) done(performance.now());
    else requestAnimationFrame(() => check(done));
  })`;
  await visitor.open(path);
  report(what, Number(await visitor.page.evaluate(untilRow)), 'ms', 1_000);
  return visitor;
}

async function fill(client: Client, topic: string, count: number, valueOf: (n: number) => string): Promise<void> {
  allSucceeded(await createTopics(client, [{ name: topic, partitions: PARTITIONS }]));
  const producer = new Producer(client);
  await producer.open(topic);
  for (let n = 0; n < count; n++)
    if (!producer.write({ topic, partition: n % PARTITIONS, key: null, value: Buffer.from(valueOf(n)) }))
      await producer.drained();
  await producer.flush();
}

async function manyTopics(): Promise<void> {
  const ottla = await startOttla('--memory');
  const client = clientOf(ottla);
  for (let first = 0; first < TOPICS; first += 1_000)
    allSucceeded(
      await createTopics(
        client,
        Array.from({ length: Math.min(1_000, TOPICS - first) }, (_, n) => ({ name: `topic-${first + n}` })),
      ),
    );
  const { page } = await firstVisit(`${TOPICS} topics appear after`, ottla, 'topics', 'Topics');
  const sizes =
    'performance.getEntries().filter(({ name }) => !name.includes("/api/")).reduce((sum, each) => sum + (each.transferSize ?? 0), 0)';
  report('first page, compressed', Number(await page.evaluate(sizes)) / 1_000, 'KB', 150);
  await page.context().close();
  client.close();
  await ottla.stop();
}

async function manyRecords(ottla: Served, client: Client): Promise<void> {
  const padding = 'x'.repeat(76);
  await fill(client, 'events', RECORDS, (n) => `{"id":"${String(n).padStart(8, '0')}","text":"${padding}"}`);
  const visitor = await firstVisit(
    `the newest 50 of ${RECORDS} records appear after`,
    ottla,
    'topics/events',
    'Records',
  );
  const before = residentMiB(ottla);
  let [isSearching, slowestMs, mostMiB] = [true, 0, before];
  const watching = (async () => {
    for (; isSearching; await sleep(5)) {
      slowestMs = Math.max(slowestMs, await timed(() => client.metadata(['events'])));
      mostMiB = Math.max(mostMiB, residentMiB(ottla));
    }
  })();
  const searchMs = await timed(async () => {
    await visitor.open('topics/events?q=00000000');
    const all = RECORDS.toLocaleString('en');
    await visitor.page.getByText(`1 found in ${all} of ${all}`).waitFor({ timeout: 600_000 });
  });
  isSearching = false;
  await watching;
  report(`a search through ${Math.round(RECORDS / 10_000)} MB`, searchMs, 'ms');
  report('  slowest Kafka request meanwhile', slowestMs, 'ms', 50);
  report("  growth of the broker's memory", mostMiB - before, 'MiB', 150);
  await visitor.page.context().close();
}

async function largeRecords(ottla: Served, client: Client): Promise<void> {
  const value = JSON.stringify(Array.from({ length: 25_000 }, (_, n) => ({ id: 100_000 + n, name: 'a small object' })));
  await fill(client, 'large', LARGE_RECORDS, () => value);
  const visitor = await Visitor.at(browser, ottla.url);
  await visitor.open('topics');
  await visitor.seesRow('Topics', 'large');
  await visitor.page.evaluate(
    'window.longest = 0; new PerformanceObserver((list) => list.getEntries().forEach(({ duration }) => (longest = Math.max(longest, duration)))).observe({ type: "longtask" })',
  );
  await visitor.open('topics/large');
  await visitor.rows('Records').first().click();
  await visitor.click('Show more');
  await visitor.click('Hex');
  await visitor.click('Send again');
  await visitor.submit('Sent to large');
  report(
    'records of 1 MB: longest task of the page, 0 for under 50',
    Number(await visitor.page.evaluate('longest')),
    'ms',
    200,
  );
}

await manyTopics();
const ottla = await startOttla('--data-dir', folder);
const client = clientOf(ottla);
await manyRecords(ottla, client);
await largeRecords(ottla, client);
client.close();
await Promise.all([browser.close(), ottla.stop()]);
