/** `fails-on-kafka`: Apache Kafka reports a topic as unknown in the response to the request that creates it. */
import { describe, expect, test } from '@jest/globals';
import { Kafka, logLevel } from 'kafkajs';
import { startCluster, type TestBroker } from '../../../src/test-kit/index.ts';
import { ApiVersions, JoinGroup, Metadata } from '../../../src/wire/messages/index.ts';
import { Clients, PATIENT } from '../../support/kafkajs-clients.ts';
import { WireClient } from '../../support/wire-client.ts';
import { broker, consumers, kindsOf } from './stage.ts';

async function subscribe({ addresses }: TestBroker): Promise<(typeof consumers)[number]> {
  const kafka = new Kafka({ brokers: addresses, logLevel: logLevel.NOTHING, connectionTimeout: 20_000 });
  const consumer = kafka.consumer({ groupId: 'kitchen' });
  consumers.push(consumer);
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  return consumer;
}

const send = async (started: TestBroker): Promise<unknown> =>
  (await new Clients(started).producer()).send({ topic: 'orders', messages: [{ value: 'tea' }] });

describe.each([
  ['a broker', undefined],
  ['a cluster', startCluster],
] as const)('kafkajs on %s', (_, start) => {
  test('a subscription that creates its topic is reported, also if the same client id writes before the join', async () => {
    const started = await broker({}, start);
    const consumer = await subscribe(started);
    expect(await kindsOf(started)).toEqual(['warning fails-on-kafka']);
    await send(started);
    await consumer.run({ eachMessage: async () => {} });
    await started.waitForGroup('kitchen', PATIENT);
    expect(await started.findings()).toMatchObject([
      { kind: 'fails-on-kafka', count: 1, evidence: { topic: 'orders' } },
    ]);
  });

  test('a producer that creates the topic is not reported, nor the consumer after it', async () => {
    const started = await broker({}, start);
    await send(started);
    await (await subscribe(started)).run({ eachMessage: async () => {} });
    await started.waitForGroup('kitchen', PATIENT);
    expect(await kindsOf(started)).toEqual([]);
  });
});

test('with strict, that subscription fails instead', async () => {
  const started = await broker({ strict: true });
  await expect(subscribe(started)).rejects.toMatchObject({ type: 'UNKNOWN_TOPIC_OR_PARTITION' });
  expect(await kindsOf(started)).toEqual([]);
});

test.each([
  { call: 'a Reader of kafka-go', apiVersions: 0, joins: true, metadata: 6, found: ['a Reader of kafka-go'] },
  { call: 'a Writer of kafka-go', apiVersions: 0, joins: false, metadata: 8, found: ['WriteMessages of kafka-go'] },
  { call: 'DialLeader of kafka-go, which asks again', apiVersions: 0, joins: false, metadata: 6, found: [] },
  { call: 'aiokafka, which asks again', apiVersions: 0, joins: true, metadata: 5, found: [] },
])('the requests of $call', async ({ apiVersions, joins, metadata, found }) => {
  const started = await broker({ groups: { kitchen: { bills: 0 } }, topics: ['bills'] });
  const client = await WireClient.connect(started.port);
  await client.request(ApiVersions, apiVersions, {});
  const protocols = [{ name: 'range', metadata: Buffer.alloc(10) }];
  const join = {
    groupId: 'kitchen',
    sessionTimeoutMs: 30_000,
    rebalanceTimeoutMs: 30_000,
    memberId: '',
    protocolType: 'consumer',
    protocols,
  };
  if (joins) await client.request(JoinGroup, 2, join);
  await client.request(Metadata, metadata, { topics: [{ name: 'orders' }], allowAutoTopicCreation: true });
  const messages = (await started.findings()).map(({ message }) => message);
  expect(messages).toEqual(found.map((text) => expect.stringContaining(text)));
  client.close();
});
