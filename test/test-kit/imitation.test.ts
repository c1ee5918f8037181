import { describe, expect, test } from '@jest/globals';
import { decodeMessage, encodeRequestFrame } from '../../src/wire/index.ts';
import {
  ApiVersions,
  DescribeTopicPartitions,
  Fetch,
  FindCoordinator,
  IncrementalAlterConfigs,
  JoinGroup,
  Metadata,
} from '../../src/wire/messages/index.ts';
import { batchOf, broker, client, produceTo } from '../support/broker.ts';

const software = { clientSoftwareName: 'test', clientSoftwareVersion: '1' };
const UNSUPPORTED_VERSION = 35;
const UNKNOWN_TOPIC_OR_PARTITION = 3;
const COORDINATOR_NOT_AVAILABLE = 15;
const INVALID_REPLICATION_FACTOR = 38;

describe('before Kafka 4', () => {
  test('there are no configs of groups, and no topic configs of later releases', async () => {
    const wire = await client(await broker({ as: '2.8', topics: ['orders', 'bills'] }));
    const set = (resourceType: number, resourceName: string, name: string) => ({
      ...{ resourceType, resourceName },
      configs: [{ name, configOperation: 0, value: '50000' }],
    });
    const resources = [
      set(2, 'orders', 'retention.ms'),
      set(2, 'bills', 'message.timestamp.after.max.ms'),
      set(32, 'kitchen', 'consumer.session.timeout.ms'),
    ];
    const { responses } = await wire.request(IncrementalAlterConfigs, 1, { resources, validateOnly: false });
    expect(Object.fromEntries(responses.map(({ resourceName, errorCode }) => [resourceName, errorCode]))).toEqual({
      orders: 0,
      bills: 40,
      kitchen: 42,
    });
  });
});

describe('a broker that imitates an older release', () => {
  test('offers the APIs and versions that both releases support', async () => {
    const wire = await client(await broker({ as: '2.8' }));
    const { apiKeys, supportedFeatures, finalizedFeatures } = await wire.request(ApiVersions, 3, software);
    const offered = new Map(apiKeys.map(({ apiKey, minVersion, maxVersion }) => [apiKey, [minVersion, maxVersion]]));
    expect(offered.get(Fetch.request.apiKey)).toEqual([0, 12]);
    expect(offered.get(Metadata.request.apiKey)).toEqual([0, 11]);
    expect(offered.has(DescribeTopicPartitions.request.apiKey)).toBe(false);
    expect([...supportedFeatures, ...finalizedFeatures]).toEqual([]);
  });

  test('finalizes features up to the levels of that release', async () => {
    const wire = await client(await broker({ as: '3.9' }));
    const { finalizedFeatures } = await wire.request(ApiVersions, 4, software);
    expect(finalizedFeatures).toEqual([{ name: 'metadata.version', minVersionLevel: 21, maxVersionLevel: 21 }]);
  });

  test('offers features that a new cluster of that release does not use', async () => {
    const wire = await client(await broker({ as: '4.0' }));
    const { supportedFeatures, finalizedFeatures } = await wire.request(ApiVersions, 4, software);
    const name = 'eligible.leader.replicas.version';
    expect(supportedFeatures).toContainEqual({ name, minVersion: 0, maxVersion: 1 });
    expect(finalizedFeatures.map((feature) => feature.name)).not.toContain(name);
  });

  test('lets a client repeat ApiVersions with an earlier version before it signs in', async () => {
    const config = {
      listeners: 'SASL_PLAINTEXT://localhost:0',
      'inter.broker.listener.name': 'SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
    };
    const kafka = await broker({ as: '2.8', config });
    const wire = await client(kafka);
    wire.send(
      Buffer.concat(encodeRequestFrame(ApiVersions.request, 4, { correlationId: 7, clientId: 'test' }, software)),
    );
    await wire.frame();
    expect(await wire.request(ApiVersions, 3, software)).toMatchObject({ errorCode: 0 });
    expect(kafka.requests()[0]?.answer).toMatchObject({ errorCode: UNSUPPORTED_VERSION });
  });

  test('responds to a later version of ApiVersions with its supported versions', async () => {
    const wire = await client(await broker({ as: '2.8' }));
    const header = { correlationId: 7, clientId: 'test' };
    wire.send(Buffer.concat(encodeRequestFrame(ApiVersions.request, 4, header, software)));
    const answer = (await wire.frame()) ?? Buffer.alloc(0);
    expect(answer.readInt32BE(0)).toBe(7);
    expect(decodeMessage(ApiVersions.response, 0, answer.subarray(4))).toMatchObject({
      errorCode: UNSUPPORTED_VERSION,
      apiKeys: [{ apiKey: 18, minVersion: 0, maxVersion: 3 }],
    });
  });

  test('closes the connection on a later version of another API', async () => {
    const started = await broker({ as: '2.8', records: { orders: ['coffee'] } });
    const wire = await client(started);
    expect((await wire.request(Metadata, 11, { topics: [{ name: 'orders' }] })).topics).toHaveLength(1);
    await expect(wire.request(Metadata, 12, { topics: [{ name: 'orders' }] })).rejects.toThrow('closed the connection');
  });

  test('lacks no API or version of that release', async () => {
    expect((await broker({ as: '2.8' })).missing).toEqual([]);
    expect((await broker({ as: '4.0' })).missing).toEqual([]);
    expect((await broker()).missing).toEqual([]);
  });

  test('rejects an unknown release with a list of the known ones', async () => {
    await expect(broker({ config: { 'ottla.as': '2.7' } })).rejects.toThrow(
      'ottla.as is 2.7: it must be one of 2.8, 3.0',
    );
  });
});

