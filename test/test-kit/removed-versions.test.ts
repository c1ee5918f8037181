/** The versions and topic configs that Kafka 4 has removed. compat-tests/protocol/removed-versions compares them with Apache Kafka 3.9. */
import { describe, expect, test } from '@jest/globals';
import { ErrorCode } from '../../src/wire/index.ts';
import {
  CreateTopics,
  DescribeConfigs,
  IncrementalAlterConfigs,
  ListOffsets,
  OffsetCommit,
  OffsetFetch,
} from '../../src/wire/messages/index.ts';
import { legacyBytes, prepareCompression } from '../../src/wire/records/index.ts';
import { broker, client, findCoordinator } from '../support/broker.ts';
import { fc } from '../support/fast-check.ts';
import { fetchIn, produceIn, requestIn } from '../support/removed-versions.ts';
import type { WireClient } from '../support/wire-client.ts';

const nowMs = Date.now();
const messages = (values: readonly string[], timestampMs = nowMs) =>
  values.map((value, offset) => ({ offset, timestampMs, key: null, value: Buffer.from(value) }));
const DIFFERENCE = 'message.timestamp.difference.max.ms';

async function create(wire: WireClient, version: number, name: string, value: string): Promise<number | undefined> {
  const topic = { name: 'timed', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [{ name, value }] };
  return (await requestIn(wire, CreateTopics, version, { topics: [topic], timeoutMs: 30_000 })).topics[0]?.errorCode;
}

