import { describe, expect, jest, test } from '@jest/globals';
import { SeededRandom } from '../../src/base/index.ts';
import { PartitionLog } from '../../src/storage/index.ts';
import { decodeEvent } from '../../src/remote/tiered/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import {
  AddPartitionsToTxn,
  AlterReplicaLogDirs,
  DeleteRecords,
  EndTxn,
  Fetch,
  InitProducerId,
  Produce,
} from '../../src/wire/messages/index.ts';
import { batchesOf, recordsOf } from '../../src/wire/records/index.ts';
import { batchOf, createTopic, deleteTopic, fetchFrom, findCoordinator, produceTo } from '../support/requests.ts';
import { configureGroup, REJECT, ShareSession } from '../support/share-member.ts';
import { until } from '../support/until.ts';
import { WireClient } from '../support/wire-client.ts';
import { TIERED, TieredStage, TOPIC, valuesOf } from './stage.ts';

jest.setTimeout(180_000);

const [LATEST, EARLIEST, EARLIEST_LOCAL, LAST_TIERED, PENDING_UPLOAD] = [-1, -2, -4, -5, -6];
const HOUR_MS = 3_600_000;
const VALUES = ['a', 'b', 'c', 'd'];

/** The offsets 0 to 2 are remote, and 3 is local. */
async function tiered(...configs: Parameters<typeof TieredStage.start>): Promise<TieredStage> {
  const stage = await TieredStage.start(...configs);
  await stage.produce(...VALUES);
  await stage.broker.cleanLogs();
  expect(await stage.offset(EARLIEST_LOCAL)).toBe(3);
  return stage;
}

test('one fetch reads the small remote segments of several partitions', async () => {
  const { wire, broker } = await TieredStage.start();
  const partitions = [0, 1, 2].map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 1 << 20 }));
  await createTopic(wire, 'wide', partitions.length, TIERED);
  for (const { partition } of partitions)
    for (const value of ['remote', 'local']) await produceTo(wire, 'wide', batchOf([value]), { partition });
  await broker.cleanLogs();
  const request = { maxWaitMs: 0, minBytes: 1, maxBytes: 1 << 20, topics: [{ topic: 'wide', partitions }] };
  const { responses } = await wire.request(Fetch, 12, request);
  expect(responses[0]?.partitions.map(valuesOf)).toEqual([['remote'], ['remote'], ['remote']]);
});

