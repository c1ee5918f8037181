import { describe, expect, test } from '@jest/globals';
import { ZERO_UUID } from '../base/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { AlterClientQuotas, CreateTopics, DeleteTopics, Fetch, Heartbeat, Metadata } from '../wire/messages/index.ts';
import { batchOf, broker, client, createTopic, fetchFrom, produceTo } from '../../test/support/broker.ts';
import { fetchResponse } from '../../test/support/requests.ts';
import type { WireClient } from '../../test/support/wire-client.ts';

const RECORD = 'x'.repeat(20_000);

async function limit(wire: WireClient, key: string, value: number, clientId: string | null = null): Promise<void> {
  const entity = [{ entityType: 'client-id', entityName: clientId }];
  const { entries } = await wire.request(AlterClientQuotas, 1, {
    entries: [{ entity, ops: [{ key, value, remove: false }] }],
    validateOnly: false,
  });
  expect(entries).toMatchObject([{ errorCode: 0 }]);
}

describe('a client above its quota', () => {
  test('of bytes produced gets its response at once, and its next request is read only after the throttle time', async () => {
    const wire = await client(await broker());
    await createTopic(wire, 'orders');
    // 20 kB are 2 kB/s over the last 10 s: 1 % too much.
    await limit(wire, 'producer_byte_rate', 1_980);
    expect(await produceTo(wire, 'orders', batchOf([RECORD]))).toMatchObject({ errorCode: 0 });
    const startMs = performance.now();
    await wire.request(Heartbeat, 4, { groupId: 'g', generationId: 1, memberId: 'm' });
    expect(performance.now() - startMs).toBeGreaterThan(50);
  });

  test('of bytes produced gets no pipelined request handled during the throttle time', async () => {
    // The response waits for the sync, as it would for followers.
    const started = await broker({ topics: ['orders'], config: { 'log.flush.interval.messages': 1 } });
    const wire = await client(started);
    for (let i = 0; i < 100; i++) await produceTo(wire, 'orders', batchOf(['before the quota']));
    await limit(wire, 'producer_byte_rate', 1);
    await Promise.race(Array.from({ length: 5 }, () => produceTo(wire, 'orders', batchOf(['x'.repeat(1_000)]))));
    expect(await started.records('orders')).toHaveLength(101);
  });

  test('of request time gets one Produce request handled after each pause', async () => {
    const config = { 'log.flush.interval.messages': 1, 'quota.window.size.seconds': 600 };
    const started = await broker({ topics: ['orders'], config });
    const [first, wire] = [await client(started), await client(started)];
    for (let i = 0; i < 100; i++) await produceTo(wire, 'orders', batchOf(['before the quota']));
    await limit(first, 'request_percentage', 1e-12);
    await produceTo(await client(started), 'orders', batchOf(['exceeds the quota']));
    await Promise.race(Array.from({ length: 5 }, () => produceTo(wire, 'orders', batchOf(['x']))));
    expect(await started.records('orders')).toHaveLength(102);
  });

  test('of bytes fetched gets a response without records and a throttle time; these records do not count', async () => {
    const wire = await client(await broker());
    await createTopic(wire, 'orders');
    await produceTo(wire, 'orders', batchOf([RECORD]));
    await limit(wire, 'consumer_byte_rate', 1_990);
    const { throttleTimeMs, responses } = await fetchResponse(wire, 'orders', 0);
    expect(responses).toEqual([]);
    expect(throttleTimeMs).toBeGreaterThan(0);
    await limit(wire, 'consumer_byte_rate', 1_000_000);
    expect((await fetchFrom(wire, 'orders', 0)).records?.length).toBeGreaterThan(20_000);
  });

  test('of bytes fetched still gets the error for an unknown session', async () => {
    const wire = await client(await broker());
    await createTopic(wire, 'orders');
    await limit(wire, 'consumer_byte_rate', 1);
    const request = { maxWaitMs: 0, minBytes: 0, sessionId: 7, sessionEpoch: 1, topics: [], forgottenTopicsData: [] };
    const { errorCode, throttleTimeMs } = await wire.request(Fetch, 12, request);
    expect(errorCode).toBe(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
    expect(throttleTimeMs).toBeGreaterThan(0);
  });

  test('of partitions created gets an error, and its next request is read when the client is within the quota', async () => {
    const wire = await client(await broker());
    await limit(wire, 'controller_mutation_rate', 10);
    const create = async (name: string, numPartitions: number) => {
      const topics = [{ name, numPartitions, replicationFactor: 1, assignments: [], configs: [] }];
      return wire.request(CreateTopics, 7, { topics, timeoutMs: 1_000, validateOnly: false });
    };
    expect(await create('orders', 120)).toMatchObject({ throttleTimeMs: 0, topics: [{ errorCode: 0 }] });
    const { throttleTimeMs, topics } = await create('more', 1);
    expect(topics).toMatchObject([{ errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED }]);
    expect(throttleTimeMs).toBeGreaterThan(0);
    expect(await create('more', 1)).toMatchObject({ throttleTimeMs: 0, topics: [{ errorCode: 0 }] });
  });

  test('of partitions created can delete topics by a version without this error, and is throttled', async () => {
    const wire = await client(await broker());
    await limit(wire, 'controller_mutation_rate', 10);
    await createTopic(wire, 'orders', 120);
    const request = { topics: [], topicNames: ['orders'], timeoutMs: 1_000 };
    const { throttleTimeMs, responses } = await wire.request(DeleteTopics, 2, request);
    expect(responses).toMatchObject([{ errorCode: 0 }]);
    expect(throttleTimeMs).toBeGreaterThan(0);
  });

  test('of partitions created cannot create missing topics by Metadata', async () => {
    const wire = await client(await broker());
    await limit(wire, 'controller_mutation_rate', 1);
    await createTopic(wire, 'orders', 100);
    const request = { topics: [{ name: 'missing', topicId: ZERO_UUID }], allowAutoTopicCreation: true };
    const { topics } = await wire.request(Metadata, 12, request);
    expect(topics).toMatchObject([{ errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }]);
  });
});

test.each(['127.0.0.1', 'localhost'])(
  'connections from %s are closed if they exceed its connection_creation_rate',
  async (entityName) => {
    const started = await broker();
    const wire = await client(started);
    const entity = [{ entityType: 'ip', entityName }];
    const ops = [{ key: 'connection_creation_rate', value: 1, remove: false }];
    const { entries } = await wire.request(AlterClientQuotas, 1, { entries: [{ entity, ops }], validateOnly: false });
    expect(entries).toMatchObject([{ errorCode: 0 }]);
    let isClosed = false;
    for (let count = 0; !isClosed && count < 1_000; count++) {
      const connection = await client(started);
      void connection.closed.then(() => (isClosed = true));
      await wire.request(Heartbeat, 4, { groupId: 'g', generationId: 1, memberId: 'm' });
      // The broker closes a refused connection a second later.
      await new Promise((next) => setTimeout(next, 5));
    }
    expect(isClosed).toBe(true);
  },
);
