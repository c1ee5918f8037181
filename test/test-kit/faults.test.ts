import { describe, expect, test } from '@jest/globals';
import { RecordingLogger } from '../../src/base/index.ts';
import { Fetch, FindCoordinator, Metadata, OffsetCommit, Produce } from '../../src/wire/messages/index.ts';
import { batchOf, broker, client, fetchFrom, produceTo } from '../support/broker.ts';

const NOT_LEADER = 6;

describe('an error', () => {
  test('is returned without handling the request, as often as `times` allows', async () => {
    const started = await broker({ topics: ['orders'] });
    const wire = await client(started);
    const fault = started.addFault({ api: 'Produce', error: 'NOT_LEADER_OR_FOLLOWER', times: 2 });
    const codes = [];
    for (let i = 0; i < 3; i++) codes.push((await produceTo(wire, 'orders', batchOf(['coffee']))).errorCode);
    expect(codes).toEqual([NOT_LEADER, NOT_LEADER, 0]);
    expect(fault.count).toBe(2);
    expect(await started.records('orders')).toHaveLength(1);
  });

  test('can affect one partition, while records of the others are appended', async () => {
    const started = await broker({ topics: [{ name: 'orders', partitions: 2 }] });
    started.addFault({ topic: 'orders', partition: 1, error: 'NOT_LEADER_OR_FOLLOWER' });
    const wire = await client(started);
    const partitionData = [0, 1].map((index) => ({ index, records: batchOf(['coffee']) }));
    const { responses } = await wire.request(Produce, 9, {
      acks: -1,
      timeoutMs: 1_000,
      topicData: [{ name: 'orders', partitionData }],
    });
    const results = responses.flatMap(({ partitionResponses }) => partitionResponses);
    expect(results).toMatchObject([
      { index: 0, errorCode: 0 },
      { index: 1, errorCode: NOT_LEADER },
    ]);
    expect(await started.records('orders')).toMatchObject([{ partition: 0 }]);
  });

  test('in a Fetch or Metadata response affects only the selected topic', async () => {
    const started = await broker({ records: { orders: ['coffee'], other: ['tea'] } });
    started.addFault({ api: ['Fetch', 'Metadata'], topic: 'orders', error: 'LEADER_NOT_AVAILABLE' });
    const wire = await client(started);
    expect((await fetchFrom(wire, 'orders', 1, { maxWaitMs: 60_000 })).errorCode).toBe(5);
    expect((await fetchFrom(wire, 'other', 0)).errorCode).toBe(0);
    const request = { topics: [{ name: 'orders' }, { name: 'other' }], allowAutoTopicCreation: false };
    const { brokers, topics } = await wire.request(Metadata, 9, request);
    expect(brokers).toHaveLength(1);
    expect(Object.fromEntries(topics.map(({ name, errorCode }) => [name, errorCode]))).toEqual({ orders: 5, other: 0 });
  });

  test('in a Fetch response is returned even for a topic without new data, by name and by id', async () => {
    const started = await broker({ topics: ['orders'] });
    const wire = await client(started);
    const { topics } = await wire.request(Metadata, 12, { topics: [{ name: 'orders' }] });
    const topicId = topics[0]?.topicId ?? '';
    for (const [version, topic] of [
      [12, { topic: 'orders' }],
      [13, { topicId }],
    ] as const) {
      started.clearFaults();
      const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000 }];
      const session = { maxWaitMs: 0, minBytes: 1 };
      const request = { ...session, sessionEpoch: 0, topics: [{ ...topic, partitions }] };
      const { sessionId } = await wire.request(Fetch, version, request);
      started.addFault({ api: 'Fetch', topic: 'orders', error: 'NOT_LEADER_OR_FOLLOWER' });
      const { responses } = await wire.request(Fetch, version, { ...session, sessionId, sessionEpoch: 1, topics: [] });
      expect(responses).toMatchObject([{ ...topic, partitions: [{ partitionIndex: 0, errorCode: NOT_LEADER }] }]);
    }
  });

  test('can affect one group', async () => {
    const started = await broker({ topics: ['orders'], groups: { kitchen: { orders: 0 }, bar: { orders: 0 } } });
    started.addFault({ api: 'OffsetCommit', group: 'kitchen', error: 'REBALANCE_IN_PROGRESS' });
    const wire = await client(started);
    const commit = async (groupId: string): Promise<number | undefined> => {
      const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: '' }];
      const { topics } = await wire.request(OffsetCommit, 8, {
        groupId,
        memberId: '',
        topics: [{ name: 'orders', partitions }],
      });
      return topics[0]?.partitions[0]?.errorCode;
    };
    expect([await commit('kitchen'), await commit('bar')]).toEqual([27, 0]);
  });
});

