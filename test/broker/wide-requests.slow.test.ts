/** Requests and periodic work for many partitions leave turns of the event loop to other clients. */
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { MemoryFileSystem, systemClock } from '../../src/base/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import {
  AddPartitionsToTxn,
  AlterClientQuotas,
  DescribeProducers,
  Fetch,
  IncrementalAlterConfigs,
  ListOffsets,
  OffsetForLeaderEpoch,
  Produce,
} from '../../src/wire/messages/index.ts';
import { startBrokerIn, type RunningBroker } from '../support/broker-in.ts';
import { batchOf, client, createTopic, produceTo } from '../support/broker.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { until } from '../support/until.ts';
import type { WireClient } from '../support/wire-client.ts';

const name = 'wide';
const PARTITIONS = 600;
const ALL = Array.from({ length: PARTITIONS }, (_, index) => index);
const BATCH_BYTES = batchOf(['value']).length;

let running: RunningBroker;
let wire: WireClient;
/** The highest number of log files that one turn has used. */
let mostInTurn: number;
/** The time of one call for a log file. */
let accessMs: number;
/** The time that passes between two looks at the clock, whatever the speed of this machine. */
let stepMs: number;
/** Starts a broker on the same disk. */
let start: (configs?: Record<string, string>) => Promise<void>;

beforeEach(async () => {
  const fs = new MemoryFileSystem();
  const used = new Set<string>();
  let diskMs = 0;
  accessMs = 0.1;
  stepMs = 0;
  mostInTurn = 0;
  fs.fault = (_, path) => {
    if (!path.endsWith('.log')) return;
    diskMs += accessMs;
    if (used.size === 0) systemClock.endOfTurn(() => used.clear());
    mostInTurn = Math.max(mostInTurn, used.add(path).size);
  };
  start = async (configs) => {
    running = await startBrokerIn(
      { fs, clock: { ...systemClock, elapsed: () => systemClock.elapsed() + (diskMs += stepMs) } },
      configs,
    );
    wire = await client(running);
  };
  await start();
  await createTopic(wire, name, PARTITIONS);
});

afterEach(() => running.broker.close());

async function produceToAll(): Promise<number[] | undefined> {
  const topicData = [{ name, partitionData: ALL.map((index) => ({ index, records: batchOf(['value']) })) }];
  const { responses } = await wire.request(Produce, 9, {
    transactionalId: null,
    acks: -1,
    timeoutMs: 30_000,
    topicData,
  });
  return responses[0]?.partitionResponses.map(({ baseOffset }) => baseOffset);
}

async function fetchFrom(indexes: readonly number[], maxBytes: number): Promise<(number | undefined)[][] | undefined> {
  const partitions = indexes.map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 1_000 }));
  const { responses } = await wire.request(Fetch, 12, {
    maxWaitMs: 0,
    minBytes: 1,
    maxBytes,
    topics: [{ topic: name, partitions }],
  });
  return responses[0]?.partitions.map(({ partitionIndex, errorCode, records }) => [
    partitionIndex,
    errorCode,
    records?.length,
  ]);
}

test('a Produce request writes in several turns, before the next one of its connection', async () => {
  // An append uses no file before the end of its turn.
  stepMs = 0.1;
  const [offsets, next] = await Promise.all([
    produceToAll(),
    produceTo(wire, name, batchOf(['next']), { partition: PARTITIONS - 1 }),
  ]);
  expect(offsets).toEqual(ALL.map(() => 0));
  expect(next.baseOffset).toBe(1);
  expect(mostInTurn).toBeLessThan(PARTITIONS / 2);
});

test('a Fetch request reads in several turns, within its limit, and names unknown partitions last', async () => {
  await produceToAll();
  mostInTurn = 0;
  expect(await fetchFrom([PARTITIONS, ...ALL], 500 * BATCH_BYTES)).toEqual([
    ...ALL.map((index) => [index, 0, index < 500 ? BATCH_BYTES : 0]),
    [PARTITIONS, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 0],
  ]);
  expect(mostInTurn).toBeLessThan(PARTITIONS / 2);
});

test('the slices of a request count towards request_percentage', async () => {
  await produceToAll();
  const ops = [{ key: 'request_percentage', value: 100, remove: false }];
  await wire.request(AlterClientQuotas, 1, {
    entries: [{ entity: [{ entityType: 'client-id', entityName: 'test' }], ops }],
    validateOnly: false,
  });
  accessMs = 25;
  const partitions = ALL.map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 1_000 }));
  const { throttleTimeMs } = await wire.request(Fetch, 12, {
    maxWaitMs: 0,
    minBytes: 1,
    topics: [{ topic: name, partitions }],
  });
  expect(throttleTimeMs).toBeGreaterThan(0);
});

