/** A fault reaches the requests that it selects, and its error has the place that Apache Kafka gives it. */
import { describe, expect, test } from '@jest/globals';
import { RecordingLogger } from '../../src/base/index.ts';
import type { TestBroker } from '../../src/test-kit/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { CreatePartitions, DeleteTopics, Fetch, Metadata, OffsetFetch } from '../../src/wire/messages/index.ts';
import { batchOf, broker, client, fetchFrom, produceTo } from '../support/broker.ts';
import { fetchResponse } from '../support/requests.ts';
import { until } from '../support/until.ts';

const withOffsets = (): Promise<TestBroker> =>
  broker({ records: { orders: ['coffee'], bills: ['3'] }, groups: { kitchen: { orders: 1, bills: 1 } } });
const topics = ['orders', 'bills'].map((name) => ({ name, partitionIndexes: [0] }));

describe('an error', () => {
  test('of the coordinator fails an OffsetFetch as a whole', async () => {
    const started = await withOffsets();
    started.addFault({ api: 'OffsetFetch', topic: 'orders', error: 'NOT_COORDINATOR' });
    const wire = await client(started);
    const [group, failed] = [{ groupId: 'kitchen', topics }, { errorCode: ErrorCode.NOT_COORDINATOR }];
    expect(await wire.request(OffsetFetch, 7, group)).toMatchObject(failed);
    expect(await wire.request(OffsetFetch, 8, { groups: [group] })).toMatchObject({ groups: [failed] });
  });

  test('of a partition leaves the other offsets of an OffsetFetch', async () => {
    const started = await withOffsets();
    started.addFault({ api: 'OffsetFetch', topic: 'orders', error: 'UNSTABLE_OFFSET_COMMIT' });
    const wire = await client(started);
    const group = { groupId: 'kitchen', topics };
    const expected = {
      errorCode: 0,
      topics: [
        { partitions: [{ errorCode: ErrorCode.UNSTABLE_OFFSET_COMMIT, committedOffset: -1 }] },
        { partitions: [{ errorCode: 0, committedOffset: 1 }] },
      ],
    };
    expect(await wire.request(OffsetFetch, 7, group)).toMatchObject(expected);
    expect(await wire.request(OffsetFetch, 8, { groups: [group] })).toMatchObject({ groups: [expected] });
  });

  test('for a topic, without an api, leaves the offsets of groups alone', async () => {
    const started = await withOffsets();
    const fault = started.addFault({ topic: 'orders', error: 'NOT_LEADER_OR_FOLLOWER' });
    await (await client(started)).request(OffsetFetch, 8, { groups: [{ groupId: 'kitchen', topics }] });
    expect(fault.count).toBe(0);
  });

  test('of the session fails a Fetch as a whole', async () => {
    const started = await withOffsets();
    started.addFault({ api: 'Fetch', error: 'FETCH_SESSION_ID_NOT_FOUND' });
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }];
    const request = { maxWaitMs: 0, minBytes: 1, topics: [{ topic: 'orders', partitions }] };
    const response = await (await client(started)).request(Fetch, 12, request);
    expect(response).toMatchObject({ errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND, responses: [] });
  });

  test('of one partition leaves the others in Metadata', async () => {
    const started = await broker({ topics: [{ name: 'orders', partitions: 2 }] });
    started.addFault({ api: 'Metadata', topic: 'orders', partition: 1, error: 'LEADER_NOT_AVAILABLE' });
    const response = await (await client(started)).request(Metadata, 9, { topics: [{ name: 'orders' }] });
    const partitions = [{ errorCode: 0 }, { errorCode: ErrorCode.LEADER_NOT_AVAILABLE, leaderId: -1 }];
    expect(response.topics).toMatchObject([{ errorCode: 0, partitions }]);
  });

  test('of one topic is in the responses to CreatePartitions and an older DeleteTopics', async () => {
    const started = await withOffsets();
    started.addFault({ topic: 'orders', error: 'POLICY_VIOLATION' });
    const wire = await client(started);
    const [topicNames, timeoutMs] = [['orders', 'bills'], 60_000];
    const results = [
      { name: 'bills', errorCode: 0 },
      { name: 'orders', errorCode: ErrorCode.POLICY_VIOLATION },
    ];
    const counts = topicNames.map((name) => ({ name, count: 2, assignments: null }));
    const request = { topics: counts, timeoutMs, validateOnly: false };
    expect(await wire.request(CreatePartitions, 1, request)).toMatchObject({ results });
    expect(await wire.request(DeleteTopics, 1, { topicNames, timeoutMs })).toMatchObject({ responses: results });
    expect(await started.records('orders')).toHaveLength(1);
  });

  test('that a function limits to one topic leaves requests without that topic alone', async () => {
    const started = await withOffsets();
    const fault = started.addFault(() => ({ topic: 'bills', error: 'NOT_LEADER_OR_FOLLOWER' }));
    const { errorCode } = await produceTo(await client(started), 'orders', batchOf(['tea']));
    expect([errorCode, fault.count]).toEqual([0, 0]);
  });
});

test.each([
  [{ api: 'Fetch', topic: 'orders', times: 1 }, false],
  [{ topic: 'orders' }, false],
  [{ topic: 'orders', times: 1 }, true],
  [{ api: 'Fetch', topic: 'bills' }, true],
])('after a new fault for %j, a waiting fetch of orders gets the next record: %s', async (filter, isDelivered) => {
  const started = await withOffsets();
  const wire = await client(started);
  await fetchFrom(wire, 'orders', 0);
  const waiting = fetchFrom(wire, 'orders', 1, { maxWaitMs: 600_000 });
  await until(() => started.requests().length === 2);
  started.addFault({ ...filter, error: 'NOT_LEADER_OR_FOLLOWER' });
  await started.produce('orders', 'tea');
  expect(Boolean((await waiting).records?.length)).toBe(isDelivered);
});

test.each([
  [{ api: 'Fetch', topic: 'orders', times: 1 }, ErrorCode.NOT_LEADER_OR_FOLLOWER],
  [{ topic: 'orders', times: 1 }, ErrorCode.NONE],
  [{ api: 'Fetch', topic: 'bills' }, ErrorCode.NONE],
])('after a new fault for %j, a delayed fetch of orders gets the error %d', async (filter, errorCode) => {
  const started = await withOffsets();
  started.addFault({
    api: 'Fetch',
    times: 1,
    delay: 1,
    throttle: 7,
    // The second fault begins right after this one has taken the request, so the length of the delay does not matter.
    when: () => {
      queueMicrotask(() => started.addFault({ ...filter, error: 'NOT_LEADER_OR_FOLLOWER' }));
      return true;
    },
  });
  expect(await fetchResponse(await client(started), 'orders', 0)).toMatchObject({
    throttleTimeMs: 7,
    responses: [{ partitions: [{ errorCode }] }],
  });
});

test.each([
  [{ api: ['Fetch', 'Heartbeat'], group: 'kitchen' }, true],
  [{ api: ['JoinGroup', 'Produce'], topic: 'orders' }, true],
  [{ api: 'ShareFetch', group: 'kitchen', topic: 'orders' }, false],
  [{ api: 'DescribeShareGroupOffsets', group: 'kitchen', topic: 'orders' }, false],
])('the filter %j gets a warning that it selects nothing of one API: %s', async (filter, isWarned) => {
  const logger = new RecordingLogger();
  (await broker({ logger, topics: ['orders'] })).addFault({ ...filter, close: 'before' });
  expect(JSON.stringify(logger.lines).includes('selects no request')).toBe(isWarned);
});