describe('a tiered partition', () => {
  test('copies closed segments, deletes them locally, and serves both tiers', async () => {
    const stage = await tiered();
    expect(stage.copiedOffsets).toEqual([0, 1, 2]);
    expect(await stage.values()).toEqual(VALUES);
    expect(await stage.fetch(1)).toMatchObject({ logStartOffset: 0, highWatermark: 4, lastStableOffset: 4 });
    expect(stage.broker.tiered?.figures.topics.get(TOPIC)).toMatchObject({
      remoteSegments: 3,
      lagSegments: 0,
      copy: { requests: 3, errors: 0 },
    });
    expect(stage.complaints).toEqual([]);
  });

  test('answers the special timestamps of ListOffsets', async () => {
    const stage = await TieredStage.start();
    const offsets = async () => {
      const found = [];
      for (const timestamp of [EARLIEST, EARLIEST_LOCAL, LAST_TIERED, PENDING_UPLOAD, LATEST])
        found.push(await stage.offset(timestamp));
      return found;
    };
    await stage.produce(...VALUES);
    expect(await offsets()).toEqual([0, 0, -1, 0, 4]);
    await stage.broker.cleanLogs();
    expect(await offsets()).toEqual([0, 3, 2, 3, 4]);
  });

  test('finds a timestamp whose local segment is deleted during the search', async () => {
    const stage = await TieredStage.start();
    const spy = jest.spyOn(PartitionLog.prototype, 'offsetForTimestamp');
    // Only in the second round does the search begin in remote storage.
    for (const offset of [0, 2]) {
      for (const each of [offset, offset + 1]) await stage.produceBatch(['a'], { timestampMs: 1_000 + each });
      spy.mockImplementationOnce(async function (this: PartitionLog, timestampMs) {
        await stage.broker.cleanLogs();
        return this.offsetForTimestamp(timestampMs);
      });
      expect([await stage.offset(1_000 + offset), await stage.offset(EARLIEST_LOCAL)]).toEqual([offset, offset + 1]);
    }
    spy.mockRestore();
  });

  test('finds each offset and each timestamp in remote segments with many batches', async () => {
    const stage = await TieredStage.start({ 'segment.index.bytes': '96', 'index.interval.bytes': '200' });
    for (let i = 0; i < 60; i++) await stage.produceBatch([`${2 * i}`, `${2 * i + 1}`], { timestampMs: 1000 + 20 * i });
    await stage.broker.cleanLogs();
    expect(await stage.offset(EARLIEST_LOCAL)).toBeGreaterThan(60);
    for (let offset = 119; offset >= 0; offset--) {
      const first = offset - (offset % 2);
      expect(valuesOf(await stage.fetch(offset, { partitionMaxBytes: 1 }))).toEqual([`${first}`, `${first + 1}`]);
      expect(await stage.offset(1000 + 10 * first + (offset % 2))).toBe(offset);
    }
  });

  test('tells read_committed consumers of aborts whose markers are in later segments of either tier', async () => {
    const stage = await TieredStage.start();
    const { wire } = stage;
    const transactionalId = 'writer';
    await findCoordinator(wire, 'transaction', transactionalId);
    const init = () => wire.request(InitProducerId, 4, { transactionalId, transactionTimeoutMs: 600_000 });
    let identity = await init();
    while (identity.errorCode !== 0) identity = await init();
    const { producerId, producerEpoch } = identity;
    const abort = async (baseSequence: number): Promise<void> => {
      const v3AndBelowTopics = [{ name: TOPIC, partitions: [0] }];
      const add = {
        v3AndBelowTransactionalId: transactionalId,
        v3AndBelowProducerId: producerId,
        v3AndBelowProducerEpoch: producerEpoch,
        v3AndBelowTopics,
      };
      await until(
        async () =>
          (await wire.request(AddPartitionsToTxn, 3, add)).resultsByTopicV3AndBelow[0]?.resultsByPartition[0]
            ?.partitionErrorCode === 0,
      );
      const records = batchOf(['aborted'], { producerId, producerEpoch, baseSequence, isTransactional: true });
      const topicData = [{ name: TOPIC, partitionData: [{ index: 0, records }] }];
      await wire.request(Produce, 9, { transactionalId, acks: -1, timeoutMs: 60_000, topicData });
      await stage.produce('plain', 'plain');
      await stage.broker.cleanLogs();
      // Nothing is copied from the start of an open transaction on.
      expect(await stage.offset(PENDING_UPLOAD)).toBe(4 * baseSequence);
      await wire.request(EndTxn, 3, { transactionalId, producerId, producerEpoch, committed: false });
      await until(async () => (await stage.offset(LATEST)) === 4 * baseSequence + 4);
    };
    await abort(0);
    await abort(1);
    await stage.broker.cleanLogs();
    expect(await stage.offset(EARLIEST_LOCAL)).toBe(7);
    for (const [offset = 0, firstOffset] of [
      [0, 0],
      [1, 0],
      [4, 4],
    ])
      expect((await stage.fetch(offset, { isolationLevel: 1 })).abortedTransactions).toEqual([
        { producerId, firstOffset },
      ]);
  });

  test('recognizes the retry of a batch that only remote storage has, and is retriable while that fails', async () => {
    const stage = await TieredStage.start();
    const timestampMs = stage.clock.now();
    const batch = (baseSequence: number, value = 'v'): Buffer =>
      batchOf([], {
        producerId: 7,
        producerEpoch: 0,
        baseSequence,
        records: [{ timestampMs, key: null, value: Buffer.from(value) }],
      });
    for (let sequence = 0; sequence < 10; sequence++) await produceTo(stage.wire, TOPIC, batch(sequence));
    await stage.broker.cleanLogs();
    await stage.stop();
    await stage.up();
    await until(async () => (await stage.listOffset(EARLIEST_LOCAL))?.offset === 9);
    stage.store.fault = () => ({ fail: 'unreachable' });
    expect(await produceTo(stage.wire, TOPIC, batch(2))).toMatchObject({ errorCode: ErrorCode.REQUEST_TIMED_OUT });
    stage.store.fault = undefined;
    await until(async () => (await stage.fetch(0)).errorCode === 0);
    expect(await produceTo(stage.wire, TOPIC, batch(2))).toMatchObject({ errorCode: 0, baseOffset: 2 });
    expect(await produceTo(stage.wire, TOPIC, batch(2, 'other'))).toMatchObject({
      errorCode: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
    });
    expect(await stage.offset(LATEST)).toBe(10);
  });

  test('remembers producers for a raised producer.id.expiration.ms, at retention and at a restart', async () => {
    const stage = await TieredStage.start();
    await stage.configure({ 'producer.id.expiration.ms': String(240 * HOUR_MS) }, 'broker');
    const records = [{ timestampMs: stage.clock.now() - 48 * HOUR_MS, key: null, value: null }];
    const send = () =>
      produceTo(stage.wire, TOPIC, batchOf([], { producerId: 7, producerEpoch: 0, baseSequence: 0, records }));
    await send();
    await stage.broker.cleanLogs();
    expect(await send()).toMatchObject({ errorCode: 0, baseOffset: 0 });
    await stage.stop();
    await stage.up();
    expect(await send()).toMatchObject({ errorCode: 0, baseOffset: 0 });
  });

  test('delivers remote records to a share group', async () => {
    const stage = await tiered({}, { 'group.share.assignment.interval.ms': '0' });
    await configureGroup(stage.wire, 'workers', { 'share.auto.offset.reset': 'by_duration:PT1H' });
    const member = await ShareSession.join(stage.broker.addresses[0]?.port ?? 0, 'workers', 'first', TOPIC);
    const values: string[] = [];
    while (values.length < VALUES.length) values.push(...(await member.fetch()).map(({ value }) => value));
    member.wire.close();
    expect(values).toEqual(VALUES);
  });

  test('records each copy in __remote_log_metadata', async () => {
    const stage = await tiered();
    const topics = [
      {
        topic: '__remote_log_metadata',
        partitions: [0, 1].map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 1 << 20 })),
      },
    ];
    const { responses } = await stage.wire.request(Fetch, 12, { maxWaitMs: 0, minBytes: 1, topics });
    const batches = responses[0]?.partitions.flatMap(({ records }) => [...batchesOf(records ?? Buffer.alloc(0))]) ?? [];
    const events = batches.flatMap((batch) =>
      [...recordsOf(batch, { maxBytes: 1 << 20 })].map(({ value }) => value && decodeEvent(value)),
    );
    expect(events).toMatchObject(
      [0, 1, 2].flatMap((startOffset) => [
        {
          state: 'copy started',
          segment: { topic: TOPIC, startOffset, endOffset: startOffset, leaderEpochs: [{ epoch: 0, startOffset }] },
        },
        { state: 'copy finished' },
      ]),
    );
  });

  test('loses no record and leaves no object after a power failure at any step of a copy or a local deletion', async () => {
    const stage = await TieredStage.start({ 'flush.messages': '1' });
    await stage.produce('a', 'b', 'c');
    const { fs, store } = stage;
    const random = new SeededRandom(1);
    const moments: { disk: typeof fs; objects: typeof store.objects }[] = [];
    const capture = (): undefined =>
      void moments.push({ disk: fs.afterPowerLoss(random), objects: new Map(store.objects) });
    fs.fault = (operation) => (operation === 'open' || operation === 'read' ? undefined : capture());
    store.fault = capture;
    await stage.broker.cleanLogs();
    capture();
    fs.fault = store.fault = undefined;
    expect(moments.length).toBeGreaterThan(20);
    for (const { disk, objects } of moments) {
      await stage.stop();
      stage.fs = disk;
      store.objects.clear();
      for (const [key, object] of objects) store.objects.set(key, object);
      await stage.up();
      await stage.broker.cleanLogs();
      expect([await stage.values(), await stage.offset(EARLIEST_LOCAL)]).toEqual([['a', 'b', 'c'], 2]);
      expect([stage.copiedOffsets, stage.keys().length]).toEqual([[0, 1], 6]);
    }
  });

  test('keeps its remote records when it moves to another log directory', async () => {
    const stage = await tiered({}, { 'log.dirs': '/one,/two' });
    const folder = (): string => {
      const replica = stage.broker.replicas.replica(TOPIC, 0);
      return typeof replica === 'number' ? '' : replica.log.directory;
    };
    const path = folder().startsWith('/one') ? '/two' : '/one';
    await stage.wire.request(AlterReplicaLogDirs, 2, { dirs: [{ path, topics: [{ name: TOPIC, partitions: [0] }] }] });
    await until(() => folder().startsWith(path));
    await stage.produce('e');
    await stage.broker.cleanLogs();
    expect(await stage.values()).toEqual([...VALUES, 'e']);
    expect(await stage.offset(EARLIEST_LOCAL)).toBe(4);
  });

  test('that has lost its only replica continues after its remote records', async () => {
    const stage = await tiered();
    const replica = stage.broker.replicas.replica(TOPIC, 0);
    if (typeof replica === 'number') throw new Error('the broker has no replica');
    await stage.stop();
    await stage.fs.removeLater(replica.log.directory);
    await stage.up();
    await until(async () => (await stage.listOffset(LATEST))?.errorCode === ErrorCode.NONE);
    await stage.produce('new');
    expect(await stage.values()).toEqual(['a', 'b', 'c', 'new']);
    expect(stage.complaints).toContainEqual(expect.stringContaining('continues after its remote segments'));
    expect(stage.complaints).toContainEqual(expect.stringContaining('health checks fail'));
  });

  test('that has lost its only replica and its metadata takes no record until the store can be searched', async () => {
    const stage = await tiered();
    await stage.stop();
    for (const name of stage.fs.list('/data').filter((each) => /^(events|__remote)/.test(each)))
      await stage.fs.removeLater(`/data/${name}`);
    stage.store.fault = () => ({ fail: 'unreachable' });
    await stage.up();
    await until(() => stage.complaints.join().includes('cannot be searched'));
    expect((await stage.listOffset(LATEST))?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    stage.store.fault = undefined;
    await until(async () => (await stage.listOffset(LATEST))?.errorCode === ErrorCode.NONE);
    expect(await stage.values()).toEqual(['a', 'b', 'c']);
  });

  test('keeps a broker without remote storage from starting', async () => {
    const stage = await tiered();
    await stage.stop();
    await expect(stage.up({})).rejects.toThrow(
      'the topic events has remote.storage.enable=true, but this broker has no remote storage',
    );
    await stage.up();
    await stage.broker.cleanLogs();
    expect(await stage.values()).toEqual(VALUES);
  });

  test('waits for the copy lag', async () => {
    const stage = await TieredStage.start({
      'local.retention.bytes': '-2',
      'remote.copy.lag.ms': `${HOUR_MS}`,
      'remote.copy.lag.bytes': '150',
    });
    await stage.produce(...VALUES);
    await stage.broker.cleanLogs();
    expect(stage.copiedOffsets).toEqual([0]);
    stage.clock.advance(HOUR_MS);
    await stage.broker.cleanLogs();
    expect(stage.copiedOffsets).toEqual([0, 1, 2]);
  });

  test('rolls and copies an active segment that is beyond the local retention', async () => {
    const stage = await tiered({ 'local.retention.ms': `${HOUR_MS}` });
    stage.clock.advance(2 * HOUR_MS);
    await stage.broker.cleanLogs();
    expect(await stage.offset(EARLIEST_LOCAL)).toBe(4);
    expect(await stage.values()).toEqual(VALUES);
  });
});