test('a search by time reads in several turns', async () => {
  await produceToAll();
  mostInTurn = 0;
  const partitions = ALL.map((partitionIndex) => ({ partitionIndex, timestamp: 1 }));
  const { topics } = await wire.request(ListOffsets, 7, { replicaId: -1, topics: [{ name, partitions }] });
  expect(topics[0]?.partitions.map(({ offset }) => offset)).toEqual(ALL.map(() => 0));
  expect(mostInTurn).toBeLessThan(PARTITIONS / 2);
});

const FIRST_REQUESTS: Readonly<Record<string, () => Promise<void>>> = {
  Produce: async () => expect(await produceToAll()).toEqual(ALL.map(() => 1)),
  async Fetch() {
    // A request leaves cold partitions to the next one if their preparation takes long.
    const hasAll = async (): Promise<boolean> =>
      (await fetchFrom(ALL, 1_000_000))?.filter(([, , bytes]) => bytes === BATCH_BYTES).length === PARTITIONS;
    await until(hasAll, 'records of all partitions');
  },
  async OffsetForLeaderEpoch() {
    const partitions = ALL.map((partition) => ({ partition, leaderEpoch: 0 }));
    const { topics } = await wire.request(OffsetForLeaderEpoch, 4, { topics: [{ topic: name, partitions }] });
    expect(topics[0]?.partitions.map(({ endOffset }) => endOffset)).toEqual(ALL.map(() => 1));
  },
  async DescribeProducers() {
    const { topics } = await wire.request(DescribeProducers, 0, { topics: [{ name, partitionIndexes: ALL }] });
    expect(topics[0]?.partitions.map(({ errorCode }) => errorCode)).toEqual(ALL.map(() => 0));
  },
};

test.each(Object.entries(FIRST_REQUESTS))(
  'after a restart, %s opens deferred logs in several turns',
  async (_, send) => {
    await produceToAll();
    await running.broker.close();
    accessMs = 1;
    await start();
    mostInTurn = 0;
    await send();
    expect(mostInTurn).toBeLessThan(PARTITIONS / 2);
  },
);

test('after a restart, AddPartitionsToTxn opens no deferred logs', async () => {
  await produceToAll();
  await running.broker.close();
  await start({ 'transaction.state.log.num.partitions': '1' });
  await new TransactionalClient(wire, 'billing').init();
  await running.broker.close();
  accessMs = 1;
  await start();
  const producer = new TransactionalClient(wire, 'billing');
  await producer.init();
  mostInTurn = 0;
  const { resultsByTopicV3AndBelow: topics } = await wire.request(AddPartitionsToTxn, 3, {
    v3AndBelowTransactionalId: 'billing',
    v3AndBelowProducerId: producer.producerId,
    v3AndBelowProducerEpoch: producer.producerEpoch,
    v3AndBelowTopics: [{ name, partitions: ALL }],
  });
  expect(topics[0]?.resultsByPartition[0]?.partitionErrorCode).toBe(ErrorCode.NONE);
  expect(mostInTurn).toBeLessThan(PARTITIONS / 2);
});

async function configure(configs: Readonly<Record<string, string>>): Promise<void> {
  const changes = Object.entries(configs).map(([key, value]) => ({ name: key, configOperation: 0, value }));
  const resources = [{ resourceType: 2, resourceName: name, configs: changes }];
  const { responses } = await wire.request(IncrementalAlterConfigs, 1, { resources, validateOnly: false });
  expect(responses[0]?.errorCode).toBe(ErrorCode.NONE);
}

async function startOffsets(): Promise<number[]> {
  const partitions = ALL.map((partitionIndex) => ({ partitionIndex, timestamp: -2 }));
  const { topics } = await wire.request(ListOffsets, 7, { replicaId: -1, topics: [{ name, partitions }] });
  return topics.flatMap((topic) => topic.partitions.map(({ offset }) => offset));
}

describe.each(['delete', 'compact,delete'])('retention with cleanup.policy=%s', (policy) => {
  beforeEach(async () => {
    await running.broker.close();
    await start({ 'log.retention.check.interval.ms': '20', 'log.cleaner.backoff.ms': '20', 'log.retention.ms': '-1' });
  });

  async function expireAll(isDone: (starts: number[]) => boolean): Promise<void> {
    mostInTurn = 0;
    await configure({ 'cleanup.policy': policy, 'retention.ms': '1', 'min.cleanable.dirty.ratio': '1' });
    await until(async () => isDone(await startOffsets()), 'the deletion of all records');
  }

  test('handles many logs in several turns', async () => {
    await produceToAll();
    await expireAll((starts) => starts.every((offset) => offset === 1));
    expect(mostInTurn).toBeLessThan(PARTITIONS / 2);
  });

  test('deletes many segments of one log in several turns', async () => {
    const segments = 400;
    await configure({ 'internal.segment.bytes': String(BATCH_BYTES) });
    for (let i = 0; i < segments; i++) await produceTo(wire, name, batchOf(['value']));
    await expireAll(([first]) => first === segments);
    expect(mostInTurn).toBeLessThan(segments / 2);
  });
});
