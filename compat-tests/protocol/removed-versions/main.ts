import { deepStrictEqual } from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import * as api from '../../../src/wire/messages/index.ts';
import { buildBatch, COMPRESSION_TYPES, legacyBytes, prepareCompression } from '../../../src/wire/records/index.ts';
import { fetchIn, produceIn, requestIn } from '../../../test/support/removed-versions.ts';
import { WireClient } from '../../../test/support/wire-client.ts';
import { Broker, FOLDER, PORT, reference } from '../../support/brokers.ts';
import { asRecorded, Recording } from '../../support/recorded.ts';
import { Tally } from '../../support/tally.ts';

const configs = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
  'offsets.topic.num.partitions': '1',
  'log.retention.ms': '-1',
};
const RELEASE = '3.9.1';
/** Fixed, because the recorded responses contain it. In a message of magic 1, it sets the bit that is `isTransactional` in a batch. */
const startMs = Date.UTC(2026, 0);
const records = ['tea', 'coffee', null].map((value, offset) => ({
  offset,
  timestampMs: startMs + offset,
  key: offset === 1 ? null : Buffer.from(`key${offset}`),
  value: value === null ? null : Buffer.from(value),
}));
const REMOVED_CONFIGS = [
  'message.format.version',
  'message.downconversion.enable',
  'message.timestamp.difference.max.ms',
];
const upTo = (last: number): number[] => Array.from({ length: last + 1 }, (_, version) => version);

/** Each step has a title and the result to compare. */
type Steps = AsyncGenerator<readonly [title: string, result: unknown]>;

async function create(wire: WireClient, name: string, version = 2, own: Record<string, string> = {}): Promise<unknown> {
  const topic = { name, numPartitions: 1, replicationFactor: 1, assignments: [] };
  const topics = [{ ...topic, configs: Object.entries(own).map(([key, value]) => ({ name: key, value })) }];
  const [result] = (await requestIn(wire, api.CreateTopics, version, { topics, timeoutMs: 30_000 })).topics;
  while (result?.errorCode === 0 && (await fetchIn(wire, 4, name)).errorCode !== 0) await sleep(20);
  return result?.errorCode;
}

/** Apache Kafka cuts converted records to their stored size, so one response can have fewer of them. */
async function readToEnd(wire: WireClient, version: number, topic: string, from: number): Promise<unknown[]> {
  const { errorCode, highWatermark = 0, messages } = await fetchIn(wire, version, topic, from);
  const next = (messages.at(-1)?.offset ?? Infinity) + 1;
  return [
    ...messages,
    ...(next < highWatermark ? await readToEnd(wire, version, topic, next) : [{ errorCode, highWatermark }]),
  ];
}

const codeOf = ({ errorCode }: { readonly errorCode: number }): number => errorCode;

async function* ofRecords(wire: WireClient): Steps {
  for (const type of COMPRESSION_TYPES) {
    await prepareCompression(type);
    await create(wire, type);
    for (const version of type === 'zstd' ? [] : upTo(2))
      yield [
        `Produce ${version}, ${type}`,
        await produceIn(wire, version, type, legacyBytes(version < 2 ? 0 : 1, records, type)),
      ];
    const withHeaders = records.map((each) => ({ ...each, headers: [{ key: 'a', value: null }] }));
    await produceIn(wire, 7, type, buildBatch({ baseOffset: 0, records: withHeaders, compressionType: type }));
    for (const version of upTo(type === 'zstd' ? 3 : 4))
      for (const offset of [0, 1])
        yield [`Fetch ${version} from ${offset}, ${type}`, await readToEnd(wire, version, type, offset)];
  }
  yield ['Produce 2 with a wrong checksum', await produceIn(wire, 2, 'none', legacyBytes(1, records).fill(7, 12, 16))];
  yield ['Produce 2 to an unknown topic', await produceIn(wire, 2, 'unknown', legacyBytes(1, records))];
  yield ['Produce 3 with old messages', await produceIn(wire, 3, 'none', legacyBytes(1, records))];
  for (const version of upTo(3)) {
    yield [`Fetch ${version} of a large batch`, await fetchIn(wire, version, 'gzip', 0, 70)];
    yield [`Fetch ${version} after the end`, await fetchIn(wire, version, 'none', 99)];
    yield [`Fetch ${version} of an unknown topic`, await fetchIn(wire, version, 'unknown')];
  }
}

async function* ofOffsets(wire: WireClient): Steps {
  const times = { latest: -1, earliest: -2, past: 1, future: Date.now() + 3_600_000 };
  for (const [title, timestamp] of Object.entries(times))
    for (const maxNumOffsets of [1, 5]) {
      const partitions = [0, 7].map((partitionIndex) => ({ partitionIndex, timestamp, maxNumOffsets }));
      const body = { replicaId: -1, topics: [{ name: 'none', partitions }] };
      yield [`ListOffsets 0, ${maxNumOffsets} of ${title}`, await requestIn(wire, api.ListOffsets, 0, body)];
    }
  const [groupId, name] = ['shop', 'none'];
  const commit = {
    groupId,
    topics: [
      { name, partitions: [{ partitionIndex: 0, committedOffset: 2, committedMetadata: 'm', commitTimestamp: -1 }] },
    ],
  };
  const read = { groupId, topics: [{ name, partitionIndexes: [0] }] };
  while ((await requestIn(wire, api.FindCoordinator, 0, { key: groupId })).errorCode !== 0) await sleep(50);
  while ((await requestIn(wire, api.OffsetFetch, 2, read)).errorCode !== 0) await sleep(50);
  yield ['OffsetCommit 1', await requestIn(wire, api.OffsetCommit, 1, commit)];
  yield ['OffsetFetch 1', await requestIn(wire, api.OffsetFetch, 1, read)];
  const topics = [{ topic: name, partitions: [{ partition: 0, leaderEpoch: 0 }] }];
  for (const version of upTo(1))
    yield [`OffsetForLeaderEpoch ${version}`, await requestIn(wire, api.OffsetForLeaderEpoch, version, { topics })];
}