describe('remote segments are deleted', () => {
  test('by retention.bytes, which covers both tiers', async () => {
    const stage = await tiered();
    await stage.configure({ 'retention.bytes': `${2 * batchOf(['a']).length}` });
    await stage.broker.cleanLogs();
    expect(stage.copiedOffsets).toEqual([2]);
    expect(await stage.values()).toEqual(['c', 'd']);
    expect((await stage.fetch(1)).errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
  });

  test('by retention.ms', async () => {
    const stage = await tiered({ 'retention.ms': `${HOUR_MS}` });
    stage.clock.advance(2 * HOUR_MS);
    await stage.produce('e', 'f');
    await stage.broker.cleanLogs();
    expect(stage.copiedOffsets).toEqual([4]);
    expect(await stage.values()).toEqual(['e', 'f']);
  });

  test('after DeleteRecords', async () => {
    const stage = await tiered();
    await stage.wire.request(DeleteRecords, 2, {
      topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset: 2 }] }],
      timeoutMs: 60_000,
    });
    await stage.broker.cleanLogs();
    expect(stage.keys()).toHaveLength(3);
    expect(await stage.values()).toEqual(['c', 'd']);
  });

  test('with their topic, also if the store is away until after a restart', async () => {
    const stage = await tiered();
    stage.store.fault = () => ({ fail: 'unreachable' });
    await deleteTopic(stage.wire, TOPIC);
    await stage.stop();
    stage.store.fault = undefined;
    expect(stage.keys()).toHaveLength(9);
    await stage.up();
    await until(() => stage.broker.cleanLogs().then(() => stage.keys().length === 0));
  });

  test('when tiered storage is disabled, after which the log starts at its local start', async () => {
    const stage = await tiered();
    await stage.configure({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' });
    await stage.broker.cleanLogs();
    expect(stage.keys()).toEqual([]);
    expect(await stage.values()).toEqual(['d']);
  });

  test('but not when only copying is disabled', async () => {
    const stage = await tiered();
    await stage.configure({ 'remote.log.copy.disable': 'true', 'local.retention.bytes': '-2' });
    await stage.produce('e');
    await stage.broker.cleanLogs();
    expect(stage.copiedOffsets).toEqual([0, 1, 2]);
    expect(await stage.values()).toEqual([...VALUES, 'e']);
  });
});