describe('a connection', () => {
  test('is closed before or after the request is handled', async () => {
    const started = await broker({ topics: ['orders'] });
    started.addFault({ api: 'Produce', close: 'before', call: 1 });
    started.addFault({ api: 'Produce', close: 'after', call: 1 });
    for (const records of [0, 1]) {
      await expect(produceTo(await client(started), 'orders', batchOf(['coffee']))).rejects.toThrow('closed');
      expect(await started.records('orders')).toHaveLength(records);
    }
  });

  test('can receive only a part of the response', async () => {
    const started = await broker();
    started.addFault({ api: 'Metadata', truncate: 10 });
    const wire = await client(started);
    await expect(wire.request(Metadata, 9, { topics: [] })).rejects.toThrow('closed');
  });

  test('can receive no response, a late one or a custom one', async () => {
    const started = await broker();
    const silent = started.addFault({ clientId: 'test', answer: false, times: 1 });
    void (await client(started)).request(Metadata, 9, { topics: [] }).catch(() => {});
    await silent.wait();
    silent.remove();
    const request = { coordinatorKeys: ['kitchen'] };
    const answer = {
      coordinators: [{ key: 'kitchen', nodeId: 7, host: 'x', port: 1, errorCode: 0, errorMessage: null }],
    };
    started.addFault({ api: 'FindCoordinator', delay: 5, throttle: '2 s', answer });
    const reply = await (await client(started)).request(FindCoordinator, 4, request);
    expect(reply).toMatchObject({ ...answer, throttleTimeMs: 2_000 });
  });
});

test('an error with `handled` comes after the write was stored', async () => {
  const started = await broker({ topics: ['orders'] });
  started.addFault({ api: 'Produce', error: 'REQUEST_TIMED_OUT', handled: true });
  expect((await produceTo(await client(started), 'orders', batchOf(['coffee']))).errorCode).toBe(7);
  expect(await started.records('orders')).toHaveLength(1);
});

test('`corrupt` waits for a response with records, and changes only its checksum', async () => {
  const started = await broker({ topics: ['orders'] });
  const wire = await client(started);
  const fault = started.addFault({ api: 'Fetch', corrupt: true, times: 1 });
  await fetchFrom(wire, 'orders', 0);
  expect(fault.count).toBe(0);
  await started.produce('orders', 'coffee');
  const fetched = async (): Promise<number[]> => [...((await fetchFrom(wire, 'orders', 0)).records ?? [])];
  const [damaged, whole] = [await fetched(), await fetched()];
  expect([fault.count, whole.flatMap((byte, at) => (byte === damaged[at] ? [] : at))]).toEqual([1, [17]]);
});

test('a throttle time is refused for a response that has none', async () => {
  const started = await broker();
  expect(() => started.addFault({ api: 'SaslHandshake', throttle: '1 s' })).toThrow('has no throttle time');
});

