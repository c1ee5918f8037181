/** `ottla hunt` with services that keep state. They are programs of kafkajs, and their database is an HTTP server in this process. */
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { bundled, endHunts, runHunt } from '../support/hunts.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-hunt-state-'));
const servers: Server[] = [];
afterAll(async () => {
  await endHunts();
  for (const server of servers) server.close().closeAllConnections();
  rmSync(folder, { recursive: true });
});

let files = 0;
function saved(name: string, text: string): string {
  const path = join(folder, `${++files}-${name}`);
  writeFileSync(path, text);
  return path;
}

const program = bundled(
  saved(
    'stock.cjs',
    `const { Kafka } = require(${JSON.stringify(join(process.cwd(), 'node_modules/kafkajs'))});
  const { setTimeout: sleep } = require('node:timers/promises');
  const mode = process.argv[2];
  const kafka = new Kafka({ clientId: 'stock', brokers: [process.env.KAFKA_BROKERS], logLevel: 0, connectionTimeout: 30000, retry: { retries: 20 } });
  const consumer = kafka.consumer({ groupId: 'stock', maxWaitTimeInMs: 100, heartbeatInterval: 200 });
  // fetch() would compile its parser at each start.
  const call = (path) => new Promise((done, fail) => require('node:http').get(process.env.STOCK_URL + path, (response) => done(response.resume())).on('error', fail));
  const insist = (path) => call(path).catch(() => sleep(200).then(() => insist(path)));
  const pending = [];
  let next;
  let hasPolled = false;
  const work = {
    careless: ({ id }) => call('/set/' + id + '/1').catch(() => {}),
    adding: ({ item }) => insist('/add/' + item + '/1'),
    repeating: ({ item, price }) => insist('/add/' + item + '/' + price),
    replacing: ({ item, price }) => insist('/set/' + item + '/' + price),
    batching: ({ id }) => pending.push(id),
  }[mode] ?? (({ id }) => insist('/set/' + id + '/1'));
  if (mode === 'batching')
    consumer.on(consumer.events.GROUP_JOIN, () => {
      setInterval(() => pending.splice(0).forEach((id) => insist('/set/' + id + '/1')), 2100);
      setInterval(() => consumer.commitOffsets([{ topic: 'orders', partition: 0, offset: String(next) }]), 8000);
    });
  consumer.subscribe({ topic: 'orders', fromBeginning: true }).then(() => consumer.run({
    autoCommit: mode !== 'batching' && mode !== 'discarding',
    eachBatchAutoResolve: mode !== 'resolving',
    eachBatch: async ({ batch, resolveOffset }) => {
      if (mode === 'discarding' && !hasPolled && (hasPolled = true) && batch.firstOffset() !== '0') return void resolveOffset(batch.lastOffset());
      if (mode === 'resolving')
        return Promise.allSettled(batch.messages.map(({ value, offset }, at) => sleep(100 * at).then(() => call('/set/' + JSON.parse(value).id + '/1')).then(() => resolveOffset(offset))));
      try {
        for (const { value, offset } of batch.messages) {
          // As an error handler does that repeats the batch before it skips the bad record.
          if (mode === 'repeating' && value.includes('unparsable')) await work(JSON.parse(batch.messages[0].value));
          else await work(JSON.parse(value));
          resolveOffset(offset);
          next = +offset + 1;
          if (mode === 'discarding') await consumer.commitOffsets([{ topic: 'orders', partition: batch.partition, offset: String(next) }]);
        }
      } catch (error) {
        if (mode !== 'dropping') throw error;
      }
    },
  }));`,
  ),
);

const ORDERS = Array.from({ length: 8 }, (_, at) => JSON.stringify({ id: `order-${at}`, item: 'tea', price: 30 + at }));

/** Resolves to the address of a new database, and to the flags that print and empty it. */
async function database(): Promise<{ url: string; flags: string[] }> {
  const table = saved('table', '');
  const server = createServer((request, response) => {
    const [, action, name = '', value] = String(request.url).split('/');
    const lines = readFileSync(table, 'utf8').split('\n').filter(Boolean);
    const rows = new Map(lines.map((line) => line.split(' ') as [string, string]));
    rows.set(name, String(Number(value) + Number(action === 'add' ? (rows.get(name) ?? 0) : 0)));
    writeFileSync(table, [...rows].map((row) => `${row.join(' ')}\n`).join(''));
    response.end('done');
  }).listen(0, '127.0.0.1');
  servers.push(server);
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, flags: ['--results', `cat ${table}`, '--reset', `: > ${table}`] };
}

