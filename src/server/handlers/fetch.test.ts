import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import {
  batchOf,
  broker,
  client,
  createTopic,
  deleteTopic,
  fetchFrom,
  produceTo,
} from '../../../test/support/broker.ts';
import { ErrorCode } from '../../wire/index.ts';
import { DeleteRecords, Fetch } from '../../wire/messages/index.ts';
import { recordsOf, scanBatches } from '../../wire/records/index.ts';

const valuesOf = (records: Buffer | null): string[] =>
  scanBatches(records ?? Buffer.alloc(0)).batches.flatMap((batch) =>
    recordsOf(batch, { maxBytes: 1 << 20 }).map(({ value }) => String(value)),
  );

describe('Fetch', () => {
  test.each([4, 5, 6, 7, 8, 9, 10, 11, 12])('v%d reads from an offset to the high watermark', async (version) => {
    const wire = await client(await broker());
    await createTopic(wire, 'orders');
    for (const value of ['a', 'b', 'c']) await produceTo(wire, 'orders', batchOf([value]));
    const answer = await fetchFrom(wire, 'orders', 1, { version });
    expect(valuesOf(answer.records)).toEqual(['b', 'c']);
    expect(answer).toMatchObject({
      errorCode: 0,
      highWatermark: 3,
      lastStableOffset: 3,
      logStartOffset: version >= 5 ? 0 : -1,
    });
  });

  test.each([13, 14, 15, 16, 17, 18])('v%d names topics by id; an unknown id is UNKNOWN_TOPIC_ID', async (version) => {
    const wire = await client(await broker());
    const topicId = await createTopic(wire, 'orders');
    await produceTo(wire, 'orders', batchOf(['a']));
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }];
    const { responses } = await wire.request(Fetch, version, {
      maxWaitMs: 0,
      minBytes: 1,
      topics: [
        { topicId, partitions },
        { topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partitions },
      ],
      forgottenTopicsData: [],
    });
    expect(
      responses.map(({ partitions: [partition] }) => [partition?.errorCode, valuesOf(partition?.records ?? null)]),
    ).toEqual([
      [ErrorCode.NONE, ['a']],
      [ErrorCode.UNKNOWN_TOPIC_ID, []],
    ]);
  });

  test('returns the complete batch that contains the offset, even above the size limits', async () => {
    const wire = await client(await broker());
    await createTopic(wire, 'orders');
    await produceTo(wire, 'orders', batchOf(['a', 'b', 'c']));
    const { records } = await fetchFrom(wire, 'orders', 1, { maxBytes: 1, partitionMaxBytes: 1 });
    expect(valuesOf(records)).toEqual(['a', 'b', 'c']);
  });

  test('an offset outside the log returns OFFSET_OUT_OF_RANGE immediately', async () => {
    const wire = await client(await broker());
    await createTopic(wire, 'orders');
    expect(await fetchFrom(wire, 'orders', 1, { maxWaitMs: 60_000 })).toMatchObject({
      errorCode: ErrorCode.OFFSET_OUT_OF_RANGE,
      highWatermark: -1,
    });
  });

  test('an append completes a waiting fetch', async () => {
    const started = await broker();
    const reader = await client(started);
    const writer = await client(started);
    await createTopic(writer, 'orders');
    const waiting = fetchFrom(reader, 'orders', 0, { maxWaitMs: 60_000 });
    await produceTo(writer, 'orders', batchOf(['a']));
    expect(valuesOf((await waiting).records)).toEqual(['a']);
  });

  test('waits until minBytes are available', async () => {
    const started = await broker();
    const reader = await client(started);
    const writer = await client(started);
    await createTopic(writer, 'orders');
    const size = batchOf(['a']).length;
    const waiting = fetchFrom(reader, 'orders', 0, { maxWaitMs: 60_000, minBytes: 2 * size });
    await produceTo(writer, 'orders', batchOf(['a']));
    await produceTo(writer, 'orders', batchOf(['b']));
    expect(valuesOf((await waiting).records)).toEqual(['a', 'b']);
  });

  test.each([
    ['the response may contain', { maxBytes: 100 }],
    ['a partition may return', { partitionMaxBytes: 100 }],
  ])('does not wait for more than %s', async (_what, limit) => {
    const wire = await client(await broker());
    await createTopic(wire, 'orders');
    for (const value of ['a', 'b']) await produceTo(wire, 'orders', batchOf([value]));
    const answer = fetchFrom(wire, 'orders', 0, { maxWaitMs: 60_000, minBytes: 100_000, ...limit });
    expect(valuesOf((await answer).records)).toEqual(['a']);
  });

  test('does not wait if the first batch of the next segment does not fit', async () => {
    const wire = await client(await broker({ config: { 'log.index.size.max.bytes': '12' } }));
    await createTopic(wire, 'orders');
    for (const value of ['a', 'b']) await produceTo(wire, 'orders', batchOf([value]));
    const answer = fetchFrom(wire, 'orders', 0, { maxWaitMs: 60_000, minBytes: 100, partitionMaxBytes: 100 });
    expect(valuesOf((await answer).records)).toEqual(['a']);
  });

  test('does not wait if the batch of a later partition does not fit', async () => {
    const wire = await client(await broker());
    const topics = ['a', 'b'].map((topic) => ({
      topic,
      partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 100 }],
    }));
    for (const { topic } of topics) {
      await createTopic(wire, topic);
      await produceTo(wire, topic, batchOf([topic]));
    }
    const { responses } = await wire.request(Fetch, 12, { maxWaitMs: 60_000, minBytes: 100, maxBytes: 100, topics });
    expect(responses.map(({ partitions }) => valuesOf(partitions[0]?.records ?? null))).toEqual([['a'], []]);
  });

  test('returns an empty response after maxWaitMs', async () => {
    const wire = await client(await broker());
    await createTopic(wire, 'orders');
    expect(await fetchFrom(wire, 'orders', 0, { maxWaitMs: 20 })).toMatchObject({
      errorCode: 0,
      highWatermark: 0,
      records: Buffer.alloc(0),
    });
  });

  test('deleting the topic completes a waiting fetch', async () => {
    const started = await broker();
    const reader = await client(started);
    const writer = await client(started);
    await createTopic(writer, 'orders');
    const waiting = fetchFrom(reader, 'orders', 0, { maxWaitMs: 60_000 });
    await deleteTopic(writer, 'orders');
    expect(await waiting).toMatchObject({
      errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      abortedTransactions: null,
    });
  });

  test("a client whose leader epoch is older or newer than the broker's gets an error", async () => {
    const wire = await client(await broker());
    await createTopic(wire, 'orders');
    expect((await fetchFrom(wire, 'orders', 0, { currentLeaderEpoch: 0 })).errorCode).toBe(ErrorCode.NONE);
    expect((await fetchFrom(wire, 'orders', 0, { currentLeaderEpoch: 7 })).errorCode).toBe(
      ErrorCode.UNKNOWN_LEADER_EPOCH,
    );
  });

  test('fills the rest of the limit with the start of the next batch', async () => {
    const wire = await client(await broker());
    await createTopic(wire, 'orders');
    for (const value of ['a', 'b']) await produceTo(wire, 'orders', batchOf([value]));
    const size = batchOf(['a']).length;
    const { records } = await fetchFrom(wire, 'orders', 0, { maxBytes: size + 7 });
    expect([records?.length, valuesOf(records)]).toEqual([size + 7, ['a']]);
  });

  test('a negative limit returns UNKNOWN_SERVER_ERROR if there are records to read', async () => {
    const wire = await client(await broker());
    await createTopic(wire, 'orders');
    await produceTo(wire, 'orders', batchOf(['a']));
    const refused = { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, highWatermark: -1 };
    expect(await fetchFrom(wire, 'orders', 0, { maxBytes: -1 })).toMatchObject(refused);
    expect(await fetchFrom(wire, 'orders', 0, { partitionMaxBytes: -1 })).toMatchObject(refused);
    expect(await fetchFrom(wire, 'orders', 1, { maxBytes: -1 })).toMatchObject({ errorCode: 0, highWatermark: 1 });
  });

  test.each([
    ['an invalid isolation level', { isolationLevel: 7 }],
    ['an invalid session id', { sessionId: 2 ** 31 - 1, sessionEpoch: -1 }],
  ])('%s returns UNKNOWN_SERVER_ERROR for the request, and until v12 for each partition', async (_what, wrong) => {
    const wire = await client(await broker());
    const topicId = await createTopic(wire, 'orders');
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }];
    const fetch = (version: number, topic: object) =>
      wire.request(Fetch, version, {
        maxWaitMs: 0,
        minBytes: 0,
        topics: [{ ...topic, partitions }],
        forgottenTopicsData: [],
        ...wrong,
      });
    expect(await fetch(12, { topic: 'orders' })).toMatchObject({
      errorCode: ErrorCode.UNKNOWN_SERVER_ERROR,
      responses: [{ topic: 'orders', partitions: [{ errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, highWatermark: -1 }] }],
    });
    expect(await fetch(13, { topicId })).toMatchObject({ errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, responses: [] });
  });

  test.each([
    [15, -1],
    [16, 1],
  ])('v%d: a request with a replica id returns the leader %d', async (version, leaderId) => {
    const wire = await client(await broker());
    const topicId = await createTopic(wire, 'orders');
    const answer = await wire.request(Fetch, version, {
      replicaState: { replicaId: 7, replicaEpoch: 1 },
      maxWaitMs: 0,
      minBytes: 0,
      topics: [{ topicId, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] }],
      forgottenTopicsData: [],
    });
    expect(answer.responses[0]?.partitions[0]).toMatchObject({
      errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
      currentLeader: { leaderId },
    });
  });

  test('an unknown topic returns UNKNOWN_TOPIC_OR_PARTITION', async () => {
    const wire = await client(await broker());
    expect((await fetchFrom(wire, 'nowhere', 0)).errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  });

  test('unknown partitions come last in the response and do not end the wait for others', async () => {
    const started = await broker();
    const wire = await client(started);
    const other = await client(started);
    await createTopic(wire, 'orders');
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }];
    const answer = wire.request(Fetch, 12, {
      maxWaitMs: 10_000,
      minBytes: 1,
      topics: [
        { topic: 'missing', partitions },
        { topic: 'orders', partitions },
      ],
      forgottenTopicsData: [],
    });
    await produceTo(other, 'orders', batchOf(['a']));
    expect(
      (await answer).responses.map(({ topic, partitions: [of] }) => [
        topic,
        of?.errorCode,
        valuesOf(of?.records ?? null),
      ]),
    ).toEqual([
      ['orders', 0, ['a']],
      ['missing', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, []],
    ]);
  });

  test('read committed returns a list of aborted transactions, read uncommitted none', async () => {
    const wire = await client(await broker());
    await createTopic(wire, 'orders');
    await produceTo(wire, 'orders', batchOf(['a']));
    expect((await fetchFrom(wire, 'orders', 0, { isolationLevel: 1 })).abortedTransactions).toEqual([]);
    expect((await fetchFrom(wire, 'orders', 0)).abortedTransactions).toBeNull();
  });

  test('a large response contains all records of each partition in order', async () => {
    const wire = await client(await broker());
    await createTopic(wire, 'orders', 2);
    const sent = [0, 1].map((partition) =>
      Array.from({ length: 30 }, (_, i) => `${partition} ${i} ${'x'.repeat(50_000)}`),
    );
    for (const [partition, values] of sent.entries())
      for (const value of values) await produceTo(wire, 'orders', batchOf([value]), { partition });
    const partitions = [0, 1].map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 1 << 21 }));
    const topics = [{ topic: 'orders', partitions }];
    const answer = await wire.request(Fetch, 12, { maxWaitMs: 0, minBytes: 1, topics, forgottenTopicsData: [] });
    expect(answer.responses.flatMap((each) => each.partitions.map(({ records }) => valuesOf(records)))).toEqual(sent);
    expect((await fetchFrom(wire, 'orders', 29)).errorCode).toBe(ErrorCode.NONE);
  });

  test('records from before a restart are returned completely and in order', async () => {
    const dataDir = await mkdtemp(join(tmpdir(), 'ottla-fetch-'));
    try {
      const before = await broker({ dataDir });
      const writer = await client(before);
      await createTopic(writer, 'orders', 1, { 'segment.bytes': String(1 << 20) });
      const sent = Array.from({ length: 40 }, (_, i) => `${i} ${'x'.repeat(100_000)}`);
      for (const value of sent) await produceTo(writer, 'orders', batchOf([value]));
      await before.stop();
      const after = await broker({ dataDir });
      const reader = await client(after);
      const read: string[] = [];
      while (read.length < sent.length) {
        const { records } = await fetchFrom(reader, 'orders', read.length, { version: 11, isolationLevel: 1 });
        const values = valuesOf(records);
        expect(values.length).toBeGreaterThan(0);
        read.push(...values);
      }
      expect(read).toEqual(sent);
      await after.stop();
    } finally {
      await rm(dataDir, { recursive: true });
    }
  });
});

