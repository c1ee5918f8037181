/** The commands that show what is unread, and what a change loses. */
import { describe, expect, test } from '@jest/globals';
import { Kafka, logLevel } from 'kafkajs';
import { startCluster, type TestBrokerOptions } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { callsTo } from '../support/console.ts';

const DAY_MS = 86_400_000;
const recordsIn = (partition: number, length: number, more = {}) =>
  Array.from({ length }, () => ({ partition, value: 'a', ...more }));

async function started(options: TestBrokerOptions) {
  const own = await broker(options);
  return { own, ...commandsFor(own.bootstrapServers) };
}

/** The group has read the first of three partitions. */
async function partlyBegun() {
  const commands = await started({
    topics: [{ name: 'orders', partitions: 3 }],
    records: { orders: [...recordsIn(0, 5), ...recordsIn(1, 10), ...recordsIn(2, 10)] },
  });
  await commands.json('groups reset billing -t orders:0 --to latest --execute');
  return commands;
}

describe('a partition without a commit', () => {
  test('is not begun, with its records, in commands, console and test kit', async () => {
    const { own, run, json } = await partlyBegun();
    expect((await run('groups describe billing')).out).toMatch(
      /Lag +20\n.*no members[^]*orders +1 +not begun +10 +10 /,
    );
    expect(await json('groups')).toMatchObject([{ lag: 20, isExact: true, verdict: 'no members' }]);
    expect((await run('groups describe billing')).out).toContain(
      'auto.offset.reset=latest, the default of most clients, skip these',
    );
    const { call } = callsTo(await own.openConsole());
    expect((await call('topicActivity', { topic: 'orders' })).groups).toMatchObject([
      { lag: 20, verdict: 'no members' },
    ]);
    await expect(own.waitForZeroLag('billing', { timeout: 0 })).rejects.toThrow('10 in orders-1, 10 in orders-2');
  });

  test('is part of a reset, and is named if a shift leaves it out', async () => {
    const { json } = await partlyBegun();
    expect(await json('groups reset billing --shift-by -2')).toMatchObject({
      offsets: [{ new: 3 }],
      effects: [expect.stringMatching(/orders-1 has no committed offset to shift.*1 other partition/)],
    });
    expect(await json('groups reset billing --to latest --execute')).toMatchObject({
      offsets: [{ new: 5 }, { new: 10 }, { new: 10 }],
    });
  });
});

test('counts leave out transaction markers and deleted records', async () => {
  const { own, run, json } = await started({ topics: ['orders'], groups: { billing: { orders: 0 } } });
  const producer = new Kafka({ brokers: [own.bootstrapServers], logLevel: logLevel.NOTHING }).producer({
    transactionalId: 'pay',
  });
  await producer.connect();
  for (let count = 0; count < 4; count++) {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'orders', messages: [{ value: 'a' }] });
    await (count === 0 ? transaction.abort() : transaction.commit());
  }
  await producer.disconnect();
  await own.records('orders');
  expect(await json('groups')).toMatchObject([{ lag: 3, isExact: true }]);
  expect(await json('groups reset billing --to earliest')).toMatchObject({ offsets: [{ lag: 3 }] });
  for (const line of ['topics empty orders', 'topics delete orders'])
    expect(await run(line)).toMatchObject({
      code: 3,
      out: expect.stringMatching(/WOULD DELETE[^]*Nothing was changed/),
    });
  expect((await run('topics empty orders --execute')).out).toBe(
    'Deleted 3 records and 1 aborted record. orders-0 starts at offset 8.\n',
  );
  expect(await json('groups')).toMatchObject([{ lag: 0, isExact: true }]);
  await own.produce('orders', 'last');
  expect((await run('topics delete orders --execute')).out).toBe('Deleted orders with 1 record.\n');
});

test('a lag that is too large to read is an upper limit', async () => {
  const { run } = await started({
    records: { orders: Array(4).fill('a'.repeat(900_000)).concat('b') },
    groups: { billing: { orders: 0 } },
  });
  expect((await run('groups')).out).toMatch(/billing .* up to 5 /);
  expect((await run('groups describe billing')).out).toMatch(/Lag +5\n/);
});