async function* ofConfigs(wire: WireClient): Steps {
  const own = { 'message.timestamp.difference.max.ms': '60000', 'message.downconversion.enable': 'false' };
  for (const version of upTo(1)) yield [`CreateTopics ${version}`, await create(wire, 'timed', version, own)];
  yield ['a message format', await create(wire, 'format', 1, { 'message.format.version': '2.8-IV1' })];
  for (const size of ['13', '14'])
    yield [`segments of ${size} bytes`, await create(wire, `small-${size}`, 1, { 'segment.bytes': size })];
  yield ['a batch above that size', (await produceIn(wire, 2, 'small-14', legacyBytes(1, records)))?.errorCode];
  yield ['a wrong message format', await create(wire, 'wrong', 1, { 'message.format.version': 'new' })];
  for (const version of upTo(1)) {
    const resources = [
      { resourceType: 2, resourceName: 'timed', configurationKeys: [...REMOVED_CONFIGS, 'retention.ms'] },
    ];
    const [result] = (await requestIn(wire, api.DescribeConfigs, version, { resources })).results;
    yield [`DescribeConfigs ${version}`, result?.configs.sort((a, b) => a.name.localeCompare(b.name))];
  }
  for (const name of ['timed', 'format'])
    for (const hours of [0, -2, 2]) {
      const shifted = records.map((each) => ({ ...each, timestampMs: Date.now() + hours * 3_600_000 }));
      yield [
        `a timestamp ${hours} hours ahead in ${name}`,
        (await produceIn(wire, 2, name, legacyBytes(1, shifted)))?.errorCode,
      ];
    }
  yield ['Fetch 3 without conversion', await fetchIn(wire, 3, 'timed')];
  yield [
    'DeleteTopics 0',
    await requestIn(wire, api.DeleteTopics, 0, { topicNames: ['format', 'unknown'], timeoutMs: 30_000 }).then(
      ({ responses }) => responses.sort((a, b) => a.errorCode - b.errorCode),
    ),
  ];
}

async function* ofAcls(wire: WireClient): Steps {
  const acl = {
    resourceType: 2,
    resourceName: 'secret',
    principal: 'User:a',
    host: '*',
    operation: 3,
    permissionType: 3,
  };
  const filter = {
    resourceTypeFilter: 2,
    resourceNameFilter: null,
    principalFilter: null,
    hostFilter: null,
    operation: 1,
    permissionType: 1,
  };
  yield ['CreateAcls 0', (await requestIn(wire, api.CreateAcls, 0, { creations: [acl] })).results.map(codeOf)];
  while ((await requestIn(wire, api.DescribeAcls, 1, filter)).resources.length === 0) await sleep(20);
  yield ['DescribeAcls 0', (await requestIn(wire, api.DescribeAcls, 0, filter)).resources];
  yield ['DeleteAcls 0', await requestIn(wire, api.DeleteAcls, 0, { filters: [filter] })];
}

async function* ofOthers(wire: WireClient): Steps {
  const hmac = Buffer.alloc(4);
  yield [
    'CreateDelegationToken 0',
    codeOf(await requestIn(wire, api.CreateDelegationToken, 0, { renewers: [], maxLifetimeMs: -1 })),
  ];
  yield [
    'RenewDelegationToken 0',
    codeOf(await requestIn(wire, api.RenewDelegationToken, 0, { hmac, renewPeriodMs: -1 })),
  ];
  yield [
    'ExpireDelegationToken 0',
    codeOf(await requestIn(wire, api.ExpireDelegationToken, 0, { hmac, expiryTimePeriodMs: -1 })),
  ];
  yield ['DescribeDelegationToken 0', codeOf(await requestIn(wire, api.DescribeDelegationToken, 0, { owners: null }))];
  yield ['DescribeLogDirs 0', (await requestIn(wire, api.DescribeLogDirs, 0, { topics: [] })).results.map(codeOf)];
  const dirs = [{ path: '/unknown', topics: [{ name: 'none', partitions: [0] }] }];
  yield ['AlterReplicaLogDirs 0', await requestIn(wire, api.AlterReplicaLogDirs, 0, { dirs })];
  yield ['WriteTxnMarkers 0', await requestIn(wire, api.WriteTxnMarkers, 0, { markers: [] })];
}

async function resultsOf(broker: Broker): Promise<Map<string, unknown>> {
  const wire = await WireClient.connect(broker.port);
  const results = new Map<string, unknown>();
  for (const steps of [ofRecords, ofOffsets, ofConfigs, ofAcls, ofOthers])
    for await (const [title, result] of steps(wire)) results.set(title, result);
  wire.close();
  await broker.dispose();
  return results;
}

const tally = new Tally('removed-versions');
const recording = new Recording<unknown>('removed-versions', RELEASE);
if (process.argv.includes('--record')) {
  const properties = Object.entries(configs).map((pair) => pair.join('='));
  const start = ['env', `KAFKA_VERSION=${RELEASE}`, reference, 'start', PORT, FOLDER, ...properties];
  for (const [title, result] of await resultsOf(await Broker.startOther(start))) recording.add(title, result);
  recording.save();
}
for (const [title, result] of await resultsOf(await Broker.start('ottla', { ...configs, 'ottla.as': '3.9' })))
  await tally.check(title, () => deepStrictEqual(asRecorded(result), recording.get(title)));
tally.close();