describe('segments that __remote_log_metadata has lost', () => {
  const METADATA = '__remote_log_metadata';
  const untilRecordedAgain = (stage: TieredStage): Promise<void> =>
    until(async () => {
      await stage.broker.cleanLogs();
      expect(await stage.offset(EARLIEST)).toBe(0);
      return (await stage.listOffset(LAST_TIERED))?.offset === 2;
    });

  test('by its deletion are recorded again', async () => {
    const stage = await tiered();
    await deleteTopic(stage.wire, METADATA);
    await until(() => stage.broker.cleanLogs().then(() => stage.complaints.join().includes('has lost them')));
    await untilRecordedAgain(stage);
    expect(await stage.values()).toEqual(VALUES);
  });

  test('by DeleteRecords keep their offsets while the store is away, and are then recorded again', async () => {
    const stage = await tiered();
    const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, offset: -1 }));
    await stage.wire.request(DeleteRecords, 2, { topics: [{ name: METADATA, partitions }], timeoutMs: 60_000 });
    await stage.stop();
    stage.store.fault = () => ({ fail: 'unreachable' });
    await stage.up();
    await until(async () => {
      await stage.broker.cleanLogs();
      expect(await stage.offset(EARLIEST)).toBe(0);
      return stage.complaints.join().includes('cannot be searched');
    });
    expect((await stage.fetch(0)).errorCode).toBe(ErrorCode.REPLICA_NOT_AVAILABLE);
    expect((await stage.listOffset(0))?.errorCode).toBe(ErrorCode.REPLICA_NOT_AVAILABLE);
    stage.store.fault = undefined;
    await untilRecordedAgain(stage);
    expect(await stage.values()).toEqual(VALUES);
  });
});