describe('a change of configs', () => {
  const old = { timestamp: Date.now() - 2 * DAY_MS };
  const keyed = ['a', 'a', 'b'].map((key) => ({ key, value: 'a' }));

  test.each([
    ['set -t orders retention.ms=3600000', {}, recordsIn(0, 7, old), 'within 5 min, deletes 7 records of orders'],
    ['set -t orders retention.ms=60000', {}, recordsIn(0, 7), 'deletes at most 7 records of orders'],
    ['set -t orders retention.bytes=0', {}, recordsIn(0, 7), 'deletes at most 7 records of orders'],
    ['set --cluster log.retention.ms=3600000', {}, recordsIn(0, 7, old), 'deletes 7 records of orders'],
    ['set --broker 1 log.cleanup.policy=compact', {}, keyed, 'Compaction will delete 1 record of orders'],
    [
      'set -t orders cleanup.policy=compact',
      {},
      [...keyed, { key: 'b', value: null }],
      'Compaction will delete 3 records',
    ],
    [
      'set -t orders delete.retention.ms=0',
      { 'cleanup.policy': 'compact' },
      [...keyed, { key: 'b', value: null }],
      'sooner: 1 record',
    ],
    [
      'unset -t orders cleanup.policy',
      { 'cleanup.policy': 'compact', 'retention.ms': 1_000 },
      recordsIn(0, 2, { ...old, key: 'a' }),
      'deletes 2 records',
    ],
  ])('needs --execute if it deletes records: %s', async (line, config, records, effect) => {
    const { own, run, json } = await started({ topics: [{ name: 'orders', config }] });
    await own.produce('orders', records);
    const before = await json('configs -t orders --all');
    expect(await run(`configs ${line}`)).toMatchObject({ code: 3, out: expect.stringContaining(effect) });
    expect(await json('configs -t orders --all')).toEqual(before);
    expect(await json(`configs ${line} --execute`)).toMatchObject({ executed: true });
    expect(await json('configs -t orders --all')).not.toEqual(before);
  });

  test.each([
    ['set -t orders retention.ms=3600000', /deletes none of the records of orders\. They expire by 20.*Changed/s],
    [
      'set -t orders retention.bytes=1000000',
      /deletes none.*newer segments of their partition hold 1000000 bytes.*Changed/s,
    ],
    ['set -t orders retention.ms=-1', /^Changed/],
    ['set -t orders cleanup.policy=compact', /^Changed/],
    ['set -t empty retention.ms=1', /^Changed/],
  ])('applies at once otherwise: %s', async (line, out) => {
    const { run } = await started({ topics: ['orders', 'empty'], records: { orders: keyed.slice(1) } });
    expect(await run(`configs ${line}`)).toEqual({ code: 0, err: '', out: expect.stringMatching(out) });
  });
});

test('groups skip copies a record and passes it once, and topics send-back returns it once', async () => {
  const { own, run, json } = await started({
    records: { orders: ['fine', 'poison', 'later'] },
    groups: { billing: { orders: 1 } },
  });
  const flags = '--topic orders --partition 0 --offset 1 --execute';
  expect((await run('groups skip billing')).out).toMatch(
    new RegExp(`poison.*copied to orders.DLT.*add: ${flags}`, 's'),
  );
  expect((await run(`groups skip billing ${flags}`)).out).toContain(
    'Copied 1 record to orders.DLT. The group continues at offset 2',
  );
  expect(await run(`groups skip billing ${flags}`)).toMatchObject({
    code: 1,
    err: expect.stringContaining('no uncommitted record at offset 1'),
  });
  expect(await json('topics send-back orders.DLT')).toMatchObject({
    executed: false,
    sent: [{ topic: 'orders', records: 1 }],
  });
  expect(await json('topics send-back orders.DLT --filter other --execute')).toMatchObject({ sent: [] });
  expect((await run('topics send-back orders.DLT --execute')).out).toContain('Sent 1 record back.');
  expect((await run('topics send-back orders.DLT --execute')).out).toMatch(/sent back before.*Sent 0 records/s);
  const { call } = callsTo(await own.openConsole());
  expect(await call('planSendBack', { topic: 'orders.DLT' })).toMatchObject({ sent: [] });
  expect(await json('groups skip billing --no-copy --execute')).toMatchObject({ offset: 2 });
  expect((await run('consume orders orders.DLT')).out.trim().split('\n').sort()).toEqual([
    'fine',
    'later',
    'poison',
    'poison',
    'poison',
  ]);
});

