/** Kafka's names of metrics, lag as time, throttling, and the metrics of replication and the controller. */
import { describe, expect, test } from '@jest/globals';
import { MemoryFileSystem } from '../../src/base/index.ts';
import {
  AlterClientQuotas,
  ConsumerGroupHeartbeat,
  CreateTopics,
  DeleteRecords,
  OffsetCommit,
} from '../../src/wire/messages/index.ts';
import { batchOf, broker, client, createTopic, findCoordinator, produceTo } from '../support/broker.ts';
import { getPage, parsePage } from '../support/metrics-page.ts';
import { controller, member } from '../support/quorum.ts';
import { eventually } from '../support/until.ts';
import type { WireClient } from '../support/wire-client.ts';
import { Kafka, logLevel } from 'kafkajs';

const OWN_NAMES = { 'ottla.metrics.listener': '127.0.0.1:0' };
const BOTH_NAMES = { ...OWN_NAMES, 'ottla.metrics.kafka.names': 'true' };
const HOUR_MS = 3_600_000;

interface Shown {
  readonly metricsPort: number | undefined;
}

/** The values by name and labels. Throws if two brokers report a series of kafka-exporter. */
async function scrape(...brokers: readonly Shown[]): Promise<Record<string, number>> {
  const sums: Record<string, number> = {};
  for (const { metricsPort } of brokers)
    for (const { samples } of parsePage((await getPage(metricsPort, '/metrics')).body).values())
      for (const [series, value] of samples) {
        if (/^kafka_(topic|consumergroup|brokers)/.test(series) && series in sums) throw new Error(`twice: ${series}`);
        sums[series] = (sums[series] ?? 0) + value;
      }
  return sums;
}

async function commit(wire: WireClient, topic: string, committedOffset: number): Promise<void> {
  const topics = [{ name: topic, partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] }];
  await eventually(async () => {
    await findCoordinator(wire, 'group', 'billing');
    const response = await wire.request(OffsetCommit, 8, { groupId: 'billing', memberId: '', topics });
    expect(response.topics[0]?.partitions[0]?.errorCode).toBe(0);
  });
}

async function place(wire: WireClient, name: string, brokerIds: number[], configs: Record<string, string> = {}) {
  const topic = {
    name,
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [{ partitionIndex: 0, brokerIds }],
    configs: Object.entries(configs).map(([config, value]) => ({ name: config, value })),
  };
  const { topics } = await wire.request(CreateTopics, 7, { topics: [topic], timeoutMs: 10_000 });
  expect(topics[0]?.errorCode).toBe(0);
}

const writeAt = (wire: WireClient, topic: string, timestampMs: number) =>
  eventually(async () => {
    const records = [{ offset: 0, timestampMs, key: null, value: Buffer.from('x'), headers: [] }];
    expect((await produceTo(wire, topic, batchOf([], { records }))).errorCode).toBe(0);
  });

const ORDERS = '{topic="orders",partition="0"}';
const LAG_SECONDS = 'ottla_group_lag_seconds{group="billing",topic="orders",partition="0"}';

