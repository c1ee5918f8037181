/**
 * The topics of the group and transaction coordinators: created when a client needs them, and again after a deletion.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import kafkajs from 'kafkajs';
import { ZERO_UUID } from '../../src/base/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import {
  DescribeConfigs,
  IncrementalAlterConfigs,
  InitProducerId,
  Metadata,
  OffsetCommit,
  OffsetFetch,
} from '../../src/wire/messages/index.ts';
import { broker, client, createTopic, findCoordinator } from '../support/broker.ts';

import type { WireClient } from '../support/wire-client.ts';

const TOPIC = 2;
const DYNAMIC_TOPIC_CONFIG = 1;

async function commit(wire: WireClient, groupId: string, offset: number): Promise<number | undefined> {
  const partitions = [{ partitionIndex: 0, committedOffset: offset, committedMetadata: '' }];
  const topics = [{ name: 'orders', partitions }];
  const answer = await wire.request(OffsetCommit, 9, { groupId, memberId: '', topics });
  return answer.topics[0]?.partitions[0]?.errorCode;
}

async function committed(wire: WireClient, groupId: string): Promise<number | undefined> {
  const topics = [{ name: 'orders', partitionIndexes: [0] }];
  const { groups } = await wire.request(OffsetFetch, 8, { groups: [{ groupId, topics }] });
  return groups[0]?.topics[0]?.partitions[0]?.committedOffset;
}

/** Returns the topic's partition count and own configs. */
async function described(wire: WireClient, name: string) {
  const { topics } = await wire.request(Metadata, 12, { topics: [{ name, topicId: ZERO_UUID }] });
  const resources = [{ resourceType: TOPIC, resourceName: name, configurationKeys: null }];
  const { results } = await wire.request(DescribeConfigs, 4, { resources });
  const own = results[0]?.configs.filter(({ configSource }) => configSource === DYNAMIC_TOPIC_CONFIG) ?? [];
  return {
    partitions: topics[0]?.partitions.length,
    isInternal: topics[0]?.isInternal,
    configs: Object.fromEntries(own.map((config) => [config.name, config.value])),
  };
}

/** The topics as Apache Kafka 4.3 creates them. */
const CREATED = {
  __consumer_offsets: {
    partitions: 50,
    isInternal: true,
    configs: { 'cleanup.policy': 'compact', 'compression.type': 'producer', 'segment.bytes': '104857600' },
  },
  __transaction_state: {
    partitions: 50,
    isInternal: true,
    configs: {
      'cleanup.policy': 'compact',
      'compression.type': 'uncompressed',
      'min.insync.replicas': '1',
      'segment.bytes': '104857600',
      'unclean.leader.election.enable': 'false',
    },
  },
} as const;

