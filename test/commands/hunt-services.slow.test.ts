/** `ottla hunt` with a service and no test. The service is a program of kafkajs, and its database a file. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, describe, expect, test } from '@jest/globals';
import { COMMAND, ottla, printed } from '../support/command.ts';
import { bundled, endHunts, runHunt } from '../support/hunts.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-hunt-services-'));
afterAll(async () => {
  await endHunts();
  rmSync(folder, { recursive: true });
});

let files = 0;
function saved(name: string, content: string | Buffer): string {
  const path = join(folder, `${++files}-${name}`);
  writeFileSync(path, content);
  return path;
}

const program = bundled(
  saved(
    'billing.cjs',
    `const { Kafka } = require(${JSON.stringify(join(process.cwd(), 'node_modules/kafkajs'))});
  // kafkajs sets a negative timeout, of which Node warns.
  process.removeAllListeners('warning');
  const fs = require('node:fs');
  const { setTimeout: sleep } = require('node:timers/promises');
  const [mode, table, address = process.env.KAFKA_BROKERS, registry] = process.argv.slice(2);
  const kafka = new Kafka({ clientId: 'billing', brokers: [address], logLevel: 0, connectionTimeout: 30000, retry: { retries: 20 } });
  const producer = kafka.producer({ idempotent: true });
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100, heartbeatInterval: 200, maxBytesPerPartition: 1 });
  const send = (value) => producer.connect().then(() => producer.send({ topic: 'bills', messages: [{ value }] }));
  const store = ({ key, value }) => fs.appendFileSync(table, (mode === 'stamping' ? process.hrtime()[1] + '|' : '') + (key ?? '') + '|' + value + '\\n');
  let isStopping = false;
  let finish;
  const finished = new Promise((done) => (finish = done));
  process.on('SIGTERM', async () => {
    isStopping = true;
    if (mode === 'leaving' && !fs.readFileSync(table, 'utf8').includes('order-5')) await finished;
    await consumer.disconnect();
    process.exit();
  });
  async function consume() {
    if (registry) await new Promise((done) => require('node:http').get(registry + '/subjects', (response) => done(response.resume())));
    if (mode === 'alone') await new Promise((done, fail) => require('node:net').createServer().on('error', fail).listen('\\0' + table, done));
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    await consumer.run({ eachBatch: async ({ batch, resolveOffset, commitOffsetsIfNecessary, uncommittedOffsets }) => {
      for (const message of batch.messages) {
        if (mode === 'leaving' && isStopping) return finish();
        if (mode === 'early' || mode === 'stamping') {
          resolveOffset(message.offset);
          await commitOffsetsIfNecessary(uncommittedOffsets());
        }
        await sleep(100);
        await (mode === 'forwarding' ? send(message.value) : store(message));
        if (String(message.value) === 'order-5') finish();
      }
    } });
  }
  // Reads from the end of the partition, as a consumer without a group does.
  async function follow() {
    const Cluster = require(${JSON.stringify(join(process.cwd(), 'node_modules/kafkajs/src/cluster'))});
    const socketFactory = require(${JSON.stringify(join(process.cwd(), 'node_modules/kafkajs/src/network/socketFactory'))})();
    const cluster = new Cluster({ logger: kafka.logger(), socketFactory, brokers: [address], clientId: 'billing', connectionTimeout: 30000, retry: { retries: 20 } });
    await cluster.connect();
    await cluster.addTargetTopic('orders');
    const leader = await cluster.findBroker({ nodeId: cluster.findTopicPartitionMetadata('orders')[0].leader });
    const listed = await leader.listOffsets({ topics: [{ topic: 'orders', partitions: [{ partition: 0, timestamp: -1 }] }] });
    for (let fetchOffset = listed.responses[0].partitions[0].offset; ; ) {
      const { responses } = await leader.fetch({ maxWaitTime: 5000, topics: [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset, maxBytes: 10000 }] }] });
      for (const message of responses[0].partitions[0].messages) {
        await send(message.value);
        fetchOffset = String(+message.offset + 1);
      }
    }
  }
  const visit = () => producer.connect().then(() => process.exit());
  // Takes its records from files, which it deletes before it sends them.
  async function accept() {
    fs.appendFileSync(table + '.times', Date.now() + ' ');
    for (; ; await sleep(20))
      for (const name of fs.readdirSync(table)) {
        fs.rmSync(table + '/' + name);
        await send(name);
      }
  }
  ({ following: follow, accepting: accept, visiting: visit }[mode] ?? consume)();`,
  ),
);

const ORDERS = Array.from({ length: 6 }, (_, at) => `order-${at}`);
const input = ['--input', `orders=${saved('orders.txt', ORDERS.join('\n'))}`];

const app = (mode: string, ...args: string[]): string[] => [
  '--app',
  [process.execPath, program, mode, ...args].join(' '),
];

function withTable(mode: string, ...args: string[]): string[] {
  const table = saved('table', '');
  return [...app(mode, table, ...args), '--results', `cat ${table}`, '--reset', `: > ${table}`];
}

const faults = (...rules: object[]): string[] => [
  '--faults',
  saved('faults.json', JSON.stringify(rules)),
  '--runs',
  '1',
];

/** A command that uses the test kit. */
const withKit = (code: string): string[] => [
  '--',
  process.execPath,
  saved(
    'test.mjs',
    `import fs from 'node:fs';
    import * as kit from '${pathToFileURL(join(COMMAND, '../../testing/index.js')).href}';
    ${code}`,
  ),
];