describe('fetch sessions', () => {
  const fetchRequest = (
    sessionId: number,
    sessionEpoch: number,
    offsets: Readonly<Record<string, number>>,
    forgotten: readonly string[] = [],
  ) => ({
    maxWaitMs: 0,
    minBytes: 1,
    sessionId,
    sessionEpoch,
    topics: Object.entries(offsets).map(([topic, fetchOffset]) => ({
      topic,
      partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }],
    })),
    forgottenTopicsData: forgotten.map((topic) => ({ topic, partitions: [0] })),
  });

  test('responses after the first contain only changed partitions (KIP-227)', async () => {
    const wire = await client(await broker());
    await createTopic(wire, 'a');
    await createTopic(wire, 'b');
    const first = await wire.request(Fetch, 12, fetchRequest(0, 0, { a: 0, b: 0 }));
    expect(first.sessionId).toBeGreaterThan(0);
    expect(first.responses.map(({ topic }) => topic).sort()).toEqual(['a', 'b']);
    const second = await wire.request(Fetch, 12, fetchRequest(first.sessionId, 1, {}));
    expect(second).toMatchObject({ sessionId: first.sessionId, responses: [] });
    await produceTo(wire, 'b', batchOf(['x']));
    const third = await wire.request(Fetch, 12, fetchRequest(first.sessionId, 2, {}));
    expect(
      third.responses.map(({ topic, partitions: [partition] }) => [topic, valuesOf(partition?.records ?? null)]),
    ).toEqual([['b', ['x']]]);
    const fourth = await wire.request(Fetch, 12, fetchRequest(first.sessionId, 3, { b: 1 }, ['a']));
    expect(fourth.responses).toEqual([]);
  });

  test('an idle partition is included again after new records, a new log start offset or its deletion', async () => {
    const server = await broker();
    const [wire, other] = [await client(server), await client(server)];
    for (const topic of ['a', 'b', 'c']) await createTopic(wire, topic);
    await produceTo(wire, 'c', batchOf(['x', 'y']));
    const { sessionId } = await wire.request(Fetch, 12, fetchRequest(0, 0, { a: 0, b: 0, c: 2 }));
    for (const epoch of [1, 2, 3])
      expect((await wire.request(Fetch, 12, fetchRequest(sessionId, epoch, {}))).responses).toEqual([]);

    const waiting = wire.request(Fetch, 12, { ...fetchRequest(sessionId, 4, {}), maxWaitMs: 60_000 });
    await produceTo(other, 'b', batchOf(['z']));
    expect((await waiting).responses).toMatchObject([{ topic: 'b', partitions: [{ highWatermark: 1 }] }]);

    const topics = [{ name: 'c', partitions: [{ partitionIndex: 0, offset: 1 }] }];
    await other.request(DeleteRecords, 2, { topics, timeoutMs: 5_000 });
    expect((await wire.request(Fetch, 12, fetchRequest(sessionId, 5, { b: 1 }))).responses).toMatchObject([
      { topic: 'c', partitions: [{ errorCode: 0, logStartOffset: 1 }] },
    ]);

    const changed = wire.request(Fetch, 12, { ...fetchRequest(sessionId, 6, {}), maxWaitMs: 60_000 });
    await deleteTopic(other, 'a');
    expect((await changed).responses).toMatchObject([
      { topic: 'a', partitions: [{ errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }] },
    ]);
  });

  test('the end of a session completes its waiting fetch', async () => {
    const started = await broker();
    const [wire, other] = [await client(started), await client(started)];
    await createTopic(wire, 'a');
    const { sessionId } = await wire.request(Fetch, 12, fetchRequest(0, 0, { a: 0 }));
    const waiting = wire.request(Fetch, 12, { ...fetchRequest(sessionId, 1, {}), maxWaitMs: 600_000 });
    await createTopic(other, 'b');
    await other.request(Fetch, 12, fetchRequest(sessionId, -1, {}));
    expect(await waiting).toMatchObject({ errorCode: 0, responses: [] });
  });

  test('an unknown session and a wrong epoch return an error for the request', async () => {
    const wire = await client(await broker());
    await createTopic(wire, 'a');
    expect(await wire.request(Fetch, 12, fetchRequest(12345, 1, { a: 0 }))).toMatchObject({
      errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
      responses: [],
    });
    const { sessionId } = await wire.request(Fetch, 12, fetchRequest(0, 0, { a: 0 }));
    expect(await wire.request(Fetch, 12, fetchRequest(sessionId, 5, { a: 0 }))).toMatchObject({
      errorCode: ErrorCode.INVALID_FETCH_SESSION_EPOCH,
    });
    expect(await wire.request(Fetch, 12, fetchRequest(sessionId, -1, { a: 0 }))).toMatchObject({
      errorCode: 0,
      sessionId: 0,
    });
    expect(await wire.request(Fetch, 12, fetchRequest(sessionId, 1, {}))).toMatchObject({
      errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
    });
  });

  test('a topic deleted during a session returns UNKNOWN_TOPIC_OR_PARTITION, also with topic ids', async () => {
    const wire = await client(await broker());
    const topicId = await createTopic(wire, 'a');
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }];
    const common = { maxWaitMs: 0, minBytes: 1, forgottenTopicsData: [] };
    const begin = { ...common, sessionId: 0, sessionEpoch: 0, topics: [{ topicId, partitions }] };
    const { sessionId } = await wire.request(Fetch, 13, begin);
    await deleteTopic(wire, 'a');
    const { responses } = await wire.request(Fetch, 13, { ...common, sessionId, sessionEpoch: 1, topics: [] });
    expect(responses).toMatchObject([
      { topicId, partitions: [{ errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, abortedTransactions: [] }] },
    ]);
  });

  test('without a free slot, the client gets no session', async () => {
    const wire = await client(await broker({ config: { 'max.incremental.fetch.session.cache.slots': '1' } }));
    await createTopic(wire, 'a');
    expect((await wire.request(Fetch, 12, fetchRequest(0, 0, { a: 0 }))).sessionId).toBeGreaterThan(0);
    expect((await wire.request(Fetch, 12, fetchRequest(0, 0, { a: 0 }))).sessionId).toBe(0);
  });
});