describe('a strict broker', () => {
  test('returns UNKNOWN_TOPIC_OR_PARTITION to the request that creates a topic', async () => {
    const wire = await client(await broker({ strict: true }));
    const metadata = async () => (await wire.request(Metadata, 12, { topics: [{ name: 'orders' }] })).topics[0];
    expect(await metadata()).toMatchObject({ errorCode: UNKNOWN_TOPIC_OR_PARTITION, partitions: [] });
    expect(await metadata()).toMatchObject({ errorCode: 0, partitions: [{ leaderId: 1 }] });
  });

  test('hides the reason why a missing topic cannot be created', async () => {
    const config = { 'default.replication.factor': '2' };
    const errors = [false, true].map(async (strict) => {
      const wire = await client(await broker({ strict, config }));
      return (await wire.request(Metadata, 12, { topics: [{ name: 'orders' }] })).topics[0]?.errorCode;
    });
    expect(await Promise.all(errors)).toEqual([INVALID_REPLICATION_FACTOR, UNKNOWN_TOPIC_OR_PARTITION]);
  });

  test('returns COORDINATOR_NOT_AVAILABLE to the first FindCoordinator request', async () => {
    const wire = await client(await broker({ strict: true }));
    const first = await wire.request(FindCoordinator, 4, { coordinatorKeys: ['kitchen'] });
    expect(first).toMatchObject({ coordinators: [{ key: 'kitchen', errorCode: COORDINATOR_NOT_AVAILABLE }] });
    expect(await wire.request(FindCoordinator, 3, { key: 'kitchen' })).toMatchObject({ errorCode: 0, nodeId: 1 });
  });

  test('accepts subscriptions of kafka-go, which have version 1 but end like version 0', async () => {
    const wire = await client(await broker({ strict: true }));
    await wire.request(FindCoordinator, 3, { key: 'kitchen' });
    const topics = Buffer.concat([Buffer.from('000000010006', 'hex'), Buffer.from('orders')]);
    const metadata = Buffer.concat([Buffer.from('0001', 'hex'), topics, Buffer.from('ffffffff', 'hex')]);
    const answer = await wire.request(JoinGroup, 3, {
      groupId: 'kitchen',
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 10_000,
      memberId: '',
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata }],
    });
    expect(answer).toMatchObject({ errorCode: 0, generationId: 1, protocolName: 'range' });
  });

  test('can imitate an older release at the same time', async () => {
    const wire = await client(await broker({ strict: true, as: '3.0', topics: ['orders'] }));
    expect((await produceTo(wire, 'orders', batchOf(['coffee']))).errorCode).toBe(0);
    const { topics } = await wire.request(Metadata, 11, { topics: [{ name: 'tea' }] });
    expect(topics).toMatchObject([{ errorCode: UNKNOWN_TOPIC_OR_PARTITION }]);
    await expect(wire.request(Metadata, 12, { topics: [] })).rejects.toThrow('closed the connection');
  });
});
