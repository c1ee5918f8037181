import { describe, expect, test } from '@jest/globals';
import { RecordingLogger } from '../../src/base/index.ts';
import { Kafka, logLevel, type Consumer } from 'kafkajs';
import { matchers, type TestBroker } from '../../src/test-kit/index.ts';
import { broker, client } from '../support/broker.ts';
import { TransactionalClient } from '../support/transactional-client.ts';

async function consume({ bootstrapServers }: TestBroker, groupId: string, topic: string): Promise<Consumer> {
  const kafka = new Kafka({ brokers: [bootstrapServers], logLevel: logLevel.NOTHING });
  const consumer = kafka.consumer({ groupId });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachMessage: async () => {} });
  return consumer;
}

test('records can be produced and read with one call each', async () => {
  const started = await broker({ topics: [{ name: 'orders', partitions: 3 }] });
  await started.produce('orders', 'coffee', { key: 'a', value: { drink: 'tea' }, headers: { shop: 'north', cups: 2 } });
  const records = await started.records('orders');
  expect(records).toHaveLength(2);
  expect(records).toContainEqual(expect.objectContaining({ partition: 0, offset: 0, key: null, value: 'coffee' }));
  expect(records).toContainEqual(
    expect.objectContaining({ key: 'a', value: '{"drink":"tea"}', headers: { shop: 'north', cups: '2' } }),
  );
});

test('a wait resolves to the records that it waited for', async () => {
  const started = await broker();
  const topic = started.waitForTopic('orders');
  const record = started.waitForRecords('orders', { value: { drink: 'tea' } });
  await started.produce('orders', 'coffee', { value: { drink: 'tea', size: 2 } });
  await topic;
  expect(await record).toMatchObject([{ offset: 1 }]);
  expect(await started.waitForRecords('orders', /cof/)).toMatchObject([{ value: 'coffee' }]);
  expect(await started.waitForRecords('orders', /cof|drink/g, { count: 2 })).toHaveLength(2);
  expect(await started.waitForRecords('orders', {}, { count: 2 })).toHaveLength(2);
});

test('a match with a misspelled property is refused, since it would match every record', async () => {
  const started = await broker({ records: { orders: ['coffee'] } });
  const misspelled: object = { vlaue: 'tea' };
  await expect(started.waitForRecords('orders', misspelled)).rejects.toThrow('a match has no vlaue');
});

test('a match whose properties are all undefined gets a warning', async () => {
  const logger = new RecordingLogger();
  const started = await broker({ records: { orders: ['tea'] }, logger });
  for (const match of [{}, { key: undefined, value: 'tea' }, { value: undefined }])
    await started.waitForRecords('orders', match as never);
  expect(logger.lines.filter(({ message }) => message.includes('every record matches'))).toHaveLength(1);
});

test('a timeout is a duration', async () => {
  const started = await broker();
  await expect(started.waitForTopic('orders', { timeout: '1 ms' })).rejects.toThrow('after 1 ms: topic orders');
  await expect(started.waitForTopic('orders', { timeout: 'soon' })).rejects.toThrow('soon is not a duration');
});

test('the error after a timeout describes what is missing', async () => {
  const started = await broker({ records: { orders: ['coffee'] }, groups: { kitchen: { orders: 0 } } });
  const timeout = 30;
  await expect(started.waitForTopic('other', { timeout })).rejects.toThrow('topic other does not exist');
  await expect(started.waitForRecords('orders', 'tea', { timeout })).rejects.toThrow(
    'orders has 0 of 1 records with the value tea, and 1 others',
  );
  await expect(started.waitForGroup('kitchen', { timeout, members: 2 })).rejects.toThrow(
    'group kitchen is Empty with 0, not Stable with 2 members',
  );
  await expect(started.waitForZeroLag('kitchen', { timeout })).rejects.toThrow('unread records: 1 in orders-0');
});

test('tests can wait until a group is stable with its members, and until it has read everything', async () => {
  const started = await broker({
    topics: [{ name: 'orders', partitions: 2 }],
    records: { orders: ['coffee', 'tea'] },
    config: { 'group.initial.rebalance.delay.ms': '0' },
  });
  const both = [consume(started, 'kitchen', 'orders'), consume(started, 'kitchen', 'orders')];
  expect(await started.waitForGroup('kitchen', { members: 2, timeout: 30_000 })).toHaveLength(2);
  await started.waitForZeroLag('kitchen', { topics: ['orders'], timeout: 30_000 });
  for (const consumer of await Promise.all(both)) await consumer.disconnect();
});

test('records of open and aborted transactions are not read', async () => {
  const started = await broker({ topics: ['orders'] });
  const producer = new TransactionalClient(await client(started), 'shop');
  await producer.init();
  await producer.send('orders', ['lost']);
  expect(await started.records('orders')).toEqual([]);
  await producer.end(false);
  expect(await started.waitForTransaction('shop')).toBe('aborted');
  await producer.send('orders', ['kept']);
  await producer.end(true);
  expect(await started.waitForRecords('orders')).toMatchObject([{ value: 'kept' }]);
  expect(await started.waitForTransaction('shop')).toBe('committed');
});

describe('matchers', () => {
  const matched = (isNot: boolean, started: TestBroker, topic: string, value: string) =>
    matchers.toHaveRecord.call({ isNot }, started, topic, { value }, isNot ? {} : { timeout: 20 });

  test('pass if the record arrives, and explain a failure', async () => {
    const started = await broker({ records: { orders: ['coffee'] } });
    expect(await matched(false, started, 'orders', 'coffee')).toMatchObject({ pass: true });
    const { pass, message } = await matched(true, started, 'orders', 'tea');
    expect([pass, message()]).toEqual([false, expect.stringContaining('0 of 1 records')]);
  });
});

test('a large read that has begun before retention returns all records', async () => {
  const started = await broker({ topics: ['orders'] });
  for (let i = 0; i < 16; i++) await started.produce('orders', 'x'.repeat(500_000));
  const reading = started.records('orders');
  await started.clock.advance('30d');
  expect((await reading).length).toBe(16);
});
