/** Reads that do not need the stalled part of the store go on. */
import { expect, test } from '@jest/globals';
import type { StoreFault } from '../../src/adapters/object-store/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { Fetch, ListOffsets, type FetchResponse } from '../../src/wire/messages/index.ts';
import { buildBatch } from '../../src/wire/records/index.ts';
import { createTopic, produceTo } from '../support/requests.ts';
import { until } from '../support/until.ts';
import { TIERED, TieredStage, TOPIC, valuesOf } from './stage.ts';

async function tiered(configs: Record<string, string>): Promise<TieredStage> {
  const stage = await TieredStage.start({}, configs);
  await stage.produce('a', 'b', 'c', 'd');
  await stage.broker.cleanLogs();
  return stage;
}

async function addOther({ wire, broker }: TieredStage, configs: Record<string, string>): Promise<void> {
  await createTopic(wire, 'other', 1, configs);
  const records = [{ timestampMs: Date.now(), key: null, value: Buffer.from('tea') }];
  for (let i = 0; i < 2; i++) await produceTo(wire, 'other', buildBatch({ baseOffset: 0, records }));
  await broker.cleanLogs();
}

/** Has room for one batch. */
const OF_BOTH = {
  maxWaitMs: 0,
  minBytes: 1,
  maxBytes: 100,
  topics: [TOPIC, 'other'].map((topic) => ({
    topic,
    partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 100 }],
  })),
};

const valuesIn = ({ responses }: FetchResponse): string[] =>
  responses.flatMap(({ partitions }) => partitions.flatMap(valuesOf));

test.each<StoreFault>([{ fail: 'unreachable' }, { delayMs: 500 }])(
  'remote reads with %j that would fill the response do not hold up a local partition, and resume',
  async (fault) => {
    const stage = await tiered({ 'remote.fetch.max.wait.ms': '10' });
    await addOther(stage, {});
    const fetch = async (): Promise<string[]> => valuesIn(await stage.wire.request(Fetch, 12, OF_BOTH));
    stage.store.fault = () => fault;
    expect([await fetch(), await fetch()]).toEqual([[], ['tea']]);
    stage.store.fault = undefined;
    await until(async () => (await fetch()).includes('a'));
  },
);

test('repeated searches by time in a stalled segment hold up neither other segments nor a local search', async () => {
  const stage = await tiered({ 'remote.log.reader.threads': '2' });
  stage.store.fault = ({ key }) => (key === stage.keys('.log')[0] ? { delayMs: 600_000 } : undefined);
  for (let i = 0; i < 3; i++) expect((await stage.listOffset(0, 1))?.errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT);
  expect(valuesOf(await stage.fetch(1))).toEqual(['b']);
  const timestampMs = stage.clock.now() + 60_000;
  await stage.produceBatch(['e'], { timestampMs });
  expect(await stage.offset(timestampMs)).toBe(4);
});

test('a partition with a lost object does not hold up another remote partition of its fetch session', async () => {
  const stage = await tiered({});
  await addOther(stage, TIERED);
  for (const key of stage.keys('.log')) stage.store.objects.delete(key);
  const { sessionId } = await stage.wire.request(Fetch, 12, { ...OF_BOTH, sessionEpoch: 0 });
  const values: string[] = [];
  for (const sessionEpoch of [1, 2])
    values.push(...valuesIn(await stage.wire.request(Fetch, 12, { ...OF_BOTH, topics: [], sessionId, sessionEpoch })));
  expect(values).toContain('tea');
});

test('one request searches its remote partitions at the same time', async () => {
  const stage = await tiered({});
  await addOther(stage, TIERED);
  const asked: string[] = [];
  stage.store.fault = ({ key }) => (asked.push(key.slice(0, 5)), { delayMs: 300 });
  const topics = [TOPIC, 'other'].map((name) => ({ name, partitions: [{ partitionIndex: 0, timestamp: 0 }] }));
  const response = await stage.wire.request(ListOffsets, 11, { replicaId: -1, topics, timeoutMs: 0 });
  expect(response.topics).toMatchObject(topics.map(({ name }) => ({ name, partitions: [{ offset: 0 }] })));
  expect(asked.indexOf('other')).toBeLessThan(asked.lastIndexOf(TOPIC.slice(0, 5)));
});

test('a remote and a local partition that could each fill the response share it', async () => {
  const stage = await TieredStage.start({ 'segment.index.bytes': '1024', 'segment.ms': '60000' });
  await stage.produce('a', 'b', 'c');
  await stage.produceBatch(['d'], { timestampMs: stage.clock.now() + 120_000 });
  await stage.broker.cleanLogs();
  await addOther(stage, {});
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 150 }];
  const request = { ...OF_BOTH, maxBytes: 150, topics: [TOPIC, 'other'].map((topic) => ({ topic, partitions })) };
  expect(valuesIn(await stage.wire.request(Fetch, 12, request))).toEqual(['a', 'tea']);
});

test('a late read keeps its room for some responses, although the client lists another partition first', async () => {
  const stage = await tiered({ 'remote.fetch.max.wait.ms': '10' });
  await addOther(stage, TIERED);
  const asked = new Set<string>();
  stage.store.fault = ({ key }) => (asked.add(key.slice(0, 5)), { delayMs: key.startsWith(TOPIC) ? 600_000 : 0 });
  const request = { ...OF_BOTH, maxBytes: 60 };
  const reversed = { ...request, topics: request.topics.toReversed() };
  for (const each of [request, reversed, reversed]) await stage.wire.request(Fetch, 12, each);
  expect(asked).not.toContain('other');
  await until(async () => valuesIn(await stage.wire.request(Fetch, 12, reversed)).includes('tea'));
});

test('records that arrive between two fetches do not wait for a reader again', async () => {
  const stage = await tiered({ 'remote.fetch.max.wait.ms': '1', 'remote.log.reader.threads': '1' });
  await addOther(stage, TIERED);
  const asked = new Set<string>();
  stage.store.fault = ({ key }) => (asked.add(key.slice(0, 5)), { delayMs: key.startsWith(TOPIC) ? 200 : 600_000 });
  const request = { ...OF_BOTH, maxBytes: 1000 };
  expect(valuesIn(await stage.wire.request(Fetch, 12, request))).toEqual([]);
  await until(() => asked.has('other'));
  const reversed = { ...request, topics: request.topics.toReversed() };
  expect(valuesIn(await stage.wire.request(Fetch, 12, reversed))).toEqual(['a']);
});
