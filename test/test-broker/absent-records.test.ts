import { expect, test } from '@jest/globals';
import { RecordingLogger } from '../../src/base/index.ts';
import {
  matchers,
  type BrokerMatchers,
  type ReceivedRecord,
  type RecordMatch,
  type RecordToProduce,
} from '../../src/testing/index.ts';
import { broker, client, deleteTopic } from '../kit/broker.ts';

expect.extend(matchers);
const expectNot = (subject: unknown) => expect(subject).not as unknown as BrokerMatchers;
const none = { count: 0 };
const hex = (digits: string): Buffer => Buffer.from(digits, 'hex');

test('a wait for no records names the topic that a misspelt name resembles', async () => {
  const logger = new RecordingLogger();
  const started = await broker({ logger, topics: ['orders', 'orders-dlq', 'retry-1', 'topicA', 'sold'] });
  for (const [topic, meant] of Object.entries({
    ordrs: 'orders',
    order: 'orders',
    odrers: 'orders',
    orfers: 'orders',
    Orders: 'orders',
    'orders.DLQ': 'orders-dlq',
    'orders-dql': 'orders-dlq',
  })) {
    await expect(started.waitForRecords(topic, {}, none)).rejects.toThrow(`but ${meant} does`);
    await expect(expectNot(started).toHaveRecord(topic)).rejects.toThrow(`but ${meant} does`);
  }
  await expect(started.waitForRecords('dead letters', [])).rejects.toThrow('cannot exist');
  expect(await started.records('ordrs')).toEqual([]);
  expect(JSON.stringify(logger)).toContain('but orders does');
  expect(() => started.checkReads()).toThrow('never created');
  await started.createTopics('order');
  for (const topic of ['order', 'orders-dlt', 'orders-retry', 'retry-2', 'retry-10', 'topicB', 'hold', 'bills'])
    expect(await started.waitForRecords(topic, {}, none)).toEqual([]);
});

test.each<[RecordMatch, RecordToProduce[]]>([
  [{ key: 7 }, [{ key: hex('00000008'), value: 'tea' }]],
  [{ key: '7' }, ['x', hex('0000000000000007')].map((key) => ({ key, value: 'tea' }))],
  [{ keyBytes: hex('00000007') }, [{ key: 7, value: 'tea' }]],
  [{ key: hex('00000007') }, [{ key: hex('0000000000000007'), value: 'tea' }]],
  [{ headers: { attempt: 2 } }, [{ headers: { attempt: hex('00000001') }, value: 'tea' }]],
  [{ value: { drink: 'tea', count: expect.any(Number), size: /L/ } }, [hex('0a03746561')]],
  [{ value: 7 }, ['"7"']],
  [{ value: { id: 7 } }, ['{"id":"7"}']],
  ['{"count":1}', ['{"count": 1}']],
])('the match %j is refused for records with another encoding', async (match, records) => {
  const started = await broker({ records: { o: records } });
  await expect(started.waitForRecords('o', match, none)).rejects.toThrow('another encoding');
  await expect(expectNot(started).toHaveRecord('o', match)).rejects.toThrow('another encoding');
  await expect(expectNot(started).toHaveRecords('o', [match], { exact: false })).rejects.toThrow('another encoding');
});

test.each<[RecordMatch, RecordToProduce[]]>([
  [{ value: { drink: 'tea' } }, [hex('ff'), '{"drink":"cola"}']],
  [{ key: 7, value: 'cola' }, [{ key: hex('00000007'), value: 'tea' }]],
  [{ key: hex('00000007') }, [{ key: hex('00000008'), value: 'tea' }]],
  [hex('ff'), ['tea']],
  [/tea/, [hex('ff')]],
  [{ value: { id: /x/ } }, ['{"id":7}', '{"id":"a"}']],
  [{ key: 7 }, ['tea']],
])('the match %j can tell that there is no record', async (match, records) => {
  const started = await broker({ records: { o: records } });
  expect(await started.waitForRecords('o', match, none)).toEqual([]);
});

test('stop rejects after a read of a misspelt topic, also after a reset, and has stopped the broker', async () => {
  const started = await broker({ topics: ['orders'] });
  await started.records('ordrs');
  await started.reset();
  await expect(started.stop()).rejects.toThrow('a read of ordrs found nothing');
  await expect(started.records('orders')).rejects.toThrow('stopped');
});

test('a read is right if its topic or its records come later, even if they are gone at the end', async () => {
  const started = await broker({ records: { orders: [hex('ff')] } });
  for (const topic of ['order', 'Orders']) await started.records(topic);
  await started.waitForRecords('orders', 'tea', { count: 0, exact: false });
  await started.produce('orders', 'tea');
  await started.waitForRecords('orders', 'tea');
  await started.createTopics('order');
  await deleteTopic(await client(started), 'order');
  await started.createTopics('Orders');
  await started.reset();
  await expect(started.stop()).resolves.toBeUndefined();
});

test('a function without return is refused, but one can return undefined', async () => {
  const started = await broker({ records: { o: ['tea'] } });
  const forgetful = (record: ReceivedRecord): void => {
    record.value?.includes('tea');
  };
  for (const match of [forgetful, { where: forgetful }] as unknown as RecordMatch[])
    await expect(expectNot(started).toHaveRecord('o', match)).rejects.toThrow('has no return');
  await expectNot(started).toHaveRecord('o', (record) => record.key?.includes('tea') as boolean);
});

test('an unknown property of a record or topic gets a warning', async () => {
  const logger = new RecordingLogger();
  const record = { value: 'tea', drink: 'tea' };
  const topic = { name: 'p', replicationFactor: 3 };
  const started = await broker({ logger, records: { o: [record] } });
  await started.produce('o', record);
  await started.createTopics(topic);
  for (const text of ['drink is ignored in the records for o', 'produce ignores drink', 'ignores replicationFactor'])
    expect(JSON.stringify(logger)).toContain(text);
});