describe("Kafka's names", () => {
  test('are off by default', async () => {
    const series = Object.keys(await scrape(await broker({ config: OWN_NAMES })));
    expect(series.filter((name) => name.startsWith('kafka_'))).toEqual([]);
  });

  test('have the values that Kafka and kafka-exporter would have', async () => {
    const started = await broker({ config: BOTH_NAMES });
    const wire = await client(started);
    await createTopic(wire, 'orders', 2, { 'max.message.bytes': '200', 'cleanup.policy': 'compact' });
    const batch = batchOf([
      ['a', '1'],
      ['b', '2'],
      ['c', '3'],
    ]);
    await produceTo(wire, 'orders', Buffer.from(batch));
    await produceTo(wire, 'orders', batchOf([['too large', 'x'.repeat(300)]]));
    await produceTo(wire, 'orders', batchOf(['without a key']));
    await commit(wire, 'orders', 1);
    expect(await scrape(started)).toMatchObject({
      'kafka_server_brokertopicmetrics_bytesin_total{topic="orders"}': batch.length,
      'kafka_server_brokertopicmetrics_messagesin_total{topic="orders"}': 3,
      'kafka_server_brokertopicmetrics_totalproducerequests_total{topic="orders"}': 3,
      'kafka_server_brokertopicmetrics_failedproducerequests_total{topic="orders"}': 1,
      'kafka_network_requestmetrics_requests_total{request="Produce",version="9"}': 3,
      'kafka_server_socket_server_metrics_connection_count{listener="PLAINTEXT",networkProcessor="0"}': 1,
      kafka_controller_kafkacontroller_activecontrollercount: 1,
      kafka_controller_kafkacontroller_offlinepartitionscount: 0,
      [`kafka_log_log_size${ORDERS}`]: batch.length,
      [`kafka_cluster_partition_atminisr${ORDERS}`]: 1,
      [`kafka_topic_partition_current_offset${ORDERS}`]: 3,
      'kafka_topic_partitions{topic="orders"}': 2,
      'kafka_consumergroup_lag{consumergroup="billing",topic="orders",partition="0"}': 2,
      'kafka_consumergroup_lag_sum{consumergroup="billing",topic="orders"}': 2,
      'kafka_consumergroup_members{consumergroup="billing"}': 0,
      'ottla_topic_records_in_total{topic="orders"}': 3,
    });
  });

  test.each([
    [{}, 2_100],
    [{ 'ottla.metrics.max.series': '7' }, 7],
    [{ 'ottla.metrics.per.partition': 'false' }, 0],
  ])('with %j cover %i of 2,100 partitions', async (config, expected) => {
    const started = await broker({ config: { ...BOTH_NAMES, ...config } });
    await createTopic(await client(started), 'orders', 2_100);
    const series = Object.keys(await scrape(started));
    expect(series.filter((name) => name.startsWith('kafka_topic_partition_replicas{')).length).toBe(expected);
  });
});

describe('lag as time', () => {
  test('is the age of the first record that the group has not committed', async () => {
    const started = await broker({ config: OWN_NAMES });
    const wire = await client(started);
    await createTopic(wire, 'orders');
    for (const hours of [5, 3]) await writeAt(wire, 'orders', Date.now() - hours * HOUR_MS);
    const hours = [];
    for (const offset of [0, 1, 2]) {
      await commit(wire, 'orders', offset);
      hours.push(Math.round(((await scrape(started))[LAG_SECONDS] ?? NaN) / 3_600));
    }
    expect(hours).toEqual([5, 3, 0]);
  });

  test('is 0 if only a transaction marker follows', async () => {
    const started = await broker({ config: OWN_NAMES });
    const wire = await client(started);
    await createTopic(wire, 'orders');
    const kafka = new Kafka({ brokers: [started.bootstrapServers], logLevel: logLevel.NOTHING });
    const producer = kafka.producer({ transactionalId: 'shop' });
    await producer.connect();
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'orders', messages: [{ value: 'one' }] });
    await transaction.commit();
    await producer.disconnect();
    await commit(wire, 'orders', 1);
    await eventually(async () => {
      expect(await scrape(started)).toMatchObject({ [LAG_SECONDS.replace('_seconds', '')]: 1, [LAG_SECONDS]: 0 });
    });
  });
});

test('counts throttled requests by quota', async () => {
  const started = await broker({ config: OWN_NAMES });
  const wire = await client(started);
  await createTopic(wire, 'orders');
  const ops = [{ key: 'producer_byte_rate', value: 10, remove: false }];
  const entries = [{ entity: [{ entityType: 'client-id', entityName: null }], ops }];
  await wire.request(AlterClientQuotas, 1, { entries, validateOnly: false });
  await produceTo(wire, 'orders', batchOf(['x'.repeat(5_000)]));
  const values = await scrape(started);
  expect(values['ottla_throttled_requests_total{quota="producer_byte_rate"}']).toBe(1);
  expect(values['ottla_throttle_seconds_total{quota="producer_byte_rate"}']).toBeGreaterThan(1);
});