describe('after the clock of the broker was advanced', () => {
  test('a shorter retention is reckoned with that clock', async () => {
    const { own, run } = await started({ records: { orders: ['a'] } });
    await own.clock.advance('2 days');
    expect(await run(`configs set -t orders retention.ms=${DAY_MS}`)).toMatchObject({
      code: 3,
      out: expect.stringContaining('deletes 1 record of orders'),
    });
  });

  test('also in a cluster', async () => {
    const cluster = await startCluster({ brokers: 2, records: { orders: ['a'] } });
    try {
      await cluster.clock.advance('2 days');
      expect(
        await commandsFor(cluster.bootstrapServers).run(`configs set -t orders retention.ms=${DAY_MS}`),
      ).toMatchObject({ code: 3 });
    } finally {
      await cluster.stop();
    }
  });

  test('retention keeps the records that were skipped and sent back', async () => {
    const { own, json } = await started({ topics: ['orders'] });
    await own.clock.advance('30 days');
    await own.produce('orders', 'poison');
    await json('groups reset billing -t orders --to earliest --execute');
    await json('groups skip billing --execute');
    await json('topics empty orders --execute');
    await own.clock.advance('1 h');
    await json('topics send-back orders.DLT --execute');
    await own.clock.advance('1 h');
    expect(await own.records('orders')).toMatchObject([{ value: 'poison' }]);
  });
});

test('groups skip shows a record by its schema, and says afterwards what else it has skipped', async () => {
  const schema = { type: 'record', name: 'Order', fields: [{ name: 'total', type: 'int' }] };
  const { own, run, json } = await started({ topics: ['orders'], schemas: { 'orders-value': { schema } } });
  await own.produce(
    'orders',
    [1, 2].map((total) => ({ value: { total }, schema: true })),
  );
  await json('groups reset billing -t orders --to earliest --execute');
  const { out } = await run(`groups skip billing -o 1 --execute --schema-registry ${own.schemaRegistryUrl}`);
  expect(out).toMatch(/\{"total":2\}\n\nAlso skipped 1 record before offset 1\. Copied 2 records/);
});

test('groups skip makes no copy of an aborted record', async () => {
  const { own, run } = await started({ topics: ['orders'], groups: { billing: { orders: 0 } } });
  const producer = new Kafka({ brokers: [own.bootstrapServers], logLevel: logLevel.NOTHING }).producer({
    transactionalId: 'pay',
  });
  await producer.connect();
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages: [{ value: 'a' }] });
  await transaction.abort();
  await producer.disconnect();
  await own.records('orders');
  expect((await run('groups skip billing -o 0')).out).toMatch(/is aborted.*\nNo copy is made/);
});

test('topics send-back names --to, and offers no --execute if it would send nothing', async () => {
  const { run } = await started({ records: { dead: ['a'] } });
  expect((await run('topics send-back dead')).out).toMatch(/Name it with --to\.\n\nNo record would be sent back\.\n$/);
});

test('groups skip names the flags for what it cannot know', async () => {
  const { run } = await partlyBegun();
  expect((await run('groups skip billing')).err).toContain(
    'Use --topic and --partition. Records wait in orders-1 (10 records)',
  );
  expect((await run('groups skip billing -p 1')).err).toContain('Use --first.');
});

test('topics send-back sends the letters after one that is too large, and exits with 1', async () => {
  const letter = (value: string) => ({ value, headers: { 'dead-letter-topic': 'orders' } });
  const { run } = await started({
    topics: [{ name: 'orders', config: { 'max.message.bytes': 1_000 } }, 'dead'],
    // Only the broker finds the second one too large.
    records: { dead: ['a'.repeat(2_000), 'b'.repeat(932), 'c'].map(letter) },
  });
  expect(await run('topics send-back dead --execute')).toMatchObject({
    code: 1,
    out: expect.stringMatching(/larger than max.message.bytes of orders.*MESSAGE_TOO_LARGE.*Sent 1 record back/s),
  });
  expect((await run('consume orders')).out).toBe('c\n');
});
