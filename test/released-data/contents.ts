/** Writes data to a released broker, and reads it again from the current one. */
import {
  AlterClientQuotas,
  DescribeClientQuotas,
  DescribeConfigs,
  FindCoordinator,
  IncrementalAlterConfigs,
  Metadata,
  OffsetCommit,
  OffsetFetch,
} from '../../src/wire/messages/index.ts';
import { batchesOf, COMPRESSION_TYPES, prepareCompression, recordsOf } from '../../src/wire/records/index.ts';
import { batchOf, createTopic, deleteTopic, fetchFrom, findCoordinator, produceTo } from '../support/requests.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { until } from '../support/until.ts';
import type { WireClient } from '../support/wire-client.ts';

const TOPIC_CONFIG = 2;
const BROKER_CONFIG = 4;
const SET = 0;
const GROUP = 'kitchen';
export const OPEN_TRANSACTION = 'open';
const MAX_BYTES = 1 << 20;

/** Writes data of all kinds: every codec, several segments, compaction, deletion, offsets, transactions, configs and quotas. */
export async function write(wire: WireClient): Promise<void> {
  await createTopic(wire, 'orders', 1, { 'retention.ms': '-1', 'message.timestamp.type': 'CreateTime' });
  for (const compressionType of COMPRESSION_TYPES) {
    await prepareCompression(compressionType);
    await produceTo(wire, 'orders', batchOf([compressionType, ['key', 'x'.repeat(300)]], { compressionType }));
  }
  await createTopic(wire, 'segments', 1, { 'segment.bytes': '1048576', 'retention.ms': '-1' });
  for (let i = 0; i < 5; i++) await produceTo(wire, 'segments', batchOf([`${i} ${'-'.repeat(400_000)}`]));
  await createTopic(wire, 'state', 1, { 'cleanup.policy': 'compact' });
  for (const value of ['1', '2', '3']) await produceTo(wire, 'state', batchOf([['a', value]]));
  await createTopic(wire, 'gone');
  await produceTo(wire, 'gone', batchOf(['a']));
  await deleteTopic(wire, 'gone');

  await findCoordinator(wire, 'group', GROUP);
  const partitions = [{ partitionIndex: 0, committedOffset: 4, committedMetadata: 'half' }];
  await until(async () => {
    const request = { groupId: GROUP, memberId: '', topics: [{ name: 'orders', partitions }] };
    return (await wire.request(OffsetCommit, 8, request)).topics[0]?.partitions[0]?.errorCode === 0;
  });

  await createTopic(wire, 'payments', 1, { 'retention.ms': '-1' });
  for (const [id, isCommit] of [
    ['committed', true],
    ['aborted', false],
    [OPEN_TRANSACTION, undefined],
  ] as const) {
    const client = new TransactionalClient(wire, id, 'v1');
    await client.init({ timeoutMs: 900_000 });
    await client.add('payments');
    await client.send('payments', [id]);
    if (isCommit !== undefined) await client.end(isCommit);
  }

  const configs = [{ name: 'log.retention.ms', configOperation: SET, value: '123456789' }];
  await wire.request(IncrementalAlterConfigs, 1, {
    resources: [{ resourceType: BROKER_CONFIG, resourceName: '', configs }],
    validateOnly: false,
  });
  await wire.request(AlterClientQuotas, 1, {
    entries: [
      {
        entity: [{ entityType: 'client-id', entityName: 'slow' }],
        ops: [{ key: 'producer_byte_rate', value: 1_000_000, remove: false }],
      },
    ],
    validateOnly: false,
  });
}

/** Reads everything that a client can read, as plain values. */
export async function read(wire: WireClient) {
  for (const type of COMPRESSION_TYPES) await prepareCompression(type);
  const { topics, clusterId } = await wire.request(Metadata, 12, { topics: null });
  const named = topics.filter(({ isInternal }) => !isInternal);
  const records: Record<string, string[]> = {};
  for (const { name } of named) records[name ?? ''] = await values(wire, name ?? '');
  await wire.request(FindCoordinator, 4, { keyType: 0, coordinatorKeys: [GROUP] });
  let groups: unknown;
  await until(async () => {
    const request = { groups: [{ groupId: GROUP, topics: null }], requireStable: false };
    const answer = (await wire.request(OffsetFetch, 8, request)).groups[0];
    groups = answer?.topics;
    return answer?.errorCode === 0;
  });
  const resources = [
    { resourceType: BROKER_CONFIG, resourceName: '', configurationKeys: null },
    ...named.map(({ name }) => ({ resourceType: TOPIC_CONFIG, resourceName: name ?? '', configurationKeys: null })),
  ];
  const described = (await wire.request(DescribeConfigs, 4, { resources })).results;
  const quotas = (await wire.request(DescribeClientQuotas, 1, { components: [], strict: false })).entries;
  return {
    clusterId,
    topics: named.map(({ name, topicId, partitions }) => ({ name, topicId, partitions: partitions.length })),
    records,
    groups,
    quotas,
    configs: described.map(({ resourceName, configs }) => [
      resourceName,
      // Config sources 1 and 3: configs of the topic, and dynamic configs of all brokers.
      configs.filter(({ configSource }) => [1, 3].includes(configSource)).map(({ name, value }) => `${name}=${value}`),
    ]),
  };
}

/** Records of committed and aborted transactions with their offsets. Only the length of long values is returned. */
async function values(wire: WireClient, topic: string): Promise<string[]> {
  const found: string[] = [];
  for (let next = 0; ;) {
    const { records, highWatermark } = await fetchFrom(wire, topic, next, { isolationLevel: 0 });
    for (const batch of Buffer.isBuffer(records) ? batchesOf(records) : []) {
      if (!batch.isControl) {
        for (const { offset, key, value } of recordsOf(batch, { maxBytes: MAX_BYTES })) {
          const text = String(value);
          found.push(`${offset} ${String(key)} ${text.length > 50 ? `${text.length} bytes` : text}`);
        }
      }
      next = batch.nextOffset;
    }
    if (next >= highWatermark) return found;
  }
}