describe('in a cluster', () => {
  const configs = { ...BOTH_NAMES, 'offsets.topic.replication.factor': '1', 'offsets.topic.num.partitions': '1' };

  test('one broker reports the controller, each partition and each lag', async () => {
    const quorum = await controller();
    const first = await member(1, quorum, { configs });
    const wire = await client(first);
    await eventually(() => findCoordinator(wire, 'group', 'billing'));
    const second = await member(2, quorum, { configs });
    await place(wire, 'orders', [2, 1]);
    await writeAt(await client(second), 'orders', Date.now() - 2 * HOUR_MS);
    await commit(wire, 'orders', 0);
    await eventually(async () => {
      const values = await scrape(first.broker, second.broker);
      expect(values).toMatchObject({
        ottla_active_controller: 1,
        kafka_controller_kafkacontroller_activecontrollercount: 1,
        kafka_controller_kafkacontroller_globaltopiccount: 2,
        kafka_brokers: 2,
        [`kafka_topic_partition_in_sync_replica${ORDERS}`]: 2,
        'kafka_consumergroup_lag_sum{consumergroup="billing",topic="orders"}': 1,
      });
      expect(Math.round((values[LAG_SECONDS] ?? NaN) / 3_600)).toBe(2);
    });
  });

  test.each([1, 2])('members without a commit show the records of a partition on broker %i', async (leader) => {
    const quorum = await controller();
    const options = { configs: { ...configs, 'group.initial.rebalance.delay.ms': '0' } };
    const first = await member(1, quorum, options);
    const wire = await client(first);
    await eventually(() => findCoordinator(wire, 'group', 'billing'));
    const second = await member(2, quorum, options);
    await place(wire, 'orders', [leader]);
    const toLeader = await client(leader === 1 ? first : second);
    for (let count = 0; count < 3; count++) await writeAt(toLeader, 'orders', Date.now());
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: 1 }] }];
    await toLeader.request(DeleteRecords, 2, { topics, timeoutMs: 10_000 });
    const kafka = new Kafka({ brokers: [`127.0.0.1:${first.port}`], logLevel: logLevel.NOTHING });
    const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 50 });
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    await consumer.run({ autoCommit: false, eachMessage: async () => {} });
    await wire.request(ConsumerGroupHeartbeat, 1, {
      ...{ groupId: 'modern', memberId: 'a', memberEpoch: 0, rebalanceTimeoutMs: 60_000 },
      ...{ subscribedTopicNames: ['orders'], topicPartitions: [] },
    });
    const series = (group: string) => `ottla_group_uncommitted_records{group="${group}",topic="orders",partition="0"}`;
    await eventually(async () => {
      expect(await scrape(first.broker)).toMatchObject({ [series('billing')]: 2, [series('modern')]: 2 });
    });
    await consumer.commitOffsets([{ topic: 'orders', partition: 0, offset: '2' }]);
    expect(Object.keys(await scrape(first.broker))).not.toContain(series('billing'));
    await consumer.disconnect();
  });

  test('counts shrinks and expansions of the ISR, and unclean elections', async () => {
    const quorum = await controller();
    const fs = new MemoryFileSystem();
    const first = await member(1, quorum, { configs });
    let second = await member(2, quorum, { configs, fs });
    await place(await client(first), 'orders', [1, 2], { 'unclean.leader.election.enable': 'true' });
    const SHRINKS = 'ottla_isr_shrinks_total{cause="broker_left"}';
    const shows = (shown: Shown, expected: Record<string, number>) =>
      eventually(async () => expect(await scrape(shown)).toMatchObject(expected));
    await second.broker.close();
    await shows(first.broker, { [SHRINKS]: 1, ottla_isr_expansions_total: 0 });
    second = await member(2, quorum, { configs, fs });
    await shows(first.broker, { [SHRINKS]: 1, ottla_isr_expansions_total: 1, ottla_unclean_elections_total: 0 });
    await second.broker.close();
    await first.broker.close();
    second = await member(2, quorum, { configs, fs });
    await shows(second.broker, { ottla_unclean_elections_total: 1 });
    expect((await getPage(second.broker.metricsPort, '/ready')).status).toBe(200);
  });

  test('nothing is green without a controller', async () => {
    const quorum = await controller();
    const { broker: alone } = await member(1, quorum, { configs });
    expect((await getPage(alone.metricsPort, '/ready')).status).toBe(200);
    await quorum.close();
    await eventually(async () => {
      const { status, body } = await getPage(alone.metricsPort, '/health');
      expect([status, body]).toEqual([503, expect.stringMatching(/"degraded".*no active controller/)]);
    });
    const values = await scrape(alone);
    expect(values).toMatchObject({ ottla_healthy: 0, ottla_has_controller: 0, ottla_active_controller: 0 });
    const guesses = /offline_?partitions|under_?replicated|under_?min_?isr|^\w+_brokers\b/;
    expect(Object.keys(values).filter((name) => guesses.test(name))).toEqual([]);
    expect((await getPage(alone.metricsPort, '/ready')).status).toBe(200);
    await alone.close({ handsOver: false });
  });
});
