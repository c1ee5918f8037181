/** `ottla hunt` with small programs of kafkajs. compat-tests/test-kit/hunt has other libraries, and long searches. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { ottla } from '../support/command.ts';
import { bundled, endHunts, runHunt } from '../support/hunts.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-hunt-'));
afterAll(async () => {
  await endHunts();
  rmSync(folder, { recursive: true });
});

function saved(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const contents = saved('topics.json', '{ "topics": ["orders", "bills"] }');
const program = bundled(
  saved(
    'shop.cjs',
    `const { Kafka } = require(${JSON.stringify(join(process.cwd(), 'node_modules/kafkajs'))});
  const mode = process.argv[2];
  const isService = mode === 'billing' || mode === 'filing';
  const fs = require('node:fs');
  const file = __filename + process.env.KAFKA_BROKERS.replace(/\\D/g, '');
  const retry = { retries: isService ? 20 : 0 };
  const kafka = new Kafka({ clientId: mode, brokers: process.env.KAFKA_BROKERS.split(','), logLevel: 0, connectionTimeout: 30000, retry });
  const producer = kafka.producer();
  const send = (topic, value) => producer.connect().then(() => producer.send({ topic, messages: [{ key: mode === 'keyless' ? null : 'shop', value }] }));
  async function shop() {
    const failed = [];
    for (let i = 0; i < 4; i++) {
      const value = 'order ' + i + (mode === 'stamping' ? ' at ' + Date.now() : '');
      await send('orders', value).catch((error) => {
        if (mode === 'loud') throw error;
        if (mode === 'careful') return send('orders', value);
        if (mode === 'postponing' || mode === 'keyless') failed.push(value);
      });
    }
    for (const value of failed) await send('orders', value);
    await producer.disconnect();
    if (mode !== 'checking') return;
    const rows = () => fs.readFileSync(file, { encoding: 'utf8', flag: 'a+' });
    const check = () => {
      if (!rows().includes('order 3')) return;
      console.log(rows().includes('order 1') ? 'all rows' : 'a row is missing');
      process.exit(rows().includes('order 1') ? 0 : 1);
    };
    setInterval(check, 50);
  }
  async function billing() {
    const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    await consumer.run({ autoCommit: false, eachMessage: async ({ topic, partition, message }) => {
      await consumer.commitOffsets([{ topic, partition, offset: String(+message.offset + 1) }]);
      await (mode === 'filing' ? fs.appendFileSync(file, message.value) : send('bills', message.value));
    } });
  }
  isService ? billing() : shop();`,
  ),
);

const hunt = (flags: readonly string[], ...words: string[]): Promise<[number, string]> =>
  runHunt(['--wait', '1s', '--contents', contents, '--save', join(folder, 'found.json'), ...flags, '--', ...words]);

const shop = (mode: string): string[] => [process.execPath, program, mode];
const faults = (...rules: object[]): string[] => [
  '--faults',
  saved('faults.json', JSON.stringify(rules)),
  '--runs',
  '1',
];
const REFUSAL = { api: 'Produce', call: 2, error: 'NOT_ENOUGH_REPLICAS' };
const LIMIT_MS = 300_000;

(process.platform === 'linux' ? describe : describe.skip)('ottla hunt', () => {
  test(
    'refuses contents that a start refuses',
    async () => {
      const file = saved('replicas.yaml', 'topics: [{ name: o, replicas: 3 }]');
      const [code, output] = await hunt(['--contents', file, '--runs', '1'], 'true');
      expect([code, output]).toEqual([1, expect.stringContaining('line 1: the topic o has no replicas')]);
    },
    LIMIT_MS,
  );

  test(
    'finds a dropped record, shrinks the faults to one, and saves it',
    async () => {
      const junit = join(folder, 'reports/hunt.xml');
      const [code, output] = await hunt(['--only', 'writes-in-doubt', '--junit', junit], ...shop('careless'));
      expect([code, output]).toEqual([
        3,
        expect.stringMatching(
          /FOUND: \d of 4 records of orders \w+ lost[^]*FAULT: [^]*usual mistakes[^]*replay of 1 rule/,
        ),
      ]);
      expect(JSON.parse(readFileSync(join(folder, 'found.json'), 'utf8'))).toHaveLength(1);
      expect(readFileSync(junit, 'utf8')).toMatch(/<failure message="FOUND: \d of 4[^]*replays failed[^]*are saved in/);
    },
    LIMIT_MS,
  );

  test(
    'kills the application after a commit',
    async () => {
      const app = ['--app', shop('billing').join(' '), ...faults({ api: 'OffsetCommit', call: 2, kill: 'after' })];
      const story =
        /bills is lost[^]*"order 1"[^]*commits orders-0 up to and including offset 1[^]*instance 2 starts[^]*delivered once, and committed/;
      expect(await hunt(app, ...shop('careful'))).toEqual([3, expect.stringMatching(story)]);
    },
    LIMIT_MS,
  );

  test.each([
    ['a kill', []],
    ['a kill and an outage', [{ api: 'Fetch', clientId: 'filing', call: 2, outage: '10 ms' }]],
  ])(
    'fails if the command misses a result outside Kafka after %s',
    async (_, more) => {
      const app = [
        '--app',
        shop('filing').join(' '),
        ...faults({ api: 'OffsetCommit', call: 2, kill: 'after' }, ...more),
      ];
      const story = /FOUND: the command exited with 1[^]*is killed[^]*a row is missing/;
      expect(await hunt(app, ...shop('checking'))).toEqual([3, expect.stringMatching(story)]);
    },
    LIMIT_MS,
  );

  test(
    'ends an application that ignores SIGTERM after Ctrl-C',
    async () => {
      const server = createServer().listen(0, '127.0.0.1');
      await once(server, 'listening');
      const { port } = server.address() as AddressInfo;
      const script = `process.on('SIGTERM', () => {}); require('node:net').connect(${port}, '127.0.0.1');`;
      const run = ottla(['hunt', '--app', `${process.execPath} ${saved('stubborn.cjs', script)}`, '--', 'true']);
      const [socket] = (await once(server, 'connection')) as [Socket];
      server.close();
      run.process.kill('SIGINT');
      await expect(once(socket.resume(), 'close')).resolves.toEqual([false]);
    },
    LIMIT_MS,
  );

  test.each([
    ['does not pass if the application never connects', 'careful', ['--app', 'true'], REFUSAL, 1, /was not tested/],
    ['leaves out the words that vary', 'stamping', [], REFUSAL, 3, /without the words that vary[^]*"order 1 at /],
    ['fails if a retry changes the order of a key', 'postponing', [], REFUSAL, 3, /orders are out of order/],
    ['sees no order in records without a key', 'keyless', [], REFUSAL, 0, /No record was lost/],
    ['counts a duplicate', 'careful', [], { api: 'Produce', call: 2, close: 'after' }, 0, /had 1 duplicate/],
    [
      'fails for a duplicate on request',
      'careful',
      ['--fail-on-duplicates'],
      { api: 'Produce', call: 2, close: 'after' },
      3,
      /more often than in a calm run: at[^]*stored, but it gets no response\n[^]*acknowledged/,
    ],
    ['reports a failed command, but no loss', 'loud', [], REFUSAL, 3, /FOUND: the command exited with 1/],
    [
      'does not pass if the command gives up in an outage',
      'loud',
      [],
      { api: 'Produce', call: 2, outage: '1 s' },
      1,
      /Not compared/,
    ],
    [
      'does not pass with a rule that changes nothing',
      'careful',
      [],
      { ...REFUSAL, clientId: 'gone' },
      1,
      /changed no request/,
    ],
  ])(
    '%s',
    async (_, mode, flags, rule, code, text) => {
      expect(await hunt([...flags, ...faults(rule)], ...shop(mode))).toEqual([code, expect.stringMatching(text)]);
    },
    LIMIT_MS,
  );

  test.each([
    [[], 'true', 1, 'no client has read or written'],
    [[], 'false', 1, 'exited with 1 on a calm cluster'],
    [['--app', 'echo no database; exit 7'], 'true', 1, '| no database'],
    [['--app', 'echo the cause; yes "  at a frame" | head -500; exit 7'], 'true', 1, '| the cause'],
    [['--time', 'soon'], 'true', 2, 'soon is not a duration'],
  ])(
    'with %j and the command %s compares nothing',
    async (flags, command, code, text) => {
      expect(await hunt(flags, command)).toEqual([code, expect.stringContaining(text)]);
    },
    LIMIT_MS,
  );
});
