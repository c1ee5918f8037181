/** What the dialogs of the console show before a change. compat-tests/tools/console/change-tasks.ts confirms them in a browser. */
import { expect, test } from '@jest/globals';
import { Kafka, logLevel } from 'kafkajs';
import type { TestBrokerOptions } from '../../src/test-kit/index.ts';
import { placeOfReason, placesOfLines, textOf } from '../../src/front-ends/console/page/views/field-places.ts';
import { withLineEnds } from '../../src/front-ends/console/page/views/sent-again.ts';
import { broker } from '../support/broker.ts';
import { callsTo } from '../support/console.ts';

const DAY_MS = 86_400_000;

async function started(options: TestBrokerOptions) {
  const own = await broker(options);
  const stock = new Kafka({ brokers: [own.bootstrapServers], logLevel: logLevel.NOTHING });
  return { own, stock, ...callsTo(await own.openConsole()) };
}

test('Skip offers no record of a group without a commit, until the user says where it began', async () => {
  const { call } = await started({
    records: { orders: ['a', 'b', 'c'], other: [] },
    groups: { billing: { other: 0 } },
  });
  const skip = { group: 'billing', topic: 'orders', partition: 0 };
  const plan = await call('planSkip', skip);
  expect([plan.offset, plan.obstacle]).toEqual([undefined, expect.stringContaining('unknown where it began')]);
  expect(await call('confirm', plan)).toHaveProperty('plan');
  expect(await call('planSkip', { ...skip, first: 2 })).toMatchObject({ first: 2, offset: 2 });
});

test('Skip offers no record if several partitions have a lag', async () => {
  const { call } = await started({ records: { a: ['1'], b: ['1', '2'] }, groups: { billing: { a: 0, b: 0 } } });
  const plan = await call('planSkip', { group: 'billing' });
  expect([plan.offset, plan.waiting.length]).toEqual([undefined, 2]);
  expect((await call('diagnosis', { group: 'billing' })).causes.filter(({ record }) => record)).toEqual([]);
});

test('Skip offers the first record that is not aborted, and waits for a transaction that holds the offset', async () => {
  const { own, stock, call } = await started({ topics: ['orders'], groups: { billing: { orders: 0 } } });
  const producer = stock.producer({ transactionalId: 'pay' });
  await producer.connect();
  const aborted = await producer.transaction();
  await aborted.send({ topic: 'orders', messages: [{ value: 'aborted' }] });
  await aborted.abort();
  const open = await producer.transaction();
  await open.sendOffsets({
    consumerGroupId: 'billing',
    topics: [{ topic: 'orders', partitions: [{ partition: 0, offset: '1' }] }],
  });
  await own.produce('orders', 'poison');
  const obstacle = expect.stringContaining('The open transaction pay holds an offset');
  expect(await call('planSkip', { group: 'billing' })).toMatchObject({ offset: 2, obstacle });
  expect(await call('planReset', { group: 'billing', to: 'latest' })).toMatchObject({ obstacle });
  await producer.disconnect();
});

test('a reset to an offset outside the log shows the offset that it will set', async () => {
  const { call } = await started({ records: { orders: ['a'] }, groups: { billing: { orders: 0 } } });
  expect(await call('planReset', { group: 'billing', to: 'offset', value: 5 })).toMatchObject({
    offsets: [{ offset: 1 }],
    effects: [expect.stringContaining('gets 1 instead of 5')],
  });
});

test("a broker's retention names the topics that lose records", async () => {
  const topics = ['orders', { name: 'kept', config: { 'retention.ms': '-1' } }];
  const { own, call } = await started({ topics, config: { 'log.retention.ms': String(7 * DAY_MS) } });
  for (const topic of ['orders', 'kept'])
    await own.produce(topic, { value: 'old', timestamp: Date.now() - 3 * DAY_MS }, { value: 'new' });
  const name = String((await call('overview', {})).brokers[0]?.id);
  const planFor = (days: number) =>
    call('planConfig', { type: 'broker', name, config: 'log.retention.ms', value: String(days * DAY_MS) });
  expect(await planFor(1)).toMatchObject({
    losesRecords: true,
    effects: [expect.stringContaining('1 record of orders')],
  });
  expect(await planFor(5)).toMatchObject({ losesRecords: false });
});

test('the default retention names the records that it deletes', async () => {
  const old = { value: 'old', timestamp: Date.now() - 30 * DAY_MS };
  const topics = [{ name: 'orders', config: { 'retention.ms': -1 } }];
  const { call } = await started({ topics, records: { orders: [old, old, { value: 'new' }] } });
  const { effects } = await call('planConfig', { type: 'topic', name: 'orders', config: 'retention.ms', value: null });
  expect(effects).toEqual([expect.stringContaining('at most 2 records of orders')]);
});

test.each(['ann lee', ' ann', 'zoë', 'a:b'])('the new user "%s" is refused', async (name) => {
  const { call } = await started({});
  await expect(call('setUser', { name, mechanism: 'SCRAM-SHA-256', password: 'a', isNew: true })).rejects.toThrow(
    'only ASCII',
  );
});

test('a schema that the subject has already is no registration', async () => {
  const { call } = await started({ schemaRegistry: true });
  const register = () => call('registerSchema', { subject: 'a', type: 'AVRO', text: '"string"', references: [] });
  expect([(await register()).isRegistered, (await register()).isRegistered]).toEqual([true, false]);
});

test('a refused schema marks the nested field, not the outer one with its name', async () => {
  const { call } = await started({ schemaRegistry: true });
  const schemaWith = (type: string) => {
    const inner = { type: 'record', name: 'Item', fields: [{ name: 'id', type }] };
    const fields = [
      { name: 'id', type: 'long' },
      { name: 'item', type: inner },
    ];
    return { type: 'AVRO', text: JSON.stringify({ type: 'record', name: 'Order', fields }) } as const;
  };
  const [older, newer] = [schemaWith('string'), schemaWith('int')];
  await call('registerSchema', { subject: 'a', ...older, references: [] });
  const reason = await call('registerSchema', { subject: 'a', ...newer, references: [] }).then(String, String);
  const marked = placesOfLines(newer).indexOf(placeOfReason(reason, newer, older));
  expect(marked).toBe(
    textOf(newer)
      .split('\n')
      .findLastIndex((line) => line.includes('"id"')),
  );
});

test('an edited text keeps the line ends of its other lines', () => {
  expect(withLineEnds('a\nnew\nb\nc', 'a\r\nb\nc')).toBe('a\r\nnew\r\nb\nc');
});