describe('a broker that imitates Kafka 3', () => {
  test.each(['none', 'gzip', 'snappy', 'lz4'] as const)(
    'stores old messages as batches, and converts them back: %s',
    async (compression) => {
      await prepareCompression(compression);
      const wire = await client(await broker({ as: '3.9', topics: ['orders'] }));
      await produceIn(wire, 0, 'orders', legacyBytes(0, messages(['tea', 'milk']), compression));
      expect(await produceIn(wire, 2, 'orders', legacyBytes(1, messages(['coffee']), compression))).toMatchObject({
        errorCode: 0,
        baseOffset: 2,
      });
      for (const [version, magic] of [0, 0, 1, 1, 2].entries())
        expect((await fetchIn(wire, version, 'orders')).messages).toEqual(
          ['tea', 'milk', 'coffee'].map((value, offset) => {
            const timestampMs = magic > 0 && value === 'coffee' ? nowMs : -1;
            return { magic, compression, isValid: true, offset, timestampMs, value };
          }),
        );
    },
  );

  test('keeps the order of writes that are sent at once in different versions', async () => {
    const started = await broker({ as: '2.8', topics: ['orders'] });
    const wire = await client(started);
    const values = Array.from({ length: 30 }, (_, at) => `${at}`);
    await Promise.all(
      values.map((value, at) =>
        produceIn(wire, at % 3, 'orders', legacyBytes(1, messages([value]), at % 2 ? 'gzip' : 'none')),
      ),
    );
    expect((await fetchIn(wire, 4, 'orders')).messages.map(({ value }) => value)).toEqual(values);
  });

  test('converts a response that is read from the log while it is sent, but not a batch above the limit of Fetch 2', async () => {
    const large = 'x'.repeat(300_000);
    const wire = await client(await broker({ as: '3.9', records: { orders: [large] } }));
    expect((await fetchIn(wire, 2, 'orders')).messages).toMatchObject([{ value: large }]);
    expect(await fetchIn(wire, 2, 'orders', 0, 1000)).toMatchObject({ errorCode: 0, messages: [] });
    expect((await fetchIn(wire, 3, 'orders', 0, 1000)).messages).toHaveLength(1);
  });

  test('refuses damaged messages, and stores nothing of them', async () => {
    const wire = await client(await broker({ as: '3.9', topics: ['orders'] }));
    const whole = legacyBytes(1, messages(['tea', 'milk']), 'gzip');
    await fc.assert(
      fc.asyncProperty(
        fc.integer({ min: 8, max: whole.length - 1 }),
        fc.integer({ min: 1, max: 255 }),
        async (at, bits) => {
          const damaged = Buffer.from(whole.map((byte, index) => (index === at ? byte ^ bits : byte)));
          expect([ErrorCode.CORRUPT_MESSAGE, ErrorCode.INVALID_RECORD]).toContain(
            (await produceIn(wire, 2, 'orders', damaged))?.errorCode,
          );
        },
      ),
    );
    expect((await fetchIn(wire, 0, 'orders')).highWatermark).toBe(0);
  });

  test('lists, commits and returns offsets in version 0', async () => {
    const wire = await client(await broker({ as: '3.0', records: { orders: ['tea', 'milk'] } }));
    const partitions = [
      { partitionIndex: 0, timestamp: -1, maxNumOffsets: 5, committedOffset: 1, committedMetadata: '' },
    ];
    const topics = [{ name: 'orders', partitions, partitionIndexes: [0] }];
    const listed = await requestIn(wire, ListOffsets, 0, { replicaId: -1, topics });
    expect(listed.topics).toMatchObject([{ partitions: [{ oldStyleOffsets: [2, 0] }] }]);
    await findCoordinator(wire, 'group', 'shop');
    await requestIn(wire, OffsetCommit, 0, { groupId: 'shop', topics });
    const committed = await requestIn(wire, OffsetFetch, 0, { groupId: 'shop', topics });
    expect(committed.topics).toMatchObject([{ partitions: [{ committedOffset: 1 }] }]);
  });

  test('obeys and describes the removed limit for timestamps', async () => {
    const wire = await client(await broker({ as: '3.9' }));
    expect(await create(wire, 0, DIFFERENCE, '600000')).toBe(0);
    const late = await produceIn(wire, 2, 'timed', legacyBytes(1, messages(['tea'], nowMs - 700_000)));
    expect(late?.errorCode).toBe(ErrorCode.INVALID_TIMESTAMP);
    const resources = [
      { resourceType: 2, resourceName: 'timed', configurationKeys: [DIFFERENCE, 'message.format.version'] },
    ];
    expect((await requestIn(wire, DescribeConfigs, 0, { resources })).results[0]?.configs).toMatchObject([
      { name: 'message.format.version', value: '3.0-IV1' },
      { name: DIFFERENCE, value: '600000' },
    ]);
  });

  test.each([
    ['2.8', 'topic', ErrorCode.INVALID_TIMESTAMP],
    ['3.9', 'broker', ErrorCode.NONE],
  ] as const)('as %s, prefers the limit for timestamps of the %s', async (as, _, errorCode) => {
    const wire = await client(await broker({ as, config: { [`log.${DIFFERENCE}`]: '86400000' } }));
    await create(wire, 0, DIFFERENCE, '600000');
    const late = await produceIn(wire, 2, 'timed', legacyBytes(1, messages(['tea'], nowMs - 700_000)));
    expect(late?.errorCode).toBe(errorCode);
  });

  test.each([
    ['the topic', {}, { 'segment.bytes': '200' }],
    ['the broker', { 'log.segment.bytes': '200' }, {}],
  ])('obeys and describes a segment size below 1 MiB that %s sets', async (_, config, ofTopic) => {
    const wire = await client(await broker({ as: '3.9', config, topics: [{ name: 'small', config: ofTopic }] }));
    const errorFor = async (value: string) =>
      (await produceIn(wire, 2, 'small', legacyBytes(1, messages([value]))))?.errorCode;
    expect([await errorFor('tea'), await errorFor('x'.repeat(200))]).toEqual([0, ErrorCode.RECORD_LIST_TOO_LARGE]);
    const resources = [{ resourceType: 2, resourceName: 'small', configurationKeys: ['segment.bytes'] }];
    const { results } = await requestIn(wire, DescribeConfigs, 0, { resources });
    expect(results[0]?.configs).toMatchObject([{ value: '200' }]);
  });

  test.each([
    ['3.9', 0],
    ['4.0', ErrorCode.INVALID_REQUEST],
  ] as const)('as %s, answers a small default size of segments for the cluster with %i', async (as, errorCode) => {
    const configs = [{ name: 'log.segment.bytes', configOperation: 0, value: '200' }];
    const request = { resources: [{ resourceType: 4, resourceName: '', configs }], validateOnly: false };
    const { responses } = await (await client(await broker({ as }))).request(IncrementalAlterConfigs, 1, request);
    expect(responses).toMatchObject([{ errorCode }]);
  });

  test('applies faults to an old client, and warns that it needs an older Kafka', async () => {
    const started = await broker({ as: '3.9', topics: ['orders'] });
    started.addFault({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS' });
    const result = await produceIn(await client(started), 1, 'orders', legacyBytes(0, messages(['tea'])));
    expect(result?.errorCode).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
    expect(await started.findings()).toContainEqual(
      expect.objectContaining({ kind: 'needs-older-kafka', message: expect.stringContaining('Produce version 1') }),
    );
  });
});

describe.each([{}, { as: '4.0' } as const])('a broker of Kafka 4 (%o)', (options) => {
  test('refuses the removed versions and configs', async () => {
    const wire = await client(await broker({ ...options, topics: ['orders'] }));
    expect(await create(wire, 2, DIFFERENCE, '1')).toBe(ErrorCode.INVALID_CONFIG);
    expect(await create(wire, 2, 'segment.bytes', '200')).toBe(ErrorCode.INVALID_CONFIG);
    await expect(fetchIn(wire, 3, 'orders')).rejects.toThrow('closed the connection');
  });

  test.each([DIFFERENCE, 'segment.bytes'])('can alter a topic that got its %s from an older release', async (name) => {
    const older = await broker({ as: '3.9' });
    await create(await client(older), 2, name, '200');
    const newer = await broker(options);
    await newer.restore(await older.snapshot());
    const configs = [{ name: 'retention.ms', configOperation: 0, value: '1000' }];
    const resources = [{ resourceType: 2, resourceName: 'timed', configs }];
    const altered = await (await client(newer)).request(IncrementalAlterConfigs, 1, { resources, validateOnly: false });
    expect(altered.responses).toMatchObject([{ errorCode: 0 }]);
  });
});
