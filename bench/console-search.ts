/**
 * Measures what a search of the web console costs the broker that serves it: its CPU time, and the delay of Kafka requests.
 *   node --import tsx bench/console-search.ts [--records 1000000] [--rounds 3] [--data-dir KEPT_FOLDER]
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { BROKERS, clientAt, post, startOttla, type Served } from '../compat-tests/console/served.ts';
import { allSucceeded, createTopics, describeTopics, Producer, type Client } from '../src/client/index.ts';
import type { Calls, Range } from '../src/console/api.ts';
import { cpuSeconds } from './load/measure.ts';

const { values: options } = parseArgs({
  options: {
    records: { type: 'string', default: '1000000' },
    rounds: { type: 'string', default: '3' },
    'data-dir': { type: 'string' },
  },
});
const RECORDS = Number(options.records);
const TOPIC = `orders-${RECORDS}`;
const GOAL_CPU_SECONDS = 3;
const GOAL_DELAY_MS = 50;
/** Each finds only the first record. */
const SEARCHES = ['customer-00000000', '$.customer.id=customer-00000000', '$.total > 1000', 'key == order-0'];

function orderOf(n: number): object {
  const items = [1, 2].map((line) => ({ sku: `B-${(n * line) % 997}`, quantity: line, price: 19.99 }));
  const customer = { id: `customer-${String(n).padStart(8, '0')}`, name: 'Erika Mustermann', city: 'Hamburg' };
  return { id: n, status: 'paid', total: n === 0 ? 5000 : (n % 50_000) / 100, customer, items };
}

async function fill(client: Client): Promise<void> {
  if ((await describeTopics(client)).some(({ name }) => name === TOPIC)) return;
  allSucceeded(await createTopics(client, [{ name: TOPIC, partitions: 6 }]));
  const producer = new Producer(client, { batchBytes: 16_384 });
  await producer.open(TOPIC);
  for (let n = 0; n < RECORDS; n++) {
    const key = Buffer.from(`order-${n}`);
    const value = Buffer.from(JSON.stringify(orderOf(n)));
    const headers = [{ key: 'trace', value: Buffer.from(n.toString(16).padStart(16, 'f')) }];
    if (!producer.write({ topic: TOPIC, key, value, headers })) await producer.drained();
  }
  await producer.flush();
}

/** Calls as the page does. */
async function searchAll({ url }: Served, search: string): Promise<void> {
  let found = 0;
  for (let rest: readonly Range[] | undefined; rest?.length !== 0;) {
    const query = { topic: TOPIC, search, order: 'newest', limit: 50, rest };
    const step: Calls['records']['output'] = await post(`${url}/api/records`, query);
    found += step.rows.length;
    rest = step.rest;
  }
  if (found !== 1) throw new Error(`${search} has found ${found} records`);
}

/** The times of a Metadata request every 5 ms while `work` runs, sorted, ms. */
async function delaysDuring(client: Client, work: Promise<void>): Promise<number[]> {
  const delays: number[] = [];
  const ended = work.then(() => true);
  while (!(await Promise.race([ended, sleep(5, false)]))) {
    const began = performance.now();
    await client.metadata([TOPIC]);
    delays.push(performance.now() - began);
  }
  return delays.sort((one, other) => one - other);
}

const folder = options['data-dir'] ?? mkdtempSync(join(tmpdir(), 'ottla-bench-search-'));
if (options['data-dir'] === undefined) process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
const ottla = await startOttla('--data-dir', folder);
const client = clientAt(ottla.printed(BROKERS));
await fill(client);
// The first search loads and compiles the console's server, and the broker verifies the checksums of its logs.
await searchAll(ottla, 'key == order-0');
for (const search of SEARCHES) {
  const seconds: number[] = [];
  for (let round = 0; round < Number(options.rounds); round++) {
    const before = cpuSeconds(ottla.pid);
    await searchAll(ottla, search);
    seconds.push(((cpuSeconds(ottla.pid) - before) * 1e6) / RECORDS);
  }
  const cpu = seconds.toSorted((one, other) => one - other)[Math.floor(seconds.length / 2)] ?? NaN;
  // A separate search, because the requests cost CPU too.
  const delays = await delaysDuring(client, searchAll(ottla, search));
  const [usual = NaN, slowest = NaN] = [0.99, 1].map((share) => delays[Math.floor((delays.length - 1) * share)]);
  const isMissed = cpu > GOAL_CPU_SECONDS || slowest > GOAL_DELAY_MS;
  if (isMissed) process.exitCode = 1;
  console.log(
    `${search}: ${cpu.toFixed(2)} s of CPU for a million records; ${delays.length} requests meanwhile: 99 % ${usual.toFixed(0)} ms, ` +
      `the slowest ${slowest.toFixed(0)} ms; load ${loadavg()[0]?.toFixed(1)}${isMissed ? '; MISSED' : ''}`,
  );
}
client.close();
await ottla.stop();
