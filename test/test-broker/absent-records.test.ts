import { expect, test } from '@jest/globals';
import { RecordingLogger } from '../../src/base/index.ts';
import { controlApp } from '../../src/testing/control/control-app.ts';
import { matchers, type BrokerMatchers, type RecordMatch, type RecordToProduce } from '../../src/testing/index.ts';
import { broker } from '../kit/broker.ts';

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
  [{ key: 7 }, ['tea']],
])('the match %j can tell that there is no record', async (match, records) => {
  const started = await broker({ records: { o: records } });
  expect(await started.waitForRecords('o', match, none)).toEqual([]);
});

test('an omitted field is zero, or has the default of its schema', async () => {
  const schema =
    'syntax = "proto3"; message Order { enum Size { SMALL = 0; LARGE = 1; } Size size = 1; int64 total = 2; repeated string extras = 3; Order next = 4; map<string, string> tags = 5; }';
  const values = [{ size: 'LARGE' }, { total: 5 }, { extras: ['milk'] }, { next: {} }, { tags: { a: 'b' } }, {}];
  const started = await broker({
    schemas: { 'o-value': { schemaType: 'PROTOBUF', schema } },
    records: { o: values.map((value) => ({ value, schema: true })) },
  });
  const response = await controlApp(started).request('/records', {
    method: 'POST',
    headers: { host: 'localhost', 'content-type': 'application/json' },
    body: JSON.stringify({
      topic: 'o',
      match: { value: { size: 'z', total: 'z', extras: 'z', tags: 'z', next: 'u' } },
      predicates: { z: { kind: 'zero', description: '' }, u: { kind: 'unset', description: '' } },
    }),
  });
  expect(await response.json()).toMatchObject({ records: [{ offset: 5 }] });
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