test('a seeded probability chooses the same requests each time', async () => {
  const started = await broker({ topics: ['orders'] });
  const wire = await client(started);
  const failures = async (seed: number): Promise<string> => {
    started.clearFaults();
    started.addFault({ api: 'Produce', error: 'NOT_LEADER_OR_FOLLOWER', probability: 0.5, seed });
    let codes = '';
    for (let i = 0; i < 20; i++) codes += (await produceTo(wire, 'orders', batchOf(['x']))).errorCode;
    return codes;
  };
  const first = await failures(1);
  expect(first).toContain('6');
  expect(first).toContain('0');
  expect(await failures(1)).toBe(first);
  expect(await failures(2)).not.toBe(first);
});

test('a disk can fail, and works again after a reset', async () => {
  const started = await broker({ topics: ['orders'] });
  const fault = started.addFault({ disk: 'write', topic: 'orders' });
  expect((await produceTo(await client(started), 'orders', batchOf(['coffee']))).errorCode).not.toBe(0);
  expect(fault.count).toBeGreaterThan(0);
  await started.reset();
  expect((await produceTo(await client(started), 'orders', batchOf(['coffee']))).errorCode).toBe(0);
});

test('a disk fails only for the topic of the rule', async () => {
  const started = await broker({ topics: ['orders', 'orders-old'] });
  started.addFault({ disk: 'write', topic: 'orders' });
  const wire = await client(started);
  expect((await produceTo(wire, 'orders-old', batchOf(['coffee']))).errorCode).toBe(0);
});

test('a mistake in a rule is refused', async () => {
  const started = await broker();
  expect(() => started.addFault({ api: 'Prodce', error: 1 })).toThrow('Prodce is not an API');
  expect(() => started.addFault({ error: 'NOPE' })).toThrow('NOPE is not a Kafka error');
  expect(() => started.addFault({ api: 'Produce' })).toThrow('needs an effect');
  expect(() => started.addFault({ close: 'after', truncate: 3 })).toThrow('only one of close, truncate');
  expect(() => started.addFault({ delay: 'soon' })).toThrow('soon is not a duration');
  expect(() => started.addFault({ error: 1, probability: 50 })).toThrow('from 0 to 1');
  expect(() => started.addFault({ api: 'Metadata', answer: { brokrs: [] } })).toThrow('has no brokrs');
  expect(() => started.addFault({ error: 1, call: 0 })).toThrow('call is 0: it must be at least 1');
  expect(() => started.addFault({ disk: 'write', group: 'kitchen' })).toThrow('a disk fault does not support group');
  const misspelled = { tpoic: 'orders', error: 1 };
  expect(() => started.addFault(misspelled)).toThrow('a fault has no tpoic');
});

test.each([
  [{ partition: -1 }, 'partition is -1'],
  [{ partition: 1.5 }, 'partition is 1.5: it must be a whole number'],
  [{ topic: 'orders', partition: 3 }, 'selects partition 3 of orders, which has 3 partitions'],
  [{ api: 'Produce', version: 99 }, 'of Produce, not 99'],
  [{ version: 99 }, 'no API has all that the fault selects by'],
  [{ api: 'Fetch', group: 'kitchen' }, 'a fault with group selects no request of Fetch'],
  [{ api: 'BrokerHeartbeat' }, 'clients send no request of BrokerHeartbeat'],
  [{ probability: 0 }, 'would change nothing'],
])('a rule with %j can never match, and is refused', async (filter, message) => {
  const started = await broker({ topics: [{ name: 'orders', partitions: 3 }] });
  expect(() => started.addFault({ ...filter, delay: 1 })).toThrow(message);
});

test('a fault for a partition that its later topic lacks is named at the end of the test', async () => {
  const logger = new RecordingLogger();
  const started = await broker({ logger });
  started.addFault({ topic: 'orders', partition: 3, delay: 1 });
  await started.createTopics('orders');
  await started.clear();
  expect(JSON.stringify(logger)).toContain('selects partition 3 of orders, which has 1 partition');
});