/** The input has one partition, unless the flags have `--config`. */
async function hunt(app: string, flags: readonly string[], orders = ORDERS): Promise<[number, string]> {
  const { url, flags: ofResults } = await database();
  const input = `orders=${saved('orders.txt', orders.join('\n'))}`;
  const partitions = flags.includes('--config') ? [] : ['--config', 'num.partitions=1'];
  const results = flags.includes('--results') ? [] : ofResults;
  const words = ['--app', app, '--input', input, '--wait', '1s', '--runs', '1', ...results, ...partitions, ...flags];
  return runHunt([...words, '--save', saved('found.json', '')], { STOCK_URL: url });
}

const stock = (mode: string): string => `${process.execPath} ${program} ${mode}`;
const faults = (rule: object): string[] => ['--faults', saved('faults.json', JSON.stringify([rule]))];
const failing = (rule: object): string[] => [
  ...['--dependency', 'STOCK_URL'],
  ...faults({ dependency: 'STOCK_URL', call: 3, ...rule }),
];
const OUTAGE = { fail: 'refuse', for: '1 s' };
const BAD_RECORD = { topic: 'orders', badRecord: 4 };
const KILL = { api: 'OffsetCommit', call: 2, kill: 'before' };
const LIMIT_MS = 300_000;

(process.platform === 'linux' ? describe : describe.skip)('ottla hunt with a service that keeps state', () => {
  test.concurrent.each([
    [
      'shows a count that has a record twice',
      'adding',
      faults(KILL),
      3,
      /Expected: the text "tea 8"\nActual: +the text "tea \d+"\n[^]*was delivered twice[^]*expected 8 is the count of all 8 records/,
    ],
    [
      'finds a record whose request fails while a later one of its batch succeeds',
      'resolving',
      failing({ fail: 'hang', for: '1 s' }),
      3,
      /"order-2 1"[^]*"GET .set.order-2.1" to STOCK_URL, and gets no response[^]*order-3.1" to STOCK_URL, and gets a response/,
    ],
    [
      'finds the records that are dropped in an outage of a dependency',
      'careless',
      failing(OUTAGE),
      3,
      /lost[^]*STOCK_URL closes its connections[^]*works again/,
    ],
    [
      'finds a write that is repeated after a lost response',
      'adding',
      failing({ fail: 'cut' }),
      3,
      /"tea 9"[^]*FAULT: at "GET .add.tea.1", the response is lost/,
    ],
    [
      'finds a write that is dropped if its connection breaks before it, and not after it',
      'careless',
      ['--dependency', 'STOCK_URL', '--only', 'dependency-cut'],
      3,
      /1 of 8 lines of the results is lost[^]*breaks before it gets request 1 of those that followed offset 1 [^]*\(1 of \d\):\n {2}\{.*"position":1,"break":"before"\}\nWith/,
    ],
    [
      'passes a service that outlives each break, and says where they were',
      'careful',
      ['--dependency', 'STOCK_URL', '--only', 'dependency-cut'],
      0,
      /connection to STOCK_URL broke before and after request 1 of those that follow a record\.\n/,
    ],
    [
      'finds the old value that a frozen instance writes',
      'replacing',
      failing({ freeze: true }),
      3,
      /"tea 37"[^]*in place of the frozen one[^]*expected line before the frozen instance woke up/,
    ],
    [
      'finds a good record that is dropped with a bad one',
      'dropping',
      faults(BAD_RECORD),
      3,
      /"order-3 1"[^]*Batch: .*unparsable/,
    ],
    [
      'finds a good record that is repeated with a bad one',
      'repeating',
      faults(BAD_RECORD),
      3,
      /"tea 268"\nActual: +the text "tea \d+"\n[^]*expected 268 is the sum of all 8 records. The actual \d+ is \d+ higher/,
    ],
    [
      'finds a good record that is dropped with a tombstone',
      'dropping',
      faults({ topic: 'orders', tombstone: 4 }),
      3,
      /Batch: .*no value.*\nTimeline:\n.*a tombstone.* is written.*\n.* gets offsets/,
    ],
    [
      'sends one more record to a service that is idle after a restart, and names the missing result early',
      'discarding',
      faults({ api: 'OffsetCommit', call: 1, kill: 'after' }),
      3,
      /so far \d of 8 lines of the results missing, such as the text "order-1 1", after this fault: the application is killed[^]*FOUND: \d of 8 lines of the results (is|are) lost/,
    ],
    [
      'goes back to one partition for a service whose results depend on the order of all records',
      'replacing',
      ['--config', 'num.partitions=3', ...faults(KILL)],
      0,
      /starts again with --config num.partitions=1[^]*No record was lost[^]*has its input in one partition/,
    ],
    ['only states a stop at a bad record', 'careful', faults(BAD_RECORD), 0, /stops at the bad record.*--fail-on-stop/],
    [
      'holds its input back for a late commit',
      'batching',
      faults({ api: 'OffsetCommit', call: 1, kill: 'after' }),
      3,
      /lost[^]*killed just after the 1st OffsetCommit/,
    ],
  ])(
    '%s',
    async (_, mode, flags, code, text) => {
      expect(await hunt(stock(mode), flags)).toEqual([code, expect.stringMatching(text)]);
    },
    LIMIT_MS,
  );

  test.concurrent(
    'raises no alarm for a value that only the first two calm runs share',
    async () => {
      const runs = saved('runs', '');
      const { url, flags } = await database();
      const [, results, , reset] = flags;
      const stamped = `${results} | sed "s/$/ hour$(($(wc -l < ${runs}) > 2))/"`;
      const ofResults = ['--results', stamped, '--reset', `${reset}; echo >> ${runs}`];
      expect(await hunt(`STOCK_URL=${url} ${stock('careful')}`, [...ofResults, ...faults(KILL)])).toEqual([
        0,
        expect.stringMatching(/are wrong[^]*now comparing 8 lines of the results, without the words that vary/),
      ]);
    },
    LIMIT_MS,
  );

  test.concurrent(
    'does not mistake amounts that count from 1 at the start of a line for serial numbers',
    async () => {
      const orders = ORDERS.map((_, at) => JSON.stringify({ item: `item-${at}`, price: at + 1 }));
      const { url, flags } = await database();
      const swapped = flags.with(1, `${flags[1]} | awk '{ print $2, $1 }'`);
      expect(await hunt(`STOCK_URL=${url} ${stock('repeating')}`, [...swapped, ...faults(KILL)], orders)).toEqual([
        3,
        expect.stringMatching(/follow the input[^]*Expected: the text "\d item/),
      ]);
    },
    LIMIT_MS,
  );

  test.concurrent(
    'names the record at which a service stands still without a fault',
    async () => {
      expect(await hunt(stock('careful'), [], ORDERS.with(5, 'tea'))).toEqual([
        1,
        expect.stringMatching(
          /waits up to 65 s for a commit[^]*It stands still at offset 5 of orders-0, which has value "tea"\./,
        ),
      ]);
    },
    LIMIT_MS,
  );

  test.concurrent.each([
    [false, 1, /has outlived the end of --app[^]*--kill 'docker kill/],
    [true, 0, /No record was lost in 1 run/],
  ])(
    'kills a correct service behind a launcher in an outage of its dependency, and with --kill %s exits with %i',
    async (hasKill, code, text) => {
      const pid = join(folder, `pid-${code}`);
      const app = `setsid ${stock('careful')} >/dev/null 2>&1 & echo $! > ${pid}; trap "kill $!" TERM; wait`;
      const kill = hasKill ? ['--kill', `kill -9 $(cat ${pid})`] : [];
      const result = await hunt(app, [...failing({ ...OUTAGE, restart: 'SIGKILL' }), ...kill]);
      if (!hasKill && existsSync(pid)) process.kill(Number(readFileSync(pid, 'utf8')), 'SIGKILL');
      expect(result).toEqual([code, expect.stringMatching(text)]);
    },
    LIMIT_MS,
  );

  test.concurrent.each([
    [['--dependency', 'MISSING_URL'], 2, 'the variable MISSING_URL is not set'],
    [faults({ dependency: 'STOCK_URL', call: 1, ...OUTAGE }), 1, 'which no --dependency names'],
    [failing({ fail: 'stall' }), 1, 'stall needs a time in for'],
    [faults({ badRecord: 1 }), 1, 'badRecord needs a number from 1, and topic'],
  ])(
    'refuses the command line number %#',
    async (flags, code, text) => {
      expect(await hunt('true', flags)).toEqual([code, expect.stringContaining(text)]);
    },
    LIMIT_MS,
  );

  test.concurrent(
    'does not pass a service that bypasses the relay',
    async () => {
      const app = `STOCK_URL=$REAL_URL ${stock('careful')}`;
      const { url, flags } = await database();
      const input = ['--input', `orders=${saved('orders.txt', ORDERS.join('\n'))}`, '--dependency', 'STOCK_URL'];
      const result = await runHunt(['--app', app, ...flags, ...input], { STOCK_URL: url, REAL_URL: url });
      expect(result).toEqual([1, expect.stringContaining('no request has passed the relay')]);
    },
    LIMIT_MS,
  );
});
