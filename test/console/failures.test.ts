/** The console while the cluster changes or has a failure. */
import { afterEach, expect, jest, test } from '@jest/globals';
import { Kafka, logLevel } from 'kafkajs';
import { SENT_BACK_TOPIC } from '../../src/admin/index.ts';
import { startCluster, type ClusterBroker, type TestCluster } from '../../src/test-kit/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { CreateTopics, ElectLeaders } from '../../src/wire/messages/index.ts';
import { broker, client } from '../support/broker.ts';
import { consoleFor } from '../support/console.ts';

jest.setTimeout(120_000);

let cluster: TestCluster | undefined;
afterEach(() => cluster?.stop());

const QUERY = { topic: 'orders', order: 'oldest', limit: 50 } as const;
const LEADERLESS = { api: 'Metadata', partition: 1, error: 'LEADER_NOT_AVAILABLE' } as const;

async function electUncleanly(at: ClusterBroker, topic: string): Promise<void> {
  const topicPartitions = [{ topic, partitions: [0] }];
  await (await client(at)).request(ElectLeaders, 2, { electionType: 1, topicPartitions, timeoutMs: 30_000 });
}

async function withTwoPartitions() {
  const kafka = await broker({ topics: [{ name: 'orders', partitions: 2 }] });
  for (const partition of [0, 1]) await kafka.produce('orders', { partition, value: 'tea' });
  return { kafka, ...(await consoleFor(kafka.bootstrapServers)) };
}

test('Abort refuses a later transaction than the one that the user saw', async () => {
  const { kafka, call, change } = await withTwoPartitions();
  const stock = new Kafka({ brokers: [kafka.bootstrapServers], logLevel: logLevel.NOTHING });
  const producer = stock.producer({ transactionalId: 'pay' });
  await producer.connect();
  const begin = async () => {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'orders', messages: [{ value: 'coffee' }] });
    const [seen] = await call('transactions', {});
    return { transaction, abort: () => change('planAbort', { id: 'pay', startMs: seen?.startMs ?? undefined }) };
  };
  const first = await begin();
  await first.transaction.commit();
  const second = await begin();
  await producer.disconnect();
  await expect(first.abort()).rejects.toThrow('pay has begun another one');
  await expect(second.abort()).resolves.toBe('Aborted pay.');
});

test('Empty deletes nothing while a partition has no leader', async () => {
  const { kafka, change } = await withTwoPartitions();
  kafka.addFault({ ...LEADERLESS, topic: 'orders' });
  await expect(change('planEmptyTopic', { topic: 'orders' })).rejects.toThrow('orders-1 has no leader');
  expect(await kafka.records('orders')).toHaveLength(2);
});

test('Empty says if it has deleted a part', async () => {
  const { kafka, change } = await withTwoPartitions();
  kafka.addFault({ api: 'DeleteRecords', partition: 1, error: 'UNKNOWN_SERVER_ERROR' });
  await expect(change('planEmptyTopic', { topic: 'orders' })).rejects.toThrow('emptied 1 of 2 partitions; orders-1');
});

test('the list of groups is incomplete while a coordinator is not available', async () => {
  const { kafka, call } = await withTwoPartitions();
  kafka.addFault({ api: 'ListGroups', answer: { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, groups: [] } });
  expect(await call('groupsGap', {})).toContain('groups can be missing');
});

test('the page of a topic needs only its leaders', async () => {
  cluster = await startCluster({ brokers: 2, topics: ['orders'] });
  const { call } = await consoleFor(cluster.bootstrapServers);
  const fault = cluster.addFault({ api: 'DescribeLogDirs', delay: '1 ms' });
  await call('topic', { topic: 'orders' });
  expect(fault.count).toBe(1);
});

test('Live says that records were deleted before it read them', async () => {
  const { kafka, call, change } = await withTwoPartitions();
  const { ranges: after } = await call('records', QUERY);
  await kafka.produce('orders', { partition: 1, value: 'unseen' });
  await change('planEmptyTopic', { topic: 'orders' });
  const { gaps } = await call('records', { ...QUERY, after });
  expect(gaps).toEqual(['Records were deleted before Live could show them']);
});

test('Send back tells a letter from an earlier one at its offset', async () => {
  cluster = await startCluster({ brokers: 2, topics: ['orders', 'dead'] });
  const { call } = await consoleFor(cluster.bootstrapServers);
  const next = cluster.brokers[0]!;
  const former = cluster.brokers[1]!;
  const letter = { value: 'tea', headers: { '__connect.errors.topic': 'orders' } };
  // Only the dead letters lose records.
  const topics = [
    {
      name: SENT_BACK_TOPIC,
      numPartitions: -1,
      replicationFactor: -1,
      configs: [],
      assignments: [{ partitionIndex: 0, brokerIds: [former.nodeId] }],
    },
  ];
  await (await client(former)).request(CreateTopics, 5, { topics, timeoutMs: 30_000 });
  await next.stop();
  await cluster.produce('dead', letter);
  const { rows: places } = await call('records', { ...QUERY, topic: 'dead' });
  expect(await call('sendBack', { topic: 'dead', places })).toMatchObject({ sent: [['orders', 1]] });
  await former.stop();
  await next.restart();
  await electUncleanly(next, 'dead');
  await former.restart();
  await cluster.produce('dead', letter);
  expect(await call('planSendBack', { topic: 'dead' })).toMatchObject({ sent: [['orders', 1]], repeats: [] });
  const { skipped } = await call('planSendBack', { topic: 'dead', places });
  expect(skipped).toEqual([['another record has replaced the selected one', 1]]);
});

test.each([
  ['an unclean', ['Partition 0 has lost its records from offset 1 on meanwhile'], 1],
  ['a clean', [], 2],
])('Live and Export continue after %s election with the gaps %j', async (_, gaps, count) => {
  cluster = await startCluster({ brokers: 2, records: { orders: ['kept'] } });
  const { call } = await consoleFor(cluster.bootstrapServers);
  const next = cluster.brokers[0]!;
  const former = cluster.brokers[1]!;
  await next.stop();
  await cluster.produce('orders', 'at risk');
  const { ranges } = await call('records', QUERY);
  if (gaps.length > 0) await former.stop();
  await next.restart();
  if (gaps.length === 0) await cluster.waitForReplicas().then(() => former.stop());
  await electUncleanly(next, 'orders');
  await cluster.produce('orders', 'new');
  const live = await call('records', { ...QUERY, after: ranges });
  expect(live).toMatchObject({ gaps, rows: [{ value: { text: 'new' } }] });
  expect(await call('exportRecords', { topic: 'orders', rest: ranges })).toMatchObject({ gaps, count });
});
