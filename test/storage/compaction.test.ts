/** Compaction and retention in a running broker. The test advances the clock. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { MemoryFileSystem, SimulatedClock } from '../../src/base/index.ts';
import type { Broker } from '../../src/broker/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { IncrementalAlterConfigs, OffsetCommit, OffsetFetch } from '../../src/wire/messages/index.ts';
import { recordsOf, scanBatches } from '../../src/wire/records/index.ts';
import { batchOf, createTopic, fetchFrom, findCoordinator, produceTo } from '../support/broker.ts';
import { until } from '../support/until.ts';
import { WireClient } from '../support/wire-client.ts';

const MINUTE_MS = 60_000;

let clock: SimulatedClock;
let fs: MemoryFileSystem;
let broker: Broker;
let wire: WireClient;

async function start(): Promise<void> {
  const started = await startBrokerIn(
    { fs, clock },
    {
      'offsets.topic.num.partitions': '1',
      'log.cleaner.min.cleanable.ratio': '0.01',
      'log.cleaner.backoff.ms': '15000',
      'log.retention.check.interval.ms': String(5 * MINUTE_MS),
      'log.roll.ms': String(MINUTE_MS),
      'connections.max.idle.ms': String(48 * 60 * MINUTE_MS),
    },
  );
  broker = started.broker;
  wire = await WireClient.connect(started.port);
}

beforeEach(async () => {
  clock = new SimulatedClock(undefined, setImmediate);
  fs = new MemoryFileSystem({ clock });
  await start();
});
afterEach(async () => {
  wire.close();
  await broker.close();
});

const send = async (topic: string, key: string, value: string): Promise<void> => {
  const records = [{ timestampMs: clock.now(), key: Buffer.from(key), value: Buffer.from(value) }];
  const { errorCode } = await produceTo(wire, topic, batchOf([], { records }));
  expect(errorCode).toBe(0);
};

async function values(topic: string): Promise<string[]> {
  const { records } = await fetchFrom(wire, topic, 0);
  const { batches } = scanBatches(records ?? Buffer.alloc(0));
  return batches.flatMap((batch) => recordsOf(batch, { maxBytes: 1 << 20 }).map(({ value }) => String(value)));
}

/** Writes twenty values for one key, and then starts another segment. */
async function rewrite(topic: string): Promise<void> {
  for (let i = 0; i < 20; i++) await send(topic, 'k', `value ${i}`);
  clock.advance(2 * MINUTE_MS);
  await send(topic, 'active', 'segment');
}

test('a compacted topic keeps the latest value of each key, during writes and reads', async () => {
  await createTopic(wire, 'table', 1, { 'cleanup.policy': 'compact' });
  await rewrite('table');
  expect(await values('table')).toHaveLength(21);
  clock.advance(15_000);
  await until(async () => (await values('table')).length === 2);
  expect(await values('table')).toEqual(['value 19', 'segment']);
});

test('changes of cleanup.policy and min.cleanable.dirty.ratio apply without a restart', async () => {
  await createTopic(wire, 'table', 1);
  const alter = async (name: string, value: string): Promise<void> => {
    const configs = [{ name, configOperation: 0, value }];
    await wire.request(IncrementalAlterConfigs, 1, {
      resources: [{ resourceType: 2, resourceName: 'table', configs }],
      validateOnly: false,
    });
  };
  await alter('min.cleanable.dirty.ratio', '1');
  await alter('cleanup.policy', 'compact');
  await rewrite('table');
  clock.advance(15_000);
  await sleep(20);
  expect(await values('table')).toHaveLength(21);
  await alter('min.cleanable.dirty.ratio', '0.1');
  clock.advance(15_000);
  await until(async () => (await values('table')).length === 2);
});

test('committed offsets of groups are compacted, and exist after a restart', async () => {
  const commit = async (committedOffset: number): Promise<void> => {
    const partitions = [{ partitionIndex: 0, committedOffset, committedMetadata: '' }];
    await wire.request(OffsetCommit, 8, { groupId: 'billing', memberId: '', topics: [{ name: 'table', partitions }] });
  };
  await createTopic(wire, 'table', 1);
  await findCoordinator(wire, 'group', 'billing');
  for (let offset = 0; offset < 50; offset++) await commit(offset);
  clock.advance(2 * MINUTE_MS);
  await commit(50);
  const size = (): number => fs.info('/data/__consumer_offsets-0/00000000000000000000.log')?.size ?? 0;
  const before = size();
  clock.advance(15_000);
  await until(() => size() < before / 10);

  wire.close();
  await broker.close();
  await start();
  const topics = [{ name: 'table', partitionIndexes: [0] }];
  const { groups } = await wire.request(OffsetFetch, 8, { groups: [{ groupId: 'billing', topics }] });
  expect(groups[0]?.topics[0]?.partitions[0]?.committedOffset).toBe(50);
});

test('retention.ms is checked every log.retention.check.interval.ms, and clients get the new log start offset', async () => {
  await createTopic(wire, 'events', 1, { 'retention.ms': String(3 * MINUTE_MS) });
  await send('events', 'k', 'old');
  clock.advance(2 * MINUTE_MS);
  await send('events', 'k', 'young');
  clock.advance(2 * MINUTE_MS);
  expect(await values('events')).toEqual(['old', 'young']);
  clock.advance(MINUTE_MS + 30_000);
  await until(async () => (await fetchFrom(wire, 'events', 0)).errorCode === 1);
  expect((await fetchFrom(wire, 'events', 1)).logStartOffset).toBe(1);
});

test('retention.ms=-1 and retention.bytes=-1 keep all records', async () => {
  await createTopic(wire, 'events', 1, { 'retention.ms': '-1', 'retention.bytes': '-1' });
  await send('events', 'k', 'a');
  clock.advance(2 * MINUTE_MS);
  await send('events', 'k', 'b');
  clock.advance(24 * 60 * MINUTE_MS);
  expect(await values('events')).toEqual(['a', 'b']);
});
