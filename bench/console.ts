/**
 * Measures the web console of the built command in Chromium, and compares the figures with its goals.
 *   node bench/console.ts [--scale 0.01]
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { BROKERS, clientAt, startOttla, type Served } from '../compat-tests/tools/console/served.ts';
import { launchBrowser, Visitor } from '../compat-tests/tools/console/visitor.ts';
import { allSucceeded, createTopics, Producer, type Client } from '../src/client/index.ts';
import { residentMiB } from './load/measure.ts';

const scale = Number(parseArgs({ options: { scale: { type: 'string', default: '1' } } }).values.scale);
const [TOPICS, RECORDS, LARGE_RECORDS] = [10_000, 10_000_000, 100].map((full) => Math.ceil(full * scale)) as [
  number,
  number,
  number,
];
const PARTITIONS = 6;
/** The number of brokers that are started for the time of a first visit. */
const ROUNDS = 3;

const folder = mkdtempSync(join(tmpdir(), 'ottla-bench-console-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
const browser = await launchBrowser();

function report(what: string, value: number, unit: string, goal = Infinity): void {
  if (value > goal) process.exitCode = 1;
  console.log(
    `${what}: ${Math.round(value)} ${unit}${goal === Infinity ? '' : ` (goal ${goal}${value > goal ? ', MISSED' : ''})`}, load ${loadavg()[0]?.toFixed(1)}`,
  );
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await work();
  return performance.now() - began;
}

const quantile = (values: readonly number[], share: number): number =>
  values.toSorted((one, other) => one - other)[Math.floor((values.length - 1) * share)] ?? NaN;

/** Opens a link in a running browser with an empty cache. Resolves to the time until the table has a row, and the bytes of the page. */
async function visit(ottla: Served, path: string, table: string): Promise<{ ms: number; bytes: number }> {
  const visitor = await Visitor.at(browser, ottla.url);
  const { page } = visitor;
  await page.setContent('<p>A tab that is open.</p>');
  await page.screenshot();
  await visitor.open(path);
  const ms = await page.evaluate<number>(`new Promise(function check(done) {
    if (document.querySelector('table[aria-label="${table}"] td')) done(performance.now());
    else requestAnimationFrame(() => check(done));
  })`);
  const bytes = await page.evaluate<number>(
    'performance.getEntries().filter(({ name }) => !name.includes("/api/")).reduce((sum, each) => sum + (each.transferSize ?? 0), 0)',
  );
  await page.context().close();
  return { ms, bytes };
}

/** Each visit is the first of its broker, so it includes the loading of the console's server. */
async function firstVisits(what: string, start: () => Promise<Served>, path: string, table: string): Promise<void> {
  const visits = [];
  for (let round = 0; round < ROUNDS; round++) {
    const ottla = await start();
    // A broker writes its code cache a second after its start.
    await sleep(2_000);
    visits.push(await visit(ottla, path, table));
    await ottla.stop();
  }
  const times = visits.map(({ ms }) => Math.round(ms));
  report(`${what} appear, median of ${times.join(', ')}`, quantile(times, 0.5), 'ms', 1_000);
  report('  the page, compressed', (visits[0]?.bytes ?? NaN) / 1_000, 'KB', 150);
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

async function withManyTopics(): Promise<Served> {
  const ottla = await startOttla('--memory');
  const client = clientAt(ottla.printed(BROKERS));
  for (let first = 0; first < TOPICS; first += 1_000)
    allSucceeded(
      await createTopics(
        client,
        Array.from({ length: Math.min(1_000, TOPICS - first) }, (_, n) => ({ name: `topic-${first + n}` })),
      ),
    );
  client.close();
  return ottla;
}

async function fillFolder(): Promise<void> {
  const ottla = await startOttla('--data-dir', folder);
  const client = clientAt(ottla.printed(BROKERS));
  const padding = 'x'.repeat(76);
  await fill(client, 'events', RECORDS, (n) => `{"id":"${String(n).padStart(8, '0')}","text":"${padding}"}`);
  const value = JSON.stringify(Array.from({ length: 25_000 }, (_, n) => ({ id: 100_000 + n, name: 'a small object' })));
  await fill(client, 'large', LARGE_RECORDS, () => value);
  client.close();
  await ottla.stop();
}

/** The only match is the oldest record. Meanwhile a client sends a Metadata request every 5 ms. */
async function search(ottla: Served): Promise<void> {
  const client = clientAt(ottla.printed(BROKERS));
  const visitor = await Visitor.at(browser, ottla.url);
  await visitor.open('topics/events');
  await visitor.seesRow('Records');
  await client.metadata(['events']);
  const before = residentMiB(ottla.pid).now;
  const delays: number[] = [];
  let [isSearching, mostMiB] = [true, before];
  const watching = (async () => {
    for (; isSearching; await sleep(5)) {
      delays.push(await timed(() => client.metadata(['events'])));
      mostMiB = Math.max(mostMiB, residentMiB(ottla.pid).now);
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
  report(`  99 % of ${delays.length} Kafka requests meanwhile`, quantile(delays, 0.99), 'ms');
  report('  the slowest', quantile(delays, 1), 'ms', 50);
  report("  growth of the broker's memory", mostMiB - before, 'MiB', 150);
  client.close();
  await visitor.page.context().close();
}

async function largeRecords(ottla: Served): Promise<void> {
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

const withRecords = (): Promise<Served> => startOttla('--data-dir', folder);
await firstVisits(`${TOPICS} topics`, withManyTopics, 'topics', 'Topics');
await fillFolder();
await firstVisits(`the newest 50 of ${RECORDS} records`, withRecords, 'topics/events', 'Records');
const ottla = await withRecords();
await search(ottla);
await largeRecords(ottla);
await Promise.all([browser.close(), ottla.stop()]);