describe('a failing store', () => {
  test.each(['unreachable', 'denied', 'full', 'slow'] as const)(
    'that is %s gets one line, keeps all records local, and is used again',
    async (fail) => {
      const stage = await TieredStage.start({ 'retention.bytes': '1' });
      stage.store.fault = () => ({ fail });
      await stage.produce(...VALUES);
      await stage.broker.cleanLogs();
      await stage.broker.cleanLogs();
      expect(await stage.values()).toEqual(VALUES);
      expect(stage.complaints).toEqual([expect.stringContaining('remote storage fails: the remote storage in memory')]);
      expect(stage.broker.tiered?.figures.failure?.kind).toBe(fail);
      expect(stage.broker.tiered?.figures.topics.get(TOPIC)?.lagSegments).toBe(3);
      await stage.configure({ 'retention.bytes': '-1' });
      stage.store.fault = undefined;
      await stage.broker.cleanLogs();
      expect([stage.keys().length, stage.store.unfinishedUploads.size]).toEqual([9, 0]);
      expect(stage.broker.tiered?.figures.failure).toBeUndefined();
    },
  );

  test('gives errors for remote records only', async () => {
    const stage = await tiered();
    stage.store.fault = () => ({ fail: 'unreachable' });
    expect((await stage.fetch(0)).errorCode).toBe(ErrorCode.UNKNOWN_SERVER_ERROR);
    expect((await stage.listOffset(0))?.errorCode).toBe(ErrorCode.UNKNOWN_SERVER_ERROR);
    expect(valuesOf(await stage.fetch(3))).toEqual(['d']);
  });

  test('that is slower than a Fetch may wait delivers to a later Fetch', async () => {
    const stage = await tiered({}, { 'remote.fetch.max.wait.ms': '1' });
    let downloads = 0;
    stage.store.fault = ({ key }) => ({
      delayMs: key.endsWith('.log') && key === stage.keys('.log')[0] && ++downloads > 0 ? 300 : 0,
    });
    expect((await stage.listOffset(0, 1))?.errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT);
    await until(async () => {
      const answer = await stage.fetch(0);
      expect(answer.errorCode).toBe(0);
      return valuesOf(answer).length > 0;
    });
    expect(downloads).toBe(1);
  });

  test('that is slower than a Fetch may wait gives a dead letter its value', async () => {
    const configs = { 'remote.fetch.max.wait.ms': '1', 'group.share.assignment.interval.ms': '0' };
    const stage = await TieredStage.start({}, configs);
    await stage.produce(...VALUES);
    await createTopic(stage.wire, 'dlq.events', 1, { 'errors.deadletterqueue.group.enable': 'true' });
    await configureGroup(stage.wire, 'workers', {
      'share.auto.offset.reset': 'earliest',
      'errors.deadletterqueue.topic.name': 'dlq.events',
      'errors.deadletterqueue.copy.record.enable': 'true',
    });
    const member = await ShareSession.join(stage.broker.addresses[0]?.port ?? 0, 'workers', 'first', TOPIC);
    await member.fetch();
    await stage.broker.cleanLogs();
    stage.store.fault = () => ({ delayMs: 50 });
    await member.acknowledge(REJECT, 0);
    expect(valuesOf(await fetchFrom(stage.wire, 'dlq.events', 0, { maxWaitMs: 30_000 }))).toEqual(['a']);
  });

  test('that is slow serves several consumers of the same records from one read', async () => {
    const stage = await TieredStage.start();
    const large = ['a', 'b', 'c'].map((letter) => letter.repeat(100_000));
    await stage.produce(...large);
    await stage.broker.cleanLogs();
    stage.store.fault = () => ({ delayMs: 50 });
    const wires = await Promise.all([1, 2, 3].map(() => WireClient.connect(stage.broker.addresses[0]?.port ?? 0)));
    const read = async (wire: WireClient) => [
      ...valuesOf(await fetchFrom(wire, TOPIC, 0)),
      ...valuesOf(await fetchFrom(wire, TOPIC, 1)),
    ];
    for (const values of await Promise.all(wires.map(read))) expect(values).toEqual(large.slice(0, 2));
    for (const wire of wires) wire.close();
  });

  test('with a damaged object serves none of it, until it is repaired', async () => {
    const stage = await tiered();
    const bytes = stage.store.objects.get(stage.keys('.log')[1] ?? '')?.bytes ?? Buffer.alloc(0);
    const flip = () => bytes.writeUInt8(bytes.readUInt8(bytes.length - 2) ^ 1, bytes.length - 2);
    flip();
    for (let i = 0; i < 2; i++)
      expect(await stage.fetch(1)).toMatchObject({
        errorCode: ErrorCode.UNKNOWN_SERVER_ERROR,
        records: Buffer.alloc(0),
      });
    expect(stage.complaints).toEqual([expect.stringContaining('is damaged')]);
    flip();
    expect(await stage.values()).toEqual(VALUES);
  });

  test('never gets a damaged local segment', async () => {
    const stage = await TieredStage.start();
    await stage.produce(...VALUES);
    const file = stage.fs.open(`/data/${TOPIC}-0/${'1'.padStart(20, '0')}.log`);
    file.write([Buffer.from('x')], file.size() - 2);
    file.close();
    await stage.broker.cleanLogs();
    expect(stage.copiedOffsets).toEqual([0]);
    expect(await stage.offset(EARLIEST_LOCAL)).toBe(1);
    expect(stage.complaints).toEqual([expect.stringContaining('a local segment cannot be copied')]);
  });
});