const hunt = (...flags: string[]): Promise<[number, string]> =>
  runHunt(['--wait', '1s', '--save', saved('found.json', ''), ...flags]);

/** Four ports in a row that were free, below those that the system hands out. */
async function freePorts(): Promise<number> {
  for (let first = 23_500 + (process.pid % 100) * 4; ; first += 4) {
    const servers = [0, 1, 2, 3].map((at) => createServer().listen(first + at, '127.0.0.1'));
    const results = await Promise.allSettled(servers.map((server) => once(server, 'listening')));
    const port = (servers[0]?.address() as AddressInfo | null)?.port;
    await Promise.all(servers.map((server) => new Promise((closed) => server.close(closed))));
    if (port !== undefined && results.every(({ status }) => status === 'fulfilled')) return port;
  }
}

const KILL = { api: 'OffsetCommit', call: 2, kill: 'after' };
const LIMIT_MS = 300_000;

(process.platform === 'linux' ? describe : describe.skip)('ottla hunt with a service', () => {
  test.concurrent(
    'finds a line that is lost after the first commit in its first run, and prints how to repeat that single fault without replays',
    async () => {
      const story =
        /run 1, seed 4, a kill after a commit \(1 fault\)[^]*FOUND: 1 of 6 lines of the results is lost[^]*"\|order-0"[^]*after the 1st OffsetCommit request[^]*delivered once, and committed[^]*To repeat them:\n +ottla hunt --app .* --results .* --reset .* --input orders=\S+ --wait 1s --faults \S+\n$/;
      const [code, output] = await hunt(...withTable('early'), ...input);
      expect([code, output]).toEqual([3, expect.stringMatching(story)]);
      expect(output).not.toMatch(/replay/i);
    },
    LIMIT_MS,
  );

  test.concurrent(
    'passes a correct service at a fixed address through a rolling deployment, and says what it has not tried',
    async () => {
      const port = await freePorts();
      const flags = [
        ...withTable('correct', `localhost:${port}`, `http://127.0.0.1:${port + 3}`),
        '--port',
        String(port),
        '--schema-registry-port',
        String(port + 3),
        '--seed',
        '9',
        '--runs',
        '1',
      ];
      const [code, output] = await hunt(...flags, ...input);
      expect([code, output]).toEqual([
        0,
        expect.stringMatching(/\n\nCompared, for 6 records of input: 6 lines of the results\.\nNo record was lost/),
      ]);
      expect(output).toMatch(/Control: when no consumer got .*"order-2", 1 of 6 lines of the results went missing/);
      expect(output).toMatch(/Control: with another name in .*"order-2", 1 of 6 lines of the results changed/);
      expect(output).toContain('Tried: a rolling deployment.');
      expect(output).toMatch(
        /Not tried: a long outage of the brokers \(38 s\)\. It needs --time \d+m --runs \d+, or alone --only broker-long-outage/,
      );
      expect(output).toMatch(/Not tried, for lack of a producer .*: moving partition leaders/);
    },
    LIMIT_MS,
  );

  test.concurrent.each([
    [
      'shows a commit after SIGTERM',
      withTable('leaving'),
      { api: 'OffsetCommit', call: 1, deploy: 'restart' },
      3,
      /gets SIGTERM[^]* commits [^]*instance 1 exits with 0\n[^]*delivered once, and committed/,
    ],
    [
      'replaces a service that cannot run twice',
      withTable('alone'),
      { api: 'OffsetCommit', call: 1, deploy: 'rolling' },
      0,
      /No record was lost/,
    ],
    [
      'tells lines with a time apart by their other words',
      withTable('stamping'),
      KILL,
      3,
      /without the words that vary[^]*order-1"/,
    ],
    [
      'shows that a consumer of one partition, without a group, begins at the end',
      app('following'),
      { api: 'Produce', call: 1, kill: 'before' },
      3,
      /does not read all partitions, so the hunt starts again[^]*instance 2 begins at the end of orders-0, at offset \d; it has no group/,
    ],
    [
      'cannot judge results that it does not see',
      app('correct', saved('table', '')),
      KILL,
      1,
      /\nNothing was compared, because the application has written no record to Kafka[^]*--results/,
    ],
    [
      'cannot judge if the results stay the same without a record',
      [...app('correct', saved('table', '')), '--results', 'seq 6'],
      KILL,
      1,
      /cannot judge, because nothing noticed[^]*must print something that each record changes/,
    ],
  ])(
    '%s',
    async (_, flags, rule, code, text) => {
      expect(await hunt(...flags, ...input, ...faults(rule))).toEqual([code, expect.stringMatching(text)]);
    },
    LIMIT_MS,
  );

  test.concurrent(
    'sends the records of a contents file, and compares the results in Kafka',
    async () => {
      const orders = ORDERS.map((value, at) => ({ value, partition: at % 3 }));
      const contents = JSON.stringify({ topics: [{ name: 'orders', partitions: 3 }], records: { orders } });
      const kill = faults({ api: 'Produce', call: 2, kill: 'before' });
      expect(await hunt(...app('forwarding'), '--input', saved('orders.json', contents), ...kill)).toEqual([
        0,
        expect.stringContaining('Compared, for 6 records of input: 6 records of bills.'),
      ]);
    },
    LIMIT_MS,
  );

  test.concurrent(
    'shortens its waits once it knows that a service never fetches, and finds the record that the service held at a kill',
    async () => {
      const inbox = mkdtempSync(join(folder, 'inbox-'));
      const command = ['--', 'sh', '-c', `date +%s%3N >> ${inbox}.times; cd ${inbox} && touch a b c`];
      const kill = faults({ api: 'Produce', call: 2, kill: 'before' });
      expect(await hunt(...app('accepting', inbox), ...kill, ...command)).toEqual([
        3,
        expect.stringMatching(/bills \w+ lost[^]*is killed just before the 2nd Produce request/),
      ]);
      const starts = readFileSync(`${inbox}.times`, 'utf8').matchAll(/(\d+) (\d+)\n/g);
      const waits = [...starts].map(([, service, command]) => Number(command) - Number(service));
      expect(waits.at(-1)).toBeLessThan((waits[0] ?? 0) / 2);
    },
    LIMIT_MS,
  );

  test.concurrent(
    'does not blame the address if the service has connected',
    async () => {
      const [code, output] = await hunt(...app('visiting'), ...input);
      expect([code, output]).toEqual([
        1,
        expect.stringMatching(/before its first fetch\.\n--app must keep running.*\n$/),
      ]);
    },
    LIMIT_MS,
  );

  test.concurrent(
    'says before any search that it cannot judge rows that nothing removes',
    async () => {
      const table = saved('table', '');
      const flags = [...app('correct', table), '--results', `sort -u ${table}`];
      const [code, output] = await hunt(...flags, ...input);
      expect([code, output]).toEqual([1, expect.stringContaining('cannot judge, because nothing noticed')]);
      expect(output).not.toContain('seed 1');
    },
    LIMIT_MS,
  );

  test.concurrent(
    'says that the command starts brokers of its own while that command runs',
    async () => {
      const gate = saved('gate', '');
      const command = withKit(`fs.watch(${JSON.stringify(gate)}, () => process.exit());
        await kit.startBroker();`);
      const run = ottla(['hunt', ...command]);
      await printed(run, /s {2}the command starts brokers of its own\. The hunt cannot disturb/);
      writeFileSync(gate, 'open');
      expect([await run.ended, run.output()]).toEqual([
        1,
        expect.stringContaining('Nothing was compared, because the command starts brokers of its own.'),
      ]);
    },
    LIMIT_MS,
  );

  test.concurrent(
    'keeps its faults when an attached test calls clear and clearFaults',
    async () => {
      const command = withKit(`const broker = await kit.attachBroker();
        for (const [at, value] of ${JSON.stringify(ORDERS)}.entries()) {
          const method = ['clear', 'clearFaults'][at];
          if (method) await broker.addFault({ api: 'Produce', error: 'POLICY_VIOLATION' });
          if (method) await broker[method]();
          await broker.produce('orders', { value });
        }
        await broker.stop();`);
      const rules = faults(
        { api: 'Produce', clientId: 'billing', call: 2, kill: 'before' },
        { api: 'Produce', clientId: 'billing', delay: '1 ms' },
      );
      const [code, output] = await hunt(
        ...app('forwarding'),
        '--contents',
        saved('topics.yaml', 'topics: [orders]'),
        ...rules,
        ...command,
      );
      expect([code, output]).toEqual([0, expect.stringContaining('the given faults (2 faults): nothing lost')]);
    },
    LIMIT_MS,
  );

  test.concurrent.each([
    [
      'records.jsonl',
      Buffer.from('\ufeff{"key":"a","value":"tea"}\r\n\r\n{"key":"b","value":{"n":1}}\r\n', 'utf16le'),
      'a|tea\nb|{"n":1}\n',
    ],
    [
      'values.json',
      '[\n  { "timestamp": 1, "value": 7 },\n  { "value": 8 }\n]',
      '|{"timestamp":1,"value":7}\n|{"value":8}\n',
    ],
  ])(
    'sends %s, and reports a --results that fails',
    async (name, content, rows) => {
      const table = saved('table', '');
      const flags = [...app('correct', table), '--input', `orders=${saved(name, content)}`, '-c', 'num.partitions=1'];
      expect(await hunt(...flags, '--results', 'echo no such table >&2; exit 4')).toEqual([
        1,
        expect.stringContaining('--results exited with 4: no such table'),
      ]);
      expect(readFileSync(table, 'utf8')).toBe(rows);
    },
    LIMIT_MS,
  );

  test.concurrent.each([
    [['--app', 'true'], 2, 'name a service and its input'],
    [['--app', 'true', ...input, '--only', 'kil'], 2, 'kil is no kind of fault. The kinds are dependency-restart,'],
    [['--input', 'orders=x'], 2, '--input needs the service'],
    [['--app', 'true', '--input', `orders=${saved('empty.txt', '\n')}`], 1, 'has no records'],
    [['--app', 'true', '--input', saved('lines.txt', 'tea')], 1, 'name the topic: --input TOPIC='],
    [['--app', 'true', '--input', `orders=${saved('bad.jsonl', '{"key":1,"value":2}\n{')}`], 1, 'line 2 is not JSON'],
    [['--app', 'true', ...input, '--reset', 'exit 5'], 1, '--reset exited with 5'],
    [['--app', 'true', ...input], 1, 'wait for records.\nThe address of the cluster is in'],
    [['--', 'true'], 1, 'brokers that a test starts itself'],
  ])(
    'refuses the command line number %#',
    async (flags, code, text) => {
      expect(await hunt(...flags)).toEqual([code, expect.stringContaining(text)]);
    },
    LIMIT_MS,
  );
});