describe('the topics of coordinators', () => {
  test('do not exist before a client needs them', async () => {
    const wire = await client(await broker());
    const topics = async () => (await wire.request(Metadata, 12, { topics: null })).topics.map(({ name }) => name);
    expect(await topics()).toEqual([]);
    await createTopic(wire, 'orders');
    expect(await commit(wire, 'billing', 1)).toBe(ErrorCode.NOT_COORDINATOR);
    expect(
      (await wire.request(InitProducerId, 5, { transactionalId: 'app', transactionTimeoutMs: 1000 })).errorCode,
    ).toBe(ErrorCode.NOT_COORDINATOR);
    expect(await topics()).toEqual(['orders']);
  });

  test('are created by FindCoordinator, whose response is sent when the coordinator is available', async () => {
    const config = { 'offsets.topic.num.partitions': 50, 'transaction.state.log.num.partitions': 50 };
    const wire = await client(await broker({ config }));
    await createTopic(wire, 'orders');
    await findCoordinator(wire, 'group', 'billing');
    expect(await commit(wire, 'billing', 1)).toBe(ErrorCode.NONE);
    await findCoordinator(wire, 'transaction', 'app');
    expect(
      (await wire.request(InitProducerId, 5, { transactionalId: 'app', transactionTimeoutMs: 1000 })).errorCode,
    ).toBe(ErrorCode.NONE);
    for (const [name, topic] of Object.entries(CREATED)) expect(await described(wire, name)).toEqual(topic);
  });

  test('are created with the same configs by a Metadata request', async () => {
    const wire = await client(await broker({ strict: true }));
    const topics = Object.keys(CREATED).map((name) => ({ name, topicId: ZERO_UUID }));
    await wire.request(Metadata, 12, { topics, allowAutoTopicCreation: true });
    for (const [name, topic] of Object.entries(CREATED)) expect(await described(wire, name)).toEqual(topic);
  });

  test('are created again after a client has deleted all listed topics', async () => {
    const { bootstrapServers } = await broker();
    const kafka = new kafkajs.Kafka({ brokers: [bootstrapServers], logLevel: kafkajs.logLevel.NOTHING });
    const admin = kafka.admin();
    await admin.connect();
    const consume = async (topic: string): Promise<string | undefined> => {
      await admin.createTopics({ topics: [{ topic }] });
      const producer = kafka.producer();
      await producer.connect();
      await producer.send({ topic, messages: [{ value: topic }] });
      await producer.disconnect();
      const consumer = kafka.consumer({ groupId: 'readers' });
      await consumer.connect();
      await consumer.subscribe({ topic, fromBeginning: true });
      const value = await new Promise<string | undefined>((resolve, reject) => {
        const eachMessage = async ({ message }: kafkajs.EachMessagePayload): Promise<void> =>
          resolve(message.value?.toString());
        consumer.run({ eachMessage }).catch(reject);
      });
      await consumer.disconnect();
      return value;
    };
    try {
      expect(await consume('first')).toBe('first');
      const topics = await admin.listTopics();
      expect(topics).toContain('__consumer_offsets');
      await admin.deleteTopics({ topics });
      expect(await consume('second')).toBe('second');
    } finally {
      await admin.disconnect();
    }
  });
});

describe('offsets of groups', () => {
  /** Commits an offset, restarts the broker, and fetches the offset. */
  async function afterRestart(config: Record<string, string>, prepare?: (wire: WireClient) => Promise<void>) {
    const dataDir = mkdtempSync(join(tmpdir(), 'ottla-coordinators-'));
    try {
      const first = await broker({ dataDir, config: { 'offsets.topic.num.partitions': '1', ...config } });
      const wire = await client(first);
      await createTopic(wire, 'orders');
      await findCoordinator(wire, 'group', 'billing');
      await prepare?.(wire);
      expect(await commit(wire, 'billing', 7)).toBe(ErrorCode.NONE);
      await first.stop();
      const second = await broker({ dataDir });
      const next = await client(second);
      await findCoordinator(next, 'group', 'billing');
      expect(await committed(next, 'billing')).toBe(7);
      await second.stop();
    } finally {
      rmSync(dataDir, { recursive: true, force: true });
    }
  }

  test.each([1, 2, 3, 4])('survive a restart with offsets.topic.compression.codec=%d', (codec) =>
    afterRestart({ 'offsets.topic.compression.codec': String(codec) }),
  );

  test.each(['gzip', 'snappy', 'lz4', 'zstd'])('survive a restart with compression.type=%s on their topic', (type) =>
    afterRestart({}, async (wire) => {
      const configs = [{ name: 'compression.type', configOperation: 0, value: type }];
      const resources = [{ resourceType: TOPIC, resourceName: '__consumer_offsets', configs }];
      const { responses } = await wire.request(IncrementalAlterConfigs, 1, { resources, validateOnly: false });
      expect(responses[0]?.errorCode).toBe(ErrorCode.NONE);
    }),
  );
});

test.each([
  ['offsets.topic.replication.factor', '2', /is 2, but the cluster has 1 broker: __consumer_offsets cannot be created/],
  ['transaction.state.log.segment.bytes', '1048575', /__transaction_state cannot be created by the configs/],
])('a single node does not start with %s=%s, by which the topic could not be created', async (name, value, reason) => {
  await expect(broker({ config: { [name]: value } })).rejects.toThrow(reason);
});