describe('quotas', () => {
  const LONG_WINDOWS = {
    'remote.log.manager.fetch.quota.window.size.seconds': '10',
    'remote.log.manager.fetch.quota.window.num': '2',
  };

  test('above the fetch quota, remote records wait without an error', async () => {
    const stage = await tiered({}, { ...LONG_WINDOWS, 'remote.log.manager.fetch.max.bytes.per.second': '1' });
    expect(valuesOf(await stage.fetch(0))).toEqual(['a']);
    expect(await stage.fetch(1)).toMatchObject({ errorCode: 0, records: Buffer.alloc(0) });
    expect(valuesOf(await stage.fetch(3))).toEqual(['d']);
    stage.clock.advance(30_000);
    expect(valuesOf(await stage.fetch(1))).toEqual(['b']);
  });

  test('above the copy quota, copies wait until it is raised', async () => {
    const stage = await TieredStage.start(
      {},
      { 'remote.log.manager.copy.max.bytes.per.second': '1', 'remote.log.manager.copy.quota.window.num': '60' },
    );
    await stage.produce(...VALUES);
    const cleaned = stage.broker.cleanLogs();
    await until(async () => (await stage.offset(LAST_TIERED)) === 0);
    await stage.produce('e');
    expect(stage.copiedOffsets).toEqual([0]);
    await stage.configure({ 'remote.log.manager.copy.max.bytes.per.second': '1000000' }, 'broker');
    await cleaned;
    expect(stage.copiedOffsets).toEqual([0, 1, 2, 3]);
  });
});
